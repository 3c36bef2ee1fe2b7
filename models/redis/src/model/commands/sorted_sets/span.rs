//! Parts of a sorted set: from one score to another, or from one member to another.

use bytes::Bytes;

use super::Element;
use crate::model::commands::printed;
use crate::model::keyspace::SortedSet;
use crate::model::number::Double;
use crate::model::resp::Reply;

/// Values from one end to the other. An open end does not belong to it.
pub(super) struct Span<T> {
    min: T,
    max: T,
    is_min_open: bool,
    is_max_open: bool,
}

impl<T: Ord> Span<T> {
    fn is_above_min(&self, value: &T) -> bool {
        *value > self.min || !self.is_min_open && *value == self.min
    }

    fn is_below_max(&self, value: &T) -> bool {
        *value < self.max || !self.is_max_open && *value == self.max
    }

    fn is_empty(&self) -> bool {
        self.min > self.max || self.min == self.max && (self.is_min_open || self.is_max_open)
    }
}

/// The end of a span of members: `-` is below all, `+` above.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Word {
    Least,
    Text(Bytes),
    Greatest,
}

/// A range of a sorted set.
pub(super) enum Part {
    Scores(Span<Double>),
    /// By the bytes of the members, for sets in which all have the same score.
    Words(Span<Word>),
}

impl Part {
    /// Reads `1.5` or, for an open end, `(1.5`. Source: `zslParseRange`.
    pub(super) fn scores(min: &[u8], max: &[u8]) -> Result<Self, Reply> {
        let end = |argument| {
            let text = printed(argument, usize::MAX);
            let open = text.strip_prefix(b"(");
            Some((Double::parse_end(open.unwrap_or(text))?, open.is_some()))
        };
        let (Some((min, is_min_open)), Some((max, is_max_open))) = (end(min), end(max)) else {
            return Err(Reply::error("ERR min or max is not a float"));
        };
        Ok(Self::Scores(Span { min, max, is_min_open, is_max_open }))
    }

    /// Reads `[member`, `(member`, `-` or `+`. Source: `zslParseLexRange`.
    pub(super) fn words(min: &Bytes, max: &Bytes) -> Result<Self, Reply> {
        let end = |argument: &Bytes| match &argument[..] {
            [b'(', ..] => Some((Word::Text(argument.slice(1..)), true)),
            [b'[', ..] => Some((Word::Text(argument.slice(1..)), false)),
            _ => match printed(argument, usize::MAX) {
                b"-" => Some((Word::Least, true)),
                b"+" => Some((Word::Greatest, true)),
                _ => None,
            },
        };
        let (Some((min, is_min_open)), Some((max, is_max_open))) = (end(min), end(max)) else {
            return Err(Reply::error("ERR min or max not valid string range item"));
        };
        Ok(Self::Words(Span { min, max, is_min_open, is_max_open }))
    }

    /// The members that belong to the part, the first one first, or the last one first.
    ///
    /// If members have different scores, the words of a part may stand in several places. Redis then
    /// gives the first piece alone, and so does the model.
    ///
    /// Source: `zzlFirstInRange`, `zzlLastInRange`, `genericZrangebyscoreCommand` and the same for
    /// words.
    pub(super) fn of(&self, set: &SortedSet, is_reverse: bool) -> Vec<Element> {
        let all = set.iter().map(|(member, score)| (member.clone(), score));
        let all: Vec<Element> = if is_reverse { all.rev().collect() } else { all.collect() };
        let (Some(first), Some(last)) = (all.first(), all.last()) else { return all };
        let (lowest, highest) = if is_reverse { (last, first) } else { (first, last) };
        if self.is_empty() || !self.is_above_min(highest) || !self.is_below_max(lowest) {
            return Vec::new();
        }
        let has_begun =
            |it: &Element| if is_reverse { self.is_below_max(it) } else { self.is_above_min(it) };
        let goes_on =
            |it: &Element| if is_reverse { self.is_above_min(it) } else { self.is_below_max(it) };
        all.into_iter().skip_while(|it| !has_begun(it)).take_while(goes_on).collect()
    }

    fn is_empty(&self) -> bool {
        match self {
            Self::Scores(span) => span.is_empty(),
            Self::Words(span) => span.is_empty(),
        }
    }

    fn is_above_min(&self, (member, score): &Element) -> bool {
        match self {
            Self::Scores(span) => span.is_above_min(score),
            Self::Words(span) => span.is_above_min(&Word::Text(member.clone())),
        }
    }

    fn is_below_max(&self, (member, score): &Element) -> bool {
        match self {
            Self::Scores(span) => span.is_below_max(score),
            Self::Words(span) => span.is_below_max(&Word::Text(member.clone())),
        }
    }
}
