//! Reads RESP2, RESP3 and inline commands, and finds the request to each reply.
//!
//! Other protocols with one command a line look like inline commands. Their requests are read, but not their replies.

mod command;
mod resp;
mod table;

use std::collections::VecDeque;

pub use self::command::{VALUE, is_script, secrecy_of_arguments};
use self::resp::{Item, Stream, Value};
use crate::decoder::Reader;
use crate::operation::{MOST_ITEMS, MOST_ROWS, Output, Reply, Request, Unreadable, check_length};
use crate::text;

/// The words that a reader keeps of one command.
const MOST_WORDS: usize = 256;

/// A reply in RESP begins with one of these bytes.
const REPLY_TYPES: &[u8] = b"+-:,#(_$!=*~>%|";

#[derive(Default)]
pub struct Redis {
    client: Stream,
    server: Stream,
    has_sent_resp: bool,
    has_server_spoken: bool,
    /// Whether the server answers in another protocol.
    is_foreign: bool,
    /// The bytes of data that follow a command of memcached.
    data: usize,
    unanswered: VecDeque<Unanswered>,
    /// `CLIENT REPLY OFF` and `CLIENT REPLY SKIP`.
    is_silent: bool,
    skips_next: bool,
    is_subscribed: bool,
    /// Further confirmations can follow that of the last channel, since a bare `UNSUBSCRIBE` gets any number of them.
    has_left_channels: bool,
    is_in_transaction: bool,
}

struct Unanswered {
    request: u64,
    command: String,
    /// `SUBSCRIBE` and the like get one reply for each channel.
    channels: usize,
    has_secret: bool,
}

impl Redis {
    pub fn is_command(word: &[u8]) -> bool {
        word.first().is_some_and(u8::is_ascii_alphabetic)
            && word.iter().all(|it| it.is_ascii_alphabetic() || b"._-".contains(it))
    }

    fn send(&mut self, words: &[&[u8]], output: &mut Output) {
        let Some((name, arguments)) = words.split_first() else { return };
        let command = text::value(name).to_ascii_lowercase();
        let request = output.request(Request::of_redis(words));
        let mut is_skipped = std::mem::take(&mut self.skips_next);
        if let ("client", [reply, mode]) = (&*command, arguments)
            && reply.eq_ignore_ascii_case(b"reply")
        {
            let is = |word: &[u8]| mode.eq_ignore_ascii_case(word);
            self.is_silent = is(b"off") || self.is_silent && !is(b"on");
            (self.skips_next, is_skipped) = (is(b"skip"), is(b"skip"));
        }
        if !self.is_silent && !is_skipped && !self.is_foreign {
            // `CONFIG GET *` and `ACL LIST` return passwords.
            let has_secret = matches!(&*command, "config" | "acl")
                || command::first_secret(&command, arguments).is_some();
            let channels = arguments.len();
            self.unanswered.push_back(Unanswered { request, command, channels, has_secret });
        }
    }

    fn send_inline(&mut self, line: &[u8], output: &mut Output) {
        let words = inline_words(line);
        if words.first().is_some_and(|it| Self::is_command(it)) {
            self.send(&words, output);
            self.data = length_of_data(&words).filter(|_| !self.has_sent_resp).unwrap_or(0);
        }
    }

    /// Whether the server has sent this value without a request of its own.
    fn is_unasked(&mut self, value: &Value) -> bool {
        let word = |at: usize| value.leaves.get(at).and_then(|it| it.bytes.as_deref());
        let awaited = self.unanswered.front_mut().filter(|it| it.command.ends_with("subscribe"));
        if value.kind != b'>' && !(value.kind == b'*' && (self.is_subscribed || awaited.is_some()))
        {
            return false;
        }
        let first = word(0).unwrap_or_default();
        if !first.ends_with(b"subscribe") {
            return value.kind == b'>' || first.ends_with(b"message") && !self.has_left_channels;
        }
        // RESP3 has a type for messages, so its arrays are always replies.
        (self.is_subscribed, self.has_left_channels) = (value.kind == b'*', word(2) == Some(b"0"));
        awaited.filter(|it| it.command.as_bytes() == first).is_none_or(|it| {
            it.channels = it.channels.saturating_sub(1);
            it.channels > 0
        })
    }

    fn answer(&mut self, value: &Value, output: &mut Output) {
        let Some(asked) = self.unanswered.pop_front() else { return };
        self.is_subscribed &= !self.has_left_channels || asked.command.ends_with("subscribe");
        // The other commands of a transaction take effect although one has failed.
        let has_committed = asked.command == "exec" && value.elements.is_some();
        let error = value.leaves.iter().find(|it| !has_committed && matches!(it.kind, b'-' | b'!'));
        let error = error.and_then(|it| it.bytes.as_deref()).map(text::message);
        match &*asked.command {
            "multi" if error.is_none() => self.is_in_transaction = true,
            "exec" | "discard" => self.is_in_transaction = false,
            "reset" => (self.is_in_transaction, self.is_subscribed) = (false, false),
            _ => {}
        }
        let has_value = error.is_none() && value.leaves.iter().any(|it| it.bytes.is_some());
        let count = value.elements.unwrap_or(has_value.into());
        let row = |element| {
            let leaves = value.leaves.iter().filter(|it| it.element == element).take(MOST_ITEMS);
            Vec::from_iter(
                leaves.map(|it| it.bytes.as_deref().map_or(text::NULL.into(), text::value)),
            )
        };
        let shown = if asked.has_secret { 0 } else { count.min(MOST_ROWS as u64) };
        let mut reply = Reply {
            request: asked.request,
            rows: (0..shown).map(row).collect(),
            count,
            is_rolled_back: asked.command == "exec" && !has_committed && error.is_none(),
            error,
            is_in_transaction: self.is_in_transaction,
            ..Reply::default()
        };
        reply.hide_quoted_secrets(asked.has_secret);
        output.reply(reply);
    }
}

impl Reader for Redis {
    fn read_client(&mut self, mut input: &[u8], output: &mut Output) -> Result<(), Unreadable> {
        loop {
            let skipped = self.data.min(input.len());
            (input, self.data) = (&input[skipped..], self.data - skipped);
            match self.client.next(&mut input, b"*")? {
                None => return Ok(()),
                Some(Item::Line(line)) => self.send_inline(&line, output),
                Some(Item::Value(value)) => {
                    self.has_sent_resp = true;
                    let words = value.leaves.iter().filter_map(|it| it.bytes.as_deref());
                    self.send(&Vec::from_iter(words), output);
                }
            }
            check_length(&self.unanswered)?;
        }
    }

    fn read_server(&mut self, mut input: &[u8], output: &mut Output) -> Result<(), Unreadable> {
        // A foreign answer may have no line break at which it would show.
        if !std::mem::replace(&mut self.has_server_spoken, true)
            && !self.has_sent_resp
            && input.first().is_some_and(|it| !REPLY_TYPES.contains(it))
        {
            (self.is_foreign, self.unanswered) = (true, VecDeque::new());
        }
        while !self.is_foreign {
            match self.server.next(&mut input, REPLY_TYPES) {
                Ok(None) => break,
                Ok(Some(Item::Value(value))) if self.is_unasked(&value) => {}
                Ok(Some(Item::Value(value))) => self.answer(&value, output),
                _ if self.has_sent_resp => return Err(Unreadable::LostFraming),
                _ => (self.is_foreign, self.unanswered) = (true, VecDeque::new()),
            }
        }
        Ok(())
    }

    fn is_foreign(&self) -> bool {
        self.is_foreign
    }
}

/// A word in quotes keeps its escapes.
fn inline_words(mut line: &[u8]) -> Vec<&[u8]> {
    let mut words = Vec::new();
    while let rest @ [first, after @ ..] = line.trim_ascii_start()
        && words.len() < MOST_WORDS
    {
        let (rest, end) = if matches!(first, b'"' | b'\'') {
            (after, (0..after.len()).find(|at| after[*at] == *first && rest[*at] != b'\\'))
        } else {
            (rest, rest.iter().position(u8::is_ascii_whitespace))
        };
        words.push(&rest[..end.unwrap_or(rest.len())]);
        line = end.map_or(&[], |at| &rest[at + 1..]);
    }
    words
}

/// Reads memcached's `set KEY FLAGS SECONDS BYTES` and its relatives. Redis has no command of that form.
fn length_of_data(words: &[&[u8]]) -> Option<usize> {
    let number = |it: &[u8]| std::str::from_utf8(it).ok()?.parse::<i32>().ok();
    let [
        b"set" | b"add" | b"replace" | b"append" | b"prepend" | b"cas",
        _,
        flags,
        seconds,
        length,
        ..,
    ] = words
    else {
        return None;
    };
    number(flags).and(number(seconds)).and(number(length))?.try_into().ok()
}
