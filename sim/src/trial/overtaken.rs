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

/// Whether a request for the lock can overtake a release that would free its grant.
pub fn can_overtake(asks: &Envelope, release: &Envelope) -> bool {
    (asks.from, asks.to) == (release.from, release.to)
        && asks.connection != release.connection
        && would_free(words(release), words(asks))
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
