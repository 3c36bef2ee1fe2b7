//! `MEMORY`: the size of a key. Source: `object.c`, `memoryCommand`.

use bytes::Bytes;

use crate::model::commands::{SYNTAX_ERROR, attempt, integer, is_option};
use crate::model::engine::Data;
use crate::model::memory::usage_bytes;
use crate::model::resp::Reply;

/// `MEMORY USAGE key [SAMPLES count]`. It also measures an expired key that is still there.
///
/// Source: `object.c`, `memoryCommand`, `OBJ_COMPUTE_SIZE_DEF_SAMPLES`.
pub(crate) fn memory_usage(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let mut samples = 5;
        let (options, rest) = arguments[3..].as_chunks::<2>();
        for [name, count] in options {
            if !is_option(name, "samples") {
                return Err(SYNTAX_ERROR);
            }
            samples = match usize::try_from(integer(count)?) {
                Ok(0) => usize::MAX,
                Ok(count) => count,
                Err(_) => return Err(SYNTAX_ERROR),
            };
        }
        if !rest.is_empty() {
            return Err(SYNTAX_ERROR);
        }
        let key = &arguments[2];
        let found = data.keyspace.find(key).zip(data.keyspace.origin(key));
        let Some((value, origin)) = found else { return Ok(Reply::Nil) };
        let bytes = usage_bytes(key, value, origin, samples);
        Ok(Reply::Int(i64::try_from(bytes).unwrap_or(i64::MAX)))
    })
}

/// `MEMORY HELP`
pub(crate) fn memory_help(_: &mut Data, _: &[Bytes]) -> Reply {
    const LINES: [&str; 3] = [
        "MEMORY <subcommand> in fencepost's model:",
        "HELP - this list",
        "USAGE key [SAMPLES count] - how many bytes the key would take in Redis",
    ];
    Reply::Array(LINES.into_iter().map(Reply::status).collect())
}
