//! Draws the nodes that a message gossips about.

use super::node::Node;
use super::others::Others;
use super::{Cluster, Gossip, GossipEntry};
use crate::random::Random;

/// How many entries a ping has at least, where there are so many nodes; a tenth of the nodes when
/// that is more. Source: `cluster.c`, `clusterSendPing`.
const ENTRIES_MIN: usize = 3;
const NODES_PER_ENTRY: usize = 10;

/// A sample stays short once it has taken this many draws for each wanted entry. Source:
/// `cluster.c`, `clusterSendPing`.
const DRAWS_PER_ENTRY: usize = 3;

/// About as many loads from memory as a processor has under way at once.
const TRIES_AT_ONCE: usize = 12;

/// What a sample may still use. It is complete when one of the three runs out.
struct Budget {
    entries: usize,
    nodes: usize,
    draws: usize,
}

/// What a draw has found.
#[derive(Clone, Copy)]
enum Draw<'a> {
    Entry(&'a Node),
    /// A node of no use to the receiver. As in Redis, it counts each time that it is drawn.
    Useless,
    /// This node, a node that is in the sample, or a suspect. The suspects follow the sample anyway.
    Miss,
}

impl Budget {
    fn new(others: usize) -> Self {
        // One of the others is the receiver.
        let nodes = others.saturating_sub(1);
        let entries = ((others + 1) / NODES_PER_ENTRY).max(ENTRIES_MIN).min(nodes);
        Self { entries, nodes, draws: DRAWS_PER_ENTRY * entries }
    }

    /// So many draws follow whatever they find, because a draw uses at most one of each.
    fn certain_draws(&self) -> usize {
        self.entries.min(self.nodes).min(self.draws)
    }

    const fn spend(&mut self, draw: Draw<'_>) {
        let (entries, nodes) = match draw {
            Draw::Entry(_) => (1, 1),
            Draw::Useless => (0, 1),
            Draw::Miss => (0, 0),
        };
        self.entries -= entries;
        self.nodes -= nodes;
        self.draws -= 1;
    }
}

impl<'a> Draw<'a> {
    #[inline]
    fn at(place: usize, others: &'a Others, sample: &[GossipEntry]) -> Self {
        let is_out_of_use = |node: &Node| !others.is_linked(node) && node.slots.is_empty();
        match others.at(place).filter(|node| !node.is_suspected()) {
            Some(node) if node.is_stranger() || is_out_of_use(node) => Self::Useless,
            Some(node) if sample.iter().all(|entry| entry.name != node.name) => Self::Entry(node),
            _ => Self::Miss,
        }
    }
}

impl Cluster {
    /// Returns gossip about a few random nodes and about all unreachable ones, so that reports of
    /// failures spread fast.
    ///
    /// Source: `cluster.c`, `clusterSendPing`.
    pub(super) fn gossip(&mut self) -> Gossip {
        let entries = &mut self.spare_gossip;
        entries.clear();
        draw_sample(&mut self.random, &self.others, entries);
        let suspects = self.others.iter().filter(|node| node.is_suspected() && !node.is_stranger());
        entries.extend(suspects.take(self.pfail_nodes).map(entry));
        if entries.len() <= Gossip::new().inline_size() {
            Gossip::from(entries.as_slice())
        } else {
            // A clone has the exact capacity. Collecting would round it up to a power of two.
            Gossip::from_vec(entries.clone())
        }
    }

    /// Any node, each equally likely; none when chance picks this one. Source: `dict.c`,
    /// `dictGetRandomKey`, over a table that has this node too.
    #[inline(always)]
    pub(super) fn any_node(&mut self) -> Option<&Node> {
        let place = any_place(&mut self.random, &self.others);
        self.others.at(place)
    }
}

/// Draws in batches, so that the processor loads several nodes from memory at once.
fn draw_sample(random: &mut Random, others: &Others, sample: &mut Vec<GossipEntry>) {
    let mut budget = Budget::new(others.len());
    let mut places = [0; TRIES_AT_ONCE];
    while budget.certain_draws() > 0 {
        let batch = &mut places[..budget.certain_draws().min(TRIES_AT_ONCE)];
        batch.fill_with(|| any_place(random, others));
        batch.iter().for_each(|&place| others.preload_at(place));
        for &place in &*batch {
            let draw = Draw::at(place, others, sample);
            budget.spend(draw);
            if let Draw::Entry(node) = draw {
                sample.push(entry(node));
            }
        }
    }
}

#[inline(always)]
fn any_place(random: &mut Random, others: &Others) -> usize {
    random.below(others.len() as u64 + 1) as usize
}

fn entry(node: &Node) -> GossipEntry {
    GossipEntry {
        name: node.name,
        address: node.address,
        flags: node.flags,
        pong_received_s: u32::try_from(node.heard.pong_received_ms / 1000).unwrap_or_default(),
    }
}
