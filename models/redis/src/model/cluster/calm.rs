//! Tells a simulation whether a node has anything to do about the other nodes.

use super::Cluster;
use super::node::{LinkState, Node};
use crate::machine::NodeId;

impl Cluster {
    /// Whether the cluster is up, and every other node answers or is known to be `gone` and has no slots.
    pub(crate) fn is_calm(&self, gone: &[NodeId]) -> bool {
        let is_settled = |node: &Node| {
            if node.address.is_some_and(|address| gone.contains(&address)) {
                return node.has_failed() && node.slots.is_empty();
            }
            let is_linked =
                node.link.as_ref().is_some_and(|it| matches!(it.state, LinkState::Open));
            is_linked
                && node.heard.ping_sent_ms == 0
                && !node.is_failing()
                && !node.is_in_handshake()
        };
        self.is_ok && !self.manual.is_under_way() && self.others.iter().all(is_settled)
    }
}
