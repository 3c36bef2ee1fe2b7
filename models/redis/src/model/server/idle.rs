//! Tells the world when `serverCron` only waits for a key to expire, so that a search need not run it each time.

use std::time::Duration;

use super::Server;
use super::cron::Cron;
use crate::machine::IdleTicks;
use crate::time::LocalClock;

impl Server {
    pub(super) fn idle_cron(&self, clock: LocalClock) -> Option<IdleTicks> {
        // Such a run has left nothing for the next turn of the event loop.
        self.idle_at?;
        let has_other_work = self.is_blocked()
            || self.aof.is_some()
            || self.engine.data.is_loading
            || self.engine.data.standing.is_replica
            || self.sessions.is_in_cluster()
            || self.sessions.need_cron();
        let period = self.cron.each_run(self.sessions.settings().hz).filter(|_| !has_other_work)?;
        let left =
            |time: Duration| time.saturating_sub(Duration::from_nanos(clock.wall.as_nanos()));
        let expiry = left(Duration::from_millis(self.engine.first_expiry_ms()?.try_into().ok()?));
        // The count of seconds is rounded up.
        let save = self.sessions.saves_in_s(&self.engine, clock.wall);
        let save = save.map(|left_s| Duration::from_secs((left_s - 1).try_into().unwrap_or(0)));
        let replication = (self.sessions.need_replication_cron())
            .then(|| self.cron.next_second().saturating_since(clock.mono));
        Some(IdleTicks {
            timer: Cron::TIMER,
            period,
            lasts: save.into_iter().chain(replication).fold(expiry, Duration::min),
            sends_on: Vec::new(),
            agreement: [0; 5],
        })
    }

    /// Does what these runs leave behind: they draw random numbers, and count themselves.
    pub(super) fn skip_cron(&mut self, runs: u64) {
        let Some(clock) = self.idle_at else { return };
        self.engine.sample_in_vain(runs, clock.wall, &mut self.random);
        for _ in 0..self.cron.pass(runs) {
            self.sessions.replication_cron(&mut self.engine, clock);
        }
    }
}
