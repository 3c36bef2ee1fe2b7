//! `serverCron`, the periodic work of Redis.

use std::time::Duration;

use crate::machine::{Context, TimerId};
use crate::time::{Mono, nanos};

/// How often `serverCron` has work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Need {
    /// It has none.
    None,
    /// Once in a second, for replication or for a save point.
    EverySecond,
    /// At each run.
    EveryRun,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Due {
    /// The work of each second.
    pub(super) second: bool,
    /// The work of each tenth of a second.
    pub(super) tenth: bool,
}

/// When `serverCron` runs. Real Redis runs it for ever; here it runs only while it has work, at the
/// same moments as if it had never stopped.
#[derive(Debug)]
pub(super) struct Cron {
    /// When it runs next, or would have.
    next: Mono,
    /// How many runs there were before that one: `server.cronloops`.
    runs: u64,
    period: Duration,
    /// The time of the timer, and the number of that run.
    armed: Option<(Mono, u64)>,
}

impl Cron {
    pub(super) const TIMER: TimerId = TimerId(0);

    /// The first run comes a millisecond after the start. Source: `server.c`, `initServer`:
    /// `aeCreateTimeEvent(server.el, 1, serverCron, …)`.
    pub(super) fn new(started: Mono, hz: u32) -> Self {
        let next = started + Duration::from_millis(1);
        Self { next, runs: 0, period: Self::period(hz), armed: None }
    }

    /// Source: `server.h`, `CONFIG_MIN_HZ` and `CONFIG_MAX_HZ`; `serverCron` returns whole
    /// milliseconds: `1000/server.hz`.
    fn period(hz: u32) -> Duration {
        Duration::from_millis(1000 / u64::from(hz.clamp(1, 500)))
    }

    /// How many runs there are in a time of so many milliseconds. Source: `server.h`,
    /// `run_with_period`.
    fn runs_in(span_ms: u64, period: Duration) -> u64 {
        (span_ms / (period.as_millis() as u64).max(1)).max(1)
    }

    /// It runs just now: the next run is counted from here. Source: `ae.c`, `processTimeEvents`.
    pub(super) fn fired(&mut self, now: Mono, hz: u32) -> Due {
        let run = self.armed.take().map_or(self.runs, |(_, run)| run);
        let is_run_of = |span_ms| run.is_multiple_of(Self::runs_in(span_ms, self.period));
        let due = Due { second: is_run_of(1000), tenth: is_run_of(100) };
        self.period = Self::period(hz);
        self.next = now + self.period;
        self.runs = run + 1;
        due
    }

    /// Sets the timer if the cron is needed sooner. A new `hz` counts from the next run, even if
    /// that run is left out.
    pub(super) fn arm(&mut self, need: Need, hz: u32, context: &mut Context<'_>) {
        let is_soon_enough = |(at, _)| need != Need::EveryRun || at <= self.next;
        if self.armed.is_some_and(is_soon_enough) {
            return;
        }
        let now = context.clock.mono;
        let period = nanos(self.period);
        if self.next <= now {
            let missed = nanos(now.saturating_since(self.next)) / period + 1;
            self.skip(missed);
        }
        self.period = Self::period(hz);
        let (mut at, mut run) = (self.next, self.runs);
        if need == Need::EverySecond {
            let a_second = Self::runs_in(1000, self.period);
            let skipped = (a_second - run % a_second) % a_second;
            at = at + Duration::from_nanos(skipped.saturating_mul(nanos(self.period)));
            run += skipped;
        }
        if need != Need::None {
            debug_assert!(at >= now, "the next run does not lie in the past");
            context.set_timer_at(Self::TIMER, at);
            self.armed = Some((at, run));
        }
    }

    /// Returns the time between two timers, if the last one was set for the same need and `hz` has not changed.
    pub(super) fn steady_period(&self, need: Need, hz: u32) -> Option<Duration> {
        let runs = if need == Need::EveryRun { 1 } else { Self::runs_in(1000, self.period) };
        let (at, run) = self.armed?;
        let period = Duration::from_nanos(runs * nanos(self.period));
        let is_steady = (at + self.period, run + 1) == (self.next + period, self.runs + runs)
            && self.period == Self::period(hz);
        is_steady.then_some(period)
    }

    /// Returns the time of the next run that does the work of each second.
    pub(super) fn next_second(&self) -> Mono {
        let before = self.runs.next_multiple_of(Self::runs_in(1000, self.period)) - self.runs;
        self.next + Duration::from_nanos(before * nanos(self.period))
    }

    /// Goes past some timers that the world has skipped. Returns how many of them do the work of each second.
    pub(super) fn pass(&mut self, timers: u64) -> u64 {
        let Some((at, run)) = self.armed else { return 0 };
        let runs = timers * (run + 1 - self.runs);
        let a_second = Self::runs_in(1000, self.period);
        let seconds = (self.runs + runs).div_ceil(a_second) - self.runs.div_ceil(a_second);
        self.skip(runs);
        self.armed = Some((at + Duration::from_nanos(runs * nanos(self.period)), run + runs));
        seconds
    }

    /// Leaves out some runs.
    fn skip(&mut self, runs: u64) {
        self.next = self.next + Duration::from_nanos(runs.saturating_mul(nanos(self.period)));
        self.runs += runs;
    }
}
