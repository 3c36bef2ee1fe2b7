//! Judges a real program: runs several copies of it against simulated servers and a shop, injects
//! faults, and returns the same kind of outcome as a simulated run.
//!
//! The program says in its output when it has the lock, and sells the stock of the shop over HTTP. The
//! page `docs/reference/try.md` of the manual has the protocol. The copies are real processes. In virtual time, two runs of
//! a seed are the same on one machine. In real time they can differ.
//!
//! ```no_run
//! use std::os::unix::net::UnixStream;
//! use std::path::Path;
//! use fencepost::judge::ViolationKind::TwoHolders;
//! use fencepost::trial::{Settings, Trials, Trouble};
//!
//! let mut settings = Settings::new(["python3", "my_worker.py"].map(Into::into).into());
//! settings.troubles = vec![Trouble::Pause, Trouble::Crash];
//! let (_stop, when) = UnixStream::pair()?;
//! let trial = Trials::open(settings, Path::new("fencepost"))?.run(&when)?;
//! assert!(!trial.outcome.verdict.kinds().contains(&TwoHolders));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Source files
//!
//! ```text
//! run           builds the world of a run    supervised    virtual time
//! harness       links the copies to it       wiring        the state that both sides share
//! hunt          many seeds                   search        every fault of `check` at every kind of step
//! workers       runs on all cores            fixed_faults  faults at fixed times
//! scheduler     injects the faults           trouble       their names
//! moments       when a fault begins          injection     when it ends
//! clocks        the rounds of `clock`        bounds        how long runs, faults and waits may last
//! beliefs       what copies believe          protocol      the lines in which they say it
//! steps         their requests and answers   lines         the order of their lines
//! seen          what the judge cannot know   leftovers     a lock that stays after `released`
//! shop          the shop over HTTP           store, shop_client  the shop in the simulation
//! copies        the copies and their output  ports         each copy's addresses of the servers
//! conclusion    the verdict                  simulated     the same failure in a simulated run
//! observations  facts that weaken a verdict  doubts        when a run is not judged
//! text, report  the result in each format    hooks         the user's commands around a run
//! servers       real databases as nodes      jobs          the statements that copies send to them
//! load          the requests to a service    environment   the variables of the user's programs
//! passwords     keeps them out of reports    needs         what earlier runs have shown
//! date          when the clocks begin        bursts        very many requests in a row
//! real_time     guards the user's Redis      untouched     a `--verify` that always fails
//! ```

mod beliefs;
mod bounds;
mod bursts;
mod clocks;
mod conclusion;
mod copies;
mod date;
mod doubts;
mod environment;
mod error;
mod fixed_faults;
mod harness;
mod hooks;
#[doc(hidden)]
pub mod hunt;
mod injection;
mod jobs;
mod leftovers;
mod lines;
mod load;
mod moments;
mod needs;
mod observations;
mod overtaken;
mod passwords;
mod ports;
mod protocol;
mod real_time;
mod report;
mod run;
mod scheduler;
#[doc(hidden)]
pub mod search;
mod seen;
mod servers;
mod settings;
mod shop;
mod shop_client;
mod simulated;
mod steps;
mod store;
mod supervised;
mod text;
mod time;
mod trouble;
mod untouched;
mod wiring;
mod workers;
mod znodes;

use std::cell::{OnceCell, RefCell};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use fencepost_supervisor::Sources;
use serde::Serialize;

use self::bounds::Expiry;
pub use self::bounds::is_stopped;
use self::conclusion::conclude;
pub use self::copies::{CopyReport, OutputLine};
#[doc(hidden)]
pub use self::date::Date;
pub use self::doubts::Doubt;
pub use self::error::TrialError;

pub use self::hooks::Verification;
pub use self::injection::Inconclusive;
#[doc(hidden)]
pub use self::passwords::hidden_words;
pub use self::report::{Repeats, TrialReport, json, page};
use self::search::active::Made;
pub use self::settings::Settings;
use self::steps::Step;
pub use self::text::closing;
#[doc(hidden)]
pub use self::text::{complaint, replayed, text};
pub use self::time::Time;
pub use self::trouble::{Trouble, UnknownTrouble};
#[doc(hidden)]
pub use self::workers::Workers;
use crate::backends::protocol::RequestForm;
use crate::check::GroupReport;
use crate::judge::Level;
use crate::processes::reaper::Reaper;
use crate::scenario::{Backend, Outcome, Scenario};
use crate::serve::{self, ServeError};

/// The reason why a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum End {
    /// All copies had ended.
    AllEnded,
    /// All faults were over, and the copies had worked long enough since.
    Calm,
    /// The time was up.
    Limit,
    /// The history had become too large.
    Full,
    /// The user broke it off.
    Interrupted,
    /// A copy could not be started.
    Failed,
}

/// A run of a program, and the judge's verdict.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Trial {
    /// The scenario that describes the run. Only its lock is unknown.
    pub scenario: Scenario,
    pub outcome: Outcome,
    /// The copies, with what they have printed.
    pub copies: Vec<CopyReport>,
    /// The faults for which no moment came.
    pub never_began: Vec<Trouble>,
    /// The faults that began and say little.
    pub inconclusive: Vec<Inconclusive>,
    pub end: End,
    /// A description of each line that looks like the protocol, and is none.
    pub misspelt: Vec<String>,
    /// The reasons why the run could not have shown every failure.
    pub doubts: Vec<Doubt>,
    /// The result of [`Settings::verify`].
    pub verification: Option<Verification>,
    verify_sources: Option<Sources>,
    /// Remarks for the user besides the verdict.
    pub warnings: Vec<String>,
    /// The clock on which the copies ran.
    pub time: Time,
    /// Why the run took real time, if [`Settings::time`] does not ask for that.
    pub time_reason: Option<String>,
    /// Whether a second run in virtual time had the same digest. `None` without such a run.
    replays: Option<bool>,
    /// The reasons why a run in virtual time may not repeat.
    unrepeatable: Vec<String>,
    /// The most CPU time that a hold took in virtual time.
    computed: Duration,
    /// The server that has last granted the lock.
    home: Option<String>,
    expiry: Expiry,
    settings: Settings,
    steps: Vec<Step>,
    /// The attempts of a search.
    made: Vec<Made>,
    /// The least fault that breaks the program, and the fault of this run if that is worse. Each has its moment.
    causes: Vec<String>,
    /// The results of the search that this run stands for, and how much that search has tried.
    groups: Vec<GroupReport>,
    extent: Option<String>,
    /// The warnings about a write outside of a hold, and about a lock that stays.
    misuses: Vec<String>,
    has_unfenced_order: bool,
    /// Whether each hold has followed a grant that fencepost has seen.
    are_grants_seen: bool,
    /// Whether no copy has printed a line of the protocol.
    is_silent: bool,
    /// The form of the command that brought a copy the lock.
    form: Option<RequestForm>,
    /// A line about each fault that has begun.
    injections: Vec<String>,
    /// The time that the run took on its own clock.
    length: Duration,
    /// The error with which the model has refused a command that it does not have.
    refusal: Option<String>,
    closed_ports: Vec<String>,
    /// The date at which the copies started.
    date: Date,
    has_grants: bool,
    has_used_shop: bool,
}

impl Trial {
    /// Returns whether the program went through all that the trial was about. If not, a run without
    /// violations says little.
    pub fn is_conclusive(&self) -> bool {
        self.doubts.is_empty()
    }

    /// Returns whether the run has a violation that [`Settings::accept`] does not name.
    pub fn has_failed(&self) -> bool {
        self.outcome.verdict.kinds() != self.scenario.expect.clone().unwrap_or_default()
    }

    fn is_data_judged(&self) -> bool {
        self.outcome.verdict.books.sold > 0 || self.verification.is_some()
    }

    /// Returns the settings that repeat this run.
    #[doc(hidden)]
    pub const fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Compares the run with another one of the same settings. Returns whether both are the same run in virtual time.
    #[doc(hidden)]
    pub fn compare_with(&mut self, again: &Self) -> bool {
        if self.time == Time::Virtual {
            let is_same = self.outcome.run.history.digest() == again.outcome.run.history.digest();
            self.replays =
                Some(is_same && self.level() == again.level() && self.replays != Some(false));
        }
        self.replays == Some(true)
    }

    /// Returns how bad the result is. A run that has not failed and is not conclusive is not judged.
    pub fn level(&self) -> Level {
        match self.has_failed() || self.is_conclusive() {
            true => Level::of(self.outcome.verdict.kinds()),
            false => Level::NotJudged,
        }
    }
}

/// Runs trials of one program.
pub struct Trials {
    settings: Settings,
    reaper: Rc<RefCell<Reaper>>,
    /// The core for virtual time, if other trials run beside these.
    core: Option<usize>,
    /// Why the program needs real time, once a run has shown that.
    needs_real_time: OnceCell<String>,
    /// The result of `--verify` without any work of the copies, once a run has needed it.
    untouched: OnceCell<Option<Verification>>,
}

impl Trials {
    /// Checks the settings. `fencepost` is the path of the program `fencepost`, which runs once more as
    /// the [`reaper`](crate::processes::reaper).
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
        if let Some(trouble) = settings.troubles.iter().find(|one| !one.fits(&settings.backend)) {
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
        passwords::learn_from(&settings);
        serve::raise_descriptor_limit();
        let _turn = supervised::take_turn();
        let reaper = Rc::new(RefCell::new(Reaper::start(fencepost)?));
        Ok(Self {
            settings,
            reaper,
            core: None,
            needs_real_time: OnceCell::new(),
            untouched: OnceCell::new(),
        })
    }

    /// Runs the program once. The run ends early when `stop` receives data or its other end is
    /// closed.
    ///
    /// # Errors
    ///
    /// The program does not start, [`Settings::setup`] fails, or the operating system refuses something.
    pub fn run(&self, stop: &UnixStream) -> Result<Trial, TrialError> {
        self.run_with(&self.settings, stop, &mut |_| {})
    }

    fn takes_real_time(&self) -> bool {
        self.settings.time == Some(Time::Real) || self.needs_real_time.get().is_some()
    }

    /// Runs the program in the time that the settings ask for, or in the one that can judge it. It reports its
    /// progress several times a second.
    #[doc(hidden)]
    pub fn run_with(
        &self,
        settings: &Settings,
        stop: &UnixStream,
        on_progress: &mut dyn FnMut(&str),
    ) -> Result<Trial, TrialError> {
        self.question_verify(self.run_in_fitting_time(settings, stop, on_progress)?, stop)
    }

    fn run_in_fitting_time(
        &self,
        settings: &Settings,
        stop: &UnixStream,
        on_progress: &mut dyn FnMut(&str),
    ) -> Result<Trial, TrialError> {
        if let Some(time) = settings.time.or(settings.needs_virtual_time().map(|_| Time::Virtual)) {
            return self.run_in(time, settings, stop, on_progress);
        }
        let mut closed_ports = Vec::new();
        let reason = match self.needs_real_time.get() {
            Some(reason) => reason,
            None => {
                let result = self.run_in(Time::Virtual, settings, stop, on_progress);
                let usual_port = settings.needs.get().usual_port;
                let reason = match result {
                    Ok(trial) => match trial.needs_real_time().filter(|_| usual_port.is_none()) {
                        Some(reason) => {
                            closed_ports = trial.closed_ports;
                            reason
                        }
                        None => return Ok(trial),
                    },
                    Err(TrialError::NoVirtualTime(reason)) => match usual_port {
                        None => reason,
                        Some(port) => return Err(real_time::refusal(&reason, "it would", port)),
                    },
                    Err(error) => return Err(error),
                };
                self.needs_real_time.get_or_init(|| reason)
            }
        };
        let mut on_progress =
            |status: &str| on_progress(&format!("{status}; in real time, because {reason}"));
        let mut trial = self.run_in(Time::Real, settings, stop, &mut on_progress)?;
        if reason.ends_with(supervised::OUTSIDE) {
            trial.warnings.push(format!(
                "The run may have changed your own data: {reason}. `--time virtual` rules that out."
            ));
        }
        Ok(Trial { time_reason: Some(reason.clone()), closed_ports, ..trial })
    }

    fn run_in(
        &self,
        time: Time,
        settings: &Settings,
        stop: &UnixStream,
        on_progress: &mut dyn FnMut(&str),
    ) -> Result<Trial, TrialError> {
        let mut ran = self.run_copies(settings, time, stop, on_progress)?;
        // A copy can print its password before a login shows that it is one.
        if ran.2.copies.iter().any(|it| it.shows_password()) {
            ran = self.run_copies(settings, time, stop, on_progress)?;
        }
        let (run, beliefs, mut ended) = ran;
        let verification = ended.verification.take();
        // Only the first run of a search may learn. Later ones have to repeat its steps.
        let is_first = settings.series.as_ref().is_some_and(|it| it.habits.is_none());
        let hidden_writes = match is_first && settings.hidden_writes.is_empty() {
            true => ended.observations.jobs.hidden_writes.clone(),
            false => settings.hidden_writes.clone(),
        };
        let trial = conclude(settings, run, &beliefs, ended, verification);
        let has_data = trial.has_used_shop
            || settings.verify.is_some() && trial.copies.iter().all(|it| !it.failed);
        let is_blind = trial.made.is_empty()
            && trial.end != End::Interrupted
            && trial.is_silent
            && !trial.has_grants;
        let has_statements = !trial.has_used_shop
            && trial.steps.iter().any(|it| it.kind.request.statement.is_some());
        let infers_jobs =
            has_statements && (settings.infers_holds || !beliefs.has_asked_simulated());
        let mut learnt = Settings { hidden_writes, ..settings.clone() };
        if is_blind && has_data && (!settings.infers_holds || infers_jobs && !settings.infers_jobs)
        {
            (learnt.infers_holds, learnt.infers_jobs) = (true, infers_jobs);
            learnt.probes_leases = settings.with.is_some() && !trial.has_used_shop && !infers_jobs;
        } else if settings.probes_leases
            && has_statements
            && trial.made.is_empty()
            && beliefs.keys().count() > 1
        {
            // A job queue or a rate limit has many keys with a lease. The statements then say more.
            (learnt.probes_leases, learnt.infers_jobs) = (false, true);
        } else if learnt.hidden_writes == settings.hidden_writes || trial.end == End::Interrupted {
            return Ok(trial);
        }
        self.run_in(time, &learnt, stop, on_progress)
    }
}
