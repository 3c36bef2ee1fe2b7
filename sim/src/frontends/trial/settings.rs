//! The settings of a trial.

use std::ffi::OsString;
use std::time::Duration;

use super::copies::readable;
use super::trouble::Trouble;
use crate::judge::ViolationKind;
use crate::scenario::{Backend, Deployment, Scenario};

/// The settings of a trial.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// The program and its arguments.
    pub command: Vec<OsString>,
    /// The number of copies, from 1 to [`Settings::MOST_COPIES`].
    pub copies: u16,
    /// The servers that keep the lock.
    pub backend: Backend,
    /// The release that these servers run.
    pub deployment: Deployment,
    /// The faults, in this order.
    pub troubles: Vec<Trouble>,
    /// The number of pieces in the shop.
    pub stock: u64,
    /// Decides which grant the first fault hits, and the random choices of the servers.
    pub seed: u64,
    /// A run lasts no longer than this.
    pub limit: Duration,
    /// Whether `limit` counts from the first grant, and grows by the time that the faults need with the
    /// program's lease.
    pub limit_follows_lease: bool,
    /// A copy that waits longer for the lock is a violation. `None` accepts every wait.
    pub max_wait: Option<Duration>,
    /// A Redis or Valkey server that takes the place of the simulated Redis.
    pub with: Option<OsString>,
    /// Violations of these kinds are no failure.
    pub accept: Vec<ViolationKind>,
    /// A shell command that prepares the program's own database before each run.
    pub setup: Option<OsString>,
    /// A shell command that checks this database after each run. If it fails, the program has lost data.
    pub verify: Option<OsString>,
}

impl Settings {
    /// The highest number of copies.
    pub const MOST_COPIES: u16 = 20;

    /// Returns settings for three copies, one Redis, ten pieces, a pause and a late write.
    pub fn new(command: Vec<OsString>) -> Self {
        Self {
            command,
            copies: 3,
            backend: Backend::named("redis").unwrap_or(Backend::Memory { processes: 1 }),
            deployment: Deployment::default(),
            troubles: vec![Trouble::Pause, Trouble::LateWrite],
            stock: 10,
            seed: 0,
            limit: Duration::from_secs(60),
            limit_follows_lease: false,
            max_wait: Some(Duration::from_secs(30)),
            with: None,
            accept: Vec::new(),
            setup: None,
            verify: None,
        }
    }

    /// The scenario of which this trial is a run, without its lock.
    pub(super) fn scenario(&self) -> Scenario {
        let words: Vec<_> = self.command.iter().map(|word| word.to_string_lossy()).collect();
        Scenario::default().but(|s| {
            s.title = readable(&words.join(" "));
            s.seed = self.seed;
            s.duration = self.limit;
            s.backend = Some(self.backend.clone());
            s.deployment = self.deployment.clone();
            (s.shop.stock, s.shop.buyers) = (self.stock, self.copies);
            s.max_wait = self.max_wait;
        })
    }
}
