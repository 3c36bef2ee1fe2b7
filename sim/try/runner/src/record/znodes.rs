//! The nodes that the sessions have on ZooKeeper.
//!
//! A client can have two nodes in one queue after a reconnect. To delete one of them is no release.

use std::collections::BTreeMap;

use fencepost_core::message::Message;
use fencepost_core::note::{Name, Note};
use fencepost_zookeeper::model::protocol::{Answer, Packet};

#[derive(Default)]
pub struct Znodes(BTreeMap<Name, u64>);

impl Znodes {
    /// Returns the session that has lost its last node in this queue.
    pub fn follow(&mut self, note: &Note, lock: &Name) -> Option<u64> {
        if let Note::ZnodeCreated { path, session, .. } = note {
            self.0.insert(path.clone(), session.0);
        }
        let Note::ZnodeDeleted { path, .. } = note else { return None };
        self.0
            .remove(path)
            .filter(|it| queue(path) == Some(lock.as_bytes()) && !self.has_sibling(path, *it))
    }

    /// Whether a node is the first of its queue. Source: ZooKeeper's guide, "Sequence Nodes": a name ends with ten digits.
    pub fn is_first(&self, node: &Name) -> bool {
        self.first_of(queue(node)).is_some_and(|it| it.0 == node)
    }

    fn first_of(&self, parent: Option<&[u8]>) -> Option<(&Name, &u64)> {
        let children = self.0.iter().filter(|it| queue(it.0) == parent);
        children.min_by_key(|it| it.0.as_bytes().last_chunk::<10>())
    }

    /// Returns the session behind the node that a request names. A queue stands for its first node, whoever has created it.
    pub fn awaited(&self, is_named: impl Fn(&Name) -> bool) -> Option<u64> {
        // A request for a node also names each parent, and those come first.
        let (node, session) = self.0.iter().rfind(|it| is_named(it.0))?;
        Some(*self.first_of(Some(node.as_bytes())).map_or(session, |it| it.1))
    }

    /// Returns the queue that a reply lists, if this session has its first node.
    pub fn granted_by(&self, reply: &Message, session: u64) -> Option<Name> {
        let Message::ZooKeeper(packet) = reply else { return None };
        let Packet::Reply { result: Ok(Answer::Children { names, .. }), .. } = &**packet else {
            return None;
        };
        let is_listed =
            |node: &Name| names.iter().any(|it| node.as_bytes().ends_with(it.as_bytes()));
        let mut own = self.0.iter().filter(|it| *it.1 == session).map(|it| it.0);
        let first = own.find(|it| is_listed(it) && self.is_first(it))?;
        Some(Name::from(bytes::Bytes::copy_from_slice(queue(first)?)))
    }

    /// Whether a session has another node in the queue of this one.
    pub fn has_sibling(&self, node: &Name, session: u64) -> bool {
        self.0.iter().any(|(it, owner)| *owner == session && it != node && queue(it) == queue(node))
    }
}

fn queue(node: &Name) -> Option<&[u8]> {
    node.as_bytes().rsplitn(2, |it| *it == b'/').nth(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_a_node_decides_its_place() {
        let names = ["/q/b-0000000001", "/q/a-0000000002", "/r/a-0000000000"].map(Name::from);
        let nodes = Znodes(names.iter().map(|it| (it.clone(), 1)).collect());
        assert_eq!(names.map(|it| nodes.is_first(&it)), [true, false, true]);
    }

    #[test]
    fn a_waiter_waits_for_the_node_that_it_watches_or_for_the_first_one() {
        let all = [("/q", 1), ("/q/b-0000000001", 2), ("/q/a-0000000002", 3)];
        let nodes = Znodes(all.map(|(path, session)| (Name::from(path), session)).into());
        for (path, session) in [("/q", 2), ("/q/a-0000000002", 3)] {
            let is_named = |it: &Name| path.as_bytes().starts_with(it.as_bytes());
            assert_eq!(nodes.awaited(is_named), Some(session), "{path}");
        }
    }

    #[test]
    fn only_a_node_of_the_same_session_in_the_same_queue_is_a_sibling() {
        for (other, owner, expected) in
            [("/q/2", 1, true), ("/q/2", 2, false), ("/r/2", 1, false), ("/q", 1, false)]
        {
            let nodes = Znodes([(Name::from("/q/1"), 1), (Name::from(other), owner)].into());
            assert_eq!(nodes.has_sibling(&Name::from("/q/1"), 1), expected, "{other} of {owner}");
        }
    }
}
