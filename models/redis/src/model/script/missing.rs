//! Records what a script asks for in vain, if it would get that from real Redis. A script can hide the
//! error from its client, with `redis.pcall` or `pcall`.

use bytes::Bytes;
use mlua::{Table, Value};

use crate::model::Feature;
use crate::model::commands::{
    Flags, NotForScripts, UNKNOWN_TO_SCRIPTS, error, lookup_in, wrong_arity,
};
use crate::model::engine::Data;

/// Source: the keys of `_G` and of `cjson` in the scripts of Redis 7.0.15, Redis 8.6.2 and Valkey 9.1.0.
const REAL_NAMES: [&str; 14] = [
    "bit",
    "cjson.decode_array_with_array_mt",
    "cjson.decode_invalid_numbers",
    "cjson.decode_max_depth",
    "cjson.encode_invalid_numbers",
    "cjson.encode_keep_buffer",
    "cjson.encode_max_depth",
    "cjson.encode_number_precision",
    "cjson.encode_sparse_array",
    "cjson.new",
    "cmsgpack",
    "os",
    "server",
    "struct",
];

/// A global variable or a field of `cjson` that is not there.
pub(super) fn name(name: &str, data: &mut Data) {
    if REAL_NAMES.contains(&name) {
        data.lacks(format!("`{name}` in scripts"));
    }
}

/// A command that the script cannot call.
pub(super) fn command(why: NotForScripts, arguments: &[Bytes], data: &mut Data) {
    let Some(command) = lookup_in(data.release, arguments) else {
        return data.note_missing(&error(UNKNOWN_TO_SCRIPTS), arguments);
    };
    if why == NotForScripts::Arity {
        // The argument too many may be an option of a later release.
        return data.note_missing(&wrong_arity(command.full_name), arguments);
    }
    // In the model these need a connection, which a script does not have.
    let is_allowed = match command.full_name {
        "cluster" => true,
        "wait" | "waitaof" => data.release.has(Feature::ScriptsCallBlockingCommands),
        _ => !command.flags.any_of(Flags::NOSCRIPT),
    };
    if is_allowed {
        data.lacks(format!("`{}` in scripts", command.full_name.to_ascii_uppercase()));
    }
}

/// A returned table that stands for a type of RESP3. Source: `script_lua.c`, `luaReplyToRedisReply`.
pub(super) fn reply_type(table: &Table, data: &mut Data) -> mlua::Result<()> {
    for field in ["big_number", "double", "map", "set", "verbatim_string"] {
        if table.raw_get::<Value>(field)? != Value::Nil {
            data.lacks(format!("a table with `{field}` as the result of a script"));
        }
    }
    Ok(())
}
