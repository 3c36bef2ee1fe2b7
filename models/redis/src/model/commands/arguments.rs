//! Reads the arguments of commands, and answers those that are wrong.

use std::ops::{Range, RangeInclusive};

use super::error;
use crate::model::keyspace::Database;
use crate::model::number::{LongDouble, parse_i64};
use crate::model::resp::Reply;

pub(super) const NOT_AN_INTEGER: Reply =
    Reply::error("ERR value is not an integer or out of range");

/// The numbers that C's `int` holds.
pub(super) const INT_RANGE: RangeInclusive<i64> = i32::MIN as i64..=i32::MAX as i64;

pub(crate) fn integer(argument: &[u8]) -> Result<i64, Reply> {
    parse_i64(argument).ok_or(NOT_AN_INTEGER)
}

/// Reads an argument as an integer that lies in a range.
///
/// Source: `object.c`, `getRangeLongFromObjectOrReply`.
pub(crate) fn integer_in(argument: &[u8], range: RangeInclusive<i64>) -> Result<i64, Reply> {
    let number = integer(argument)?;
    if range.contains(&number) {
        return Ok(number);
    }
    let (least, most) = range.into_inner();
    Err(error(format!("value is out of range, value must between {least} and {most}")))
}

/// The error for a count that is negative or no integer.
pub(crate) const NOT_NEGATIVE: &str = "ERR value is out of range, must be positive";

/// Reads an argument as an integer that is not below zero. `error` answers any other one.
///
/// Source: `object.c`, `getPositiveLongFromObjectOrReply`.
pub(crate) fn not_negative(argument: &[u8], error: &'static str) -> Result<i64, Reply> {
    parse_i64(argument).filter(|number| *number >= 0).ok_or(Reply::error(error))
}

/// The error for a number of keys that is not above zero.
pub(super) const NO_KEYS: &str = "ERR numkeys should be greater than 0";

/// Reads an argument as a count above zero. `error` answers any other one.
pub(super) fn positive(argument: &[u8], error: &'static str) -> Result<usize, Reply> {
    parse_i64(argument).filter(|number| *number > 0).map(all_if_zero).ok_or(Reply::error(error))
}

/// A count that is not negative, and for which 0 stands for no limit.
pub(super) fn all_if_zero(count: i64) -> usize {
    usize::try_from(count).ok().filter(|count| *count > 0).unwrap_or(usize::MAX)
}

/// Reads a timeout in milliseconds. Source: `timeout.c`, `getTimeoutFromObjectOrReply`.
pub(crate) fn timeout_in_ms(argument: &[u8]) -> Result<i64, Reply> {
    match parse_i64(argument) {
        Some(timeout_ms @ 0..) => Ok(timeout_ms),
        Some(_) => Err(Reply::error("ERR timeout is negative")),
        None => Err(Reply::error("ERR timeout is not an integer or out of range")),
    }
}

/// The places of elements from one index to another, both included. A negative index counts from the
/// end, -1 is the last element.
///
/// Source: `t_list.c`, `addListRangeReply`; `t_zset.c`, `genericZrangebyrankCommand`.
pub(super) fn places(first: i64, last: i64, length: usize) -> Range<usize> {
    let length = i64::try_from(length).unwrap_or(i64::MAX);
    let place = |index: i64| if index < 0 { length + index } else { index };
    let (first, last) = (place(first).max(0), place(last).min(length - 1));
    match (usize::try_from(first), usize::try_from(last)) {
        (Ok(first), Ok(last)) if first <= last => first..last + 1,
        _ => 0..0,
    }
}

/// Reads the number of a database. Source: `object.c`, `getIntFromObjectOrReply`; `db.c`, `selectDb`.
///
/// # Errors
///
/// The reply to give when it is no number, or there is no such database.
pub(super) fn database(argument: &[u8]) -> Result<Database, Reply> {
    let number = integer_in(argument, INT_RANGE)?;
    Database::new(number).ok_or(Reply::error("ERR DB index is out of range"))
}

/// Reads an argument, or what a key holds, as a fraction.
pub(super) fn float(argument: &[u8]) -> Result<LongDouble, Reply> {
    LongDouble::parse(argument).ok_or(Reply::error("ERR value is not a valid float"))
}

/// True when an argument is an option of this name, in letters of either case and only up to a zero
/// byte: Redis compares C strings.
pub(crate) fn is_option(argument: &[u8], name: &str) -> bool {
    printed(argument, usize::MAX).eq_ignore_ascii_case(name.as_bytes())
}

/// At most `most` bytes of an argument, and only up to a zero byte: Redis prints a C string.
pub(crate) fn printed(argument: &[u8], most: usize) -> &[u8] {
    let end = argument.iter().position(|byte| *byte == 0).unwrap_or(argument.len());
    &argument[..end.min(most)]
}
