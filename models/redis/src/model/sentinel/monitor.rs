//! Sends `PING`, `INFO` and hello messages, and handles their answers.

use std::sync::Arc;
use std::sync::LazyLock;

use bytes::Bytes;

use super::info::Info;
use super::instance::{Id, Instance, Role};
use super::link::Asked;
use super::{Sentinel, command, period};
use crate::machine::{ConnectionId, Context};
use crate::model::resp::Reply;

static PING: LazyLock<Arc<[Bytes]>> = LazyLock::new(|| command(["PING"]));
static INFO: LazyLock<Arc<[Bytes]>> = LazyLock::new(|| command(["INFO"]));

impl Instance {
    /// Source: `sentinelSendPing`.
    pub(super) fn ping(&mut self, now_ms: i64, context: &mut Context<'_>) {
        if self.link.ask(Asked::Ping, PING.clone(), context) {
            self.link.pulse.record_ping(now_ms);
        }
    }
}

impl Sentinel {
    /// Source: `sentinelSendPeriodicCommands`.
    pub(super) fn send_periodic_commands(&mut self, id: Id, context: &mut Context<'_>) {
        if !self.group.get(id).link.may_be_asked() {
            return;
        }
        if self.is_info_due(id) {
            self.group.get_mut(id).link.ask(Asked::Info, INFO.clone(), context);
        }
        if self.is_ping_due(id) {
            self.group.get_mut(id).ping(self.now_ms, context);
        }
        if self.is_hello_due(id) {
            let hello = self.hello();
            self.group.get_mut(id).link.ask(Asked::Hello, hello, context);
        }
    }

    fn is_info_due(&self, id: Id) -> bool {
        let instance = self.group.get(id);
        let may_change_soon = self.group.is_objectively_down
            || self.group.failover.is_in_progress()
            || instance.replica.link_down_ms != 0;
        let period_ms = match id {
            Id::Sentinel(_) => return false,
            Id::Replica(_) if may_change_soon => period::INFO_WHILE_DOWN,
            Id::Replica(_) | Id::Master => period::INFO,
        };
        instance.info_ms == 0 || self.age_ms(instance.info_ms) > period_ms
    }

    fn is_ping_due(&self, id: Id) -> bool {
        let period_ms = period::PING.min(self.settings.down_after_ms());
        self.group.get(id).link.pulse.is_ping_due(period_ms, self.now_ms)
    }

    fn is_hello_due(&self, id: Id) -> bool {
        self.age_ms(self.group.get(id).published_ms) > period::PUBLISH
    }

    pub(super) fn answered(
        &mut self,
        connection: ConnectionId,
        reply: &Reply,
        context: &mut Context<'_>,
    ) {
        let now_ms = self.now_ms;
        for id in self.group.ids() {
            let instance = self.group.get_mut(id);
            if instance.link.is_for_commands(connection) {
                let Some(asked) = instance.link.pending.pop_front() else { return };
                match (asked, reply) {
                    (Asked::Ping, reply) => instance.link.pulse.record_reply(reply, now_ms),
                    (Asked::Info, Reply::Bulk(text)) => self.refresh(id, text, context),
                    (Asked::IsMasterDown, reply) => instance.peer.answers.file(reply, now_ms),
                    // Source: `sentinelPublishReplyCallback`: what was refused is tried again soon.
                    (Asked::Hello, reply) if !matches!(reply, Reply::Error(_)) => {
                        instance.published_ms = now_ms;
                    }
                    _ => {}
                }
                return;
            }
            if instance.link.heard_on_subscription(connection, now_ms) {
                return self.hear_hello(reply, context);
            }
        }
    }

    /// Takes in what `INFO` says. Source: `sentinelRefreshInstanceInfo`.
    fn refresh(&mut self, id: Id, text: &[u8], context: &mut Context<'_>) {
        let info = Info::parse(text);
        let instance = self.group.get_mut(id);
        // The events are the differences between the instance before and after this report.
        let (old_run, old_role) = (instance.run_id.clone(), instance.role.value);
        instance.observe(&info, self.now_ms);
        let role = instance.role.value;
        if old_run.is_some() && old_run != instance.run_id {
            self.event_about("+reboot", id, "", context);
        }
        if id == Id::Master {
            for node in &info.replicas {
                self.add_replica(*node, context);
            }
        }
        if role != old_role {
            let fits = id.configured_role() == Some(role);
            let event = if fits { "+role-change" } else { "-role-change" };
            let text = format!(" new reported role is {}", role.as_str());
            self.event_about(event, id, &text, context);
        }
        if info.role.is_none() || self.tilt_since_ms.is_some() {
            return;
        }
        if let Id::Replica(at) = id {
            match role {
                Role::Master => self.replica_is_master(at, context),
                Role::Replica => self.replica_follows(at, context),
            }
        }
    }

    /// A replica has become known. Source: `sentinelRefreshInstanceInfo`.
    fn add_replica(&mut self, node: crate::machine::NodeId, context: &mut Context<'_>) {
        let is_known = self.group.replicas.iter().any(|replica| replica.node == node);
        if !is_known {
            self.group.replicas.push(Instance::new(node, Role::Replica, self.now_ms));
            let id = Id::Replica(self.group.replicas.len() - 1);
            self.event_about("+slave", id, "", context);
            self.is_config_changed = true;
        }
    }
}

impl Instance {
    /// Records a reply to `INFO`. A field that the reply lacks keeps its value.
    fn observe(&mut self, info: &Info, now_ms: i64) {
        self.info_ms = now_ms;
        self.run_id = info.run_id.clone().or(self.run_id.take());
        self.replica.link_down_ms = info.link_down_ms;
        let Some(role) = info.role else { return };
        self.role.observe(role, now_ms);
        self.position.observe((role, info.master.filter(|_| role == Role::Replica)), now_ms);
        if role == Role::Master {
            return;
        }
        let facts = &mut self.replica;
        facts.follows = info.master;
        facts.is_link_up = info.is_link_up;
        facts.priority = info.priority.unwrap_or(facts.priority);
        facts.offset = info.offset.unwrap_or(facts.offset);
    }
}
