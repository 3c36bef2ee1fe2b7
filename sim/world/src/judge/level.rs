//! How bad a result is.

use std::fmt;

use serde::{Serialize, Serializer};

use super::ViolationKind;

/// How bad a result is. The levels are in order: the greater one is worse.
///
/// ```
/// # use fencepost_scenario as fencepost;
/// use fencepost::judge::{Level, ViolationKind};
///
/// assert_eq!(Level::of([]), Level::Holds);
/// assert_eq!(Level::of([ViolationKind::TwoHolders, ViolationKind::Oversell]), Level::LosesData);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Level {
    /// Nothing went wrong.
    Holds,
    /// No run could have shown a failure. This says nothing about the lock.
    NotJudged,
    /// There were two holders, a stale write or an older token, and no data was lost.
    Overlaps,
    /// No client got the lock, the shop stopped selling, or a job was missed.
    GetsStuck,
    /// The books are wrong, a read was torn, or a job ran twice.
    LosesData,
}

impl Level {
    /// Returns the level of a run that shows these violations.
    pub fn of(kinds: impl IntoIterator<Item = ViolationKind>) -> Self {
        kinds.into_iter().map(|kind| kind.row().level).max().unwrap_or(Self::Holds)
    }

    /// Returns the name that reports use.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::NotJudged => "not-judged",
            Self::Overlaps => "overlaps",
            Self::GetsStuck => "gets-stuck",
            Self::LosesData => "loses-data",
        }
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl Serialize for Level {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}
