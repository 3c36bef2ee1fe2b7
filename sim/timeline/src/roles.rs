//! Finds the roles of a run's nodes: the clients of the lock, its servers, and the store. The
//! orders' own store, the background load, the operator and Sentinels have no lane.

use std::collections::BTreeSet;

use fencepost_core::lean::VecSet;
use fencepost_core::machine::NodeId;
use fencepost_core::note::{Name, Note};

use super::describe::product;
use crate::world::Role;
use crate::world::history::History;

/// The nodes by their roles. The world sets the roles, or else the nodes' notes show them.
#[derive(Clone, Debug, Default)]
pub struct Roles {
    /// The nodes that buy, or that write notes which only clients write. They are in the order of their ids.
    pub clients: Vec<NodeId>,
    /// The servers that have the lock: all nodes with no other role.
    pub servers: Vec<NodeId>,
    /// The Sentinels.
    pub watchers: VecSet<NodeId>,
    pub store: Option<NodeId>,
    /// The locks that clients have waited for. A key with such a name is the lock.
    pub locks: BTreeSet<Name>,
    /// The locks whose holder leads.
    pub elections: BTreeSet<Name>,
    /// Whether the clients are threads of the nodes' processes.
    pub has_threads: bool,
    /// Whether the clients run the user's own requests. They need the servers without having a lock.
    pub is_own_sale: bool,
}

impl Roles {
    /// Returns the place of a node in [`Roles::clients`]. A shop can have thousands.
    pub fn place_of_client(&self, node: NodeId) -> Option<usize> {
        self.clients.binary_search(&node).ok()
    }

    pub fn is_client(&self, node: NodeId) -> bool {
        self.place_of_client(node).is_some()
    }

    /// Finds the roles in a history.
    pub fn of(history: &History) -> Self {
        let (mut locks, mut elections, mut has_threads) = (BTreeSet::new(), BTreeSet::new(), false);
        for (.., note) in history.notes() {
            if let Note::Candidate { lock } = note {
                elections.insert(lock.clone());
            }
            if let Note::Acquiring { lock, .. } | Note::Acquired { lock, .. } = note {
                has_threads |= matches!(note, Note::Acquiring { thread: 1.., .. });
                if !locks.contains(lock) {
                    locks.insert(lock.clone());
                }
            }
        }
        let parts = parts(history);
        let with = |is_one: fn(Role) -> bool| {
            let nodes = (0..).map(NodeId).zip(&parts);
            nodes.filter(move |(_, role)| is_one(**role)).map(|(node, _)| node)
        };
        Self {
            clients: with(|role| role == Role::Client).collect(),
            servers: with(|role| matches!(role, Role::Server | Role::Replica)).collect(),
            watchers: with(|role| role == Role::Sentinel).collect(),
            store: with(|role| role == Role::Store).next(),
            locks,
            elections,
            has_threads,
            is_own_sale: history.is_own_sale(),
        }
    }
}

/// Returns the role of each node. It comes from the world, or else from the node's notes.
fn parts(history: &History) -> Vec<Role> {
    let nodes = (0..history.nodes.len() as u16).map(NodeId);
    if let Some(said) = nodes.map(|node| history.role(node)).collect() {
        return said;
    }
    let mut roles = vec![Role::Server; history.nodes.len()];
    for (_, record, note) in history.notes() {
        let role = match note {
            Note::Acquiring { .. }
            | Note::Acquired { .. }
            | Note::StockSeen { .. }
            | Note::OrderPlaced { .. }
            | Note::SoldOut { .. }
            | Note::JobDue { .. } => Role::Client,
            Note::StockInitial { .. } => Role::Store,
            note if product(note).is_some_and(|product| product.is_watchers(note)) => {
                Role::Sentinel
            }
            _ => continue,
        };
        roles[usize::from(record.node.0)] = role;
    }
    roles
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::judge::testing::{A, B, C, REDIS, STORE, TestRun};

    #[test]
    fn where_a_world_says_no_roles_notes_tell_who_plays_which_part() {
        let mut run = TestRun::new();
        run.stock(1).wait(A).note(C, Note::Sentinel { event: "+sdown", detail: String::new() });
        let said = Roles::of(&run.history);
        assert_eq!(
            (said.clients, said.servers, said.store),
            (vec![A, B, C], vec![REDIS], Some(STORE))
        );
        run.history.set_roles(Vec::new());
        let given = Roles::of(&run.history);
        assert_eq!(
            (given.clients, given.servers, given.store),
            (vec![A], vec![REDIS, B], Some(STORE))
        );
        assert_eq!(given.watchers, VecSet::from_iter([C]));
    }
}
