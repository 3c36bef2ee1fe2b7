//! Everything that a key can hold.

use std::collections::VecDeque;

use bytes::Bytes;

use super::{Hash, Set, SortedSet, Stream, Value};

/// The value of a key, of any type.
///
/// Programs may match the public [`Value`] in full, so it cannot get more variants.
#[derive(Clone, Debug)]
pub(crate) enum Stored {
    /// A string or a hash.
    Value(Value),
    /// A list, from its head to its tail.
    List(VecDeque<Bytes>),
    /// A sorted set.
    SortedSet(Box<SortedSet>),
    Set(Set),
    Stream(Box<Stream>),
}

impl From<Value> for Stored {
    fn from(value: Value) -> Self {
        Self::Value(value)
    }
}

impl Stored {
    /// The name of its type, as `TYPE` gives it. Source: `db.c`, `getObjectTypeName`.
    pub(crate) const fn type_name(&self) -> &'static str {
        match self {
            Self::Value(value) => value.type_name(),
            Self::List(_) => "list",
            Self::SortedSet(_) => "zset",
            Self::Set(_) => "set",
            Self::Stream(_) => "stream",
        }
    }

    /// True when a key cannot hold it: a collection without elements.
    pub(crate) fn is_empty(&self) -> bool {
        match self {
            Self::Value(Value::String(_)) | Self::Stream(_) => false,
            Self::Value(Value::Hash(hash)) => hash.is_empty(),
            Self::List(list) => list.is_empty(),
            Self::SortedSet(set) => set.is_empty(),
            Self::Set(set) => set.is_empty(),
        }
    }
}

/// A type of values: commands ask for a key of one type.
pub(crate) trait Type: Sized {
    /// Returns the value if it has this type.
    fn of(stored: &Stored) -> Option<&Self>;
    /// Like [`Type::of`], for writing.
    fn of_mut(stored: &mut Stored) -> Option<&mut Self>;
}

/// The variants of `Stored` that hold each type.
macro_rules! types {
    ($($type:ty: $pattern:pat => $found:ident,)*) => {$(
        impl Type for $type {
            fn of(stored: &Stored) -> Option<&Self> {
                if let $pattern = stored { Some($found) } else { None }
            }

            fn of_mut(stored: &mut Stored) -> Option<&mut Self> {
                if let $pattern = stored { Some($found) } else { None }
            }
        }
    )*};
}

types! {
    Bytes: Stored::Value(Value::String(string)) => string,
    Hash: Stored::Value(Value::Hash(hash)) => hash,
    VecDeque<Bytes>: Stored::List(list) => list,
    SortedSet: Stored::SortedSet(set) => set,
    Set: Stored::Set(set) => set,
    Stream: Stored::Stream(stream) => stream,
}
