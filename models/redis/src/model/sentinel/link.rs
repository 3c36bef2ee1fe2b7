//! The connections to an instance: one for commands, and for a server a second one for
//! subscriptions.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use super::instance::{Id, Instance};
use super::pulse::Pulse;
use super::{Sentinel, command, hello, period};
use crate::machine::{ConnectionId, Context};
use crate::message::Message;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Asked {
    Ping,
    Info,
    Hello,
    IsMasterDown,
    /// The answer is ignored.
    Other,
}

/// How many commands may be unanswered on a link before the periodic ones are left out. Source:
/// `SENTINEL_MAX_PENDING_COMMANDS`.
const PENDING_MOST: usize = 100;

/// A working subscription carries at least this Sentinel's own hellos, so it is never silent for
/// longer. Source: `sentinelCheckSubjectivelyDown`.
const SUBSCRIPTION_SILENCE_MS: i64 = 3 * period::PUBLISH;

#[derive(Debug)]
struct Connection {
    id: ConnectionId,
    since_ms: i64,
    /// The commands that wait until it is open.
    unsent: Option<Vec<Arc<[Bytes]>>>,
}

impl Connection {
    fn open(instance: &Instance, now_ms: i64, context: &mut Context<'_>) -> Self {
        Self { id: context.connect(instance.node), since_ms: now_ms, unsent: Some(Vec::new()) }
    }

    fn send(&mut self, command: Arc<[Bytes]>, context: &mut Context<'_>) {
        match &mut self.unsent {
            Some(unsent) => unsent.push(command),
            None => context.send(self.id, Message::Redis(command)),
        }
    }
}

/// The link to an instance. Source: `struct instanceLink`.
#[derive(Debug)]
pub(super) struct Link {
    commands: Option<Connection>,
    subscription: Option<Connection>,
    /// A connection is missing: `disconnected`.
    pub(super) is_disconnected: bool,
    /// The unanswered commands, in order.
    pub(super) pending: VecDeque<Asked>,
    /// When something last came on the subscription: `pc_last_activity`.
    heard_ms: i64,
    pub(super) pulse: Pulse,
    /// When it was last tried to connect: `last_reconn_time`.
    pub(super) tried_ms: i64,
}

impl Link {
    /// Returns a link without connections. Source: `createInstanceLink`.
    pub(super) const fn new(now_ms: i64) -> Self {
        Self {
            commands: None,
            subscription: None,
            is_disconnected: true,
            pending: VecDeque::new(),
            heard_ms: 0,
            pulse: Pulse::new(now_ms),
            tried_ms: 0,
        }
    }

    /// True when the periodic commands may be sent.
    pub(super) fn may_be_asked(&self) -> bool {
        !self.is_disconnected && self.pending.len() < PENDING_MOST
    }

    /// Since when the Sentinel has waited for a sign of life, if it waits for one.
    pub(super) const fn unresponsive_since_ms(&self) -> Option<i64> {
        match self.pulse.doubted_ms() {
            None if self.is_disconnected => Some(self.pulse.alive_ms()),
            doubted_ms => doubted_ms,
        }
    }

    /// Asks for something; false where there is no connection.
    pub(super) fn ask(
        &mut self,
        asked: Asked,
        command: Arc<[Bytes]>,
        context: &mut Context<'_>,
    ) -> bool {
        let Some(connection) = &mut self.commands else { return false };
        connection.send(command, context);
        self.pending.push_back(asked);
        true
    }

    /// Closes the connection for commands. Source: `instanceLinkCloseConnection`.
    pub(super) fn close_commands(&mut self, context: &mut Context<'_>) {
        if let Some(connection) = self.commands.take() {
            context.close(connection.id);
            self.is_disconnected = true;
        }
    }

    pub(super) fn close_subscription(&mut self, context: &mut Context<'_>) {
        if let Some(connection) = self.subscription.take() {
            context.close(connection.id);
            self.is_disconnected = true;
        }
    }

    pub(super) fn close(&mut self, context: &mut Context<'_>) {
        self.close_commands(context);
        self.close_subscription(context);
    }

    /// Drops connections on which nothing comes, so that they are made anew. Source:
    /// `sentinelCheckSubjectivelyDown`, first half.
    pub(super) fn close_if_silent(
        &mut self,
        now_ms: i64,
        down_after_ms: i64,
        context: &mut Context<'_>,
    ) {
        let is_old = |connection: &Connection| now_ms - connection.since_ms > period::LINK_LEAST;
        let ignores_pings = self.pulse.is_mute_for(down_after_ms / 2, now_ms);
        let misses_hellos = now_ms - self.heard_ms > SUBSCRIPTION_SILENCE_MS;
        if ignores_pings && self.commands.as_ref().is_some_and(is_old) {
            self.close_commands(context);
        }
        if misses_hellos && self.subscription.as_ref().is_some_and(is_old) {
            self.close_subscription(context);
        }
    }

    /// Sends the waiting commands on a connection that has opened. Returns false if it is not this
    /// link's.
    fn opened(&mut self, id: ConnectionId, context: &mut Context<'_>) -> bool {
        let mut both = [&mut self.commands, &mut self.subscription].into_iter().flatten();
        let Some(connection) = both.find(|connection| connection.id == id) else { return false };
        for command in connection.unsent.take().into_iter().flatten() {
            context.send(id, Message::Redis(command));
        }
        true
    }

    /// A connection is gone. False when it was none of these. Source: `instanceLinkConnectionError`.
    fn closed(&mut self, id: ConnectionId) -> bool {
        for connection in [&mut self.commands, &mut self.subscription] {
            if connection.as_ref().is_some_and(|connection| connection.id == id) {
                *connection = None;
                self.is_disconnected = true;
                return true;
            }
        }
        false
    }

    /// Whether something came on the connection for commands.
    pub(super) fn is_for_commands(&self, id: ConnectionId) -> bool {
        self.commands.as_ref().is_some_and(|connection| connection.id == id)
    }

    /// Whether something came on the other one, which then counts as alive.
    pub(super) fn heard_on_subscription(&mut self, id: ConnectionId, now_ms: i64) -> bool {
        let is_it = self.subscription.as_ref().is_some_and(|connection| connection.id == id);
        if is_it {
            self.heard_ms = now_ms;
        }
        is_it
    }
}

impl Sentinel {
    /// Connects with an instance, as far as a connection is missing, at most once in a second. Source:
    /// `sentinelReconnectInstance`.
    pub(super) fn reconnect(&mut self, id: Id, context: &mut Context<'_>) {
        let link = &mut self.group.get_mut(id).link;
        let is_due = link.is_disconnected && self.now_ms - link.tried_ms >= period::PING;
        if !is_due {
            return;
        }
        (link.is_disconnected, link.tried_ms) = (false, self.now_ms);
        let lacks_commands = link.commands.is_none();
        let lacks_subscription = id.is_server() && link.subscription.is_none();
        if lacks_commands {
            self.open_commands(id, context);
        }
        if lacks_subscription {
            self.open_subscription(id, context);
        }
    }

    fn open_commands(&mut self, id: Id, context: &mut Context<'_>) {
        let set_name = self.set_name_command("cmd");
        let instance = self.group.get_mut(id);
        instance.link.commands = Some(Connection::open(instance, self.now_ms, context));
        instance.link.pending.clear();
        instance.link.ask(Asked::Other, set_name, context);
        instance.ping(self.now_ms, context);
    }

    fn open_subscription(&mut self, id: Id, context: &mut Context<'_>) {
        let mut connection = Connection::open(self.group.get(id), self.now_ms, context);
        connection.send(self.set_name_command("pubsub"), context);
        connection.send(command(["SUBSCRIBE", hello::CHANNEL]), context);
        self.group.get_mut(id).link.subscription = Some(connection);
    }

    fn set_name_command(&self, purpose: &str) -> Arc<[Bytes]> {
        command(["CLIENT", "SETNAME", &format!("sentinel-{:.8}-{purpose}", self.my_id)])
    }

    /// A connection that was asked for is open.
    pub(super) fn link_opened(&mut self, connection: ConnectionId, context: &mut Context<'_>) {
        let mut ids = self.group.ids();
        ids.any(|id| self.group.get_mut(id).link.opened(connection, context));
    }

    /// A connection is gone; false when it was no link.
    pub(super) fn link_closed(&mut self, connection: ConnectionId) -> bool {
        let mut ids = self.group.ids();
        ids.any(|id| self.group.get_mut(id).link.closed(connection))
    }
}
