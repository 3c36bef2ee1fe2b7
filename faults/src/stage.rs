//! The nodes that faults can hit.

use std::time::Duration;

use crate::draw::Rush;
use crate::kind::{Aim, FaultKind};

/// The possible targets of faults, and the times that matter for them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stage {
    /// The store of the shop.
    pub store: String,
    /// The store of the orders, if it is a separate one.
    pub orders: Option<String>,
    /// The servers that keep the lock.
    pub servers: Vec<String>,
    /// The servers that watch the lock's servers: Sentinels.
    pub watchers: Vec<String>,
    /// The servers that accept a command for a failover.
    pub failover_targets: Vec<String>,
    /// The buyers, which are the clients of the lock.
    pub buyers: Vec<String>,
    /// The kinds of buyers' notes that a [`Trigger`](crate::Trigger) may wait for.
    pub buyer_events: Vec<&'static str>,
    /// The kinds of servers' notes that a [`Trigger`](crate::Trigger) may wait for.
    pub server_events: Vec<&'static str>,
    /// The length of the run.
    pub duration: Duration,
    /// The lock's time to live.
    pub ttl: Duration,
    /// Faults that begin at a fixed time begin at a multiple of this.
    pub grain: Duration,
    /// The sale, if many buyers end it early. Random faults then aim at it.
    pub rush: Option<Rush>,
}

/// A group of nodes that random faults can be limited to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FaultTargets {
    /// The processes that use the lock.
    Clients,
    /// The servers that keep the lock, and those that watch them.
    Servers,
}

impl FaultTargets {
    /// Returns the name that scenario files use.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Clients => "clients",
            Self::Servers => "servers",
        }
    }
}

impl Stage {
    /// Returns the nodes of a group.
    pub fn group(&self, on: FaultTargets) -> Vec<String> {
        match on {
            FaultTargets::Clients => self.buyers.clone(),
            FaultTargets::Servers => self.servers.iter().chain(&self.watchers).cloned().collect(),
        }
    }

    /// Returns the kinds of faults that can hit a group.
    pub fn kinds_on(&self, on: FaultTargets) -> Vec<FaultKind> {
        let has_target = |kind: &FaultKind| !self.members(on, kind.row().aim).is_empty();
        FaultKind::list().iter().copied().filter(has_target).collect()
    }

    /// The nodes of a group that a fault with this aim can be about.
    pub(crate) fn members(&self, on: FaultTargets, aim: Aim) -> Vec<String> {
        let mut members = self.group(on);
        match aim {
            Aim::Process(_) => {}
            // Either all members have a peer, or there is a single server and no buyer.
            Aim::Between | Aim::FromTo | Aim::Message => {
                if members.first().is_some_and(|node| self.peers(node).is_empty()) {
                    members.clear();
                }
            }
            // A wrong clock is never drawn for a watcher.
            Aim::Clock(_) => members.retain(|node| !self.watchers.contains(node)),
            // Buyers have nothing on disk.
            Aim::Disk(_) | Aim::Server(_) => members.retain(|_| on != FaultTargets::Clients),
            Aim::FailoverTarget(_) => members.retain(|node| self.failover_targets.contains(node)),
        }
        members
    }

    /// Returns the kinds of faults that have a target here and that a draw or a search has if the
    /// user names no kinds. See [`FaultKind::is_usual`].
    pub fn kinds(&self) -> Vec<FaultKind> {
        self.possible_kinds().filter(|kind| kind.is_usual()).collect()
    }

    /// The kinds of faults that have a target here.
    #[doc(hidden)]
    pub fn possible_kinds(&self) -> impl Iterator<Item = FaultKind> {
        let needs_failover = |kind: &FaultKind| matches!(kind.row().aim, Aim::FailoverTarget(_));
        let has_failover = !self.failover_targets.is_empty();
        FaultKind::list().iter().copied().filter(move |kind| has_failover || !needs_failover(kind))
    }

    fn stores(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.store).chain(&self.orders)
    }

    /// Every server: stores, those of the lock, and those that watch them.
    pub(crate) fn all_servers(&self) -> Vec<String> {
        self.stores().chain(&self.servers).chain(&self.watchers).cloned().collect()
    }

    /// Every node but one.
    pub(crate) fn others(&self, node: &str) -> Vec<String> {
        let everybody = self.all_servers().into_iter().chain(self.buyers.iter().cloned());
        everybody.filter(|name| name != node).collect()
    }

    /// Returns the peers of a node. A buyer talks to every server, and a store to the buyers. The lock's servers talk
    /// to the buyers and to each other.
    pub(crate) fn peers(&self, node: &str) -> Vec<String> {
        let is_store = |name: &str| self.stores().any(|store| store == name);
        let mut peers = self.others(node);
        if self.buyers.iter().any(|buyer| buyer == node) {
            peers.retain(|peer| !self.buyers.contains(peer));
        } else if is_store(node) {
            peers.retain(|peer| self.buyers.contains(peer));
        } else {
            peers.retain(|peer| !is_store(peer));
        }
        peers
    }
}

#[cfg(test)]
pub(crate) mod testing {
    use super::*;

    /// Two buyers at one Redis.
    pub(crate) fn stage() -> Stage {
        Stage {
            store: "store".to_owned(),
            orders: None,
            servers: vec!["redis".to_owned()],
            watchers: Vec::new(),
            failover_targets: vec!["redis".to_owned()],
            buyers: vec!["buyer-1".to_owned(), "buyer-2".to_owned()],
            buyer_events: vec!["acquired", "stock-seen", "releasing"],
            server_events: vec!["key-set"],
            duration: Duration::from_secs(60),
            ttl: Duration::from_secs(10),
            grain: Duration::from_millis(1),
            rush: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stores_talk_to_buyers_alone_and_lock_servers_to_no_store() {
        let stage = Stage {
            orders: Some("orders".to_owned()),
            servers: vec!["redis-1".to_owned(), "redis-2".to_owned()],
            ..testing::stage()
        };
        for store in ["store", "orders"] {
            assert_eq!(stage.peers(store), ["buyer-1", "buyer-2"]);
        }
        assert_eq!(stage.peers("redis-1"), ["redis-2", "buyer-1", "buyer-2"]);
        assert_eq!(stage.peers("buyer-1"), ["store", "orders", "redis-1", "redis-2"]);
    }
}
