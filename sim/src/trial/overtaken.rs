//! Finds a release that the next request of its copy can overtake.
//!
//! If both name the same owner, the late release frees the new grant. That needs a rival that leaves in between, which
//! few runs have.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use fencepost_models::machine::{ConnectionId, NodeId};
use fencepost_models::message::Message;

use super::beliefs::Beliefs;
use crate::world::SimTime;
use crate::world::history::{Envelope, History, MessageId};

/// Commands, each known by its name and its key or script.
#[derive(Default)]
pub struct Commands(BTreeSet<Vec<Bytes>>);

impl Commands {
    pub fn add(&mut self, request: &Envelope) {
        self.0.extend(words(request).get(..2).map(<[Bytes]>::to_vec));
    }

    pub fn has(&self, request: &Envelope) -> bool {
        words(request).get(..2).is_some_and(|it| self.0.contains(it))
    }
}

/// How near a request for the lock has come to a late release of its copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Race {
    /// The copy's pool has several connections, and has happened to lend the one of the release.
    Behind,
    /// The request takes another connection than this release.
    Beside(MessageId),
}

/// The releases that the faults of one attempt delay.
#[derive(Default)]
pub struct LateReleases {
    /// The connections on which each copy has sent commands for the lock to each server.
    pools: BTreeMap<(NodeId, NodeId), BTreeSet<ConnectionId>>,
    pub race: Option<Race>,
    /// When a copy has sent a late release, and when it has first asked again behind it.
    pub behind: Option<[SimTime; 2]>,
}

impl LateReleases {
    /// A copy has closed the connection of a request that can still come within `left`. Chance decides whether the copy
    /// asks in time in this run, so its habit counts.
    pub fn abandon(&mut self, id: MessageId, left: Duration, beliefs: &Beliefs, history: &History) {
        let late = history.message(id);
        if self.race > Some(Race::Behind) || !beliefs.freeing.has(late) {
            return;
        }
        let mut releases = BTreeMap::new();
        for sent in history.messages().iter().filter(|it| it.to == late.to) {
            if beliefs.freeing.has(sent) {
                releases.insert(sent.from, sent);
            } else if let Some(release) = releases.get(&sent.from)
                && beliefs.granting.has(sent)
                && would_free(words(release), words(sent))
                && history.sent_at(sent) <= history.sent_at(release) + left
            {
                self.race = Some(Race::Beside(id));
                return;
            }
        }
    }

    /// Follows a command that names the lock.
    pub fn hear(
        &mut self,
        sent: &Envelope,
        delayed: &BTreeSet<MessageId>,
        beliefs: &Beliefs,
        history: &History,
    ) {
        let pool = self.pools.entry((sent.from, sent.to)).or_default();
        pool.insert(sent.connection);
        if !beliefs.granting.has(sent) {
            return;
        }
        let key = Bytes::copy_from_slice(beliefs.lock().as_bytes());
        // The request at which the fault began was sent before this attempt.
        let waiting = delayed.iter().map(|id| history.message(*id));
        pool.extend(
            waiting
                .filter(|it| (it.from, it.to) == (sent.from, sent.to) && words(it).contains(&key))
                .map(|it| it.connection),
        );
        for &id in delayed {
            let late = history.message(id);
            if (sent.from, sent.to) == (late.from, late.to)
                && beliefs.freeing.has(late)
                && would_free(words(late), words(sent))
            {
                let beside = (sent.connection != late.connection).then_some(Race::Beside(id));
                self.race = self.race.max(beside.or((pool.len() > 1).then_some(Race::Behind)));
                self.behind.get_or_insert([history.sent_at(late), history.sent_at(sent)]);
            }
        }
    }
}

fn would_free(release: &[Bytes], asks: &[Bytes]) -> bool {
    // Counts and leases are short numbers.
    let is_number = |word: &[u8]| word.len() < 7 && word.iter().all(u8::is_ascii_digit);
    match arguments(release) {
        [] => release.get(1).is_some_and(|key| asks.contains(key)),
        [owner] => arguments(asks).contains(owner),
        all => all.iter().any(|it| !is_number(it) && arguments(asks).contains(it)),
    }
}

/// Returns the words after the keys.
fn arguments(words: &[Bytes]) -> &[Bytes] {
    let keys = match words {
        [name, _, count, ..] if name.to_ascii_uppercase().starts_with(b"EVAL") => {
            str::from_utf8(count).ok().and_then(|it| it.parse::<u16>().ok())
        }
        _ => None,
    };
    words.get(keys.map_or(2, |it| 3 + usize::from(it))..).unwrap_or_default()
}

/// Only Redis matters, since the other servers keep the requests of a session in order.
fn words(request: &Envelope) -> &[Bytes] {
    if let Message::Redis(words) = &request.message { words } else { &[] }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_release_frees_a_grant_unless_it_names_another_owner() {
        let words = |text: &'static str| Vec::from_iter(text.split(' ').map(Bytes::from));
        for (release, asks, frees) in [
            ("DEL stock", "SET stock b NX", true),
            ("DEL latch", "SET stock b NX", false),
            ("EVALSHA f 1 stock 1", "SET stock 1 NX", true),
            ("EVALSHA f 1 stock stock:a", "SET stock stock:a NX", true),
            ("EVALSHA f 1 stock a", "SET stock b NX", false),
            ("DELEX stock IFEQ a", "SET stock a NX", true),
            ("eval f 2 stock queue 6000 a", "eval g 2 stock queue 6000 a", true),
            ("eval f 2 stock queue 6000 a", "eval g 2 stock queue 6000 b", false),
        ] {
            assert_eq!(would_free(&words(release), &words(asks)), frees, "{release}; {asks}");
        }
    }
}
