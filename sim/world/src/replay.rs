//! Runs a world again, to collect what its history lacks.

use std::panic::{AssertUnwindSafe, catch_unwind};

use fencepost_core::detail;
pub use fencepost_core::detail::Detail;
use fencepost_core::machine::{Context, Input, Machine, NodeId};

use crate::history::{History, RecordId};
use crate::own_code::Steps;
use crate::{SimTime, World, foreign};

#[derive(Debug, Default)]
pub struct Replay {
    /// Each detail has the record of the input that its process was handling.
    pub details: Vec<(RecordId, Detail)>,
    /// What each running server has for the locks at the end, if it can describe that.
    pub contents: Vec<(NodeId, Vec<String>)>,
}

impl World {
    /// Repeats a history up to a time. Returns `None` if this world takes another course.
    #[doc(hidden)]
    pub fn replay(self, history: &History, until: SimTime, locks: &[String]) -> Option<Replay> {
        let mut running = self.start().ok()?;
        running.details = Some(Vec::new());
        // The run may have ended with a panic of the user's code. The comparison shows any other early end.
        let run = || foreign::run(&mut running, &mut Steps::one(until.elapsed()));
        let _ = catch_unwind(AssertUnwindSafe(run));
        let (again, length) =
            (&running.kernel.history, history.records().partition_point(|it| it.at <= until));
        let is_same = again.records().starts_with(&history.records()[..length])
            && again.messages().iter().zip(history.messages()).all(|(one, other)| one == other);
        if !is_same {
            return None;
        }
        let contents = (0..).map(NodeId).zip(&running.nodes).filter_map(|(id, node)| {
            let (machine, clock) = (node.machine.as_ref()?, node.clock.get().read(until));
            let of_locks: Option<Vec<_>> =
                locks.iter().map(|it| machine.contents(it, clock)).collect();
            Some((id, of_locks?.concat()))
        });
        Some(Replay { contents: contents.collect(), details: running.details.take()? })
    }
}

/// Lets a machine handle the input of a record, and keeps the details.
#[cold]
pub(crate) fn handle(
    machine: &mut dyn Machine,
    input: Input<'_>,
    context: &mut Context<'_>,
    record: RecordId,
    details: &mut Vec<(RecordId, Detail)>,
) {
    let added = detail::collect(&mut || machine.handle(input, context));
    details.extend(added.into_iter().map(|it| (record, it)));
}
