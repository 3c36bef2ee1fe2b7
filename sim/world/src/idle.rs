//! Skips the ticks of servers that have nothing to do, for callers that only ask for a verdict.
//!
//! While a client works or a lease runs out, Redis looks for expired keys and the members of etcd exchange heartbeats, ten
//! times a second. A server can say that its next ticks are such ones, see [`IdleTicks`]. If no other event is near, the
//! world moves their timers by whole periods.
//!
//! The run stays the same. Each link draws the latencies of the skipped heartbeats, and the skipped events count against
//! the limits. The last tick before the next other event runs as usual. Only the history lacks the records of the others.

use std::ops::ControlFlow;
use std::time::Duration;

use fencepost_core::machine::{IdleTicks, NodeId};
use fencepost_core::time::nanos;

use super::World;
use super::limits::LimitReached;
use super::network::LinkId;
use super::queue::Upcoming;
use super::running::Running;
use super::time::SimTime;
use super::timers::Due;

/// The time between two looks that find nothing to skip.
const INTERVAL: Duration = Duration::from_millis(100);

/// A shorter silence has too few ticks to be worth a look at the servers.
const SHORTEST_SILENCE: Duration = Duration::from_millis(400);

const NEVER: SimTime = SimTime::from_nanos(u64::MAX);

pub struct Idle {
    /// When the loop looks next for ticks to skip.
    pub next_look: SimTime,
    /// A step of the run that ends before this time has nothing but idle ticks. They wait for a later step.
    put_off_until: SimTime,
    is_last_step: bool,
}

impl Idle {
    pub const fn new(skips: bool) -> Self {
        let next_look = if skips { SimTime::ZERO } else { NEVER };
        Self { next_look, put_off_until: SimTime::ZERO, is_last_step: false }
    }
}

/// A time in which nothing happens but idle ticks.
struct Silence {
    period: Duration,
    /// The servers that tick, in the order of their next ticks.
    servers: Vec<Ticking>,
    /// Each of these links carries one message in each period.
    links: Vec<LinkId>,
    /// The time of the next other event.
    ends: SimTime,
}

struct Ticking {
    node: NodeId,
    due: Due,
    ticks: IdleTicks,
}

impl World {
    /// Lets [`World::run_in_steps`] skip the ticks of idle servers. The history then lacks their timers and heartbeats.
    #[doc(hidden)]
    pub const fn skip_idle_ticks(&mut self) {
        self.skips_idle_ticks = true;
    }
}

impl Running {
    /// Runs every event up to `end`, except for idle ticks that may go on after it.
    pub(super) fn run_step(&mut self, end: SimTime) -> Result<(), LimitReached> {
        if end < self.idle.put_off_until { Ok(()) } else { self.run_until(end, |_| {}) }
    }

    /// Runs the ticks that the steps up to `end` have put off.
    pub(super) fn finish_steps(&mut self, end: SimTime) -> Result<(), LimitReached> {
        self.idle.is_last_step = true;
        if end < self.idle.put_off_until { self.run_until(end, |_| {}) } else { Ok(()) }
    }

    /// Skips the idle ticks from `now` on, if there are any. Breaks if they last beyond the `end` of the step.
    #[inline(never)]
    pub(super) fn look_for_idle_ticks(&mut self, now: SimTime, end: SimTime) -> ControlFlow<()> {
        match self.silence(now) {
            None => self.idle.next_look = now + INTERVAL,
            // The steps of a search are often shorter than one period.
            Some(silence) if silence.ends > end && !self.idle.is_last_step => {
                self.idle.put_off_until = silence.ends;
                return ControlFlow::Break(());
            }
            Some(silence) => {
                self.idle.next_look = silence.ends;
                self.skip(&silence, silence.ends.min(end));
            }
        }
        ControlFlow::Continue(())
    }

    fn silence(&self, now: SimTime) -> Option<Silence> {
        let (queue, soon) = (&self.kernel.queue, now + SHORTEST_SILENCE);
        let may_be_tick = |it: &Upcoming| matches!(it, Upcoming::Alarm { node, .. } if self.nodes[usize::from(node.0)].listens);
        // The looks at the watchers take their times from the events.
        if self.rest.has_watchers_awake()
            || queue.with_times().any(|((at, _), it)| at < soon && !may_be_tick(it))
        {
            return None;
        }
        let mut servers: Vec<Ticking> = Vec::new();
        for server in (0..self.nodes.len()).filter_map(|it| self.ticking(NodeId(it as u16), now)) {
            servers.insert(servers.partition_point(|it| it.due < server.due), server);
        }
        let period = servers.first()?.ticks.period;
        let others = queue.with_times().filter(|(due, _)| servers.iter().all(|it| it.due != *due));
        let (mut ends, mut links) =
            (others.map(|((at, _), _)| at).min().unwrap_or(NEVER), Vec::new());
        for Ticking { node, due, ticks } in &servers {
            if ticks.period != period || due.0 > now + period {
                return None;
            }
            // A timer that is due after the next tick has no alarm in the queue yet.
            let other_timer = self.nodes[usize::from(node.0)].timers.first_beside(ticks.timer);
            ends = ends.min(now + ticks.lasts).min(other_timer.unwrap_or(NEVER));
            for connection in &ticks.sends_on {
                let link =
                    self.network.clear_link(*connection, *node, self.kernel.now, period / 2)?;
                servers
                    .iter()
                    .find(|it| it.node == link.to && it.ticks.agreement == ticks.agreement)?;
                links.push(link);
            }
        }
        (ends >= soon).then_some(Silence { period, servers, links, ends })
    }

    fn ticking(&self, id: NodeId, now: SimTime) -> Option<Ticking> {
        let node = &self.nodes[usize::from(id.0)];
        let machine = node.machine.as_ref().filter(|_| node.listens)?;
        let clock = node.clock.get();
        let ticks = machine.idle_ticks(clock.read(now))?;
        let is_usual =
            node.runs() && node.backlog.is_empty() && !node.rests && clock.drift_ppm() == 0;
        let (at, due) = node.timers.due_if_next(ticks.timer)?;
        (is_usual && clock.read(due.0).mono == at).then_some(Ticking { node: id, due, ticks })
    }

    /// Leaves each server one tick before `end`, and leaves time for the heartbeats of that tick.
    fn skip(&mut self, silence: &Silence, end: SimTime) {
        let Silence { period, servers, links, .. } = silence;
        let last = servers.last().map_or(end, |it| it.due.0);
        let room = nanos(end.saturating_since(last)).saturating_sub(1) / nanos(*period).max(1);
        let (ticks, messages) = (servers.len() as u64, links.len() as u64);
        let allowed = self.limits.events.saturating_sub(self.events + 1) / (ticks + messages);
        let count = room.saturating_sub(u64::from(messages > 0)).min(allowed);
        if count == 0 {
            return;
        }
        let by = Duration::from_nanos(count * nanos(*period));
        for _ in servers {
            let alarm = self.kernel.queue.pop();
            debug_assert!(alarm.is_some_and(|it| it.0 <= last), "the ticks are the next events");
        }
        for server in servers {
            let node = &mut self.nodes[usize::from(server.node.0)];
            let due = (server.due.0 + by, self.kernel.queue.reserve());
            node.timers.postpone_next(server.ticks.timer, by, due);
            let alarm = Upcoming::Alarm { node: server.node, incarnation: node.incarnation };
            self.kernel.queue.push_in_turn(due.0, due.1, alarm);
            if let Some(machine) = &mut node.machine {
                machine.skip_ticks(count);
            }
        }
        links.iter().for_each(|link| self.network.skip_messages(*link, count));
        self.kernel.history.count_skipped(count * ticks, count * messages);
        self.events += count * (ticks + messages);
    }
}
