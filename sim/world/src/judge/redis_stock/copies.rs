//! Follows the stock on each Redis server, and finds the one that counts.

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;

use crate::history::RecordId;

/// The last value that a server has had for the key.
#[derive(Clone, Copy)]
struct Key {
    stock: u64,
    noted: RecordId,
    /// The note since which the server lacks the key.
    lost: Option<RecordId>,
}

/// A server has had the key at one note, and lacks it at the next.
#[derive(Clone, Copy)]
pub struct LostKey {
    pub server: NodeId,
    pub had: RecordId,
    pub lost: RecordId,
}

#[derive(Default)]
pub struct Copies {
    keys: VecMap<NodeId, Key>,
    /// The masters that have had the key, the oldest first. An old master keeps its place when it restarts.
    masters: Vec<NodeId>,
}

impl Copies {
    pub fn enter(&mut self, id: RecordId, server: NodeId, stock: Option<u64>, is_master: bool) {
        match (stock, self.keys.get_mut(&server)) {
            (Some(stock), _) => _ = self.keys.insert(server, Key { stock, noted: id, lost: None }),
            (None, Some(key)) => _ = key.lost.get_or_insert(id),
            (None, None) => {}
        }
        if !is_master {
            self.masters.retain(|it| *it != server);
        } else if self.keys.contains_key(&server) && !self.masters.contains(&server) {
            self.masters.push(server);
        }
    }

    /// Returns the newest master. An older one will copy its data.
    pub fn master(&self) -> Option<NodeId> {
        self.masters.last().copied()
    }

    pub const fn has_one_master(&self) -> bool {
        self.masters.len() == 1
    }

    fn of_master(&self) -> Option<&Key> {
        self.keys.get(&self.master()?)
    }

    /// Returns the stock of that master. A missing key means sold out.
    pub fn on_offer(&self) -> u64 {
        self.of_master().filter(|it| it.lost.is_none()).map_or(0, |it| it.stock)
    }

    pub fn lacks_key(&self) -> bool {
        self.of_master().is_some_and(|it| it.lost.is_some())
    }

    /// Returns the first loss of the key, if the master lacks a key that still had items. Replicas copy such a loss.
    pub fn lost_key(&self) -> Option<LostKey> {
        self.of_master().filter(|it| it.lost.is_some() && it.stock > 0)?;
        let losses = self.keys.iter().filter_map(|(server, key)| {
            Some(LostKey { server: *server, had: key.noted, lost: key.lost? })
        });
        losses.min_by_key(|it| it.lost)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: NodeId = NodeId(1);
    const NEW: NodeId = NodeId(2);

    fn after(notes: &[(NodeId, Option<u64>, bool)]) -> Copies {
        let mut copies = Copies::default();
        for (id, (server, stock, is_master)) in (0..).map(RecordId).zip(notes) {
            copies.enter(id, *server, *stock, *is_master);
        }
        copies
    }

    #[test]
    fn of_two_masters_the_newer_one_has_the_stock_that_counts() {
        let copies = after(&[(OLD, Some(2), true), (NEW, Some(2), true), (OLD, Some(0), true)]);
        assert_eq!((copies.master(), copies.on_offer()), (Some(NEW), 2));
    }

    #[test]
    fn a_replica_is_no_master_even_if_it_was_the_newest_one() {
        let (old, replica) = ((OLD, Some(2), true), (NEW, Some(1), false));
        assert_eq!(after(&[old, replica]).master(), Some(OLD));
        assert_eq!(after(&[old, (NEW, Some(1), true), replica]).master(), Some(OLD));
    }

    #[test]
    fn a_key_is_lost_only_if_the_master_lacks_it_and_it_had_items() {
        let lost = |notes: &[_]| after(notes).lost_key().map(|it| it.server);
        let (master, replica) = ((OLD, Some(2), true), (NEW, Some(2), false));
        assert_eq!(lost(&[master, replica, (NEW, None, false)]), None);
        assert_eq!(lost(&[master, (OLD, Some(0), true), (OLD, None, true)]), None);
        assert_eq!(lost(&[master, replica, (OLD, None, true), (NEW, None, true)]), Some(OLD));
    }
}
