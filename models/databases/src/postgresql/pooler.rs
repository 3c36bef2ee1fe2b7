//! PgBouncer. It keeps sessions of the server, and lends each of them to one client at a time.
//!
//! The source of all defaults is `pgbouncer.ini` of PgBouncer 1.18.0.

use std::collections::VecDeque;
use std::time::Duration;

use super::protocol::{Answer, Error, Query, Reply, Statement};
use crate::lean::VecMap;
use crate::machine::{ConnectionId, Context, Input, InputId, Machine, NodeId, TimerId};
use crate::time::Mono;

/// How long the pooler waits after it has got no session: `server_login_retry`.
pub const SERVER_LOGIN_RETRY: Duration = Duration::from_secs(15);
const SERVER_CONNECT_TIMEOUT: Duration = Duration::from_secs(15);

/// The timer of the login. All other timers have the number of a connection.
const LOGIN: TimerId = TimerId(u32::MAX);

/// How long a client keeps a session: `pool_mode`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PoolMode {
    /// Until the client leaves. The pooler then resets the session.
    Session,
    /// For one transaction. The next client gets the session as it is.
    Transaction,
}

/// The settings of a pooler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PoolerSettings {
    /// The highest number of sessions: `default_pool_size`.
    pub pool_size: u16,
    /// How long a statement may wait for a session.
    pub query_wait_timeout: Duration,
    /// How long the pooler keeps a session that no client uses.
    pub server_idle_timeout: Duration,
    /// The age from which the pooler closes a session as soon as no client uses it.
    pub server_lifetime: Duration,
}

impl Default for PoolerSettings {
    fn default() -> Self {
        Self {
            pool_size: 20,
            query_wait_timeout: Duration::from_secs(120),
            server_idle_timeout: Duration::from_secs(600),
            server_lifetime: Duration::from_secs(3600),
        }
    }
}

/// A pooler in front of a primary.
#[derive(Debug)]
pub struct Pooler {
    mode: PoolMode,
    settings: PoolerSettings,
    servers: Vec<NodeId>,
    clients: VecMap<ConnectionId, NodeId>,
    sessions: VecMap<ConnectionId, Session>,
    /// The sessions that no client has. The last one is used first (`server_round_robin = 0`).
    unused: Vec<ConnectionId>,
    waiting: VecDeque<Waiting>,
    login: Login,
}

#[derive(Debug)]
struct Session {
    opened: Mono,
    client: Option<ConnectionId>,
    is_idle: bool,
}

#[derive(Debug)]
struct Waiting {
    client: ConnectionId,
    query: Query,
    input: Option<InputId>,
}

/// The pooler opens one session at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Login {
    None,
    Trying { connection: ConnectionId, server: usize },
    Failed,
}

impl Pooler {
    /// Creates a pooler that opens its sessions on the first of these servers that is a primary.
    pub const fn new(mode: PoolMode, settings: PoolerSettings, servers: Vec<NodeId>) -> Self {
        Self {
            mode,
            settings,
            servers,
            clients: VecMap::new(),
            sessions: VecMap::new(),
            unused: Vec::new(),
            waiting: VecDeque::new(),
            login: Login::None,
        }
    }

    fn session_of(&mut self, client: ConnectionId) -> Option<(ConnectionId, &mut Session)> {
        let found = self.sessions.iter_mut().find(|(_, it)| it.client == Some(client));
        found.map(|(id, session)| (*id, session))
    }

    fn take_query(&mut self, client: ConnectionId, query: &Query, context: &mut Context<'_>) {
        if query.statement == Statement::Startup {
            return context.send(client, Answer::new(Reply::Ready, true).into());
        }
        let query = Query { client: self.clients.get(&client).copied(), ..query.clone() };
        if let Some((id, session)) = self.session_of(client) {
            session.is_idle = false;
            return context.send(id, query.into());
        }
        context.set_timer(TimerId(client.0), self.settings.query_wait_timeout);
        self.waiting.push_back(Waiting { client, query, input: context.input });
    }

    fn take_answer(&mut self, id: ConnectionId, answer: Answer, context: &mut Context<'_>) {
        if self.is_login(id) {
            if answer.reply != Reply::Ready {
                return self.give_up_login(context);
            }
            self.login = Login::None;
            context.cancel_timer(LOGIN);
            let session = Session { opened: context.clock.mono, client: None, is_idle: true };
            self.sessions.insert(id, session);
            debug_assert!(
                self.sessions.len() <= self.settings.pool_size.into(),
                "a pool has a limit"
            );
        }
        let Some(session) = self.sessions.get_mut(&id) else { return };
        session.is_idle = answer.is_idle;
        if let Some(client) = session.client {
            context.send(client, Answer { is_passed_on: true, ..answer }.into());
        }
        if !answer.is_idle || self.mode == PoolMode::Session && session.client.is_some() {
            return;
        }
        session.client = None;
        let (now, end) = (context.clock.mono, session.opened + self.settings.server_lifetime);
        if now >= end {
            return self.close(id, context);
        }
        context.set_timer_at(TimerId(id.0), end.min(now + self.settings.server_idle_timeout));
        self.unused.push(id);
    }

    /// Gives sessions to the statements that wait, and opens another one if they need it.
    fn lend(&mut self, context: &mut Context<'_>) {
        while let Some(&id) = self.unused.last()
            && let Some(session) = self.sessions.get_mut(&id)
            && let Some(Waiting { client, query, input }) = self.waiting.pop_front()
        {
            self.unused.pop();
            (session.client, session.is_idle) = (Some(client), false);
            context.cancel_timer(TimerId(id.0));
            context.cancel_timer(TimerId(client.0));
            context.because(input);
            context.send(id, query.into());
        }
        let has_room = self.sessions.len() < usize::from(self.settings.pool_size);
        if !self.waiting.is_empty() && has_room && self.login == Login::None {
            self.log_in(0, context);
        }
    }

    fn is_login(&self, id: ConnectionId) -> bool {
        matches!(self.login, Login::Trying { connection, .. } if connection == id)
    }

    fn log_in(&mut self, server: usize, context: &mut Context<'_>) {
        let Some(node) = self.servers.get(server) else {
            self.login = Login::Failed;
            return context.set_timer(LOGIN, SERVER_LOGIN_RETRY);
        };
        self.login = Login::Trying { connection: context.connect(*node), server };
        context.set_timer(LOGIN, SERVER_CONNECT_TIMEOUT);
    }

    fn give_up_login(&mut self, context: &mut Context<'_>) {
        match self.login {
            Login::Trying { connection, .. } => self.close(connection, context),
            Login::None | Login::Failed => self.login = Login::None,
        }
    }

    fn close(&mut self, id: ConnectionId, context: &mut Context<'_>) {
        context.close(id);
        self.forget(id, context);
    }

    /// A connection to a server or to a client is gone.
    fn forget(&mut self, id: ConnectionId, context: &mut Context<'_>) {
        if let Login::Trying { connection, server } = self.login
            && connection == id
        {
            return self.log_in(server + 1, context);
        }
        context.cancel_timer(TimerId(id.0));
        self.unused.retain(|session| *session != id);
        self.waiting.retain(|waiting| waiting.client != id);
        self.clients.remove(&id);
        if let Some(Session { client: Some(client), .. }) = self.sessions.remove(&id) {
            self.close(client, context);
        } else if let Some((lent, session)) = self.session_of(id) {
            session.client = None;
            match session.is_idle {
                // `server_reset_query`. In transaction mode, no client has an idle session.
                true => context.send(lent, Query::from(Statement::DiscardAll).into()),
                false => self.close(lent, context),
            }
        }
    }
}

impl Machine for Pooler {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        match input {
            Input::Accepted { connection, peer } => _ = self.clients.insert(connection, peer),
            Input::Connected { connection } => {
                context.send(connection, Query::from(Statement::Startup).into());
            }
            Input::Message { connection, message } => match (message.get(), message.get()) {
                (Some(query), _) => self.take_query(connection, query, context),
                (_, Some(answer)) => self.take_answer(connection, *answer, context),
                _ => self.close(connection, context),
            },
            Input::Closed { connection, .. } => self.forget(connection, context),
            Input::Timer(LOGIN) => self.give_up_login(context),
            Input::Timer(TimerId(number)) => {
                let id = ConnectionId(number);
                if self.clients.contains_key(&id) {
                    let error = Reply::Error(Error::QueryWaitTimeout);
                    context.send(id, Answer::new(error, false).into());
                }
                self.close(id, context);
            }
            _ => {}
        }
        self.lend(context);
    }

    fn takes_sockets_first(&self) -> bool {
        true
    }
}
