//! The order of sequential nodes. Source: `ZNodeName.java`.

use crate::model::protocol::Path;

/// Returns the node that is served right before the one at a place. `WriteLock` sorts all names for that.
pub(super) fn previous(names: &[Path], place: usize) -> Option<&Path> {
    let turn = |place: usize| (sequence(&names[place]), place);
    let own = turn(place);
    let (_, last) = (0..names.len()).map(turn).filter(|other| *other < own).max()?;
    names.get(last)
}

/// The number that the server has put behind a name.
#[inline]
pub(super) fn sequence(name: &str) -> i64 {
    usual_sequence(name).unwrap_or_else(|| any_sequence(name))
}

#[cold]
fn any_sequence(name: &str) -> i64 {
    name.rsplit('-').next().and_then(|digits| digits.parse().ok()).unwrap_or(i64::MAX)
}

/// Reads ten digits that begin with `00`, all at once: a waiting client reads the numbers of all others.
#[inline]
fn usual_sequence(name: &str) -> Option<i64> {
    let each = |byte: u8| u64::from_le_bytes([byte; 8]);
    let [b'-', b'0', b'0', digits @ ..] = *name.as_bytes().last_chunk::<11>()? else { return None };
    let ones = u64::from_le_bytes(digits) ^ each(b'0');
    // A byte above 9 has or gets its highest bit.
    if (ones | ones.wrapping_add(each(0x80 - 10))) & each(0x80) != 0 {
        return None;
    }
    let twos = (ones * 10 + (ones >> 8)) & 0x00ff_00ff_00ff_00ff;
    let fours = (twos * 100 + (twos >> 16)) & 0x0000_ffff_0000_ffff;
    Some(((fours & 0xffff) * 10_000 + (fours >> 32)).cast_signed())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_behind_the_last_dash_is_read() {
        for number in [0, 9, 10, 12_345_678, 90_807_060, 99_999_999, 100_000_000, 2_147_483_647] {
            assert_eq!(sequence(&format!("x--5-{number:010}")), number);
        }
        assert_eq!(sequence("x-0000-00042"), 42);
        for name in ["", "x-", "x-000000000:", "x-00/0000000", "x-00000000ä"] {
            assert_eq!(sequence(name), i64::MAX, "{name}");
        }
    }
}
