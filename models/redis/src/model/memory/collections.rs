//! The size of lists, sets, sorted sets and streams in memory, in bytes.

use std::collections::VecDeque;

use bytes::Bytes;

use super::weight::{
    DICT_BYTES, ENTRY_BYTES, allocated, listpack_bytes, listpack_entry_bytes, string_bytes,
    table_bytes,
};
use crate::model::keyspace::{Group, Set, SortedSet, Stream, StreamId, radix_tree_nodes};
use crate::model::number::Double;

pub(super) fn list_bytes(list: &VecDeque<Bytes>) -> u64 {
    /// Source: `quicklist.h`, `quicklist`: 40 bytes, in a class of 48, as `quicklistNode`.
    const QUICKLIST_BYTES: u64 = 48;
    let (nodes, bytes) = listpacks(list);
    QUICKLIST_BYTES + nodes * QUICKLIST_BYTES + bytes
}

/// The number of listpacks in a list, and their size. The model fills them from the head to the tail.
/// In Redis it depends on the commands where one ends.
///
/// Source: `quicklist.c`, `_quicklistNodeAllowInsert`.
pub(super) fn listpacks(list: &VecDeque<Bytes>) -> (u64, u64) {
    /// Source: `config.c`, `list-max-listpack-size`: -2, which stands for 8 kB.
    const LISTPACK_MAX_BYTES: u64 = 8192;
    /// Source: `quicklist.c`, `SIZE_ESTIMATE_OVERHEAD`.
    const OVERHEAD: u64 = 8;
    let (mut nodes, mut bytes, mut entries) = (1, 0, 0);
    for element in list {
        let is_full = 7 + entries + element.len() as u64 + OVERHEAD > LISTPACK_MAX_BYTES;
        if is_full && entries > 0 {
            nodes += 1;
            bytes += listpack_bytes(std::mem::take(&mut entries));
        }
        entries += listpack_entry_bytes(element);
    }
    (nodes, bytes + listpack_bytes(entries))
}

/// A small sorted set is a listpack, a large one a skip list with a dictionary. The nodes of a skip
/// list have random heights. In the model each has the lowest one.
pub(super) fn sorted_set_bytes(set: &SortedSet) -> u64 {
    /// Source: `server.h`, `zset`, `zskiplist` and its header: 24 bytes and 32 levels of 16.
    const EMPTY_BYTES: u64 = 16 + 32 + 640;
    if set.is_list() {
        let bytes = |(member, score): (&Bytes, Double)| {
            listpack_entry_bytes(member) + listpack_entry_bytes(&score.to_stored())
        };
        return listpack_bytes(set.iter().map(bytes).sum());
    }
    let entries = set.len() as u64 * (ENTRY_BYTES + NODE_BYTES);
    let members: u64 = set.iter().map(|(member, _)| string_bytes(member.len())).sum();
    EMPTY_BYTES + DICT_BYTES + table_bytes(set.len()) + entries + members
}

/// Source: `server.h`, `zskiplistNode`: 24 bytes and one level of 16, in a class of 48.
const NODE_BYTES: u64 = 48;

/// All integers of an array have the width of the widest one. Redis does not narrow it again when
/// that one is removed. Source: `intset.h`, `intset`; `intset.c`, `_intsetValueEncoding`.
pub(super) fn set_bytes(set: &Set) -> u64 {
    const HEADER_BYTES: u64 = 8;
    let width = |number: &i64| match number {
        -32_768..=32_767 => 2,
        -2_147_483_648..=2_147_483_647 => 4,
        _ => 8,
    };
    match set {
        Set::Integers(numbers) => {
            let widest = numbers.iter().map(width).max().unwrap_or(0);
            allocated(HEADER_BYTES + widest * numbers.len() as u64)
        }
        Set::Table(table) => {
            let members: u64 = table.iter().map(|it| ENTRY_BYTES + string_bytes(it.len())).sum();
            DICT_BYTES + table_bytes(table.len()) + members
        }
    }
}

/// Radix trees lead to the nodes of a stream, and to the pending entries of each group and consumer.
///
/// Source: `object.c`, `objectComputeSize`; `stream.h` for the sizes.
pub(super) fn stream_bytes(stream: &Stream, tree_node_bytes: u64) -> u64 {
    const STREAM_BYTES: u64 = 80;
    const GROUP_BYTES: u64 = 40;
    const CONSUMER_BYTES: u64 = 24;
    const PENDING_BYTES: u64 = 24;
    const ID_BYTES: u64 = 16;
    /// The room that the last node has from its start. Source: `STREAM_LISTPACK_MAX_PRE_ALLOCATE`.
    const LAST_NODE_BYTES: u64 = 4096;
    let tree = |ids: Vec<StreamId>| {
        ids.len() as u64 * ID_BYTES + radix_tree_nodes(ids.into_iter()) * tree_node_bytes
    };
    let group = |group: &Group| {
        let consumer = |name: &Bytes| {
            let ids = group.pending_of(name).map(|(id, _)| *id).collect();
            CONSUMER_BYTES + name.len() as u64 + tree(ids)
        };
        let pending = group.pending.len() as u64 * PENDING_BYTES;
        let consumers: u64 = group.consumers.keys().map(consumer).sum();
        GROUP_BYTES + tree(group.pending.keys().copied().collect()) + pending + consumers
    };
    let (ids, mut sizes): (Vec<_>, Vec<_>) = stream.entries.nodes().unzip();
    if let Some(last) = sizes.last_mut() {
        *last = LAST_NODE_BYTES.max(*last);
    }
    let nodes: u64 = sizes.into_iter().map(allocated).sum();
    STREAM_BYTES + tree(ids) + nodes + stream.groups.values().map(group).sum::<u64>()
}
