//! The ioredis client of one server.
//!
//! * It sends a command at once, even if earlier ones have no answer yet.
//! * Without a connection, it keeps the commands. On the next connection, it sends all commands that
//!   have no answer, so a server can carry out a command twice.
//! * Every 21st failed connection in a row fails all commands.
//! * A `commandTimeout` ends only the caller's wait. The command stays in the queue.
//!
//! A `PING` stands for the commands with which ioredis greets a server and asks whether it is loading.
//! It also stands for a keep-alive probe of TCP, which finds out that a host has lost its power.
//!
//! Source: ioredis 6.2.0, `built/Redis.js` (`sendCommand`, `_readyCheck`) and
//! `built/redis/event_handler.js` (`closeHandler`).

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use crate::locks::redlock::nodes::Ballot;
use crate::machine::NodeId;
use crate::message::Message;
use crate::model::client::ioredis::{CONNECT_TIMEOUT, KEEP_ALIVE, MAX_RETRIES, reconnect_delay};
use crate::model::client::{CallError, ScriptCall, unless_refused};
use crate::model::resp::Reply;
use crate::process::{Connection, Host};
use crate::time::Mono;

/// Source: `_readyCheck`: `(info.loading_eta_seconds || 1) * 1000`.
const WHILE_LOADING: Duration = Duration::from_secs(1);

pub(super) struct Link {
    host: Host,
    server: NodeId,
    /// The connection, once the server is ready.
    connection: RefCell<Option<Rc<Connection>>>,
    unanswered: RefCell<VecDeque<Request>>,
}

struct Request {
    command: Arc<[Bytes]>,
    script: ScriptCall,
    ballot: Rc<Ballot>,
    /// When the caller stops waiting.
    deadline: Option<Mono>,
}

impl Link {
    pub(super) fn open(host: &Host, server: NodeId) -> Rc<Self> {
        let (connection, unanswered) = Default::default();
        let link = Rc::new(Self { host: host.clone(), server, connection, unanswered });
        host.spawn(Rc::clone(&link).stay_connected());
        link
    }

    /// Runs a script. Its answer is a vote.
    pub(super) fn run(&self, script: &ScriptCall, ballot: &Rc<Ballot>, deadline: Option<Mono>) {
        let (command, script, ballot) = (script.by_digest(), script.clone(), Rc::clone(ballot));
        self.send(Request { command, script, ballot, deadline });
    }

    fn send(&self, request: Request) {
        if let Some(connection) = &*self.connection.borrow() {
            connection.send(Message::Redis(Arc::clone(&request.command)));
        }
        self.unanswered.borrow_mut().push_back(request);
    }

    async fn stay_connected(self: Rc<Self>) {
        let mut retries = 0;
        // The lock has the other reference.
        while Rc::strong_count(&self) > 1 {
            if let Some(connection) = self.connect().await {
                retries = 0;
                self.talk(Rc::new(connection)).await;
            }
            if retries % (MAX_RETRIES + 1) == MAX_RETRIES {
                for request in self.unanswered.take() {
                    request.ballot.cast(&Err(CallError::NotConnected), None);
                }
            }
            self.host.sleep(reconnect_delay(&self.host, retries)).await;
            retries += 1;
        }
    }

    async fn connect(&self) -> Option<Connection> {
        let connecting = self.host.connect(self.server);
        let connection = self.host.timeout(CONNECT_TIMEOUT, connecting).await.ok()?.ok()?;
        loop {
            ping(&connection);
            match self.receive(&connection).await? {
                Reply::Error(_) => self.host.sleep(WHILE_LOADING).await,
                _ => return Some(connection),
            }
        }
    }

    /// Uses a connection until it breaks.
    async fn talk(&self, connection: Rc<Connection>) {
        self.connection.replace(Some(Rc::clone(&connection)));
        self.unanswered.take().into_iter().for_each(|request| self.send(request));
        while let Some(reply) = self.receive(&connection).await {
            // No script answers with a status, so this is the answer to a probe.
            if matches!(reply, Reply::Status(_)) {
                continue;
            }
            let Some(request) = self.unanswered.borrow_mut().pop_front() else { break };
            if request.deadline.is_some_and(|deadline| deadline <= self.host.mono()) {
                continue;
            }
            match reply {
                Reply::Error(error) if error.starts_with(b"NOSCRIPT") => {
                    self.send(Request { command: request.script.by_source(), ..request });
                }
                reply => request.ballot.cast(&unless_refused(Ok(reply)), self.host.last_taken()),
            }
        }
        self.connection.take();
    }

    /// Returns `None` if the connection breaks.
    async fn receive(&self, connection: &Connection) -> Option<Reply> {
        loop {
            match self.host.timeout(KEEP_ALIVE, connection.receive()).await {
                Ok(Ok(Message::RedisReply(reply))) => return Some(reply),
                Ok(_) => return None,
                Err(_) if self.unanswered.borrow().is_empty() => {}
                Err(_) => ping(connection),
            }
        }
    }
}

fn ping(connection: &Connection) {
    connection.send(Message::Redis([Bytes::from_static(b"PING")].into()));
}
