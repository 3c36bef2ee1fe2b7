//! The network: TCP connections over links that faults can cut, slow and hold.
//!
//! * While a connection is up, messages arrive once and in order. A message that arrives early
//!   waits in the receiver's kernel.
//! * A segment that meets a cut is retransmitted with back-off until the cut heals, and later
//!   segments wait behind it. After [`MAX_RETRANSMISSIONS`] the sender's kernel gives up.
//! * When a process ends, its kernel sends everything that the process wrote, and closes the
//!   connections. A host that loses its power sends nothing. When it is up again, it answers
//!   retransmissions with a reset.
//! * Three segments open a connection, and the listener has it when the third one arrives. A kernel
//!   that does not know a connection answers with a reset.
//!
//! Acknowledgements are not simulated. Data that gets through a one-way cut counts as acknowledged,
//! so its sender never gives up. One message is one segment. There are no windows and no
//! half-closed connections.

mod connection;
mod draws;
mod ending;
mod faults;
mod handshake;
mod idle;
mod keepalive;
mod link;
mod stream;
mod transmission;

use std::time::Duration;

use fencepost_core::machine::{CloseReason, ConnectionId, NodeId};

use self::connection::Connections;
use self::faults::Holds;
pub use self::faults::Release;
pub use self::keepalive::Keepalive;
use self::keepalive::Keepalives;
use self::link::Links;
pub use self::link::{Latency, LinkId};
use super::history::MessageId;
use super::kernel::Kernel;
use super::queue::{Segment, Upcoming};

/// The first retransmission timeout.
///
/// Source: Linux, `include/net/tcp.h`, `TCP_RTO_MIN`, 200 ms. With round trips of a few
/// milliseconds the timeout stays there.
pub const RETRANSMISSION_TIMEOUT: Duration = Duration::from_millis(200);

/// The longest retransmission timeout.
///
/// Source: Linux, `include/net/tcp.h`, `TCP_RTO_MAX`, 120 s.
pub const MAX_RETRANSMISSION_TIMEOUT: Duration = Duration::from_secs(120);

/// How often a kernel retransmits a segment before it gives up, after 924.6 s in all.
///
/// Source: Linux, `Documentation/networking/ip-sysctl.rst`, `tcp_retries2`, 15.
pub const MAX_RETRANSMISSIONS: u8 = 15;

/// The first timeout of a connection request.
///
/// Source: Linux, `include/net/tcp.h`, `TCP_TIMEOUT_INIT`, 1 s.
pub const SYN_TIMEOUT: Duration = Duration::from_secs(1);

/// How often a kernel repeats a connection request before it gives up, after 127 s in all.
///
/// Source: Linux, `Documentation/networking/ip-sysctl.rst`, `tcp_syn_retries`, 6.
pub const MAX_SYN_RETRIES: u8 = 6;

/// News from the network for a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Handover {
    Accepted { connection: ConnectionId, peer: NodeId },
    Connected { connection: ConnectionId },
    Message { connection: ConnectionId, message: MessageId },
    Closed { connection: ConnectionId, reason: CloseReason },
}

/// The state of a host, as far as the network needs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HostState {
    /// Whether the host has power.
    pub powered: bool,
    /// Whether the host's process accepts connections. A paused process still does.
    pub listening: bool,
}

/// All links and connections.
pub struct Network {
    links: Links,
    connections: Connections,
    hosts: Vec<HostState>,
    holds: Holds,
    keepalives: Keepalives,
    /// See [`World::send_loss_probes`](crate::World::send_loss_probes).
    pub has_loss_probes: bool,
}

impl Network {
    /// Returns a network among `nodes` nodes, each link with the same latency.
    pub fn new(nodes: usize, seed: u64, latency: Latency) -> Self {
        Self {
            links: Links::new(nodes, seed, latency),
            connections: Connections::new(nodes),
            hosts: vec![HostState { powered: true, listening: false }; nodes],
            holds: Holds::default(),
            keepalives: Keepalives::default(),
            has_loss_probes: false,
        }
    }

    /// Sets the latency of one link, in one direction. An unknown link is ignored.
    pub fn set_latency(&mut self, link: LinkId, latency: Latency) {
        if self.links.reach(link.from) && self.links.reach(link.to) {
            self.links.set_latency(link.from, link.to, latency);
        }
    }

    /// Gives the links of a node the latencies of another node's links.
    pub fn copy_latencies(&mut self, of: NodeId, to: NodeId) {
        for peer in (0..self.hosts.len() as u16).map(NodeId) {
            self.links.set_latency(to, peer, self.links.way(of, peer).latency());
            self.links.set_latency(peer, to, self.links.way(peer, of).latency());
        }
    }

    /// Drops the latencies that links have drawn ahead, because the run goes on with other random numbers.
    pub fn forget_draws(&mut self) {
        self.links.forget_draws();
    }

    /// Lets the links of a node draw latencies that depend only on this number, and not on their earlier messages.
    pub fn draw_anew(&mut self, node: NodeId, number: u32) {
        self.links.draw_anew(node, number);
    }

    /// Returns the state of a host.
    pub fn host(&mut self, node: NodeId) -> &mut HostState {
        &mut self.hosts[usize::from(node.0)]
    }

    /// Returns the messages that connections keep because they are out of order. Messages that will
    /// arrive normally are in the queue.
    pub fn under_way(&self) -> impl Iterator<Item = MessageId> {
        let streams = self.connections.not_over().flat_map(|one| one.streams());
        streams.flat_map(|stream| stream.segments()).filter_map(Segment::message)
    }

    /// Moves the opener's end of a connection to another node.
    pub fn move_opener(&mut self, connection: ConnectionId, to: NodeId) {
        self.connections.move_opener(connection, to);
    }

    /// Forgets connections that are over.
    pub fn forget_over(&mut self) {
        self.connections.forget_over();
    }

    /// Returns the memory of the connections, in bytes.
    pub fn memory(&self) -> u64 {
        self.connections.memory()
    }

    /// Handles an event of the network. Returns the news and the process that gets each.
    pub fn happen(
        &mut self,
        kernel: &mut Kernel,
        upcoming: Upcoming,
    ) -> Option<(NodeId, Handover)> {
        match upcoming {
            Upcoming::Arrival { connection, direction, segment, left_at } => {
                self.arrive(kernel, connection, direction, segment, left_at)
            }
            Upcoming::InTurn { connection, direction } => {
                self.in_turn(kernel, connection, direction)
            }
            Upcoming::Retransmission { connection, direction } => {
                self.retransmit(kernel, connection, direction)
            }
            Upcoming::ResetArrival { connection, node } => {
                self.end(kernel, connection, node, CloseReason::Reset)
            }
            Upcoming::SynAttempt { connection, attempt } => {
                self.attempt_syn(kernel, connection, attempt)
            }
            Upcoming::Keepalive { connection, node } => self.probe(kernel, connection, node),
            Upcoming::Syn { connection } => self.syn(kernel, connection),
            Upcoming::SynAck { connection, accepted } => self.syn_ack(kernel, connection, accepted),
            _ => None,
        }
    }
}
