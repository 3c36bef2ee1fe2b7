//! Commands as `MONITOR` shows them, and their replies.

use bytes::Bytes;
use fencepost_core::message::{Message, Sort};
use fencepost_product::log::{Logged, Meaning, joined};

use crate::model::resp::Reply;

/// The beginnings of the commands that only prepare or check a connection.
const ROUTINE: &[&str] = &[
    "ASKING",
    "CLIENT",
    "CLUSTER NODES",
    "CLUSTER SLOTS",
    "CONFIG",
    "EXEC",
    "HELLO",
    "INFO",
    "MULTI",
    "PING",
    "REPLCONF",
    "ROLE",
    "SCRIPT",
    "SELECT",
    "SUBSCRIBE",
    "UNSUBSCRIBE",
];

pub fn of(message: &Message) -> Option<Logged> {
    Some(match message {
        Message::Redis(words) => command(words),
        Message::RedisStream(commands) => {
            let all = commands.iter().map(|it| command(it));
            let text =
                joined(all.filter(|it| it.meaning != Meaning::Routine).map(|it| it.text), "; ");
            if text.is_empty() { Meaning::Routine } else { Meaning::Request }.with(text)
        }
        Message::RedisReply(answer) => match answer {
            _ if message.sort() == Sort::Unasked => Meaning::Push,
            Reply::Error(text) if text.starts_with(b"NOSCRIPT") => Meaning::Routine,
            Reply::Status(text) if text == "QUEUED" => Meaning::Queued,
            Reply::Error(_) => Meaning::Refused,
            _ => Meaning::Done,
        }
        .with(reply(answer)),
        _ => return None,
    })
}

fn command(words: &[Bytes]) -> Logged {
    let mut words = Vec::from_iter(words.iter().map(|it| word(it)));
    if let [name, rest @ ..] = &mut words[..] {
        name.make_ascii_uppercase();
        if let Some(script) = rest.first_mut().filter(|_| name.starts_with("EVAL")) {
            *script = "…".to_owned();
        }
    }
    let text = words.join(" ");
    let is_routine = ROUTINE.iter().any(|it| text.starts_with(it));
    if is_routine { Meaning::Routine } else { Meaning::Request }.with(text)
}

fn reply(answer: &Reply) -> String {
    match answer {
        Reply::Status(text) | Reply::Error(text) => String::from_utf8_lossy(text).into_owned(),
        Reply::Bulk(text) | Reply::Verbatim(text) => word(text),
        Reply::Int(number) => number.to_string(),
        Reply::Nil | Reply::NilArray | Reply::Null => "nil".to_owned(),
        Reply::Array(all) | Reply::Map(all) | Reply::Push(all) => {
            format!("[{}]", joined(all.iter().map(reply), ", "))
        }
    }
}

/// Writes bytes so that they stay one word.
pub fn word(bytes: &[u8]) -> String {
    match std::str::from_utf8(bytes) {
        Ok(text)
            if !text.is_empty()
                && !text.contains(|it: char| it.is_whitespace() || it.is_control()) =>
        {
            text.to_owned()
        }
        _ => format!("\"{}\"", bytes.escape_ascii()).replace(' ', "\\x20"),
    }
}
