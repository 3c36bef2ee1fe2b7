//! The lanes of the diagram, from the top: clients, servers, the store, other nodes.

use fencepost_models::machine::NodeId;
use serde::Serialize;

use crate::report::roles::Roles;
use crate::world::history::History;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Lane {
    pub node: NodeId,
    pub part: Role,
    /// The number by which the lanes of servers name this client, or 0 for other nodes.
    pub number: usize,
}

/// The part that a node has in the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// A client of the lock.
    Client,
    /// A server that has the lock.
    Server,
    /// The store that the lock protects.
    Store,
    /// Sentinels, the orders' own store, the background load, an operator.
    Other,
}

/// Returns the lanes of a run.
pub fn lanes(history: &History, roles: &Roles) -> Vec<Lane> {
    let clients = roles.clients.iter().zip(1..).map(|(node, number)| (*node, Role::Client, number));
    let servers = roles.servers.iter().map(|node| (*node, Role::Server, 0));
    let store = roles.store.iter().map(|node| (*node, Role::Store, 0));
    let known: Vec<_> = clients.chain(servers).chain(store).collect();
    let all = (0..).map(NodeId).take(history.nodes.len());
    let others = all.filter(|node| !known.iter().any(|(known, ..)| known == node));
    let others: Vec<_> = others.map(|node| (node, Role::Other, 0)).collect();
    let lane = |(node, part, number)| Lane { node, part, number };
    known.into_iter().chain(others).map(lane).collect()
}
