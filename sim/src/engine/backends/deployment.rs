//! The settings of servers that hold for every backend of a product.

use fencepost_faults::toml::{Keys, Maybe};
use fencepost_models::{redis, zookeeper};

use super::Backend;
use super::version::{Version, Versions};

/// The release that the servers run, and the settings that depend on it.
///
/// These keys of `[backend]` are not in [`Backend`], because its structs can get no new fields.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Deployment {
    /// `None` is the model of [`Backend::product`]. A release of another product has no effect.
    pub version: Option<Version>,
}

impl Deployment {
    /// Returns the release of Redis or Valkey, if the scenario names one.
    pub const fn redis(&self) -> Option<redis::Release> {
        match self.version {
            Some(Version::Redis(release)) => Some(release),
            _ => None,
        }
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
            let meaning =
                "the release that the servers run; without it, the model of the oldest one";
            keys.key("version", meaning, Maybe(Versions(versions)), &mut self.version);
        }
    }
}
