//! Tells a simulation whether a Sentinel has anything to do besides watching.

use super::instance::{Instance, Reconfiguration, Role};
use super::{Sentinel, period};
use crate::machine::NodeId;

impl Sentinel {
    /// Whether the master is well, and every replica follows it or is known to be `gone`.
    pub(super) fn is_calm(&self, gone: &[NodeId]) -> bool {
        let group = &self.group;
        let is_gone = |it: &Instance| gone.contains(&it.node);
        let is_up = |it: &Instance| !is_gone(it) && !it.is_down && !it.link.is_disconnected;
        let is_known = |it: &Instance| self.now_ms - it.info_ms <= period::INFO + period::PING;
        let follows = |it: &Instance| {
            it.role.value == Role::Replica
                && it.replica.follows == Some(group.master.node)
                && it.replica.is_link_up
                && it.replica.reconfiguration == Reconfiguration::None
        };
        let is_written_off = |it: &Instance| is_gone(it) && it.is_down;
        let is_good_replica = |it: &Instance| is_up(it) && is_known(it) && follows(it);
        self.tilt_since_ms.is_none()
            && !self.is_writing
            && !group.is_objectively_down
            && !group.failover.is_in_progress()
            && is_up(&group.master)
            && is_known(&group.master)
            && group.master.role.value == Role::Master
            && group.replicas.iter().all(|it| is_written_off(it) || is_good_replica(it))
            && group.sentinels.iter().all(|it| is_written_off(it) || is_up(it))
    }
}
