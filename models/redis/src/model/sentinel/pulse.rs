//! What the `PING`s on a link and their replies say about an instance.
//!
//! Source: `sentinelSendPing`, `sentinelPingReplyCallback`.

use crate::model::resp::Reply;

/// An instance lives if its reply begins with one of these. No server of the model is ever busy
/// with a script.
const SIGNS_OF_LIFE: [&[u8]; 3] = [b"PONG", b"LOADING", b"MASTERDOWN"];

#[derive(Debug)]
pub(super) struct Pulse {
    /// The latest sign of life.
    alive_ms: i64,
    /// The first `PING` after that sign.
    doubted_ms: Option<i64>,
    last_ping_ms: Option<i64>,
    last_reply_ms: i64,
}

impl Pulse {
    /// A new instance is in doubt, so one that is never reached goes down. Source:
    /// `createInstanceLink`.
    pub(super) const fn new(now_ms: i64) -> Self {
        Self {
            alive_ms: now_ms,
            doubted_ms: Some(now_ms),
            last_ping_ms: None,
            last_reply_ms: now_ms,
        }
    }

    pub(super) fn record_ping(&mut self, now_ms: i64) {
        self.doubted_ms.get_or_insert(now_ms);
        self.last_ping_ms = Some(now_ms);
    }

    pub(super) fn record_reply(&mut self, reply: &Reply, now_ms: i64) {
        self.last_reply_ms = now_ms;
        if is_sign_of_life(reply) {
            (self.alive_ms, self.doubted_ms) = (now_ms, None);
        }
    }

    /// The period counts from the last reply. Without one, the ping is repeated twice in a period.
    pub(super) fn is_ping_due(&self, period_ms: i64, now_ms: i64) -> bool {
        now_ms - self.last_reply_ms > period_ms
            && self.last_ping_ms.is_none_or(|ping_ms| now_ms - ping_ms > period_ms / 2)
    }

    /// Whether the instance has been in doubt for longer than this, without even a bad reply.
    pub(super) fn is_mute_for(&self, limit_ms: i64, now_ms: i64) -> bool {
        self.doubted_ms.is_some_and(|since_ms| now_ms - since_ms.max(self.last_reply_ms) > limit_ms)
    }

    pub(super) const fn alive_ms(&self) -> i64 {
        self.alive_ms
    }

    pub(super) const fn doubted_ms(&self) -> Option<i64> {
        self.doubted_ms
    }

    pub(super) const fn last_reply_ms(&self) -> i64 {
        self.last_reply_ms
    }
}

fn is_sign_of_life(reply: &Reply) -> bool {
    let (Reply::Status(text) | Reply::Error(text)) = reply else { return false };
    SIGNS_OF_LIFE.iter().any(|sign| text.starts_with(sign))
}
