//! Sorted sets: members with their scores, in the order of the scores.
//!
//! Source: Redis 7.0.15, `t_zset.c`.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use crate::model::number::Double;

/// The greatest number of members in a list. Source: `config.c`, `zset-max-listpack-entries`.
const LIST_MAX_MEMBERS: usize = 128;
/// The greatest length of a member in a list. Source: `config.c`, `zset-max-listpack-value`.
const LIST_MAX_BYTES: usize = 64;

/// Members with their scores. Members with the same score are in the order of their bytes.
#[derive(Clone, Debug, Default)]
pub(crate) struct SortedSet {
    scores: BTreeMap<Bytes, Double>,
    order: BTreeSet<(Double, Bytes)>,
    /// It was too large for a list, and stays a table.
    is_table: bool,
}

impl SortedSet {
    pub(crate) fn len(&self) -> usize {
        self.scores.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.scores.is_empty()
    }

    /// True when it is stored as a list, which Redis calls `listpack`.
    pub(crate) const fn is_list(&self) -> bool {
        !self.is_table
    }

    pub(crate) fn score(&self, member: &[u8]) -> Option<Double> {
        self.scores.get(member).copied()
    }

    /// Adds a member, or gives it another score. A list has no `-0`. Source: `zsetAdd`, `zzlInsertAt`.
    pub(crate) fn insert(&mut self, member: &Bytes, mut score: Double) {
        match self.score(member) {
            Some(old) => {
                self.order.remove(&(old, member.clone()));
            }
            None => {
                let is_large = self.len() >= LIST_MAX_MEMBERS || member.len() > LIST_MAX_BYTES;
                self.is_table |= is_large;
            }
        }
        if self.is_list() && score == Double::default() {
            score = Double::default();
        }
        self.scores.insert(member.clone(), score);
        self.order.insert((score, member.clone()));
        debug_assert!(self.order.len() == self.scores.len(), "a member has one score");
    }

    /// Removes a member. False when there is none of that name.
    pub(crate) fn remove(&mut self, member: &Bytes) -> bool {
        let score = self.scores.remove(member);
        score.is_some_and(|score| self.order.remove(&(score, member.clone())))
    }

    /// The members with their scores, the lowest score first.
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = (&Bytes, Double)> {
        self.order.iter().map(|(score, member)| (member, *score))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(text: &str) -> Bytes {
        Bytes::copy_from_slice(text.as_bytes())
    }

    fn set(members: &[(&str, &str)]) -> SortedSet {
        let mut set = SortedSet::default();
        for (member, score) in members {
            set.insert(&text(member), Double::parse(score.as_bytes()).expect("is a number"));
        }
        set
    }

    #[test]
    fn members_are_in_the_order_of_their_scores_then_of_their_names() {
        let mut set = set(&[("b", "2"), ("c", "1"), ("a", "2"), ("d", "-inf"), ("c", "3")]);
        let names = |set: &SortedSet| set.iter().map(|(name, _)| name.clone()).collect::<Vec<_>>();
        assert_eq!(names(&set), ["d", "a", "b", "c"]);
        assert!(set.remove(&text("b")) && !set.remove(&text("b")));
        assert_eq!(names(&set), ["d", "a", "c"]);
        assert_eq!(set.score(b"c"), Double::parse(b"3"));
    }

    #[test]
    fn a_long_member_or_many_make_a_table_for_good() {
        let long = "m".repeat(65);
        let mut large = set(&[("a", "1"), (&long, "1")]);
        assert!(!large.is_list());
        assert!(large.remove(&text(&long)) && !large.is_list());
        let many = |count: usize| {
            let names: Vec<String> = (0..count).map(|number| number.to_string()).collect();
            set(&names.iter().map(|name| (&name[..], "1")).collect::<Vec<_>>())
        };
        assert!(many(128).is_list() && !many(129).is_list());
    }
}
