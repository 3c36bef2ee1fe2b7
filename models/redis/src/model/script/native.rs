//! Carries out the simplest scripts without Lua.
//!
//! Most scripts of locks compare and delete, or set and count. They consist of `if`, `return` and numbered calls
//! ([`number_calls`](super::sites::number_calls)). Lua takes several times as long for such a script as the commands
//! in it. The result is the same: `tests.rs` runs each form both ways.

use bytes::Bytes;

use super::Digest;
use super::convert::{one_line, truncated};
use super::library::answer;
use super::runner::{Call, RUNNERS_MAX};
use super::sites::{NUMBERED_CALL, Word};
use super::vm::{CHUNK_NAME, failure_text};
use crate::model::engine::Data;
use crate::model::resp::Reply;

/// The commands that a native script may call. Each answers with an integer, a text, a status or nothing, whatever
/// its arguments are: a list would need Lua's rules for tables.
const COMMANDS: [&[u8]; 10] = [
    b"get", b"set", b"del", b"incr", b"exists", b"expire", b"pexpire", b"pttl", b"hexists",
    b"hincrby",
];

/// A script as a list of steps.
pub(super) struct Program {
    steps: Vec<Step>,
    /// The calls, each with its line in the script.
    calls: Vec<(Vec<Word>, usize)>,
    /// One for each number of keys and arguments that the script was called with.
    shapes: Vec<Shape>,
}

/// The calls with the keys and arguments of the last run. Most of them are the same the next time.
struct Shape {
    keys: usize,
    passed: Vec<Bytes>,
    calls: Vec<Call>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// `if numbered_call(call) [== ARGV[equals]] then`. Otherwise the script goes on at a later step.
    If {
        call: usize,
        equals: Option<usize>,
        otherwise: usize,
    },
    Return(Value),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Value {
    Call(usize),
    Number(i64),
    False,
}

impl Program {
    /// Reads a script whose calls are numbered. `None` if it has anything else than a program can do.
    pub(super) fn new(text: &[u8], calls: &[Vec<Word>]) -> Option<Self> {
        let is_simple = |words: &Vec<Word>| match words.first() {
            Some(Word::Text(name)) => COMMANDS.iter().any(|it| name.eq_ignore_ascii_case(it)),
            _ => false,
        };
        if calls.is_empty() || !calls.iter().all(is_simple) {
            return None;
        }
        let text = std::str::from_utf8(text).ok()?;
        let (mut words, mut steps, mut lines) = (tokens(text).into_iter(), Vec::new(), Vec::new());
        let mut open = Vec::new();
        while let Some((word, line)) = words.next() {
            let mut call = |word: &str| {
                let number = word.strip_prefix(NUMBERED_CALL)?.strip_prefix('(')?;
                let number: usize = number.strip_suffix(')')?.parse().ok()?;
                lines.push(line);
                // The calls stand in the text in the order of their numbers.
                (number == lines.len()).then(|| number - 1)
            };
            match word {
                "if" => {
                    let call = call(words.next()?.0)?;
                    let equals = match words.next()?.0 {
                        "then" => None,
                        "==" => {
                            let number =
                                words.next()?.0.strip_prefix("ARGV[")?.strip_suffix(']')?;
                            (words.next()?.0 == "then").then_some(())?;
                            Some(number.parse().ok()?)
                        }
                        _ => return None,
                    };
                    open.push(steps.len());
                    steps.push(Step::If { call, equals, otherwise: 0 });
                }
                "end" => {
                    let place = open.pop()?;
                    let after = steps.len();
                    if let Step::If { otherwise, .. } = &mut steps[place] {
                        *otherwise = after;
                    }
                }
                "return" => {
                    let value = match words.next()?.0 {
                        "false" => Value::False,
                        number if number.bytes().all(|byte| byte.is_ascii_digit()) => {
                            // Longer ones may lose digits in Lua.
                            Value::Number(number.parse().ok().filter(|it| *it < 1 << 53)?)
                        }
                        word => Value::Call(call(word)?),
                    };
                    steps.push(Step::Return(value));
                }
                _ => return None,
            }
        }
        let is_whole = open.is_empty() && lines.len() == calls.len();
        let calls = calls.iter().cloned().zip(lines).collect();
        is_whole.then_some(Self { steps, calls, shapes: Vec::new() })
    }

    /// Carries the script out. `None` if it was called with too many different numbers of arguments.
    pub(super) fn run(
        &mut self,
        data: &mut Data,
        digest: Digest,
        keys: usize,
        arguments: &[Bytes],
    ) -> Option<Reply> {
        let place = self.pass(keys, arguments)?;
        let mut call = |number: usize| {
            let call = &self.shapes[place].calls[number];
            let reply = call.handler.map(|command| data.call_for_script(command, &call.words));
            answer(reply).map_err(|text| {
                let line = self.calls[number].1.to_string();
                Reply::Error(failure_text(text, digest, CHUNK_NAME.as_bytes(), line.as_bytes()))
            })
        };
        let mut at = 0;
        while let Some(step) = self.steps.get(at) {
            at += 1;
            match *step {
                Step::If { call: number, equals, otherwise } => {
                    let is_met = match (call(number), equals) {
                        (Err(error), _) => return Some(error),
                        (Ok(reply), None) => !is_false(&reply),
                        (Ok(reply), Some(index)) => {
                            let argument =
                                index.checked_sub(1).and_then(|at| arguments.get(keys + at));
                            argument.is_some_and(|argument| text_of(&reply) == Some(argument))
                        }
                    };
                    if !is_met {
                        at = otherwise;
                    }
                }
                Step::Return(Value::False) => return Some(Reply::Nil),
                Step::Return(Value::Number(number)) => return Some(Reply::Int(number)),
                Step::Return(Value::Call(number)) => {
                    return Some(call(number).map_or_else(|error| error, returned));
                }
            }
        }
        Some(Reply::Nil)
    }

    /// Puts the arguments into the calls. Returns the place of their shape.
    fn pass(&mut self, keys: usize, arguments: &[Bytes]) -> Option<usize> {
        let is_it = |shape: &Shape| shape.keys == keys && shape.passed.len() == arguments.len();
        if let Some(place) = self.shapes.iter().position(is_it) {
            let Shape { passed, calls, .. } = &mut self.shapes[place];
            for (place, (old, new)) in passed.iter_mut().zip(arguments).enumerate() {
                if old != new {
                    calls.iter_mut().for_each(|call| call.pass(place, new));
                    *old = new.clone();
                }
            }
            return Some(place);
        }
        if self.shapes.len() == RUNNERS_MAX {
            return None;
        }
        let calls = self.calls.iter().map(|(words, _)| Call::new(words, keys, arguments)).collect();
        self.shapes.push(Shape { keys, passed: arguments.to_vec(), calls });
        Some(self.shapes.len() - 1)
    }
}

/// The words of a script, each with its line. A call, an index and an operator are words.
fn tokens(text: &str) -> Vec<(&str, usize)> {
    let lines = text.lines().zip(1..);
    lines
        .flat_map(|(line, number)| line.split_whitespace().map(move |word| (word, number)))
        .collect()
}

/// Whether a reply is `false` in Lua.
const fn is_false(reply: &Reply) -> bool {
    matches!(reply, Reply::Nil | Reply::NilArray | Reply::Null)
}

/// The text of a reply that is a string in Lua.
const fn text_of(reply: &Reply) -> Option<&Bytes> {
    match reply {
        Reply::Bulk(text) | Reply::Verbatim(text) => Some(text),
        _ => None,
    }
}

/// A reply on its way through Lua and back. Numbers are floating there.
fn returned(reply: Reply) -> Reply {
    match reply {
        Reply::Int(number) => Reply::Int(truncated(number as f64)),
        Reply::Verbatim(text) => Reply::Bulk(text),
        Reply::Status(text) => Reply::Status(one_line(&text)),
        reply if is_false(&reply) => Reply::Nil,
        reply => reply,
    }
}
