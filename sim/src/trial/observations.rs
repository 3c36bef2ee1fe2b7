//! The facts about the copies that decide how much a verdict is worth.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_supervisor::Sources;

use super::jobs::Jobs;
use super::protocol::Belief;
use crate::world::SimTime;

/// Data that a copy has sent before its pause reaches fencepost within this time.
const IN_FLIGHT: Duration = Duration::from_millis(500);

/// This many different mistakes in the lines of the protocol are reported.
const MOST_MISSPELT: usize = 5;

/// The facts of one run. The numbers are those of copies.
#[derive(Default)]
pub struct Observations {
    /// When a copy first asked for a lock or used the shop.
    pub first_request: Option<SimTime>,
    pub first_grant: Option<SimTime>,
    /// The copies that have had the lock.
    pub holders: BTreeSet<usize>,
    /// The copies that have had the lock or have waited for it.
    pub rivals: BTreeSet<usize>,
    /// The number of each copy's lines `acquired` less its lines `released`.
    unreleased: BTreeMap<usize, u64>,
    /// The first copy that has said `released` without `acquired`.
    pub released_alone: Option<usize>,
    /// The copies whose processes are stopped, and since when.
    stopped: BTreeMap<usize, SimTime>,
    /// The first copy that has acted during its pause.
    pub escaped: Option<usize>,
    /// The first error with which the model has refused a command that it does not have.
    pub refusal: Option<String>,
    /// The sentences about the ports at which a process has found no server.
    pub closed_ports: Vec<String>,
    /// Lines that look like the protocol, and are none.
    pub misspelt: Vec<String>,
    pub computing: Computing,
    /// What `--verify` has read. Only virtual time shows that.
    pub verify_sources: Option<Sources>,
    pub has_used_shop: bool,
    pub has_token_on_read: bool,
    pub has_read_without_token: bool,
    pub has_token_on_order: bool,
    pub has_order_without_token: bool,
    /// The first copy that has sent an order outside of a hold, and when.
    pub wrote_outside: Option<(usize, SimTime)>,
    pub jobs: Jobs,
    /// Whether a copy has printed a line of the protocol.
    pub has_lines: bool,
    /// The copies whose last hold has ended with the line `lost`.
    pub losers: BTreeSet<usize>,
    /// The first copy that has started again, and how it had ended.
    pub restarted: Option<(usize, String)>,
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

impl Observations {
    pub fn declare(&mut self, copy: usize, belief: Belief) {
        self.has_lines = true;
        match belief {
            Belief::Acquired { .. } => _ = self.losers.remove(&copy),
            Belief::Lost => _ = self.losers.insert(copy),
            Belief::Released => {}
        }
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

    pub fn is_paused(&self, copy: usize) -> bool {
        self.stopped.contains_key(&copy)
    }

    pub fn resume(&mut self, copy: usize) {
        self.stopped.remove(&copy);
    }

    /// A copy has printed or sent something that had not arrived at the time `after`.
    pub fn note_activity(&mut self, copy: usize, after: SimTime) {
        if self.stopped.get(&copy).is_some_and(|since| after.saturating_since(*since) >= IN_FLIGHT)
        {
            self.escaped.get_or_insert(copy);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_comes_well_after_the_pause_has_escaped_it() {
        let at = |millis| SimTime::after(Duration::from_millis(millis));
        let mut observations = Observations::default();
        observations.pause(1, at(1_000));
        observations.note_activity(1, at(1_100));
        observations.note_activity(0, at(2_000));
        assert_eq!(observations.escaped, None);
        observations.note_activity(1, at(2_000));
        assert_eq!(observations.escaped, Some(1));
    }
}
