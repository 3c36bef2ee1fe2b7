//! Writes all keys as commands, for the content of an RDB file and the start of an append-only
//! file.

use std::sync::Arc;

use bytes::Bytes;

use crate::model::commands::{dump, word};
use crate::model::keyspace::{Database, Databases, Keyspace, Stored, Value};

/// The commands that set all keys of all databases, in the order of their names.
pub(super) fn commands(databases: &Databases) -> Vec<Arc<[Bytes]>> {
    let mut commands = Vec::new();
    for database in Database::all() {
        let keyspace = databases.of(database);
        if !keyspace.is_empty() {
            commands.push(Arc::from([word("SELECT"), Bytes::from(database.number().to_string())]));
        }
        for key in keyspace.keys() {
            commands.extend(set(keyspace, key));
            if let Some(at_ms) = keyspace.expiry(key) {
                let at_ms = Bytes::from(at_ms.to_string());
                commands.push(Arc::from([word("PEXPIREAT"), key.clone(), at_ms]));
            }
        }
    }
    commands
}

fn set(keyspace: &Keyspace, key: &Bytes) -> Option<Arc<[Bytes]>> {
    let with_elements = |command, elements: &mut dyn Iterator<Item = Bytes>| {
        [word(command), key.clone()].into_iter().chain(elements).collect()
    };
    let value = keyspace.find(key)?;
    Some(match value {
        Stored::Value(Value::String(value)) => Arc::from([word("SET"), key.clone(), value.clone()]),
        Stored::Value(Value::Hash(hash)) => {
            let mut fields = hash.iter().flat_map(|(field, value)| [field.clone(), value.clone()]);
            with_elements("HSET", &mut fields)
        }
        Stored::List(list) => with_elements("RPUSH", &mut list.iter().cloned()),
        Stored::SortedSet(set) => {
            let mut pairs =
                set.iter().flat_map(|(member, score)| [score.to_bytes(), member.clone()]);
            with_elements("ZADD", &mut pairs)
        }
        Stored::Set(set) => with_elements("SADD", &mut set.iter()),
        // No other command sets the times of consumers, or the nodes.
        Stored::Stream(_) => Arc::from([word("RESTORE"), key.clone(), word("0"), dump(value)]),
    })
}
