//! Commands on sets. They treat a missing key as a set without members. Source: `t_set.c`.

mod combine;
mod members;
mod random;

use bytes::Bytes;

pub(super) use combine::{sdiff, sdiffstore, sinter, sintercard, sinterstore, sunion, sunionstore};
pub(super) use members::{sadd, scard, sismember, smembers, smismember, smove, srem};
pub(super) use random::{spop, srandmember};

use crate::model::resp::Reply;

fn listed(members: impl IntoIterator<Item = Bytes>) -> Reply {
    Reply::Array(members.into_iter().map(Reply::Bulk).collect())
}
