//! Console connections: they read command lines and write answers.

use std::io::{ErrorKind, Read, Write};

use mio::event::Source;

/// The limit for the length of a line, and for unread output.
const MOST_BYTES: usize = 64 * 1024;

/// The connection of a console.
pub trait Stream: Read + Write + Source {}

impl<S: Read + Write + Source> Stream for S {}

pub struct Console {
    stream: Box<dyn Stream>,
    input: Vec<u8>,
    output: Vec<u8>,
}

impl Console {
    pub fn new(stream: Box<dyn Stream>) -> Self {
        Self { stream, input: Vec::new(), output: Vec::new() }
    }

    /// Returns the source to remove from the poll.
    pub fn source(&mut self) -> &mut dyn Source {
        &mut self.stream
    }

    /// Reads the available data. Returns false at the end of the stream or if a line is too long.
    pub fn read(&mut self, buffer: &mut [u8]) -> bool {
        loop {
            match self.stream.read(buffer) {
                Ok(0) => return false,
                Ok(count) => self.input.extend_from_slice(&buffer[..count]),
                Err(error) if error.kind() == ErrorKind::WouldBlock => return true,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => return false,
            }
            if self.input.len() > MOST_BYTES {
                return false;
            }
        }
    }

    /// Returns the complete lines and removes them from the buffer.
    pub fn take_lines(&mut self) -> impl Iterator<Item = String> {
        let end = self.input.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
        let whole: Vec<u8> = self.input.drain(..end).collect();
        let lines = whole.split(|byte| *byte == b'\n').map(String::from_utf8_lossy);
        let lines: Vec<String> = lines.map(|line| line.trim().to_owned()).collect();
        lines.into_iter().filter(|line| !line.is_empty())
    }

    pub fn push_line(&mut self, text: &str) {
        self.output.extend_from_slice(text.as_bytes());
        self.output.push(b'\n');
    }

    /// Writes as much output as possible. Returns false if the console is closed or does not read.
    pub fn write(&mut self) -> bool {
        while !self.output.is_empty() {
            match self.stream.write(&self.output) {
                Ok(0) => return false,
                Ok(count) => {
                    self.output.drain(..count);
                }
                Err(error) if error.kind() == ErrorKind::WouldBlock => break,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => return false,
            }
        }
        self.output.len() <= MOST_BYTES
    }
}
