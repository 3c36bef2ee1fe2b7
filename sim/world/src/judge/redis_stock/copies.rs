//! Follows the stock on each Redis server, and finds the one that counts.

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;

#[derive(Default)]
pub struct Copies {
    stocks: VecMap<NodeId, Option<u64>>,
    /// The masters that have had the key, the oldest first. An old master keeps its place when it restarts.
    masters: Vec<NodeId>,
}

impl Copies {
    pub fn enter(&mut self, server: NodeId, stock: Option<u64>, is_master: bool) {
        let has_had_key = stock.is_some() || self.stocks.contains_key(&server);
        if has_had_key {
            self.stocks.insert(server, stock);
        }
        if !is_master {
            self.masters.retain(|it| *it != server);
        } else if has_had_key && !self.masters.contains(&server) {
            self.masters.push(server);
        }
    }

    /// Returns the newest master. An older one will copy its data.
    pub fn master(&self) -> Option<NodeId> {
        self.masters.last().copied()
    }

    /// Returns the stock of that master. A missing key means sold out.
    pub fn on_offer(&self) -> u64 {
        self.master().and_then(|it| *self.stocks.get(&it)?).unwrap_or_default()
    }
}
