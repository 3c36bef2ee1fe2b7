//! Skips the ticks of servers that have nothing to do: Redis looks for expired keys, and the members of etcd exchange
//! heartbeats. The last tick before the next other event runs as usual.

use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::{IdleTicks, NodeId};
use fencepost_core::time::nanos;

use super::NEVER;
use crate::network::LinkId;
use crate::queue::Upcoming;
use crate::running::Running;
use crate::time::SimTime;
use crate::timers::Due;

pub(super) struct Ticking {
    node: NodeId,
    ticks: IdleTicks,
    /// Each of these links carries one message in each period.
    links: Vec<LinkId>,
    pub due: Due,
    /// The server may have work from this time on.
    pub ends: SimTime,
}

impl Ticking {
    pub const fn period(&self) -> Duration {
        self.ticks.period
    }

    /// Returns the number of its events in a time, and that time.
    pub const fn rate(&self) -> (u64, Duration) {
        (1 + self.links.len() as u64, self.period())
    }
}

impl Running {
    /// Returns the idle servers. `None` if a heartbeat of one of them can be news.
    pub(super) fn ticking_servers(&self, now: SimTime) -> Option<Vec<Ticking>> {
        let nodes = (0..self.nodes.len()).map(|it| NodeId(it as u16));
        let mut servers: Vec<Ticking> = nodes.filter_map(|node| self.ticking(node, now)).collect();
        servers.order_by_key(|server| (server.period(), server.due));
        let agreement = |it: &Ticking| (it.period(), it.ticks.agreement);
        let is_known = |from: &Ticking, link: &LinkId| {
            servers.iter().any(|to| to.node == link.to && agreement(to) == agreement(from))
        };
        let are_known = servers.iter().all(|it| it.links.iter().all(|link| is_known(it, link)));
        are_known.then_some(servers)
    }

    fn ticking(&self, id: NodeId, now: SimTime) -> Option<Ticking> {
        let node = &self.nodes[usize::from(id.0)];
        let machine = node.machine.as_ref().filter(|_| node.listens && node.is_undisturbed())?;
        let clock = node.clock.get();
        let ticks = machine.idle_ticks(clock.read(now))?;
        let (at, due) = node.timers.due_if_next(ticks.timer)?;
        if clock.read(due.0).mono != at || due.0 > now + ticks.period {
            return None;
        }
        let clear = |it: &_| self.network.clear_link(*it, id, self.kernel.now, ticks.period / 2);
        let links = ticks.sends_on.iter().map(clear).collect::<Option<_>>()?;
        // A timer that is due after the next tick has no alarm in the queue yet.
        let ends = node.timers.first_beside(ticks.timer).unwrap_or(NEVER).min(now + ticks.lasts);
        Some(Ticking { node: id, ticks, links, due, ends })
    }

    /// Leaves each of these servers one tick before `end`, and leaves time for the heartbeats of that tick. They all have the
    /// same period.
    pub(super) fn skip_ticks(&mut self, servers: &[Ticking], end: SimTime) {
        let Some(last) = servers.last() else { return };
        let (period, links) = (nanos(last.period()), servers.iter().flat_map(|it| &it.links));
        let room = nanos(end.saturating_since(last.due.0)).saturating_sub(1) / period.max(1);
        let (ticks, messages) = (servers.len() as u64, links.clone().count() as u64);
        let count = room.saturating_sub(u64::from(messages > 0));
        if count == 0 {
            return;
        }
        let by = Duration::from_nanos(count * period);
        self.kernel.queue.remove(|due, _| servers.iter().any(|it| it.due == due));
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
        for link in links {
            (0..count).for_each(|_| _ = self.network.skip_message(*link, SimTime::ZERO));
        }
        self.kernel.history.count_skipped(count * ticks, count * messages, 0);
        self.events += count * (ticks + messages);
    }
}
