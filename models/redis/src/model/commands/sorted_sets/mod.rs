//! Commands on sorted sets. Source: `t_zset.c`.

mod add;
mod query;
mod read;
mod remove;
mod span;

pub(super) use add::{zadd, zincrby};
pub(super) use query::{
    zrange, zrangebylex, zrangebyscore, zrevrange, zrevrangebylex, zrevrangebyscore,
};
pub(super) use read::{zcard, zcount, zlexcount, zmscore, zrank, zrevrank, zscore};
pub(super) use remove::{
    zpopmax, zpopmin, zrem, zremrangebylex, zremrangebyrank, zremrangebyscore,
};

use bytes::Bytes;

use crate::model::number::Double;
use crate::model::resp::Reply;

type Element = (Bytes, Double);

/// Members, each followed by its score if that is asked for.
fn listed(elements: impl IntoIterator<Item = Element>, with_scores: bool) -> Reply {
    let words = elements.into_iter().flat_map(|(member, score)| {
        [Some(member), with_scores.then(|| score.to_bytes())].into_iter().flatten()
    });
    Reply::Array(words.map(Reply::Bulk).collect())
}
