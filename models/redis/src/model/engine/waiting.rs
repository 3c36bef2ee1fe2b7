//! What a blocking command waits for, and the keys that may end such a wait.

use bytes::Bytes;

use super::Data;
use crate::model::keyspace::{Database, Stored};

/// A command has found no element. Its client waits, unless it is in a transaction or a script.
#[derive(Debug)]
pub(crate) struct Wait {
    pub(crate) awaited: Awaited,
    /// 0 is for ever.
    pub(crate) timeout_ms: i64,
    /// Each key, with the command that serves the client from that key.
    pub(crate) keys: Vec<(Bytes, Vec<Bytes>)>,
}

impl Wait {
    pub(crate) fn new(
        awaited: Awaited,
        timeout_ms: i64,
        keys: &[Bytes],
        mut command: impl FnMut(&Bytes) -> Vec<Bytes>,
    ) -> Self {
        let keys = keys.iter().map(|key| (key.clone(), command(key))).collect();
        Self { awaited, timeout_ms, keys }
    }
}

#[derive(Clone, Debug)]
pub(crate) enum Awaited {
    List,
    SortedSet,
    Stream,
    /// An entry of a stream for the consumer group of this name.
    Group(Bytes),
}

impl Awaited {
    pub(crate) const fn is_type_of(&self, value: &Stored) -> bool {
        matches!(
            (self, value),
            (Self::List, Stored::List(_))
                | (Self::SortedSet, Stored::SortedSet(_))
                | (Self::Stream | Self::Group(_), Stored::Stream(_))
        )
    }
}

/// The keys that have changed while clients wait. Source: `server.ready_keys`.
#[derive(Debug, Default)]
pub(crate) struct Ready {
    /// In the order of their changes.
    pub(crate) keys: Vec<(Database, Bytes)>,
    /// Two databases have changed places, so any key may have changed.
    pub(crate) is_swapped: bool,
}

impl Data {
    /// The clients that wait for this key will look at it. Source: `blocked.c`, `signalKeyAsReady`.
    pub(crate) fn signal_ready(&mut self, key: &Bytes) {
        if let Some(ready) = &mut self.ready {
            ready.keys.push((self.keyspace.selected(), key.clone()));
        }
    }
}
