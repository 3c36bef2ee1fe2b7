//! Ends a run early, for callers that only ask for its verdict.
//!
//! When the last client has finished, the servers go on alone until the time of the run is over: they
//! check each other, elect masters and let keys expire. Most events of a run with a group of servers
//! come after this moment, and no verdict depends on them. A run is *decided* if all of this is true:
//!
//! * Every client has finished or is down, and no fault restarts a client before the end. A finished
//!   client may still ping its servers.
//! * No message of a client is under way or waits for a paused server.
//! * No server waits for its disk. It could have put off a client's request.
//!
//! The judge needs to know when no fault was active. So the rest of the plan still gets into the
//! history, but it has no effect.

use std::time::Duration;

use super::World;
use super::node::{Node, Pending};
use super::queue::Upcoming;
use super::running::Running;
use super::time::SimTime;

/// The time between two looks at the clients.
const INTERVAL: Duration = Duration::from_millis(250);

impl World {
    /// Lets the run end as soon as no client can do anything more. The judge's verdict on it is that on
    /// the whole run, but the history lacks everything that the servers would do alone.
    ///
    /// The servers must be fencepost's own: they leave a lock alone unless a client asks for it.
    #[doc(hidden)]
    pub const fn end_when_decided(&mut self) {
        self.ends_when_decided = true;
    }
}

impl Running {
    /// Returns whether nothing that happens until `end` can change the verdict.
    pub(super) fn is_decided(&mut self, now: SimTime, end: SimTime) -> bool {
        if self.has_test_ended() {
            return true;
        }
        self.next_look = now + INTERVAL;
        if now == SimTime::ZERO || !self.nodes.iter().filter(|node| !node.listens).all(is_finished)
        {
            return false;
        }
        let clients: Vec<bool> = self.nodes.iter().map(|node| !node.listens).collect();
        !self.injector.faults.iter().any(|fault| fault.restarts(&clients, end))
            && !self.waits_for_disk()
            && !self.has_message_from(&clients)
    }

    /// Lets the rest of the time pass. Only the plan leaves its records.
    pub(super) fn skip_to(&mut self, end: SimTime) {
        while let Some((at, upcoming)) = self.kernel.queue.pop().filter(|(at, _)| *at <= end) {
            self.kernel.now = at;
            match upcoming {
                Upcoming::FaultBegins(fault) => _ = self.announce_begin(fault),
                Upcoming::FaultEnds(fault) => _ = self.announce_end(fault),
                _ => {}
            }
        }
    }

    fn waits_for_disk(&self) -> bool {
        let is_waited_for = |upcoming: &Upcoming| match upcoming {
            Upcoming::DiskDone { node, incarnation, .. } => {
                self.nodes[usize::from(node.0)].incarnation == *incarnation
            }
            _ => false,
        };
        let mut backlogs = self.nodes.iter().flat_map(|node| &node.backlog);
        self.kernel.queue.waiting().any(is_waited_for)
            || backlogs.any(|pending| matches!(pending, Pending::DiskDone { .. }))
    }

    fn has_message_from(&self, clients: &[bool]) -> bool {
        let sender = |message| usize::from(self.kernel.history.message(message).from.0);
        self.under_way().into_iter().any(|message| clients[sender(message)])
    }
}

/// Returns whether the process on a node does nothing more by itself.
fn is_finished(node: &Node) -> bool {
    node.machine.as_ref().is_none_or(|machine| machine.is_finished())
}
