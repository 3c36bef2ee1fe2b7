//! Describes any single event in words, also one that no timeline shows.

use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_core::note::Note;
use fencepost_timeline::words::cut;
use fencepost_world::history::{Event, History, MessageId};
use serde_json::{Value, json};

/// The most characters in the text of a message or a note.
const MAX_CONTENT: usize = 400;

/// The most characters in one word. A whole script counts as one word.
const MAX_WORD: usize = 48;

/// Returns what the node of an event did, without its name.
pub fn did(history: &History, event: Event) -> String {
    let name = |node: NodeId| history.name(node);
    match event {
        Event::Started { incarnation: 0 } => "starts".to_owned(),
        Event::Started { incarnation } => format!("starts again, no. {incarnation}"),
        Event::Sent(id) => {
            let to = name(history.message(id).to);
            format!("sends to {to}: {}", content(history, id))
        }
        Event::Delivered(id) => {
            let from = name(history.message(id).from);
            format!("gets from {from}: {}", content(history, id))
        }
        Event::Waiting(id) => format!("is paused, and does not read {}", route(history, id)),
        Event::Blocked(id) => format!("has {} blocked by a partition", route(history, id)),
        Event::Held(id) => format!("has {} held back", route(history, id)),
        Event::Lost { message, reason } => {
            format!("loses {}: {}", route(history, message), plain(&json!(reason)))
        }
        Event::Connecting { peer, .. } => format!("opens a connection to {}", name(peer)),
        Event::Noted(id) => noted(history, history.note(id)),
        Event::FaultBegan(id) => {
            format!("is struck by fault {}, {}", id.0 + 1, fault(history, id.0))
        }
        Event::FaultEnded(id) => format!("is rid of fault {}, {}", id.0 + 1, fault(history, id.0)),
        other => other.name().replace('-', " "),
    }
}

fn fault(history: &History, place: u32) -> String {
    history.faults.get(place as usize).map_or_else(|| "?".to_owned(), ToString::to_string)
}

/// Names a message with its sender and receiver: `write of buyer-1 to store`.
fn route(history: &History, id: MessageId) -> String {
    let envelope = history.message(id);
    let (from, to) = (history.name(envelope.from), history.name(envelope.to));
    format!("{} of {from} to {to}", envelope.message.word())
}

/// `SET lock:stock … NX PX 10000`, `write (order 1, stock 0, token 1)`.
fn content(history: &History, id: MessageId) -> String {
    let message = &history.message(id).message;
    let said = plain(&json!(message.readable()));
    let said = match message {
        Message::RedisReply(_) | Message::ShopReply(_) => format!("the answer {said}"),
        _ => said,
    };
    cut(&said, MAX_CONTENT)
}

fn noted(history: &History, note: &Note) -> String {
    let word = history.token_word();
    let with = |token: &Option<u64>| token.map(|it| format!(", {word} {it}")).unwrap_or_default();
    match note {
        Note::Acquiring { lock, .. } => format!("waits for {lock}"),
        Note::Acquired { lock, token, .. } => {
            format!("gets {lock}{}", with(&history.lock_token(*token)))
        }
        Note::Releasing { lock, .. } => format!("releases {lock}"),
        Note::StockServed { to, stock, token } => {
            format!("tells {} that the stock is {stock}{}", history.name(*to), with(token))
        }
        Note::WriteTaken { from, before, after, token, .. } => {
            let from = history.name(*from);
            format!("accepts an order of {from}{}: stock {before}→{after}", with(token))
        }
        Note::Fenced { from, write, token, mark } => {
            let (from, request) = (history.name(*from), if *write { "write" } else { "read" });
            match token {
                Some(token) => {
                    let why = fencepost_timeline::words::why_refused(word, *token, *mark);
                    format!("refuses a {request} of {from}: {why}")
                }
                None => format!("refuses a {request} of {from}: it has no token"),
            }
        }
        _ => {
            let mut fields = json!(note);
            for key in ["from", "to", "master", "peer"] {
                let node =
                    fields.get(key).and_then(Value::as_u64).and_then(|it| it.try_into().ok());
                if let Some(node) = node {
                    fields[key] = history.name(NodeId(node)).into();
                }
            }
            if let Some(fields) = fields.as_object_mut() {
                // These number the inputs of a process, which no report shows.
                fields.retain(|key, _| !key.ends_with("_by"));
            }
            cut(&format!("notes {}", plain(&fields)), MAX_CONTENT)
        }
    }
}

/// Returns a value without the signs of JSON. The field `kind` comes first, as its name.
fn plain(value: &Value) -> String {
    match value {
        Value::Null => "nil".to_owned(),
        Value::String(text) => {
            cut(&text.split_whitespace().collect::<Vec<_>>().join(" "), MAX_WORD)
        }
        Value::Array(items) => items.iter().map(plain).collect::<Vec<_>>().join(" "),
        Value::Object(fields) => {
            let rest = fields.iter().filter(|(key, value)| *key != "kind" && !value.is_null());
            let rest = rest.map(|(key, value)| match value {
                Value::Object(inner) if !inner.contains_key("kind") => {
                    format!("{key} ({})", plain(value))
                }
                _ => format!("{} {}", key.replace('_', " "), plain(value)),
            });
            match (fields.get("kind").map(plain), rest.collect::<Vec<_>>().join(", ")) {
                (Some(kind), rest) if rest.is_empty() => kind,
                (Some(kind), rest) => format!("{kind} ({rest})"),
                (None, rest) => rest,
            }
        }
        Value::Bool(_) | Value::Number(_) => value.to_string(),
    }
}
