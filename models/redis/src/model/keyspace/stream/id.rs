//! The IDs of the entries of a stream.

use bytes::Bytes;

use crate::model::number::parse_i64;

/// Unix milliseconds, and a number for the entries of one millisecond.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct StreamId {
    pub(crate) ms: u64,
    pub(crate) sequence: u64,
}

impl StreamId {
    pub(crate) const MIN: Self = Self::numbered(0);
    pub(crate) const MAX: Self = Self::numbered(u128::MAX);

    const fn numbered(number: u128) -> Self {
        Self { ms: (number >> u64::BITS) as u64, sequence: number as u64 }
    }

    const fn number(self) -> u128 {
        (self.ms as u128) << u64::BITS | self.sequence as u128
    }

    pub(crate) fn next(self) -> Option<Self> {
        self.number().checked_add(1).map(Self::numbered)
    }

    pub(crate) fn previous(self) -> Option<Self> {
        self.number().checked_sub(1).map(Self::numbered)
    }

    /// Reads `ms-sequence`, or `ms` alone, which gets the `missing` sequence number.
    ///
    /// Source: `streamGenericParseIDOrReply`.
    pub(crate) fn parse(text: &[u8], missing: u64) -> Option<Self> {
        const LONGEST: usize = 127;
        let c_string = text.split(|byte| *byte == 0).next().filter(|_| text.len() <= LONGEST)?;
        let mut parts = c_string.splitn(2, |byte| *byte == b'-');
        let ms = unsigned(parts.next()?)?;
        Some(Self { ms, sequence: parts.next().map_or(Some(missing), unsigned)? })
    }

    pub(crate) fn to_bytes(self) -> Bytes {
        format!("{}-{}", self.ms, self.sequence).into()
    }
}

/// Reads a number as C's `strtoull` does, but refuses a plain negative one. Source: `util.c`, `string2ull`.
fn unsigned(text: &[u8]) -> Option<u64> {
    if let Some(number) = parse_i64(text) {
        return u64::try_from(number).ok();
    }
    let text = std::str::from_utf8(text.trim_ascii_start()).ok()?;
    match text.strip_prefix('-') {
        Some(digits) if !digits.starts_with('+') => digits.parse().ok().map(u64::wrapping_neg),
        _ => text.parse().ok(),
    }
}

/// The number of nodes in a radix tree with these keys, which are in order. Redis keeps IDs in such trees.
///
/// Source: `rax.h`: a node has a run of bytes that all keys below it share, or one byte for each child.
pub(crate) fn radix_tree_nodes(ids: impl Iterator<Item = StreamId>) -> u64 {
    fn below(keys: &[[u8; 16]], depth: usize) -> u64 {
        let (Some(first), Some(last)) = (keys.first(), keys.last()) else { return 1 };
        let shared = (depth..first.len()).take_while(|at| first[*at] == last[*at]).count();
        if depth == first.len() {
            1
        } else if shared > 0 {
            1 + below(keys, depth + shared)
        } else {
            let children = keys.chunk_by(|one, next| one[depth] == next[depth]);
            1 + children.map(|child| below(child, depth + 1)).sum::<u64>()
        }
    }
    below(&ids.map(|id| id.number().to_be_bytes()).collect::<Vec<_>>(), 0)
}
