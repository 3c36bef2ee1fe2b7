//! Statements that their client commits with a second message. Until then, other changes of the row wait.
//!
//! Source: PostgreSQL's documentation, "Row-Level Locks" and "Read Committed Isolation Level".

use std::borrow::Cow;

use serde::Serialize;

use super::record::Table;
use super::{Answer, Request};
use crate::machine::{ConnectionId, Context};
use crate::message::{Message, Sort};
use crate::payload::Protocol;
use crate::time::Wall;

/// `BEGIN` and one statement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct Begin(pub(super) Request);

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct Commit;

#[derive(Debug)]
pub(super) struct Uncommitted {
    pub(super) connection: ConnectionId,
    pub(super) request: Request,
    pub(super) began: Wall,
}

#[derive(Debug, Default)]
pub(super) struct RowLocks {
    holders: Vec<Uncommitted>,
    waiters: Vec<Uncommitted>,
}

impl RowLocks {
    /// Answers a statement, unless it would change a locked row.
    pub(super) fn begin(&mut self, new: Uncommitted, table: &Table, context: &mut Context<'_>) {
        let key = &new.request.change().row;
        let (connection, row) = (new.connection, new.request.carry_out(table.get(key), new.began));
        if row.is_some() {
            if self.holders.iter().any(|it| it.request.change().row == *key) {
                return self.waiters.push(new);
            }
            self.holders.push(new);
        }
        context.send(connection, Message::from(Answer { row }));
    }

    /// Ends the transaction of a connection. Returns its statement if that has locked a row.
    pub(super) fn end(&mut self, connection: ConnectionId) -> Option<Uncommitted> {
        self.waiters.retain(|it| it.connection != connection);
        let place = self.holders.iter().position(|it| it.connection == connection)?;
        Some(self.holders.remove(place))
    }

    /// Lets the waiting statements check their conditions again.
    pub(super) fn wake(&mut self, table: &Table, context: &mut Context<'_>) {
        for waiter in std::mem::take(&mut self.waiters) {
            self.begin(waiter, table, context);
        }
    }
}

impl Protocol for Begin {
    fn name(&self) -> Cow<'_, str> {
        if self.0.change().set.is_empty() { Cow::Borrowed("lock-row") } else { self.0.name() }
    }

    fn sort(&self) -> Sort {
        self.0.sort()
    }
}

impl Protocol for Commit {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed("commit")
    }

    fn sort(&self) -> Sort {
        Sort::Plain
    }
}
