//! Tells a run in a few steps with one sentence each.
//!
//! Users keep these sentences as snapshots, so one may change only where it is false or a deciding step is missing.
//!
//! ```text
//! focus      the event that the steps lead to, and its clients     machines   the state of all nodes
//! events     a step for each event that can explain it             copies     the queue on each ZooKeeper server
//! steps      chooses the steps                                     sentinels  the opinion of each Sentinel
//! tokens     short names for long tokens                           succession which master has replaced which
//! ```

mod about;
pub mod copies;
mod events;
pub mod focus;
pub mod machines;
mod sentinels;
pub mod steps;
pub mod succession;
pub mod tokens;

use fencepost_core::note::Note;
use fencepost_core::shop::Fencing;

pub use self::about::about;
use self::focus::Focus;
use self::machines::{Machines, Rank};
use self::steps::Step;
use crate::roles::Roles;
use crate::scenario::{Outcome, Scenario};
use crate::world::history::RecordId;

pub struct Story<'o> {
    pub focus: Focus<'o>,
    pub steps: Vec<Step>,
    /// The faults up to its end for which the story has no room.
    pub other_faults: Vec<Step>,
}

impl<'o> Story<'o> {
    /// Returns the steps up to the worst violation, or up to the request that the store refuses.
    pub fn of(outcome: &'o Outcome, fencing: Fencing) -> Self {
        let focus = Focus::of(outcome);
        Self::about(Focus { end: focus.result, ..focus }, outcome, fencing)
    }

    /// Returns a story that goes on from a refusal to the rival's sale, as a picture does.
    pub fn to_next_sale(outcome: &'o Outcome, fencing: Fencing) -> Self {
        Self::about(Focus::of(outcome), outcome, fencing)
    }

    /// Goes on to the last fault of a run without violations, with only the faults and what the servers do about them.
    #[must_use]
    pub fn to_last_fault(mut self, outcome: &'o Outcome, fencing: Fencing) -> Self {
        let history = &outcome.run.history;
        if history.is_own_sale()
            || !outcome.verdict.violations.is_empty()
            || outcome.run.faults.iter().all(|it| !it.fired)
        {
            return self;
        }
        let (told, roles) = (self.focus.end, Roles::of(history));
        let end = RecordId(history.records().len().saturating_sub(1) as u32);
        let whole = Focus { end, turns: self.focus.turns.clone(), ..self.focus };
        let is_recovery = |step: &Step| {
            let note = history.record(step.record).and_then(|it| history.note_of(it));
            note.and_then(Rank::after) == Some(Rank::Master)
                || matches!(note, Some(Note::StockReloaded { .. }))
        };
        let all = events::all(outcome, &whole, Machines::new(outcome, &roles, fencing));
        self.steps.extend(
            all.into_iter()
                .filter(|it| it.record > told && (it.fault.is_some() || is_recovery(it))),
        );
        self
    }

    fn about(focus: Focus<'o>, outcome: &'o Outcome, fencing: Fencing) -> Self {
        if outcome.run.history.is_own_sale() {
            let steps =
                crate::explain::sale::lines(outcome).into_iter().map(|it| it.step).collect();
            return Self { focus, steps, other_faults: Vec::new() };
        }
        let roles = Roles::of(&outcome.run.history);
        let all = events::all(outcome, &focus, Machines::new(outcome, &roles, fencing));
        let mut steps = steps::choose(&all);
        let is_other =
            |it: &Step| it.fault.is_some() && steps.iter().all(|step| step.fault != it.fault);
        let other_faults = all.into_iter().filter(is_other).collect();
        end_with_panic(&mut steps, outcome);
        Self { focus, steps, other_faults }
    }
}

fn end_with_panic(steps: &mut Vec<Step>, outcome: &Outcome) {
    if let Some(panic) = outcome.verdict.first(Scenario::PANIC)
        && let Some(mut last) = steps.pop()
    {
        // A panic drops the client's guard, which then looks like work that the client has given up.
        let history = &outcome.run.history;
        let note = |record| history.note_of(history.record(record)?);
        steps.retain(|it| {
            it.at < panic.at || !matches!(note(it.record), Some(Note::Abandoned { .. }))
        });
        last.text =
            format!("The code panics at {}", panic.detail.lines().next().unwrap_or_default());
        steps.push(last);
    }
}
