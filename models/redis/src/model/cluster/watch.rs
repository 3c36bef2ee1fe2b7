//! Pings other nodes, and suspects those that do not answer.
//!
//! A node gets a ping when its last pong is half a node timeout old. If it then stays silent for
//! half a timeout, the connection may be at fault and is replaced. After a whole timeout the node
//! is suspected (`PFAIL`).
//!
//! Source: `cluster.c`, `clusterCron`.

use super::node::{Heard, Node};
use super::{Body, Cluster, Flags, NodeName, Turn};
use crate::model::Feature;

/// Every so many turns one node is pinged for no other reason than chance: once a second.
const TURNS_PER_CHANCE: u64 = 10;

/// Among how many nodes that chance picks it is the one that was heard of least lately.
const NODES_PER_CHANCE: u32 = 5;

/// What to do on the connection to a node.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Probe {
    Wait,
    Ping,
    Reconnect,
}

impl Heard {
    /// Any message ends the silence, because a pong may wait behind other data.
    fn is_silent_beyond(&self, limit_ms: i64, now_ms: i64) -> bool {
        self.owes_pong() && now_ms - self.ping_sent_ms.max(self.data_received_ms) > limit_ms
    }
}

impl Cluster {
    pub(super) fn ping_by_chance(&mut self, turn: Turn<'_>) {
        if !self.turns.is_multiple_of(TURNS_PER_CHANCE) {
            return;
        }
        let is_idle = |node: &&Node| {
            node.link.is_some() && !node.is_in_handshake() && !node.heard.owes_pong()
        };
        let drawn = (0..NODES_PER_CHANCE).filter_map(|_| {
            self.any_node().filter(is_idle).map(|node| (node.name, node.heard.pong_received_ms))
        });
        if let Some((name, _)) = drawn.min_by_key(|&(_, pong_ms)| pong_ms) {
            self.send_ping(name, Body::Ping, turn);
        }
    }

    /// Returns whether a node is newly suspected.
    pub(super) fn watch_silent_nodes(&mut self, turn: Turn<'_>) -> bool {
        let mut names = std::mem::take(&mut self.spare_names);
        self.others.list_silent_since(turn.now_ms - self.timeout_ms / 2, &mut names);
        if let Some(replica) = self.manual.replica
            && let Err(place) = names.binary_search(&replica)
        {
            names.insert(place, replica);
        }
        let mut has_new_suspect = false;
        for name in names.drain(..) {
            has_new_suspect |= self.watch(name, turn);
        }
        self.spare_names = names;
        has_new_suspect
    }

    /// Returns whether the node is newly suspected.
    fn watch(&mut self, name: NodeName, turn: Turn<'_>) -> bool {
        let Some(node) = self.others.get(name).filter(|node| !node.is_stranger()) else {
            return false;
        };
        let probe = self.probe_for(node, turn.now_ms);
        let is_new_suspect = probe != Probe::Ping
            && !node.is_failing()
            && node.heard.is_silent_beyond(self.timeout_ms, turn.now_ms);
        match probe {
            Probe::Wait => {}
            Probe::Ping => self.send_ping(name, Body::Ping, turn),
            // The next turn opens a new connection.
            Probe::Reconnect => self.drop_link(name),
        }
        if is_new_suspect {
            self.suspect(name, turn);
        }
        is_new_suspect
    }

    fn probe_for(&self, node: &Node, now_ms: i64) -> Probe {
        let (heard, half_ms) = (&node.heard, self.timeout_ms / 2);
        let is_silent = heard.is_silent_beyond(half_ms, now_ms);
        let is_ping_due = !heard.owes_pong() && now_ms - heard.pong_received_ms > half_ms;
        let awaits_my_offset = self.myself.is_master() && self.manual.replica == Some(node.name);
        match &node.link {
            Some(link) if is_silent && now_ms - link.created_ms > self.timeout_ms => {
                Probe::Reconnect
            }
            Some(_) if is_ping_due || awaits_my_offset => Probe::Ping,
            _ => Probe::Wait,
        }
    }

    fn suspect(&mut self, name: NodeName, turn: Turn<'_>) {
        let Some(node) = self.others.get_mut(name) else { return };
        node.flags.set(Flags::PFAIL);
        self.note("pfail", self.shown(name));
        if self.myself.is_voter() && self.release.has(Feature::CountsReportsAtOnce) {
            self.mark_failed_if_agreed(name, turn);
        }
    }
}
