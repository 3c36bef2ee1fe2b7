//! Describes the keys of a lock, for the report of a stuck run.

use fencepost_product::log::joined;

use crate::log::word;
use crate::model::keyspace::{Database, Databases, Stored, Value};
use crate::time::Wall;

/// Libraries name the queue and the other keys of a lock after it.
pub(super) fn of(databases: &Databases, lock: &str, now: Wall) -> Vec<String> {
    let mut all = Vec::new();
    for keyspace in Database::all().map(|it| databases.of(it)) {
        for key in keyspace.keys().filter(|it| word(it).contains(lock)) {
            let expiry = match keyspace.expiry(key).map(|at| at - now.as_millis() as i64) {
                None => "without an expiry".to_owned(),
                Some(..0) => continue,
                Some(left) => format!("PTTL {left}"),
            };
            all.extend(
                keyspace.find(key).map(|it| format!("{} = {}, {expiry}", word(key), value(it))),
            );
        }
    }
    all
}

fn value(stored: &Stored) -> String {
    let pair = |name: &[u8], value: &[u8]| format!("{}: {}", word(name), word(value));
    match stored {
        Stored::Value(Value::String(value)) => word(value),
        Stored::Value(Value::Hash(hash)) => {
            format!("{{{}}}", joined(hash.iter().map(|(field, value)| pair(field, value)), ", "))
        }
        Stored::List(list) => format!("[{}]", joined(list.iter().map(|it| word(it)), ", ")),
        Stored::Set(set) => format!("{{{}}}", joined(set.iter().map(|it| word(&it)), ", ")),
        Stored::Stream(stream) => {
            format!("[{}]", joined(stream.entries.iter().map(|it| word(&it.id.to_bytes())), ", "))
        }
        Stored::SortedSet(set) => {
            format!(
                "{{{}}}",
                joined(set.iter().map(|(member, score)| pair(member, &score.to_bytes())), ", ")
            )
        }
    }
}
