//! Tells the world when the server only waits for a key to expire or for a save point. A search then need not run each
//! `serverCron`, nor each `SET NX` that fails.

use std::time::Duration;

use super::cron::{Cron, Need};
use super::{MaxmemoryPolicy, Server, Turn};
use crate::machine::{Context, Effect, IdleTicks, Input, InputId};
use crate::message::Message;
use crate::model::resp::Reply;
use crate::time::LocalClock;

/// The inputs since the last one that was neither an idle run of `serverCron` nor a command without an effect.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Quiet {
    /// The clocks at the last run of `serverCron`. Such a run leaves nothing for the next turn of the event loop.
    cron: Option<LocalClock>,
    /// The first command. Each one has got a nil reply.
    since: Option<InputId>,
}

impl Quiet {
    /// Follows a turn that has written no key.
    pub(super) fn after(self, input: Input<'_>, turn: Turn, context: &mut Context<'_>) -> Self {
        let clock = context.clock;
        match (input, &context.parts().1[turn.outbox_length..]) {
            (Input::Timer(Cron::TIMER), [Effect::SetTimer { .. }]) => {
                Self { cron: Some(clock), ..self }
            }
            // `EVAL` stores its script.
            (
                Input::Message { message: Message::Redis(words), .. },
                [Effect::Send { message: Message::RedisReply(Reply::Nil), .. }],
            ) if words.first().is_some_and(|it| !it.eq_ignore_ascii_case(b"EVAL")) => {
                Self { since: self.since.or(turn.input), ..self }
            }
            _ => Self::default(),
        }
    }
}

impl Server {
    pub(super) fn idle_cron(&self, clock: LocalClock) -> Option<IdleTicks> {
        self.quiet.cron?;
        let need = if self.engine.has_volatile_keys() { Need::EveryRun } else { Need::EverySecond };
        Some(IdleTicks {
            timer: Cron::TIMER,
            period: self.cron.steady_period(need, self.sessions.settings().hz)?,
            lasts: self.time_without_work(clock)?,
            sends_on: Vec::new(),
            agreement: [0; 5],
        })
    }

    /// Does what these runs leave behind: they draw random numbers, and count themselves.
    pub(super) fn skip_cron(&mut self, runs: u64) {
        let Some(clock) = self.quiet.cron else { return };
        self.engine.sample_in_vain(runs, clock.wall, &mut self.random);
        for _ in 0..self.cron.pass(runs) {
            self.sessions.replication_cron(&mut self.engine, clock);
        }
    }

    pub(super) fn repeats_nil_for(&self, request: InputId, clock: LocalClock) -> Option<Duration> {
        // Each command uses its key, and that decides which key an eviction takes.
        let evicts = self.sessions.settings().maxmemory_policy != MaxmemoryPolicy::NoEviction;
        // A run of `serverCron` can find too few replicas. The server then answers with an error.
        let counts_replicas = self.sessions.need_replication_cron();
        self.quiet.since.filter(|since| since.0 <= request.0 && !evicts && !counts_replicas)?;
        self.time_without_work(clock)
    }

    /// Returns the time until the clock gives the server work. `None` if it has some.
    fn time_without_work(&self, clock: LocalClock) -> Option<Duration> {
        if self.is_blocked()
            || self.aof.is_some()
            || self.engine.data.is_loading
            || self.engine.data.standing.is_replica
            || self.sessions.is_in_cluster()
            || self.sessions.need_cron()
        {
            return None;
        }
        let since_epoch = Duration::from_nanos(clock.wall.as_nanos());
        let expiry = self.engine.first_expiry_ms().map(|at_ms| {
            Duration::from_millis(at_ms.try_into().unwrap_or(0)).saturating_sub(since_epoch)
        });
        // The count of seconds is rounded up, and the cron runs at its full rate in the last one.
        let save = self.sessions.saves_in_s(&self.engine, clock.wall);
        let save = save.map(|left_s| Duration::from_secs((left_s - 2).try_into().unwrap_or(0)));
        let replication = (self.sessions.need_replication_cron())
            .then(|| self.cron.next_second().saturating_since(clock.mono));
        Some([expiry, save, replication].into_iter().flatten().fold(Duration::MAX, Duration::min))
    }
}
