//! Commands that add and remove the entries of a stream.

use bytes::Bytes;

use super::{INVALID_ID, NO_KEY, id, id_reply, ids};
use crate::model::commands::{
    SYNTAX_ERROR, WRONG_TYPE, all_if_zero, attempt, count, error, integer, is_option, word,
    wrong_arity,
};
use crate::model::engine::Data;
use crate::model::events::EventClasses;
use crate::model::keyspace::{Entries, Stored, Stream, StreamId, Threshold, Trim};
use crate::model::resp::Reply;

/// `XADD key [NOMKSTREAM] [MAXLEN | MINID [= | ~] threshold [LIMIT count]] * | id field value …`
///
/// The replicas and the file get the ID that the entry was given.
pub(crate) fn xadd(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (key, options) = (&arguments[1], Options::parse(data, arguments, true)?);
        let fields = arguments.get(options.end + 1..).unwrap_or_default();
        if fields.is_empty() || fields.len() % 2 == 1 {
            return Err(wrong_arity("xadd"));
        }
        if options.id == NewId::Given(StreamId::MIN) {
            return Err(error("The ID specified in XADD must be greater than 0-0"));
        }
        if data.lookup_as::<Stream>(key)?.is_none() {
            if options.must_exist {
                return Ok(Reply::Nil);
            }
            data.add_collection(key, Stored::Stream(Box::default()));
        }
        let (now_ms, limits) = (data.wall().as_millis(), data.limits);
        let entries = &mut data.peek_as::<Stream>(key).ok_or(WRONG_TYPE)?.entries;
        let id = options.id.after(entries.last_id, now_ms)?;
        entries.append(id, fields, limits);
        let (trimmed, mut command) = options.trim(entries, arguments);
        if !matches!(options.id, NewId::Given(_)) {
            command[options.end] = id.to_bytes();
        }
        data.collection_modified(key, 1, EventClasses::STREAM, "xadd");
        if trimmed > 0 {
            data.publish(EventClasses::STREAM, "xtrim", key);
        }
        data.propagate_as([command]);
        Ok(id_reply(id))
    })
}

/// `XTRIM key MAXLEN | MINID [= | ~] threshold [LIMIT count]`
pub(crate) fn xtrim(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (key, options) = (&arguments[1], Options::parse(data, arguments, false)?);
        let Some(stream) = data.lookup_as::<Stream>(key)? else { return Ok(count(0)) };
        let (trimmed, command) = options.trim(&mut stream.entries, arguments);
        if trimmed > 0 {
            data.collection_modified(key, trimmed, EventClasses::STREAM, "xtrim");
            data.propagate_as([command]);
        }
        Ok(count(trimmed))
    })
}

/// `XDEL key id …`
pub(crate) fn xdel(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let key = &arguments[1];
        let Some(stream) = data.lookup_as::<Stream>(key)? else { return Ok(count(0)) };
        let deleted = ids(&arguments[2..])?.iter().filter(|id| stream.entries.delete(**id)).count();
        if deleted > 0 {
            data.collection_modified(key, deleted, EventClasses::STREAM, "xdel");
        }
        Ok(count(deleted))
    })
}

/// `XSETID key last-id [ENTRIESADDED count] [MAXDELETEDID id]`
pub(crate) fn xsetid(data: &mut Data, arguments: &[Bytes]) -> Reply {
    let smaller =
        |what, than| error(format!("The {what} specified in XSETID is smaller than {than}"));
    attempt(|| {
        let (key, last_id) = (&arguments[1], id(&arguments[2])?);
        let (mut added, mut max_deleted_id) = (None, StreamId::MIN);
        for option in arguments[3..].chunks(2) {
            match option {
                [name, value] if is_option(name, "entriesadded") => {
                    if *added.insert(integer(value)?) < 0 {
                        return Err(error("entries_added must be positive"));
                    }
                }
                [name, value] if is_option(name, "maxdeletedid") => {
                    max_deleted_id = id(value)?;
                    if last_id < max_deleted_id {
                        return Err(smaller("ID", "the provided max_deleted_entry_id"));
                    }
                }
                _ => return Err(SYNTAX_ERROR),
            }
        }
        let entries = &mut data.lookup_as::<Stream>(key)?.ok_or(NO_KEY)?.entries;
        if entries.after(last_id).next().is_some() {
            return Err(smaller("ID", "the target stream top item"));
        }
        if added.is_some_and(|added| added.unsigned_abs() < entries.len() as u64) {
            return Err(smaller("entries_added", "the target stream length"));
        }
        entries.set_last_id(last_id);
        entries.added = added.unwrap_or(entries.added);
        if max_deleted_id != StreamId::MIN {
            entries.max_deleted_id = max_deleted_id;
        }
        data.stream_changed(key, "xsetid");
        Ok(Reply::OK)
    })
}

/// The ID that a client asks for.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum NewId {
    /// `*`: by the server's clock.
    #[default]
    Now,
    /// `ms-*`
    In {
        ms: u64,
    },
    Given(StreamId),
}

impl NewId {
    fn parse(argument: &[u8]) -> Result<Self, Reply> {
        match argument.strip_suffix(b"-*") {
            _ if is_option(argument, "*") => Ok(Self::Now),
            Some(ms) if ms.contains(&b'-') => Err(INVALID_ID),
            Some(ms) => Ok(Self::In { ms: id(ms)?.ms }),
            None => id(argument).map(Self::Given),
        }
    }

    /// IDs grow even if the clock goes back. Source: `streamNextID`, `streamAppendItem`.
    fn after(self, last: StreamId, now_ms: u64) -> Result<StreamId, Reply> {
        const EXHAUSTED: Reply = Reply::error(
            "ERR The stream has exhausted the last possible ID, unable to add more items",
        );
        const TOO_SMALL: Reply = Reply::error(
            "ERR The ID specified in XADD is equal or smaller than the target stream top item",
        );
        let next = last.next().ok_or(EXHAUSTED)?;
        let from = |ms| StreamId { ms, sequence: 0 }.max(next);
        match self {
            Self::Now => Ok(from(now_ms)),
            Self::In { ms } if ms >= next.ms => Ok(from(ms)),
            Self::Given(id) if id > last => Ok(id),
            _ => Err(TOO_SMALL),
        }
    }
}

/// The options of `XADD` and `XTRIM`. Source: `streamParseAddOrTrimArgsOrReply`.
#[derive(Default)]
struct Options {
    /// With the place of the threshold among the arguments.
    trim: Option<(Trim, usize)>,
    must_exist: bool,
    id: NewId,
    /// The place after the options, where `XADD` has its ID.
    end: usize,
}

impl Options {
    fn parse(data: &Data, arguments: &[Bytes], adds: bool) -> Result<Self, Reply> {
        let (mut options, mut limit) = (Self { end: 2, ..Self::default() }, None);
        while let [name, rest @ ..] = &arguments[options.end..] {
            options.end += match rest {
                [_, ..] if is_option(name, "maxlen") || is_option(name, "minid") => {
                    options.read_threshold(name, rest)?
                }
                [count, ..] if is_option(name, "limit") => {
                    limit = Some(not_below_zero("LIMIT", count)?);
                    2
                }
                _ if !adds => return Err(SYNTAX_ERROR),
                _ if is_option(name, "nomkstream") => {
                    options.must_exist = true;
                    1
                }
                _ => {
                    options.id = NewId::parse(name)?;
                    break;
                }
            };
        }
        options
            .set_limit(data, limit, adds)
            .map_err(|why| error(format!("syntax error, {why}")))?;
        Ok(options)
    }

    /// Returns the number of arguments that it has read.
    fn read_threshold(&mut self, name: &[u8], rest: &[Bytes]) -> Result<usize, Reply> {
        if self.trim.is_some() {
            let text = "syntax error, MAXLEN and MINID options at the same time are not compatible";
            return Err(error(text));
        }
        let has_sign = |sign| rest.len() > 1 && is_option(&rest[0], sign);
        let is_approximate = has_sign("~");
        let signs = usize::from(is_approximate || has_sign("="));
        let threshold = if is_option(name, "maxlen") {
            let length = not_below_zero("MAXLEN", &rest[signs])?;
            Threshold::MaxLength(usize::try_from(length).unwrap_or(usize::MAX))
        } else {
            Threshold::MinId(id(&rest[signs])?)
        };
        let trim = Trim { threshold, is_approximate, limit: usize::MAX };
        self.trim = Some((trim, self.end + 1 + signs));
        Ok(2 + signs)
    }

    fn set_limit(
        &mut self,
        data: &Data,
        limit: Option<i64>,
        adds: bool,
    ) -> Result<(), &'static str> {
        // The master has applied the limit, and has made the threshold exact.
        let is_replayed = data.is_loading || data.standing.obeys;
        match (&mut self.trim, limit) {
            (None, Some(1..)) => Err("LIMIT cannot be used without specifying a trimming strategy"),
            (None, _) if !adds => Err("XTRIM must be called with a trimming strategy"),
            _ if is_replayed => Ok(()),
            (Some((trim, _)), _) if trim.is_approximate => {
                let default = match data.limits.node_entries {
                    0 => 10_000,
                    entries => entries.min(10_000) as usize * 100,
                };
                trim.limit = limit.map_or(default, all_if_zero);
                Ok(())
            }
            (_, Some(_)) => Err("LIMIT cannot be used without the special ~ option"),
            (_, None) => Ok(()),
        }
    }

    /// Returns the number of removed entries, and a command that removes the same ones on a server
    /// with other nodes. Source: `streamRewriteTrimArgument`.
    fn trim(&self, entries: &mut Entries, arguments: &[Bytes]) -> (usize, Vec<Bytes>) {
        let mut command = arguments.to_vec();
        let Some((trim, place)) = self.trim else { return (0, command) };
        let trimmed = entries.trim(trim);
        if trim.is_approximate {
            command[place - 1] = word("=");
            command[place] = match trim.threshold {
                Threshold::MaxLength(_) => entries.len().to_string().into(),
                Threshold::MinId(_) => {
                    entries.nodes().next().map_or(StreamId::MAX, |(id, _)| id).to_bytes()
                }
            };
        }
        (trimmed, command)
    }
}

fn not_below_zero(option: &str, argument: &[u8]) -> Result<i64, Reply> {
    let number = Some(integer(argument)?).filter(|number| *number >= 0);
    number.ok_or_else(|| error(format!("The {option} argument must be >= 0.")))
}
