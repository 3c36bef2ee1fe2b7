//! The links of heartbeats and polls that a run skips, see [`idle`](crate::idle).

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
            && self.longest(link) < within
            && !self.holds.are_on(link)
            && !self.keepalives.are_used();
        is_clear.then_some(link)
    }

    /// Returns the longest time of a message that no fault slows.
    pub fn longest(&self, link: LinkId) -> Duration {
        self.links.way(link.from, link.to).latency().longest()
    }

    /// Draws the latency of a message, so that later messages get theirs. Returns when it would arrive.
    pub fn skip_message(&mut self, link: LinkId, sent: SimTime) -> SimTime {
        self.links.usual_arrival(sent, link.from, link.to)
    }
}
