//! The true time of a simulation.
//!
//! The clocks of a host have other types, `Wall` and `Mono`. No model gets a `SimTime`, so no model can
//! read the true time.

use std::fmt;
use std::ops::Add;
use std::time::Duration;

use fencepost_core::time::nanos;
use serde::Serialize;

/// A moment of the simulation, in nanoseconds since its start.
///
/// Models never see this time. They see their host's [`fencepost_core::time::LocalClock`].
///
/// ```
/// # use fencepost_scenario as fencepost;
/// use std::time::Duration;
/// use fencepost::world::SimTime;
///
/// let later = SimTime::after(Duration::from_millis(1_500));
/// assert_eq!(later.to_string(), "1.500s");
/// assert_eq!(later.saturating_since(SimTime::ZERO), Duration::from_millis(1_500));
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct SimTime(u64);

impl SimTime {
    /// The start of the simulation.
    pub const ZERO: Self = Self(0);

    /// Returns the moment `nanos` nanoseconds after the start.
    pub const fn from_nanos(nanos: u64) -> Self {
        Self(nanos)
    }

    /// Returns the moment `duration` after the start.
    pub fn after(duration: Duration) -> Self {
        Self(nanos(duration))
    }

    /// Returns the nanoseconds since the start.
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// Returns the whole milliseconds since the start.
    pub const fn as_millis(self) -> u64 {
        self.0 / 1_000_000
    }

    /// Returns the time since the start.
    pub const fn elapsed(self) -> Duration {
        Duration::from_nanos(self.0)
    }

    /// Returns the moment `nanos` nanoseconds later.
    pub const fn plus_nanos(self, nanos: u64) -> Self {
        Self(self.0.saturating_add(nanos))
    }

    /// Returns how much later this moment is than `earlier`, or zero if it is not later.
    pub const fn saturating_since(self, earlier: Self) -> Duration {
        Duration::from_nanos(self.0.saturating_sub(earlier.0))
    }
}

impl Add<Duration> for SimTime {
    type Output = Self;

    fn add(self, by: Duration) -> Self {
        Self(self.0.saturating_add(nanos(by)))
    }
}

impl fmt::Display for SimTime {
    /// Writes seconds with three decimal places: `12.345s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:03}s", self.0 / 1_000_000_000, self.as_millis() % 1_000)
    }
}
