//! The data that a client has yet to read.

/// The gateway reads nothing from a client that has this much unread output.
pub const ENOUGH_OUTPUT_BYTES: usize = 1024 * 1024;

#[derive(Debug, Default)]
pub struct Output {
    pub bytes: Vec<u8>,
    written: usize,
}

impl Output {
    pub fn rest(&self) -> &[u8] {
        &self.bytes[self.written..]
    }

    pub fn wrote(&mut self, count: usize) {
        self.written += count;
        if self.written == self.bytes.len() {
            self.bytes.clear();
            self.bytes.shrink_to(ENOUGH_OUTPUT_BYTES);
            self.written = 0;
        } else if self.written > self.bytes.len() / 2 {
            self.bytes.drain(..self.written);
            self.written = 0;
        }
    }
}
