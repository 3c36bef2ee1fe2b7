use std::{fmt, slice, vec};

/// A set in a sorted vector, for the same keys as a [`VecMap`](super::VecMap). Its methods do what those of
/// `BTreeSet` do.
#[derive(Clone, PartialEq, Eq)]
pub struct VecSet<T>(Vec<T>);

impl<T> VecSet<T> {
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    pub const fn len(&self) -> usize {
        self.0.len()
    }

    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn clear(&mut self) {
        self.0.clear();
    }

    pub fn iter(&self) -> slice::Iter<'_, T> {
        self.0.iter()
    }
}

impl<T: Ord> VecSet<T> {
    pub fn contains(&self, item: &T) -> bool {
        self.0.binary_search(item).is_ok()
    }

    pub fn insert(&mut self, item: T) -> bool {
        let Err(index) = self.0.binary_search(&item) else { return false };
        self.0.insert(index, item);
        true
    }

    pub fn remove(&mut self, item: &T) -> bool {
        let Ok(index) = self.0.binary_search(item) else { return false };
        self.0.remove(index);
        true
    }
}

impl<T> Default for VecSet<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Ord> Extend<T> for VecSet<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, items: I) {
        for item in items {
            self.insert(item);
        }
    }
}

impl<T: Ord> FromIterator<T> for VecSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut set = Self::new();
        set.extend(items);
        set
    }
}

impl<T> IntoIterator for VecSet<T> {
    type Item = T;
    type IntoIter = vec::IntoIter<T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<'a, T> IntoIterator for &'a VecSet<T> {
    type Item = &'a T;
    type IntoIter = slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<T: fmt::Debug> fmt::Debug for VecSet<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self).finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::random::Random;

    #[test]
    fn it_does_what_a_tree_does() {
        let (mut ours, mut tree) = (VecSet::new(), BTreeSet::new());
        let mut random = Random::new(1, 1);
        for _ in 0..1_000 {
            let [new, old, read] = [(); 3].map(|()| random.below(50));
            assert_eq!(ours.insert(new), tree.insert(new));
            assert_eq!(ours.remove(&old), tree.remove(&old));
            assert_eq!(ours.contains(&read), tree.contains(&read));
            assert!(ours.iter().eq(&tree));
        }
        assert_eq!(format!("{ours:?}"), format!("{tree:?}"));
    }
}
