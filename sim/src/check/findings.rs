//! Puts the margins, the cases and the random faults of one lock together.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use rayon::prelude::*;
use toml_edit::Value;

use super::assume::Assumed;
use super::case::{Case, CaseName, all_limits, case, no_fault};
use super::cause::is_two_holders;
use super::lost_lock::{LostLock, lost_lock};
use super::margin::{Margin, SizedFault, margin};
use super::probe::Probe;
use super::question::{Question, changed};
use super::random::{Known, RandomRuns, random_runs};
use super::runner::{Runner, Watch};
use super::times;
use crate::judge::{Level, ViolationKind};
use crate::scenario::{Fencing, Scenario};

/// The results of a check of one lock.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    pub is_renewed: bool,
    /// The usual hold first.
    pub holds: Vec<Duration>,
    pub margins: Vec<Margin>,
    pub lost_lock: Option<LostLock>,
    pub cases: Vec<Case>,
    pub random: RandomRuns,
    /// Whether an order was finished with every hold.
    pub finishes_work: bool,
    /// Why a run has no verdict.
    pub failure: Option<String>,
    /// The kinds of violations that are known to happen within the user's limits.
    kinds: BTreeSet<ViolationKind>,
}

impl Findings {
    pub fn of(
        question: &Question,
        assumed: &Assumed,
        seeds: Option<Range<u64>>,
        is_cure: bool,
        watch: &Watch,
    ) -> Self {
        let base = &off_the_first_node(&question.scenario);
        let mut runner =
            Runner::new(watch, question.has_token() || base.shop.fencing != Fencing::Off);
        let is_renewed = times::is_renewed(base, &runner);
        let holds = times::holds(question, is_renewed);
        if let Some(why) = times::too_long(base, &mut runner.fresh()) {
            let hold = holds.first().copied().unwrap_or_default();
            let calm = Case::new(CaseName::NoFault, hold).not_judged(Some(why.clone()));
            let margins = SizedFault::ALL.map(|kind| without_fault(kind, &calm, hold, assumed));
            let (margins, cases, failure) = (margins.to_vec(), vec![calm], Some(why));
            let lost_lock = is_renewed.then(LostLock::default);
            let all = Self { is_renewed, holds, lost_lock, finishes_work: true, ..Self::default() };
            return Self { margins, cases, failure, ..all };
        }
        let usual = holds.first().filter(|_| is_renewed);
        let (parts, lost_lock): (Vec<Self>, _) = rayon::join(
            || holds.par_iter().map(|hold| Self::at(base, *hold, assumed, &runner)).collect(),
            || usual.map(|hold| lost_lock(base, *hold, &mut runner.fresh())),
        );
        let mut all = Self { is_renewed, holds, lost_lock, finishes_work: true, ..Self::default() };
        parts.into_iter().for_each(|part| all.add(part));
        all.margins.sort_by_key(|it| {
            (SizedFault::ALL.iter().position(|kind| kind.as_str() == it.fault), it.hold_ms)
        });
        let names = CaseName::all();
        all.cases
            .sort_by_key(|it| (names.iter().position(|case| case.as_str() == it.name), it.hold_ms));

        let is_broken =
            |it: &Case| it.name == CaseName::NoFault.as_str() && it.level != Level::Holds;
        // The report takes only the level from a cure's random faults, and no level is worse than lost data.
        let is_known = is_cure && all.level() == Level::LosesData;
        if !is_known && !all.cases.iter().any(is_broken) {
            let known = Known { level: all.level(), kinds: all.kinds.clone(), assumed, seeds };
            let hold = all.holds.iter().copied().min().unwrap_or_default();
            all.random = random_runs(base, hold, known, &mut runner);
            all.failure = all.failure.or(runner.failure);
        }
        all
    }

    pub fn level(&self) -> Level {
        let margins = self.margins.iter().map(|it| it.level);
        let cases = self.cases.iter().map(|it| it.level);
        let random = self.random.found.iter().map(|it| it.level);
        let failed = self.failure.as_ref().map(|_| Level::NotJudged);
        margins.chain(cases).chain(random).chain(failed).max().unwrap_or(Level::NotJudged)
    }

    fn add(&mut self, mut other: Self) {
        self.margins.append(&mut other.margins);
        self.cases.append(&mut other.cases);
        self.kinds.append(&mut other.kinds);
        self.finishes_work &= other.finishes_work;
        self.failure = self.failure.take().or(other.failure);
    }

    /// Runs the margins and cases with one hold.
    fn at(base: &Scenario, hold: Duration, assumed: &Assumed, runner: &Runner<'_>) -> Self {
        let mut runner = runner.fresh();
        let probe = Probe::new(base, hold, 0, &mut runner);
        let calm = no_fault(base, hold, probe.as_ref(), &mut runner);
        let mut all = Self {
            finishes_work: probe.as_ref().is_some_and(|probe| probe.sells),
            failure: runner.failure.clone(),
            kinds: calm.kinds.iter().copied().collect(),
            ..Self::default()
        };
        // A lock that fails without a fault would fail under every fault, and no fault would be the cause.
        let is_worth = all.finishes_work && calm.level != Level::LosesData;
        let Some(probe) = probe.filter(|_| is_worth) else {
            all.margins =
                SizedFault::ALL.map(|kind| without_fault(kind, &calm, hold, assumed)).to_vec();
            all.cases.push(calm);
            return all;
        };
        let part = |runner: Runner<'_>| Self {
            finishes_work: true,
            failure: runner.failure,
            ..Self::default()
        };
        let margins = SizedFault::ALL.into_par_iter().map(|kind| {
            let mut runner = runner.fresh();
            let mut margin = runner.confirmed(
                |runner| margin(base, &probe, kind, assumed.limit(kind), runner),
                |it| {
                    it.breaks_from().and(it.run.as_deref().zip(Some(it.level.max(Level::Overlaps))))
                },
            );
            if calm.kinds.iter().any(|kind| is_two_holders(*kind)) {
                (margin.two_holders_ms, margin.level) =
                    (Some(0), margin.level.max(Level::Overlaps));
            }
            let mut kinds = runner.kinds.clone();
            kinds.retain(|kind| Level::of([*kind]) <= margin.level);
            Self { margins: vec![margin], kinds, ..part(runner) }
        });
        let mut chooser = runner.fresh();
        let other = probe.on_other_server(base, &mut chooser);
        all.failure = all.failure.or(chooser.failure);
        let of_case = |name: CaseName, found: (&[Margin], &[Case])| {
            let mut runner = runner.fresh();
            let search = |runner: &mut Runner<'_>| match name {
                _ if assumed.never.contains(&name) => None,
                CaseName::AllLimits => all_limits(base, &probe, found, assumed, runner),
                _ => case(base, (&probe, other.as_ref()), (name, assumed), runner),
            };
            let case = runner.confirmed(search, |found| {
                let failed = found.as_ref().filter(|it| it.level > Level::NotJudged)?;
                Some((failed.run.as_deref()?, failed.level))
            });
            let cases = case.into_iter().collect();
            Self { cases, kinds: runner.kinds.clone(), ..part(runner) }
        };
        let is_plain = |name: &CaseName| !matches!(name, CaseName::NoFault | CaseName::AllLimits);
        let cases =
            CaseName::all().into_par_iter().filter(is_plain).map(|name| of_case(name, (&[], &[])));
        let parts: Vec<Self> = margins.chain(cases).collect();
        all.cases.push(calm);
        parts.into_iter().for_each(|part| all.add(part));
        all.add(of_case(CaseName::AllLimits, (&all.margins, &all.cases)));
        all
    }
}

/// Moves a cluster's lock to another shard if it is on the node that a new client asks first. When that node goes silent,
/// each new client would wait for its time-out, and that would hide the failures of a failover.
fn off_the_first_node(scenario: &Scenario) -> Scenario {
    let is_on_first = |it: &Scenario| match &it.backend {
        Some(backend) if backend.behaviour().is_sharded => {
            backend.grantors(it.lock.key()).first() == backend.server_names().first()
        }
        _ => false,
    };
    let key = scenario.lock.key().filter(|_| is_on_first(scenario));
    let settings = key.into_iter().flat_map(|key| {
        ('a'..='z').map(move |tag| format!("lock.key={}", Value::from(format!("{{{tag}}}{key}"))))
    });
    let mut moved = settings.filter_map(|setting| changed(scenario, &[setting]).ok());
    moved.find(|it| !is_on_first(it)).unwrap_or_else(|| scenario.clone())
}

/// Returns the margin of a lock that fails, or finishes no work, without any fault.
fn without_fault(kind: SizedFault, calm: &Case, hold: Duration, assumed: &Assumed) -> Margin {
    let is_lost = calm.level == Level::LosesData;
    Margin {
        two_holders_ms: calm.kinds.iter().any(|kind| is_two_holders(*kind)).then_some(0),
        lost_data_ms: is_lost.then_some(0),
        level: if is_lost { Level::LosesData } else { Level::NotJudged },
        run: calm.run.clone(),
        ..Margin::untried(kind, hold, assumed.limit(kind))
    }
}
