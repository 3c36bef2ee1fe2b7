//! A map whose time for a lookup does not grow with its entries.
//!
//! It is a hash table that never shows the order of its buckets, so no run can depend on that order.

use std::borrow::Borrow;
use std::fmt;
use std::hash::Hash;

use rustc_hash::FxBuildHasher;

use crate::lean::Order as _;

#[allow(clippy::disallowed_types, reason = "`Lookup` iterates in the order of the keys")]
type Table<K, V> = std::collections::HashMap<K, V, FxBuildHasher>;

/// A map for frequent lookups and rare iteration.
#[derive(Clone, PartialEq, Eq)]
pub struct Lookup<K: Hash + Ord, V>(Table<K, V>);

impl<K: Hash + Ord, V> Lookup<K, V> {
    #[expect(clippy::len_without_is_empty, reason = "no model asks that")]
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn contains_key(&self, key: &K) -> bool {
        self.0.contains_key(key)
    }

    pub fn get<Q: Hash + Eq + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.0.get(key)
    }

    pub fn get_mut<Q: Hash + Eq + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.0.get_mut(key)
    }

    pub fn get_or_default(&mut self, key: K) -> &mut V
    where
        V: Default,
    {
        self.0.entry(key).or_default()
    }

    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.0.insert(key, value)
    }

    pub fn remove<Q: Hash + Eq + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        self.0.remove(key)
    }

    /// Takes an `Fn`, which cannot count its calls and so cannot see their order.
    pub fn retain(&mut self, stays: impl Fn(&mut V) -> bool) {
        self.0.retain(|_, value| stays(value));
    }

    /// Returns the keys of some values, in order.
    pub fn keys_of(&self, is_wanted: impl Fn(&V) -> bool) -> Vec<K>
    where
        K: Copy,
    {
        let wanted = self.0.iter().filter(|(_, value)| is_wanted(value));
        let mut keys: Vec<K> = wanted.map(|(key, _)| *key).collect();
        keys.order();
        keys
    }

    pub fn count_keys(&self, counts: impl Fn(&K) -> bool) -> usize {
        self.0.keys().filter(|key| counts(key)).count()
    }

    /// Returns the entries in the order of their keys.
    pub fn sorted(&self) -> Vec<(&K, &V)> {
        let mut entries: Vec<(&K, &V)> = self.0.iter().collect();
        entries.order_by_key(|(key, _)| *key);
        entries
    }
}

impl<K: Hash + Ord, V> Default for Lookup<K, V> {
    fn default() -> Self {
        Self(Table::default())
    }
}

impl<K: Hash + Ord + fmt::Debug, V: fmt::Debug> fmt::Debug for Lookup<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.sorted()).finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::random::Random;

    #[test]
    fn it_shows_what_an_ordered_map_shows() {
        let (mut lookup, mut ordered) = (Lookup::default(), BTreeMap::new());
        let mut random = Random::new(1, 1);
        for step in 0..1_000 {
            let (new, old) = (random.below(200), random.below(200));
            assert_eq!(lookup.insert(new, step), ordered.insert(new, step));
            assert_eq!(lookup.remove(&old), ordered.remove(&old));
        }
        assert!(lookup.keys_of(|_| true).iter().eq(ordered.keys()));
        assert_eq!(format!("{lookup:?}"), format!("{ordered:?}"));
    }
}
