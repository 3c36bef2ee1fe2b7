//! Reads what a client sends to MySQL.

use std::collections::BTreeMap;
use std::mem::take;

use super::capabilities::{self, COMPRESS, PROTOCOL_41, QUERY_ATTRIBUTES, SSL, ZSTD};
use super::packets::Message;
use super::{Answer, Awaited, Mysql, Prepared, Shared, values};
use crate::effect::Control;
use crate::fields::Fields;
use crate::operation::Unreadable::{LostFraming, UnknownProtocol};
use crate::operation::{Access, MOST_ROWS, Output, Request, Unreadable};
use crate::sql::{self, Dialect, Syntax, Traits};
use crate::text;

const QUIT: u8 = 0x01;
const QUERY: u8 = 0x03;
const FIELD_LIST: u8 = 0x04;
const PING: u8 = 0x0e;
const CHANGE_USER: u8 = 0x11;
const BINLOG_DUMP: u8 = 0x12;
const PREPARE: u8 = 0x16;
const EXECUTE: u8 = 0x17;
const SEND_LONG_DATA: u8 = 0x18;
const CLOSE: u8 = 0x19;
const FETCH: u8 = 0x1c;
const BINLOG_DUMP_GTID: u8 = 0x1e;
const RESET_CONNECTION: u8 = 0x1f;
const BULK_EXECUTE: u8 = 0xfa;

/// Flags of the server's status.
const NO_BACKSLASH_ESCAPES: u64 = 1 << 9;
const ANSI_QUOTES: u64 = 1 << 15;

impl Mysql {
    pub(super) fn client_message(
        &mut self,
        message: &Message,
        output: &mut Output,
    ) -> Result<(), Unreadable> {
        let mut fields = Fields(&message.body.bytes);
        if !self.has_sent_login {
            return self.login(fields, output);
        }
        if self.is_sending_file {
            self.is_sending_file = message.body.length > 0;
            return Ok(());
        }
        let is_logging_in =
            self.awaited.front().is_some_and(|it| matches!(it.answer, Answer::Login));
        if is_logging_in && message.sequence != 0 {
            return Ok(());
        }
        let is_cut = message.body.is_cut();
        let command = fields.byte().ok_or(LostFraming)?;
        let (text, answer) = match command {
            QUERY => return self.query(fields, is_cut, output).ok_or(LostFraming),
            EXECUTE => return self.execute(fields, output).ok_or(LostFraming),
            BULK_EXECUTE => return self.execute_bulk(fields, output).ok_or(LostFraming),
            SEND_LONG_DATA => return self.keep_long_data(fields).ok_or(LostFraming),
            CLOSE => {
                self.prepared.remove(&fields.little_endian(4).ok_or(LostFraming)?);
                return Ok(());
            }
            QUIT => {
                output.request(Request::of_connection("quit"));
                return Ok(());
            }
            PREPARE => {
                self.prepare(fields.0, is_cut, output);
                return Ok(());
            }
            CHANGE_USER => ("login", Answer::Login),
            FIELD_LIST => ("list the columns", Answer::List),
            FETCH => ("fetch", Answer::List),
            PING => ("ping", Answer::Short),
            RESET_CONNECTION => ("reset the connection", Answer::Short),
            BINLOG_DUMP | BINLOG_DUMP_GTID => return Err(UnknownProtocol),
            0..=0x20 => ("command", Answer::Short),
            _ => return Err(LostFraming),
        };
        let control =
            matches!(command, CHANGE_USER | RESET_CONNECTION).then_some(Control::Rollback);
        self.send(
            Request { control, ..Request::of_connection(text) },
            Traits::default(),
            answer,
            output,
        );
        Ok(())
    }

    fn send(&mut self, request: Request, traits: Traits, answer: Answer, output: &mut Output) {
        self.awaited.push_back(Awaited { request: output.request(request), traits, answer });
    }

    fn syntax(&self) -> Syntax {
        Syntax {
            dialect: Dialect::Mysql,
            has_backslashes: self.status & NO_BACKSLASH_ESCAPES == 0,
            has_quoted_names: self.status & ANSI_QUOTES != 0,
        }
    }

    fn login(&mut self, fields: Fields<'_>, output: &mut Output) -> Result<(), Unreadable> {
        let wanted = capabilities::of_login(fields).ok_or(UnknownProtocol)?;
        self.capabilities = self.capabilities.map(|offered| offered & wanted);
        self.has_sent_login = true;
        if wanted & SSL != 0 {
            return Err(Unreadable::Encrypted);
        } else if !self.has(PROTOCOL_41) {
            return Err(UnknownProtocol);
        } else if self.has(ZSTD) && !self.has(COMPRESS) {
            return Err(Unreadable::Zstd);
        }
        self.send(Request::of_connection("login"), Traits::default(), Answer::Login, output);
        Ok(())
    }

    fn query(&mut self, mut fields: Fields<'_>, is_cut: bool, output: &mut Output) -> Option<()> {
        if self.has(QUERY_ATTRIBUTES) {
            let (count, _sets) = (fields.encoded_number()?, fields.encoded_number()?);
            values::parameters(&mut fields, count as usize, true, &mut Vec::new(), BTreeMap::new());
        }
        sql::each_statement(fields.0, self.syntax(), is_cut, &mut |parsed| {
            self.send(parsed.request(&[]), parsed.traits, Answer::Text { is_last: false }, output);
        });
        self.awaited.back_mut()?.answer = Answer::Text { is_last: true };
        Some(())
    }

    fn prepare(&mut self, sql: &[u8], is_cut: bool, output: &mut Output) {
        let parsed = sql::prepare(sql, self.syntax(), is_cut);
        let request = Request::of_connection(&format!("prepare {}", parsed.statement.name));
        let (traits, parameters) = (parsed.traits, parsed.parameters);
        let prepared = Prepared { parsed: Some(parsed), parameters, ..Prepared::default() };
        let prepared = self.last_prepared.insert(Shared::new(prepared.into())).clone();
        self.send(request, traits, Answer::Preparation(prepared), output);
    }

    fn statement(&self, fields: &mut Fields<'_>) -> Option<Shared> {
        let known = match fields.little_endian(4)? {
            0xffff_ffff => self.last_prepared.as_ref(),
            number => self.prepared.get(&number),
        };
        Some(known.cloned().unwrap_or_default())
    }

    fn keep_long_data(&self, mut fields: Fields<'_>) -> Option<()> {
        let (prepared, at) = (self.statement(&mut fields)?, fields.little_endian(2)? as usize);
        prepared.borrow_mut().long_data.entry(at).or_insert_with(|| text::value(fields.0));
        Some(())
    }

    fn execute(&mut self, mut fields: Fields<'_>, output: &mut Output) -> Option<()> {
        const HAS_COUNT: u8 = 0x08;
        let shared = self.statement(&mut fields)?;
        let prepared = &mut *shared.borrow_mut();
        let (flags, _iterations) = (fields.byte()?, fields.bytes(4)?);
        let (has_names, mut count) = (self.has(QUERY_ATTRIBUTES), prepared.parameters);
        if has_names && (count > 0 || flags & HAS_COUNT != 0) {
            count = fields.encoded_number().unwrap_or(0) as usize;
        }
        let long_data = take(&mut prepared.long_data);
        let mut parameters =
            values::parameters(&mut fields, count, has_names, &mut prepared.types, long_data);
        // The attributes follow the parameters.
        parameters.truncate(prepared.parameters);
        let request = sql::execution(prepared.parsed.as_ref(), &parameters);
        let traits = prepared.parsed.as_ref().map(|it| it.traits).unwrap_or_default();
        self.send(request, traits, Answer::Binary(shared.clone()), output);
        Some(())
    }

    /// The request has the text of the first row, and the accesses of the first few.
    fn execute_bulk(&mut self, mut fields: Fields<'_>, output: &mut Output) -> Option<()> {
        const UNIT_RESULTS: u64 = 0x40;
        const HAS_TYPES: u64 = 0x80;
        let shared = self.statement(&mut fields)?;
        let prepared = &mut *shared.borrow_mut();
        let flags = fields.little_endian(2)?;
        if flags & HAS_TYPES != 0 {
            prepared.types = values::types(&mut fields, prepared.parameters, false);
        }
        let parsed = prepared.parsed.as_ref();
        let mut request = sql::execution(parsed, &values::bulk_row(&mut fields, &prepared.types));
        for row in 1..=MOST_ROWS {
            if fields.0.is_empty() {
                break;
            }
            // Without parameters, the last accesses stand for all other rows.
            let types = if row < MOST_ROWS { &prepared.types[..] } else { &[] };
            let more: Vec<Access> =
                sql::execution(parsed, &values::bulk_row(&mut fields, types)).accesses;
            request.accesses.extend(more);
        }
        let traits = Traits {
            has_unit_results: flags & UNIT_RESULTS != 0,
            ..parsed.map(|it| it.traits).unwrap_or_default()
        };
        self.send(request, traits, Answer::Binary(shared.clone()), output);
        Some(())
    }
}
