//! Says which item a deduction takes. At first, a deduction from a stock of 5 takes item 5.
//!
//! A reload offers the items that had no order when the store was read. If item 4 of 5 is the only one without an
//! order, the reload sets the stock to 1, and the next deduction takes item 4.

use std::collections::BTreeSet;

pub struct Numbering {
    /// Up to this stock, the item has the number of the stock.
    plain: u64,
    /// The items of the higher stocks, the lowest first.
    above: Vec<u64>,
}

impl Numbering {
    pub const fn at_opening(initial: u64) -> Self {
        Self { plain: initial, above: Vec::new() }
    }

    pub fn after_reload(initial: u64, sold: &BTreeSet<u64>) -> Self {
        let plain = sold.first().map_or(initial, |lowest| lowest - 1);
        Self { plain, above: (plain + 1..=initial).filter(|it| !sold.contains(it)).collect() }
    }

    /// Returns the items above `plain` that this stock offers. `None` if it is higher than the reload has set it: it
    /// then comes from an older copy of the key.
    fn above_of(&self, stock: u64) -> Option<&[u64]> {
        self.above.get(..usize::try_from(stock.saturating_sub(self.plain)).ok()?)
    }

    /// Returns the item that a deduction from this stock takes.
    pub fn item(&self, stock: u64) -> u64 {
        self.above_of(stock).and_then(<[u64]>::last).copied().unwrap_or(stock)
    }

    pub fn offers(&self, stock: u64, item: u64) -> bool {
        match self.above_of(stock) {
            Some(above) if item > self.plain => above.binary_search(&item).is_ok(),
            _ => item <= stock,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reload_offers_the_items_without_an_order() {
        let numbering = Numbering::after_reload(6, &[3, 4, 6].into());
        assert_eq!([1, 2, 3].map(|stock| numbering.item(stock)), [1, 2, 5]);
        let offered = |stock| Vec::from_iter((1..=6).filter(|it| numbering.offers(stock, *it)));
        assert_eq!([2, 3].map(offered), [vec![1, 2], vec![1, 2, 5]]);
        // A restart from the first snapshot brings all items back.
        assert_eq!((numbering.item(6), offered(6).len()), (6, 6));
    }
}
