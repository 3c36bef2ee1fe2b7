//! Decides whether a correct lock can work beside the faults that never end.
//!
//! RedLock works without two of five servers, so a client that then waits for ever has found a stuck lock. With three
//! dead servers, the same wait says nothing. In doubt, a fault counts as too large: that run is not judged, unless
//! a client gets the lock.

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_faults::{Action, FaultClass};

use super::{Backend, Scenario};
use crate::judge::{EndlessFaults, ViolationKind};
use crate::world::history::FaultId;
use crate::world::{FaultOutcome, Role, Run, SimTime};

/// The nodes of a run that take part in the lock. The stores do not.
struct Parties<'r>(Vec<(&'r str, Role)>);

impl<'r> Parties<'r> {
    fn of(run: &'r Run) -> Self {
        let roles = (0..).map(NodeId).map(|it| run.history.role(it));
        let nodes =
            run.history.nodes.iter().zip(roles).filter_map(|(name, role)| Some((&**name, role?)));
        Self(nodes.filter(|it| !matches!(it.1, Role::Store | Role::Other)).collect())
    }

    fn filter(&self, is_it: impl Fn(&str, Role) -> bool) -> Self {
        Self(self.0.iter().copied().filter(|it| is_it(it.0, it.1)).collect())
    }

    fn has(&self, node: &str) -> bool {
        self.0.iter().any(|it| it.0 == node)
    }

    fn count(&self, roles: &[Role]) -> usize {
        self.0.iter().filter(|it| roles.contains(&it.1)).count()
    }

    fn clients(&self) -> usize {
        self.count(&[Role::Client])
    }

    fn servers(&self) -> usize {
        self.count(&[Role::Server, Role::Replica])
    }

    fn sentinels(&self) -> usize {
        self.count(&[Role::Sentinel])
    }
}

/// Whether a fault has begun and never ends.
pub(super) fn is_endless(fault: &FaultOutcome) -> bool {
    fault.began_at.is_some() && fault.fault.length.is_none() && !fault.fault.kind().is_instant()
}

impl Scenario {
    /// Returns the scenario for a sweep that looks for this kind of violation.
    #[doc(hidden)]
    pub fn swept_for(self, kind: Option<ViolationKind>) -> Self {
        let mut scenario = self.with_fixed_duration(kind).judged_for(kind);
        scenario.notes.seeks_stuck_lock = kind == Some(ViolationKind::StuckLock);
        scenario
    }

    /// The file of a shrunk run names its violation, and so shows it again.
    pub(super) fn judges_beside_endless_faults(&self) -> bool {
        self.notes.seeks_stuck_lock || self.expectation_names(ViolationKind::StuckLock)
    }

    /// Returns the faults of a run that never end. `None` if a correct lock may not work beside them.
    pub(super) fn endless_faults(&self, run: &Run) -> Option<EndlessFaults> {
        let all = Parties::of(run);
        let (mut endless, mut left) = (EndlessFaults::default(), Parties::of(run));
        for (id, fault) in (0..).map(FaultId).zip(&run.faults).filter(|it| is_endless(it.1)) {
            let (lost, began) = (self.lost_to(&fault.fault.action, &all)?, fault.began_at?);
            // Replicas take over only after they have found each other.
            let settles = self.backend.as_ref().map(Backend::settles_after).unwrap_or_default();
            if lost.servers() > 0 && self.has_sentinels() && began < SimTime::after(settles) {
                return None;
            }
            left = left.filter(|node, _| !lost.has(node));
            // The judge knows by itself that the death of any other node is over at once.
            if !fault.fault.kind().restarts() || lost.servers() > 0 {
                endless.faults.push(id);
                let clients = lost.filter(|_, role| role == Role::Client);
                let nodes = (0..).map(NodeId).zip(&run.history.nodes);
                endless.gone.extend(nodes.filter(|it| clients.has(it.1)).map(|it| (began, it.0)));
            }
        }
        endless.gone.order();
        (left.clients() > 0 && self.has_enough_servers(&left, &all)).then_some(endless)
    }

    fn has_sentinels(&self) -> bool {
        matches!(self.backend, Some(Backend::RedisSentinel(_)))
    }

    /// Returns the nodes without which the others can go on. `None` if the fault leaves no such clean split.
    fn lost_to<'r>(&self, action: &Action, all: &Parties<'r>) -> Option<Parties<'r>> {
        let (one, other) = action.sides();
        let named = |side: &[String]| all.filter(|node, _| side.iter().any(|it| it == node));
        let one = named(one);
        let other =
            if other.is_empty() { all.filter(|node, _| !one.has(node)) } else { named(other) };
        let none = || Parties(Vec::new());
        // A client of independent servers simply does without those that are of no use to it.
        let is_spare = |side: &Parties<'_>| {
            self.backend.as_ref().is_some_and(Backend::is_majority) && side.clients() == 0
        };
        match action.kind().class() {
            _ if one.0.is_empty() => Some(none()),
            FaultClass::Stops | FaultClass::Kills | FaultClass::CutsPower => Some(one),
            _ if matches!(action, Action::ClockJump { by_nanos: 0.., .. }) => Some(none()),
            _ if !action.kind().is_of_links() => is_spare(&one).then_some(one),
            _ if other.0.is_empty() => Some(none()),
            _ => {
                let is_apart = |side: &Parties<'_>, from: &Parties<'_>| {
                    let reached = all.filter(|node, _| !side.has(node) && !from.has(node));
                    // Clients do not talk to each other.
                    let harmless =
                        if side.clients() == side.0.len() { reached.clients() } else { 0 };
                    matches!(action, Action::Partition(_)) && reached.0.len() == harmless
                };
                let can_go = [is_apart(&one, &other), is_apart(&other, &one)];
                let sides = [one, other].into_iter().zip(can_go);
                let sides = sides.filter(|(side, is_apart)| *is_apart || is_spare(side));
                sides.map(|it| it.0).min_by_key(|it| it.servers() + it.sentinels())
            }
        }
    }

    fn has_enough_servers(&self, left: &Parties<'_>, all: &Parties<'_>) -> bool {
        let has_all = left.servers() == all.servers();
        match &self.backend {
            None => true,
            Some(Backend::RedisSentinel(group)) => {
                let needed = (group.quorum as usize).max(all.sentinels() / 2 + 1);
                let waited_for =
                    self.lock.wait_replicas().max(group.redis.replication.min_replicas_to_write);
                left.servers() > waited_for as usize
                    && left.sentinels() >= if has_all { 1 } else { needed }
            }
            Some(it) if it.is_majority() || it.behaviour().leader_event.is_some() => {
                left.servers() > all.servers() / 2
            }
            Some(_) => has_all,
        }
    }
}
