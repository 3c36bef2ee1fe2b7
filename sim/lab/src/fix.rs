//! Accepts a fix only if the search of Rust tests finds no failure in it.
//!
//! For example, a token that the store checks only on writes stops the student's own pause. The search also tries a pause
//! that ends between the rival's read and its write. That run sells an item twice, and the page shows it.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use fencepost_report::html::drawing::list;
use fencepost_scenario::scenario::{Backend, Fencing, Outcome, Scenario};
use fencepost_search::anytime::openings;
use fencepost_subject::base::without_faults;
use fencepost_subject::first_failure::{OnRun, first_failure};
use fencepost_subject::runner::Watch;
use fencepost_world::judge::ViolationKind;
use rayon::prelude::*;

use crate::run::{judged, limited};
use crate::state::Edited;
use crate::threats::{self, Threat};
use crate::{menus, moments, remedy, said};

/// The search chooses its own faults. So the student's own run again under so many seeds.
const SEEDS: u64 = 10;

/// So many runs follow the search, each with up to so many random faults and with this stock.
const RANDOM_SEEDS: u64 = 100;
const RANDOM_FAULTS: u32 = 6;
const RANDOM_STOCK: u64 = 30;

/// Random tokens are almost never in order for so many turns.
const TURNS: u64 = 12;

/// A lease that is a little too short fails in about one turn of a hundred.
const BUSY_TURNS: u64 = 1_000;

/// A run of the search has at most so many records. Those of the lessons have a tenth, and there are thousands of them.
const LONGEST_RUN: usize = 500_000;

/// The number of passed searches that the lab remembers.
const REMEMBERED: usize = 16;

/// The search sells from a huge stock. A run for a student has at most this one, if it fails with that too.
const SMALL_STOCK: u64 = 20;

/// Why an answer is no fix.
pub struct Refusal {
    /// A sentence without its full stop.
    pub why: String,
    /// The scenario whose run shows it, unless the student's own run does.
    pub run: Option<Box<Scenario>>,
}

impl From<String> for Refusal {
    fn from(why: String) -> Self {
        Self { why, run: None }
    }
}

/// Checks an answer whose own run avoids these violations. `first` is the run from the beginning of the task. Returns a
/// sentence about the search.
pub fn check(
    edited: &Edited,
    first: remedy::Run<'_>,
    outcome: &Outcome,
    avoids: &[ViolationKind],
    watch: &Watch,
) -> Result<String, Refusal> {
    let answer = &limited(&edited.scenario);
    let threats = shown_threats(edited, first, outcome);
    let processes = answer.backend.as_ref().and_then(Backend::processes);
    if processes == Some(1) && !threats.is_empty() {
        return Err("The only process has no rival, and a fault stops all its buyers"
            .to_owned()
            .into());
    }
    goes_on_selling(first.0, answer)?;
    avoids_all(busy(answer, BUSY_TURNS), avoids)?;

    let mut searches = Vec::from_iter(avoids.iter().map(|kind| (*kind, threats.clone())));
    // No fault gives a lock that never ends a second holder. But a dead holder then stops the sale.
    let lock = |it: &Scenario| (it.lock.as_str(), it.lock.lease());
    if edited.lesson.is_some() && !threats.is_empty() && lock(answer) != lock(first.0) {
        searches.push((ViolationKind::StuckLock, BTreeSet::from([Threat::DeadBuyer])));
    }
    let mut runs = 0;
    for (kind, threats) in searches {
        runs += search(Question { answer: without_faults(answer.clone()), kind, threats }, watch)?;
    }
    at_other_moments(answer, avoids)?;
    under_other_seeds(answer, avoids)?;
    under_random_faults(answer, [first.1, outcome], &threats, avoids)?;
    let names = Vec::from_iter(threats.iter().map(|it| it.in_words().to_owned()));
    let faults = if names.is_empty() { "no fault".to_owned() } else { list(&names) };
    Ok(format!("The search finds no failure in {runs} runs with {faults}"))
}

/// All that a search depends on.
#[derive(PartialEq)]
struct Question {
    answer: Scenario,
    kind: ViolationKind,
    threats: BTreeSet<Threat>,
}

/// Returns the number of runs. A student who attacks a fix with one fault after another waits for its search only once.
fn search(question: Question, watch: &Watch) -> Result<u64, Refusal> {
    static PASSED: Mutex<Vec<(Question, u64)>> = Mutex::new(Vec::new());
    let passed = || PASSED.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, runs)) = passed().iter().find(|it| it.0 == question) {
        return Ok(*runs);
    }
    let (Question { answer, kind, threats }, runs) = (&question, AtomicU64::new(0));
    let is_too_long = AtomicBool::new(false);
    let count: OnRun<'_> = &|ran, _| {
        runs.fetch_add(1, Ordering::Relaxed);
        if ran.history.records().len() > LONGEST_RUN {
            is_too_long.store(true, Ordering::Relaxed);
            watch.stop();
        }
    };
    let found = match first_failure(answer, *kind, &threats::limits(threats), count, watch) {
        Ok(None) | Err(_) if is_too_long.load(Ordering::Relaxed) => {
            Err("its runs are too long for the lab. Try a shorter lease, or less work".to_owned())
        }
        found => found,
    };
    if let Some((run, _)) = found.map_err(|why| format!("The search has no verdict: {why}"))? {
        return Err(refuted_by(with_small_stock(run, *kind), *kind));
    }
    let (mut passed, runs) = (passed(), runs.into_inner());
    passed.insert(0, (question, runs));
    passed.truncate(REMEMBERED);
    Ok(runs)
}

/// Checks all side by side, and returns the refusal of the first in their order.
fn each<T: Send>(
    all: Vec<T>,
    check: impl Fn(T) -> Result<(), Refusal> + Sync,
) -> Result<(), Refusal> {
    all.into_par_iter().find_map_first(|it| check(it).err()).map_or(Ok(()), Err)
}

fn under_other_seeds(answer: &Scenario, avoids: &[ViolationKind]) -> Result<(), Refusal> {
    each(Vec::from_iter(0..SEEDS), |seed| {
        let other = answer.clone().but(|s| s.seed = seed);
        let kinds = judged(&other)?.verdict.kinds();
        let Some(kind) = avoids.iter().find(|it| kinds.contains(it)) else { return Ok(()) };
        let why = format!("With seed {seed}, {}", kind.sentence(|row| row.clause));
        Err(Refusal { why, run: Some(Box::new(other)) })
    })
}

/// The search chooses its own buyers, and few of them only read. So each fault of a buyer also strikes the student's own
/// shop at each kind of message, as a written fault does in a Rust test.
fn at_other_moments(answer: &Scenario, avoids: &[ViolationKind]) -> Result<(), Refusal> {
    let faults = answer.faults.iter().enumerate();
    for (place, fault) in faults.filter(|it| !moments::clients(answer, it.1).is_empty()) {
        let calm = judged(&answer.clone().but(|s| drop(s.faults.remove(place))))?;
        each(openings(&calm.run.history, answer.opens_after(), &fault.action), |opening| {
            let moved = opening.place(fault, Duration::ZERO);
            avoids_all(answer.clone().but(|s| s.faults[place] = moved), avoids)
        })?;
    }
    Ok(())
}

/// The search aims single faults at the lock and the store. So the kinds of faults in these runs also strike a busy shop at
/// random, where they meet each other and a stock in Redis.
fn under_random_faults(
    answer: &Scenario,
    runs: [&Outcome; 2],
    threats: &BTreeSet<Threat>,
    avoids: &[ViolationKind],
) -> Result<(), Refusal> {
    let faults = runs.into_iter().flat_map(|it| &it.run.faults);
    let kinds = Vec::from_iter(BTreeSet::from_iter(faults.map(|it| it.fault.kind())));
    if kinds.is_empty() {
        return Ok(());
    }
    let shop = busy(answer, RANDOM_STOCK);
    let drawing = shop.clone().under(&kinds, RANDOM_FAULTS);
    let drawing = drawing.but(|s| s.random_faults.iter_mut().for_each(|it| it.focused = true));
    each(Vec::from_iter(0..RANDOM_SEEDS), |seed| {
        let mut faults = drawing.plan(seed);
        faults.retain(|it| threats.contains(&Threat::of(answer, it)));
        avoids_all(shop.clone().but(|s| (s.faults, s.seed) = (faults, seed)), avoids)
    })
}

fn avoids_all(run: Scenario, avoids: &[ViolationKind]) -> Result<(), Refusal> {
    let kinds = judged(&run)?.verdict.kinds();
    let found = avoids.iter().find(|it| kinds.contains(it));
    found.map_or(Ok(()), |kind| Err(refuted_by(with_small_stock(run, *kind), *kind)))
}

/// Returns the kinds of the faults of all tasks so far, of the student's own, and of those in the short menu.
fn shown_threats(edited: &Edited, first: remedy::Run<'_>, outcome: &Outcome) -> BTreeSet<Threat> {
    let answer = &edited.scenario;
    let earlier = edited.so_far.iter().flat_map(|it| it.faults.iter().map(move |one| (it, one)));
    // Only a run has the faults that its seed draws.
    let drawn = [first, (answer, outcome)].into_iter().flat_map(|(scenario, outcome)| {
        outcome.run.faults.iter().map(move |it| (scenario, &it.fault))
    });
    let menu = if menus::are_faults_shown(edited) { menus::faults(edited) } else { Vec::new() };
    let all = earlier.chain(drawn).chain(menu.iter().map(|it| (answer, it)));
    let mut threats = BTreeSet::from_iter(all.map(|(scenario, fault)| Threat::of(scenario, fault)));
    // A partition between a buyer and the store holds a write back. The search calls that a late write.
    threats.extend(threats.contains(&Threat::Partition).then_some(Threat::LateMessage));
    threats
}

/// Returns a shop without faults, whose buyers all come at once and come back for more.
fn busy(scenario: &Scenario, stock: u64) -> Scenario {
    without_faults(scenario.clone()).but(|s| {
        s.shop.stock = stock;
        s.shop.lock_use.rivals_after = Duration::ZERO;
        s.shop.buyer.browse = Scenario::default().shop.buyer.browse;
    })
}

/// The student's own run may have a single item. So the shop also has to sell many, without any fault.
fn goes_on_selling(began: &Scenario, answer: &Scenario) -> Result<(), Refusal> {
    let [before, calm] = [began, answer].map(|it| busy(it, TURNS));
    let (outcome, kind) = (judged(&calm)?, ViolationKind::TokenRegression);
    // A store that checks tokens without an order sells nothing twice, because it refuses the rightful holders.
    if answer.fencing() != Fencing::Off && outcome.verdict.first(kind).is_some() {
        return Err(refuted_by(calm, kind));
    }
    remedy::still_sells((&before, &judged(&before)?), (&calm, &outcome)).map_err(|why| Refusal {
        why: format!("{why}, in a run with {TURNS} items and no fault"),
        run: Some(Box::new(calm)),
    })
}

fn with_small_stock(run: Scenario, kind: ViolationKind) -> Scenario {
    let mut smaller = (1..=SMALL_STOCK).map(|stock| run.clone().but(|s| s.shop.stock = stock));
    let fails = |it: &Scenario| judged(it).is_ok_and(|it| it.verdict.first(kind).is_some());
    smaller.find(fails).unwrap_or(run)
}

fn refuted_by(run: Scenario, kind: ViolationKind) -> Refusal {
    let faults = Vec::from_iter(run.faults.iter().map(said::with_times));
    let cause = match faults.is_empty() {
        true => "Even without a fault".to_owned(),
        false => format!("If {}", list(&faults)),
    };
    let why = format!("{cause}, {}", kind.sentence(|row| row.clause));
    Refusal { why, run: Some(Box::new(run)) }
}
