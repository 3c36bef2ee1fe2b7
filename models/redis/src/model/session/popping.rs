//! `BLPOP`: clients that wait for an element of a list.
//!
//! Source: `t_list.c`, `blockingPopGenericCommand`; `blocked.c`, `handleClientsBlockedOnKeys`.

use bytes::Bytes;

use super::blocking::Blocked;
use super::{Call, Sessions};
use crate::model::commands::{self, DataCommand, Handler, WRONG_TYPE};
use crate::model::engine::{Data, Engine};
use crate::model::keyspace::Stored;
use crate::model::number::{LongDouble, parse_i64};
use crate::model::resp::Reply;
use crate::model::unix_time::millis;

/// `BLPOP key [key …] timeout`: seconds, 0 is for ever.
pub(in crate::model) fn blpop(call: &mut Call<'_>, arguments: &[Bytes]) -> Option<Reply> {
    let [_, keys @ .., timeout] = arguments else { return Some(commands::wrong_arity("blpop")) };
    let timeout_ms = match timeout_ms(timeout) {
        Ok(timeout_ms) => timeout_ms,
        Err(error) => return Some(error),
    };
    for key in keys {
        match call.data().lookup(key) {
            Some(Stored::List(_)) => return Some(pop(call.data(), key)),
            Some(_) => return Some(WRONG_TYPE),
            None => {}
        }
    }
    if call.session().transaction.is_some() {
        return Some(Reply::NilArray);
    }
    let now_ms = millis(call.sessions.clock.wall);
    let until_ms = (timeout_ms > 0).then(|| now_ms.saturating_add(timeout_ms));
    call.sessions.block(call.at, Blocked::ForElement { until_ms, keys: keys.to_vec() });
    None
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

/// Takes the head of a list with `LPOP`, which is also what the replicas and the file get.
fn pop(data: &mut Data, key: &Bytes) -> Reply {
    let arguments = [Bytes::from_static(b"LPOP"), key.clone()];
    let element = commands::lookup(&arguments).and_then(|row| match row.handler {
        Handler::Data(run) => Some(data.call(DataCommand { row, run }, &arguments)),
        _ => None,
    });
    element.map_or(Reply::NilArray, |element| Reply::Array(vec![Reply::Bulk(key.clone()), element]))
}

impl Sessions {
    /// A command, a script or a transaction is over: the clients that wait get the elements that it has
    /// left, in the order in which they began to wait.
    pub(super) fn serve_elements(&mut self, engine: &mut Engine) {
        for connection in self.popping.clone() {
            let Ok(at) = self.find(connection) else { continue };
            let Some(Blocked::ForElement { keys, .. }) = &self.list[at].blocked else { continue };
            let popped = engine.data.within(self.list[at].database, |data| {
                let is_list =
                    |key: &&Bytes| matches!(data.keyspace.find(key), Some(Stored::List(_)));
                let key = keys.iter().filter(is_list).find(|key| !data.is_due(key))?;
                Some(pop(data, key))
            });
            let Some(reply) = popped else { continue };
            self.push_published(engine);
            self.say(at, reply);
            self.unblock(at);
            engine.end_unit();
            self.pass_on(engine);
            self.invalidate(None, engine);
            self.list[at].written_to = self.replication.offset;
        }
    }
}
