//! Commands that draw members of a set at random.

use bytes::Bytes;

use super::listed;
use super::members::remove;
use crate::model::commands::draw::places;
use crate::model::commands::{
    NOT_NEGATIVE, SYNTAX_ERROR, attempt, bulk_or_nil, integer_in, not_negative, word,
};
use crate::model::engine::Data;
use crate::model::keyspace::Set;
use crate::model::resp::Reply;

/// `SPOP key [count]`. The replicas and the file get the members that were drawn.
///
/// Source: `spopCommand`, `spopWithCountCommand`.
pub(crate) fn spop(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let key = &arguments[1];
        let count = optional_count(arguments, |count| not_negative(count, NOT_NEGATIVE))?;
        data.lookup_as::<Set>(key)?;
        let drawn = draw(data, key, count.unwrap_or(1))?;
        if remove(data, key, &drawn, "spop") > 0 {
            if count.is_some() && !data.keyspace.contains(key) {
                // Redis answers with the union of this one set, which counts as a read.
                data.lookups.hits += 1;
                data.propagate_as([vec![word("DEL"), key.clone()]]);
            } else {
                let removal = |member: &Bytes| vec![word("SREM"), key.clone(), member.clone()];
                data.propagate_as(drawn.iter().map(removal));
            }
        }
        Ok(reply(count, drawn))
    })
}

/// `SRANDMEMBER key [count]`: with a negative count, a member may come more than once.
pub(crate) fn srandmember(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let count = optional_count(arguments, |count| integer_in(count, -i64::MAX..=i64::MAX))?;
        data.read_as::<Set>(&arguments[1])?;
        Ok(reply(count, draw(data, &arguments[1], count.unwrap_or(1))?))
    })
}

fn optional_count(
    arguments: &[Bytes],
    read: impl Fn(&[u8]) -> Result<i64, Reply>,
) -> Result<Option<i64>, Reply> {
    match &arguments[2..] {
        [] => Ok(None),
        [count] => read(count).map(Some),
        _ => Err(SYNTAX_ERROR),
    }
}

/// Draws members of a set that was looked up. A part of the set comes in random order.
fn draw(data: &mut Data, key: &Bytes, count: i64) -> Result<Vec<Bytes>, Reply> {
    let Some(set) = data.peek_as::<Set>(key) else { return Ok(Vec::new()) };
    let mut members: Vec<Bytes> = set.iter().collect();
    let Ok(wanted) = usize::try_from(count) else {
        let places = places(&mut data.random, members.len(), count)?;
        return Ok(places.into_iter().map(|place| members[place].clone()).collect());
    };
    if wanted < members.len() {
        for place in 0..wanted {
            // The first steps of a shuffle.
            let others = (members.len() - place) as u64;
            members.swap(place, place + data.random.below(others) as usize);
        }
        members.truncate(wanted);
    }
    Ok(members)
}

fn reply(count: Option<i64>, mut drawn: Vec<Bytes>) -> Reply {
    if count.is_some() { listed(drawn) } else { bulk_or_nil(drawn.pop()) }
}
