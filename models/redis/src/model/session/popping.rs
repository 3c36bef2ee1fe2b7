//! Clients that wait for an element of a list or a sorted set, or for an entry of a stream.
//!
//! Source: `blocked.c`, `blockForKeys` and `handleClientsBlockedOnKeys`.

use bytes::Bytes;

use super::Sessions;
use super::blocking::Blocked;
use crate::model::Feature;
use crate::model::cluster::Query;
use crate::model::commands::{self, DataCommand, Flags, Handler};
use crate::model::engine::{Awaited, Data, Engine, OnlyDatabase, Wait};
use crate::model::keyspace::{Database, Stored};
use crate::model::resp::Reply;
use crate::model::unix_time::millis;

impl Sessions {
    /// Carries out a command that may have to wait. It has no reply then.
    pub(super) fn call_or_block(
        &mut self,
        at: usize,
        command: DataCommand,
        arguments: &[Bytes],
        engine: &mut Engine,
    ) -> Option<Reply> {
        let (reply, wait) = call(&mut engine.data, command, arguments);
        let Some(wait) = wait.filter(|_| self.list[at].transaction.is_none()) else {
            return Some(reply);
        };
        let now_ms = millis(self.clock.wall);
        let until_ms = (wait.timeout_ms > 0).then(|| now_ms.saturating_add(wait.timeout_ms));
        engine.data.ready.get_or_insert_default();
        self.block(at, Blocked::ForElement { until_ms, wait });
        None
    }

    /// A command, a script or a transaction is over. Each key that it has changed serves the clients
    /// that wait for it, in the order in which they began to wait. That can fill further keys.
    pub(super) fn serve_elements(&mut self, engine: &mut Engine) {
        while let Some(mut ready) = engine.data.ready.as_mut().map(std::mem::take) {
            if ready.is_swapped {
                ready.keys.extend(self.awaited_keys());
            }
            if self.popping.is_empty() {
                engine.data.ready = None;
            }
            if ready.keys.is_empty() {
                return;
            }
            ready.keys.dedup();
            for (database, key) in ready.keys {
                for connection in self.popping.clone() {
                    if let Ok(at) = self.find(connection)
                        && self.list[at].database == database
                    {
                        self.serve(at, &key, engine);
                    }
                }
            }
        }
    }

    fn wait_at(&self, at: usize) -> Option<&Wait> {
        match &self.list[at].blocked {
            Some(Blocked::ForElement { wait, .. }) => Some(wait),
            _ => None,
        }
    }

    fn awaited_keys(&self) -> impl Iterator<Item = (Database, Bytes)> {
        (0..self.list.len()).flat_map(move |at| {
            let keys = self.wait_at(at).into_iter().flat_map(|wait| &wait.keys);
            keys.map(move |(key, _)| (self.list[at].database, key.clone()))
        })
    }

    /// Answers a client, if it waits for this key and the key has something for it.
    fn serve(&mut self, at: usize, key: &Bytes, engine: &mut Engine) {
        let Some(wait) = self.wait_at(at) else { return };
        let Some((_, arguments)) = wait.keys.iter().find(|(other, _)| other == key) else { return };
        let session = &self.list[at];
        let reply =
            engine.data.within(session.database, |data| retry(data, &wait.awaited, key, arguments));
        let reply = reply.map(|it| session.protocol.answer(session.last_command, arguments, it));
        self.push_published(engine);
        let is_served = reply.is_some();
        if let Some(reply) = reply {
            self.say(at, reply);
            self.unblock(at);
        }
        engine.end_unit();
        self.pass_on(engine);
        self.invalidate(None, engine);
        if is_served {
            self.list[at].written_to = self.replication.offset;
        }
    }

    /// Ends the wait of clients whose slot has moved to another node, or whose cluster is down.
    ///
    /// Source: `cluster.c`, `clusterRedirectBlockedClientIfNeeded`.
    pub(super) fn redirect_blocked(&mut self, engine: &Engine) {
        for connection in self.popping.clone() {
            let Ok(at) = self.find(connection) else { continue };
            let first = self.wait_at(at).and_then(|wait| wait.keys.first());
            let Some((cluster, (key, arguments))) = self.cluster.as_ref().zip(first) else {
                continue;
            };
            let writes =
                commands::lookup(arguments).is_some_and(|it| it.flags.any_of(Flags::WRITE));
            let is_readonly = self.list[at].is_readonly;
            let query = Query { writes, is_readonly, is_asking: true, ..Query::default() };
            let checked = cluster.check([&key[..]].into_iter(), query, &OnlyDatabase(&engine.data));
            if let Some(redirect) = checked.err().filter(|it| !it.is_slot_in_transit()) {
                self.say(at, redirect.reply());
                self.unblock(at);
            }
        }
    }
}

fn call(data: &mut Data, command: DataCommand, arguments: &[Bytes]) -> (Reply, Option<Wait>) {
    // A script may have left one.
    data.wait = None;
    let reply = data.call(command, arguments);
    (reply, data.wait.take())
}

/// The reply to a client that waits for a key which has changed. `None` if it goes on waiting.
fn retry(data: &mut Data, awaited: &Awaited, key: &Bytes, arguments: &[Bytes]) -> Option<Reply> {
    const NO_STREAM: Reply = Reply::error("UNBLOCKED the stream key no longer exists");
    const NO_GROUP: Reply =
        Reply::error("NOGROUP the consumer group this client was blocked on no longer exists");
    let value = data.keyspace.find(key).filter(|it| awaited.is_type_of(it) && !data.is_due(key));
    match (awaited, value) {
        (Awaited::Group(_), _) if data.release.has(Feature::RepeatsBlockedCommands) => {}
        (Awaited::Group(_), None) => return Some(NO_STREAM),
        (Awaited::Group(group), Some(Stored::Stream(it))) if !it.groups.contains_key(group) => {
            return Some(NO_GROUP);
        }
        (_, None) => return None,
        (_, Some(_)) => {}
    }
    let row = commands::lookup(arguments)?;
    let Handler::Data(run) = row.handler else { return None };
    let (reply, wait) = call(data, DataCommand { row, run }, arguments);
    wait.is_none().then_some(reply)
}
