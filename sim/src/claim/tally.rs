//! Counts what the runs of a claim have shown, and puts the result into words.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};

use fencepost_faults::{Fault, FaultKind};
use fencepost_scenario::evidence::{Evidence, Gap, Judgement, Question, Untested};
use fencepost_scenario::own::sale::requests;
use fencepost_timeline::words;

use crate::judge::{Books, ViolationKind};
use crate::scenario::{Outcome, Scenario};
use crate::world::history::History;

pub struct Tally<'s> {
    scenario: &'s Scenario,
    /// A user's own check is judged as one about the books.
    kind: ViolationKind,
    counts: Mutex<Counts>,
}

/// How a run differs from those that the test has written.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Change {
    None,
    Moment,
    Room,
    /// The run only repeats another one, so it is no evidence of its own.
    Longer,
}

/// The numbers are those of runs.
#[derive(Default)]
struct Counts {
    evidence: Evidence,
    /// The same for the runs with a fault at another moment.
    moved: Evidence,
    /// One example for each reason, of the written runs if they have it. It is the first in the alphabet, because runs
    /// end in any order.
    details: BTreeMap<Untested, (Change, String)>,
    runs: BTreeMap<Change, u64>,
    /// Whether a random fault of each drawn kind has had an effect.
    random: BTreeMap<FaultKind, bool>,
    unjudged: u64,
    with_two_holders: u64,
    with_two_holders_and_refusal: u64,
    /// The lowest seed that has changed a clock of the user's own lock.
    own_clock: Option<u64>,
    /// The requests of a user's own sale, and those of them that have succeeded.
    requests: u64,
    successes: u64,
}

impl Counts {
    fn add(&mut self, change: Change, books: &Books, kinds: &[ViolationKind], gap: Option<Gap>) {
        let evidence = if change == Change::Moment { &mut self.moved } else { &mut self.evidence };
        *evidence = evidence.plus(Evidence::of(books, gap.as_ref()));
        if let Some(Gap { reason, detail, .. }) = gap
            && self.details.get(&reason).is_none_or(|known| (change, &detail) < (known.0, &known.1))
        {
            self.details.insert(reason, (change, detail));
        }
        let overlaps = [ViolationKind::TwoHolders, ViolationKind::TooManyHolders]
            .iter()
            .any(|it| kinds.contains(it));
        *self.runs.entry(change).or_default() += 1;
        self.with_two_holders += u64::from(overlaps);
        self.with_two_holders_and_refusal += u64::from(overlaps && books.fenced_off > 0);
    }

    /// Other moments make up for a first one that has missed the sale. If the first one has stopped the sale, a harmless
    /// one must not pass the test.
    fn evidence(&self) -> Evidence {
        let has_missed = self.evidence.untested.is_some_and(|it| it <= Untested::SoldOutEarly);
        if has_missed || self.moved.hides_failure {
            self.evidence.plus(self.moved)
        } else {
            self.evidence
        }
    }
}

impl<'s> Tally<'s> {
    pub fn new(scenario: &'s Scenario, kind: Option<ViolationKind>) -> Self {
        Self { scenario, kind: kind.unwrap_or(ViolationKind::Oversell), counts: Mutex::default() }
    }

    fn counts(&self) -> MutexGuard<'_, Counts> {
        self.counts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn runs(&self) -> u64 {
        self.counts().runs.values().sum()
    }

    /// Whether the sweep has run with more items, time or faults.
    pub fn has_room(&self) -> bool {
        self.counts().runs.contains_key(&Change::Room)
    }

    /// Counts a run of a sweep. `scenario` tells its written faults from the random ones.
    pub fn add(&self, scenario: &Scenario, outcome: &Outcome, change: Change) {
        let Outcome { run, verdict, .. } = outcome;
        let gap = scenario.gap(outcome, Question::About(self.kind));
        if scenario.is_own_sale() {
            self.add_requests(&run.history);
        }
        let mut counts = self.counts();
        counts.add(change, &verdict.books, &Vec::from_iter(verdict.kinds()), gap);
        counts.unjudged += u64::from(verdict.why_unjudged(self.kind).is_some());
        for it in run.faults.iter().skip(scenario.faults.len()) {
            *counts.random.entry(it.fault.kind()).or_default() |= it.fired;
        }
        if scenario.sets_own_clock(&run.faults) {
            counts.own_clock = Some(counts.own_clock.map_or(run.seed, |it| it.min(run.seed)));
        }
    }

    /// Counts a long run of a user's own sale.
    pub fn add_longer(&self, outcome: &Outcome) {
        self.add_requests(&outcome.run.history);
        *self.counts().runs.entry(Change::Longer).or_default() += 1;
    }

    fn add_requests(&self, history: &History) {
        let requests = requests::all(history);
        let mut counts = self.counts();
        counts.requests += requests.len() as u64;
        counts.successes += requests.iter().filter(|it| it.has_succeeded()).count() as u64;
    }

    pub fn add_searched(&self, history: &History, kinds: &[ViolationKind]) {
        let books = Books::of(history);
        let gap = self.scenario.gap_in_search(history, &books, self.kind);
        self.counts().add(Change::None, &books, kinds, gap);
    }

    /// Returns the result, given that no run has failed.
    pub fn judgement(&self) -> Judgement {
        self.counts().evidence().judge(false)
    }

    /// Says what the runs lack, and what to change.
    pub fn explain(&self, reason: Untested) -> String {
        let counts = self.counts();
        let detail = counts.details.get(&reason).map_or(reason.in_words(), |it| &it.1);
        let has_no_end = |it: &Fault| it.length.is_none() && !it.kind().is_instant();
        if reason == Untested::CannotShow {
            return format!("{}. In one of them, {detail}", reason.in_words());
        } else if reason == Untested::NothingSold && self.scenario.faults.iter().any(has_no_end) {
            return format!("{detail}. A fault without `lasting` never ends");
        }
        match advice(reason, self.scenario.is_own_sale()) {
            Some(advice) => format!("{detail}. {advice}"),
            None => detail.to_owned(),
        }
    }

    pub fn why_clocks_are_untested(&self) -> Option<String> {
        let seed = self.counts().own_clock?;
        self.scenario.why_clocks_are_untested(seed)
    }
}

/// Returns what the author of a test can change. The details of the other reasons say it themselves.
const fn advice(reason: Untested, is_own_sale: bool) -> Option<&'static str> {
    Some(match reason {
        Untested::NoRival if is_own_sale => "Raise the number in `with_clients`",
        Untested::NotSelling if is_own_sale => return None,
        Untested::UnusedServers => {
            "Choose a lock on these servers, put the stock there with `with_stock_in`, or let the faults hit other nodes"
        }
        Untested::NoFaultTried => {
            "Add faults with `with_faults` or `under`, or ask for none with `with_faults([])`"
        }
        Untested::NoFaultFired | Untested::FaultNeverFired => {
            "Choose another fault, another node or another moment"
        }
        Untested::SoldOutEarly => "Give the shop more stock, or let the fault begin sooner",
        Untested::NoLeaseCouldEnd => "Set the lease with `with_lease`, which makes the run longer",
        Untested::NoRival => "Add clients with `with_buyers`",
        Untested::Blocked | Untested::NotSelling => {
            "A correct shop would go on selling. `must_never(StuckLock)` or `must_never(NoProgress)` shows why this one stops"
        }
        Untested::NoLaterSale => "Give the run a longer `duration`",
        Untested::MemoryNeverFull => {
            "Fill a small memory with `Scenario::load`, use `search`, or set the policy `noeviction`"
        }
        _ => return None,
    })
}

/// The evidence of a claim that holds.
impl fmt::Display for Tally<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let all = self.runs();
        let counts = self.counts();
        write!(f, "{}", words::count(all, "run", "runs"))?;
        for (change, runs) in &counts.runs {
            match change {
                Change::None => {}
                Change::Moment => write!(f, ", {runs} of them with a fault at another moment")?,
                Change::Longer => write!(f, ", {runs} of them with a longer sale")?,
                Change::Room => write!(f, ", {runs} of them with more items, time or faults")?,
            }
        }
        match (counts.with_two_holders, counts.with_two_holders_and_refusal) {
            _ if self.scenario.is_own_sale() => {
                write!(f, ". {} of {} requests succeeded.", counts.successes, counts.requests)?;
            }
            _ if !self.scenario.lock.is_lock() => f.write_str(".")?,
            (0, _) => f.write_str(". None had two holders.")?,
            (two, refused) => write!(
                f,
                ". {two} had two holders, and the store refused a request in {refused} of these."
            )?,
        }
        if counts.unjudged > 0 || self.kind == ViolationKind::StuckLock {
            write!(f, " Runs that were judged: {} of {all}.", all - counts.unjudged)?;
        }
        // Some kinds seldom meet anything, so that is no reason to fail a correct shop.
        let in_vain = counts.random.iter().filter(|it| !it.1 && self.scenario.names_kinds());
        let in_vain = Vec::from_iter(in_vain.map(|it| format!("`{}`", it.0)));
        if !in_vain.is_empty() {
            write!(f, " No random {} had an effect.", in_vain.join(" or "))?;
        }
        Ok(())
    }
}
