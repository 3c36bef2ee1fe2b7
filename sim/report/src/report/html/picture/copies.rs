//! Follows the copy of the queue on each ZooKeeper server. Only a leader notes changes, so the messages tell what a follower has.

use fencepost_models::lean::VecMap;
use fencepost_models::machine::NodeId;
use fencepost_models::message::Message;
use fencepost_models::note::{Name, Note};
use fencepost_models::zookeeper::protocol::{Packet, Quorum, Zxid};
use fencepost_world::owners::zookeeper::last_transaction;
use fencepost_world::owners::{Asker, Owners};

/// A znode in the queue of a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// `None` if the lock is a single znode.
    pub number: Option<u64>,
    pub client: Option<NodeId>,
}

/// The last transaction in the log of each server.
#[derive(Default)]
pub struct Copies(VecMap<NodeId, Zxid>);

impl Copies {
    pub fn receive(&mut self, server: NodeId, message: &Message) {
        let Message::ZooKeeper(packet) = message else { return };
        let Packet::Quorum(packet) = &**packet else { return };
        match packet {
            Quorum::Proposal(proposal) => self.extend(server, proposal.zxid),
            Quorum::Snap { tree } => _ = self.0.insert(server, tree.0.last_zxid()),
            Quorum::Trunc { zxid } => _ = self.0.insert(server, *zxid),
            _ => {}
        }
    }

    pub fn enter(&mut self, server: NodeId, note: &Note) {
        match note {
            Note::ZnodeCreated { zxid, .. } | Note::ZnodeDeleted { zxid, .. } => {
                self.extend(server, *zxid)
            }
            Note::ZooKeeper { event: "looking", detail } => {
                self.0.insert(server, last_transaction(detail).unwrap_or_default());
            }
            _ => {}
        }
    }

    fn extend(&mut self, server: NodeId, zxid: Zxid) {
        let last = self.0.entry(server).or_default();
        *last = zxid.max(*last);
    }

    /// Returns the agreed znodes that a server has. `None` if it is no ZooKeeper server.
    pub fn queue(&self, owners: &Owners<'_>, server: NodeId, lock: &Name) -> Option<Vec<Entry>> {
        let queues = owners.queues();
        let entry = |(number, session)| Entry {
            number: (!queues.is_single(lock)).then_some(number),
            client: owners.client(Asker::Session(session)),
        };
        Some(queues.until(lock.as_bytes(), *self.0.get(&server)?).into_iter().map(entry).collect())
    }
}
