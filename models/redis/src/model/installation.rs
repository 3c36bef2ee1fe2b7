//! The release that a server runs, and its snapshots.

use super::{Release, SavePoints};

/// The release that a server runs, and its snapshots. The default is Redis 7.0.15 without snapshots.
///
/// ```
/// use fencepost_redis::model::{Installation, Release};
///
/// let save = Installation::of(Release::Valkey9).save.expect("a release saves by default");
/// assert_eq!(save.to_string(), "3600 1 300 100 60 10000");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Installation {
    pub release: Release,
    /// When the server saves a snapshot. A replica also saves each copy that it gets from its master,
    /// even without save points. With `None` it does not.
    pub save: Option<SavePoints>,
}

impl Installation {
    /// Returns a release with its default save points.
    pub fn of(release: Release) -> Self {
        Self { release, save: Some(SavePoints::default()) }
    }
}
