//! Commands on lists. Source: `t_list.c`.

mod read;
mod write;

use std::collections::VecDeque;

use bytes::Bytes;

pub(super) use read::{lindex, llen, lpos, lrange};
pub(super) use write::{
    End, linsert, lmove, lpop, lpush, lpushx, lrem, lset, ltrim, rpop, rpoplpush, rpush, rpushx,
};

/// The elements of a list, from its head to its tail.
pub(super) type List = VecDeque<Bytes>;

/// The place that an index stands for: a negative one counts from the tail, -1 is the last element.
fn place(index: i64, length: usize) -> Option<usize> {
    let length = i64::try_from(length).unwrap_or(i64::MAX);
    let place = if index < 0 { length + index } else { index };
    usize::try_from(place).ok()
}
