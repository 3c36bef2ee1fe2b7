//! Commands about the scores and ranks of members, and about their number. They treat a missing key
//! as a set without members.

use bytes::Bytes;

use super::span::Part;
use crate::model::commands::{attempt, bulk_or_nil, count};
use crate::model::engine::Data;
use crate::model::keyspace::SortedSet;
use crate::model::number::Double;
use crate::model::resp::Reply;

/// `ZCARD key`
pub(crate) fn zcard(data: &mut Data, arguments: &[Bytes]) -> Reply {
    read(data, arguments, |set| count(set.len()))
}

/// `ZSCORE key member`
pub(crate) fn zscore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    read(data, arguments, |set| score(set, &arguments[2]))
}

/// `ZMSCORE key member …`
pub(crate) fn zmscore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    read(data, arguments, |set| {
        Reply::Array(arguments[2..].iter().map(|member| score(set, member)).collect())
    })
}

/// `ZRANK key member`: how many members have a lower score.
pub(crate) fn zrank(data: &mut Data, arguments: &[Bytes]) -> Reply {
    read(data, arguments, |set| {
        let rank = set.iter().position(|(member, _)| *member == arguments[2]);
        rank.map_or(Reply::Nil, count)
    })
}

/// `ZREVRANK key member`: how many members have a higher score.
pub(crate) fn zrevrank(data: &mut Data, arguments: &[Bytes]) -> Reply {
    read(data, arguments, |set| {
        let rank = set.iter().rev().position(|(member, _)| *member == arguments[2]);
        rank.map_or(Reply::Nil, count)
    })
}

/// `ZCOUNT key min max`
pub(crate) fn zcount(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let part = Part::scores(&arguments[2], &arguments[3])?;
        Ok(read(data, arguments, |set| count(part.of(set, false).len())))
    })
}

/// `ZLEXCOUNT key min max`
pub(crate) fn zlexcount(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let part = Part::words(&arguments[2], &arguments[3])?;
        Ok(read(data, arguments, |set| count(part.of(set, false).len())))
    })
}

fn score(set: &SortedSet, member: &[u8]) -> Reply {
    bulk_or_nil(set.score(member).map(Double::to_bytes))
}

fn read(data: &mut Data, arguments: &[Bytes], answer: impl FnOnce(&SortedSet) -> Reply) -> Reply {
    attempt(|| {
        let none = SortedSet::default();
        Ok(answer(data.read_as(&arguments[1])?.unwrap_or(&none)))
    })
}
