//! Finds the server that a fault names as [`MASTER`](fencepost_faults::MASTER).

use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_core::note::{Name, Note};
use fencepost_core::wire::postgresql::STANDBY_PROMOTED;

use super::history::{History, Record};
use super::owners;
use super::role::Role;

/// Returns the server that granted a lock last, or the one that has replaced it since. `first` has the
/// lock when the run begins.
pub fn master(history: &History, first: NodeId) -> NodeId {
    let first = last_writer(history).unwrap_or(first);
    let place = |node: NodeId| usize::from(node.0);
    // A cluster has several masters. Only a replica of the lock's master can replace it.
    let mut shards: Vec<usize> = (0..history.nodes.len()).collect();
    let (mut master, mut locks) = (first, Vec::<&Name>::new());
    for (_, record, note) in history.notes() {
        let node = record.node;
        let has_lock = match note {
            Note::Acquiring { lock, .. } if !locks.contains(&lock) => {
                locks.push(lock);
                false
            }
            Note::ReplicaOf { master } | Note::Synced { master, .. } => {
                if let Some(shard) = shards.get(place(*master)) {
                    shards[place(node)] = *shard;
                }
                false
            }
            Note::Promoted => shards[place(node)] == shards[place(master)],
            // A replica notes the keys that it copies, and a server those that it loads.
            Note::KeySet { key, .. } | Note::MemberSet { key, .. } => {
                locks.contains(&key) && is_asked_by_client(history, record)
            }
            // Without a lock, the master is the server of the stock.
            Note::StockWritten { .. } => locks.is_empty() && history.redis_stock().is_some(),
            Note::Granted { .. } | Note::Event { event: "leader-elected", .. } => true,
            Note::PostgreSql { event, .. } | Note::Event { event, .. } => {
                *event == STANDBY_PROMOTED
            }
            note => owners::has_new_leader(note),
        };
        if has_lock {
            master = node;
        }
    }
    master
}

/// Returns the Redis that has last replicated a write of a user's own sale. In a cluster, nothing else tells its shard.
fn last_writer(history: &History) -> Option<NodeId> {
    let messages = if history.is_own_sale() { history.messages() } else { &[] };
    let mut streams = messages.iter().filter(|it| matches!(it.message, Message::RedisStream(_)));
    let is_of_user = |record: &Record| {
        let sender = history.brought_by(record).map(|it| history.message(it).from);
        matches!(sender.and_then(|it| history.role(it)), Some(Role::Client | Role::Other))
    };
    streams.rfind(|it| history.record(it.sent).is_some_and(is_of_user)).map(|it| it.from)
}

pub fn is_asked_by_client(history: &History, record: &Record) -> bool {
    let sender = history.brought_by(record).map(|message| history.message(message).from);
    sender.and_then(|sender| history.role(sender)) == Some(Role::Client)
}
