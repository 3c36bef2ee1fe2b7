//! Follows which master has replaced which. Of two masters with the same data, the one that was promoted last counts.
//!
//! A promotion can come to nothing: its Sentinel fails before it has told the others, or another one has a higher epoch.

use std::collections::BTreeSet;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;

use super::machines::Rank;
use crate::world::Role;
use crate::world::history::{History, RecordId};

#[derive(Clone, Copy)]
pub struct Promotion {
    /// The heir's own note, or that of the Sentinel if the heir was a master already.
    pub record: RecordId,
    pub heir: NodeId,
    /// The master until then. A replica of a cluster has no known one before its first copy.
    pub predecessor: Option<NodeId>,
    /// Whether the heir is going to follow a master that is older than itself.
    pub is_undone: bool,
    pub was_master: bool,
}

pub struct Succession {
    pub promotions: Vec<Promotion>,
    /// The first master of the shard of each replica. `None` if all servers have the same data.
    shards: Option<VecMap<NodeId, NodeId>>,
    undone: BTreeSet<RecordId>,
    choices: VecMap<RecordId, NodeId>,
}

/// Returns the failovers whose heir was a master already, by the record at which their Sentinel sees the heir in that role.
///
/// The Sentinels list an old master as a replica before they have made it one. It does not change, so it has no note.
pub fn chosen_again(history: &History) -> VecMap<RecordId, NodeId> {
    let (mut tried, mut changed, mut choices) = (VecMap::new(), VecMap::new(), VecMap::new());
    for (id, record, note) in history.notes() {
        match note {
            Note::Promoted => _ = changed.insert(record.node, (id, Rank::Master)),
            Note::ReplicaOf { .. } => _ = changed.insert(record.node, (id, Rank::Replica)),
            Note::Sentinel { event: "+try-failover", .. } => _ = tried.insert(record.node, id),
            // The heir's reply to `INFO` causes this event.
            Note::Sentinel { event: "+promoted-slave", .. } => {
                let was_master = |heir: &NodeId| match changed.get(heir) {
                    Some((at, rank)) => *rank == Rank::Master && Some(at) < tried.get(&record.node),
                    None => history.role(*heir) == Some(Role::Server),
                };
                let heir = history.brought_by(record).map(|it| history.message(it).from);
                if let Some(heir) = heir.filter(was_master) {
                    choices.insert(id, heir);
                }
            }
            _ => {}
        }
    }
    choices
}

pub fn choice_in_words(sentinel: &str, heir: &str) -> String {
    format!(
        "{sentinel} chooses {heir} as the new master. It is a master already, and keeps its own data"
    )
}

/// Returns the promotions of a whole run that come to nothing.
fn undone(
    history: &History,
    ranks: &VecMap<NodeId, Rank>,
    choices: &VecMap<RecordId, NodeId>,
) -> BTreeSet<RecordId> {
    let masters = ranks.iter().filter(|it| *it.1 == Rank::Master);
    let mut since = VecMap::from_iter(masters.map(|it| (*it.0, RecordId(0))));
    let mut undone = BTreeSet::new();
    for (id, record, note) in history.notes().take_while(|_| !ranks.is_empty()) {
        match note {
            Note::Promoted => _ = since.insert(record.node, id),
            Note::ReplicaOf { master } => {
                let own = since.remove(&record.node);
                undone.extend(own.filter(|own| since.get(master).is_some_and(|it| it < own)));
            }
            _ => _ = choices.get(&id).map(|heir| since.insert(*heir, id)),
        }
    }
    undone
}

impl Succession {
    pub fn new(history: &History, ranks: &VecMap<NodeId, Rank>) -> Self {
        let masters = ranks.values().filter(|it| **it == Rank::Master).count();
        let shards = (masters > 1).then(VecMap::new);
        let choices = chosen_again(history);
        Self { promotions: Vec::new(), shards, undone: undone(history, ranks, &choices), choices }
    }

    /// Returns the master that a Sentinel chooses again at a record.
    pub fn chosen_at(&self, record: RecordId) -> Option<NodeId> {
        self.choices.get(&record).copied()
    }

    /// `ranks` are those before the note.
    pub fn enter(&mut self, id: RecordId, node: NodeId, note: &Note, ranks: &VecMap<NodeId, Rank>) {
        if let Note::ReplicaOf { master } | Note::Synced { master, .. } = note
            && let Some(shards) = &mut self.shards
        {
            let shard = shards.get(master).copied().unwrap_or(*master);
            shards.insert(node, shard);
        }
        let promoted = (Rank::after(note) == Some(Rank::Master)).then_some(node);
        if let Some(heir) = promoted.or(self.chosen_at(id)) {
            let predecessor = self.newest_rival(heir, ranks);
            let is_undone = self.undone.contains(&id);
            let was_master = promoted.is_none();
            self.promotions.push(Promotion {
                record: id,
                heir,
                predecessor,
                is_undone,
                was_master,
            });
        }
    }

    pub const fn has_shards(&self) -> bool {
        self.shards.is_some()
    }

    pub fn share_data(&self, one: NodeId, other: NodeId) -> bool {
        self.shards.as_ref().is_none_or(|shards| {
            shards.get(&one).unwrap_or(&one) == shards.get(&other).unwrap_or(&other)
        })
    }

    /// Whether a master has a successor, and does not know it.
    pub fn is_replaced(&self, node: NodeId, ranks: &VecMap<NodeId, Rank>) -> bool {
        !self.promotions.is_empty()
            && ranks.get(&node) == Some(&Rank::Master)
            && self.newest_rival(node, ranks).is_some_and(|it| self.since(node) < self.since(it))
    }

    /// Whether the last promotion of a server comes to nothing.
    pub fn is_undone(&self, node: NodeId) -> bool {
        self.since(node).is_some_and(|it| self.undone.contains(&it))
    }

    /// Returns the other master of a server's data that was promoted last, and for good.
    fn newest_rival(&self, node: NodeId, ranks: &VecMap<NodeId, Rank>) -> Option<NodeId> {
        let masters = ranks.iter().filter(|it| *it.1 == Rank::Master).map(|it| *it.0);
        masters
            .filter(|it| *it != node && self.share_data(*it, node) && !self.is_undone(*it))
            .max_by_key(|it| self.since(*it))
    }

    fn since(&self, master: NodeId) -> Option<RecordId> {
        self.promotions.iter().rfind(|it| it.heir == master).map(|it| it.record)
    }
}
