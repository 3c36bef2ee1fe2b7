//! The settings of servers that hold for every backend of a product.

use fencepost_faults::toml::{Keys, Maybe};
use fencepost_models::{redis, zookeeper};

use super::Backend;
use super::redis::save_key;
use super::version::{Version, Versions};

/// The release that the servers run, and the settings that depend on it.
///
/// These keys of `[backend]` are not in [`Backend`], because its structs can get no new fields.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Deployment {
    /// `None` is the model of [`Backend::product`]. A release of another product has no effect.
    pub version: Option<Version>,
    /// When a Redis saves snapshots. `None` is the default of the release, and no snapshots without one.
    pub save: Option<redis::SavePoints>,
}

impl Deployment {
    /// Returns the release of Redis or Valkey, if the scenario names one.
    pub const fn redis(&self) -> Option<redis::Release> {
        match self.version {
            Some(Version::Redis(release)) => Some(release),
            _ => None,
        }
    }

    /// Returns what each Redis or Valkey runs.
    pub(crate) fn installation(&self) -> redis::Installation {
        let mut it = self.redis().map(redis::Installation::of).unwrap_or_default();
        it.save = self.save.clone().or(it.save);
        it
    }

    /// Returns the release of ZooKeeper.
    pub fn zookeeper(&self) -> zookeeper::Release {
        match self.version {
            Some(Version::ZooKeeper(release)) => release,
            _ => zookeeper::Release::default(),
        }
    }

    /// Reads or writes the keys that this backend has.
    pub(crate) fn keys(&mut self, keys: &mut Keys<'_, '_>, backend: &Backend) {
        let versions = backend.versions();
        if !versions.is_empty() {
            let meaning = "the release that the servers run; without it, the model of the oldest one that has the lock's commands";
            keys.key("version", meaning, Maybe(Versions(versions)), &mut self.version);
        }
        if let Some(Version::Redis(_)) = backend.current_version() {
            save_key(keys, &mut self.save);
        }
    }
}
