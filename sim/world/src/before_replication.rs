//! The events [`BEFORE_REPLICATION`] and [`UNREPLICATED_DEDUCTION`].
//!
//! A master sends its reply and its replication stream together, so a fault falls between them only by luck. The world
//! arranges that luck:
//!
//! 1. A server grants the lock, or deducts an item. From now on, its packets to the other servers are lost.
//! 2. The fault begins when the client has got the lock, or has placed its order.
//! 3. The packets pass again when the fault is over.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::{BEFORE_REPLICATION, Start, UNREPLICATED_DEDUCTION};

use super::history::{FaultId, History, Record, RecordId};
use super::master::is_asked_by_client;
use super::network::LinkId;
use super::queue::Upcoming;
use super::role::Role;
use super::running::Running;

/// A client that waits for a replica gets no lock, so the fault begins after this time at the latest. It is longer
/// than a usual reply takes, and shorter than a usual `WAIT`.
const AT_THE_LATEST: Duration = Duration::from_millis(250);

impl Running {
    /// Tells these triggers of the note that the history has just got.
    #[cold]
    pub(super) fn watch_for_replication(&mut self, node: NodeId, cause: Option<RecordId>) {
        let (history, now) = (&self.kernel.history, self.kernel.now);
        let Some(record) = history.records().last() else { return };
        if let Some(event) = history.note_of(record).and_then(event_ended_by) {
            for (id, armed) in (0..).map(FaultId).zip(&self.injector.faults) {
                if let (Start::When(trigger), None) = (&armed.fault.start, armed.began_at)
                    && trigger.event == event
                    && !armed.replication.is_empty()
                {
                    self.kernel.queue.push(now + trigger.after, Upcoming::FaultBegins(id));
                }
            }
        } else if self.injector.waits()
            && let Some(event) = event_begun_by(history, record)
        {
            let pulled = self.injector.on_note(history, cause, node, event);
            self.hold_replication(node, pulled);
        }
    }

    /// Cuts the links from a master to the other servers for these faults, each of which has its delay.
    pub(super) fn hold_replication(&mut self, master: NodeId, pulled: Vec<(FaultId, Duration)>) {
        let (history, now) = (&self.kernel.history, self.kernel.now);
        let is_replica = |it: &NodeId| {
            *it != master && matches!(history.role(*it), Some(Role::Server | Role::Replica))
        };
        let replicas = (0..history.nodes.len() as u16).map(NodeId).filter(is_replica);
        let links = Vec::from_iter(replicas.map(|to| LinkId { from: master, to }));
        for (id, after) in pulled {
            links.iter().for_each(|link| self.network.cut(*link, id));
            self.injector.faults[id.0 as usize].replication.clone_from(&links);
            self.kernel.queue.push(now + AT_THE_LATEST + after, Upcoming::FaultBegins(id));
        }
    }

    pub(super) fn let_replicate(&mut self, id: FaultId) {
        for link in std::mem::take(&mut self.injector.faults[id.0 as usize].replication) {
            self.network.heal(link, id);
        }
    }
}

const fn event_ended_by(note: &Note) -> Option<&'static str> {
    match note {
        Note::Acquired { .. } => Some(BEFORE_REPLICATION),
        Note::OrderPlaced { .. } => Some(UNREPLICATED_DEDUCTION),
        _ => None,
    }
}

fn event_begun_by(history: &History, record: &Record) -> Option<&'static str> {
    match history.note_of(record)? {
        // The server notes the key before it sends its replication stream.
        Note::KeySet { key, .. } if history.redis_stock().is_some_and(|it| it.key == *key) => {
            is_asked_by_client(history, record).then_some(UNREPLICATED_DEDUCTION)
        }
        _ => is_grant(history, record).then_some(BEFORE_REPLICATION),
    }
}

fn is_grant(history: &History, record: &Record) -> bool {
    match history.note_of(record) {
        Some(Note::Granted { .. }) => true,
        Some(Note::KeySet { key, .. } | Note::MemberSet { key, .. }) => {
            is_asked_by_client(history, record)
                && history
                    .notes()
                    .any(|it| matches!(it.2, Note::Acquiring { lock, .. } if lock == key))
        }
        _ => false,
    }
}
