//! The Sentinel watches a new master, after its own failover or that of a peer.

use super::Failover;
use crate::machine::{Context, NodeId};
use crate::model::address::{host, redis_port};
use crate::model::sentinel::Sentinel;
use crate::model::sentinel::instance::{Group, Id, Instance, Role};

impl Sentinel {
    /// The new master is watched in place of the old one. Source:
    /// `sentinelFailoverSwitchToPromotedSlave`.
    pub(in crate::model::sentinel) fn switch_to_promoted(&mut self, context: &mut Context<'_>) {
        let promoted = self.group.promoted().map(|at| self.group.replicas[at].node);
        debug_assert!(promoted.is_some(), "a failover ends with a promoted replica");
        self.switch_master(promoted.unwrap_or(self.group.master.node), context);
    }

    /// Another node is the master from now on, and the old one is a replica to be told so. Source:
    /// `sentinelResetMasterAndChangeAddress`, `sentinelResetMaster`.
    pub(in crate::model::sentinel) fn switch_master(
        &mut self,
        node: NodeId,
        context: &mut Context<'_>,
    ) {
        let [old, new] =
            [self.group.master.node, node].map(|it| format!("{} {}", host(it), redis_port(it)));
        self.event("+switch-master", &format!("{} {old} {new}", self.settings.name()), context);
        for id in self.group.ids().filter(|id| id.is_server()) {
            self.group.get_mut(id).link.close(context);
        }
        self.group.regroup_under(node, self.now_ms);
        self.is_config_changed = true;
        for at in 0..self.group.replicas.len() {
            self.event_about("+slave", Id::Replica(at), "", context);
        }
    }
}

impl Group {
    /// Starts anew with the same servers under `node`. The peers and the epochs stay.
    fn regroup_under(&mut self, node: NodeId, now_ms: i64) {
        let servers = self.replicas.iter().chain([&self.master]).map(|server| server.node);
        let replicas = servers.filter(|server| *server != node);
        self.replicas = replicas.map(|it| Instance::new(it, Role::Replica, now_ms)).collect();

        let old = std::mem::replace(&mut self.master, Instance::new(node, Role::Master, now_ms));
        // Redis reuses the entry of the old master, so these times carry over.
        self.master.published_ms = old.published_ms;
        self.master.info_ms = old.info_ms;
        self.master.link.tried_ms = old.link.tried_ms;

        self.failover = Failover::default();
        self.leader = None;
        self.is_objectively_down = false;
    }
}
