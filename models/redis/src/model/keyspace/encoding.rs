//! The encodings in which Redis stores values.

use super::{Origin, Set, Stored, Value};
use crate::model::number::parse_i64;

/// How a value is stored. Source: `server.h`, `OBJ_ENCODING_*`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Encoding {
    /// A number in the place of a pointer.
    Int,
    /// A string in one piece with its object.
    EmbeddedString,
    /// A string of its own.
    Raw,
    /// A hash or a sorted set as a list.
    ListPack,
    /// A hash or a set as a table.
    HashTable,
    /// A list of lists.
    QuickList,
    /// A sorted set as a table.
    SkipList,
    /// A set as an array of integers.
    IntSet,
    Stream,
}

/// The longest string that lies in one piece with its object. Source: `object.c`,
/// `OBJ_ENCODING_EMBSTR_SIZE_LIMIT`.
const EMBEDDED_MAX_BYTES: usize = 44;

impl Encoding {
    /// Returns the encoding of a value with this origin.
    pub(crate) fn of(value: &Stored, origin: Origin) -> Self {
        match value {
            Stored::Value(Value::String(string)) => Self::of_string(string, origin),
            Stored::Value(Value::Hash(hash)) if hash.is_list() => Self::ListPack,
            Stored::Value(Value::Hash(_)) | Stored::Set(Set::Table(_)) => Self::HashTable,
            Stored::List(_) => Self::QuickList,
            Stored::SortedSet(set) if set.is_list() => Self::ListPack,
            Stored::SortedSet(_) => Self::SkipList,
            Stored::Set(Set::Integers(_)) => Self::IntSet,
            Stored::Stream(_) => Self::Stream,
        }
    }

    /// Returns the encoding of a string with this origin.
    pub(crate) fn of_string(string: &[u8], origin: Origin) -> Self {
        match origin {
            Origin::Given | Origin::Own if parse_i64(string).is_some() => Self::Int,
            Origin::Edited => Self::Raw,
            _ if string.len() <= EMBEDDED_MAX_BYTES => Self::EmbeddedString,
            _ => Self::Raw,
        }
    }

    /// Its name, as `OBJECT ENCODING` gives it.
    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Int => "int",
            Self::EmbeddedString => "embstr",
            Self::Raw => "raw",
            Self::ListPack => "listpack",
            Self::HashTable => "hashtable",
            Self::QuickList => "quicklist",
            Self::SkipList => "skiplist",
            Self::IntSet => "intset",
            Self::Stream => "stream",
        }
    }
}
