//! Whether the release of the servers has the commands that the lock needs.

use super::{Backend, Failure, Scenario, Version};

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

    pub(super) fn check_version(&self) -> Result<(), Failure> {
        let Some(version) = self.version() else { return Ok(()) };
        let Some(command) = self.lock.missing_in(version) else { return Ok(()) };
        let fitting: Vec<&str> = self.fitting_versions().into_iter().map(Version::as_str).collect();
        let (recipe, version) = (self.lock.as_str(), version.as_str());
        Err(Failure::Release { recipe, command, version, fitting: fitting.join(", ") })
    }
}
