//! The clocks of a node. Only this module converts true time to local time.

use std::time::Duration;

use fencepost_core::time::{LocalClock, Mono, Wall};

use super::time::SimTime;

/// Where every wall clock stands when the simulation begins: 2026-01-01T00:00:00Z.
const WALL_EPOCH: Duration = Duration::from_secs(1_767_225_600);
const WALL_EPOCH_NANOS: i128 = WALL_EPOCH.as_nanos().cast_signed();

/// Returns when a correct wall clock shows `unix_ms` milliseconds since the Unix epoch, or `None`
/// for a time before the start of the simulation.
pub fn when_right_clocks_show(unix_ms: u64) -> Option<SimTime> {
    Duration::from_millis(unix_ms).checked_sub(WALL_EPOCH).map(SimTime::after)
}

/// Describes a time on a wall clock by the time at which a correct clock shows it.
pub fn as_right_clocks_show(unix_ms: u64) -> String {
    when_right_clocks_show(unix_ms).map_or_else(|| format!("{unix_ms} ms"), |at| at.to_string())
}

/// Parts in a million.
const MILLION: i128 = 1_000_000;

/// The two clocks of a node. Both run at the same rate, which can be wrong. The wall clock can be
/// set, the monotonic one cannot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeClock {
    /// When the rate was last changed, and what the clocks showed then.
    since: SimTime,
    /// May lie before the Unix epoch after a jump; [`NodeClock::read`] does not go there.
    wall: i128,
    mono: u64,
    /// The requested drift. [`NodeClock::rate`] limits it.
    drift_ppm: i64,
    /// The monotonic time at which the machine was suspended.
    suspended_at: Option<u64>,
}

impl NodeClock {
    /// Returns correct clocks. The monotonic clock has been running for `uptime`.
    pub fn new(uptime: Duration) -> Self {
        let mono = SimTime::after(uptime).as_nanos();
        Self {
            since: SimTime::ZERO,
            wall: WALL_EPOCH_NANOS,
            mono,
            drift_ppm: 0,
            suspended_at: None,
        }
    }

    /// Returns what the clocks show at `now`.
    #[inline]
    pub fn read(&self, now: SimTime) -> LocalClock {
        let elapsed = self.local_nanos(now);
        LocalClock {
            wall: Wall::from_nanos(clamp(self.wall + i128::from(elapsed))),
            mono: Mono::from_nanos(self.mono.saturating_add(elapsed)),
        }
    }

    /// Returns when the monotonic clock will show `reading`, or `now` if it has already.
    #[inline]
    pub fn when(&self, reading: Mono, now: SimTime) -> SimTime {
        let local = reading.as_nanos().saturating_sub(self.mono);
        let elapsed = if self.drift_ppm == 0 {
            local
        } else {
            // Rounded up: the clock must not be short of the reading by then.
            let rate = self.rate();
            clamp((i128::from(local) * MILLION + rate - 1) / rate)
        };
        now.max(self.since.plus_nanos(elapsed))
    }

    /// Makes both clocks run `ppm` parts per million faster, or slower below zero. A later call
    /// with the opposite value undoes this, whatever happened in between.
    pub fn add_drift(&mut self, now: SimTime, ppm: i64) {
        self.rebase(now);
        self.drift_ppm = self.drift_ppm.saturating_add(ppm);
    }

    /// Returns the present drift. It is never so low that the clocks stand still.
    pub fn drift_ppm(&self) -> i32 {
        i32::try_from(self.rate() - MILLION).unwrap_or(i32::MAX)
    }

    /// Sets the wall clock forwards or backwards. It never goes below the Unix epoch.
    pub fn jump(&mut self, by_nanos: i64) {
        self.wall += i128::from(by_nanos);
    }

    /// Sets the wall clock so that it shows `unix_time` at the moment `at`.
    pub fn show(&mut self, at: SimTime, unix_time: Duration) {
        self.wall = unix_time.as_nanos().cast_signed() - i128::from(self.local_nanos(at));
    }

    /// Restarts the monotonic clock, because the host boots. The wall clock runs on, since it has a
    /// battery.
    pub fn boot(&mut self, now: SimTime) {
        debug_assert!(self.suspended_at.is_none(), "a suspended host does not boot");
        self.rebase(now);
        self.mono = 0;
    }

    /// Suspends the machine. No process reads the clocks until [`NodeClock::wake`].
    pub(super) fn suspend(&mut self, now: SimTime) {
        self.rebase(now);
        self.suspended_at.get_or_insert(self.mono);
    }

    /// Lets the monotonic clock go on from where it was suspended. Returns whether it was.
    pub(super) fn wake(&mut self, now: SimTime) -> bool {
        let Some(mono) = self.suspended_at.take() else { return false };
        self.rebase(now);
        self.mono = mono;
        true
    }

    fn rebase(&mut self, now: SimTime) {
        debug_assert!(now >= self.since, "the past of a clock never changes");
        let elapsed = self.local_nanos(now);
        self.since = now;
        self.wall += i128::from(elapsed);
        self.mono = self.mono.saturating_add(elapsed);
    }

    /// How many parts the clocks advance in a million parts of true time.
    fn rate(&self) -> i128 {
        (MILLION + i128::from(self.drift_ppm)).max(1)
    }

    #[inline]
    fn local_nanos(&self, now: SimTime) -> u64 {
        let elapsed = now.as_nanos().saturating_sub(self.since.as_nanos());
        if self.drift_ppm == 0 {
            return elapsed;
        }
        clamp(i128::from(elapsed) * self.rate() / MILLION)
    }
}

fn clamp(nanos: i128) -> u64 {
    u64::try_from(nanos).unwrap_or(if nanos < 0 { 0 } else { u64::MAX })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn second(n: u64) -> SimTime {
        SimTime::after(Duration::from_secs(n))
    }

    #[test]
    fn a_jump_moves_the_wall_clock_and_not_the_monotonic_one() {
        let mut clock = NodeClock::new(Duration::ZERO);
        let before = clock.read(second(10));
        clock.jump(-5_000_000_000);
        let after = clock.read(second(10));
        assert_eq!(before.wall.saturating_since(after.wall), Duration::from_secs(5));
        assert_eq!(before.mono, after.mono);
    }

    #[test]
    fn drift_moves_both_and_a_timer_waits_for_the_drifting_clock() {
        let mut clock = NodeClock::new(Duration::ZERO);
        clock.add_drift(second(0), -500_000);
        let half = clock.read(second(10));
        assert_eq!(half.mono, Mono::from_nanos(5_000_000_000));
        assert_eq!(clock.when(Mono::from_nanos(5_000_000_000), second(0)), second(10));
    }

    #[test]
    fn what_a_fault_did_to_a_clock_can_be_undone_even_beyond_its_bounds() {
        let mut clock = NodeClock::new(Duration::ZERO);
        clock.add_drift(second(0), -3_000_000);
        clock.jump(i64::MIN);
        assert_eq!(clock.drift_ppm(), -999_999);
        assert_eq!(clock.read(second(1)).wall, Wall::from_nanos(0));
        clock.add_drift(second(0), 3_000_000);
        clock.jump(i64::MAX);
        assert_eq!(clock.drift_ppm(), 0);
        let expected = WALL_EPOCH_NANOS + 1_000_000_000 - 1;
        assert_eq!(i128::from(clock.read(second(1)).wall.as_nanos()), expected);
    }

    proptest! {
        #[test]
        fn a_timer_never_fires_before_its_clock_shows_its_time(
            uptime in 0..10_000_000_000_u64,
            ppm in -900_000..5_000_000_i64,
            since in 0..100_000_000_000_u64,
            delay in 0..100_000_000_000_u64,
        ) {
            let since = SimTime::from_nanos(since);
            let mut clock = NodeClock::new(Duration::from_nanos(uptime));
            clock.add_drift(since, ppm);
            let due = clock.read(since).mono + Duration::from_nanos(delay);
            let when = clock.when(due, since);
            prop_assert!(clock.read(when).mono >= due);
            let just_before = SimTime::from_nanos(when.as_nanos().saturating_sub(1));
            prop_assert!(when == since || clock.read(just_before).mono < due);
        }
    }
}
