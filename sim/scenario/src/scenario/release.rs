//! Whether the servers have the commands that the lock and the user's own code need.

use fencepost_redis::model::Missing;

use super::{Backend, Failure, Scenario, Version};
use crate::world::Run;

impl Scenario {
    /// The releases of the backend on which the lock works, the oldest first.
    fn fitting_versions(&self) -> Vec<Version> {
        let versions = self.backend.iter().flat_map(Backend::versions);
        versions.filter(|version| self.lock.missing_in(*version).is_none()).collect()
    }

    /// The first release with the commands of the lock, if the oldest release lacks them.
    pub(super) fn needed_version(&self) -> Option<Version> {
        self.lock.missing_in(*self.backend.as_ref()?.versions().first()?)?;
        self.fitting_versions().first().copied()
    }

    /// Fails if the user's own code has met something that the simulated Redis lacks. Such code often
    /// goes on after an error, and its test would pass with nothing done.
    pub(super) fn check_simulated(&self, run: &Run) -> Result<(), Failure> {
        if !self.has_own_code() {
            return Ok(());
        }
        let failure = |missing| {
            match missing {
            Missing::InModel(what) => Some(Failure::NotSimulated {
                what,
                next_step: "do without it, or test the program with `fencepost try --with redis-server`",
            }),
            // A release that the user has chosen gives the same error in production.
            Missing::InRelease(what) => self.version().is_none().then_some(Failure::NotSimulated {
                what,
                next_step: "a scenario without a version has the commands of Redis 7.0, so name your release",
            }),
        }
        };
        let missing = run.history.notes().filter_map(|(_, _, note)| Missing::of_note(note));
        missing.filter_map(failure).next().map_or(Ok(()), Err)
    }

    pub(super) fn check_version(&self) -> Result<(), Failure> {
        let Some(version) = self.version() else { return Ok(()) };
        let Some(command) = self.lock.missing_in(version) else { return Ok(()) };
        let fitting: Vec<&str> = self.fitting_versions().into_iter().map(Version::as_str).collect();
        let (recipe, version) = (self.lock.as_str(), version.as_str());
        Err(Failure::Release { recipe, command, version, fitting: fitting.join(", ") })
    }
}
