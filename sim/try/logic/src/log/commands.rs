//! The commands that copies send to servers which keep no order between connections.

use std::collections::BTreeSet;

use fencepost_core::machine::{ConnectionId, NodeId};
use fencepost_world::SimTime;
use fencepost_world::history::MessageId;

#[derive(Clone, Debug)]
pub struct LockCommand {
    pub id: MessageId,
    pub at: SimTime,
    /// The copy's node and the server's.
    pub link: (NodeId, NodeId),
    pub connection: ConnectionId,
    /// A hash of its name, and of its key or script.
    pub sort: u64,
    pub names_lock: bool,
    /// Hashes of the owners that it would free if it is a release, and of those that it stands for if it asks for the lock.
    pub frees: Vec<u64>,
    pub owners: Vec<u64>,
}

impl LockCommand {
    pub fn would_free(&self, asks: &Self) -> bool {
        self.frees.iter().any(|it| asks.owners.contains(it))
    }
}

#[derive(Clone, Debug, Default)]
pub struct LockCommands {
    /// In the order of their ids.
    pub all: Vec<LockCommand>,
    /// The sorts at which a server has granted the lock, and those at which it has freed it.
    pub granting: BTreeSet<u64>,
    pub freeing: BTreeSet<u64>,
}

impl LockCommands {
    pub fn get(&self, id: MessageId) -> Option<&LockCommand> {
        self.all.get(self.all.binary_search_by_key(&id, |it| it.id).ok()?)
    }

    pub fn asks(&self, command: &LockCommand) -> bool {
        self.granting.contains(&command.sort)
    }

    pub fn releases(&self, command: &LockCommand) -> bool {
        self.freeing.contains(&command.sort)
    }
}
