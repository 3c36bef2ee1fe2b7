//! Commands that combine sets: intersections, unions and differences.

use bytes::Bytes;

use super::listed;
use crate::model::commands::{
    NO_KEYS, SYNTAX_ERROR, all_if_zero, attempt, count, is_option, not_negative, positive,
};
use crate::model::engine::Data;
use crate::model::events::EventClasses;
use crate::model::keyspace::{Set, Stored, Type};
use crate::model::resp::Reply;

/// Returns the members of the result. A missing key is `None`.
type Operation = fn(&[Option<&Set>]) -> Vec<Bytes>;

/// It has the order of the smallest set. Source: `sinterGenericCommand`.
fn intersection(sets: &[Option<&Set>]) -> Vec<Bytes> {
    let smallest = sets.iter().min_by_key(|set| set.map_or(0, Set::len)).copied().flatten();
    let is_in_all = |member: &Bytes| sets.iter().flatten().all(|set| set.contains(member));
    smallest.into_iter().flat_map(Set::iter).filter(is_in_all).collect()
}

fn union(sets: &[Option<&Set>]) -> Vec<Bytes> {
    sets.iter().flatten().flat_map(|set| set.iter()).collect()
}

fn difference(sets: &[Option<&Set>]) -> Vec<Bytes> {
    let [Some(first), others @ ..] = sets else { return Vec::new() };
    first.iter().filter(|member| !others.iter().flatten().any(|set| set.contains(member))).collect()
}

fn members(data: &mut Data, keys: &[Bytes], operation: Operation) -> Result<Vec<Bytes>, Reply> {
    let is_there = |key| data.read_as::<Set>(key).map(|set| set.is_some());
    let are_there: Vec<bool> = keys.iter().map(is_there).collect::<Result<_, _>>()?;
    let set = |(key, is_there): (&Bytes, bool)| {
        data.keyspace.find(key).filter(|_| is_there).and_then(<Set as Type>::of)
    };
    Ok(operation(&keys.iter().zip(are_there).map(set).collect::<Vec<_>>()))
}

fn combined(data: &mut Data, keys: &[Bytes], operation: Operation) -> Result<Set, Reply> {
    Ok(Set::of(members(data, keys, operation)?, data.limits))
}

/// The result replaces a key of any type. An empty result deletes it.
fn store(data: &mut Data, arguments: &[Bytes], operation: Operation, event: &'static str) -> Reply {
    attempt(|| {
        let (key, set) = (&arguments[1], combined(data, &arguments[2..], operation)?);
        let length = set.len();
        if set.is_empty() {
            data.delete(key);
        } else {
            data.lookup(key);
            data.replace_collection(key, Stored::Set(set), EventClasses::SET, event);
        }
        Ok(count(length))
    })
}

/// `SINTER key …`
pub(crate) fn sinter(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| members(data, &arguments[1..], intersection).map(listed))
}

/// `SUNION key …`
pub(crate) fn sunion(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Ok(listed(combined(data, &arguments[1..], union)?.iter())))
}

/// `SDIFF key …`
pub(crate) fn sdiff(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Ok(listed(combined(data, &arguments[1..], difference)?.iter())))
}

/// `SINTERSTORE destination key …`
pub(crate) fn sinterstore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    store(data, arguments, intersection, "sinterstore")
}

/// `SUNIONSTORE destination key …`
pub(crate) fn sunionstore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    store(data, arguments, union, "sunionstore")
}

/// `SDIFFSTORE destination key …`
pub(crate) fn sdiffstore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    store(data, arguments, difference, "sdiffstore")
}

/// `SINTERCARD numkeys key … [LIMIT limit]`: a limit of 0 is none.
pub(crate) fn sintercard(data: &mut Data, arguments: &[Bytes]) -> Reply {
    const TOO_MANY: Reply = Reply::error("ERR Number of keys can't be greater than number of args");
    attempt(|| {
        let keys = positive(&arguments[1], NO_KEYS)?;
        let (keys, options) = arguments[2..].split_at_checked(keys).ok_or(TOO_MANY)?;
        let mut limit = 0;
        for option in options.chunks(2) {
            limit = match option {
                [name, limit] if is_option(name, "limit") => {
                    not_negative(limit, "ERR LIMIT can't be negative")?
                }
                _ => return Err(SYNTAX_ERROR),
            };
        }
        let length = members(data, keys, intersection)?.len();
        Ok(count(length.min(all_if_zero(limit))))
    })
}
