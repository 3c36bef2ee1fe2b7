//! Reads the fields of a binary message in their order. A field beyond the end is `None`.

pub struct Fields<'a>(pub &'a [u8]);

impl<'a> Fields<'a> {
    pub fn bytes(&mut self, count: usize) -> Option<&'a [u8]> {
        self.0.split_off(..count)
    }

    /// Returns fewer bytes if the message is cut. The start of a huge value is enough for a report.
    pub fn at_most(&mut self, count: usize) -> &'a [u8] {
        self.bytes(count.min(self.0.len())).unwrap_or_default()
    }

    pub fn byte(&mut self) -> Option<u8> {
        self.0.split_off_first().copied()
    }

    pub fn big_endian(&mut self, count: usize) -> Option<u64> {
        Some(self.bytes(count)?.iter().fold(0, |all, it| all << 8 | u64::from(*it)))
    }

    pub fn little_endian(&mut self, count: usize) -> Option<u64> {
        Some(self.bytes(count)?.iter().rfold(0, |all, it| all << 8 | u64::from(*it)))
    }

    /// Returns the bytes before the next zero, or all that are left.
    pub fn until_zero(&mut self) -> &'a [u8] {
        let text = self.at_most(memchr::memchr(0, self.0).unwrap_or(usize::MAX));
        self.byte();
        text
    }

    /// Reads MySQL's `int<lenenc>`.
    pub fn encoded_number(&mut self) -> Option<u64> {
        match self.byte()? {
            0xfc => self.little_endian(2),
            0xfd => self.little_endian(3),
            0xfe => self.little_endian(8),
            small => Some(small.into()),
        }
    }

    /// Reads MySQL's `string<lenenc>`.
    pub fn encoded_bytes(&mut self) -> Option<&'a [u8]> {
        let length = self.encoded_number()?;
        Some(self.at_most(length.try_into().ok()?))
    }
}

/// Reads the lowest 1 to 8 bytes of a number as a signed one.
pub const fn signed(number: u64, bytes: usize) -> i64 {
    let unused = 64 - 8 * bytes;
    (number << unused).cast_signed() >> unused
}
