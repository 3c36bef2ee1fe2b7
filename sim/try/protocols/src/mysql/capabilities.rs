//! The options on which a client and its server agree. MariaDB's own have the upper 32 bits.

use crate::fields::Fields;

/// MariaDB leaves this bit out to show that it has options of its own.
const IS_MYSQL: u64 = 1;
pub const COMPRESS: u64 = 1 << 5;
pub const PROTOCOL_41: u64 = 1 << 9;
pub const SSL: u64 = 1 << 11;
pub const DEPRECATE_EOF: u64 = 1 << 24;
pub const OPTIONAL_METADATA: u64 = 1 << 25;
pub const ZSTD: u64 = 1 << 26;
pub const QUERY_ATTRIBUTES: u64 = 1 << 27;
pub const EXTENDED_METADATA: u64 = 1 << 35;
pub const CACHE_METADATA: u64 = 1 << 36;

pub fn of_greeting(mut fields: Fields<'_>) -> Option<u64> {
    fields.until_zero();
    fields.bytes(13)?;
    let (low, _, high) = (fields.little_endian(2)?, fields.bytes(3)?, fields.little_endian(2)?);
    fields.bytes(7)?;
    Some(combined(high << 16 | low, fields.little_endian(4)?))
}

pub fn of_login(mut fields: Fields<'_>) -> Option<u64> {
    let (common, _) = (fields.little_endian(4)?, fields.bytes(24)?);
    Some(common | fields.little_endian(4)? << 32)
}

const fn combined(common: u64, of_mariadb: u64) -> u64 {
    if common & IS_MYSQL == 0 { common | of_mariadb << 32 } else { common }
}
