//! How much data a client has sent, and how much it has yet to read.

use fencepost_models::message::Message;
use fencepost_models::zookeeper::protocol::{Op, Packet};

/// What a message takes beside what it says: so many of one byte are bounded too.
pub const MESSAGE_BYTES: usize = 128;

/// A client that has so much yet to read is asked for nothing more.
pub const ENOUGH_OUTPUT_BYTES: usize = 1024 * 1024;

/// What a client has yet to read.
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

/// Returns about how much memory a message takes.
pub fn size_of_message(message: &Message) -> usize {
    MESSAGE_BYTES
        + match message {
            Message::Redis(arguments) => {
                arguments.iter().map(|argument| size_of_val(argument) + argument.len()).sum()
            }
            Message::Bytes(bytes) => bytes.len(),
            Message::Other(payload) => payload.bytes(),
            Message::ZooKeeper(packet) => match &**packet {
                Packet::Request { op, .. } => size_of_request(op),
                _ => 0,
            },
            _ => 0,
        }
}

fn size_of_request(op: &Op) -> usize {
    match op {
        Op::Create { path, data, .. } | Op::SetData { path, data, .. } => path.len() + data.len(),
        Op::Delete { path, .. }
        | Op::Exists { path, .. }
        | Op::GetData { path, .. }
        | Op::GetChildren { path, .. }
        | Op::Check { path, .. }
        | Op::Sync { path } => path.len(),
        Op::Multi(parts) => {
            parts.iter().map(|part| size_of_val(part) + size_of_request(part)).sum()
        }
        Op::SetWatches(watches) => {
            let all = [&watches.data, &watches.exist, &watches.child].into_iter().flatten();
            all.map(|path| size_of_val(path) + path.len()).sum()
        }
        Op::Ping | Op::CloseSession => 0,
    }
}
