//! `HRANDFIELD`: random fields of a hash.

use bytes::Bytes;

use crate::model::commands::draw::{any_place, places};
use crate::model::commands::{SYNTAX_ERROR, attempt, integer_in, is_option};
use crate::model::engine::Data;
use crate::model::resp::Reply;

/// `HRANDFIELD key [count [WITHVALUES]]`: one field, so many different ones, or, when the count is
/// negative, so many of which some may be the same.
///
/// Different ones come in the order of the hash; Redis gives them, when they are many, in the order
/// of a table with a random seed.
pub(crate) fn hrandfield(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let request = match &arguments[2..] {
            [] => None,
            [count, options @ ..] => Some(Request::parse(count, options)?),
        };
        let Some(hash) = data.read_hash(&arguments[1])?.cloned() else {
            return Ok(request.map_or(Reply::Nil, |_| Reply::Array(Vec::new())));
        };
        let Some(request) = request else {
            let place = any_place(&mut data.random, hash.len());
            let field = hash.iter().nth(place).map(|(field, _)| field.clone());
            return Ok(field.map_or(Reply::Nil, Reply::Bulk));
        };
        let fields: Vec<(&Bytes, &Bytes)> = hash.iter().collect();
        let places = places(&mut data.random, hash.len(), request.count)?;
        let words = places.into_iter().map(|place| fields[place]).flat_map(|(field, value)| {
            [Some(field), request.with_values.then_some(value)].into_iter().flatten()
        });
        Ok(Reply::Array(words.cloned().map(Reply::Bulk).collect()))
    })
}

/// How many fields are asked for.
#[derive(Clone, Copy)]
struct Request {
    count: i64,
    with_values: bool,
}

impl Request {
    fn parse(count: &[u8], options: &[Bytes]) -> Result<Self, Reply> {
        let count = integer_in(count, -i64::MAX..=i64::MAX)?;
        let with_values = match options {
            [] => false,
            [option] if is_option(option, "withvalues") => true,
            _ => return Err(SYNTAX_ERROR),
        };
        if with_values && count.unsigned_abs() > i64::MAX as u64 / 2 {
            return Err(Reply::error("ERR value is out of range"));
        }
        Ok(Self { count, with_values })
    }
}
