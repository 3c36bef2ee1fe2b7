//! Records what only the runner knows about the faults.

use std::time::Duration;

use fencepost_faults::{Action, Start};
use fencepost_scenario::scenario::FaultKind;
use fencepost_search::words::millis;
use fencepost_world::history::FaultId;
use fencepost_world::{Run, SimTime};

/// The world does not know how long the scheduler has let a fault last, nor that a real process has stopped or that the
/// store has held an order. `ends` has the faults that a command has ended.
pub fn complete(run: &mut Run, ends: &[(FaultId, SimTime)]) {
    for (outcome, id) in run.faults.iter_mut().zip((0..).map(FaultId)) {
        let Some(began) = outcome.began_at else { continue };
        outcome.fault.start = Start::At(Duration::from_millis(began.as_millis()));
        if let Some((_, ended)) = ends.iter().find(|(fault, _)| *fault == id) {
            let length = Duration::from_millis(millis(ended.saturating_since(began)).max(1));
            outcome.fault.length =
                Some(outcome.fault.length.map_or(length, |most| most.min(length)));
        }
        if matches!(outcome.fault.action, Action::HoldMessage { message: Some(_), .. }) {
            (outcome.fired, outcome.hits) = (true, 1);
        }
        let kind = outcome.fault.kind();
        outcome.fired |=
            kind.is_of_processes() || matches!(kind, FaultKind::ClockJump | FaultKind::ClockDrift);
    }
}
