//! Commands that read lists. They treat a missing key as a list without elements.

use bytes::Bytes;

use super::{List, place};
use crate::model::commands::{
    SYNTAX_ERROR, all_if_zero, attempt, bulk_or_nil, count, integer, is_option, not_negative,
    places,
};
use crate::model::engine::Data;
use crate::model::resp::Reply;

/// `LLEN key`
pub(crate) fn llen(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Ok(count(data.read_as::<List>(&arguments[1])?.map_or(0, List::len))))
}

/// `LINDEX key index`
pub(crate) fn lindex(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let Some(list) = data.read_as::<List>(&arguments[1])? else { return Ok(Reply::Nil) };
        let place = place(integer(&arguments[2])?, list.len());
        Ok(bulk_or_nil(place.and_then(|place| list.get(place)).cloned()))
    })
}

/// `LRANGE key start stop`
pub(crate) fn lrange(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (start, stop) = (integer(&arguments[2])?, integer(&arguments[3])?);
        let Some(list) = data.read_as::<List>(&arguments[1])? else {
            return Ok(Reply::Array(Vec::new()));
        };
        let elements = list.range(places(start, stop, list.len()));
        Ok(Reply::Array(elements.cloned().map(Reply::Bulk).collect()))
    })
}

/// `LPOS key element [RANK rank] [COUNT count] [MAXLEN length]`
pub(crate) fn lpos(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let search = Search::parse(&arguments[3..])?;
        let places = match data.read_as::<List>(&arguments[1])? {
            Some(list) => search.places(list, &arguments[2]),
            None => Vec::new(),
        };
        Ok(match search.count {
            Some(_) => Reply::Array(places.into_iter().map(count).collect()),
            None => places.first().map_or(Reply::Nil, |place| count(*place)),
        })
    })
}

/// Which elements `LPOS` looks for.
struct Search {
    /// The first match that counts; a negative one begins at the tail.
    rank: i64,
    /// How many matches, 0 for all.
    count: Option<i64>,
    /// How many elements are compared, 0 for all.
    length: i64,
}

impl Search {
    fn parse(options: &[Bytes]) -> Result<Self, Reply> {
        const NO_RANK: Reply = Reply::error(
            "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or \
             use negative to start from the end of the list",
        );
        let mut search = Self { rank: 1, count: None, length: 0 };
        let (pairs, rest) = options.as_chunks::<2>();
        for [option, value] in pairs {
            if is_option(option, "rank") {
                search.rank = integer(value)?;
                if search.rank == 0 {
                    return Err(NO_RANK);
                }
            } else if is_option(option, "count") {
                search.count = Some(not_negative(value, "ERR COUNT can't be negative")?);
            } else if is_option(option, "maxlen") {
                search.length = not_negative(value, "ERR MAXLEN can't be negative")?;
            } else {
                return Err(SYNTAX_ERROR);
            }
        }
        if rest.is_empty() { Ok(search) } else { Err(SYNTAX_ERROR) }
    }

    /// The places of the elements, in the order in which they are found.
    fn places(&self, list: &List, element: &Bytes) -> Vec<usize> {
        let numbered = list.iter().enumerate();
        let compared: Box<dyn Iterator<Item = (usize, &Bytes)>> =
            if self.rank < 0 { Box::new(numbered.rev()) } else { Box::new(numbered) };
        let matches =
            compared.take(all_if_zero(self.length)).filter(|(_, other)| *other == element);
        let skipped = usize::try_from(self.rank.unsigned_abs() - 1).unwrap_or(usize::MAX);
        let wanted = self.count.map_or(1, all_if_zero);
        matches.map(|(place, _)| place).skip(skipped).take(wanted).collect()
    }
}
