//! What the copies have done that decides how much a verdict is worth.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_models::message::Message;
use fencepost_models::redis::resp::Reply;

use super::copies::readable;
use super::protocol::Belief;
use crate::world::SimTime;

/// What a copy has sent before its pause reaches fencepost within this time.
const UNDER_WAY: Duration = Duration::from_millis(500);

/// This many different mistakes in the lines of the protocol are reported.
const MOST_MISSPELT: usize = 5;

/// The parts of the errors with which the model refuses what a real Redis may have.
const REFUSALS: [&str; 7] = [
    "unknown command",
    "unknown subcommand",
    "Unknown Redis command called from script",
    "global variable 'cjson'",
    "global variable 'cmsgpack'",
    "global variable 'struct'",
    "global variable 'bit'",
];

/// Client libraries try these, and go on without them.
const OPTIONAL: &str = "Try CLIENT HELP";

/// The facts of one run. The numbers are those of copies.
#[derive(Default)]
pub struct Conduct {
    /// When a copy first asked for a lock or used the shop.
    pub first_request: Option<SimTime>,
    pub first_grant: Option<SimTime>,
    /// The copies that have had the lock.
    pub holders: BTreeSet<usize>,
    /// The copies that have had the lock or have waited for it.
    pub rivals: BTreeSet<usize>,
    /// How much more often each copy has said `acquired` than `released`.
    unreleased: BTreeMap<usize, u64>,
    /// The first copy that has said `released` without `acquired`.
    pub released_alone: Option<usize>,
    /// The copies whose processes are stopped, and since when.
    stopped: BTreeMap<usize, SimTime>,
    /// The first copy that has acted during its pause.
    pub escaped: Option<usize>,
    /// The first error with which the model has refused a command that it does not have.
    pub refusal: Option<String>,
    /// Lines that look like the protocol, and are none.
    pub misspelt: Vec<String>,
    pub computing: Computing,
    pub has_visits: bool,
    pub has_token_on_read: bool,
    pub has_read_without_token: bool,
    pub has_token_on_order: bool,
}

/// The CPU time under the lock. In virtual time, it uses up no lease.
#[derive(Default)]
pub struct Computing {
    /// The CPU time of each copy before its last grant.
    before: BTreeMap<usize, Duration>,
    /// The most that one hold has taken.
    pub most: Duration,
}

impl Computing {
    pub fn begin_hold(&mut self, copy: usize, computed: Option<Duration>) {
        self.before.extend(computed.map(|computed| (copy, computed)));
    }

    pub fn end_hold(&mut self, copy: usize, computed: Option<Duration>) {
        if let Some((before, after)) = self.before.remove(&copy).zip(computed) {
            self.most = self.most.max(after.saturating_sub(before));
        }
    }
}

impl Conduct {
    pub fn say(&mut self, copy: usize, belief: Belief) {
        let open = self.unreleased.entry(copy).or_default();
        match belief {
            Belief::Acquired { .. } => *open += 1,
            Belief::Released if *open == 0 => {
                self.released_alone = self.released_alone.or(Some(copy))
            }
            Belief::Released => *open -= 1,
            // `released` may follow, from the end of the same block.
            Belief::Lost => {}
        }
    }

    pub fn misspell(&mut self, mistake: String) {
        if self.misspelt.len() < MOST_MISSPELT && !self.misspelt.contains(&mistake) {
            self.misspelt.push(mistake);
        }
    }

    pub fn pause(&mut self, copy: usize, now: SimTime) {
        self.stopped.insert(copy, now);
    }

    pub fn resume(&mut self, copy: usize) {
        self.stopped.remove(&copy);
    }

    /// A copy has printed or sent something that had not arrived at the time `after`.
    pub fn act(&mut self, copy: usize, after: SimTime) {
        if self.stopped.get(&copy).is_some_and(|since| after.saturating_since(*since) >= UNDER_WAY)
        {
            self.escaped.get_or_insert(copy);
        }
    }

    /// A copy has got a message from a simulated server.
    pub fn answer(&mut self, message: &Message) {
        let (Message::RedisReply(Reply::Error(text)), None) = (message, &self.refusal) else {
            return;
        };
        let text = String::from_utf8_lossy(text);
        if REFUSALS.iter().any(|part| text.contains(part)) && !text.contains(OPTIONAL) {
            let without_arguments = text.split(", with args").next().unwrap_or_default();
            self.refusal = Some(readable(without_arguments));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_comes_well_after_the_pause_has_escaped_it() {
        let at = |millis| SimTime::after(Duration::from_millis(millis));
        let mut conduct = Conduct::default();
        conduct.pause(1, at(1_000));
        conduct.act(1, at(1_100));
        conduct.act(0, at(2_000));
        assert_eq!(conduct.escaped, None);
        conduct.act(1, at(2_000));
        assert_eq!(conduct.escaped, Some(1));
    }

    #[test]
    fn a_command_that_clients_only_try_is_no_refusal() {
        let mut conduct = Conduct::default();
        for error in [
            "ERR unknown subcommand 'SETINFO'. Try CLIENT HELP.",
            "NOSCRIPT No matching script.",
            "ERR unknown command 'SADD', with args beginning with: 'a' ",
        ] {
            conduct.answer(&Message::RedisReply(Reply::error(error)));
        }
        assert_eq!(conduct.refusal.as_deref(), Some("ERR unknown command 'SADD'"));
    }
}
