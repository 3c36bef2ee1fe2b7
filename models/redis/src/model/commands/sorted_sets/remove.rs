//! Commands that remove members.

use bytes::Bytes;

use super::query::ranked;
use super::span::Part;
use super::{Element, listed};
use crate::model::commands::{NOT_NEGATIVE, SYNTAX_ERROR, attempt, count, integer, not_negative};
use crate::model::engine::{Data, MemberFate};
use crate::model::events::EventClasses;
use crate::model::keyspace::SortedSet;
use crate::model::resp::Reply;

/// `ZREM key member …`
pub(crate) fn zrem(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let key = &arguments[1];
        let Some(set) = data.lookup_as::<SortedSet>(key)? else { return Ok(count(0)) };
        let removed: Vec<&Bytes> =
            arguments[2..].iter().filter(|member| set.remove(member)).collect();
        if !removed.is_empty() {
            data.members_changed(key, removed.iter().copied(), MemberFate::Removed);
            data.collection_modified(key, removed.len(), EventClasses::ZSET, "zrem");
        }
        Ok(count(removed.len()))
    })
}

/// `ZREMRANGEBYSCORE key min max`
pub(crate) fn zremrangebyscore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let part = Part::scores(&arguments[2], &arguments[3])?;
        remove(data, &arguments[1], "zremrangebyscore", |set| part.of(set, false))
    })
}

/// `ZREMRANGEBYLEX key min max`
pub(crate) fn zremrangebylex(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let part = Part::words(&arguments[2], &arguments[3])?;
        remove(data, &arguments[1], "zremrangebylex", |set| part.of(set, false))
    })
}

/// `ZREMRANGEBYRANK key start stop`
pub(crate) fn zremrangebyrank(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (first, last) = (integer(&arguments[2])?, integer(&arguments[3])?);
        remove(data, &arguments[1], "zremrangebyrank", |set| ranked(set, first, last, false))
    })
}

fn remove(
    data: &mut Data,
    key: &Bytes,
    event: &'static str,
    choose: impl FnOnce(&SortedSet) -> Vec<Element>,
) -> Result<Reply, Reply> {
    let removed = take(data, key, event, choose)?;
    Ok(count(removed.map_or(0, |removed| removed.len())))
}

/// Removes members. `None` if there is no such key.
fn take(
    data: &mut Data,
    key: &Bytes,
    event: &'static str,
    choose: impl FnOnce(&SortedSet) -> Vec<Element>,
) -> Result<Option<Vec<Element>>, Reply> {
    let Some(set) = data.lookup_as::<SortedSet>(key)? else { return Ok(None) };
    let chosen = choose(set);
    for (member, _) in &chosen {
        set.remove(member);
    }
    if !chosen.is_empty() {
        let fate = match event {
            "zremrangebyscore" => MemberFate::RemovedByScore,
            _ => MemberFate::Removed,
        };
        data.members_changed(key, chosen.iter().map(|(member, _)| member), fate);
        data.collection_modified(key, chosen.len(), EventClasses::ZSET, event);
    }
    Ok(Some(chosen))
}

/// `ZPOPMIN key [count]`
pub(crate) fn zpopmin(data: &mut Data, arguments: &[Bytes]) -> Reply {
    pop(data, arguments, "zpopmin", false)
}

/// `ZPOPMAX key [count]`
pub(crate) fn zpopmax(data: &mut Data, arguments: &[Bytes]) -> Reply {
    pop(data, arguments, "zpopmax", true)
}

fn pop(data: &mut Data, arguments: &[Bytes], event: &'static str, is_reverse: bool) -> Reply {
    attempt(|| {
        let wanted = match &arguments[2..] {
            [] => 1,
            [wanted] => not_negative(wanted, NOT_NEGATIVE)?,
            _ => return Err(SYNTAX_ERROR),
        };
        let popped = take(data, &arguments[1], event, |set| match wanted {
            0 => Vec::new(),
            wanted => ranked(set, 0, wanted - 1, is_reverse),
        })?;
        Ok(listed(popped.unwrap_or_default(), true))
    })
}
