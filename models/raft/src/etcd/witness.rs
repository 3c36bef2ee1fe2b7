//! Writes the notes for the judge. It has no effect on the servers.
//!
//! The judge knows a client by the message that caused a note. But one server gets a request, and the leader
//! applies it first. So all servers share one witness, which remembers the requests.

use fencepost_core::lean::VecMap;
use fencepost_core::machine::{Context, InputId, NodeId};
use fencepost_core::note::{Freed, Name, Note};
use fencepost_core::shop::{Orders, ShopRequest};

use super::protocol::{Change, KeyValue, Reply};
use super::store::Store;

#[derive(Default)]
pub struct Witness {
    /// The requests that no server has applied yet.
    requests: VecMap<u64, Asked>,
    /// The input that asked for each key in the queue, by its create revision.
    keys: VecMap<u64, Option<InputId>>,
    /// The inputs after which no key with a lower create revision was left.
    turns: Vec<(u64, Option<InputId>)>,
}

#[derive(Clone, Copy)]
pub struct Asked {
    pub client: NodeId,
    pub input: Option<InputId>,
    pub shop: Option<ShopRequest>,
}

/// A change that a server has just applied.
pub struct Applied<'a> {
    pub id: u64,
    pub reply: &'a Reply,
    pub stock_before: u64,
}

impl Witness {
    pub fn ask(&mut self, id: u64, asked: Asked) {
        self.requests.insert(id, asked);
    }

    /// A single server with a new disk gives the same revisions out again.
    pub fn forget_revisions(&mut self) {
        self.keys.clear();
        self.turns.clear();
    }

    /// Returns the input of a server at which it was the turn of the key with this create revision. A client
    /// can learn of its turn much later, and from a server that lags.
    pub fn turn(&self, created: u64) -> Option<InputId> {
        self.turns.get(self.turns.partition_point(|(first, _)| *first < created))?.1
    }

    /// Notes an order, if this is the first server to apply it. Returns the client's request in that case.
    pub fn see(
        &mut self,
        applied: &Applied<'_>,
        (store, orders): (&Store, Orders),
        context: &mut Context<'_>,
    ) -> Option<Asked> {
        let first = store.leased.first().map_or(store.revision, |key| key.created);
        if self.turns.last().is_none_or(|(last, _)| *last < first) {
            self.turns.push((first, context.input));
        }
        let asked = self.requests.remove(&applied.id)?;
        if let Some(key) = store.leased.last() {
            self.keys.entry(key.created).or_insert(asked.input);
        }
        if let (Some(ShopRequest::Write { order, stock, token }), Reply::Done(outcome)) =
            (asked.shop, applied.reply)
        {
            let (from, before, after) = (asked.client, applied.stock_before, stock);
            let note = match orders {
                _ if !outcome.succeeded => {
                    Note::Fenced { from, write: true, token, mark: outcome.revision }
                }
                Orders::WithStock => Note::WriteTaken { from, order, before, after, token },
                _ => Note::StockWritten { from, order, before, after, token },
            };
            note_because(asked.input, note, context);
        }
        Some(asked)
    }

    pub fn grant(&self, key: &KeyValue, context: &mut Context<'_>) {
        let (lock, owner) = names(key);
        let note = Note::Granted { lock, owner, shared: false, until_ms: None };
        note_because(self.keys.get(&key.created).copied().flatten(), note, context);
    }
}

/// Notes that a change has deleted the holder's key.
pub fn free(key: &KeyValue, change: &Change, by: Option<Asked>, context: &mut Context<'_>) {
    let (lock, owner) = names(key);
    let note = match change {
        Change::Revoke { .. } if by.is_none() => {
            Note::SessionEnded { lock, owner, reason: "its lease is revoked" }
        }
        _ => Note::Freed { lock, owner, cause: Freed::Released },
    };
    note_because(by.and_then(|by| by.input), note, context);
}

/// Returns the names of the lock and of its owner.
fn names(key: &KeyValue) -> (Name, Name) {
    let lock = key.key.rsplit_once('/').map_or("", |(lock, _)| lock);
    (lock.into(), format!("revision {}", key.created).as_str().into())
}

pub fn note_because(input: Option<InputId>, note: Note, context: &mut Context<'_>) {
    let now = context.input;
    context.because(input);
    context.note(note);
    context.because(now);
}
