//! TCP keepalives. A kernel probes a connection that has been silent, and gives it up if the other
//! kernel does not answer. That kernel answers for a paused process too.
//!
//! A probe and its answer take no time, and the history does not have them.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_core::machine::{CloseReason, ConnectionId, NodeId};

use super::connection::End;
use super::transmission::hit_cuts;
use super::{Handover, Network};
use crate::kernel::Kernel;
use crate::queue::Upcoming;
use crate::time::SimTime;

/// When a kernel probes a silent connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Keepalive {
    /// The silence before the first probe.
    pub idle: Duration,
    /// The time between two probes.
    pub interval: Duration,
    /// The number of unanswered probes after which the kernel gives up.
    pub count: u8,
    /// `TCP_USER_TIMEOUT`: how long data or probes may stay without an answer. It takes the place of `count`. Zero is off.
    pub user_timeout: Duration,
}

impl Keepalive {
    /// Returns the silence after which the kernel gives up, unless it has a `user_timeout`.
    pub const fn gives_up_after(&self) -> Duration {
        self.idle.saturating_add(self.interval.saturating_mul(self.count as u32))
    }
}

impl Default for Keepalive {
    /// Source: Linux, the sysctls `tcp_keepalive_time`, `tcp_keepalive_intvl` and
    /// `tcp_keepalive_probes`.
    fn default() -> Self {
        let (idle, interval) = (Duration::from_secs(7200), Duration::from_secs(75));
        Self { idle, interval, count: 9, user_timeout: Duration::ZERO }
    }
}

#[derive(Default)]
pub(super) struct Keepalives {
    listeners: BTreeMap<NodeId, Keepalive>,
    ends: BTreeMap<(ConnectionId, NodeId), Watch>,
}

struct Watch {
    times: Keepalive,
    heard: SimTime,
    unanswered: u8,
    /// The time of its timer. New times leave the old timer in the queue.
    due: SimTime,
}

impl Keepalives {
    #[inline]
    pub fn are_used(&self) -> bool {
        !self.listeners.is_empty() || !self.ends.is_empty()
    }

    /// Returns how long one end lets its data wait for an acknowledgement, if it has such a limit.
    pub fn user_timeout(&self, connection: ConnectionId, node: NodeId) -> Option<Duration> {
        Some(self.ends.get(&(connection, node))?.times.user_timeout).filter(|it| !it.is_zero())
    }

    /// A connection is complete.
    pub fn open(
        &mut self,
        kernel: &mut Kernel,
        connection: ConnectionId,
        opener: NodeId,
        listener: NodeId,
    ) {
        let Some(times) = self.listeners.get(&listener) else { return };
        for (node, times) in [(listener, *times), (opener, Keepalive::default())] {
            self.watch(kernel, connection, node, times);
        }
    }

    fn watch(
        &mut self,
        kernel: &mut Kernel,
        connection: ConnectionId,
        node: NodeId,
        times: Keepalive,
    ) {
        let due = kernel.now + times.idle;
        self.ends
            .insert((connection, node), Watch { times, heard: kernel.now, unanswered: 0, due });
        kernel.queue.push(due, Upcoming::Keepalive { connection, node });
    }

    /// One end has got a segment, and the other end its acknowledgement.
    #[cold]
    pub fn hear(&mut self, now: SimTime, connection: ConnectionId, ends: [NodeId; 2]) {
        for node in ends {
            if let Some(watch) = self.ends.get_mut(&(connection, node)) {
                (watch.heard, watch.unanswered) = (now, 0);
            }
        }
    }
}

impl Network {
    /// See [`World::set_keepalive`](crate::World::set_keepalive).
    pub fn set_keepalive(&mut self, listener: NodeId, times: Keepalive) {
        self.keepalives.listeners.insert(listener, times);
    }

    /// Sets the times of one end of an open connection.
    pub fn set_keepalive_of(
        &mut self,
        kernel: &mut Kernel,
        connection: ConnectionId,
        node: NodeId,
        times: Keepalive,
    ) {
        self.keepalives.watch(kernel, connection, node, times);
    }

    /// The keepalive timer of one end fires.
    pub(super) fn probe(
        &mut self,
        kernel: &mut Kernel,
        connection: ConnectionId,
        node: NodeId,
    ) -> Option<(NodeId, Handover)> {
        self.keepalives.ends.get(&(connection, node)).filter(|it| it.due <= kernel.now)?;
        let mut watch = self.keepalives.ends.remove(&(connection, node))?;
        let one = self.connections.get_mut(connection).filter(|it| it.end_of(node) == End::Open)?;
        let (peer, direction) = (one.peer_of(node), one.direction_from(node));
        let (Keepalive { idle, interval, count, user_timeout }, now) = (watch.times, kernel.now);
        // Source: Linux, `net/ipv4/tcp_timer.c`, `tcp_keepalive_timer`.
        let gives_up = match user_timeout {
            Duration::ZERO => watch.unanswered >= count,
            _ => watch.unanswered > 0 && now >= watch.heard + user_timeout,
        };
        let is_cut = self.links.way(node, peer).is_cut() || self.links.way(peer, node).is_cut();
        let next = if one.stream_mut(direction).is_waiting() {
            // A kernel that retransmits sends no probes.
            now + idle
        } else if now < watch.heard + idle {
            watch.heard + idle
        } else if gives_up {
            self.send_reset(kernel, connection, peer);
            return self.end(kernel, connection, node, CloseReason::TimedOut);
        } else if is_cut || !self.hosts[usize::from(peer.0)].powered {
            hit_cuts(kernel, &self.links, &self.hosts, node, peer);
            watch.unanswered = watch.unanswered.saturating_add(1);
            now + interval
        } else if one.end_of(peer) == End::Closed {
            return self.end(kernel, connection, node, CloseReason::Reset);
        } else {
            kernel.history.push_keepalive(now, [node, peer]);
            (watch.heard, watch.unanswered) = (now, 0);
            now + idle.max(interval)
        };
        self.keepalives.ends.insert((connection, node), Watch { due: next, ..watch });
        kernel.queue.push(next, Upcoming::Keepalive { connection, node });
        None
    }
}
