//! How long a run, its faults and the waits of its copies may last.

use std::os::unix::net::UnixStream;
use std::time::Duration;

use rustix::net::{RecvFlags, recv};

use super::clocks::ClockFault;
use super::moments::MOST_ROUNDS;
use super::settings::Settings;
use super::time::Time;
use super::trouble::Trouble;
use crate::world::SimTime;

/// A lock that is free for this long after the end of its lease is stuck, if a copy waits for it.
const STUCK_AFTER_LEASE: Duration = Duration::from_secs(10);

/// Servers grant locks again within this time after one restart or one ordered failover.
/// `Backend::recovers_after` is much longer: it leaves time for failovers that fail at first.
pub const RECOVERY: Duration = Duration::from_secs(30);

/// After a fault, a run goes on for at least this long.
const AFTERMATH: Duration = Duration::from_secs(10);

/// Other copies look at the lock again within this time.
const ROUND: Duration = Duration::from_secs(10);

/// A paused copy keeps a lock without a lease for ever, so there is nothing to wait for.
const NO_LEASE: Duration = Duration::from_secs(3);

/// A lease that only the servers know counts as this one. In virtual time, a pause waits for [`LONGEST_LEASE`].
const UNKNOWN_LEASE: Duration = Duration::from_secs(45);

/// A fault waits for this much longer if no other copy has asked for the lock: they may still start.
pub const SLOW_RIVAL: Duration = Duration::from_secs(60);

/// A program may take this long until its first request, unless the user has set a limit.
pub const SLOW_START: Duration = Duration::from_secs(300);

/// A lease that has not ended this long after its time was renewed.
const RENEWED: Duration = Duration::from_secs(3);

/// No fault waits for a longer lease, unless the user has set a limit.
pub const LONGEST_LEASE: Duration = Duration::from_secs(600);

/// When a lock is free again if its holder stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expiry {
    /// After the lease.
    After(Duration),
    Never,
    /// Only the servers know it.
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
}

/// The bounds of one trial.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    limit: Duration,
    follows_lease: bool,
    faults: u32,
    /// How long the servers need to replace a master, if one dies in this trial.
    replacement: Duration,
    /// How long the servers may need after the faults of this trial.
    pub recovery: Duration,
    max_wait: Option<Duration>,
    /// How long a pause waits for a rival if fencepost cannot see the lease.
    unseen_lease: Duration,
}

impl Bounds {
    pub fn of(settings: &Settings, time: Time) -> Self {
        let hits_servers = settings.troubles.iter().any(|trouble| trouble.is_of_servers())
            || settings.series.iter().flat_map(|it| &it.attempts).any(|it| it.hits_servers())
            || settings
                .fixed_faults
                .as_ref()
                .is_some_and(|it| it.hits(&settings.backend.server_names()));
        let recovery = match hits_servers {
            true => settings.backend.recovers_after().min(RECOVERY),
            // Nothing but the lease can keep the lock from other copies.
            false => Duration::ZERO,
        };
        let has_death = settings.troubles.iter().any(|trouble| trouble.kills_master());
        let noticed = settings.backend.replaces_after().filter(|_| has_death).unwrap_or_default();
        let rounds = settings.troubles.iter().map(|trouble| match trouble {
            Trouble::Clock => ClockFault::ALL.len() as u32,
            _ if settings.verify.is_some() && trouble.interrupts_work() => MOST_ROUNDS,
            _ => 1,
        });
        Self {
            limit: settings.limit,
            follows_lease: settings.limit_follows_lease,
            faults: rounds.fold(0, u32::saturating_add),
            // The election follows, and then the clients have to find the new master.
            replacement: noticed.saturating_mul(2),
            recovery,
            max_wait: settings.max_wait,
            unseen_lease: if time == Time::Virtual { LONGEST_LEASE } else { UNKNOWN_LEASE },
        }
    }

    /// Returns the time at which a run ends at the latest. It has begun at `began`, and the two other
    /// times are those of the first request and of the first grant.
    pub fn deadline(
        &self,
        began: SimTime,
        request: Option<SimTime>,
        grant: Option<SimTime>,
        expiry: Expiry,
    ) -> SimTime {
        match (request, grant) {
            _ if !self.follows_lease => began + self.limit,
            (None, None) => began + SLOW_START,
            (Some(request), None) => request + self.limit,
            (_, Some(grant)) => {
                let each = self.until_replaced(expiry).min(self.longest_fault(expiry));
                let calm = self.stuck_after(Some(expiry.enough().min(LONGEST_LEASE)));
                grant
                    + self
                        .limit
                        .saturating_add(each.saturating_mul(self.faults))
                        .saturating_add(calm)
            }
        }
    }

    /// Returns how long a fault that ends the lease waits for a rival.
    pub const fn until_taken(&self, expiry: Expiry) -> Duration {
        if matches!(expiry, Expiry::Unknown) { self.unseen_lease } else { expiry.until_taken() }
    }

    /// Whether the user has set the limit of a run.
    pub const fn is_fixed(&self) -> bool {
        !self.follows_lease
    }

    /// Returns how long a run goes on after its last fault.
    pub fn calm(&self, lease: Option<Duration>) -> Duration {
        self.stuck_after(lease).saturating_add(Duration::from_secs(1))
    }

    /// Returns the time within which a copy has the lock again after its master has died.
    pub const fn until_replaced(&self, expiry: Expiry) -> Duration {
        self.replacement.saturating_add(self.until_taken(expiry))
    }

    /// Returns the time within which a copy has the lock from the new master after an ordered failover.
    pub const fn until_moved(&self, expiry: Expiry) -> Duration {
        self.recovery.saturating_add(expiry.until_taken())
    }

    /// Returns the time after which a fault ends, whatever it waits for.
    pub fn longest_fault(&self, expiry: Expiry) -> Duration {
        match self.follows_lease {
            true if expiry.enough() > LONGEST_LEASE => self.replacement + NO_LEASE,
            true => Duration::MAX,
            false => self.limit.saturating_sub(AFTERMATH).max(self.limit / 2),
        }
    }

    /// Returns how long a lock can be free while a copy waits for it. A lock that is free for longer
    /// without a fault is stuck.
    pub fn stuck_after(&self, lease: Option<Duration>) -> Duration {
        lease.unwrap_or_default().saturating_add(STUCK_AFTER_LEASE + self.recovery)
    }

    /// Returns the longest wait that is no violation. `kept` is the time for which faults can have kept
    /// the lock from a copy. It is measured, so a bound that includes it is rounded up to whole seconds.
    pub fn max_wait(&self, kept: Duration) -> Option<Duration> {
        let most = self.max_wait?.saturating_add(kept);
        let seconds = most.as_secs().saturating_add(u64::from(most.subsec_nanos() > 0));
        Some(if kept.is_zero() { most } else { Duration::from_secs(seconds) })
    }
}

/// Returns whether the user has ended the trial: `stop` has data, or its other end is closed.
pub fn is_stopped(stop: &UnixStream) -> bool {
    recv(stop, &mut [0_u8], RecvFlags::PEEK | RecvFlags::DONTWAIT).is_ok()
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use super::*;
    use crate::scenario::Backend;

    fn bounds(backend: &str, troubles: &[Trouble]) -> Bounds {
        let mut settings = Settings::new(Vec::new());
        settings.backend = Backend::named(backend).unwrap();
        settings.troubles = troubles.to_vec();
        Bounds::of(&settings, Time::Real)
    }

    #[test]
    fn a_stuck_lock_can_be_seen_within_the_usual_limit() {
        let lease = Some(Duration::from_secs(2));
        for backend in ["redis", "sentinel", "cluster", "independent", "zookeeper"] {
            let paused = bounds(backend, &[Trouble::Pause]);
            assert_eq!(paused.stuck_after(lease), Duration::from_secs(12), "{backend}");
            let restarted = bounds(backend, &[Trouble::Pause, Trouble::Restart]);
            assert!(restarted.stuck_after(lease) <= restarted.limit * 3 / 4, "{backend}");
        }
    }

    #[test]
    fn the_limit_follows_the_lease_and_the_start_unless_the_user_has_set_it() {
        let at = |seconds| SimTime::after(Duration::from_secs(seconds));
        let lease = Expiry::After(Duration::from_secs(60));
        let mut bounds = bounds("redis", &[Trouble::Pause, Trouble::LateWrite]);
        assert!(bounds.longest_fault(lease) < lease.enough());
        assert_eq!(bounds.deadline(at(0), Some(at(20)), Some(at(20)), lease), at(60));
        bounds.follows_lease = true;
        assert!(bounds.longest_fault(lease) > lease.until_taken());
        assert_eq!(bounds.deadline(at(0), None, None, Expiry::Unknown), at(300));
        assert_eq!(bounds.deadline(at(0), Some(at(200)), None, lease), at(260));
        assert_eq!(
            bounds.deadline(at(0), Some(at(200)), Some(at(200)), lease),
            at(200 + 60 + 2 * 130 + 70)
        );
        assert_eq!(bounds.longest_fault(Expiry::After(Duration::from_secs(3_600))), NO_LEASE);
    }

    #[test]
    fn a_bound_that_faults_have_raised_has_whole_seconds() {
        let most = bounds("redis", &[]).max_wait(Duration::from_nanos(81_031_240_195));
        assert_eq!(most, Some(Duration::from_secs(112)));
    }

    #[test]
    fn a_look_at_the_stream_leaves_its_data() {
        let (stop, mut user) = UnixStream::pair().unwrap();
        assert!(!is_stopped(&stop));
        user.write_all(b"!").unwrap();
        assert!(is_stopped(&stop) && is_stopped(&stop));
        let (stop, _) = UnixStream::pair().unwrap();
        assert!(is_stopped(&stop), "the other end is closed");
    }
}
