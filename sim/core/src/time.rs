//! The two clocks of a host. Neither shows true time. Only the world knows true time, and no model
//! can read it.

use std::ops::{Add, Sub};
use std::time::Duration;

use serde::Serialize;

/// A reading of a host's wall clock (`CLOCK_REALTIME`): nanoseconds since the Unix epoch.
///
/// The clock drifts, and it jumps when an operator or NTP sets it. Redis computes its expirations
/// with it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct Wall(u64);

/// A reading of a host's monotonic clock (`CLOCK_MONOTONIC`): nanoseconds since the host booted.
///
/// The clock drifts but never jumps. Timers and ZooKeeper's sessions run on it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct Mono(u64);

/// The readings of a host's two clocks at the time of an input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LocalClock {
    pub wall: Wall,
    pub mono: Mono,
}

macro_rules! clock_reading {
    ($name:ident) => {
        impl $name {
            /// Creates a reading from the nanoseconds since the clock's zero.
            pub const fn from_nanos(nanos: u64) -> Self {
                Self(nanos)
            }

            /// Returns the nanoseconds since the clock's zero.
            pub const fn as_nanos(self) -> u64 {
                self.0
            }

            /// Returns the whole milliseconds since the clock's zero.
            pub const fn as_millis(self) -> u64 {
                self.0 / 1_000_000
            }

            /// Returns the time since an earlier reading, and zero if `earlier` is not earlier.
            pub const fn saturating_since(self, earlier: Self) -> Duration {
                Duration::from_nanos(self.0.saturating_sub(earlier.0))
            }
        }

        impl Add<Duration> for $name {
            type Output = Self;

            fn add(self, by: Duration) -> Self {
                Self(self.0.saturating_add(nanos(by)))
            }
        }

        impl Sub<Duration> for $name {
            type Output = Self;

            fn sub(self, by: Duration) -> Self {
                Self(self.0.saturating_sub(nanos(by)))
            }
        }
    };
}

clock_reading!(Wall);
clock_reading!(Mono);

/// Returns a duration in whole nanoseconds. The largest result is `u64::MAX`, which is 584 years.
#[inline]
pub fn nanos(duration: Duration) -> u64 {
    // In 64 bits: it is asked for with every message and every timer.
    let seconds = duration.as_secs().saturating_mul(1_000_000_000);
    seconds.saturating_add(u64::from(duration.subsec_nanos()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn readings_saturate_instead_of_wrapping() {
        assert_eq!(Mono::from_nanos(5) - Duration::from_secs(1), Mono::from_nanos(0));
        assert_eq!((Wall::from_nanos(1) + Duration::MAX).as_nanos(), u64::MAX);
        assert_eq!(Wall::from_nanos(3).saturating_since(Wall::from_nanos(9)), Duration::ZERO);
    }

    #[test]
    fn what_does_not_fit_into_nanoseconds_is_cut_off() {
        assert_eq!(nanos(Duration::new(3, 7)), 3_000_000_007);
        assert_eq!(nanos(Duration::from_nanos(u64::MAX)), u64::MAX);
        assert_eq!(nanos(Duration::from_nanos(u64::MAX) + Duration::from_nanos(1)), u64::MAX);
        assert_eq!(nanos(Duration::MAX), u64::MAX);
    }

    #[test]
    fn milliseconds_round_down_as_redis_does() {
        assert_eq!(Wall::from_nanos(1_999_999).as_millis(), 1);
    }
}
