//! Says why the student's last fault has not sold a piece twice.

use fencepost_faults::FaultKind;
use fencepost_models::note::Note;

use super::moments;
use crate::judge::ViolationKind;
use crate::report::html::drawing::spaced;
use crate::scenario::{Outcome, Scenario};
use crate::world::Role;
use crate::world::history::{History, RecordId};

/// Returns the reason as a sentence without its full stop. `None` if the scenario has no fault.
pub fn why(scenario: &Scenario, outcome: &Outcome) -> Option<String> {
    let (history, place) = (&outcome.run.history, scenario.faults.len().checked_sub(1)?);
    let fault = outcome.run.faults.get(place)?;
    let Some(begin) = moments::begin(history, place) else {
        return Some("The fault does not begin in this run".to_owned());
    };
    for (id, _, note) in history.notes() {
        match note {
            Note::WriteTaken { after: 0, .. } if id < begin => {
                return Some("The last piece is sold before the fault begins".to_owned());
            }
            Note::Fenced { from, write, .. } => {
                let what = if *write { "order" } else { "read" };
                return Some(format!(
                    "The store refuses the {what} of {} because of its token",
                    history.name(*from)
                ));
            }
            _ => {}
        }
    }
    if outcome.verdict.first(ViolationKind::TwoHolders).is_some() {
        let late = history.notes().find(|it| matches!(it.2, Note::StockSeen { stock: 0, .. }));
        let but = late.map_or("no order rests on an old read".to_owned(), |it| {
            format!(
                "{} reads the stock only after the sale. It sees 0 left, and buys nothing",
                history.name(it.1.node)
            )
        });
        return Some(format!("Two buyers hold the lock at once, but {but}"));
    }
    let Some(holder) = moments::holders(history, begin).pop() else {
        return Some("No buyer holds the lock when the fault begins".to_owned());
    };
    let (kind, hit) = (fault.fault.kind(), moments::clients(scenario, &fault.fault));
    let lease = scenario.granted_lease();
    Some(match (hit.first(), fault.fault.length.zip(lease)) {
        (Some(other), _) if !hit.contains(&holder) => {
            format!("The fault hits {other}, but {holder} holds the lock")
        }
        _ if !fault.fired => "The fault hits nothing".to_owned(),
        (Some(_), _) if kind.restarts() => {
            format!("{holder} dies, and a dead holder sends no order")
        }
        (Some(_), Some((pause, lease))) if kind == FaultKind::Pause && pause < lease => {
            format!(
                "The lease of {} outlasts the pause of {}, so {holder} keeps the lock",
                spaced(lease),
                spaced(pause)
            )
        }
        (None, _) if is_copied(history, begin) => {
            format!(
                "A replica has the lock before the fault begins, and no other buyer gets it while {holder} holds it"
            )
        }
        _ => format!("No other buyer gets the lock while {holder} holds it"),
    })
}

/// Whether a replica has set a key since the master has.
fn is_copied(history: &History, at: RecordId) -> bool {
    let sets = history.notes().filter(|it| it.0 < at && matches!(it.2, Note::KeySet { .. }));
    sets.last().is_some_and(|it| history.role(it.1.node) == Some(Role::Replica))
}
