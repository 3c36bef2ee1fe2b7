//! Recommends a fix for a failing run. The text, the page and the panic of a test all show this one.
//!
//! [`Fix::sound_for`] proposes fixes that keep the data right under any fault. The failing seed then runs with each.
//! That rules out a fix under which the shop stops selling, and it shows how the fix stops the failure.

use std::cell::RefCell;

use fencepost_core::note::Note;
use fencepost_scenario::fix::{Change, Fix};

use super::reruns::{MOST_EVENTS, Reruns};
use crate::judge::{Level, ViolationKind};
use crate::scenario::{Fencing, Outcome, Scenario};
use crate::story::focus::counted_by_store;
use crate::words::{checker, count};

/// A sound fix, and the failing seed with it.
pub struct Advice {
    pub fix: Fix,
    pub scenario: Scenario,
    pub outcome: Outcome,
    /// Whether the fix has met the failure in this run. Its other timing can also spare the run that failure.
    pub has_acted: bool,
    /// Whether the run is longer than the failing one, which ends before the fix can act.
    is_extended: bool,
}

impl Advice {
    /// Returns the fix for a run, or a sentence that says why there is none. `None` if the run needs no fix of the shop.
    pub fn of(scenario: &Scenario, outcome: &Outcome) -> Option<Result<Self, String>> {
        Reruns { scenario, outcome, events_left: MOST_EVENTS }.advice()
    }

    /// Says what the seed does with the fix.
    pub fn sentence(&self) -> String {
        let (verdict, books) = (&self.outcome.verdict, &self.outcome.verdict.books);
        let turned_away = books.redis.map_or(0, |redis| redis.turned_away);
        let result = match verdict.why_unjudged(ViolationKind::Oversell) {
            Some(reason) => format!("is inconclusive: {reason}"),
            None if !self.has_acted => "takes another course, which does not need it".to_owned(),
            None if turned_away > 0 => {
                format!(
                    "loses no data: the store refuses {}",
                    count(turned_away, "order", "orders")
                )
            }
            None if books.fenced_off > 0 => {
                let refused = count(books.fenced_off, "request", "requests");
                format!("loses no data: {} refuses {refused}", checker(books))
            }
            None => {
                format!("loses no data: the store counts {} sold, of {}", books.sold, books.initial)
            }
        };
        let length = match self.is_extended {
            true => format!(" The run was extended to {} s.", self.outcome.run.simulated.as_secs()),
            false => String::new(),
        };
        format!("With {}, this seed {result}.{length}", self.fix.name())
    }

    pub fn requirement(&self) -> Option<&'static str> {
        self.fix.requirement(&self.scenario)
    }

    /// Says what is still wrong with the fix, as the rest of a sentence about the seed.
    fn objection(&self) -> Option<&'static str> {
        let verdict = &self.outcome.verdict;
        let checks_lock_token = !self.scenario.store_issues_tokens()
            && self.scenario.fencing() != Fencing::Off
            && self.scenario.redis_stock().is_none();
        match Level::of(verdict.kinds()) {
            Level::LosesData => Some("still loses data"),
            _ if verdict.books.sold == 0 => Some("sells nothing"),
            Level::GetsStuck => Some("gets stuck"),
            // The run is too short to call that stuck, but the tokens may well cancel each other's orders.
            _ if !self.scenario.store_has_version()
                && verdict.books.fenced_off > 0
                && verdict.why_unjudged(ViolationKind::NoProgress).is_some() =>
            {
                Some("ends with many refused orders")
            }
            _ if checks_lock_token && verdict.first(ViolationKind::TokenRegression).is_some() => {
                Some("gets a token that has not grown")
            }
            _ => None,
        }
    }
}

impl Reruns<'_> {
    pub fn advice(&mut self) -> Option<Result<Advice, String>> {
        if !needs_fix(self.scenario, self.outcome) {
            return None;
        }
        let unfixed = self.scenario.clone().but(|scenario| scenario.expect = None);
        let fixes = match Fix::sound_for(&unfixed) {
            Ok(fixes) => fixes,
            Err(reason) => return Some(Err(format!("No fix of the shop applies: {reason}."))),
        };
        let mut objections = String::new();
        for (fix, fixed) in fixes {
            let name = fix.name();
            match self.run_with_fix(fix, fixed) {
                Ok(advice) => match advice.objection() {
                    None => return Some(Ok(advice)),
                    Some(objection) => {
                        objections += &format!(" With {name}, this seed {objection}.")
                    }
                },
                Err(reason) => {
                    return Some(Err(format!("This seed has not run with {name}: {reason}.")));
                }
            }
        }
        Some(Err(format!("No fix of the shop is enough.{objections}")))
    }

    fn run_with_fix(&mut self, fix: Fix, scenario: Scenario) -> Result<Advice, String> {
        let outcome = self.run(scenario.clone())?;
        let has_met = |outcome: &Outcome| fix.changes().iter().any(|it| has_acted(it, outcome));
        let is_conclusive = outcome.verdict.why_unjudged(ViolationKind::Oversell).is_none();
        let mut longer = None;
        if !is_conclusive || !has_met(&outcome) {
            let reruns = RefCell::new(self);
            let run = |longer: &Scenario| reruns.borrow_mut().run(longer.clone());
            longer = scenario.clone().with_fixed_duration(None).go_on(&outcome, &run)?;
        }
        let is_extended =
            longer.as_ref().is_some_and(|(_, longer)| longer.run.simulated > outcome.run.simulated);
        let (scenario, outcome) = longer.unwrap_or((scenario, outcome));
        Ok(Advice { has_acted: has_met(&outcome), fix, scenario, outcome, is_extended })
    }
}

/// Whether the built-in shop has wrong data, or has stopped selling a stock that Redis has lost.
fn needs_fix(scenario: &Scenario, outcome: &Outcome) -> bool {
    let (verdict, books) = (&outcome.verdict, &outcome.verdict.books);
    let has_wrong_data = books.oversold() > 0
        || [ViolationKind::Oversell, ViolationKind::TornRead]
            .into_iter()
            .any(|kind| verdict.first(kind).is_some());
    let has_lost_stock = books.redis.is_some()
        && books.missing() > 0
        && Level::of(verdict.kinds()) == Level::GetsStuck;
    scenario.uses_shop() && (has_wrong_data || has_lost_stock)
}

fn has_acted(change: &Change, outcome: &Outcome) -> bool {
    let (history, books) = (&outcome.run.history, &outcome.verdict.books);
    let mut notes = history.notes().map(|(_, _, note)| note);
    match change {
        Change::LockToken | Change::DatabaseToken | Change::VersionColumn => books.fenced_off > 0,
        // While items are left, the store need not refuse the order for an item that Redis has given out twice.
        Change::DecidingDatabase => {
            books.redis.is_some_and(|redis| redis.turned_away > 0)
                || counted_by_store(history).is_some()
        }
        Change::Reload => notes.any(|note| matches!(note, Note::StockReloaded { .. })),
        Change::OrderIds => notes.any(|note| matches!(note, Note::OrderRepeated { .. })),
        // These remove the race itself.
        Change::OneTransaction
        | Change::ConditionalUpdate
        | Change::SharedDatabase
        | Change::Setting(_) => true,
    }
}

#[cfg(test)]
mod tests;
