//! Recognizes the commands with which clients ask for a lock.

use std::time::Duration;

use bytes::Bytes;
use fencepost_models::message::Message;
use fencepost_models::note::Name;
use fencepost_models::zookeeper::protocol::{Op, Packet};

/// A command that may ask for a lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ask {
    pub lock: Name,
    pub form: Form,
    /// The lease, if the command says it.
    pub lease: Option<Duration>,
}

/// The form of a command that may ask for a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Form {
    /// A command that sets a key only if it does not exist.
    SetNew,
    /// A script with so many arguments. Libraries release and renew locks with scripts too, which
    /// mostly have another number of arguments.
    Script(usize),
    /// A new node in a queue of znodes.
    Queue,
}

impl Ask {
    /// Reads a command. `None` if it cannot ask for a lock.
    pub fn of(message: &Message) -> Option<Self> {
        match message {
            Message::Redis(words) => of_redis(words),
            Message::ZooKeeper(packet) => match &**packet {
                Packet::Request { op: Op::Create { path, mode, .. }, .. } if mode.sequential => {
                    let (queue, _) = path.rsplit_once('/')?;
                    Some(Self { lock: Name::from(queue), form: Form::Queue, lease: None })
                }
                _ => None,
            },
            _ => None,
        }
    }
}

fn of_redis(words: &[Bytes]) -> Option<Ask> {
    let is = |word: &Bytes, name: &str| word.eq_ignore_ascii_case(name.as_bytes());
    let [command, first, rest @ ..] = words else { return None };
    if is(command, "SETNX") || is(command, "SET") && rest.iter().skip(1).any(|word| is(word, "NX"))
    {
        let after = |name: &str| -> Option<u64> {
            let pair = rest.windows(2).find(|pair| is(&pair[0], name))?;
            std::str::from_utf8(&pair[1]).ok()?.parse().ok()
        };
        let lease = after("PX").map(Duration::from_millis);
        let lease = lease.or_else(|| after("EX").map(Duration::from_secs));
        return Some(Ask { lock: first.clone().into(), form: Form::SetNew, lease });
    }
    let is_script = ["EVAL", "EVALSHA", "FCALL"].iter().any(|name| is(command, name));
    let has_keys = rest.first().is_some_and(|count| !is(count, "0"));
    let key = rest.get(1).filter(|_| is_script && has_keys)?;
    Some(Ask { lock: key.clone().into(), form: Form::Script(words.len()), lease: None })
}

/// Returns whether a command names this lock, as a holder's check or renewal does.
pub fn names(message: &Message, lock: &Name) -> bool {
    match message {
        Message::Redis(words) => words.iter().skip(1).any(|word| word == lock.as_bytes()),
        Message::ZooKeeper(packet) => match &**packet {
            Packet::Request {
                op:
                    Op::Exists { path, .. } | Op::GetData { path, .. } | Op::GetChildren { path, .. },
                ..
            } => path.as_bytes().starts_with(lock.as_bytes()),
            _ => false,
        },
        _ => false,
    }
}

/// Returns whether a command of a client gives back a place in this queue of znodes.
pub fn leaves_queue(message: &Message, lock: &Name) -> bool {
    let Message::ZooKeeper(packet) = message else { return false };
    match &**packet {
        Packet::Request { op: Op::Delete { path, .. }, .. } => {
            path.rsplit_once('/').is_some_and(|(queue, _)| *lock == Name::from(queue))
        }
        Packet::Request { op: Op::CloseSession, .. } => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ask(command: &str) -> Option<(String, Form)> {
        let words = command.split(' ').map(|word| Bytes::copy_from_slice(word.as_bytes()));
        let ask = Ask::of(&Message::Redis(words.collect()))?;
        Some((ask.lock.to_string(), ask.form))
    }

    #[test]
    fn a_key_that_must_be_new_or_a_script_can_be_a_lock() {
        assert_eq!(ask("SET l me NX PX 5"), Some(("l".to_owned(), Form::SetNew)));
        assert_eq!(ask("set l me px 5 nx"), Some(("l".to_owned(), Form::SetNew)));
        assert_eq!(ask("SETNX l me"), Some(("l".to_owned(), Form::SetNew)));
        assert_eq!(ask("EVALSHA abc 1 l me 5"), Some(("l".to_owned(), Form::Script(6))));
    }

    #[test]
    fn a_command_may_say_its_lease() {
        let lease = |command: &str| {
            let words = command.split(' ').map(|word| Bytes::copy_from_slice(word.as_bytes()));
            Ask::of(&Message::Redis(words.collect())).unwrap().lease
        };
        assert_eq!(lease("SET l me NX PX 1500"), Some(Duration::from_millis(1_500)));
        assert_eq!(lease("SET l me EX 3 NX"), Some(Duration::from_secs(3)));
        assert_eq!(lease("SET l me NX"), None);
    }

    #[test]
    fn other_commands_ask_for_no_lock() {
        for command in
            ["PING", "GET l", "SET l nx", "SET l me PX 5", "EVAL return 0", "EVAL x", "DEL l"]
        {
            assert_eq!(ask(command), None, "{command}");
        }
    }
}
