//! Finds a release that the next request of its copy can overtake.
//!
//! If both name the same owner, the late release frees the new grant. That needs a rival that leaves in between, which
//! few runs have.

use fencepost_models::message::Message;

use crate::world::history::Envelope;

/// Whether a request for the lock can overtake an earlier request of another kind that names the same owner.
pub fn can_overtake(asks: &Envelope, late: &Envelope, lock: &[u8]) -> bool {
    // The other servers keep the requests of a session in order.
    let (Message::Redis(new), Message::Redis(old)) = (&asks.message, &late.message) else {
        return false;
    };
    // Counts and leases are short numbers. Further keys and channels have the name of the lock in theirs.
    let is_owner = |word: &[u8]| {
        !(word.len() < 7 && word.iter().all(u8::is_ascii_digit))
            && !word.windows(lock.len().max(1)).any(|it| it == lock)
    };
    (asks.from, asks.to) == (late.from, late.to)
        && asks.connection != late.connection
        && new.get(..2) != old.get(..2)
        && old.iter().any(|it| it == lock)
        && old.iter().skip(2).any(|it| is_owner(it) && new.contains(it))
}
