//! The sessions and the keys. Source: `session.go` and `kvs.go` in `agent/consul/state`.

use fencepost_core::lean::VecMap;
use fencepost_core::time::Mono;

use super::protocol::{Answer, Entry, Failure, Session, SessionId};

#[derive(Default)]
pub struct Store {
    pub sessions: VecMap<SessionId, Session>,
    keys: VecMap<String, Entry>,
    /// The index of the last change of any key.
    index: u64,
    /// The ends of the lock delays. They are not in the log: each server counts from the moment at
    /// which it applies the end of the session.
    delays: VecMap<String, Mono>,
}

impl Store {
    /// Returns a key, and the index that a blocking query compares.
    pub fn get(&self, key: &str) -> (Option<Entry>, u64) {
        let entry = self.keys.get(key).copied();
        (entry, entry.map_or(self.index.max(1), |entry| entry.modify_index))
    }

    pub fn keys_of(&self, session: SessionId) -> Vec<String> {
        let held = self.keys.iter().filter(|(_, entry)| entry.session == Some(session));
        held.map(|(key, _)| key.clone()).collect()
    }

    pub fn delay_ends(&self, key: &str) -> Option<Mono> {
        self.delays.get(key).copied()
    }

    /// Returns the key if the session holds it now.
    pub fn acquire(&mut self, key: &str, session: SessionId, index: u64) -> Result<Entry, Answer> {
        if !self.sessions.contains_key(&session) {
            return Err(Answer::Failed(Failure::InvalidSession));
        }
        let entry = self.keys.entry(key.to_owned()).or_default();
        debug_assert!(entry.modify_index < index, "a key's index grows");
        debug_assert!(
            entry.session.is_none_or(|it| self.sessions.contains_key(&it)),
            "a holder lives"
        );
        if entry.session.is_none() {
            let lock_index = entry.lock_index + 1;
            *entry = Entry { session: Some(session), lock_index, modify_index: index };
            self.index = index;
        }
        if entry.session == Some(session) { Ok(*entry) } else { Err(Answer::Refused) }
    }

    /// Returns whether the session held the key.
    pub fn release(&mut self, key: &str, session: SessionId, index: u64) -> bool {
        let Some(entry) = self.keys.get_mut(key).filter(|it| it.session == Some(session)) else {
            return false;
        };
        (entry.session, entry.modify_index, self.index) = (None, index, index);
        true
    }

    /// Ends a session, and returns the keys that it held.
    pub fn end(&mut self, id: SessionId, index: u64, now: Mono) -> Vec<String> {
        let Some(session) = self.sessions.remove(&id) else { return Vec::new() };
        let keys = self.keys_of(id);
        for key in &keys {
            self.release(key, id, index);
            if session.deletes {
                self.keys.remove(key);
            }
            if !session.lock_delay.is_zero() {
                self.delays.insert(key.clone(), now + session.lock_delay);
            }
        }
        keys
    }
}
