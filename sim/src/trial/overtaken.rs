//! Finds a release that the next request of its copy can overtake.
//!
//! If both name the same owner, the late release frees the new grant. That needs a rival that leaves in between, which
//! few runs have.

use std::collections::BTreeSet;

use bytes::Bytes;
use fencepost_models::message::Message;

use crate::world::history::Envelope;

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

/// Whether a request for the lock can overtake a release, and names the same owner.
pub fn can_overtake(asks: &Envelope, release: &Envelope, lock: &[u8]) -> bool {
    // Counts and leases are short numbers. Further keys and channels have the name of the lock in theirs.
    let is_other = |word: &[u8]| {
        word.len() < 7 && word.iter().all(u8::is_ascii_digit)
            || word.windows(lock.len().max(1)).any(|it| it == lock)
    };
    (asks.from, asks.to) == (release.from, release.to)
        && asks.connection != release.connection
        && words(release).iter().skip(2).any(|it| !is_other(it) && words(asks).contains(it))
}

/// Only Redis matters, since the other servers keep the requests of a session in order.
fn words(request: &Envelope) -> &[Bytes] {
    if let Message::Redis(words) = &request.message { words } else { &[] }
}
