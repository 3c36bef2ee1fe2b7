//! Reads what MySQL sends to a client. A function returns `None` for a packet that cannot stand in its place.

use std::mem::take;

use super::capabilities::{
    self, CACHE_METADATA, COMPRESS, DEPRECATE_EOF, EXTENDED_METADATA, OPTIONAL_METADATA,
};
use super::packets::LONGEST;
use super::{Answer, Mysql, Shared, values};
use crate::buffer::Buffer;
use crate::fields::Fields;
use crate::operation::{MOST_ITEMS, NOT_RUN, Output, Reply};
use crate::sql::{self, MOST_PREPARED};
use crate::text;

/// Flags of the server's status.
const IN_TRANSACTION: u64 = 1;
const MORE_RESULTS: u64 = 1 << 3;
const CURSOR_EXISTS: u64 = 1 << 6;

/// InnoDB rolls back the whole transaction after this error. The packet has no status that shows it.
const DEADLOCK: u64 = 1213;
/// MariaDB reports its progress as an error with this code.
const PROGRESS: u64 = 0xffff;

/// The part of an answer that comes next.
#[derive(Clone, Copy, Default)]
pub enum Part {
    #[default]
    First,
    /// So many packets that describe parameters or columns, with their EOFs. The first ones are skipped.
    Definitions {
        left: u64,
        skipped: u64,
    },
    Rows,
}

impl Mysql {
    pub(super) fn server_message(&mut self, body: &Buffer, output: &mut Output) -> Option<()> {
        let mut fields = Fields(&body.bytes);
        let first = body.bytes.first().copied();
        if first == Some(0xff) {
            return self.fail(fields, output);
        }
        if self.capabilities.is_none() {
            self.capabilities = Some(capabilities::of_greeting(fields)?);
            return Some(());
        }
        let Some(awaited) = self.awaited.front() else { return Some(()) };
        // A row can start with the same byte, but only if it fills a packet.
        let is_eof = first == Some(0xfe) && body.length < LONGEST;
        match (awaited.answer.clone(), self.part) {
            (Answer::Login, _) if first == Some(0) => {
                self.read_ok(fields)?;
                self.client.is_compressed = self.has(COMPRESS);
                self.server.is_compressed = self.has(COMPRESS);
                self.finish(output);
            }
            (Answer::Short, _) => {
                if first == Some(0) {
                    self.read_ok(fields)?;
                }
                self.finish(output);
            }
            (Answer::List, _) if is_eof => self.finish(output),
            (Answer::Login | Answer::List, _) => {}
            (Answer::Preparation(prepared), Part::First) => {
                self.read_preparation(fields, prepared, output)?;
            }
            (_, Part::First) if first == Some(0) => {
                let count = self.read_ok(fields)?;
                if self.reply.columns.is_empty() {
                    self.reply.count = count;
                }
                self.end_result(false, output);
            }
            (_, Part::First) if first == Some(0xfb) => self.is_sending_file = true,
            (answer, Part::First) => {
                let count = fields.encoded_number()?;
                let are_left_out =
                    self.has(CACHE_METADATA | OPTIONAL_METADATA) && fields.byte() == Some(0);
                self.columns = match answer {
                    Answer::Binary(prepared) if are_left_out => prepared.borrow().columns.clone(),
                    _ => Vec::new(),
                };
                let left = if are_left_out { 0 } else { u64::from(u16::try_from(count).ok()?) };
                self.await_definitions(left + u64::from(!self.has(DEPRECATE_EOF)), 0, output);
            }
            (answer, Part::Definitions { left, skipped }) => {
                if is_eof && !matches!(answer, Answer::Preparation(_)) {
                    self.read_eof(fields)?;
                } else if !is_eof && skipped == 0 {
                    self.columns.push(values::column(fields, self.has(EXTENDED_METADATA))?);
                }
                self.await_definitions(left - 1, skipped.saturating_sub(1), output);
                // The rows of a cursor come only after `COM_STMT_FETCH`.
                if is_eof && matches!(self.part, Part::Rows) && self.status & CURSOR_EXISTS != 0 {
                    self.end_result(true, output);
                }
            }
            (_, Part::Rows) if is_eof => {
                self.read_eof(fields)?;
                self.end_result(true, output);
            }
            // A procedure can return several results. The reply has the first.
            (_, Part::Rows) if !self.reply.columns.is_empty() => {}
            (Answer::Binary(_), _) if awaited.traits.has_unit_results => {
                let count =
                    values::binary_row(fields, &self.columns).get(1).and_then(|it| it.parse().ok());
                self.reply.count = self.reply.count.saturating_add(count.unwrap_or(1));
            }
            (Answer::Binary(_), _) => {
                self.reply.add_row(|| values::binary_row(fields, &self.columns));
            }
            (_, Part::Rows) => self.reply.add_row(|| values::text_row(fields)),
        }
        Some(())
    }

    /// Returns the number of written rows. The count of an `UPDATE` leaves out those that had its values, unless the client
    /// has asked for them. Its text has them all.
    fn read_ok(&mut self, mut fields: Fields<'_>) -> Option<u64> {
        let (_, count, _id) = (fields.byte()?, fields.encoded_number()?, fields.encoded_number()?);
        self.status = fields.little_endian(2)?;
        let text = String::from_utf8_lossy(fields.0);
        let matched =
            text.split_once("Rows matched: ").and_then(|it| it.1.split(' ').next()?.parse().ok());
        Some(matched.unwrap_or(count))
    }

    fn read_eof(&mut self, mut fields: Fields<'_>) -> Option<()> {
        if self.has(DEPRECATE_EOF) {
            return self.read_ok(fields).map(drop);
        }
        fields.bytes(3)?;
        self.status = fields.little_endian(2)?;
        Some(())
    }

    fn read_preparation(
        &mut self,
        mut fields: Fields<'_>,
        prepared: Shared,
        output: &mut Output,
    ) -> Option<()> {
        let (_, number) = (fields.byte()?, fields.little_endian(4)?);
        let (columns, parameters) = (fields.little_endian(2)?, fields.little_endian(2)?);
        prepared.borrow_mut().parameters = parameters as usize;
        sql::remember(&mut self.prepared, number, prepared, MOST_PREPARED);
        let are_left_out = self.has(OPTIONAL_METADATA) && fields.0.get(3) == Some(&0);
        let packets = |count: u64| match count {
            1.. if !are_left_out => count + u64::from(!self.has(DEPRECATE_EOF)),
            _ => 0,
        };
        self.await_definitions(packets(parameters) + packets(columns), packets(parameters), output);
        Some(())
    }

    fn await_definitions(&mut self, left: u64, skipped: u64, output: &mut Output) {
        if left > 0 {
            self.part = Part::Definitions { left, skipped };
            return;
        }
        self.part = Part::Rows;
        match self.awaited.front().map(|it| &it.answer) {
            Some(Answer::Preparation(prepared)) => {
                prepared.borrow_mut().columns = take(&mut self.columns);
                self.finish(output);
            }
            Some(Answer::Binary(prepared)) => {
                prepared.borrow_mut().columns.clone_from(&self.columns)
            }
            _ => {}
        }
    }

    fn end_result(&mut self, has_rows: bool, output: &mut Output) {
        self.part = Part::First;
        let columns = take(&mut self.columns);
        if self.reply.columns.is_empty() {
            self.reply.columns = columns.into_iter().take(MOST_ITEMS).map(|it| it.name).collect();
        }
        let Some(awaited) = self.awaited.front() else { return };
        let has_successor = matches!(awaited.answer, Answer::Text { is_last: false });
        if self.status & MORE_RESULTS == 0 {
            self.finish_query(None, output);
        } else if has_successor && !(has_rows && awaited.traits.is_procedure) {
            self.finish(output);
        }
    }

    fn fail(&mut self, mut fields: Fields<'_>, output: &mut Output) -> Option<()> {
        match fields.bytes(1).and(fields.little_endian(2))? {
            PROGRESS => return Some(()),
            DEADLOCK => self.status &= !IN_TRANSACTION,
            _ => {}
        }
        if fields.0.starts_with(b"#") {
            fields.bytes(6)?;
        }
        self.reply.error = Some(text::message(fields.0));
        self.finish_query(Some(NOT_RUN), output);
        Some(())
    }

    /// Ends the reply, and those for the later statements of the same query.
    fn finish_query(&mut self, error_of_later: Option<&str>, output: &mut Output) {
        while let Some(Answer::Text { is_last: false }) = self.awaited.front().map(|it| &it.answer)
        {
            self.finish(output);
            self.reply.error = error_of_later.map(str::to_owned);
        }
        self.finish(output);
    }

    fn finish(&mut self, output: &mut Output) {
        let reply = take(&mut self.reply);
        self.part = Part::First;
        self.columns.clear();
        if let Some(awaited) = self.awaited.pop_front() {
            let is_in_transaction = self.status & IN_TRANSACTION != 0;
            let mut reply = Reply { request: awaited.request, is_in_transaction, ..reply };
            reply.hide_quoted_secrets(awaited.traits.has_secret);
            output.reply(reply);
        }
    }
}
