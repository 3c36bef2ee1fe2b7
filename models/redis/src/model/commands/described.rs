//! The server's description of its commands: `COMMAND`, `COMMAND INFO`, `COMMAND GETKEYS`.
//!
//! A client of a cluster asks which arguments are keys. The model leaves out flags that it does not
//! use (`fast`). It returns empty lists for the categories of access control, the hints for clients
//! and the newer form of key positions. In RESP3 the flags are a list in the model and a set in
//! Redis. Source: `server.c`, `addReplyCommandInfo`, `getKeysSubcommand`.

use bytes::Bytes;

use super::{COMMANDS, Command, Flags, KeySpec, count, lookup_in, of_release, row};
use crate::model::Release;
use crate::model::engine::Data;
use crate::model::resp::Reply;

/// The words for flags, as far as the model has them and Redis tells them.
const WORDS: [(Flags, &str); 10] = [
    (Flags::WRITE, "write"),
    (Flags::READONLY, "readonly"),
    (Flags::DENYOOM, "denyoom"),
    (Flags::PUBSUB, "pubsub"),
    (Flags::NOSCRIPT, "noscript"),
    (Flags::BLOCKING, "blocking"),
    (Flags::LOADING, "loading"),
    (Flags::STALE, "stale"),
    (Flags::NO_AUTH, "no_auth"),
    (Flags::NO_MULTI, "no_multi"),
];

/// `COMMAND`
pub(super) fn command(data: &mut Data, _: &[Bytes]) -> Reply {
    all_described(COMMANDS, data.release)
}

/// `COMMAND INFO [command …]`
pub(super) fn info(data: &mut Data, arguments: &[Bytes]) -> Reply {
    if arguments.len() == 2 {
        return command(data, arguments);
    }
    let one = |name: &Bytes| {
        let known = row(COMMANDS, name).filter(|it| it.is_in(data.release));
        known.map_or(Reply::NilArray, |it| described(it, data.release))
    };
    Reply::Array(arguments[2..].iter().map(one).collect())
}

/// `COMMAND GETKEYS command argument …`
pub(super) fn get_keys(data: &mut Data, arguments: &[Bytes]) -> Reply {
    let asked = &arguments[2..];
    let Some(command) = lookup_in(data.release, asked) else {
        return Reply::error("ERR Invalid command specified");
    };
    if command.keys == KeySpec::None {
        return Reply::error("ERR The command has no key arguments");
    }
    if !command.takes(asked.len()) {
        return Reply::error("ERR Invalid number of arguments specified for command");
    }
    let keys = command.keys.keys(asked).map(|key| Reply::Bulk(Bytes::copy_from_slice(key)));
    let keys: Vec<Reply> = keys.collect();
    // A script may have none: `no_mandatory_keys`.
    if keys.is_empty() && !command.full_name.starts_with("eval") {
        return Reply::error("ERR Invalid arguments specified for command");
    }
    Reply::Array(keys)
}

fn all_described(table: &'static [Command], release: Release) -> Reply {
    Reply::Array(of_release(table, release).map(|it| described(it, release)).collect())
}

fn described(command: &Command, release: Release) -> Reply {
    let set = WORDS.iter().filter(|(flag, _)| command.flags.any_of(*flag));
    let mut flags: Vec<Reply> = set.map(|(_, word)| Reply::status(word)).collect();
    let (first, last, step) = match command.keys {
        KeySpec::Range { first, last, step } => (first, last as i64, step),
        KeySpec::OneOrListed { at } => (at, at as i64, 1),
        KeySpec::None | KeySpec::Counted { .. } | KeySpec::Streams { .. } => (0, 0, 0),
    };
    if !matches!(command.keys, KeySpec::None | KeySpec::Range { .. }) {
        flags.push(Reply::status("movablekeys"));
    }
    Reply::Array(vec![
        Reply::Bulk(Bytes::from_static(command.full_name.as_bytes())),
        Reply::Int(i64::from(command.arity)),
        Reply::Array(flags),
        count(first),
        Reply::Int(last),
        count(step),
        Reply::Array(Vec::new()),
        Reply::Array(Vec::new()),
        Reply::Array(Vec::new()),
        all_described(command.subcommands, release),
    ])
}
