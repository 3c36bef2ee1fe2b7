//! Values in transit between two servers: `RESTORE`, and the data that `MIGRATE` sends.
//!
//! The model writes a value as a command that creates it. Redis has its own binary format with a
//! checksum (`DUMP`). Source: `cluster.c`, `restoreCommand`, `migrateCommand`.

use bytes::Bytes;

use crate::model::commands::{SYNTAX_ERROR, integer, is_option};
use crate::model::engine::Data;
use crate::model::keyspace::{Hash, Set, SortedSet, Stored, Stream, Value};
use crate::model::number::Double;
use crate::model::resp::{CommandDecoder, Reply, encode_command};

const BUSY: Reply = Reply::error("BUSYKEY Target key name already exists.");
const BAD_FORMAT: Reply = Reply::error("ERR Bad data format");

/// A value as it is sent.
pub(crate) fn dump(value: &Stored) -> Bytes {
    let mut words = vec![Bytes::from_static(value.type_name().as_bytes())];
    match value {
        Stored::Value(Value::String(value)) => words.push(value.clone()),
        Stored::Value(Value::Hash(hash)) => {
            words.extend(hash.iter().flat_map(|(field, value)| [field.clone(), value.clone()]));
        }
        Stored::List(list) => words.extend(list.iter().cloned()),
        Stored::Set(set) => words.extend(set.iter()),
        Stored::Stream(stream) => words.extend(stream.to_words()),
        Stored::SortedSet(set) => {
            words.extend(set.iter().flat_map(|(member, score)| [member.clone(), score.to_bytes()]));
        }
    }
    let mut bytes = Vec::new();
    encode_command(&words, &mut bytes);
    bytes.into()
}

fn load(payload: &[u8], data: &Data) -> Option<Stored> {
    let mut decoder = CommandDecoder::default();
    decoder.feed(payload);
    let words = decoder.next_command().ok()??;
    let (kind, parts) = words.split_first()?;
    if &kind[..] == b"list" {
        return (!parts.is_empty()).then(|| Stored::List(parts.iter().cloned().collect()));
    }
    if &kind[..] == b"set" {
        return (!parts.is_empty())
            .then(|| Stored::Set(Set::of(parts.iter().cloned(), data.limits)));
    }
    if &kind[..] == b"stream" {
        return Stream::from_words(parts).map(|stream| Stored::Stream(Box::new(stream)));
    }
    if &kind[..] == b"string" {
        let [value] = parts else { return None };
        return Some(Value::String(value.clone()).into());
    }
    let (pairs @ [_, ..], []) = parts.as_chunks::<2>() else { return None };
    match &kind[..] {
        b"hash" => {
            let mut hash = Hash::default();
            for [field, value] in pairs {
                hash.insert(field.clone(), value.clone(), data.hash_limits);
            }
            Some(Value::Hash(hash).into())
        }
        b"zset" => {
            let mut set = SortedSet::default();
            for [member, score] in pairs {
                set.insert(member, Double::parse(score)?);
            }
            Some(Stored::SortedSet(Box::new(set)))
        }
        _ => None,
    }
}

/// `RESTORE key ttl value [REPLACE] [ABSTTL]`, and `RESTORE-ASKING`, which a server in a cluster takes
/// for a slot that is on its way to it.
pub(in crate::model::commands) fn restore(data: &mut Data, arguments: &[Bytes]) -> Reply {
    match try_restore(data, arguments) {
        Ok(()) => Reply::OK,
        Err(error) => error,
    }
}

fn try_restore(data: &mut Data, arguments: &[Bytes]) -> Result<(), Reply> {
    let [_, key, ttl_ms, payload, options @ ..] = arguments else { return Err(SYNTAX_ERROR) };
    let is_given = |name| options.iter().any(|option| is_option(option, name));
    let known = |option: &Bytes| is_option(option, "replace") || is_option(option, "absttl");
    if !options.iter().all(known) {
        return Err(SYNTAX_ERROR);
    }
    if !is_given("replace") && data.lookup(key).is_some() {
        return Err(BUSY);
    }
    let ttl_ms = integer(ttl_ms)?;
    if ttl_ms < 0 {
        return Err(Reply::error("ERR Invalid TTL value, must be >= 0"));
    }
    let value = load(payload, data).ok_or(BAD_FORMAT)?;
    let at_ms = match ttl_ms {
        0 => None,
        ttl_ms if is_given("absttl") => Some(ttl_ms),
        ttl_ms => Some(data.now_ms().saturating_add(ttl_ms)),
    };
    data.restore(key, value, at_ms);
    Ok(())
}
