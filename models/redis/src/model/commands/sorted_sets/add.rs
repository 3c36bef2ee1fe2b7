//! `ZADD` and `ZINCRBY`.

use bytes::Bytes;

use crate::model::commands::{SYNTAX_ERROR, WRONG_TYPE, attempt, count, is_option};
use crate::model::engine::{Data, MemberFate};
use crate::model::events::EventClasses;
use crate::model::keyspace::{SortedSet, Stored};
use crate::model::number::Double;
use crate::model::resp::Reply;

/// `ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member …`
pub(crate) fn zadd(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| add(data, arguments, Options::default()))
}

/// `ZINCRBY key increment member`
pub(crate) fn zincrby(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| add(data, arguments, Options { increments: true, ..Options::default() }))
}

#[derive(Clone, Copy, Default)]
struct Options {
    /// `INCR`: the number is added to the score.
    increments: bool,
    /// `NX`
    only_new: bool,
    /// `XX`
    only_old: bool,
    /// `GT`
    only_greater: bool,
    /// `LT`
    only_less: bool,
    /// `CH`
    counts_changed: bool,
}

impl Options {
    /// Reads the options before the scores. Returns how many there are.
    fn parse(&mut self, words: &[Bytes]) -> usize {
        for (place, word) in words.iter().enumerate() {
            let is = |name| is_option(word, name);
            let option = match () {
                () if is("nx") => &mut self.only_new,
                () if is("xx") => &mut self.only_old,
                () if is("ch") => &mut self.counts_changed,
                () if is("incr") => &mut self.increments,
                () if is("gt") => &mut self.only_greater,
                () if is("lt") => &mut self.only_less,
                () => return place,
            };
            *option = true;
        }
        words.len()
    }

    fn check(self, elements: usize) -> Result<(), Reply> {
        let Self { only_new, only_greater, only_less, .. } = self;
        if only_new && self.only_old {
            return Err(Reply::error("ERR XX and NX options at the same time are not compatible"));
        }
        if (only_greater || only_less) && only_new || only_greater && only_less {
            return Err(Reply::error(
                "ERR GT, LT, and/or NX options at the same time are not compatible",
            ));
        }
        if self.increments && elements > 1 {
            return Err(Reply::error("ERR INCR option supports a single increment-element pair"));
        }
        Ok(())
    }

    /// The score that a member gets. `None` if the options leave the member alone.
    ///
    /// Source: `zsetAdd`.
    fn score(self, old: Option<Double>, given: Double) -> Result<Option<Double>, Reply> {
        const NOT_A_NUMBER: Reply = Reply::error("ERR resulting score is not a number (NaN)");
        let candidate = match old {
            // `NX` ignores an existing member, so its sum cannot fail.
            Some(old) if self.increments && !self.only_new => {
                given.checked_add(old).ok_or(NOT_A_NUMBER)?
            }
            _ => given,
        };
        Ok(self.allow(old, candidate).then_some(candidate))
    }

    fn allow(self, old: Option<Double>, new: Double) -> bool {
        match old {
            None => !self.only_old,
            Some(_) if self.only_new => false,
            Some(old) => (new > old || !self.only_greater) && (new < old || !self.only_less),
        }
    }
}

/// Source: `zaddGenericCommand`.
fn add(data: &mut Data, arguments: &[Bytes], mut options: Options) -> Result<Reply, Reply> {
    const NOT_A_FLOAT: Reply = Reply::error("ERR value is not a valid float");
    let key = &arguments[1];
    let read = options.parse(&arguments[2..]);
    let (pairs @ [_, ..], []) = arguments[2 + read..].as_chunks::<2>() else {
        return Err(SYNTAX_ERROR);
    };
    options.check(pairs.len())?;
    let number = |[score, _]: &[Bytes; 2]| Double::parse(score).ok_or(NOT_A_FLOAT);
    let scores = pairs.iter().map(number).collect::<Result<Vec<Double>, Reply>>()?;
    if data.lookup(key).is_none() {
        if options.only_old {
            return Ok(if options.increments { Reply::Nil } else { count(0) });
        }
        data.add_collection(key, Stored::SortedSet(Box::default()));
    }
    let set: &mut SortedSet = data.peek_as(key).ok_or(WRONG_TYPE)?;
    let (mut added, mut last, mut changed) = (0, None, Vec::new());
    for ([_, member], given) in pairs.iter().zip(scores) {
        let old = set.score(member);
        last = options.score(old, given)?;
        if let Some(new) = last
            && old != last
        {
            set.insert(member, new);
            added += usize::from(old.is_none());
            changed.push(member);
        }
    }
    if !changed.is_empty() {
        let event = if options.increments { "zincr" } else { "zadd" };
        data.members_changed(key, changed.iter().copied(), MemberFate::Set);
        data.collection_modified(key, changed.len(), EventClasses::ZSET, event);
    }
    Ok(match last {
        Some(score) if options.increments => Reply::Bulk(score.to_bytes()),
        None if options.increments => Reply::Nil,
        _ if options.counts_changed => count(changed.len()),
        _ => count(added),
    })
}
