//! Commands that change lists.

use bytes::Bytes;

use super::{List, place};
use crate::model::commands::{
    NOT_NEGATIVE, SYNTAX_ERROR, WRONG_TYPE, attempt, count, integer, is_option, not_negative,
    places, wrong_arity,
};
use crate::model::engine::Data;
use crate::model::events::EventClasses;
use crate::model::keyspace::Stored;
use crate::model::resp::Reply;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    Head,
    Tail,
}

impl End {
    /// Source: `getListPositionFromObjectOrReply`.
    pub(crate) fn parse(word: &[u8]) -> Result<Self, Reply> {
        match word {
            _ if is_option(word, "left") => Ok(Self::Head),
            _ if is_option(word, "right") => Ok(Self::Tail),
            _ => Err(SYNTAX_ERROR),
        }
    }

    fn push(self, list: &mut List, element: Bytes) {
        match self {
            Self::Head => list.push_front(element),
            Self::Tail => list.push_back(element),
        }
    }

    fn pop(self, list: &mut List) -> Option<Bytes> {
        match self {
            Self::Head => list.pop_front(),
            Self::Tail => list.pop_back(),
        }
    }

    /// The event of an element that was added there.
    const fn pushed(self) -> &'static str {
        match self {
            Self::Head => "lpush",
            Self::Tail => "rpush",
        }
    }

    /// The event of an element that was removed there.
    const fn popped(self) -> &'static str {
        match self {
            Self::Head => "lpop",
            Self::Tail => "rpop",
        }
    }
}

/// `LPUSH key element …`
pub(crate) fn lpush(data: &mut Data, arguments: &[Bytes]) -> Reply {
    push(data, arguments, End::Head, false)
}

/// `RPUSH key element …`
pub(crate) fn rpush(data: &mut Data, arguments: &[Bytes]) -> Reply {
    push(data, arguments, End::Tail, false)
}

/// `LPUSHX key element …`: does nothing when there is no such list.
pub(crate) fn lpushx(data: &mut Data, arguments: &[Bytes]) -> Reply {
    push(data, arguments, End::Head, true)
}

/// `RPUSHX key element …`
pub(crate) fn rpushx(data: &mut Data, arguments: &[Bytes]) -> Reply {
    push(data, arguments, End::Tail, true)
}

fn push(data: &mut Data, arguments: &[Bytes], end: End, must_exist: bool) -> Reply {
    attempt(|| {
        let (key, elements) = (&arguments[1], &arguments[2..]);
        if data.lookup(key).is_none() {
            if must_exist {
                return Ok(count(0));
            }
            data.add_collection(key, Stored::List(List::new()));
        }
        let list: &mut List = data.peek_as(key).ok_or(WRONG_TYPE)?;
        elements.iter().for_each(|element| end.push(list, element.clone()));
        let length = list.len();
        data.collection_modified(key, elements.len(), EventClasses::LIST, end.pushed());
        Ok(count(length))
    })
}

/// `LPOP key [count]`
pub(crate) fn lpop(data: &mut Data, arguments: &[Bytes]) -> Reply {
    pop(data, arguments, End::Head, "lpop")
}

/// `RPOP key [count]`
pub(crate) fn rpop(data: &mut Data, arguments: &[Bytes]) -> Reply {
    pop(data, arguments, End::Tail, "rpop")
}

/// One element, or a list of at most so many.
fn pop(data: &mut Data, arguments: &[Bytes], end: End, name: &str) -> Reply {
    attempt(|| {
        let wanted = match &arguments[2..] {
            [] => None,
            [wanted] => Some(not_negative(wanted, NOT_NEGATIVE)?),
            _ => return Err(wrong_arity(name)),
        };
        let key = &arguments[1];
        let Some(list) = data.lookup_as::<List>(key)? else {
            return Ok(wanted.map_or(Reply::Nil, |_| Reply::NilArray));
        };
        let most = usize::try_from(wanted.unwrap_or(1)).unwrap_or(usize::MAX);
        let popped: Vec<Bytes> = std::iter::from_fn(|| end.pop(list)).take(most).collect();
        if !popped.is_empty() {
            data.collection_modified(key, popped.len(), EventClasses::LIST, end.popped());
        }
        let mut popped = popped.into_iter().map(Reply::Bulk);
        Ok(match wanted {
            Some(_) => Reply::Array(popped.collect()),
            None => popped.next().unwrap_or(Reply::Nil),
        })
    })
}

/// `LREM key count element`: a negative count begins at the tail, 0 stands for all.
pub(crate) fn lrem(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (key, wanted, element) = (&arguments[1], integer(&arguments[2])?, &arguments[3]);
        let Some(list) = data.lookup_as::<List>(key)? else { return Ok(count(0)) };
        let same = list.iter().enumerate().filter(|(_, other)| *other == element);
        let mut removed: Vec<usize> = same.map(|(place, _)| place).collect();
        let most = usize::try_from(wanted.unsigned_abs()).unwrap_or(usize::MAX);
        if wanted < 0 {
            removed.drain(..removed.len().saturating_sub(most));
        } else if wanted > 0 {
            removed.truncate(most);
        }
        let mut place = 0;
        list.retain(|_| {
            place += 1;
            removed.binary_search(&(place - 1)).is_err()
        });
        if !removed.is_empty() {
            data.collection_modified(key, removed.len(), EventClasses::LIST, "lrem");
        }
        Ok(count(removed.len()))
    })
}

/// `LSET key index element`
pub(crate) fn lset(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let key = &arguments[1];
        let list = data.lookup_as::<List>(key)?.ok_or(Reply::error("ERR no such key"))?;
        let place = place(integer(&arguments[2])?, list.len());
        let old = place.and_then(|place| list.get_mut(place));
        *old.ok_or(Reply::error("ERR index out of range"))? = arguments[3].clone();
        data.collection_modified(key, 1, EventClasses::LIST, "lset");
        Ok(Reply::OK)
    })
}

/// `LTRIM key start stop`: it is an event even if no element is removed.
pub(crate) fn ltrim(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (key, start, stop) = (&arguments[1], integer(&arguments[2])?, integer(&arguments[3])?);
        let Some(list) = data.lookup_as::<List>(key)? else { return Ok(Reply::OK) };
        let (before, kept) = (list.len(), places(start, stop, list.len()));
        list.truncate(kept.end);
        list.drain(..kept.start);
        let removed = before - list.len();
        data.collection_modified(key, removed, EventClasses::LIST, "ltrim");
        Ok(Reply::OK)
    })
}

/// `LINSERT key BEFORE | AFTER pivot element`
pub(crate) fn linsert(data: &mut Data, arguments: &[Bytes]) -> Reply {
    const NO_PIVOT: Reply = Reply::Int(-1);
    attempt(|| {
        let [_, key, side, pivot, element] = arguments else { return Err(wrong_arity("linsert")) };
        let is_after = is_option(side, "after");
        if !is_after && !is_option(side, "before") {
            return Err(SYNTAX_ERROR);
        }
        let Some(list) = data.lookup_as::<List>(key)? else { return Ok(count(0)) };
        let Some(place) = list.iter().position(|other| other == pivot) else {
            return Ok(NO_PIVOT);
        };
        list.insert(place + usize::from(is_after), element.clone());
        let length = list.len();
        data.collection_modified(key, 1, EventClasses::LIST, "linsert");
        Ok(count(length))
    })
}

/// `LMOVE source destination LEFT | RIGHT LEFT | RIGHT`
pub(crate) fn lmove(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (from, to) = (End::parse(&arguments[3])?, End::parse(&arguments[4])?);
        move_element(data, arguments, from, to)
    })
}

/// `RPOPLPUSH source destination`
pub(crate) fn rpoplpush(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| move_element(data, arguments, End::Tail, End::Head))
}

/// Moves an element from an end of one list to an end of another one, which may be the same.
///
/// Source: `lmoveGenericCommand`.
fn move_element(data: &mut Data, arguments: &[Bytes], from: End, to: End) -> Result<Reply, Reply> {
    let (source, destination) = (&arguments[1], &arguments[2]);
    if data.lookup_as::<List>(source)?.is_none() {
        return Ok(Reply::Nil);
    }
    if data.lookup_as::<List>(destination)?.is_none() {
        data.add_collection(destination, Stored::List(List::new()));
    }
    let Some(element) = data.peek_as(source).and_then(|list| from.pop(list)) else {
        return Ok(Reply::Nil);
    };
    if let Some(list) = data.peek_as(destination) {
        to.push(list, element.clone());
    }
    data.collection_modified(destination, 0, EventClasses::LIST, to.pushed());
    data.collection_modified(source, 1, EventClasses::LIST, from.popped());
    Ok(Reply::Bulk(element))
}
