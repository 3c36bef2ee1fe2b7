//! Makes a request from the words of a command to Redis.

use std::time::Duration;

use super::table::{self, Keys, look_up};
use crate::effect::Unchanged;
use crate::operation::{Access, MOST_ITEMS, Request, Ttl};
use crate::secrecy::Secrecy;
use crate::statement::{Purpose, Statement, hash};
use crate::text::{self, HIDDEN};

/// The only column of a string. The columns of a hash are its fields.
pub const VALUE: &str = "value";

impl Request {
    /// The request has the number 0.
    pub fn of_redis(words: &[impl AsRef<[u8]>]) -> Self {
        request(&Vec::from_iter(words.iter().take(super::MOST_WORDS).map(AsRef::as_ref)))
    }
}

/// Returns the place of the first argument that may be a password. All later ones may be so too.
pub fn first_secret(command: &str, arguments: &[&[u8]]) -> Option<usize> {
    let is_sign = |word: &&[u8]| {
        let word = text::value(word).to_ascii_lowercase();
        word.contains("auth") || word.contains("pass") || word == "setuser"
    };
    match command {
        "auth" => Some(0),
        "hello" | "acl" | "config" | "sentinel" | "migrate" => {
            arguments.iter().position(is_sign).map(|at| at + 1)
        }
        _ => None,
    }
}

fn request(words: &[&[u8]]) -> Request {
    let Some((name, words)) = words.split_first() else { return Request::of_connection("") };
    let name = text::value(name);
    let command = name.to_ascii_lowercase();
    let shown = first_secret(&command, words).unwrap_or(usize::MAX);
    let argument =
        |(at, it): (usize, &&[u8])| if at < shown { text::value(it) } else { HIDDEN.into() };
    let mut arguments: Vec<String> = words.iter().enumerate().map(argument).collect();
    let (purpose, keys) = look_up(&command);
    let sets_with = |option| {
        command == "set" && arguments.iter().skip(2).any(|it| it.eq_ignore_ascii_case(option))
    };
    let is_insert = sets_with("nx") || matches!(&*command, "setnx" | "msetnx" | "hsetnx");
    let access = |at: usize| Access {
        is_insert,
        ttl: match &*command {
            "expire" => ttl("ex", arguments.get(1)),
            "pexpire" => ttl("px", arguments.get(1)),
            _ if sets_with("nx") => {
                (2..arguments.len()).find_map(|it| ttl(&arguments[it], arguments.get(it + 1)))
            }
            _ => None,
        },
        columns: columns(&command, &arguments[at + 1..]),
        ..Access::new(&arguments[at], purpose == Purpose::Write)
    };
    let accesses = Vec::from_iter(places(keys, &arguments).take(MOST_ITEMS).map(access));
    let kind = if is_script(&command) {
        words.first().copied()
    } else {
        accesses.first().map(|it| kind_of_key(&it.place))
    };
    let statement = Statement::new(&name, purpose).with_words(kind.unwrap_or_default());
    let (mut text, mut secrets) = (name.clone(), Vec::new());
    for (argument, secrecy) in arguments.iter().zip(secrecy_of_arguments(&command, &arguments)) {
        secrets.extend(secrecy.covers(argument).then(|| argument.clone()));
        let argument = secrecy.shown(argument);
        let quote = if argument.is_empty() || argument.contains(' ') { "\"" } else { "" };
        text.extend([" ", quote, argument, quote]);
    }
    // With `GET`, the reply is the old value.
    let unchanged = if sets_with("get") && !sets_with("xx") {
        Unchanged::Unsaid
    } else {
        table::unchanged(&command)
    };
    arguments.truncate(MOST_ITEMS);
    Request {
        secrets,
        parameters: arguments,
        accesses,
        unchanged,
        script: words.first().and_then(|it| script(&command, it)),
        control: table::control(&command),
        ..Request::new(statement, &text)
    }
}

/// A value has the secrecy of its key, and of the field before it. The command is in lower case.
pub fn secrecy_of_arguments(command: &str, arguments: &[String]) -> Vec<Secrecy> {
    let (purpose, keys) = look_up(command);
    let mut all = vec![Secrecy::None; arguments.len()];
    let mut keys = places(keys, arguments).filter(|_| purpose == Purpose::Write).peekable();
    while let Some(at) = keys.next() {
        let end = keys.peek().copied().unwrap_or(arguments.len());
        let of_key = Secrecy::of(&arguments[at]);
        // The other arguments of these commands are options and times.
        let values = match command {
            "set" => at + 1..end.min(at + 2),
            "setex" | "psetex" => at + 2..end,
            _ if command.contains("expire") => continue,
            _ => at + 1..end,
        };
        let has_fields = command.starts_with('h');
        for value in values.filter(|it| !has_fields || (it - at).is_multiple_of(2)) {
            let field = Some(&arguments[value - 1]).filter(|_| has_fields || command == "xadd");
            all[value] =
                field.map_or(of_key, |it| of_key.max(Secrecy::of_column(&arguments[at], it)));
        }
    }
    all
}

pub fn is_script(command: &str) -> bool {
    command.starts_with("eval") || command.starts_with("fcall")
}

/// Redis names a script by the SHA-1 of its text.
fn script(command: &str, first: &[u8]) -> Option<u64> {
    match command {
        "eval" => Some(hash(sha1_smol::Sha1::from(first).digest().to_string().as_bytes())),
        "evalsha" => Some(hash(&first.to_ascii_lowercase())),
        _ => None,
    }
}

/// Reads an option of `SET`.
fn ttl(option: &str, number: Option<&String>) -> Option<Ttl> {
    let number = number?.parse().ok()?;
    match &*option.to_ascii_lowercase() {
        "ex" => Some(Ttl::After(Duration::from_secs(number))),
        "px" => Some(Ttl::After(Duration::from_millis(number))),
        "exat" | "pxat" => Some(Ttl::At),
        _ => None,
    }
}

/// Returns what the keys of all items have in common, such as `stock` for `stock:17`.
fn kind_of_key(key: &str) -> &[u8] {
    let prefix = key.split(':').next().unwrap_or_default().as_bytes();
    if prefix.iter().any(u8::is_ascii_digit) { &[] } else { prefix }
}

fn places(keys: Keys, arguments: &[String]) -> impl Iterator<Item = usize> {
    let all = arguments.len();
    let (start, count, step) = match keys {
        Keys::None => (0, 0, 1),
        Keys::First => (0, 1, 1),
        Keys::Second => (1, 1, 1),
        Keys::FirstTwo => (0, 2, 1),
        Keys::All => (0, all, 1),
        Keys::AllButLast => (0, all.saturating_sub(1), 1),
        Keys::Pairs => (0, all, 2),
        Keys::Counted(at) => {
            (at + 1, arguments.get(at).and_then(|it| it.parse().ok()).unwrap_or(0), 1)
        }
        Keys::Streams => {
            let start = arguments.iter().position(|it| it.eq_ignore_ascii_case("streams"));
            start.map_or((0, 0, 1), |at| (at + 1, (all - at - 1) / 2, 1))
        }
    };
    (start..all).step_by(step).take(count)
}

/// `rest` has the arguments after the key.
fn columns(command: &str, rest: &[String]) -> Vec<(String, Option<String>)> {
    let string = |value: Option<&String>| vec![(VALUE.to_owned(), value.cloned())];
    let fields = |count: usize| rest.iter().take(count).map(|it| (it.clone(), None)).collect();
    match command {
        "set" | "setnx" | "getset" | "mset" | "msetnx" => string(rest.first()),
        "setex" | "psetex" => string(rest.get(1)),
        "get" | "mget" | "incr" | "decr" | "incrby" | "decrby" | "incrbyfloat" | "append" => {
            string(None)
        }
        "hset" | "hmset" | "hsetnx" => {
            rest.chunks(2).take(MOST_ITEMS).map(|it| (it[0].clone(), it.get(1).cloned())).collect()
        }
        "hget" | "hexists" | "hincrby" | "hincrbyfloat" => fields(1),
        "hmget" | "hdel" => fields(MOST_ITEMS),
        "hgetall" | "hvals" => vec![("*".to_owned(), None)],
        _ => Vec::new(),
    }
}
