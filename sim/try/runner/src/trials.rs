//! Carries out a plan on a clock that can judge the program.

use std::cell::{Cell, OnceCell, RefCell};
use std::io::{self, Write as _};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::{Arc, Mutex, Once, PoisonError};
use std::time::Duration;

use fencepost_scenario::scenario::Backend;
use fencepost_serve::processes::reaper::Reaper;
use fencepost_serve::{self as serve, ServeError};
use fencepost_try_logic::checkers::{
    Doubt, check, excused, has_nothing_to_judge, long_computation, unsupported,
};
use fencepost_try_logic::log::{End, Log, Reads, Verification};
use fencepost_try_logic::plan::{Faults, Plan};
use fencepost_try_logic::strategy::{Answer, Judged, learn_reading};
use fencepost_try_logic::time::Time;
use fencepost_world::judge::Level;

use crate::error::TrialError;
use crate::outcome::Trial;
use crate::run::hooks::printed;
use crate::run::needs::{Application, SharedNeeds};
use crate::run::world::Means;
use crate::run::{outside, real_time, supervised};
use crate::secrets;
use crate::settings::Settings;

/// What all runs of one program share.
pub(crate) struct Program {
    pub settings: Arc<Settings>,
    /// The same settings, as the scheduler and the checkers take them.
    pub given: fencepost_try_logic::settings::Settings,
    needs: SharedNeeds,
    fencepost: PathBuf,
    /// The user hears of real time before the first such run.
    notice: Once,
    /// The user hears of the first confirmed failure at once.
    pub(crate) first_failure: Once,
    /// What the simulated servers have lacked in any run. A search keeps the doubts of only some runs.
    unsupported: Mutex<Option<Doubt>>,
}

impl Program {
    /// Returns why no result is a pass, if the simulated servers have lacked something so far.
    pub fn unsupported(&self) -> Option<Doubt> {
        self.unsupported.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Keeps the first in alphabetical order, because parallel runs end in any order.
    fn note_unsupported(&self, log: &Log) {
        let mut known = self.unsupported.lock().unwrap_or_else(PoisonError::into_inner);
        let both = known.take().into_iter().chain(unsupported(log));
        *known = both.min_by(|one, other| one.cause.cmp(&other.cause));
    }
}

/// Runs trials of one program.
pub struct Trials {
    pub(crate) program: Arc<Program>,
    reaper: Rc<RefCell<Reaper>>,
    /// The core for virtual time, if other trials run beside these.
    core: Option<usize>,
    /// Why the program needs real time, once a run has shown that.
    needs_real_time: OnceCell<String>,
    /// The result of `--verify` without any work of the copies, once a run has needed it.
    pub(crate) untouched: OnceCell<Option<Verification>>,
    pub(crate) last_run_took: Cell<Option<Duration>>,
    /// The last line of progress from a strategy.
    pub(crate) told: RefCell<String>,
}

impl Trials {
    /// Checks the settings. `fencepost` is the path of the program `fencepost`, which runs once more as
    /// the [`reaper`](fencepost_serve::processes::reaper).
    ///
    /// # Errors
    ///
    /// The settings do not fit together, or the operating system refuses something.
    pub fn open(settings: Settings, fencepost: &Path) -> Result<Self, TrialError> {
        if !(1..=Settings::MOST_COPIES).contains(&settings.all_copies()) {
            return Err(TrialError::Copies(settings.all_copies()));
        }
        let backend = settings.backend.as_str();
        if !settings.backend.is_served() {
            return Err(TrialError::NoServers(backend));
        }
        if let Some(trouble) =
            settings.troubles.iter().find(|it| !crate::can_have(&settings.backend, **it))
        {
            return Err(TrialError::Unfit { trouble: *trouble, backend });
        }
        if settings.with.is_some() && !matches!(settings.backend, Backend::Redis(_)) {
            return Err(ServeError::NotOneRedis(backend).into());
        }
        if let Some(setting) =
            settings.needs_virtual_time().filter(|_| settings.time == Some(Time::Real))
        {
            return Err(TrialError::NeedsVirtualTime(setting));
        }
        secrets::learn_from(&settings.command, settings.scripts());
        serve::raise_descriptor_limit();
        let (given, needs, fencepost) =
            (settings.given(), SharedNeeds::default(), fencepost.to_owned());
        Self::on_core(
            Arc::new(Program {
                settings: Arc::new(settings),
                given,
                needs,
                fencepost,
                notice: Once::new(),
                first_failure: Once::new(),
                unsupported: Mutex::default(),
            }),
            None,
        )
    }

    pub(crate) fn on_core(program: Arc<Program>, core: Option<usize>) -> Result<Self, TrialError> {
        let _turn = supervised::take_turn();
        let reaper = Rc::new(RefCell::new(Reaper::start(&program.fencepost)?));
        Ok(Self {
            program,
            reaper,
            core,
            needs_real_time: OnceCell::new(),
            untouched: OnceCell::new(),
            last_run_took: Cell::new(None),
            told: RefCell::default(),
        })
    }

    /// Runs the program once. The run ends early when `stop` receives data or its other end is
    /// closed.
    ///
    /// # Errors
    ///
    /// The program does not start, [`Settings::setup`] fails, or the operating system refuses something.
    pub fn run(&self, stop: &UnixStream) -> Result<Trial, TrialError> {
        let announce = &|line: &str| _ = writeln!(io::stderr(), "{line}");
        let log = self.carry_out(&self.program.settings.plan(), stop, &|_| {}, announce)?;
        let run = Arc::new(Judged { findings: check(&self.program.given, &log), log });
        Ok(self.trial(Answer::of(run, &self.program.given)))
    }

    pub(crate) fn trial(&self, mut answer: Answer) -> Trial {
        answer.evidence.provisos.extend(self.program.unsupported());
        Trial::of(answer, self.program.settings.clone())
    }

    /// Whether all runs use the same data, so that only one can run at a time.
    #[doc(hidden)]
    pub fn shares_data(&self) -> bool {
        self.application().shares_data()
    }

    /// Turns a failure into "not judged" if the program could not do its work.
    /// This comes after a search, which could otherwise go on and pass.
    pub(crate) fn excuse(&self, trial: &mut Trial) {
        if let Some(findings) = excused(&trial.run.findings, trial.log()) {
            let run = Arc::new(Judged { findings, log: trial.log().clone() });
            *trial = self.trial(Answer::of(run, &self.program.given));
        }
    }

    /// Returns the release that the program needs, after a run has ended with an error for lack of it.
    #[doc(hidden)]
    pub fn needed_release(&self) -> Option<&'static str> {
        self.program.needs.get().release
    }

    pub(crate) fn takes_real_time(&self) -> bool {
        self.program.settings.time == Some(Time::Real) || self.needs_real_time.get().is_some()
    }

    fn application(&self) -> Application<'_> {
        Application { settings: &self.program.settings, needs: &self.program.needs }
    }

    /// Runs a plan. It reports its progress several times a second.
    pub(crate) fn carry_out(
        &self,
        plan: &Plan,
        stop: &UnixStream,
        on_progress: &dyn Fn(&str),
        announce: &dyn Fn(&str),
    ) -> Result<Log, TrialError> {
        let before_real_time = &|reason: Option<&str>| {
            self.program.notice.call_once(|| announce(&outside::notice(reason)))
        };
        let means = Means {
            application: self.application(),
            given: &self.program.given,
            reaper: &self.reaper,
            core: self.core,
            time_reason: self.needs_real_time.get(),
            stop,
            on_progress,
            before_real_time,
        };
        self.log_of(means, plan)
            .inspect(|log| self.program.note_unsupported(log))
            .map_err(|it| outside::with_advice(it, &self.program.settings))
    }

    fn log_of(&self, means: Means<'_>, plan: &Plan) -> Result<Log, TrialError> {
        if plan.needs_virtual_time() && plan.rounds().is_none_or(|it| !it.list.is_empty()) {
            return means.carry_out(plan, Time::Virtual);
        }
        let mut log =
            match plan.time.or(self.program.settings.needs_virtual_time().map(|_| Time::Virtual)) {
                Some(time) => read(&means, plan, time)?,
                None => self.in_fitting_time(means, plan)?,
            };
        log.host.untouched = self.verify_untouched(means, &log)?;
        Ok(log)
    }

    /// Takes virtual time, and real time from the first run on that virtual time cannot judge.
    fn in_fitting_time(&self, means: Means<'_>, plan: &Plan) -> Result<Log, TrialError> {
        let mut closed_ports = Vec::new();
        let reason = match self.needs_real_time.get() {
            Some(reason) => reason,
            None => {
                let result = read(&means, plan, Time::Virtual);
                let usual_port = self.program.needs.get().usual_port;
                let reason = match (result, usual_port) {
                    (Ok(log), None) => match self.why_real_time(&log) {
                        Some(reason) => {
                            closed_ports = log.host.closed_ports;
                            reason
                        }
                        None => return Ok(log),
                    },
                    (Err(TrialError::NoVirtualTime(reason)), None) => reason,
                    (Err(TrialError::NoVirtualTime(reason)), Some(port)) => {
                        return Err(real_time::refusal(&reason, port));
                    }
                    (result, _) => return result,
                };
                self.needs_real_time.get_or_init(|| reason)
            }
        };
        let on_progress = &|status: &str| {
            (means.on_progress)(&format!("{status}; in real time, because {reason}"))
        };
        let mut log =
            read(&Means { time_reason: Some(reason), on_progress, ..means }, plan, Time::Real)?;
        (log.host.time_reason, log.host.refused_before) = (Some(reason.clone()), closed_ports);
        Ok(log)
    }

    /// Returns why the result of a run in virtual time may come from its clock, if it may.
    fn why_real_time(&self, log: &Log) -> Option<String> {
        match log.span.end {
            End::Interrupted => None,
            _ if log.is_hindered() => None,
            // The program may need a system call that the supervisor refuses.
            _ if !log.has_grants() && log.copies.iter().any(|copy| copy.failed) => {
                Some("no copy got the lock in virtual time".to_owned())
            }
            _ => long_computation(log)
                .filter(|_| check(&self.program.given, log).level() != Level::LosesData),
        }
    }

    /// Tells a `--verify` that has found wrong data from one that fails on any data.
    ///
    /// A failure on untouched data proves no mistake in the command, since it may ask for an order. Even the same output
    /// proves none: `test $sold = 1` is silent for no order and for two. So the command is wrong only if it has read no data.
    fn verify_untouched(
        &self,
        means: Means<'_>,
        log: &Log,
    ) -> Result<Option<Verification>, TrialError> {
        let failed = log.verification.as_ref().filter(|it| !it.passed);
        // A file may keep the harm of this run, so no later run is sure to have untouched data.
        let reads = log.host.verify_reads.filter(|_| !log.host.verifies_result);
        let (Some(failed), Some(Reads { changed_file, server })) = (failed, reads) else {
            return Ok(None);
        };
        if log.span.end == End::Interrupted || has_nothing_to_judge(log) || log.is_hindered() {
            return Ok(None);
        }
        if !server {
            let problem = format!(
                "would fail on untouched data too: it ended with {}, and had read no server, and nothing that the copies wrote to a file. {}\n{}",
                failed.ended,
                printed(&failed.output),
                log.host.variables
            );
            return Err(
                TrialError::Command { option: "verify", problem }.after(&log.host.closed_ports)
            );
        }
        let run_idle = || {
            let settings = &self.program.settings.without_work();
            let application = Application { settings, ..means.application };
            let means =
                Means { application, given: &settings.given(), on_progress: &|_| {}, ..means };
            means
                .carry_out(&log.plan.with(Faults::InHolds(Vec::new())), Time::Virtual)
                .ok()?
                .verification
        };
        Ok(if log.run.faults.is_empty() && !changed_file {
            self.untouched.get_or_init(run_idle).clone()
        } else {
            None
        })
    }
}

/// Runs a plan, and again for as long as that shows a better way to find the holds.
fn read(means: &Means<'_>, plan: &Plan, time: Time) -> Result<Log, TrialError> {
    let log = means.carry_out(plan, time)?;
    match learn_reading(means.given, &log) {
        Some(reading) => read(means, &Plan { reading, ..plan.clone() }, time),
        None => Ok(log),
    }
}
