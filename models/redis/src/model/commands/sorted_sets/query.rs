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
    fn parse(
        options: &[Bytes],
        mut by: Option<By>,
        mut reverse: Option<bool>,
    ) -> Result<Self, Reply> {
        let (mut with_scores, mut offset, mut limit) = (false, 0, -1);
        let mut words = options.iter();
        while let Some(word) = words.next() {
            let is = |name| is_option(word, name);
            match () {
                () if is("byscore") => choose_once(&mut by, By::Score)?,
                () if is("bylex") => choose_once(&mut by, By::Word)?,
                () if is("rev") => choose_once(&mut reverse, true)?,
                () if is("limit") => {
                    let (skipped, wanted) = words.next().zip(words.next()).ok_or(SYNTAX_ERROR)?;
                    (offset, limit) = (integer(skipped)?, integer(wanted)?);
                }
                () if is("withscores") => with_scores = true,
                () => return Err(SYNTAX_ERROR),
            }
        }
        let (by, is_reverse) = (by.unwrap_or(By::Rank), reverse.unwrap_or(false));
        Self { by, is_reverse, with_scores, offset, limit }.checked()
    }

    /// Refuses options that do not go together.
    fn checked(self) -> Result<Self, Reply> {
        match self.by {
            By::Word if self.with_scores => Err(Reply::error(
                "ERR syntax error, WITHSCORES not supported in combination with BYLEX",
            )),
            By::Rank if self.limit != -1 => Err(Reply::error(
                "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or \
                 BYLEX",
            )),
            _ => Ok(self),
        }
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

fn choose_once<T>(choice: &mut Option<T>, value: T) -> Result<(), Reply> {
    match choice.replace(value) {
        None => Ok(()),
        Some(_) => Err(SYNTAX_ERROR),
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
