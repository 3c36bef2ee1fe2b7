//! The state that all parts of the world share: the time, the queue of future events, and the
//! history of past ones.

use fencepost_core::machine::NodeId;
use fencepost_faults::FaultKind;

use super::history::{Event, FaultId, History, LossReason, MessageId, RecordId};
use super::queue::{Queue, Segment};
use super::time::SimTime;

pub struct Kernel {
    pub now: SimTime,
    pub queue: Queue,
    pub history: History,
    /// The number of hits of each fault.
    pub hits: Vec<u64>,
    /// The faults whose length counts from a message, and when that message was sent.
    pub counted_from: Vec<(FaultId, SimTime)>,
}

impl Kernel {
    pub fn new(nodes: Vec<String>, faults: Vec<FaultKind>) -> Self {
        Self {
            now: SimTime::ZERO,
            queue: Queue::default(),
            hits: vec![0; faults.len()],
            counted_from: Vec::new(),
            history: History::new(nodes, faults),
        }
    }

    #[inline(always)]
    pub fn record(&mut self, cause: Option<RecordId>, node: NodeId, event: Event) -> RecordId {
        debug_assert!(self.now >= self.history.end(), "time never goes back");
        self.history.push(self.now, cause, node, event)
    }

    /// Adds a fault of that kind.
    pub fn add_fault(&mut self, kind: FaultKind) {
        self.history.faults.push(kind);
        self.hits.push(0);
    }

    /// Counts a hit for each of these faults.
    #[inline]
    pub fn hit(&mut self, faults: &[FaultId]) {
        for fault in faults {
            if let Some(hits) = self.hits.get_mut(fault.0 as usize) {
                *hits += 1;
            }
        }
    }

    /// Records that a fault has slowed something, which will be done at `done`.
    pub fn slow(&mut self, fault: FaultId, done: SimTime) {
        self.hit(&[fault]);
        self.history.slow_until(fault, done);
    }

    pub fn lose(&mut self, node: NodeId, message: MessageId, reason: LossReason) {
        self.record(None, node, Event::Lost { message, reason });
    }

    pub fn lose_all(
        &mut self,
        node: NodeId,
        segments: impl IntoIterator<Item = Segment>,
        reason: LossReason,
    ) {
        for segment in segments {
            if let Segment::Message(message) = segment {
                self.lose(node, message, reason);
            }
        }
    }
}
