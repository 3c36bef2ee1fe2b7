//! Reads PostgreSQL's protocol. Source: its manual, "Message Flow" and "Message Formats".

mod values;

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::mem::take;
use std::rc::Rc;

use self::values::Column;
use crate::buffer::{Buffer, MOST_OF_MESSAGE, MOST_OF_REQUEST};
use crate::decoder::Reader;
use crate::fields::Fields;
use crate::operation::Unreadable::LostFraming;
use crate::operation::{NOT_RUN, Output, Reply, Request, Unreadable, check_length};
use crate::sql::{self, Dialect, MOST_PREPARED, Parameter, Parsed, Syntax, Traits};
use crate::text;

const CLIENT_TAGS: &[u8] = b"BCcDdEFfHPpQSX";
const SERVER_TAGS: &[u8] = b"123AcCdDEGHIKnNRsStTvVWZ";
const CANCEL: u64 = 80_877_102;
const ASKS_FOR_TLS: u64 = 80_877_103;
const ASKS_FOR_GSS: u64 = 80_877_104;

/// A portal ends with its transaction, so few are in use.
const MOST_PORTALS: usize = 256;

#[derive(Default)]
pub struct Postgres {
    client: Stream,
    server: Stream,
    has_started: bool,
    /// The server answers a request to encrypt with a single byte.
    asks_to_encrypt: bool,
    /// Whether `standard_conforming_strings` is off.
    has_backslashes: bool,
    prepared: BTreeMap<Vec<u8>, Rc<Prepared>>,
    portals: BTreeMap<Vec<u8>, Portal>,
    awaited: VecDeque<Awaited>,
    /// The reply that the server is sending, and the columns of a simple query.
    reply: Reply,
    columns: Vec<Column>,
    /// A complete reply that waits for the state of the transaction.
    held: Option<(Reply, Traits)>,
    /// After an error the server skips all until `Sync`.
    has_failed: bool,
    is_in_transaction: bool,
    copy: CopyIn,
}

/// A `COPY … FROM STDIN` in the extended protocol. The server ignores each `Sync` until the end of its data.
#[derive(Default, PartialEq, Eq)]
enum CopyIn {
    #[default]
    None,
    Open,
    /// The client has sent all data before the server has asked for it.
    Sent,
}

#[derive(Default)]
struct Prepared {
    /// It is `None` if SQL has prepared the statement.
    parsed: Option<Parsed>,
    types: RefCell<Vec<u64>>,
    columns: RefCell<Vec<Column>>,
}

struct Portal {
    prepared: Rc<Prepared>,
    /// Only the first `Execute` runs the statement. Later ones fetch more rows.
    parameters: Option<Vec<Parameter>>,
    formats: Vec<u64>,
}

/// What the server has yet to answer.
enum Awaited {
    Description(Rc<Prepared>),
    Result {
        request: Option<u64>,
        traits: Traits,
        /// The statement and the formats of its columns, in the extended protocol.
        portal: Option<(Rc<Prepared>, Vec<u64>)>,
    },
    /// `ReadyForQuery`. It has a request of its own if it follows no statement.
    Ready(Option<u64>),
}

#[derive(Default)]
struct Stream {
    header: Buffer,
    body: Buffer,
}

impl Stream {
    fn next(
        &mut self,
        input: &mut &[u8],
        tags: &[u8],
        most: usize,
    ) -> Result<Option<(u8, Buffer)>, Unreadable> {
        let Some([tag, length @ ..]) = self.header.header::<5>(input) else { return Ok(None) };
        if !tags.contains(&tag) {
            return Err(LostFraming);
        }
        // Nothing reads the data of `COPY`, or a password.
        let most = if matches!(tag, b'd' | b'p') { 0 } else { most };
        Ok(self.body(input, length, most)?.map(|it| (tag, it)))
    }

    /// The messages before the login have no tag.
    fn next_untagged(&mut self, input: &mut &[u8]) -> Result<Option<Buffer>, Unreadable> {
        self.header.header(input).map_or(Ok(None), |length| self.body(input, length, 4))
    }

    fn body(
        &mut self,
        input: &mut &[u8],
        length: [u8; 4],
        most: usize,
    ) -> Result<Option<Buffer>, Unreadable> {
        let length = u32::from_be_bytes(length).checked_sub(4).filter(|it| *it < 1 << 30);
        Ok(self.body.fill(input, length.ok_or(LostFraming)? as usize, most).then(|| {
            self.header.clear();
            self.body.take()
        }))
    }
}

impl Reader for Postgres {
    fn read_client(&mut self, mut input: &[u8], output: &mut Output) -> Result<(), Unreadable> {
        while !self.has_started {
            let Some(body) = self.client.next_untagged(&mut input)? else { return Ok(()) };
            match Fields(&body.bytes).big_endian(4).ok_or(LostFraming)? {
                ASKS_FOR_TLS | ASKS_FOR_GSS => self.asks_to_encrypt = true,
                CANCEL => _ = output.request(Request::of_connection("cancel")),
                _ => {
                    self.has_started = true;
                    self.await_ready(Request::of_connection("login"), output);
                }
            }
        }
        while let Some((tag, body)) = self.client.next(&mut input, CLIENT_TAGS, MOST_OF_REQUEST)? {
            self.client_message(tag, &body, output);
            check_length(&self.awaited)?;
        }
        Ok(())
    }

    fn read_server(&mut self, mut input: &[u8], output: &mut Output) -> Result<(), Unreadable> {
        if take(&mut self.asks_to_encrypt) {
            match input {
                [b'S' | b'G', ..] => return Err(Unreadable::Encrypted),
                [b'N', rest @ ..] => input = rest,
                _ => {}
            }
        }
        while let Some((tag, body)) = self.server.next(&mut input, SERVER_TAGS, MOST_OF_MESSAGE)? {
            self.server_message(tag, Fields(&body.bytes), output);
        }
        Ok(())
    }
}

impl Postgres {
    fn client_message(&mut self, tag: u8, body: &Buffer, output: &mut Output) {
        let mut fields = Fields(&body.bytes);
        let syntax = Syntax { has_backslashes: self.has_backslashes, ..Dialect::Postgres.into() };
        match tag {
            b'Q' => {
                sql::each_statement(fields.until_zero(), syntax, body.is_cut(), &mut |parsed| {
                    let request = Some(output.request(parsed.request(&[])));
                    let traits = parsed.traits;
                    self.awaited.push_back(Awaited::Result { request, traits, portal: None });
                });
                self.awaited.push_back(Awaited::Ready(None));
            }
            b'P' => {
                let name = fields.until_zero().to_vec();
                let parsed = Some(sql::prepare(fields.until_zero(), syntax, body.is_cut()));
                let types = values::numbers(&mut fields, 4).into();
                let prepared = Rc::new(Prepared { parsed, types, ..Prepared::default() });
                sql::remember(&mut self.prepared, name, prepared, MOST_PREPARED);
            }
            b'B' => {
                let name = fields.until_zero().to_vec();
                let prepared = self.prepared.get(fields.until_zero()).cloned().unwrap_or_default();
                let parameters = Some(values::parameters(&mut fields, &prepared.types.borrow()));
                let formats = values::numbers(&mut fields, 2);
                let portal = Portal { prepared, parameters, formats };
                sql::remember(&mut self.portals, name, portal, MOST_PORTALS);
            }
            b'D' => {
                let prepared = match (fields.byte(), fields.until_zero()) {
                    (Some(b'S'), name) => self.prepared.get(name),
                    (_, name) => self.portals.get(name).map(|it| &it.prepared),
                };
                self.awaited.push_back(Awaited::Description(prepared.cloned().unwrap_or_default()));
            }
            b'E' => self.execute(fields.until_zero(), output),
            b'C' => match (fields.byte(), fields.until_zero()) {
                (Some(b'S'), name) => _ = self.prepared.remove(name),
                (_, name) => _ = self.portals.remove(name),
            },
            b'c' | b'f' => self.end_copy(),
            b'S' if self.copy == CopyIn::Open => {}
            b'S' => match self.awaited.back() {
                Some(Awaited::Result { request: Some(_), .. }) => {
                    self.awaited.push_back(Awaited::Ready(None));
                }
                _ => self.await_ready(Request::of_connection("Sync"), output),
            },
            b'F' => self.await_ready(Request::of_unknown_sql("FunctionCall"), output),
            b'X' => _ = output.request(Request::of_connection("quit")),
            _ => {}
        }
    }

    fn end_copy(&mut self) {
        let last = self.awaited.iter().rposition(|it| !matches!(it, Awaited::Ready(_)));
        if take(&mut self.copy) != CopyIn::Open
            && let Some(at) = last
            && matches!(self.awaited[at], Awaited::Result { portal: Some(_), .. })
        {
            self.awaited.truncate(at + 1);
            self.copy = CopyIn::Sent;
        }
    }

    fn await_ready(&mut self, request: Request, output: &mut Output) {
        self.awaited.push_back(Awaited::Ready(Some(output.request(request))));
    }

    fn execute(&mut self, name: &[u8], output: &mut Output) {
        let (prepared, parameters, formats) = match self.portals.get_mut(name) {
            Some(it) => (it.prepared.clone(), it.parameters.take(), it.formats.clone()),
            // `DECLARE` has opened it.
            None => Default::default(),
        };
        let parsed = prepared.parsed.as_ref();
        let request = parameters.map(|it| output.request(sql::execution(parsed, &it)));
        let traits = parsed.map(|it| it.traits).unwrap_or_default();
        self.awaited.push_back(Awaited::Result {
            request,
            traits,
            portal: Some((prepared, formats)),
        });
    }

    fn server_message(&mut self, tag: u8, mut fields: Fields<'_>, output: &mut Output) {
        match (tag, self.awaited.front()) {
            (b'S', _) if fields.until_zero() == b"standard_conforming_strings" => {
                self.has_backslashes = fields.until_zero() == b"off";
            }
            (b't', Some(Awaited::Description(prepared))) => {
                prepared.types.replace(values::numbers(&mut fields, 4));
            }
            (b'T' | b'n', Some(Awaited::Description(prepared))) => {
                prepared.columns.replace(values::columns(fields));
                self.awaited.pop_front();
            }
            (b'T', _) => self.columns = values::columns(fields),
            (b'D', Some(Awaited::Result { portal, .. })) => self.reply.add_row(|| match portal {
                Some((prepared, formats)) => {
                    values::row(fields, &prepared.columns.borrow(), formats)
                }
                None => values::row(fields, &self.columns, &[]),
            }),
            (b'G', _) if self.copy == CopyIn::Sent => self.copy = CopyIn::None,
            (b'G', Some(Awaited::Result { portal: Some(_), .. })) => {
                self.copy = CopyIn::Open;
                while let Some(Awaited::Ready(_)) = self.awaited.get(1) {
                    self.awaited.remove(1);
                }
            }
            (b'C' | b's' | b'I', Some(Awaited::Result { traits, .. })) => {
                let command = String::from_utf8_lossy(fields.until_zero());
                if let Some(count) = command.rsplit(' ').next().and_then(|it| it.parse().ok()) {
                    self.reply.count = count;
                }
                self.reply.is_rolled_back = traits.is_commit && command == "ROLLBACK";
                self.reply.is_in_transaction = !traits.ends_transaction;
                self.finish_result();
                if !matches!(self.awaited.front(), Some(Awaited::Ready(_))) {
                    self.release(output);
                }
            }
            (b'E', _) => self.fail(fields.0, output),
            (b'Z', _) => self.ready(fields.byte() != Some(b'I'), output),
            _ => {}
        }
    }

    fn finish_result(&mut self) {
        let Some(Awaited::Result { request, traits, portal }) = self.awaited.pop_front() else {
            return;
        };
        let simple = take(&mut self.columns);
        let Some(request) = request else {
            // The next `Sync` gets the error of a later fetch.
            self.reply = Reply { error: self.reply.error.take(), ..Reply::default() };
            return;
        };
        let names = |columns: &[Column]| columns.iter().map(|it| it.name.clone()).collect();
        let columns = portal.map_or_else(|| names(&simple), |it| names(&it.0.columns.borrow()));
        self.held = Some((Reply { request, columns, ..take(&mut self.reply) }, traits));
    }

    fn release(&mut self, output: &mut Output) {
        if let Some((mut reply, traits)) = self.held.take() {
            reply.hide_quoted_secrets(traits.has_secret);
            output.reply(reply);
        }
    }

    fn fail(&mut self, body: &[u8], output: &mut Output) {
        let error = Some(field(body, b'M').map(text::message).unwrap_or_default());
        (self.has_failed, self.copy) = (true, CopyIn::None);
        if let Some((reply, _)) = &mut self.held {
            // The commit at the end of a batch can fail.
            reply.error = error;
        } else {
            self.reply.error = error;
            self.reply.is_in_transaction = self.is_in_transaction;
            while let Some(Awaited::Description(_)) = self.awaited.front() {
                self.awaited.pop_front();
            }
            if let Some(Awaited::Result { .. }) = self.awaited.front() {
                self.finish_result();
            }
        }
        if matches!(field(body, b'V').or(field(body, b'S')), Some(b"FATAL" | b"PANIC")) {
            // The server closes the connection.
            self.ready(false, output);
        } else if !self.awaited.iter().any(|it| matches!(it, Awaited::Ready(_))) {
            self.release(output);
        }
    }

    fn ready(&mut self, is_in_transaction: bool, output: &mut Output) {
        self.is_in_transaction = is_in_transaction;
        if let Some((reply, _)) = &mut self.held {
            reply.is_in_transaction = is_in_transaction;
        }
        self.release(output);
        self.columns.clear();
        let (mut error, has_failed) = (take(&mut self.reply).error, take(&mut self.has_failed));
        while let Some(awaited) = self.awaited.pop_front() {
            let (request, error, traits) = match awaited {
                Awaited::Result { request: Some(request), traits, .. } => {
                    let skipped = has_failed.then(|| NOT_RUN.to_owned());
                    (request, error.take().or(skipped), Some(traits))
                }
                Awaited::Ready(Some(request)) => (request, error.take(), None),
                Awaited::Ready(None) => break,
                _ => continue,
            };
            let reply = Reply { request, error, is_in_transaction, ..Reply::default() };
            self.held = Some((reply, traits.unwrap_or_default()));
            self.release(output);
            if traits.is_none() {
                break;
            }
        }
    }
}

fn field(error: &[u8], code: u8) -> Option<&[u8]> {
    error.split(|byte| *byte == 0).find_map(|it| it.strip_prefix(&[code]))
}

pub fn error_in(answer: &[u8]) -> Option<String> {
    let mut fields = Fields(answer);
    loop {
        let (tag, length) = (fields.byte()?, fields.big_endian(4)?.checked_sub(4)?);
        let body = fields.bytes(length as usize)?;
        if tag == b'E' {
            return field(body, b'M').map(text::message);
        }
    }
}
