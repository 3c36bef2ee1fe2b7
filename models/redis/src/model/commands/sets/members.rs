//! Commands that add, remove and look up the members of a set.

use bytes::Bytes;

use super::listed;
use crate::model::commands::{WRONG_TYPE, attempt, count, yes_or_no};
use crate::model::engine::Data;
use crate::model::events::EventClasses;
use crate::model::keyspace::{Set, Stored};
use crate::model::resp::Reply;

/// `SADD key member …`
pub(crate) fn sadd(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        data.lookup_as::<Set>(&arguments[1])?;
        add(data, &arguments[1], &arguments[2..]).map(count)
    })
}

/// Adds members to a set that was looked up, or to a new one. Returns the number of new members.
fn add(data: &mut Data, key: &Bytes, members: &[Bytes]) -> Result<usize, Reply> {
    if !data.keyspace.contains(key) {
        data.add_collection(key, Stored::Set(Set::default()));
    }
    let limits = data.limits;
    let set: &mut Set = data.peek_as(key).ok_or(WRONG_TYPE)?;
    let added = members.iter().filter(|member| set.insert((*member).clone(), limits)).count();
    if added > 0 {
        data.collection_modified(key, added, EventClasses::SET, "sadd");
    }
    Ok(added)
}

/// `SREM key member …`
pub(crate) fn srem(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        data.lookup_as::<Set>(&arguments[1])?;
        Ok(count(remove(data, &arguments[1], &arguments[2..], "srem")))
    })
}

/// Removes members from a set that was looked up. Returns how many of them it had.
pub(super) fn remove(
    data: &mut Data,
    key: &Bytes,
    members: &[Bytes],
    event: &'static str,
) -> usize {
    let Some(set) = data.peek_as::<Set>(key) else { return 0 };
    let removed = members.iter().filter(|member| set.remove(member)).count();
    if removed > 0 {
        data.collection_modified(key, removed, EventClasses::SET, event);
    }
    removed
}

/// `SMOVE source destination member`
pub(crate) fn smove(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (source, destination, member) = (&arguments[1], &arguments[2], &arguments[3..]);
        let has_it = data.lookup_as::<Set>(source).map(|set| set.map(|it| it.contains(&member[0])));
        let destination_fits = data.lookup_as::<Set>(destination).map(drop);
        let Some(has_it) = has_it? else { return Ok(count(0)) };
        destination_fits?;
        if has_it && source != destination {
            remove(data, source, member, "srem");
            add(data, destination, member)?;
        }
        Ok(yes_or_no(has_it))
    })
}

/// `SISMEMBER key member`
pub(crate) fn sismember(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Ok(has(data.read_as(&arguments[1])?, &arguments[2])))
}

/// `SMISMEMBER key member …`
pub(crate) fn smismember(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let set = data.read_as(&arguments[1])?;
        Ok(Reply::Array(arguments[2..].iter().map(|member| has(set, member)).collect()))
    })
}

fn has(set: Option<&Set>, member: &[u8]) -> Reply {
    yes_or_no(set.is_some_and(|set| set.contains(member)))
}

/// `SCARD key`
pub(crate) fn scard(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Ok(count(data.read_as(&arguments[1])?.map_or(0, Set::len))))
}

/// `SMEMBERS key`
pub(crate) fn smembers(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Ok(listed(data.read_as(&arguments[1])?.into_iter().flat_map(Set::iter))))
}
