//! Finds the reason why a run of a user's own sale could not have shown a failure.
//!
//! The rules are those of the built-in shop. A request that succeeds takes the place of an order.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::note::Note;
use fencepost_faults::{Fault, FaultKind};

use crate::evidence::{Question, Untested};
use crate::own::sale::LOOKS_EVERY;
use crate::own::sale::requests::{self, Request, noted};
use crate::scenario::gaps::{Rule, gap};
use crate::scenario::{Outcome, Scenario};
use crate::world::history::History;
use crate::world::sale::events::DATABASE_CHANGED;

impl Scenario {
    pub(in crate::scenario) fn sale_was_tested(
        &self,
        outcome: &Outcome,
        question: Question,
    ) -> Rule {
        let history = &outcome.run.history;
        let requests = requests::all(history);
        if let Some(detail) = self.job_without_success(history, &requests) {
            return gap(Untested::NothingSold, detail);
        }
        let last_change =
            noted(history, DATABASE_CHANGED).last().and_then(|it| Some(history.record(it.0)?.at));
        if self.has_own_database() && last_change.is_none() {
            return gap(Untested::NothingSold, "no request changed the database");
        }
        self.faults_had_an_effect(outcome, question)?;
        let fault = self.deciding_fault(outcome);
        if let Some(((fault, began), changed)) = fault.zip(last_change)
            && changed.elapsed() < felt_from(history, fault, began)
        {
            return gap(
                Untested::SoldOutEarly,
                format!("the database did not change after `{fault}`"),
            );
        }
        if BTreeSet::from_iter(requests.iter().map(|it| it.client)).len() < 2 {
            return gap(Untested::NoRival, "only one client made requests");
        }
        let Some((fault, began)) = fault else { return Ok(()) };
        let later = &requests[requests.partition_point(|it| it.at.elapsed() < began)..];
        self.job_without_success(history, later).map_or(Ok(()), |detail| {
            gap(Untested::NotSelling, format!("after `{fault}`, {detail}"))
        })
    }

    /// Describes the first call of `with_clients` whose clients have no success among these requests.
    fn job_without_success(&self, history: &History, requests: &[Request<'_>]) -> Option<String> {
        self.jobs().iter().find_map(|clients| {
            let mut own = requests.iter().filter(|it| clients.contains(&it.client));
            if own.clone().any(Request::has_succeeded) {
                return None;
            }
            let names = match clients[..] {
                [first, .., last] => format!("{} to {}", history.name(first), history.name(last)),
                _ => history.name(*clients.first()?).to_owned(),
            };
            let error = own.find_map(Request::error).map(|it| format!(". The first error: {it}"));
            Some(format!("no request of {names} succeeded{}", error.unwrap_or_default()))
        })
    }
}

/// Returns from when the note of a change proves that the sale has met a fault. An operator's failover does nothing
/// before its promotion, and a change is noted up to one look later than it was made.
fn felt_from(history: &History, fault: &Fault, began: Duration) -> Duration {
    if fault.kind() != FaultKind::Failover {
        return began;
    }
    let promotions = history.notes().filter(|it| *it.2 == Note::Promoted);
    let promoted = promotions.map(|it| it.1.at.elapsed()).find(|it| *it >= began);
    promoted.map_or(began, |it| it + LOOKS_EVERY)
}
