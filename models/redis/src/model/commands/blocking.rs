//! Commands that take elements from the first of several keys, or wait until there is one.
//!
//! Each runs a command that does not wait, which is also what the replicas and the file get. Without
//! an element it leaves a [`Wait`], and replies as if its time were over.
//!
//! Source: `t_list.c`, `blockingPopGenericCommand`, `blmoveGenericCommand`, `lmpopGenericCommand`;
//! `t_zset.c`, `blockingGenericZpopCommand`.

use bytes::Bytes;

use super::lists::{self, End};
use super::{
    DataHandler, NO_KEYS, SYNTAX_ERROR, WRONG_TYPE, attempt, is_option, positive, sorted_sets, word,
};
use crate::model::Feature;
use crate::model::engine::{Awaited, Data, Wait};
use crate::model::number::{LongDouble, parse_i64};
use crate::model::resp::Reply;

/// `BLPOP key … timeout`
pub(super) fn blpop(data: &mut Data, arguments: &[Bytes]) -> Reply {
    pop(data, arguments, Awaited::List, ("LPOP", lists::lpop))
}

/// `BRPOP key … timeout`
pub(super) fn brpop(data: &mut Data, arguments: &[Bytes]) -> Reply {
    pop(data, arguments, Awaited::List, ("RPOP", lists::rpop))
}

/// `BZPOPMIN key … timeout`
pub(super) fn bzpopmin(data: &mut Data, arguments: &[Bytes]) -> Reply {
    pop(data, arguments, Awaited::SortedSet, ("ZPOPMIN", sorted_sets::zpopmin))
}

/// `BZPOPMAX key … timeout`
pub(super) fn bzpopmax(data: &mut Data, arguments: &[Bytes]) -> Reply {
    pop(data, arguments, Awaited::SortedSet, ("ZPOPMAX", sorted_sets::zpopmax))
}

/// The name and the handler of a command that does not wait.
type Plain = (&'static str, DataHandler);

fn pop(data: &mut Data, arguments: &[Bytes], awaited: Awaited, plain: Plain) -> Reply {
    attempt(|| {
        let [name, keys @ .., timeout] = arguments else { return Err(SYNTAX_ERROR) };
        let timeout_ms = timeout_ms(timeout)?;
        let Some(key) = first_filled(data, keys, &awaited)? else {
            let again = |key: &Bytes| vec![name.clone(), key.clone(), timeout.clone()];
            data.wait = Some(wait(data, awaited, timeout_ms, keys, arguments, again));
            return Ok(Reply::NilArray);
        };
        let mut reply = vec![Reply::Bulk(key.clone())];
        match run(data, plain, std::slice::from_ref(key)) {
            Reply::Array(member_and_score) => reply.extend(member_and_score),
            element => reply.push(element),
        }
        Ok(Reply::Array(reply))
    })
}

/// `BLMOVE source destination LEFT | RIGHT LEFT | RIGHT timeout`
pub(super) fn blmove(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        arguments[3..5].iter().try_for_each(|end| End::parse(end).map(drop))?;
        move_element(data, arguments, ("LMOVE", lists::lmove))
    })
}

/// `BRPOPLPUSH source destination timeout`
pub(super) fn brpoplpush(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| move_element(data, arguments, ("RPOPLPUSH", lists::rpoplpush)))
}

fn move_element(data: &mut Data, arguments: &[Bytes], plain: Plain) -> Result<Reply, Reply> {
    let [_, plain_arguments @ .., timeout] = arguments else { return Err(SYNTAX_ERROR) };
    let timeout_ms = timeout_ms(timeout)?;
    let source = &arguments[1..2];
    if first_filled(data, source, &Awaited::List)?.is_none() {
        data.wait = Some(Wait::new(Awaited::List, timeout_ms, source, |_| arguments.to_vec()));
        return Ok(Reply::Nil);
    }
    Ok(run(data, plain, plain_arguments))
}

/// `LMPOP numkeys key … LEFT | RIGHT [COUNT count]`
pub(super) fn lmpop(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Ok(ManyPop::parse(&arguments[1..])?.run(data)?.unwrap_or(Reply::NilArray)))
}

/// `BLMPOP timeout numkeys key … LEFT | RIGHT [COUNT count]`
pub(super) fn blmpop(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let pop = ManyPop::parse(&arguments[2..])?;
        let timeout_ms = timeout_ms(&arguments[1])?;
        Ok(pop.run(data)?.unwrap_or_else(|| {
            let rest = &arguments[3 + pop.keys.len()..];
            let again = |key: &Bytes| [&arguments[..2], &[word("1"), key.clone()], rest].concat();
            data.wait = Some(wait(data, Awaited::List, timeout_ms, pop.keys, arguments, again));
            Reply::NilArray
        }))
    })
}

struct ManyPop<'a> {
    keys: &'a [Bytes],
    end: End,
    count: usize,
}

impl<'a> ManyPop<'a> {
    /// Reads the arguments from `numkeys` on.
    fn parse(arguments: &'a [Bytes]) -> Result<Self, Reply> {
        let keys = positive(&arguments[0], NO_KEYS)?;
        let Some((keys, [end, options @ ..])) = arguments[1..].split_at_checked(keys) else {
            return Err(SYNTAX_ERROR);
        };
        let end = End::parse(end)?;
        let (count, rest) = match options {
            [name, count, rest @ ..] if is_option(name, "count") => {
                (positive(count, "ERR count should be greater than 0")?, rest)
            }
            _ => (1, options),
        };
        if rest.is_empty() { Ok(Self { keys, end, count }) } else { Err(SYNTAX_ERROR) }
    }

    fn run(&self, data: &mut Data) -> Result<Option<Reply>, Reply> {
        let Some(key) = first_filled(data, self.keys, &Awaited::List)? else { return Ok(None) };
        let length = data.peek_as(key).map_or(0, |list: &mut lists::List| list.len());
        let plain: Plain = match self.end {
            End::Head => ("LPOP", lists::lpop),
            End::Tail => ("RPOP", lists::rpop),
        };
        let elements = run(data, plain, &[key.clone(), self.count.min(length).to_string().into()]);
        Ok(Some(Reply::Array(vec![Reply::Bulk(key.clone()), elements])))
    }
}

/// Redis 7.0 serves a client from the key that was filled. Later releases run its whole command again.
fn wait(
    data: &Data,
    awaited: Awaited,
    timeout_ms: i64,
    keys: &[Bytes],
    whole: &[Bytes],
    for_key: impl Fn(&Bytes) -> Vec<Bytes>,
) -> Wait {
    let repeats = data.release.has(Feature::RepeatsBlockedCommands);
    Wait::new(awaited, timeout_ms, keys, |key| if repeats { whole.to_vec() } else { for_key(key) })
}

fn first_filled<'a>(
    data: &mut Data,
    keys: &'a [Bytes],
    awaited: &Awaited,
) -> Result<Option<&'a Bytes>, Reply> {
    for key in keys {
        if let Some(value) = data.lookup(key) {
            return if awaited.is_type_of(value) { Ok(Some(key)) } else { Err(WRONG_TYPE) };
        }
    }
    Ok(None)
}

fn run(data: &mut Data, (name, handler): Plain, arguments: &[Bytes]) -> Reply {
    let command = [&[word(name)], arguments].concat();
    let reply = handler(data, &command);
    if !matches!(reply, Reply::Error(_)) {
        data.propagate_as([command]);
    }
    reply
}

/// Reads seconds, and rounds them up to milliseconds. A number that is too large becomes negative in
/// Redis. Source: `timeout.c`, `getTimeoutFromObjectOrReply`; measured.
fn timeout_ms(argument: &[u8]) -> Result<i64, Reply> {
    let seconds = LongDouble::parse(argument)
        .ok_or(Reply::error("ERR timeout is not a float or out of range"))?
        .to_bytes();
    let unsigned = seconds.strip_prefix(b"-").unwrap_or(&seconds);
    let mut parts = unsigned.splitn(2, |byte| *byte == b'.');
    let (whole, fraction) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    let digit = |at: usize| fraction.get(at).map_or(0, |digit| i64::from(digit - b'0'));
    let whole_ms = parse_i64(whole).and_then(|whole| whole.checked_mul(1_000));
    let cut_ms = whole_ms.and_then(|it| it.checked_add(digit(0) * 100 + digit(1) * 10 + digit(2)));
    let rounded = match unsigned.len() < seconds.len() {
        true => cut_ms.filter(|cut_ms| *cut_ms == 0),
        false => cut_ms.and_then(|cut_ms| cut_ms.checked_add((fraction.len() > 3).into())),
    };
    rounded.ok_or(Reply::error("ERR timeout is negative"))
}
