//! Finds the server that a fault names as [`MASTER`](fencepost_faults::MASTER).

use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_core::note::{Name, Note};
use fencepost_core::wire::postgresql::STANDBY_PROMOTED;

use super::history::{Envelope, History, Record, RecordId};
use super::owners;
use super::role::Role;
use super::sale::events::{COMMAND_SENT, of_message};

/// Returns the server that granted a lock last, or the one that has replaced it since. `first` has the
/// lock when the run begins. `event` is the node and the cause of the event at which the fault begins.
pub fn master(
    history: &History,
    first: NodeId,
    event: Option<(NodeId, Option<RecordId>)>,
) -> NodeId {
    let first = asked_at(history, event).or_else(|| last_writer(history)).unwrap_or(first);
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

/// Returns the server of the last command that a client of a user's own sale had sent at one of its events.
fn asked_at(history: &History, event: Option<(NodeId, Option<RecordId>)>) -> Option<NodeId> {
    let (client, cause) = event.filter(|_| history.is_own_sale())?;
    let is_earlier = |it: &Envelope| history.record(it.sent).is_some_and(|it| it.cause <= cause);
    let is_it =
        |it: &&Envelope| is_earlier(it) && of_message(history, it) == Some((client, COMMAND_SENT));
    history.messages().iter().rfind(is_it).map(|it| it.to)
}

/// Returns the Redis that has last replicated a write of a user's own sale. It tells the shard of a fault without a command.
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
