//! The ends of connections: closed, reset, given up, or gone with their host.

use fencepost_core::machine::{CloseReason, ConnectionId, NodeId};

use super::connection::{Connection, End};
use super::{Handover, Network};
use crate::history::LossReason;
use crate::kernel::Kernel;
use crate::queue::{Direction, Segment, Upcoming};

impl Network {
    /// Closes a connection for a process that asks for it or has ended. The kernel sends everything
    /// that the process wrote, and then the end of the stream.
    pub fn close(&mut self, kernel: &mut Kernel, node: NodeId, connection: ConnectionId) {
        let Some(one) = self.connection_of(node, connection) else {
            return;
        };
        let direction = one.direction_from(node);
        if one.end_of(node) == End::Open {
            self.transmit(kernel, connection, direction, Segment::Fin);
        }
        self.forget(kernel, connection, node);
    }

    /// Closes a connection on which the process has left data unread. The kernel drops what it had
    /// yet to send, and sends a reset instead of the end of the stream (RFC 2525, section 2.17;
    /// Linux, `net/ipv4/tcp.c`: `__tcp_close`).
    pub fn abort(&mut self, kernel: &mut Kernel, node: NodeId, connection: ConnectionId) {
        let Some(one) = self.connection_of(node, connection) else {
            return;
        };
        let (was, peer) = (one.end_of(node), one.peer_of(node));
        if was == End::Open {
            self.abandon(kernel, connection, node);
            self.send_reset(kernel, connection, peer);
        }
        self.forget(kernel, connection, node);
    }

    /// Closes all connections of a process that has ended. The kernel first sends everything that
    /// the process wrote.
    pub fn close_all(&mut self, kernel: &mut Kernel, node: NodeId) {
        for connection in self.connections.live_of(node) {
            self.close(kernel, node, connection);
        }
    }

    /// Ends the connections of a host that loses its power. Unsent data is lost, and the other
    /// hosts get no news.
    pub fn lose_power(&mut self, kernel: &mut Kernel, node: NodeId) {
        for connection in self.connections.live_of(node) {
            if let Some(one) = self.connections.get_mut(connection) {
                let direction = one.direction_from(node);
                let lost = one.stream_mut(direction).lose_power(kernel.now);
                kernel.lose_all(node, lost, LossReason::SenderLostPower);
            }
            self.forget(kernel, connection, node);
        }
    }

    /// Sends a reset to a host. It arrives after the segments on their way, but does not wait for
    /// missing ones. A cut drops it only when it is sent.
    pub(super) fn send_reset(&mut self, kernel: &mut Kernel, connection: ConnectionId, to: NodeId) {
        let Some(one) = self.connections.get_mut(connection) else {
            return;
        };
        let from = one.peer_of(to);
        let direction = one.direction_from(from);
        let link = self.links.way(from, to);
        if link.is_cut() {
            kernel.hit(&link.cuts);
            return;
        }
        let at = one.stream_mut(direction).line_up(self.links.arrival(kernel, from, to));
        kernel.queue.push(at, Upcoming::ResetArrival { connection, node: to });
    }

    /// Resets a connection as a middlebox does. Both ends learn it at once, and the segments on
    /// their way are lost.
    pub(super) fn sever(&mut self, kernel: &mut Kernel, connection: ConnectionId) {
        let Some(one) = self.connections.get_mut(connection) else {
            return;
        };
        for direction in [Direction::Forth, Direction::Back] {
            let (from, _) = one.ends_of(direction);
            let lost = one.stream_mut(direction).sever();
            kernel.lose_all(from, lost, LossReason::ConnectionGone);
        }
        for node in [one.opener, one.listener] {
            kernel.queue.push(kernel.now, Upcoming::ResetArrival { connection, node });
        }
    }

    /// A host learns that a connection is gone, and notifies its process if that still has it.
    pub(super) fn end(
        &mut self,
        kernel: &mut Kernel,
        connection: ConnectionId,
        node: NodeId,
        reason: CloseReason,
    ) -> Option<(NodeId, Handover)> {
        let is_known = self.connections.get_mut(connection)?.is_known_to(node);
        self.abandon(kernel, connection, node);
        self.forget(kernel, connection, node);
        is_known.then_some((node, Handover::Closed { connection, reason }))
    }

    /// A kernel sends nothing more on a connection.
    fn abandon(&mut self, kernel: &mut Kernel, connection: ConnectionId, node: NodeId) {
        if let Some(one) = self.connections.get_mut(connection) {
            let direction = one.direction_from(node);
            let lost = one.stream_mut(direction).abandon(LossReason::ConnectionGone);
            kernel.lose_all(node, lost, LossReason::ConnectionGone);
        }
    }

    /// A host takes nothing more from a connection. When neither does, it is over.
    fn forget(&mut self, kernel: &mut Kernel, connection: ConnectionId, node: NodeId) {
        let Some(one) = self.connections.get_mut(connection) else {
            return;
        };
        one.shut(node);
        let peer = one.peer_of(node);
        let incoming = one.direction_from(peer);
        let lost = one.stream_mut(incoming).take_early();
        kernel.lose_all(peer, lost, LossReason::ConnectionGone);
        if !one.is_over() {
            return;
        }
        for direction in [Direction::Forth, Direction::Back] {
            let (from, _) = one.ends_of(direction);
            let stream = std::mem::take(one.stream_mut(direction));
            kernel.lose_all(from, stream.unsent(), LossReason::ConnectionGone);
        }
        self.connections.retire(connection);
    }

    fn connection_of(&mut self, node: NodeId, connection: ConnectionId) -> Option<&mut Connection> {
        self.connections.get_mut(connection).filter(|one| one.is_between(node))
    }
}
