//! Sessions and their transactions, at the isolation level `READ COMMITTED`.

use std::time::Duration;

use super::Server;
use super::locks::Entry;
use super::log::Record;
use crate::dialect::Dialect;
use crate::machine::{CloseReason, ConnectionId, Context, InputId, NodeId, TimerId};
use crate::mysql;
use crate::note::{Name, Note};
use crate::postgresql::event;
use crate::postgresql::protocol::{
    Answer, Error, IfTaken, LockKind, Query, Reply, STOCK_ROW, Statement,
};
use crate::time::LocalClock;

/// The row that [`Statement::NextToken`] increments.
const TOKEN_ROW: Name = Name::from_static("token-row");

#[derive(Debug)]
pub struct Session {
    peer: NodeId,
    /// The client of the last statement, and the input that brought it.
    client: NodeId,
    input: Option<InputId>,
    activity: Activity,
    block: Block,
    changes: Changes,
    /// Why the connection is gone. A session that waits does not look at its socket
    /// (`client_connection_check_interval = 0`).
    gone: Option<&'static str>,
    /// When the session became idle, and its timeout. `None` without a timeout.
    idle: Option<(LocalClock, Duration)>,
}

#[derive(Debug, PartialEq, Eq)]
enum Activity {
    Idle,
    /// The session carries out a statement, or waits for a lock to do so.
    Executing(Statement),
    /// The session will give this answer, perhaps after it has waited for the log.
    Answering(Reply),
}

/// The state of the transaction that `BEGIN` has begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Block {
    None,
    Open,
    Failed,
}

/// The changes of a transaction so far.
#[derive(Debug, Default)]
struct Changes {
    /// Whether it has written to the log, so that its commit has to wait for the disks.
    is_logged: bool,
    /// The order and the new stock.
    write: Option<(u64, u64)>,
    /// The new value of [`TOKEN_ROW`].
    token: Option<u64>,
}

impl Session {
    pub fn new(peer: NodeId) -> Self {
        Self {
            peer,
            client: peer,
            input: None,
            activity: Activity::Idle,
            block: Block::None,
            changes: Changes::default(),
            gone: None,
            idle: None,
        }
    }

    fn roll_back(&mut self, dialect: Dialect, context: &mut Context<'_>) {
        if std::mem::take(&mut self.changes).write.is_some() {
            let (event, detail) = (event::ROLLED_BACK, String::new());
            context.note(dialect.note(event, self.client, detail));
        }
    }
}

fn set_timeout(id: ConnectionId, timeout: Duration, context: &mut Context<'_>) {
    if !timeout.is_zero() {
        context.set_timer(TimerId(id.0), timeout);
    }
}

impl Server {
    pub(super) fn take_query(
        &mut self,
        id: ConnectionId,
        query: &Query,
        context: &mut Context<'_>,
    ) {
        if !self.is_primary() {
            return context.send(id, Answer::new(Reply::InRecovery, true).into());
        }
        let session = self.sessions.get_mut(&id).filter(|it| it.activity == Activity::Idle);
        let Some(session) = session else { return self.refuse(id, context) };
        (session.client, session.input) = (query.client.unwrap_or(session.peer), context.input);
        session.activity = Activity::Executing(query.statement.clone());
        self.execute(id, context);
    }

    /// Attributes the next effects to the statement of a session, and returns its client.
    pub(super) fn resume(&self, id: ConnectionId, context: &mut Context<'_>) -> Option<NodeId> {
        let session = self.sessions.get(&id)?;
        context.because(session.input);
        Some(session.client)
    }

    /// Carries out the statement of a session: when it arrives, and again when its lock is free.
    pub(super) fn execute(&mut self, id: ConnectionId, context: &mut Context<'_>) {
        debug_assert!(self.is_primary(), "a standby carries out no statement");
        context.cancel_timer(TimerId(id.0));
        self.resume(id, context);
        if let Some(reply) = self.reply(id, context) {
            self.finish(id, reply, context);
        }
    }

    /// Returns `None` if the statement waits for a lock.
    fn reply(&mut self, id: ConnectionId, context: &mut Context<'_>) -> Option<Reply> {
        let session = self.sessions.get_mut(&id)?;
        let Activity::Executing(statement) = &session.activity else { return None };
        let (client, input, dialect) = (session.client, session.input, self.cluster.dialect);
        Some(match statement.clone() {
            Statement::Commit if session.block != Block::Failed => {
                session.block = Block::None;
                Reply::Committed
            }
            Statement::Commit | Statement::Rollback => {
                session.block = Block::None;
                session.roll_back(self.cluster.dialect, context);
                Reply::RolledBack
            }
            _ if session.block == Block::Failed => Reply::Error(Error::InFailedTransaction),
            Statement::Startup => Reply::Ready,
            Statement::Begin => {
                session.block = Block::Open;
                Reply::Begun
            }
            Statement::Lock { .. } | Statement::ReleaseLock { .. } if dialect.refuses_locks() => {
                let detail = String::new();
                context.note(dialect.note(mysql::LOCK_REFUSED, client, detail));
                Reply::Error(Error::NotSupportedYet)
            }
            Statement::Lock { name, kind, if_taken, timeout } => {
                let entry = Entry { session: id, kind, client: Some(client), input };
                if !self.locks.take(&name, entry, context) {
                    let has_time = timeout.is_none_or(|asked| dialect.wait(asked).is_some());
                    return match if_taken {
                        IfTaken::Wait if has_time => self.wait(&name, entry, context),
                        IfTaken::Wait | IfTaken::Skip => Some(Reply::NoRow),
                        IfTaken::Fail => Some(Reply::Error(Error::LockNotAvailable)),
                    };
                }
                if kind == LockKind::Named {
                    return Some(Reply::Number(1));
                }
                let (token, record) = self.tables.next_token();
                let place = record.map(|record| self.log.append(record));
                // The lock of a row is written into the row.
                session.changes.is_logged |= place.is_some() || kind == LockKind::Row;
                Reply::Number(token)
            }
            Statement::Unlock { name } | Statement::ReleaseLock { name } => {
                Reply::Unlocked(self.locks.unlock(&name, id, client, context))
            }
            Statement::DiscardAll => {
                self.locks.release(id, |kind| !kind.is_of_transaction(), context);
                Reply::Ready
            }
            Statement::Read => {
                let stock = session.changes.write.map_or(self.tables.stock, |(_, stock)| stock);
                context.note(Note::StockServed { to: client, stock, token: None });
                Reply::Number(stock)
            }
            Statement::Write { order, stock } => {
                let row = STOCK_ROW;
                let entry = Entry { session: id, kind: LockKind::Row, client: None, input };
                if !self.locks.take(&row, entry, context) {
                    return self.wait(&row, entry, context);
                }
                (session.changes.is_logged, session.changes.write) = (true, Some((order, stock)));
                Reply::Updated
            }
            Statement::NextToken => {
                debug_assert!(session.block == Block::None, "a token has a commit of its own");
                let entry = Entry { session: id, kind: LockKind::Row, client: None, input };
                if !self.locks.take(&TOKEN_ROW, entry, context) {
                    return self.wait(&TOKEN_ROW, entry, context);
                }
                Reply::Number(*session.changes.token.insert(self.tables.token_after_increment()))
            }
            Statement::CountOrders => Reply::Number(self.tables.orders),
        })
    }

    /// Lets a statement wait for a lock. It has no reply yet.
    fn wait(&mut self, name: &Name, entry: Entry, context: &mut Context<'_>) -> Option<Reply> {
        self.locks.join_queue(name, entry);
        self.start_lock_timeout(entry.session, context);
        None
    }

    pub(super) fn start_lock_timeout(&self, id: ConnectionId, context: &mut Context<'_>) {
        let timeout = match self.sessions.get(&id).map(|session| &session.activity) {
            Some(Activity::Executing(Statement::Lock { timeout: Some(own), .. })) => {
                self.cluster.dialect.wait(*own).unwrap_or_default()
            }
            _ => self.cluster.settings.lock_timeout,
        };
        set_timeout(id, timeout, context);
    }

    /// Ends a statement, and its transaction unless that stays open.
    fn finish(&mut self, id: ConnectionId, reply: Reply, context: &mut Context<'_>) {
        let Some(session) = self.sessions.get_mut(&id) else { return };
        session.activity = Activity::Answering(reply);
        if let Reply::Error(_) = reply {
            session.roll_back(self.cluster.dialect, context);
            if session.block == Block::Open {
                session.block = Block::Failed;
            }
        }
        if session.block == Block::Open {
            return self.answer(id, context);
        }
        let Changes { is_logged, write, token } = std::mem::take(&mut session.changes);
        let record = match (write, token) {
            (Some((order, after)), _) => Record::Order { order, before: self.tables.stock, after },
            (None, Some(up_to)) => Record::Sequence { up_to },
            (None, None) if is_logged => Record::Commit,
            (None, None) => return self.end_transaction(id, context),
        };
        self.committing.insert(self.log.append(record), id);
        self.log.flush(context);
    }

    pub(super) fn end_transaction(&mut self, id: ConnectionId, context: &mut Context<'_>) {
        self.locks.release(id, LockKind::is_of_transaction, context);
        self.answer(id, context);
    }

    fn answer(&mut self, id: ConnectionId, context: &mut Context<'_>) {
        let Some(session) = self.sessions.get_mut(&id) else { return };
        if let Some(reason) = session.gone {
            return self.end_session(id, reason, context);
        }
        debug_assert!(matches!(session.activity, Activity::Answering(_)), "one answer a statement");
        let is_idle = session.block == Block::None;
        if let Activity::Answering(reply) = std::mem::replace(&mut session.activity, Activity::Idle)
        {
            context.send(id, Answer::new(reply, is_idle).into());
        }
        let timeout = match is_idle {
            true => self.cluster.settings.idle_session_timeout,
            false => self.cluster.settings.idle_in_transaction_session_timeout,
        };
        session.idle = (!timeout.is_zero()).then_some((context.clock, timeout));
        set_timeout(id, timeout, context);
    }

    /// Ends the idle sessions whose timeouts a step of the wall clock has used up. PostgreSQL keeps a timeout as a time on
    /// that clock, and looks at it when the timer of an earlier timeout fires. The model looks at each input.
    pub(super) fn end_overdue_sessions(&mut self, context: &mut Context<'_>) {
        let now = context.clock;
        let is_overdue = |session: &Session| {
            session.idle.is_some_and(|(since, timeout)| {
                now.mono < since.mono + timeout && now.wall > since.wall + timeout
            })
        };
        let idle = self.sessions.iter().filter(|(_, it)| it.activity == Activity::Idle);
        let overdue: Vec<_> = idle.filter(|(_, it)| is_overdue(it)).map(|(id, _)| *id).collect();
        for id in overdue {
            context.cancel_timer(TimerId(id.0));
            self.time_out(id, context);
        }
    }

    pub(super) fn time_out(&mut self, id: ConnectionId, context: &mut Context<'_>) {
        let Some(session) = self.sessions.get(&id) else { return };
        let dialect = self.cluster.dialect;
        if let Some(lock) = self.locks.leave_queue(id) {
            let (event, detail) = (event::LOCK_TIMEOUT, lock.to_string());
            context.note(dialect.note(event, session.client, detail));
            self.resume(id, context);
            return self.finish(id, dialect.after_wait(), context);
        }
        let (error, reason) = dialect.after_idling(session.block != Block::None);
        if let Some(error) = error {
            context.send(id, Answer::new(Reply::Error(error), false).into());
        }
        self.reset = dialect.resets_after_idling().then_some(id);
        context.close(id);
        self.end_session(id, reason, context);
    }

    /// Closes the connection of a client that does not keep to the protocol.
    pub(super) fn refuse(&mut self, id: ConnectionId, context: &mut Context<'_>) {
        context.close(id);
        self.lose_client(id, CloseReason::ByPeer, context);
    }

    pub(super) fn lose_client(
        &mut self,
        id: ConnectionId,
        reason: CloseReason,
        context: &mut Context<'_>,
    ) {
        let Some(session) = self.sessions.get_mut(&id) else { return };
        let reason = match reason {
            CloseReason::ByPeer => "connection closed",
            CloseReason::Reset | CloseReason::Refused => "connection reset",
            CloseReason::TimedOut => "connection timed out",
        };
        session.gone = Some(reason);
        if session.activity == Activity::Idle {
            self.end_session(id, reason, context);
        }
    }

    /// Ends all sessions, because another server is the primary.
    pub(super) fn end_sessions(&mut self, context: &mut Context<'_>) {
        self.committing.clear();
        while let Some((&id, session)) = self.sessions.first_key_value() {
            if session.gone.is_none() {
                context.close(id);
            }
            self.end_session(id, "failover", context);
        }
    }

    fn end_session(&mut self, id: ConnectionId, reason: &'static str, context: &mut Context<'_>) {
        context.cancel_timer(TimerId(id.0));
        self.locks.end_session(id, reason, context);
        if let Some(mut session) = self.sessions.remove(&id) {
            session.roll_back(self.cluster.dialect, context);
        }
    }
}
