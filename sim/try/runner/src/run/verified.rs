//! Finds the data that `--verify` names in its requests. All of it is in lower case.
//!
//! A key counts only by its whole name, since `GET stock:old` says nothing about `stock`. A name
//! with a final `*` stands for all keys that begin so.

use std::collections::BTreeSet;

use fencepost_core::message::Message;
use fencepost_protocols::{Decoder, Operation, Protocol, Request};

use crate::record::traffic::Reader;

/// Returns the words of requests in SQL or another protocol. The tables are among them.
pub fn words_of(bytes: &[u8]) -> BTreeSet<String> {
    let text = String::from_utf8_lossy(bytes).to_lowercase();
    text.split(|c: char| !c.is_alphanumeric() && c != '_').map(str::to_owned).collect()
}

/// Returns the keys that a message to a simulated server may read.
pub fn keys_in(message: &Message) -> Vec<String> {
    match message {
        Message::Redis(words) => words.iter().flat_map(|it| keys_of_argument(it)).collect(),
        Message::ZooKeeper(_) => {
            let requests = Reader::default().requests_in(message);
            let paths = requests.iter().flat_map(|it| it.text.split(' '));
            // A znode shows its children, or their number.
            let with_children =
                |it: &str| [it.to_owned(), format!("{}/*", it.trim_end_matches('/'))];
            let all = paths.filter(|it| it.starts_with('/')).flat_map(with_children);
            all.map(|it| it.to_lowercase()).collect()
        }
        _ => Vec::new(),
    }
}

/// The same for the bytes of commands to a real Redis. The line breaks of a script split it, which loses no name.
pub fn keys_in_commands(bytes: &[u8]) -> impl Iterator<Item = String> {
    let lines = bytes.split(|it| *it == b'\n').map(<[u8]>::trim_ascii_end);
    lines.filter(|it| !matches!(it, [b'*' | b'$', ..])).flat_map(keys_of_argument)
}

/// The same for the first bytes of a connection, if they are inline commands.
pub fn keys_in_inline_commands(bytes: &[u8]) -> Vec<String> {
    let mut decoder = Decoder::default();
    let operations = decoder.from_client(bytes);
    let words = operations.into_iter().flat_map(|it| match it {
        Operation::Request(it) => [vec![it.statement.name], it.parameters].concat(),
        _ => Vec::new(),
    });
    let is_inline = decoder.protocol() == Some(Protocol::Redis);
    words.filter(|_| is_inline).flat_map(|it| keys_of_argument(it.as_bytes())).collect()
}

/// A script may build a key from any of its strings.
fn keys_of_argument(argument: &[u8]) -> Vec<String> {
    let text = String::from_utf8_lossy(argument);
    let strings = text.split(['"', '\'']).skip(1).step_by(2).filter(|it| !it.is_empty());
    // The copies' keys are spelt as in their requests, so this one has to be too.
    let as_key = Request::of_redis(&[b"DEL".as_slice(), argument]).parameters;
    as_key
        .into_iter()
        .chain(strings.map(|it| format!("{it}*")))
        .map(|it| it.to_lowercase())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_counts_whole_and_a_string_of_a_script_as_the_start_of_keys() {
        let keys = |command: &str| Vec::from_iter(keys_in_commands(command.as_bytes()));
        assert_eq!(keys("*2\r\n$3\r\nGET\r\n$9\r\nstock:Old\r\n")[..2], ["get", "stock:old"]);
        assert!(keys("return redis.call('get', 'stock:' .. 1)").contains(&"stock:*".to_owned()));
    }

    #[test]
    fn an_inline_command_names_its_key_and_a_request_of_http_names_none() {
        assert_eq!(keys_in_inline_commands(b"GET Stock\r\n"), ["get", "stock"]);
        assert_eq!(keys_in_inline_commands(b"GET stock HTTP/1.0\r\n\r\n"), [""; 0]);
    }
}
