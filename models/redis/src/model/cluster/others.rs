//! The table of the other nodes, with a summary of it.
//!
//! Ten times a second a node asks the same about all others. Most of the time nothing has changed that the answer depends
//! on. So the time for that must not grow with the nodes.

use std::hint::black_box;

use super::node::{Heard, Node};
use super::{Flags, NodeName};
use crate::lean::Order as _;

/// The other nodes, in the order of their names.
#[derive(Debug)]
pub(super) struct Others {
    nodes: Vec<Node>,
    /// The place at which each [`group`] of names begins. Names are spread evenly, so a search reads about one node.
    firsts: [u16; 1 << GROUP_BITS],
    /// When each was heard of last; [`UNKNOWN`] once that may have changed. Beside the nodes, so that a look at all of
    /// them touches little memory.
    heard_ms: Vec<i64>,
    /// No time in `heard_ms` is before this one.
    earliest_ms: i64,
    /// `None` once a node may have changed.
    summary: Option<Summary>,
}

const GROUP_BITS: u32 = 8;

/// Names that begin with the same bits are a group.
const fn group(name: NodeName) -> usize {
    (name.start() >> (u32::BITS - GROUP_BITS)) as usize
}

/// Before all times.
const UNKNOWN: i64 = i64::MIN;

/// Facts about all other nodes for the cron. They do not depend on [`Heard`].
#[derive(Clone, Debug, Default)]
pub(super) struct Summary {
    /// How many nodes this one has not reached.
    pub(super) pfail_nodes: usize,
    /// Whether a node has no connection, or has not told its name yet.
    pub(super) has_unlinked: bool,
    /// The masters that have had replicas, and have none that works among these nodes.
    pub(super) orphans: Vec<NodeName>,
}

impl Default for Others {
    fn default() -> Self {
        Self {
            nodes: Vec::new(),
            firsts: [0; _],
            heard_ms: Vec::new(),
            earliest_ms: UNKNOWN,
            summary: None,
        }
    }
}

impl Others {
    pub(super) const fn len(&self) -> usize {
        self.nodes.len()
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    pub(super) fn names(&self) -> Vec<NodeName> {
        self.nodes.iter().map(|node| node.name).collect()
    }

    pub(super) fn iter(&self) -> std::slice::Iter<'_, Node> {
        self.nodes.iter()
    }

    pub(super) fn iter_mut(&mut self) -> std::slice::IterMut<'_, Node> {
        self.forget_derived();
        self.heard_ms.fill(UNKNOWN);
        self.nodes.iter_mut()
    }

    fn forget_derived(&mut self) {
        self.summary = None;
        self.earliest_ms = UNKNOWN;
    }

    #[inline]
    pub(super) fn place_of(&self, name: NodeName) -> Option<usize> {
        let mut place = usize::from(self.firsts[group(name)]);
        loop {
            let other = self.nodes.get(place)?.name;
            if other == name {
                return Some(place);
            }
            if other.start() > name.start() {
                return None;
            }
            place += 1;
        }
    }

    /// Reads a node that is needed soon. The tables of a large cluster do not fit into the processor's cache, and several
    /// such reads in a row wait for memory only once.
    #[inline]
    pub(super) fn preload_at(&self, place: usize) {
        if let Some(node) = self.at(place) {
            black_box(node.name.start());
        }
    }

    #[inline]
    pub(super) fn preload(&self, name: NodeName) {
        self.preload_at(self.firsts[group(name)].into());
    }

    /// Like [`Others::preload`], with the node's claim to slots.
    #[inline]
    pub(super) fn preload_claim(&self, name: NodeName) {
        if let Some(node) = self.at(self.firsts[group(name)].into()) {
            black_box((node.name.start(), node.config_epoch));
        }
    }

    /// Returns whether this node has a connection to another. The summary nearly always knows it.
    #[inline]
    pub(super) fn is_linked(&self, node: &Node) -> bool {
        let are_all = self.summary.as_ref().is_some_and(|summary| !summary.has_unlinked);
        are_all && node.address.is_some() || node.link.is_some()
    }

    pub(super) fn at(&self, place: usize) -> Option<&Node> {
        self.nodes.get(place)
    }

    #[inline]
    pub(super) fn get(&self, name: NodeName) -> Option<&Node> {
        self.at(self.place_of(name)?)
    }

    pub(super) fn get_mut(&mut self, name: NodeName) -> Option<&mut Node> {
        let place = self.place_of(name)?;
        self.forget_derived();
        self.heard_ms[place] = UNKNOWN;
        self.nodes.get_mut(place)
    }

    /// Changes what was heard of the node at a place.
    #[inline]
    pub(super) fn hear_at<T>(
        &mut self,
        place: usize,
        change: impl FnOnce(&mut Heard) -> T,
    ) -> Option<T> {
        let heard = &mut self.nodes.get_mut(place)?.heard;
        let result = change(heard);
        self.heard_ms[place] = heard.last_ms();
        self.earliest_ms = self.earliest_ms.min(heard.last_ms());
        Some(result)
    }

    #[inline]
    pub(super) fn hear<T>(
        &mut self,
        name: NodeName,
        change: impl FnOnce(&mut Heard) -> T,
    ) -> Option<T> {
        self.hear_at(self.place_of(name)?, change)
    }

    pub(super) fn reserve(&mut self, nodes: usize) {
        self.nodes.reserve(nodes);
    }

    /// Adds a node, or replaces the one with its name.
    pub(super) fn insert(&mut self, node: Node) {
        self.remove(node.name);
        self.forget_derived();
        let place = self.nodes.partition_point(|other| other.name < node.name);
        // A search that begins too early still finds its node.
        self.firsts[group(node.name) + 1..].iter_mut().for_each(|it| *it = it.saturating_add(1));
        self.heard_ms.insert(place, UNKNOWN);
        self.nodes.insert(place, node);
    }

    pub(super) fn remove(&mut self, name: NodeName) -> Option<Node> {
        let place = self.place_of(name)?;
        self.forget_derived();
        self.firsts[group(name) + 1..].iter_mut().for_each(|it| *it = it.saturating_sub(1));
        self.heard_ms.remove(place);
        Some(self.nodes.remove(place))
    }

    /// Appends the nodes that were heard of last before a moment.
    #[inline]
    pub(super) fn list_silent_since(&mut self, moment_ms: i64, silent: &mut Vec<NodeName>) {
        if self.earliest_ms >= moment_ms {
            return;
        }
        self.earliest_ms = i64::MAX;
        for (heard_ms, node) in self.heard_ms.iter_mut().zip(&self.nodes) {
            if *heard_ms < moment_ms {
                *heard_ms = node.heard.last_ms();
                if *heard_ms < moment_ms {
                    silent.push(node.name);
                }
            }
            self.earliest_ms = self.earliest_ms.min(*heard_ms);
        }
    }

    #[inline]
    pub(super) fn summary(&mut self) -> &Summary {
        self.summary.get_or_insert_with(|| Summary::of(&self.nodes))
    }
}

impl Summary {
    fn of(nodes: &[Node]) -> Self {
        let reachable = || nodes.iter().filter(|node| node.address.is_some());
        let working = nodes.iter().filter(|node| !node.has_failed());
        let mut with_replicas: Vec<NodeName> = working.filter_map(|node| node.master).collect();
        with_replicas.order();
        let is_orphan = |node: &&Node| {
            node.is_working_master()
                && node.flags.any_of(Flags::MIGRATE_TO)
                && !node.slots.is_empty()
                && with_replicas.binary_search(&node.name).is_err()
        };
        Self {
            pfail_nodes: reachable().filter(|node| node.flags.any_of(Flags::PFAIL)).count(),
            has_unlinked: reachable().any(|node| node.is_in_handshake() || node.link.is_none()),
            orphans: nodes.iter().filter(is_orphan).map(|node| node.name).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::machine::NodeId;

    impl Others {
        fn silent_since(&mut self, moment_ms: i64) -> Vec<NodeName> {
            let mut silent = Vec::new();
            self.list_silent_since(moment_ms, &mut silent);
            silent
        }
    }

    fn node(number: u16, flags: Flags) -> Node {
        Node::new(NodeName::of(NodeId(number)), Some(NodeId(number)), flags, 0)
    }

    #[test]
    fn nodes_are_in_the_order_of_their_names() {
        let mut others = Others::default();
        (0..600).chain(0..9).for_each(|number| others.insert(node(number, Flags::MASTER)));
        others.remove(NodeName::of(NodeId(7)));
        assert!(others.names().is_sorted());
        assert_eq!(others.len(), 599);
        for number in 0..700 {
            let name = NodeName::of(NodeId(number));
            let found = others.get(name).map(|node| node.name);
            assert_eq!(found, (number != 7 && number < 600).then_some(name));
        }
    }

    #[test]
    fn a_node_is_silent_until_something_is_heard_of_it() {
        let mut others = Others::default();
        (0..3).for_each(|number| others.insert(node(number, Flags::MASTER)));
        let one = NodeName::of(NodeId(1));
        assert_eq!(others.silent_since(5), others.names());
        others.hear(one, |heard| heard.pong_received_ms = 5);
        assert!(!others.silent_since(5).contains(&one));
        assert!(others.silent_since(6).contains(&one));
        others.iter_mut().for_each(|node| node.heard.pong_received_ms = 5);
        assert_eq!(others.silent_since(5), []);
        others.hear(one, |heard| heard.ping_sent_ms = 4);
        assert!(others.silent_since(5).contains(&one), "it has not answered since");
    }

    #[test]
    fn the_summary_follows_each_change_of_a_node() {
        let mut others = Others::default();
        others.insert(node(1, Flags::MASTER.with(Flags::PFAIL)));
        others.insert(node(2, Flags::MASTER));
        assert_eq!(others.summary().pfail_nodes, 1);
        others.get_mut(NodeName::of(NodeId(2))).expect("known").flags.set(Flags::PFAIL);
        assert_eq!(others.summary().pfail_nodes, 2);
        others.iter_mut().for_each(|node| node.flags.clear(Flags::PFAIL));
        assert_eq!(others.summary().pfail_nodes, 0);
        others.insert(node(1, Flags::PFAIL));
        assert_eq!(others.summary().pfail_nodes, 1);
        others.remove(NodeName::of(NodeId(1)));
        assert_eq!(others.summary().pfail_nodes, 0);
    }
}
