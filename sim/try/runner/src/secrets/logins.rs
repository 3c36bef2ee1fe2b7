//! Takes the passwords out of the commands to Redis, before the history has them.
//!
//! Each login becomes that of the default user, whom a Redis without a password always accepts.

use bytes::Bytes;
use fencepost_core::message::Message;
use fencepost_scenario::backends::protocol::{Codec, Decoded, NoEncoding};

use super::{HIDDEN, learn};

const DEFAULT_USER: Bytes = Bytes::from_static(b"default");

/// The commands that can have a password.
const COMMANDS: [&str; 6] = ["AUTH", "HELLO", "ACL", "CONFIG", "SENTINEL", "MIGRATE"];

/// Their options, each with the distance to its password.
const OPTIONS: [(&str, usize); 7] = [
    ("AUTH", 1),
    ("AUTH2", 2),
    ("requirepass", 1),
    ("masterauth", 1),
    ("primaryauth", 1),
    ("auth-pass", 1),
    ("sentinel-pass", 1),
];

pub fn guarded(codec: Box<dyn Codec>) -> Box<dyn Codec> {
    Box::new(Guarded(codec))
}

struct Guarded(Box<dyn Codec>);

impl Codec for Guarded {
    fn feed(&mut self, bytes: &[u8]) {
        self.0.feed(bytes);
    }

    fn decode(&mut self, out: &mut Vec<u8>) -> Decoded {
        match self.0.decode(out) {
            Decoded::Message(Message::Redis(words))
                if words.len() > 1 && COMMANDS.iter().any(|it| is(&words[0], it)) =>
            {
                Decoded::Message(Message::Redis(without_passwords(words.to_vec()).into()))
            }
            other => other,
        }
    }

    fn encode(&mut self, message: &Message, out: &mut Vec<u8>) -> Result<(), NoEncoding> {
        self.0.encode(message, out)
    }

    fn take_unsupported(&mut self) -> Option<String> {
        self.0.take_unsupported()
    }
}

fn is(word: &Bytes, name: &str) -> bool {
    word.eq_ignore_ascii_case(name.as_bytes())
}

/// Replaces a word from this byte on. An empty password means that there is none.
fn hide(word: &mut Bytes, from: usize) {
    if word.len() > from {
        learn(&String::from_utf8_lossy(&word[from..]));
        *word = [&word[..from], HIDDEN.as_bytes()].concat().into();
    }
}

fn without_passwords(mut words: Vec<Bytes>) -> Vec<Bytes> {
    if words.len() == 2 && is(&words[0], "AUTH") {
        words.insert(1, DEFAULT_USER);
    }
    if is(&words[0], "AUTH") || is(&words[0], "HELLO") {
        let login = words.iter().position(|it| is(it, "AUTH")).map(|at| &mut words[at..]);
        if let Some([_, user, rest @ ..]) = login {
            *user = DEFAULT_USER;
            rest.iter_mut().take(1).for_each(|it| hide(it, 0));
        }
    } else if is(&words[0], "ACL") {
        words
            .iter_mut()
            .filter(|it| matches!(it.first(), Some(b'>' | b'<')))
            .for_each(|it| hide(it, 1));
    } else if !is(&words[1], "GET") {
        for (option, distance) in OPTIONS {
            let place = words.iter().position(|it| is(it, option));
            place
                .and_then(|at| words.get_mut(at + distance))
                .into_iter()
                .for_each(|it| hide(it, 0));
        }
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_command_keeps_its_password() {
        let words = |text: &'static str| text.split(' ').map(Bytes::from).collect::<Vec<_>>();
        for (sent, kept) in [
            ("auth x", "auth default REDACTED"),
            ("HELLO 3 AUTH app x SETNAME a", "HELLO 3 AUTH default REDACTED SETNAME a"),
            ("HELLO 3 AUTH", "HELLO 3 AUTH"),
            ("ACL SETUSER app on >x", "ACL SETUSER app on >REDACTED"),
            ("CONFIG SET requirepass x", "CONFIG SET requirepass REDACTED"),
            ("CONFIG GET requirepass save", "CONFIG GET requirepass save"),
            ("MIGRATE h 1 k 0 9 AUTH2 app x", "MIGRATE h 1 k 0 9 AUTH2 app REDACTED"),
        ] {
            assert_eq!(without_passwords(words(sent)), words(kept));
        }
    }
}
