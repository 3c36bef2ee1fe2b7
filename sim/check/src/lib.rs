//! Answers the question "is my lock safe?" for a lock that people know by the name of its library.
//!
//! A check tries every fault of one table at every kind of message. It finds a margin for each fault with a size, and the
//! worst result of each other one. Random faults follow. Then it does the same for each cure, with fewer runs.

mod answer;
mod fix;
pub mod parts;
mod question;
mod search;
mod show;

use std::num::NonZeroUsize;
use std::ops::{ControlFlow, Range};
use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_explore::compare::{crash_cost, load_cost};
use fencepost_explore::hunt::{HuntError, HuntReport, Series};
use fencepost_product::Warning;
use fencepost_scenario::evidence::Untested;
use fencepost_scenario::scenario::{Backend, Failure, Scenario};
use fencepost_search::Depth;
use fencepost_world::judge::Level;
use rayon::ThreadPool;
use rayon::prelude::*;

pub use self::answer::choice::Choice;
use self::answer::groups;
pub use self::answer::report::{
    Base, CheckReport, Cost, CureReport, GroupReport, LockReport, Tried,
};
use self::fix::cure::{Cure, UNUSED_SERVERS, cures};
use self::fix::recommend::MOST_WHOLE_SEARCHES;
pub use self::fix::recommend::Recommendation;
pub use self::question::assume::Assumed;
pub use self::question::catalogue::drivers::Driver;
pub use self::question::catalogue::{KnownLock, UnknownLock, known_locks};
pub use self::question::{NoQuestion, Question};
use self::search::budget;
pub use self::search::case::Case;
use self::search::findings::{Early, Findings, Search};
pub use self::search::lost_lock::{LostLock, Outage};
pub use self::search::margin::Margin;
pub use self::search::random::{RandomRun, RandomRuns};
use self::search::rates::{self, measure};
pub use self::search::rates::{Trouble, TroubleReport, Worst};
#[cfg(test)]
use self::show::questions;
pub use self::show::renewed_overview;
pub use self::show::{Overview, TextOptions, cures_text, overview, page, text};
pub use self::show::{
    PAGE_STYLE, advice_text, brief_text, choice_body, choice_page, choice_text, head_text,
    page_body, page_of_command, with_small_stock,
};
use crate::search::pool::{pool, threads};
use fencepost_subject::runner::Watch;
use fencepost_subject::times::millis;

/// A check of one lock.
#[derive(Clone, Debug)]
#[must_use = "a check runs nothing until you call `run`"]
pub struct Check {
    question: Question,
    assumed: Assumed,
    /// The seeds that the user has asked for.
    seeds: Option<Range<u64>>,
    jobs: Option<NonZeroUsize>,
    has_rates: bool,
    accepted: Level,
    has_second_choice: bool,
    is_brief: bool,
    budget: budget::Budget,
}

/// The reasons why a check has no answer.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CheckError {
    #[error(transparent)]
    Hunt(#[from] HuntError),
    /// The progress function stopped the check.
    #[error("{}", fencepost_subject::runner::INTERRUPTED)]
    Interrupted,
}

/// Called about ten times a second. It can stop the check.
pub type Progress<'p> = &'p mut dyn FnMut(&HuntReport) -> ControlFlow<()>;

impl Check {
    /// Prepares a check with the usual number of seeds.
    pub fn new(question: Question) -> Self {
        Self {
            question,
            assumed: Assumed::default(),
            seeds: None,
            jobs: None,
            has_rates: true,
            accepted: Level::Holds,
            has_second_choice: true,
            is_brief: false,
            budget: budget::USUAL,
        }
    }

    /// Draws the random faults under these seeds.
    pub const fn seeds(mut self, seeds: Range<u64>) -> Self {
        self.seeds = Some(seeds);
        self
    }

    /// Runs this number of seeds at the same time. The result does not depend on it.
    pub const fn jobs(mut self, jobs: NonZeroUsize) -> Self {
        self.jobs = Some(jobs);
        self
    }

    /// Judges the lock within the user's own limits.
    pub fn assume(mut self, assumed: Assumed) -> Self {
        self.assumed = assumed;
        self
    }

    /// Lets a lock pass that overlaps and loses no data. The recommendation aims at that level.
    pub const fn accept_overlaps(mut self, is_accepted: bool) -> Self {
        self.accepted = if is_accepted { Level::Overlaps } else { Level::Holds };
        self
    }

    /// Sets whether the check also counts rates under each kind of trouble. It does by default, and that takes
    /// most of its time.
    pub const fn rates(mut self, has_rates: bool) -> Self {
        self.has_rates = has_rates;
        self
    }

    /// Sets whether the recommendation names a second choice. That takes a search, and only `--full` and the page show it.
    #[doc(hidden)]
    pub const fn second_choice(mut self, has_second_choice: bool) -> Self {
        self.has_second_choice = has_second_choice;
        self
    }

    /// Sets whether only the brief text shows the report. The report then lacks what that text does not name, and a
    /// change that protects the data gets a short search.
    #[doc(hidden)]
    pub const fn brief(mut self, is_brief: bool) -> Self {
        self.is_brief = is_brief;
        self
    }

    /// Returns the number of runs that count rates: for the troubles, and for the fixes after them.
    pub fn runs(&self) -> (u64, u64) {
        let seeds = self.rate_seeds();
        let seeds = if self.has_rates { seeds.end.saturating_sub(seeds.start) } else { 0 };
        let scenario = &self.question.scenario;
        let troubles = Trouble::ALL.iter().filter(|trouble| trouble.apply(scenario).is_some());
        let runs = |kinds: usize| seeds.saturating_mul(kinds as u64);
        (runs(troubles.count()), runs(cures(&self.question, &self.assumed).len()))
    }

    /// Returns each change that the check tries, with its code.
    #[doc(hidden)]
    pub fn cure_codes(&self) -> Vec<(String, String)> {
        cures(&self.question, &self.assumed)
            .into_iter()
            .map(|cure| (cure.change, cure.code))
            .collect()
    }

    /// Runs the whole check.
    ///
    /// # Errors
    ///
    /// The lock cannot be run, or the threads cannot be started.
    pub fn run(&self) -> Result<CheckReport, CheckError> {
        let mut progress = |_: &HuntReport| ControlFlow::Continue(());
        let mut report = self.troubles(&mut progress)?;
        self.add_cures(&mut report, &mut progress)?;
        Ok(report)
    }

    /// Finds the margins, runs the cases and counts the rates. The report has no fixes yet.
    ///
    /// # Errors
    ///
    /// The same as those of [`Check::run`], or `progress` stopped the check.
    pub fn troubles(&self, progress: Progress<'_>) -> Result<CheckReport, CheckError> {
        self.troubles_with_level(progress, &mut |_| {})
    }

    /// The same as [`Check::troubles`]. As soon as a run has lost data, `early` gets a report with nothing but the lock,
    /// that level and the groups that are known to have it. It gets another one for further groups.
    #[doc(hidden)]
    pub fn troubles_with_level(
        &self,
        progress: Progress<'_>,
        early: &mut dyn FnMut(&CheckReport),
    ) -> Result<CheckReport, CheckError> {
        let (scenario, pool) = (&self.question.scenario, pool(self.jobs)?);
        require_fit(scenario)?;
        let known = Early::default();
        let mut search = crate::search::pool::watched(&pool, scenario, progress, |watch| {
            self.search(&self.question, Depth::Whole, watch)
        })?;
        (search.early, search.names_one_cause) = (Some(&known), self.is_brief);
        let (mut head, mut is_told) = (self.report(search.untried(), Level::LosesData), false);
        let mut tell = |has_lost_data: bool| {
            let groups = known.groups().clone();
            if has_lost_data && !is_told || groups != head.groups {
                (head.groups, is_told) = (groups, true);
                early(&head);
            }
        };
        let mut watched = |so_far: &HuntReport| {
            tell(so_far.violating_seeds > 0);
            progress(so_far)
        };
        let found =
            crate::search::pool::watched(&pool, scenario, &mut watched, |watch| search.run(watch))?;
        tell(false);
        let mut series = Series::new(self.rate_seeds(), Some(threads(self.jobs)), progress);
        let mut troubles = Vec::new();
        for trouble in Trouble::ALL.into_iter().filter(|_| self.has_rates) {
            troubles.extend(measure(&mut series, trouble, &self.question)?);
        }
        let mut level = found.level();
        // The runs that count rates know no limits. Without limits, none of their violations may pass.
        if level <= Level::NotJudged && self.assumed == Assumed::default() {
            level =
                level.max(Level::of(troubles.iter().flat_map(|it| it.violations.keys().copied())));
        }
        let worst = rates::worst(&troubles, scenario)?;
        let mut report = CheckReport { worst, troubles, ..self.report(found, level) };
        report.groups = groups::of(&report);
        Ok(report)
    }

    fn search<'s>(&'s self, question: &'s Question, depth: Depth, watch: &Watch) -> Search<'s> {
        let mut search = Search::new(question, &self.assumed, self.seeds.clone(), depth, watch);
        search.seeks_lost_lock &= !self.is_brief || self.assumed.outage.is_some();
        search
    }

    fn report(&self, found: Findings, level: Level) -> CheckReport {
        let scenario = &self.question.scenario;
        let unused = self.question.has_faults.then(|| {
            Warning::new(
                "faults",
                "the check tries its own, and not those of the file; --assume sets their limits",
            )
        });
        // The runs say nothing about a setting without an effect, so they cannot pass the lock.
        let ineffective = (level <= Level::Overlaps && self.has_ineffective_setting())
            .then(|| Untested::IneffectiveSetting.in_words().to_owned());
        let level = if ineffective.is_some() { level.max(Level::NotJudged) } else { level };
        CheckReport {
            lock: self.lock(&found),
            servers: scenario.backend.as_ref().map_or("none", Backend::as_str),
            safe: (level != Level::NotJudged).then_some(level == Level::Holds),
            level,
            groups: Vec::new(),
            search: found.tried,
            margins: found.margins,
            lost_lock: found.lost_lock,
            cases: found.cases,
            random: found.random,
            warnings: warnings(scenario)
                .iter()
                .chain(&self.question.warnings)
                .chain(&unused)
                .map(Warning::to_string)
                .collect(),
            over_budget: Vec::new(),
            events: found.events,
            assumed: self.assumed.clone(),
            accepted: self.accepted,
            recommendation: None,
            is_advised: false,
            unnamed: found.unnamed,
            hints: found.hints,
            failing: found.failing,
            kinds: found.kinds,
            protection: found.protection,
            missing: found.missing,
            failure: found.failure.or(ineffective),
            worst: None,
            troubles: Vec::new(),
            cures: Vec::new(),
            cost: None,
            base: Base::new(scenario),
            seeds: self.rate_seeds(),
            elapsed_ms: 0,
        }
    }

    fn has_ineffective_setting(&self) -> bool {
        // A fix that drops the lock leaves its servers unused on purpose.
        let is_meant = |it: &Warning| it.key == UNUSED_SERVERS && self.question.has_dropped_lock();
        self.question.has_idle_policy || !warnings(&self.question.scenario).iter().all(is_meant)
    }

    /// Adds the recommendation and the costs to a report. [`Check::run`] leaves the recommendation out, because it takes a
    /// second whole search.
    ///
    /// # Errors
    ///
    /// The same as those of [`Check::troubles`].
    pub fn recommend(
        &self,
        report: &mut CheckReport,
        progress: Progress<'_>,
    ) -> Result<(), CheckError> {
        let (pool, scenario) = (pool(self.jobs)?, &self.question.scenario);
        if report.level > self.accepted.max(Level::NotJudged) {
            let is_too_long = report.events > self.budget.fix / MOST_WHOLE_SEARCHES as u64;
            let check = self.clone().brief(self.is_brief || is_too_long);
            let search = |watch: &Watch| (check.recommendation(report, watch), watch.events());
            let (fix, events) = crate::search::pool::watched(&pool, scenario, progress, search)?;
            if events > self.budget.fix {
                report.over_budget.push(budget::NO_FIX.to_owned());
            }
            if !self.is_brief && fix.as_ref().is_some_and(|it| !it.is_confirmed) {
                report.over_budget.push(budget::SHORT_FIX.to_owned());
            }
            (report.recommendation, report.is_advised) = (fix, true);
        }
        report.cost.get_or_insert_with(|| self.cost(scenario, &pool));
        Ok(())
    }

    /// Adds the effect and the cost of each change to a report. The library's own fixes come first.
    ///
    /// # Errors
    ///
    /// The same as those of [`Check::troubles`].
    pub fn add_cures(
        &self,
        report: &mut CheckReport,
        progress: Progress<'_>,
    ) -> Result<(), CheckError> {
        let (pool, scenario) = (pool(self.jobs)?, &self.question.scenario);
        // A lock that holds needs no cure. The rates have one line for each change in any case.
        let is_wanted = self.has_rates || report.level != Level::Holds;
        let cures = if is_wanted { cures(&self.question, &self.assumed) } else { Vec::new() };
        let depth = depth_of_cures(report);
        let all = |watch: &Watch| {
            let of = |cure: &Cure| {
                let mut search = self.search(&cure.question, depth, watch);
                search.hints = &report.hints;
                search.run(watch)
            };
            let batches = cures.chunks(budget::CURES_AT_ONCE);
            let in_budget = batches.take_while(|_| watch.events() <= self.budget.cures);
            in_budget.flat_map(|batch| batch.par_iter().map(of).collect::<Vec<_>>()).collect()
        };
        let all: Vec<Findings> = crate::search::pool::watched(&pool, scenario, progress, all)?;
        let untried: Vec<&str> = cures[all.len()..].iter().map(|it| it.change.as_str()).collect();
        report.over_budget.extend((!untried.is_empty()).then(|| budget::untried(&untried)));
        let mut series = Series::new(self.rate_seeds(), Some(threads(self.jobs)), progress);
        let mut ranked = Vec::new();
        for (cure, found) in cures.into_iter().zip(all) {
            let (settings, catch) = (cure.fix.settings(), cure.whole_catch());
            let Cure { change, is_own, code, question, .. } = cure;
            let mixed = if self.has_rates {
                measure(&mut series, Trouble::Mixed, &question)?
            } else {
                None
            };
            let (violating, harmful, runs) =
                mixed.map(|it| (it.violating, it.harmful, it.runs)).unwrap_or_default();
            let (level, cost) = (found.level(), self.cost(&question.scenario, &pool));
            let Findings { margins, lost_lock, cases, finishes_work, tried, .. } = found;
            let cure = CureReport {
                change,
                settings,
                code,
                catch,
                level,
                search: tried,
                margins,
                lost_lock,
                cases,
                finishes_work,
                violating,
                harmful,
                runs,
                cost,
            };
            ranked.push((
                (!finishes_work, !is_own, level == Level::NotJudged, level.max(Level::Overlaps)),
                cure,
            ));
        }
        ranked.order_by_key(|(rank, _)| *rank);
        report.cures.extend(ranked.into_iter().map(|(_, cure)| cure));
        report.cost = Some(self.cost(scenario, &pool));
        Ok(())
    }

    fn rate_seeds(&self) -> Range<u64> {
        self.seeds.clone().unwrap_or_else(|| 0..rates::usual_seeds(&self.question.scenario))
    }

    /// A cost stays unknown if its runs fail. The level says why they do.
    fn cost(&self, scenario: &Scenario, pool: &ThreadPool) -> Cost {
        let quick =
            scenario.clone().but(|s| (s.shop.lock_use.hold, s.shop.lock_use.job) = (None, None));
        let load = load_cost(&quick, pool).ok();
        let crash = self.has_rates.then(|| crash_cost(scenario, pool).ok()).flatten().flatten();
        Cost {
            latency_us: load.as_ref().and_then(|load| load.wait_p50_us),
            messages_per_1000_grants: load.and_then(|load| load.messages_per_1000_grants),
            blocked_ms: crash.as_ref().and_then(|crash| crash.free_p50_ms),
            crashes: crash.as_ref().map_or(0, |crash| crash.crashes),
            freed: crash.as_ref().map_or(0, |crash| crash.freed),
        }
    }

    fn lock(&self, found: &Findings) -> LockReport {
        let (known, scenario) = (self.question.lock.as_ref(), &self.question.scenario);
        let usual = scenario.backend.as_ref().and_then(Backend::product);
        LockReport {
            name: self.question.name().to_owned(),
            class: known.map(|lock| lock.lock.clone()),
            library: known.map(|lock| lock.library.clone()),
            version: self.question.library_version(),
            language: known.map(|lock| lock.language.clone()),
            server: scenario.version().map(|it| it.product()).or(usual),
            recipe: scenario.lock.as_str(),
            has_token: self.question.has_token(),
            lease_ms: scenario.lock.lease().map(millis),
            granted_lease_ms: scenario.granted_lease().map(millis),
            is_renewed: found.is_renewed,
            hold_ms: found.holds.first().copied().map_or(0, millis),
            is_role: scenario.lock.is_role(),
            uses_servers: scenario.uses_servers(),
            is_lock: scenario.lock.is_lock(),
            is_script: scenario.is_script_in_redis(),
            is_beside_database: scenario.lock.is_lock()
                && scenario.has_one_redis_master()
                && scenario.redis_stock().is_none(),
            data: self.question.place_of_data(),
            evictable: scenario.evictable().filter(|_| !self.assumed.never.contains("eviction")),
            run_version: self.question.run_version().map(str::to_owned),
            partly_run: known.and_then(|lock| lock.partly_run.clone()),
            differs: self.question.differences(),
        }
    }
}

/// A short search has few moments of its own, and relies on those at which faults have broken the unchanged lock. A lock
/// that fails without any fault gives no such hints, so its cures meet the faults at all moments.
fn depth_of_cures(report: &CheckReport) -> Depth {
    if report.cases.iter().any(Case::fails_without_fault) { Depth::Pair } else { Depth::Short }
}

fn require_fit(scenario: &Scenario) -> Result<(), HuntError> {
    match scenario.clone().but(|s| s.duration = Duration::from_millis(1)).run(0) {
        Ok(_) | Err(Failure::Run(_)) => Ok(()),
        Err(unfit) => Err(unfit.into()),
    }
}

/// Returns the settings that have no effect in a check.
fn warnings(scenario: &Scenario) -> Vec<Warning> {
    let mut warnings = scenario.warnings();
    // The case `eviction` sets a limit for the memory itself.
    warnings.retain(|warning| warning.key != "maxmemory_policy");
    warnings.retain(|warning| warning.key != "maxmemory_samples" || scenario.evictable().is_none());
    // The catalogue sets the unit for a lease that the user may add.
    warnings.retain(|warning| warning.key != "lease_unit" || !scenario.lock.is_renewed());
    // And it says what Rails does with a stock that the user may move into the database.
    warnings.retain(|warning| warning.key != "reconnects");
    warnings
}

#[cfg(test)]
mod tests;

/// The allocator of the command, which makes the runs of the tests faster.
#[cfg(all(test, target_os = "linux", not(madsim)))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
