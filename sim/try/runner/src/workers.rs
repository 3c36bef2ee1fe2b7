//! The runner that the strategies use. It has one supervisor for each core.

use std::num::NonZeroUsize;
use std::ops::Range;
use std::os::unix::net::UnixStream;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use fencepost_check::Assumed;
use fencepost_search::Phase;
use fencepost_search::table::PAUSE;
use fencepost_serve::clock::unix_time;
use fencepost_try_logic::checkers::collision::{Collision, pairs};
use fencepost_try_logic::log::Log;
use fencepost_try_logic::plan::{Attempt, Faults, Moment, Plan, Series};
use fencepost_try_logic::settings::Settings;
use fencepost_try_logic::strategy::{self, Answer, HuntFailure, RunError, Runner, Scope, Task};

use crate::error::TrialError;
use crate::outcome::Trial;
use crate::readable::readable;
use crate::report::hunt::{Failure, Hunt};
use crate::report::margins::Margins;
use crate::saved::{SavedPlan, names};
use crate::secrets::Secrets;
use crate::stop::is_stopped;
use crate::trials::Trials;
use fencepost_try_logic::plan::Named;

/// Many runs of one program. Each method fails as [`Trials::run`] does.
#[derive(Clone, Copy)]
pub struct Workers<'w> {
    pub trials: &'w Trials,
    /// The number of runs at the same time.
    pub jobs: NonZeroUsize,
    pub stop: &'w UnixStream,
    pub on_progress: &'w (dyn Fn(&str) + Sync),
    /// Gets a line about a failure as soon as a run shows one, and the warning before a run in real time.
    pub on_failure: &'w (dyn Fn(&str) + Sync),
}

/// The strategies pass on the errors of the runner, and have none of their own.
fn own(error: RunError) -> TrialError {
    error.downcast().map_or_else(|other| TrialError::Ended(other.to_string()), |it| *it)
}

impl Workers<'_> {
    /// Runs the program once: with the faults of the settings, or as the beginning of a search without any.
    pub fn first(&self, begins_search: bool) -> Result<Trial, TrialError> {
        let plan = self.trials.program.settings.plan();
        self.once(&if begins_search { plan.with(Faults::None) } else { plan })
    }

    /// The same, if [`Self::verdict`] or [`Self::after_named`] follows.
    pub fn first_before_rounds(&self, begins_search: bool) -> Result<Trial, TrialError> {
        let plan = self.trials.program.settings.plan();
        self.once(&strategy::first_plan(&if begins_search {
            plan.with(Faults::None)
        } else {
            plan
        }))
    }

    /// Completes the answer for the faults of the settings. `may_restock` allows a larger stock.
    pub fn after_named(&self, first: &Trial, may_restock: bool) -> Result<Trial, TrialError> {
        let answer = strategy::after_named(
            self,
            first.run.clone(),
            Assumed::everyday().for_search(),
            may_restock,
        );
        Ok(self.trials.trial(answer.map_err(own)?))
    }

    pub fn again(&self, trial: &Trial) -> Result<Trial, TrialError> {
        self.once(&trial.log().plan)
    }

    pub fn saved(&self, saved: &SavedPlan) -> Result<Trial, TrialError> {
        // The search that saved the plan has tested `--verify` on untouched data.
        _ = self.trials.untouched.set(None);
        let (mut plan, how) = saved.plan_for(&self.trials.program.settings);
        if names::has_hidden(&mut plan) {
            let stock = self.trials.program.settings.stock;
            let calm = self.judged(&Plan { stock, ..plan.with(Faults::None) })?;
            names::restore(&mut plan, &calm.log);
        }
        let answer = match how {
            Some(how) => strategy::measure_and_replay(self, &plan, &how),
            None => strategy::replay(self, &plan),
        };
        let mut answer = answer.map_err(own)?;
        let is_empty = matches!(plan.faults, Faults::None)
            || plan.rounds().is_some_and(|it| it.list.is_empty());
        if is_empty && !answer.run.findings.has_failed {
            answer.warnings.push("The plan has no fault, so no fault was tried.".to_owned());
        }
        Ok(self.trials.trial(answer))
    }

    /// Stops the first holder for a fixed time, for the benchmark. `first` has begun a search.
    pub fn pause(&self, first: &Trial, length: Duration) -> Result<Trial, TrialError> {
        let grant = first.log().steps.iter().find(|it| it.kind.phase == Phase::Start);
        let pause = grant.map(|it| Attempt::new(&PAUSE, Some(length), &Moment::of(it)));
        let baseline = Arc::new(strategy::baseline(self.settings(), first.log()));
        let series = Series { attempts: Vec::from_iter(pause), baseline, ..Series::default() };
        self.once(&first.log().plan.with(Faults::AtMoments(series)))
    }

    /// Returns the run that shows the worst result of a search. The faults of the settings follow that search.
    pub fn verdict(
        &self,
        first: &Trial,
        scope: &Scope,
        assumed: &Assumed,
    ) -> Result<Trial, TrialError> {
        let limits = if *scope == Scope::All {
            assumed.for_search()
        } else {
            Assumed::everyday().for_search()
        };
        if first.has_failed() {
            self.confirmed(&first.run);
        }
        let then = self.trials.program.settings.plan();
        let answer = if *scope == Scope::Plain {
            let mut outages = vec![Named::Restart, Named::Failover, Named::MasterDies];
            outages.retain(|it| crate::can_have(&self.trials.program.settings.backend, *it));
            strategy::plain(self, &first.run, &limits, &then, &outages)
        } else {
            strategy::verdict(self, &first.run, (scope, limits), &then)
        };
        Ok(self.trials.trial(answer.map_err(own)?))
    }

    /// Adds the two requests that have lost data to a failure, if the shop or a replay confirms them.
    pub fn explain(&self, trial: &mut Trial) {
        self.explain_with(trial, true);
    }

    /// The same for a saved plan. It takes no further run.
    pub fn explain_saved(&self, trial: &mut Trial) {
        self.explain_with(trial, false);
    }

    fn explain_with(&self, trial: &mut Trial, may_replay: bool) {
        self.trials.excuse(trial);
        let found = trial.has_failed().then(|| strategy::collision(self, &trial.run, may_replay));
        trial.explain_by(found.flatten());
    }

    /// If `only` has names, the other margins and cases are not tried.
    pub fn margins(
        &self,
        first: &Trial,
        assumed: &Assumed,
        only: &[String],
    ) -> Result<Margins, TrialError> {
        let first = &mut first.clone();
        self.trials.excuse(first);
        let mut found =
            strategy::margins(self, &first.run, assumed.for_search(), only).map_err(own)?;
        let unsupported = self.trials.program.unsupported();
        found.doubts.extend(unsupported.filter(|it| !found.doubts.contains(it)));
        Ok(Margins::of(found, first, assumed))
    }

    /// `first` is the run of the first seed. `replay` writes the command for a seed and its faults.
    pub fn hunt(
        &self,
        first: &Trial,
        seeds: &Range<u64>,
        replay: &dyn Fn(u64, &[Named]) -> String,
    ) -> Result<Hunt, TrialError> {
        let plan = self.trials.program.settings.plan();
        let limits = Assumed::everyday().for_search();
        let found = strategy::hunt(self, &plan, &first.run, seeds, &limits).map_err(own)?;
        let Some(HuntFailure { answer, seed, faults }) = found.failure else {
            let mut all = found.all;
            // What one seed has lacked may hide a failure in the others too.
            if let Some(doubt) = self.trials.program.unsupported() {
                all.iter_mut().for_each(|it| it.doubts = vec![doubt.clone()]);
            }
            return Ok(Hunt::of(first, seeds, all, None));
        };
        let mut trial = self.trials.trial(answer);
        if !self.trials.takes_real_time() {
            let again = (!self.is_stopped()).then(|| self.again(&trial)).transpose()?;
            again.filter(|_| !self.is_stopped()).map(|it| trial.compare_with(&it));
        }
        let failure = Failure::of(&trial, seed, &faults, replay(seed, &faults));
        Ok(Hunt::of(first, seeds, found.all, Some(failure)))
    }

    fn judged(&self, plan: &Plan) -> Result<Arc<strategy::Judged>, TrialError> {
        strategy::run(self, plan).map(Arc::new).map_err(own)
    }

    fn once(&self, plan: &Plan) -> Result<Trial, TrialError> {
        Ok(self.trials.trial(Answer::of(self.judged(plan)?, self.settings())))
    }
}

impl Runner for Workers<'_> {
    fn settings(&self) -> &Settings {
        &self.trials.program.given
    }

    fn run(&self, plan: &Plan) -> Result<Log, RunError> {
        // The strategy says more about a series, or about many seeds, than one run can.
        let told = self.trials.told.borrow().clone();
        let on_progress = |status: &str| match plan.needs_virtual_time() {
            true if !told.is_empty() => (self.on_progress)(&format!("{told}; {status}")),
            false if plan.seed == self.trials.program.settings.seed => (self.on_progress)(status),
            _ => {}
        };
        let began = unix_time();
        let log = self.trials.carry_out(plan, self.stop, &on_progress, self.on_failure)?;
        self.trials.last_run_took.set(unix_time().checked_sub(began));
        Ok(log)
    }

    fn last_run_took(&self) -> Option<Duration> {
        self.trials.last_run_took.get()
    }

    fn is_stopped(&self) -> bool {
        is_stopped(self.stop)
    }

    fn tell(&self, status: &str) {
        self.trials.told.replace(status.to_owned());
        (self.on_progress)(status);
    }

    fn announce(&self, failure: &str) {
        self.trials.told.replace(readable(failure));
        (self.on_failure)(&readable(failure));
    }

    fn confirmed(&self, failed: &Arc<strategy::Judged>) {
        self.trials.program.first_failure.call_once(|| {
            let (_, level) = failed.findings.rank();
            let (log, settings) = (&failed.log, self.settings());
            let first = pairs(log).first().map(|it| Collision::of_pair(*it, settings, log));
            let causes = match first.is_some_and(|it| it.may_need_no_fault) {
                true => "A copy ran several jobs at once.".to_owned(),
                false => Answer::of(failed.clone(), settings).causes.join(" "),
            };
            let causes = Secrets::of(&failed.log).hidden(&causes);
            // `fencepost-test` knows this line by its first word.
            self.announce(&format!("failed ({level}): {causes} The report follows."));
        });
    }

    fn share(&self, count: usize, task: Task<'_>) -> Result<(), RunError> {
        let (Self { jobs, stop, on_progress, on_failure, .. }, next) = (*self, AtomicUsize::new(0));
        let serve = |trials: &Trials| {
            let worker = Workers { trials, jobs: NonZeroUsize::MIN, stop, on_progress, on_failure };
            let numbers = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
            let mut numbers = numbers.take_while(|it| *it < count && !is_stopped(stop));
            // An error ends the other workers too.
            numbers
                .try_for_each(|it| task(&worker, it))
                .inspect_err(|_| next.store(count, Ordering::Relaxed))
        };
        // Such runs share the user's database, or take the time from each other.
        let is_alone = self.trials.shares_data() || self.trials.takes_real_time();
        let (jobs, program) = (jobs.get().min(count), &self.trials.program);
        if is_alone || jobs < 2 {
            return serve(self.trials);
        }
        std::thread::scope(|scope| {
            let start =
                |core| scope.spawn(move || serve(&Trials::on_core(program.clone(), Some(core))?));
            let threads: Vec<_> = (0..jobs).map(start).collect();
            let mut ended = threads.into_iter().map(|thread| thread.join());
            ended.try_for_each(|it| it.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
        })
    }
}
