//! Commands that give pending entries to another consumer.

use bytes::Bytes;

use super::delivery::{Delivery, Names, deliver};
use super::{entry_reply, id, id_reply, no_key_or_group, range_start};
use crate::model::commands::{SYNTAX_ERROR, all_if_zero, attempt, error, is_option, printed};
use crate::model::engine::Data;
use crate::model::keyspace::{Stream, StreamId};
use crate::model::number::parse_i64;
use crate::model::resp::Reply;

/// `XCLAIM key group consumer min-idle-time id … [IDLE ms] [TIME ms] [RETRYCOUNT count] [FORCE]
/// [JUSTID] [LASTID id]`
pub(crate) fn xclaim(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let names = names(arguments);
        let stream = data.read_as::<Stream>(names.key)?;
        if !stream.is_some_and(|stream| stream.groups.contains_key(names.group)) {
            return Err(no_key_or_group(names.key, names.group, ""));
        }
        let min_idle_ms = number(&arguments[4], "min-idle-time", "XCLAIM")?;
        let ids: Vec<StreamId> = arguments[5..].iter().map_while(|it| id(it).ok()).collect();
        let mut claim = Claim { min_idle_ms, ..Claim::default() };
        let last_id = claim.read_options(&arguments[5 + ids.len()..], data.now_ms())?;
        deliver(data, names, |delivery| {
            let is_moved = last_id > delivery.group.last_id;
            delivery.group.last_id = delivery.group.last_id.max(last_id);
            delivery.begin();
            let claimed = ids.iter().filter_map(|id| match claim.take(delivery, *id) {
                Outcome::Claimed(reply) => Some(reply),
                Outcome::Deleted | Outcome::Left => None,
            });
            let claimed = claimed.collect();
            // Each propagated claim has the last ID too.
            if is_moved && delivery.changes == 0 {
                delivery.propagate_last_id();
                delivery.changes += 1;
            }
            Reply::Array(claimed)
        })
    })
}

/// `XAUTOCLAIM key group consumer min-idle-time start [COUNT count] [JUSTID]`
///
/// The reply has the start for the next call, the claimed entries, and the IDs of deleted ones.
pub(crate) fn xautoclaim(data: &mut Data, arguments: &[Bytes]) -> Reply {
    // Source of all three: `xautoclaimCommand`.
    const DEFAULT_COUNT: usize = 100;
    const COUNT_MAX: i64 = i64::MAX / 16;
    const ATTEMPTS_FOR_EACH: usize = 10;
    attempt(|| {
        let names = names(arguments);
        let is_there = data.read_as::<Stream>(names.key).map(|stream| stream.is_some());
        let min_idle_ms = number(&arguments[4], "min-idle-time", "XAUTOCLAIM")?;
        let start = range_start(&arguments[5])?;
        let (mut claim, mut most) = (Claim { min_idle_ms, ..Claim::default() }, DEFAULT_COUNT);
        let mut options = arguments[6..].iter();
        while let Some(name) = options.next() {
            if is_option(name, "justid") {
                claim.is_id_only = true;
                continue;
            }
            let count = options.next().filter(|_| is_option(name, "count")).ok_or(SYNTAX_ERROR)?;
            let count = parse_i64(count).filter(|count| (1..=COUNT_MAX).contains(count));
            most = all_if_zero(count.ok_or(Reply::error("ERR COUNT must be > 0"))?);
        }
        if !is_there? {
            return Err(no_key_or_group(names.key, names.group, ""));
        }
        deliver(data, names, |delivery| {
            delivery.begin();
            let (mut claimed, mut deleted) = (Vec::new(), Vec::new());
            let attempts = most.saturating_mul(ATTEMPTS_FOR_EACH);
            let ids = delivery.group.pending.range(start..).map(|(id, _)| *id);
            let mut ids = ids.take(attempts.saturating_add(1)).collect::<Vec<_>>().into_iter();
            for id in ids.by_ref().take(attempts) {
                match claim.take(delivery, id) {
                    Outcome::Claimed(reply) => claimed.push(reply),
                    Outcome::Deleted => deleted.push(id_reply(id)),
                    Outcome::Left => {}
                }
                if claimed.len() + deleted.len() == most {
                    break;
                }
            }
            let next = id_reply(ids.next().unwrap_or(StreamId::MIN));
            Reply::Array(vec![next, Reply::Array(claimed), Reply::Array(deleted)])
        })
    })
}

fn names(arguments: &[Bytes]) -> Names<'_> {
    Names { key: &arguments[1], group: &arguments[2], consumer: &arguments[3] }
}

fn number(argument: &[u8], what: &str, command: &str) -> Result<i64, Reply> {
    parse_i64(argument).ok_or_else(|| error(format!("Invalid {what} argument for {command}")))
}

#[derive(Default)]
struct Claim {
    min_idle_ms: i64,
    /// The time of the delivery, if it is not now.
    delivered_ms: Option<i64>,
    deliveries: Option<i64>,
    /// An entry need not be pending: `FORCE`.
    is_forced: bool,
    /// The reply has only IDs, so this counts as no delivery: `JUSTID`.
    is_id_only: bool,
}

enum Outcome {
    Claimed(Reply),
    /// The stream no longer has the entry.
    Deleted,
    /// It is not pending, or not for long enough.
    Left,
}

impl Claim {
    /// Reads the options of `XCLAIM`, and returns the value of `LASTID`.
    fn read_options(&mut self, options: &[Bytes], now_ms: i64) -> Result<StreamId, Reply> {
        let (mut last_id, mut options) = (StreamId::MIN, options.iter());
        while let Some(name) = options.next() {
            let name = printed(name, usize::MAX);
            let unknown = || error([b"Unrecognized XCLAIM option '", name, b"'"].concat());
            let mut value = || options.next().ok_or_else(unknown);
            match &name.to_ascii_uppercase()[..] {
                b"FORCE" => self.is_forced = true,
                b"JUSTID" => self.is_id_only = true,
                b"IDLE" => {
                    let idle_ms = number(value()?, "IDLE option", "XCLAIM")?;
                    self.delivered_ms = now_ms.checked_sub(idle_ms);
                }
                b"TIME" => self.delivered_ms = Some(number(value()?, "TIME option", "XCLAIM")?),
                b"RETRYCOUNT" => {
                    self.deliveries = Some(number(value()?, "RETRYCOUNT option", "XCLAIM")?);
                }
                b"LASTID" => last_id = id(value()?)?,
                _ => return Err(unknown()),
            }
        }
        // So a replica whose clock is behind takes its own time.
        self.delivered_ms = self.delivered_ms.filter(|at_ms| (0..=now_ms).contains(at_ms));
        self.deliveries = self.deliveries.filter(|count| *count >= 0);
        Ok(last_id)
    }

    fn take(&self, delivery: &mut Delivery<'_>, id: StreamId) -> Outcome {
        let Some(entry) = delivery.entries.get(id) else {
            delivery.forget(id);
            return Outcome::Deleted;
        };
        let now_ms = delivery.now_ms;
        let is_idle = |since_ms| self.min_idle_ms <= 0 || now_ms - since_ms >= self.min_idle_ms;
        let so_far = match delivery.group.pending.get(&id) {
            Some(pending) if is_idle(pending.delivered_ms) => pending.deliveries,
            None if self.is_forced => 1,
            _ => return Outcome::Left,
        };
        let deliveries =
            self.deliveries.unwrap_or(so_far.saturating_add((!self.is_id_only).into()));
        delivery.assign(id, self.delivered_ms.unwrap_or(now_ms), deliveries);
        delivery.changes += 1;
        Outcome::Claimed(if self.is_id_only { id_reply(id) } else { entry_reply(entry) })
    }
}
