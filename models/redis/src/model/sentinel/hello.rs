//! Hello messages, by which Sentinels find each other and spread the newest configuration.
//!
//! Each Sentinel sends a line about itself and the master to every other Sentinel, and publishes it
//! on a channel of every server.

use std::sync::Arc;

use bytes::Bytes;

use super::instance::{Id, Instance, Role};
use super::{Sentinel, command, period};
use crate::machine::{Context, NodeId};
use crate::model::address::{self, host, redis_port, sentinel_port};
use crate::model::resp::Reply;

/// Source: `SENTINEL_HELLO_CHANNEL`.
pub(super) const CHANNEL: &str = "__sentinel__:hello";

/// A hello that can be sent again until its news change: the current epoch, the master, and the epoch
/// of the configuration.
pub(super) type LastHello = ((u64, NodeId, u64), Arc<[Bytes]>);

#[derive(Debug)]
pub(super) struct Hello {
    line: Vec<u8>,
    from: NodeId,
    id: String,
    current_epoch: u64,
    master: NodeId,
    config_epoch: u64,
}

impl Hello {
    /// Reads eight words with commas between them: about the master of that name, or nothing.
    fn parse(line: &[u8], master_name: &[u8]) -> Option<Self> {
        let mut words = line.split(|byte| *byte == b',');
        let [ip, port, id, current_epoch, name, master, master_port, config_epoch] =
            std::array::from_fn(|_| words.next());
        if words.next().is_some() || name? != master_name {
            return None;
        }
        let number = |word: &[u8]| std::str::from_utf8(word).ok()?.parse().ok();
        Some(Self {
            line: line.to_vec(),
            from: address::node(ip?, port?)?,
            id: std::str::from_utf8(id?).ok()?.to_owned(),
            current_epoch: number(current_epoch?)?,
            master: address::node(master?, master_port?)?,
            config_epoch: number(config_epoch?)?,
        })
    }
}

impl Sentinel {
    /// The command that publishes what this Sentinel knows. Source: `sentinelSendHello`.
    pub(super) fn hello(&mut self) -> Arc<[Bytes]> {
        let master = self.group.current_master();
        let news = (self.current_epoch, master, self.group.config_epoch);
        if let Some((sent, command)) = &self.last_hello
            && *sent == news
        {
            return command.clone();
        }
        let line = format!(
            "{},{},{},{},{},{},{},{}",
            host(self.node),
            sentinel_port(self.node),
            self.my_id,
            self.current_epoch,
            self.settings.name(),
            host(master),
            redis_port(master),
            self.group.config_epoch,
        );
        let command = command(["PUBLISH", CHANNEL, &line]);
        self.last_hello = Some((news, command.clone()));
        command
    }

    /// Something came on a subscription. Source: `sentinelReceiveHelloMessages`.
    pub(super) fn hear_hello(&mut self, reply: &Reply, context: &mut Context<'_>) {
        let Reply::Array(items) = reply else { return };
        let [Reply::Bulk(word), Reply::Bulk(_), Reply::Bulk(line)] = &items[..] else { return };
        if &word[..] == b"message" {
            self.take_hello(line, context);
        }
    }

    /// Source: `sentinelProcessHelloMessage`. A Sentinel's own words come back to it and tell it nothing.
    pub(super) fn take_hello(&mut self, line: &[u8], context: &mut Context<'_>) {
        let Some(hello) = self.read_hello(line).filter(|hello| hello.id != self.my_id) else {
            return;
        };
        let sender = self.known_sentinel(&hello, context);
        self.group.sentinels[sender].peer.hello_ms = self.now_ms;
        if hello.current_epoch > self.current_epoch {
            self.enter_epoch(hello.current_epoch, context);
        }
        if hello.config_epoch > self.group.config_epoch {
            self.adopt_configuration(&hello, Id::Sentinel(sender), context);
        }
    }

    /// A newer configuration needs no vote, because its epoch has had only one leader.
    fn adopt_configuration(&mut self, hello: &Hello, sender: Id, context: &mut Context<'_>) {
        self.group.config_epoch = hello.config_epoch;
        if hello.master != self.group.master.node {
            self.event_about("+config-update-from", sender, "", context);
            self.switch_master(hello.master, context);
        }
    }

    /// Makes a hello due on every link. Source: `sentinelForceHelloUpdateForMaster`.
    pub(super) fn make_hellos_due(&mut self) {
        for id in self.group.ids() {
            let instance = self.group.get_mut(id);
            instance.published_ms = (instance.published_ms - (period::PUBLISH + 1)).max(0);
        }
    }

    /// Parses a hello, unless its sender has sent the same line before, as it nearly always has.
    fn read_hello(&mut self, line: &[u8]) -> Option<Arc<Hello>> {
        if let Some(known) = self.heard_hellos.iter().find(|hello| hello.line == line) {
            return Some(Arc::clone(known));
        }
        let hello = Arc::new(Hello::parse(line, &self.settings.master_name)?);
        self.heard_hellos.retain(|older| older.from != hello.from);
        self.heard_hellos.push(Arc::clone(&hello));
        Some(hello)
    }

    /// The place of the Sentinel that a hello is from; one that was not known is from now on. None has
    /// another address than before: a node keeps its own.
    fn known_sentinel(&mut self, hello: &Hello, context: &mut Context<'_>) -> usize {
        let is_it = |peer: &Instance| peer.node == hello.from;
        if let Some(at) = self.group.sentinels.iter().position(is_it) {
            return at;
        }
        let mut peer = Instance::new(hello.from, Role::Master, self.now_ms);
        peer.run_id = Some(hello.id.clone());
        self.group.sentinels.push(peer);
        let at = self.group.sentinels.len() - 1;
        self.event_about("+sentinel", Id::Sentinel(at), "", context);
        self.is_config_changed = true;
        at
    }

    /// A later epoch has begun. Source: `sentinelProcessHelloMessage`, `sentinelVoteLeader`.
    pub(super) fn enter_epoch(&mut self, epoch: u64, context: &mut Context<'_>) {
        debug_assert!(epoch > self.current_epoch, "the epoch only grows");
        self.current_epoch = epoch;
        self.is_config_changed = true;
        self.event("+new-epoch", &epoch.to_string(), context);
    }
}
