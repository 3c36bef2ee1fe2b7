//! When a lock is free again if its holder stops.

use std::time::Duration;

use fencepost_search::words::millis;

/// A holder stops for at most this long at a step of a clock, so that another copy has time to ask for the lock.
const LONGEST_STOP: Duration = Duration::from_secs(1);

/// Other copies look at the lock again within this time.
const ROUND: Duration = Duration::from_secs(10);

/// A paused copy keeps a lock without a lease for ever, so there is nothing to wait for.
pub(crate) const NO_LEASE: Duration = Duration::from_secs(3);

/// A lease that only the servers know counts as this one. In virtual time, a pause waits for [`LONGEST_LEASE`].
pub(crate) const UNKNOWN_LEASE: Duration = Duration::from_secs(45);

/// A lease that has not ended this long after its time was renewed.
const RENEWED: Duration = Duration::from_secs(3);

/// No fault waits for a longer lease, unless the user has set a limit.
pub const LONGEST_LEASE: Duration = Duration::from_secs(600);

/// When a lock is free again if its holder stops.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Expiry {
    /// After the lease.
    After(Duration),
    Never,
    /// Only the servers know it.
    #[default]
    Unknown,
}

impl Expiry {
    /// Returns how long a fault has to last to show whether the lock passes to another copy.
    pub const fn enough(self) -> Duration {
        match self {
            Self::After(lease) => lease,
            Self::Never => NO_LEASE,
            Self::Unknown => UNKNOWN_LEASE,
        }
    }

    /// Returns the time within which another copy has the lock. A copy may sleep for a whole lease
    /// between two tries, as python-redis-lock does.
    pub const fn until_taken(self) -> Duration {
        match self {
            Self::After(lease) => lease.saturating_mul(2).saturating_add(ROUND),
            Self::Never | Self::Unknown => self.enough(),
        }
    }

    /// Returns the time after which a holder that still has the lock must have renewed it.
    pub const fn until_renewed(self) -> Duration {
        match self {
            Self::After(lease) => lease.saturating_add(RENEWED),
            Self::Never | Self::Unknown => self.enough(),
        }
    }

    /// Returns how long a holder stops at a step of a clock. With right clocks, the lease outlasts that.
    pub fn short_stop(self) -> Duration {
        // A quarter leaves most of the lease for the holder's work.
        Duration::from_millis(millis((self.enough() / 4).min(LONGEST_STOP)).max(1))
    }
}
