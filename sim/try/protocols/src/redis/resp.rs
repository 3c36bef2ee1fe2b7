//! Finds the values in one direction of a connection to Redis. Source: "Redis serialization protocol specification".

use crate::buffer::Buffer;
use crate::operation::Unreadable::{self, LostFraming};
use crate::text::MOST_BYTES_OF_VALUE;

const MOST_DEPTH: usize = 128;
const MOST_LEAVES: usize = super::MOST_WORDS;

/// A whole command or reply, without its nesting.
#[derive(Default)]
pub struct Value {
    /// Its first byte.
    pub kind: u8,
    /// The number of elements, if it is an aggregate. A map has two for each entry, as in RESP2.
    pub elements: Option<u64>,
    pub leaves: Vec<Leaf>,
}

pub struct Leaf {
    pub kind: u8,
    /// The element of the outermost aggregate to which it belongs.
    pub element: u64,
    /// `None` is nil.
    pub bytes: Option<Vec<u8>>,
}

pub enum Item {
    Value(Value),
    /// A line that is no RESP.
    Line(Vec<u8>),
}

#[derive(Default)]
pub struct Stream {
    buffer: Buffer,
    /// The kind and the length of the string that is coming.
    string: Option<(u8, usize)>,
    /// The kind of each open aggregate, and the number of elements that it lacks.
    open: Vec<(u8, u64)>,
    value: Value,
}

impl Stream {
    /// `starts` has the bytes with which a value can start.
    pub fn next(&mut self, input: &mut &[u8], starts: &[u8]) -> Result<Option<Item>, Unreadable> {
        loop {
            let is_complete = if let Some((kind, length)) = self.string {
                if !self.buffer.fill(input, length + 2, length.min(MOST_BYTES_OF_VALUE)) {
                    return Ok(None);
                }
                self.string = None;
                let bytes = self.buffer.take().bytes;
                self.add_leaf(kind, Some(bytes))
            } else {
                let Some(line) = self.buffer.line(input) else { return Ok(None) };
                if self.open.is_empty() {
                    match line.first() {
                        Some(kind) if starts.contains(kind) => self.value.kind = *kind,
                        _ => return Ok(Some(Item::Line(line))),
                    }
                }
                self.add_line(&line).ok_or(LostFraming)?
            };
            if is_complete {
                return Ok(Some(Item::Value(std::mem::take(&mut self.value))));
            }
        }
    }

    /// Returns whether the value is complete.
    fn add_line(&mut self, line: &[u8]) -> Option<bool> {
        let (&kind, rest) = line.split_first()?;
        let number = || std::str::from_utf8(rest).ok()?.parse::<u32>().ok();
        Some(match (kind, rest) {
            (b'_', _) | (b'$' | b'*', b"-1") => self.add_leaf(kind, None),
            (b'+' | b'-' | b':' | b',' | b'#' | b'(', _) => {
                self.add_leaf(kind, Some(rest[..rest.len().min(MOST_BYTES_OF_VALUE)].to_vec()))
            }
            (b'$' | b'!' | b'=', _) => {
                self.string = Some((kind, number().filter(|it| *it < 1 << 31)? as usize));
                false
            }
            (b'*' | b'~' | b'>' | b'%' | b'|', _) if self.open.len() < MOST_DEPTH => {
                let count = u64::from(number()?) * if matches!(kind, b'%' | b'|') { 2 } else { 1 };
                if self.open.is_empty() && kind != b'|' {
                    self.value.elements = Some(count);
                }
                self.open.push((kind, count + 1));
                self.count_element()
            }
            _ => return None,
        })
    }

    fn add_leaf(&mut self, kind: u8, bytes: Option<Vec<u8>>) -> bool {
        if self.value.leaves.len() < MOST_LEAVES && self.open.iter().all(|it| it.0 != b'|') {
            let lacking = self.open.first().map_or(0, |it| it.1);
            let element = self.value.elements.unwrap_or(0).saturating_sub(lacking);
            self.value.leaves.push(Leaf { kind, element, bytes });
        }
        self.count_element()
    }

    fn count_element(&mut self) -> bool {
        while let Some((kind, lacking)) = self.open.pop() {
            if lacking > 1 {
                self.open.push((kind, lacking - 1));
                return false;
            }
            // An attribute stands before its value, and is no element.
            if kind == b'|' {
                return false;
            }
        }
        true
    }
}
