//! Sets: members without an order.
//!
//! A small set of integers is an array in the order of the numbers, which Redis calls `intset`. Any
//! other set is a table, and stays one. Redis walks through a table in the order of a hash function
//! with a random seed. The model sorts the members of a table, as it does the fields of a hash.
//!
//! Source: Redis 7.0.15, `t_set.c`.

use std::collections::BTreeSet;

use bytes::Bytes;

use super::Limits;
use crate::model::number::{Decimal, parse_i64};

#[derive(Clone, Debug)]
pub(crate) enum Set {
    /// Sorted.
    Integers(Vec<i64>),
    Table(BTreeSet<Bytes>),
}

impl Default for Set {
    fn default() -> Self {
        Self::Integers(Vec::new())
    }
}

impl Set {
    pub(crate) fn of(members: impl IntoIterator<Item = Bytes>, limits: Limits) -> Self {
        let mut set = Self::default();
        for member in members {
            set.insert(member, limits);
        }
        set
    }

    pub(crate) fn len(&self) -> usize {
        match self {
            Self::Integers(numbers) => numbers.len(),
            Self::Table(table) => table.len(),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(crate) fn contains(&self, member: &[u8]) -> bool {
        match self {
            Self::Integers(numbers) => place(numbers, member).is_some(),
            Self::Table(table) => table.contains(member),
        }
    }

    /// Adds a member. Returns false if the set has it already. Source: `setTypeAdd`.
    pub(crate) fn insert(&mut self, member: Bytes, limits: Limits) -> bool {
        match (&mut *self, parse_i64(&member)) {
            (Self::Table(table), _) => return table.insert(member),
            (Self::Integers(numbers), Some(number)) => match numbers.binary_search(&number) {
                Ok(_) => return false,
                Err(place) if (numbers.len() as u64) < limits.intset_members => {
                    numbers.insert(place, number);
                    return true;
                }
                Err(_) => {}
            },
            (Self::Integers(_), None) => {}
        }
        *self = Self::Table(self.iter().chain([member]).collect());
        true
    }

    /// Removes a member. Returns false if the set does not have it.
    pub(crate) fn remove(&mut self, member: &[u8]) -> bool {
        match self {
            Self::Integers(numbers) => {
                place(numbers, member).map(|place| numbers.remove(place)).is_some()
            }
            Self::Table(table) => table.remove(member),
        }
    }

    pub(crate) fn iter(&self) -> Box<dyn Iterator<Item = Bytes> + '_> {
        match self {
            Self::Integers(numbers) => {
                Box::new(numbers.iter().map(|number| Decimal::new(*number).to_bytes()))
            }
            Self::Table(table) => Box::new(table.iter().cloned()),
        }
    }
}

fn place(numbers: &[i64], member: &[u8]) -> Option<usize> {
    numbers.binary_search(&parse_i64(member)?).ok()
}
