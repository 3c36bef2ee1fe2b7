//! Reads the parameters, columns and rows of PostgreSQL. Sources: `pg_type.dat`, and the `send` function of each type.

use std::fmt::Write as _;

use crate::fields::{Fields, signed};
use crate::operation::MOST_ITEMS;
use crate::sql::Parameter;
use crate::text;

const BOOL: u64 = 16;
const INT8: u64 = 20;
const INT2: u64 = 21;
const INT4: u64 = 23;
const OID: u64 = 26;
const FLOAT4: u64 = 700;
const FLOAT8: u64 = 701;
const DATE: u64 = 1082;
const TIMESTAMP: u64 = 1114;
const TIMESTAMPTZ: u64 = 1184;
const NUMERIC: u64 = 1700;
const UUID: u64 = 2950;
const JSONB: u64 = 3802;

pub struct Column {
    pub name: String,
    kind: u64,
}

/// Reads a count, and so many numbers of this size.
pub fn numbers(fields: &mut Fields<'_>, size: usize) -> Vec<u64> {
    let count = fields.big_endian(2).unwrap_or(0);
    (0..count).map_while(|_| fields.big_endian(size)).collect()
}

pub fn columns(mut fields: Fields<'_>) -> Vec<Column> {
    let count = fields.big_endian(2).unwrap_or(0);
    let column = |_| {
        let name = text::value(fields.until_zero());
        Some(Column { name, kind: Fields(&fields.bytes(18)?[6..]).big_endian(4)? })
    };
    (0..count).take(MOST_ITEMS).map_while(column).collect()
}

pub fn parameters(fields: &mut Fields<'_>, types: &[u64]) -> Vec<Parameter> {
    let formats = numbers(fields, 2);
    let count = fields.big_endian(2).unwrap_or(0) as usize;
    (0..count).map_while(|at| next(fields, types.get(at).copied(), &formats, at)).collect()
}

pub fn row(mut fields: Fields<'_>, columns: &[Column], formats: &[u64]) -> Vec<String> {
    let count = fields.big_endian(2).unwrap_or(0) as usize;
    (0..count.min(MOST_ITEMS))
        .map_while(|at| next(&mut fields, columns.get(at).map(|it| it.kind), formats, at))
        .map(|it| it.unwrap_or_else(|| text::NULL.to_owned()))
        .collect()
}

fn next(
    fields: &mut Fields<'_>,
    kind: Option<u64>,
    formats: &[u64],
    at: usize,
) -> Option<Parameter> {
    let Ok(length) = usize::try_from(signed(fields.big_endian(4)?, 4)) else { return Some(None) };
    let bytes = fields.at_most(length);
    // A single format stands for all values.
    let is_binary = formats.get(at).or(formats.first()) == Some(&1);
    let decoded = match (kind, bytes) {
        (Some(BOOL), b"t" | [1]) => Some("true".to_owned()),
        (Some(BOOL), b"f" | [0]) => Some("false".to_owned()),
        (Some(kind), _) if is_binary => binary(kind, bytes),
        _ => None,
    };
    Some(Some(decoded.unwrap_or_else(|| text::value(bytes))))
}

fn binary(kind: u64, bytes: &[u8]) -> Option<String> {
    const DAY: i64 = 86_400_000_000;
    let number = || Fields(bytes).big_endian(bytes.len());
    Some(match (kind, bytes.len()) {
        (INT2 | INT4 | INT8, size @ 1..=8) => signed(number()?, size).to_string(),
        (OID, 4) => number()?.to_string(),
        (FLOAT4, 4) => f32::from_bits(number()? as u32).to_string(),
        (FLOAT8, 8) => f64::from_bits(number()?).to_string(),
        (DATE, 4) => date(signed(number()?, 4)),
        (TIMESTAMP | TIMESTAMPTZ, 8) => {
            let time = signed(number()?, 8);
            let seconds = time.rem_euclid(DAY) / 1_000_000;
            let (hour, minute, second) = (seconds / 3600, seconds / 60 % 60, seconds % 60);
            let of_day = text::time_of_day(hour, minute, second, time.rem_euclid(1_000_000));
            let zone = if kind == TIMESTAMPTZ { "+00" } else { "" };
            format!("{} {of_day}{zone}", date(time.div_euclid(DAY)))
        }
        (NUMERIC, _) => text::value(numeric(Fields(bytes))?.as_bytes()),
        (UUID, 16) => [0..4, 4..6, 6..8, 8..10, 10..16].map(|it| text::hex(&bytes[it])).join("-"),
        (JSONB, 1..) => text::value(&bytes[1..]),
        _ => return None,
    })
}

/// The days count from 2000-01-01.
fn date(days: i64) -> String {
    const FIRST_DAY: i32 = datealgo::date_to_rd((2000, 1, 1));
    // PostgreSQL has more years than the library, but the calendar repeats every 400 years.
    const CYCLE: i64 = (datealgo::date_to_rd((2400, 1, 1)) - FIRST_DAY) as i64;
    let (year, month, day) = datealgo::rd_to_date(FIRST_DAY + days.rem_euclid(CYCLE) as i32);
    let year = i64::from(year) + 400 * days.div_euclid(CYCLE);
    format!("{year:04}-{month:02}-{day:02}")
}

/// The digits have the base 10,000. The weight is the exponent of the first.
fn numeric(mut fields: Fields<'_>) -> Option<String> {
    let (_count, weight) = (fields.big_endian(2)?, signed(fields.big_endian(2)?, 2));
    let (sign, scale) = (fields.big_endian(2)?, fields.big_endian(2)? as usize);
    if weight > 100 || scale > 400 {
        return None;
    }
    let mut number = match sign {
        0 => String::new(),
        0x4000 => "-".to_owned(),
        0xd000 => return Some("Infinity".to_owned()),
        0xf000 => return Some("-Infinity".to_owned()),
        _ => return Some("NaN".to_owned()),
    };
    let digit = |exponent: i64| {
        let at = usize::try_from(weight - exponent).ok()?;
        Fields(fields.0.get(2 * at..)?).big_endian(2)
    };
    _ = write!(number, "{}", digit(weight.max(0)).unwrap_or(0));
    (0..weight).rev().for_each(|it| _ = write!(number, "{:04}", digit(it).unwrap_or(0)));
    if scale > 0 {
        number.push('.');
        let end = number.len() + scale;
        for place in 1..=scale.div_ceil(4) as i64 {
            _ = write!(number, "{:04}", digit(-place).unwrap_or(0));
        }
        number.truncate(end);
    }
    Some(number)
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_date_is_gregorian_over_the_whole_range_of_postgresql() {
        for (days, text) in [
            (0, "2000-01-01"),
            (-1, "1999-12-31"),
            (59, "2000-02-29"),
            (8_825, "2024-02-29"),
            (36_584, "2100-03-01"),
            (-730_486, "-001-12-31"),
            (106_751_991, "294277-01-09"),
            (-106_751_992, "-290278-12-22"),
            (2_147_483_647, "5881610-07-11"),
            (-2_147_483_648, "-5877611-06-22"),
        ] {
            assert_eq!(super::date(days), text);
        }
    }
}
