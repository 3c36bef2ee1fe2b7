//! The clients that are connected to a server.
//!
//! Source: `NIOServerCnxnFactory.java`, `ServerCnxnFactory.java`.

use crate::lookup::Lookup;
use crate::machine::{ConnectionId, Context};
use crate::model::Release;
use crate::model::protocol::SessionId;
use crate::model::sessions::ExpiryQueue;
use crate::model::tree::Watches;
use crate::time::Mono;

#[derive(Debug)]
pub(in crate::model) struct Client {
    pub(in crate::model) session: SessionId,
    pub(in crate::model) timeout_ms: u32,
    /// Its session has begun, or goes on: requests are taken.
    pub(in crate::model) is_open: bool,
}

#[derive(Debug)]
pub(in crate::model) struct Clients {
    connections: Lookup<ConnectionId, Client>,
    pub(in crate::model) watches: Watches,
    /// Connections that say nothing for longer than their session lasts are closed.
    idle: ExpiryQueue<ConnectionId>,
}

impl Clients {
    /// How exactly silence is measured, in milliseconds. Source: `zookeeper.nio.sessionlessCnxnTimeout`.
    const IDLE_INTERVAL_MS: u64 = 10_000;

    pub(in crate::model) fn new(release: Release, now: Mono) -> Self {
        Self {
            connections: Lookup::default(),
            watches: Watches::new(release),
            idle: ExpiryQueue::new(Self::IDLE_INTERVAL_MS, now.as_millis()),
        }
    }

    pub(super) fn count(&self) -> usize {
        self.connections.len()
    }

    pub(in crate::model) fn has(&self, connection: ConnectionId) -> bool {
        self.connections.contains_key(&connection)
    }

    pub(in crate::model) fn get_mut(&mut self, connection: ConnectionId) -> Option<&mut Client> {
        self.connections.get_mut(&connection)
    }

    pub(in crate::model) fn add(
        &mut self,
        connection: ConnectionId,
        session: SessionId,
        timeout_ms: u32,
        now: Mono,
    ) {
        self.connections.insert(connection, Client { session, timeout_ms, is_open: false });
        self.heard(connection, now);
    }

    pub(in crate::model) fn heard(&mut self, connection: ConnectionId, now: Mono) {
        if let Some(client) = self.connections.get(&connection) {
            self.idle.update(connection, u64::from(client.timeout_ms), now.as_millis());
        }
    }

    /// When the next connections are looked at.
    pub(in crate::model) fn next_idle(&self) -> Mono {
        Mono::from_nanos(self.idle.next_ms().saturating_mul(1_000_000))
    }

    /// Closes the connections that have said nothing.
    pub(in crate::model) fn close_idle(&mut self, context: &mut Context<'_>) {
        for connection in self.idle.poll(context.clock.mono.as_millis()) {
            self.close(connection, context);
        }
    }

    pub(in crate::model) fn close(&mut self, connection: ConnectionId, context: &mut Context<'_>) {
        if self.connections.contains_key(&connection) {
            self.closed(connection);
            context.close(connection);
        }
    }

    /// The connection is gone: its watches are too.
    pub(in crate::model) fn closed(&mut self, connection: ConnectionId) {
        self.connections.remove(&connection);
        self.idle.remove(connection);
        self.watches.forget(connection);
    }

    /// Closes the connection of a session, if it has one.
    pub(in crate::model) fn close_session(
        &mut self,
        session: SessionId,
        context: &mut Context<'_>,
    ) {
        let of_session = self.connections.keys_of(|client| client.session == session);
        of_session.into_iter().for_each(|connection| self.close(connection, context));
    }

    pub(in crate::model) fn close_all(&mut self, context: &mut Context<'_>) {
        let all: Vec<ConnectionId> = self.connections.keys_of(|_| true);
        all.into_iter().for_each(|connection| self.close(connection, context));
    }
}
