//! Finds the messages in one direction of a connection to MySQL. Sources: "MySQL Packets" and "Compression".

use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;

use crate::buffer::Buffer;
use crate::operation::Unreadable;

/// A packet of this length continues in the next one.
pub const LONGEST: usize = 0xff_ffff;

pub struct Message {
    /// The sequence number of its last packet.
    pub sequence: u8,
    pub body: Buffer,
}

#[derive(Default)]
pub struct Stream {
    pub is_compressed: bool,
    /// The compressed packet that is coming.
    header: Buffer,
    compressed: Buffer,
    /// The content of the last compressed packet, and how much of it is read.
    plain: Vec<u8>,
    position: usize,
    packets: Packets,
}

impl Stream {
    pub fn next(&mut self, input: &mut &[u8], most: usize) -> Result<Option<Message>, Unreadable> {
        if !self.is_compressed {
            return Ok(self.packets.next(input, most));
        }
        loop {
            let mut rest = &self.plain[self.position..];
            let message = self.packets.next(&mut rest, most);
            self.position = self.plain.len() - rest.len();
            if message.is_some() {
                return Ok(message);
            }
            (self.plain, self.position) = (Vec::new(), 0);
            let Some([a, b, c, _, d, e, f]) = self.header.header(input) else { return Ok(None) };
            if !self.compressed.fill(input, length([a, b, c]), LONGEST) {
                return Ok(None);
            }
            self.header.clear();
            let bytes = self.compressed.take().bytes;
            self.plain = match length([d, e, f]) {
                0 => bytes,
                length => decompress_to_vec_zlib_with_limit(&bytes, length)
                    .or(Err(Unreadable::LostFraming))?,
            };
        }
    }
}

#[derive(Default)]
struct Packets {
    header: Buffer,
    body: Buffer,
    /// The length of the earlier packets of this message.
    earlier: usize,
}

impl Packets {
    fn next(&mut self, input: &mut &[u8], most: usize) -> Option<Message> {
        loop {
            let [a, b, c, sequence] = self.header.header(input)?;
            let length = length([a, b, c]);
            if !self.body.fill(input, self.earlier.saturating_add(length), most) {
                return None;
            }
            self.header.clear();
            if length < LONGEST {
                self.earlier = 0;
                return Some(Message { sequence, body: self.body.take() });
            }
            self.earlier = self.body.length;
        }
    }
}

const fn length([a, b, c]: [u8; 3]) -> usize {
    u32::from_le_bytes([a, b, c, 0]) as usize
}
