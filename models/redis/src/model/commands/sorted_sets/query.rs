//! `ZRANGE` and the older commands that it replaces.

use bytes::Bytes;

use super::span::Part;
use super::{Element, listed};
use crate::model::commands::{SYNTAX_ERROR, attempt, integer, is_option, places};
use crate::model::engine::Data;
use crate::model::keyspace::SortedSet;
use crate::model::resp::Reply;

/// `ZRANGE key start stop [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES]`
pub(crate) fn zrange(data: &mut Data, arguments: &[Bytes]) -> Reply {
    range(data, arguments, None, None)
}

/// `ZREVRANGE key start stop [WITHSCORES]`
pub(crate) fn zrevrange(data: &mut Data, arguments: &[Bytes]) -> Reply {
    range(data, arguments, Some(By::Rank), Some(true))
}

/// `ZRANGEBYSCORE key min max [WITHSCORES] [LIMIT offset count]`
pub(crate) fn zrangebyscore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    range(data, arguments, Some(By::Score), Some(false))
}

/// `ZREVRANGEBYSCORE key max min [WITHSCORES] [LIMIT offset count]`
pub(crate) fn zrevrangebyscore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    range(data, arguments, Some(By::Score), Some(true))
}

/// `ZRANGEBYLEX key min max [LIMIT offset count]`
pub(crate) fn zrangebylex(data: &mut Data, arguments: &[Bytes]) -> Reply {
    range(data, arguments, Some(By::Word), Some(false))
}

/// `ZREVRANGEBYLEX key max min [LIMIT offset count]`
pub(crate) fn zrevrangebylex(data: &mut Data, arguments: &[Bytes]) -> Reply {
    range(data, arguments, Some(By::Word), Some(true))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum By {
    Rank,
    Score,
    Word,
}

struct Query {
    by: By,
    is_reverse: bool,
    with_scores: bool,
    offset: i64,
    /// -1 for all.
    limit: i64,
}

impl Query {
    /// Reads the options. A command that says `by` or the direction itself takes no option for it.
    fn parse(options: &[Bytes], by: Option<By>, reverse: Option<bool>) -> Result<Self, Reply> {
        let (mut chosen, mut is_reverse) = (by, reverse);
        let (mut with_scores, mut offset, mut limit) = (false, 0, -1);
        let mut rest = options;
        while let [option, after @ ..] = rest {
            let is = |name| is_option(option, name);
            rest = after;
            match after {
                _ if is("withscores") => with_scores = true,
                [start, most, after @ ..] if is("limit") => {
                    (offset, limit, rest) = (integer(start)?, integer(most)?, after);
                }
                _ if is_reverse.is_none() && is("rev") => is_reverse = Some(true),
                _ if chosen.is_none() && is("bylex") => chosen = Some(By::Word),
                _ if chosen.is_none() && is("byscore") => chosen = Some(By::Score),
                _ => return Err(SYNTAX_ERROR),
            }
        }
        let by = chosen.unwrap_or(By::Rank);
        if limit != -1 && by == By::Rank {
            return Err(Reply::error(
                "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or \
                 BYLEX",
            ));
        }
        if with_scores && by == By::Word {
            return Err(Reply::error(
                "ERR syntax error, WITHSCORES not supported in combination with BYLEX",
            ));
        }
        let is_reverse = is_reverse.unwrap_or(false);
        Ok(Self { by, is_reverse, with_scores, offset, limit })
    }

    /// The members of a part that are asked for.
    fn limited(&self, part: &Part, set: &SortedSet) -> Vec<Element> {
        // Source: `genericZrangebyscoreCommand`: a negative offset skips everything, and a negative
        // limit is none.
        let number = |it: i64| usize::try_from(it).unwrap_or(usize::MAX);
        let found = part.of(set, self.is_reverse).into_iter();
        found.skip(number(self.offset)).take(number(self.limit)).collect()
    }
}

/// Source: `zrangeGenericCommand`.
fn range(data: &mut Data, arguments: &[Bytes], by: Option<By>, reverse: Option<bool>) -> Reply {
    attempt(|| {
        let query = Query::parse(&arguments[4..], by, reverse)?;
        let (first, last) = (&arguments[2], &arguments[3]);
        // From the greatest to the least.
        let (min, max) = if query.is_reverse { (last, first) } else { (first, last) };
        let part = match query.by {
            By::Rank => Err((integer(first)?, integer(last)?)),
            By::Score => Ok(Part::scores(min, max)?),
            By::Word => Ok(Part::words(min, max)?),
        };
        let Some(set) = data.read_as::<SortedSet>(&arguments[1])? else {
            return Ok(Reply::Array(Vec::new()));
        };
        let found = match part {
            Ok(part) => query.limited(&part, set),
            Err((first, last)) => ranked(set, first, last, query.is_reverse),
        };
        Ok(listed(found, query.with_scores))
    })
}

/// The members from one rank to another, both included.
pub(super) fn ranked(set: &SortedSet, first: i64, last: i64, is_reverse: bool) -> Vec<Element> {
    let places = places(first, last, set.len());
    let (skipped, wanted) = (places.start, places.len());
    let all = set.iter().map(|(member, score)| (member.clone(), score));
    match is_reverse {
        true => all.rev().skip(skipped).take(wanted).collect(),
        false => all.skip(skipped).take(wanted).collect(),
    }
}
