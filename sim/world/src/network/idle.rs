//! The links of heartbeats that a run skips, see [`idle`](crate::idle).

use std::time::Duration;

use fencepost_core::machine::{ConnectionId, NodeId};

use super::connection::End;
use super::{LinkId, Network};
use crate::time::SimTime;

impl Network {
    /// Returns the link on which a node sends over a connection, if each message would arrive in less than `within`.
    pub fn clear_link(
        &self,
        connection: ConnectionId,
        from: NodeId,
        now: SimTime,
        within: Duration,
    ) -> Option<LinkId> {
        let one = self.connections.get(connection).filter(|one| one.is_between(from))?;
        let link = LinkId { from, to: one.peer_of(from) };
        let is_clear = [link.from, link.to].iter().all(|node| one.end_of(*node) == End::Open)
            && one.streams().iter().all(|stream| stream.is_empty_at(now))
            && self.links.is_usual(link.from, link.to)
            && self.links.way(link.from, link.to).latency().longest() < within
            && !self.holds.are_on(link)
            && !self.keepalives.are_used();
        is_clear.then_some(link)
    }

    /// Draws the latencies of so many messages, so that later messages get theirs.
    pub fn skip_messages(&mut self, link: LinkId, count: u64) {
        for _ in 0..count {
            self.links.usual_arrival(SimTime::ZERO, link.from, link.to);
        }
    }
}
