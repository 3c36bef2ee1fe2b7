//! The parameters that decide how sets and streams are stored. Only `CONFIG SET` changes them.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Limits {
    /// The greatest number of integers in an array: `set-max-intset-entries`.
    pub(crate) intset_members: u64,
    /// The greatest number of entries in a node of a stream: `stream-node-max-entries`, 0 for any.
    pub(crate) node_entries: u64,
    /// The greatest size of such a node: `stream-node-max-bytes`, 0 for any.
    pub(crate) node_bytes: u64,
}

impl Default for Limits {
    fn default() -> Self {
        // Source: `config.c`, `static_configs`.
        Self { intset_members: 512, node_entries: 100, node_bytes: 4096 }
    }
}
