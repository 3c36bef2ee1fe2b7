//! Reads the parameters, columns and rows of MySQL. Source: "Binary Protocol Resultset".

use std::collections::BTreeMap;

use crate::fields::{Fields, signed};
use crate::operation::MOST_ITEMS;
use crate::sql::Parameter;
use crate::text;

#[derive(Clone, Copy)]
pub struct Type {
    code: u8,
    is_unsigned: bool,
}

#[derive(Clone)]
pub struct Column {
    pub name: String,
    kind: Type,
}

pub fn column(mut fields: Fields<'_>, has_extended_metadata: bool) -> Option<Column> {
    const UNSIGNED: u8 = 0x20;
    // The catalog, the schema and two names of the table come first.
    (0..4).try_for_each(|_| fields.encoded_bytes().map(drop))?;
    let name = text::value(fields.encoded_bytes()?);
    (0..=u8::from(has_extended_metadata)).try_for_each(|_| fields.encoded_bytes().map(drop))?;
    fields.bytes(7)?;
    let kind = Type { code: fields.byte()?, is_unsigned: fields.byte()? & UNSIGNED != 0 };
    Some(Column { name, kind })
}

pub fn text_row(mut fields: Fields<'_>) -> Vec<String> {
    let next = || match fields.0.first()? {
        0xfb => fields.byte().map(|_| text::NULL.to_owned()),
        _ => fields.encoded_bytes().map(text::value),
    };
    std::iter::from_fn(next).take(MOST_ITEMS).collect()
}

pub fn binary_row(mut fields: Fields<'_>, columns: &[Column]) -> Vec<String> {
    fields.byte();
    // The first two bits are unused.
    let nulls = fields.at_most((columns.len() + 2).div_ceil(8));
    let value = |(at, column): (usize, &Column)| match is_set(nulls, at + 2) {
        true => Some(text::NULL.to_owned()),
        false => binary(&mut fields, column.kind),
    };
    columns.iter().take(MOST_ITEMS).enumerate().map_while(value).collect()
}

pub fn types(fields: &mut Fields<'_>, count: usize, has_names: bool) -> Vec<Type> {
    let next = |_| {
        let kind = Type { code: fields.byte()?, is_unsigned: fields.byte()? & 0x80 != 0 };
        if has_names {
            fields.encoded_bytes()?;
        }
        Some(kind)
    };
    (0..count).map_while(next).collect()
}

/// Reads the parameters of a statement, or the attributes of a query. A client sends their types only when they change.
pub fn parameters(
    fields: &mut Fields<'_>,
    count: usize,
    has_names: bool,
    known_types: &mut Vec<Type>,
    mut sent_before: BTreeMap<usize, String>,
) -> Vec<Parameter> {
    if count == 0 {
        return Vec::new();
    }
    let nulls = fields.at_most(count.div_ceil(8));
    if fields.byte() == Some(1) {
        *known_types = types(fields, count, has_names);
    }
    let value = |(at, kind): (usize, &Type)| match sent_before.remove(&at) {
        Some(value) => Some(Some(value)),
        None if is_set(nulls, at) || kind.code == 6 => Some(None),
        None => binary(fields, *kind).map(Some),
    };
    known_types.iter().take(count).enumerate().map_while(value).collect()
}

/// Reads the parameters for one row of MariaDB's `COM_STMT_BULK_EXECUTE`.
pub fn bulk_row(fields: &mut Fields<'_>, types: &[Type]) -> Vec<Parameter> {
    let value = |kind: &Type| match fields.byte()? {
        0 => binary(fields, *kind).map(Some),
        1 => Some(None),
        _ => Some(Some(text::DEFAULT.to_owned())),
    };
    types.iter().map_while(value).collect()
}

fn is_set(bits: &[u8], at: usize) -> bool {
    bits.get(at / 8).is_some_and(|it| it >> (at % 8) & 1 == 1)
}

fn binary(fields: &mut Fields<'_>, kind: Type) -> Option<String> {
    let size = match kind.code {
        1 => 1,
        2 | 13 => 2,
        3 | 9 => 4,
        8 => 8,
        4 => return Some(f32::from_bits(fields.little_endian(4)? as u32).to_string()),
        5 => return Some(f64::from_bits(fields.little_endian(8)?).to_string()),
        7 | 10 | 11 | 12 => return Some(time(Fields(fields.encoded_bytes()?), kind.code)),
        _ => return fields.encoded_bytes().map(text::value),
    };
    let number = fields.little_endian(size)?;
    Some(if kind.is_unsigned { number.to_string() } else { signed(number, size).to_string() })
}

/// The parts at the end are left out if they are zero.
fn time(mut fields: Fields<'_>, code: u8) -> String {
    const DATE: u8 = 10;
    const TIME: u8 = 11;
    let mut next = |size| fields.little_endian(size).unwrap_or(0).cast_signed();
    if code == TIME {
        let (sign, hours) = (if next(1) == 1 { "-" } else { "" }, next(4) * 24 + next(1));
        return format!("{sign}{}", text::time_of_day(hours, next(1), next(1), next(4)));
    }
    let date = format!("{:04}-{:02}-{:02}", next(2), next(1), next(1));
    match code {
        DATE => date,
        _ => format!("{date} {}", text::time_of_day(next(1), next(1), next(1), next(4))),
    }
}
