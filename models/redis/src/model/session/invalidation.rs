//! Tells clients with a cache which keys have changed. Source: `tracking.c`.
//!
//! For a script, the model remembers the keys that the script reads, as Redis 7.2 does. Redis 7.0
//! remembers the keys that the script declares.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::Sessions;
use super::client::Tracking;
use super::connection::{End, Session};
use super::resp3::Protocol;
use crate::model::engine::{Access, Engine};
use crate::model::resp::Reply;

/// Source: `config.c`, `tracking-table-max-keys`.
const KEYS_MAX: usize = 1_000_000;

/// The keys that clients have cached. Tracking ignores the database of a key.
#[derive(Debug, Default)]
pub(super) struct Caches {
    /// The ids of the clients that have read a key since its last change.
    readers: BTreeMap<Bytes, BTreeSet<i64>>,
    /// The keys that have changed in this turn of the event loop, with the client that has changed each.
    changed: BTreeMap<Bytes, Option<i64>>,
}

impl Sessions {
    /// Follows what has happened to keys since the last call. `by` is the place of the client whose command
    /// did it. That client has had its reply, so no message stands inside the reply to a transaction.
    #[inline]
    pub(super) fn invalidate(&mut self, by: Option<usize>, engine: &mut Engine) {
        if let Some(accesses) = &mut engine.data.accesses {
            accesses.drain(..).for_each(|access| self.follow_access(by, access));
        }
    }

    fn follow_access(&mut self, by: Option<usize>, access: Access) {
        let author = by.map(|at| self.list[at].id);
        match access {
            Access::Read(key) => {
                if by.and_then(|at| self.tracking(at)).is_some_and(Tracking::remembers) {
                    self.caches.readers.entry(key).or_default().extend(author);
                }
                if self.caches.readers.len() > KEYS_MAX
                    && let Some(key) = self.caches.readers.keys().next().cloned()
                {
                    self.invalidate_readers(&key, None);
                }
            }
            Access::Changed(key) => {
                self.invalidate_readers(&key, author);
                self.caches.changed.insert(key, author);
            }
            Access::Gone(key) => {
                self.caches.changed.insert(key, None);
            }
            Access::Flushed => {
                self.caches.readers.clear();
                (0..self.list.len()).for_each(|at| self.send_invalidation(at, Reply::Nil));
            }
        }
    }

    fn invalidate_readers(&mut self, key: &Bytes, author: Option<i64>) {
        for id in self.caches.readers.remove(key).unwrap_or_default() {
            let listens = |it: &Tracking| !(it.broadcast || it.no_loop && author == Some(id));
            if let Some(at) = self.with_id(id)
                && self.tracking(at).is_some_and(listens)
            {
                self.send_invalidation(at, Reply::Array(vec![Reply::Bulk(key.clone())]));
            }
        }
    }

    /// The turn of the event loop ends: a client with `BCAST` gets one message for each of its prefixes.
    pub(super) fn broadcast_invalidations(&mut self, engine: &mut Engine) {
        if engine.data.accesses.is_none() {
            return;
        }
        self.invalidate(None, engine);
        let changed = std::mem::take(&mut self.caches.changed);
        let mut messages = Vec::new();
        for (at, session) in self.list.iter().enumerate() {
            let Some(tracking) = &session.tracking else { continue };
            for prefix in &tracking.prefixes {
                let wanted = changed.iter().filter(|(key, author)| {
                    key.starts_with(prefix) && !(tracking.no_loop && **author == Some(session.id))
                });
                let keys: Vec<Reply> = wanted.map(|(key, _)| Reply::Bulk(key.clone())).collect();
                if !keys.is_empty() {
                    messages.push((at, Reply::Array(keys)));
                }
            }
        }
        messages.into_iter().for_each(|(at, keys)| self.send_invalidation(at, keys));
    }

    /// Source: `sendTrackingMessage`.
    fn send_invalidation(&mut self, at: usize, keys: Reply) {
        let Some(&Tracking { redirect, .. }) = self.tracking(at) else { return };
        let is_redirected = redirect != 0;
        let receiver = if is_redirected { self.with_id(redirect) } else { Some(at) };
        let Some(receiver) = receiver else { return self.report_broken_redirect(at) };
        let session = &self.list[receiver];
        let message = match session.protocol {
            Protocol::Resp3 => vec![bulk("invalidate"), keys],
            // In RESP2, only a subscriber expects a message that is not a reply.
            Protocol::Resp2 if is_redirected && session.is_subscriber() => {
                vec![bulk("message"), bulk("__redis__:invalidate"), keys]
            }
            Protocol::Resp2 => return,
        };
        self.push(receiver, Reply::Array(message));
    }

    /// The receiver of a client's messages is gone. Only RESP3 can tell the client that its cache is stale.
    fn report_broken_redirect(&mut self, at: usize) {
        let Session { tracking: Some(tracking), protocol, .. } = &mut self.list[at] else { return };
        tracking.is_broken = true;
        if *protocol == Protocol::Resp3 {
            let message = vec![bulk("tracking-redir-broken"), Reply::Int(tracking.redirect)];
            self.push(at, Reply::Array(message));
        }
    }

    fn tracking(&self, at: usize) -> Option<&Tracking> {
        self.list[at].tracking.as_deref()
    }

    pub(super) fn with_id(&self, id: i64) -> Option<usize> {
        self.list.iter().position(|session| session.id == id && session.end != End::Now)
    }
}

impl Session {
    /// `CLIENT CACHING` holds for the next command or transaction. Source: `networking.c`, `resetClient`.
    pub(super) fn end_caching(&mut self) {
        if let Some(tracking) = &mut self.tracking
            && self.transaction.is_none()
            && self.blocked.is_none()
            && !self.last_command.starts_with("client|")
        {
            tracking.has_chosen = false;
        }
    }
}

const fn bulk(word: &'static str) -> Reply {
    Reply::Bulk(Bytes::from_static(word.as_bytes()))
}
