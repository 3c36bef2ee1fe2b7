//! `deadlock`: clients waited for each other, and none of them could go on.
//!
//! Two or more clients are in a deadlock if each of them waits for a lock that the next one believes to
//! hold, and the last one waits for the first. It is a violation if the same clients waited for the same
//! locks for longer than the bound of `stuck-lock`, without a break and without an active fault. A lease
//! that ends breaks the cycle: a client gets its lock, and two clients then believe that they hold it.
//!
//! A thread is a client of its own, and other parts of a process are one client together. A lock that
//! several clients share closes no cycle. For a lock in memory, only the threads of one process can wait
//! for each other.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::note::Name;
use fencepost_faults::show;

use super::stuck_lock::StuckLock;
use super::{Beliefs, Hold, Violation, ViolationKind, Waiting, each_once, record_at};
use crate::SimTime;
use crate::history::History;

/// A client: its node and its thread.
type Client = (NodeId, u32);

/// The check for `deadlock`.
pub struct Deadlock<'h> {
    are_in_memory: bool,
    /// The cycles that exist now. There is hardly ever one.
    cycles: Vec<Cycle<'h>>,
}

/// Clients that wait for each other.
struct Cycle<'h> {
    since: SimTime,
    /// Each client with the lock that it waits for. The next client holds it, and the first one that of the
    /// last.
    links: Vec<(Client, &'h Name)>,
}

impl<'h> Deadlock<'h> {
    pub const fn new(are_in_memory: bool) -> Self {
        Self { are_in_memory, cycles: Vec::new() }
    }

    /// A client has begun to wait for a lock, which can close a cycle.
    pub fn wait(
        &mut self,
        client: Client,
        now: SimTime,
        beliefs: &Beliefs<'_>,
        waiting: &Waiting<'h>,
    ) {
        if beliefs.standing().any(|hold| hold.holder() == client)
            && let Some(links) = self.cycle(client, beliefs, waiting)
        {
            self.cycles.push(Cycle { since: now, links });
        }
    }

    /// Waits or holds have ended. Returns the cycles that this breaks, if they lasted for too long.
    #[inline]
    pub fn go_on(
        &mut self,
        now: SimTime,
        beliefs: &Beliefs<'_>,
        waiting: &Waiting<'h>,
        stuck: &StuckLock<'h>,
    ) -> Vec<Violation> {
        if self.cycles.is_empty() {
            return Vec::new();
        }
        let stands = |cycle: &Cycle<'h>| {
            self.cycle(cycle.links[0].0, beliefs, waiting).as_ref() == Some(&cycle.links)
        };
        let stand: Vec<bool> = self.cycles.iter().map(stands).collect();
        let mut stand = stand.into_iter();
        let broken = self.cycles.extract_if(.., |_| stand.next() == Some(false));
        broken.filter_map(|cycle| cycle.violation(now, stuck)).collect()
    }

    /// The run is over.
    pub fn close(&self, stuck: &StuckLock<'h>) -> impl Iterator<Item = Violation> {
        let now = stuck.history().end();
        self.cycles.iter().filter_map(move |cycle| cycle.violation(now, stuck))
    }

    /// Follows the waits from a client on. `None` if they do not lead back to it.
    fn cycle(
        &self,
        first: Client,
        beliefs: &Beliefs<'_>,
        waiting: &Waiting<'h>,
    ) -> Option<Vec<(Client, &'h Name)>> {
        let (mut client, mut links) = (first, Vec::new());
        loop {
            let lock = waiting.lock_of(client)?;
            links.push((client, lock));
            let is_it = |hold: &&Hold| {
                let is_same = !self.are_in_memory || hold.node == client.0;
                hold.lock == *lock && !hold.shared && is_same
            };
            // If several believe that they hold it, the last one got it from the server.
            client = beliefs.standing().filter(is_it).last()?.holder();
            if client == first {
                return (links.len() > 1).then_some(links);
            }
            if links.iter().any(|(known, _)| *known == client) {
                return None;
            }
        }
    }
}

impl Cycle<'_> {
    fn violation(&self, now: SimTime, stuck: &StuckLock<'_>) -> Option<Violation> {
        let from = stuck.calm_since(self.since, now)?;
        let (history, bound) = (stuck.history(), stuck.bound());
        let at = from + bound;
        Some(Violation {
            kind: ViolationKind::Deadlock,
            at,
            record: record_at(history, at),
            nodes: each_once(self.links.iter().map(|((node, _), _)| *node)),
            detail: self.detail(history, from, bound),
        })
    }

    fn detail(&self, history: &History, from: SimTime, bound: Duration) -> String {
        let name = |(node, thread): Client| history.thread_name(node, thread);
        let next = self.links.iter().cycle().skip(1);
        let waits = self.links.iter().zip(next).map(|((client, lock), (holder, _))| {
            format!("{} waited for {lock}, which {} held", name(*client), name(*holder))
        });
        let waits: Vec<String> = waits.collect();
        format!(
            "{}; that went on for the {} from {from} on, though no fault was in force",
            waits.join(", and "),
            show(bound)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Event;
    use crate::judge::LockHome;
    use crate::judge::testing::{A, B, C, TestRun, found_of_kind, verdict_where};

    fn deadlocks(run: &TestRun) -> Vec<Violation> {
        found_of_kind(run, ViolationKind::Deadlock)
    }

    /// A has one lock and waits for the other, and so has B.
    fn crossed() -> TestRun {
        let mut run = TestRun::new();
        run.at_ms(1).acquire_named(A, "one", None).acquire_named(B, "two", None);
        run.at_ms(2).wait_for(A, "two").wait_for(B, "one");
        run
    }

    #[test]
    fn two_clients_that_wait_for_each_other_are_in_a_deadlock() {
        let mut run = crossed();
        run.end_ms(30_001);
        assert!(deadlocks(&run).is_empty(), "29.999 s are not more than the bound");
        run.end_ms(40_000);
        let found = deadlocks(&run);
        assert_eq!(found.len(), 1);
        assert_eq!((found[0].at.as_millis(), &found[0].nodes[..]), (30_002, &[B, A][..]));
        let said = "buyer-2 waited for one, which buyer-1 held, and buyer-1 waited for two, which buyer-2 held";
        assert!(found[0].detail.starts_with(said), "{}", found[0].detail);
    }

    #[test]
    fn a_client_that_gives_up_or_dies_ends_it() {
        let mut run = crossed();
        run.at_ms(30_000).give_up_on(A, "two").at_ms(50_000).event(B, Event::Crashed);
        run.end_ms(90_000);
        assert!(deadlocks(&run).is_empty());
        let mut late = crossed();
        late.at_ms(40_000).give_up_on(A, "two").end_ms(50_000);
        assert_eq!(deadlocks(&late).len(), 1, "it had lasted too long by then");
    }

    #[test]
    fn a_chain_of_waits_is_no_deadlock_and_a_cycle_of_three_is_one() {
        let chain = || {
            let mut run = TestRun::new();
            for (client, lock) in [(A, "one"), (B, "two"), (C, "three")] {
                run.acquire_named(client, lock, None);
            }
            run.wait_for(A, "two").wait_for(B, "three").at_ms(50_000);
            run
        };
        assert!(deadlocks(chain().end_ms(90_000)).is_empty());
        let found = deadlocks(chain().wait_for(C, "one").end_ms(90_000));
        assert_eq!((found[0].at.as_millis(), found[0].nodes.len()), (80_000, 3));
    }

    #[test]
    fn processes_do_not_wait_for_each_others_memory() {
        let mut run = crossed();
        run.end_ms(90_000);
        let found = verdict_where(&run, LockHome::Memory);
        assert!(!found.kinds().contains(&ViolationKind::Deadlock));
    }
}
