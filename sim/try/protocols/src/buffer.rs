//! Collects one part of a stream from pieces of any size. It keeps only the start of a long part.

/// The bytes that a reader keeps of one message to an SQL server.
pub const MOST_OF_REQUEST: usize = 1 << 20;
/// The bytes that a reader keeps of any other message or line.
pub const MOST_OF_MESSAGE: usize = 1 << 16;

#[derive(Debug, Default)]
pub struct Buffer {
    pub bytes: Vec<u8>,
    /// The number of bytes so far, with those that it has dropped.
    pub length: usize,
}

impl Buffer {
    /// Takes input until it has seen `length` bytes. Returns whether it has.
    pub fn fill(&mut self, input: &mut &[u8], length: usize, most: usize) -> bool {
        self.advance(input, length.saturating_sub(self.length).min(input.len()), most);
        self.length >= length
    }

    /// Returns a header when it is complete, and again at each call until [`Self::clear`].
    pub fn header<const N: usize>(&mut self, input: &mut &[u8]) -> Option<[u8; N]> {
        self.fill(input, N, N);
        self.bytes.first_chunk().copied()
    }

    /// Returns the next line without its end.
    pub fn line(&mut self, input: &mut &[u8]) -> Option<Vec<u8>> {
        let end = memchr::memchr(b'\n', input);
        self.advance(input, end.unwrap_or(input.len()), MOST_OF_MESSAGE);
        end?;
        *input = &input[1..];
        let mut line = self.take().bytes;
        line.pop_if(|it| *it == b'\r');
        Some(line)
    }

    pub fn is_cut(&self) -> bool {
        self.length > self.bytes.len()
    }

    pub fn take(&mut self) -> Self {
        std::mem::take(self)
    }

    pub fn clear(&mut self) {
        self.bytes.clear();
        self.length = 0;
    }

    fn advance(&mut self, input: &mut &[u8], count: usize, most: usize) {
        let (taken, rest) = input.split_at(count);
        self.bytes.extend_from_slice(&taken[..count.min(most.saturating_sub(self.bytes.len()))]);
        self.length = self.length.saturating_add(count);
        *input = rest;
    }
}
