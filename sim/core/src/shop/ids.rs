//! The ids of the orders that a store has taken.

use std::collections::BTreeSet;

/// An optional unique key on the orders. With it, the store recognises a repeated order by its id,
/// like an idempotency key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OrderIds {
    /// `None` where ids are not looked at: each request makes an order of its own then.
    taken: Option<BTreeSet<u64>>,
    count: u64,
}

impl OrderIds {
    /// Creates an empty set of ids. `checked` says whether the unique key exists.
    pub fn new(checked: bool) -> Self {
        Self { taken: checked.then(BTreeSet::new), count: 0 }
    }

    /// Returns true if the store recognises the order as a repeated one.
    pub fn knows(&self, order: u64) -> bool {
        self.taken.as_ref().is_some_and(|taken| taken.contains(&order))
    }

    /// Records that the store has taken the order.
    pub fn remember(&mut self, order: u64) {
        self.count += 1;
        if let Some(taken) = &mut self.taken {
            taken.insert(order);
        }
    }

    /// Returns the number of orders that the store has taken, as `COUNT(*)` gives it.
    pub const fn count(&self) -> u64 {
        self.count
    }
}
