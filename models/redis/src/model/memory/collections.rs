//! The size of lists and sorted sets in memory, in bytes.

use std::collections::VecDeque;

use bytes::Bytes;

use super::weight::{
    DICT_BYTES, ENTRY_BYTES, listpack_bytes, listpack_entry_bytes, string_bytes, table_bytes,
};
use crate::model::keyspace::SortedSet;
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
