//! Repeats some passing runs of a user's own sale as long ones, in which a large stock sells out and reservations expire.
//!
//! It takes one run for each kind of request. If the sale was not sold out, it also takes one for each kind of fault that
//! can have lost a write.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use fencepost_faults::{FaultClass, FaultKind, Start};
use fencepost_scenario::own::sale::requests::noted;
use fencepost_search::sale::role_of;
use fencepost_search::sale_kinds::{Course, courses};

use super::aimed::evenly;
use super::runs::{self, Ran, Sought};
use super::tally::Tally;
use crate::own::Note;
use crate::scenario::{Outcome, Scenario};
use fencepost_world::Role;
use fencepost_world::sale::events::{DATABASE_CHANGED, FAULTS_END};

/// The long runs have about so many records in all, unless that leaves too few or too many runs.
const RECORDS: usize = 3_000_000;
const LEAST_RUNS: usize = 4;
const MOST_RUNS: usize = 40;

/// A sale whose database has changed this shortly before its end was not sold out.
const STILL_SELLING: Duration = Duration::from_secs(2);

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    /// A fault, and the event at which it begins.
    Loss(FaultKind, Option<String>),
    Request(Course),
}

/// The number of the faults of a run, its seed, and its faults. Runs end in any order, so the least one stands for a kind.
type Rank = (usize, u64, String);

#[derive(Default)]
pub struct LongerSales(Mutex<BTreeMap<Kind, (Rank, Scenario)>>);

impl LongerSales {
    /// Notes a run that has passed.
    pub fn note(&self, Ran { scenario, outcome, .. }: &Ran) {
        let longer = scenario.is_own_sale().then(|| scenario.with_longer_sale(outcome));
        let Some(longer) = longer.flatten() else { return };
        let faults = String::from_iter(outcome.plan.iter().map(ToString::to_string));
        let rank = (outcome.plan.len(), outcome.run.seed, faults);
        let mut kinds = losses(outcome);
        kinds.extend(courses(&outcome.run.history).into_iter().map(Kind::Request));
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for kind in kinds {
            if all.get(&kind).is_none_or(|known| rank < known.0) {
                all.insert(kind, (rank.clone(), longer.clone()));
            }
        }
    }

    /// Returns the first long run with a finding.
    #[track_caller]
    pub fn first_failure(
        &self,
        written: &Scenario,
        sought: Sought<'_>,
        tally: &Tally<'_>,
    ) -> Option<Ran> {
        let all = std::mem::take(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner));
        let mut seen = BTreeSet::new();
        let mut all = Vec::from_iter(all.into_values().filter(|it| seen.insert(it.0.clone())));
        let records = Mutex::new(1);
        let run = |((_, seed, _), scenario): &(Rank, Scenario)| {
            let ran = runs::quietly(scenario, *seed, sought).map(|ran| {
                tally.add_longer(&ran.outcome);
                *records.lock().unwrap_or_else(PoisonError::into_inner) =
                    ran.outcome.run.history.records().len();
                ran.because(
                    "a short run passes, but the sale fails when it goes on for minutes".to_owned(),
                )
            });
            Some((*seed, ran))
        };
        // The first run tells what a long one costs.
        let others = all.split_off(all.len().min(1));
        let found = runs::first_among(written, &all, tally, run);
        if found.is_some() {
            return found;
        }
        let most = RECORDS / *records.lock().unwrap_or_else(PoisonError::into_inner);
        runs::first_among(written, &evenly(others, most.clamp(LEAST_RUNS, MOST_RUNS)), tally, run)
    }
}

/// Returns the faults that can have lost a write, if only a later sale would show that.
fn losses(outcome: &Outcome) -> Vec<Kind> {
    let history = &outcome.run.history;
    let last =
        |event| noted(history, event).last().and_then(|it| history.record(it.0)).map(|it| it.at);
    let times = last(DATABASE_CHANGED).zip(last(FAULTS_END));
    if times.is_some_and(|(changed, end)| changed + STILL_SELLING < end) {
        return Vec::new();
    }
    let has_new_master = history.notes().any(|it| *it.2 == Note::Promoted);
    let fired = outcome.run.faults.iter().filter(|it| it.fired).map(|it| &it.fault);
    let harmful = fired.filter(|it| {
        let role = it.action.nodes().first().and_then(|it| role_of(history, it));
        let kills = matches!(it.kind().class(), FaultClass::Kills | FaultClass::CutsPower);
        it.kind() == FaultKind::Failover || role == Some(Role::Server) && (kills || has_new_master)
    });
    let event =
        |start: &Start| if let Start::When(it) = start { Some(it.event.clone()) } else { None };
    harmful.map(|it| Kind::Loss(it.kind(), event(&it.start))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::own::Node;

    #[test]
    fn the_lowest_seed_stands_for_a_kind_in_whichever_order_the_runs_end() {
        let calm = Scenario::redis().with_faults([]).with_database(0_u64);
        let sale = calm.with_clients(1, async |node: Node| {
            Ok(node.transaction("count", |count: &mut u64| *count += 1).await?)
        });
        for seeds in [[0, 1, 2], [2, 1, 0], [1, 0, 2]] {
            let sales = LongerSales::default();
            for seed in seeds {
                sales.note(&Ran::of(sale.clone(), sale.run(seed).expect("runs"), None));
            }
            let noted = sales.0.into_inner().expect("no panic").into_values();
            let chosen: BTreeSet<u64> = noted.map(|((_, seed, _), _)| seed).collect();
            assert_eq!(chosen, BTreeSet::from([0]), "{seeds:?}");
        }
    }
}
