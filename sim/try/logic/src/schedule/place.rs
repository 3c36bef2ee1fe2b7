//! Turns an attempt into faults, with the table's own code. Their times count from now.
//!
//! For example, a cut of 0.5 s at a step of copy 2 becomes a partition between the node `buyer-2`
//! and the nodes `redis` and `buyer-1`.
//!
//! A row without a target gives no fault, such as a row that needs replicas on a real server.

use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_faults::{Action, Fault, Groups, Start};
use fencepost_product::{Act, Need, Row, Then};
use fencepost_search::table::{CUT, EVERYDAY, PAUSE, SERVER_AHEAD};
use fencepost_search::{Facts, INSTANT, Placed, Scene, Sum, fault, is_of_clock};

use super::view::View;
use crate::plan::{Arrival, Attempt, Baseline, PROMOTION, SLOWER_WAY, Stall};
use crate::step::Step;
use crate::time::TICK;

/// An attempt at one step of a run.
pub struct Place<'p> {
    pub attempt: &'p Attempt,
    pub baseline: &'p Baseline,
    /// The nodes of the copies.
    pub copies: &'p [String],
    pub step: &'p Step,
    pub view: &'p View<'p>,
}

impl Place<'_> {
    /// Returns the faults of a row for the copy of the step.
    fn row(&self, row: &Row, size: Option<Duration>, at: Duration) -> Option<Placed> {
        let Self { attempt, baseline, copies, step, .. } = *self;
        // The clock of the lock's server ends a lease, wherever the copy writes.
        let hits_lock_clock = is_of_clock(row.act) && baseline.home.is_some();
        let real_facts =
            baseline.facts_of_real(step).filter(|_| !attempt.is_named() && !hits_lock_clock);
        let needs_more_than_lease =
            row.needs.iter().any(|it| !matches!(it, Need::Lease | Need::Renewal));
        if real_facts.is_some() && needs_more_than_lease {
            return None;
        }
        let real_server = real_facts.as_ref().and_then(|it| it.servers.first().cloned());
        let mut facts = real_facts.unwrap_or_else(|| baseline.facts.clone());
        let has_no_lock = real_server.is_none()
            && !attempt.is_named()
            && baseline.home.is_none()
            && (baseline.has_jobs || baseline.grants == 0);
        if has_no_lock {
            self.turn_to_own_shard(&mut facts);
        }
        let client = &copies[step.copy];
        // The outage of a quorum hits the first followers.
        facts
            .shard
            .order_by_key(|it| attempt.spares_own_server && Some(it) == step.server.as_ref());
        if let Some(replicas @ [_, ..]) = facts.shard.get_mut(1..) {
            replicas.rotate_left(attempt.replica % replicas.len());
        }
        let rivals = &copies.iter().filter(|it| *it != client).cloned().collect();
        let home = self.target_server(&facts.servers);
        let masters = [real_server.as_ref(), home, baseline.home.as_ref()];
        let master = &masters.into_iter().flatten().chain(&facts.shard).next().cloned();
        let moment = &attempt.moment.for_search(real_server.or_else(|| step.server.clone()));
        let scene = Scene { facts: &facts, moment, client, rivals, master, grants: &[] };
        let mut placed =
            scene.place(Placed { begins: at, over: at, ..Placed::default() }, row, size)?;
        if has_no_lock && row.then.contains(&Then::MasterDiesAtGrant) {
            // No grant comes. Halfway through the lag, the replicas lack each write since this step.
            let dies_at = at + size.unwrap_or_default() / 2;
            for fault in &mut placed.experiment.faults {
                if let Start::When(trigger) = &fault.start {
                    fault.start = Start::At(dies_at + trigger.after);
                }
            }
            placed.over += dies_at - at;
        }
        Some(placed)
    }

    /// No lock shows which shard of a cluster matters. So the fault hits the one that the copy has asked last.
    fn turn_to_own_shard(&self, facts: &mut Facts) {
        let shards = facts.servers.len() / facts.shard.len().max(1);
        let earlier = self.view.steps.iter().rev().filter(|it| it.copy == self.step.copy);
        let mut asked = [self.step].into_iter().chain(earlier).filter_map(|it| it.server.as_ref());
        let place = asked.find_map(|server| facts.servers.iter().position(|it| it == server));
        if let Some(place) = place.filter(|_| shards > 1 && facts.has(Need::Replicas)) {
            // The replicas are dealt out to the masters in turn.
            facts.shard =
                facts.servers.iter().skip(place % shards).step_by(shards).cloned().collect();
            facts.failover_target = facts.shard.get(1).cloned();
        }
    }

    /// Returns the server that this run suggests for the fault. `None` if it suggests none.
    fn target_server<'s>(&'s self, servers: &'s [String]) -> Option<&'s String> {
        let Self { attempt, view, .. } = *self;
        if attempt.keeps_server_down() {
            // The death of a server that no copy uses would show nothing.
            let is_used =
                |server: &&String| view.steps.iter().any(|it| it.server.as_ref() == Some(*server));
            servers.iter().find(is_used).or(servers.first())
        } else if attempt.is_named() {
            // A named fault has chosen its server already.
            None
        } else {
            view.lock.home.as_ref()
        }
    }

    /// Returns the faults with which the attempt begins. `None` if it has no target.
    pub fn first_faults(&self) -> Option<Placed> {
        let Attempt { row, size, moment, cut, split_vote, new_rival, .. } = self.attempt;
        let mut placed = self.row(row, *size, moment.delay)?;
        if !split_vote.is_zero() {
            let split = self.split_vote(&placed);
            placed.experiment.faults.push(split);
            placed.over = placed.over.max(moment.delay + *split_vote);
        } else if !cut.is_zero() {
            let next = self.row(&CUT, Some(*cut), placed.over.saturating_sub(INSTANT))?;
            placed.experiment.faults.extend(next.experiment.faults);
            placed.over = next.over;
        }
        placed.experiment.faults.extend(self.beside_first_fault());
        let rival_comes_at = match new_rival {
            Some(Arrival::OutOfStep) => {
                let lease = self.baseline.facts.lease?;
                // `Arrival::OutOfStep` gives the reason for the half hold.
                Some(lease - self.baseline.hold.min(lease) / 2)
            }
            Some(Arrival::WhenBack) => Some(placed.back?),
            Some(Arrival::Halfway | Arrival::AtFreeMaster) => {
                Some((placed.back? + placed.over) / 2)
            }
            Some(Arrival::AtRisk | Arrival::AtFault | Arrival::AfterExpiry) | None => None,
        };
        if let Some(rival_comes_at) = rival_comes_at {
            let crash = Action::Crash { node: self.rivals().next()? };
            // The two ticks are a safety margin, so that the rival starts after that time.
            let absence = rival_comes_at + 2 * TICK;
            placed.over = placed.over.max(moment.delay + absence);
            placed.experiment.faults.push(fault(moment.delay, Some(absence), crash));
        }
        Some(placed)
    }

    /// Cuts the copy off from half of the living servers. Its release then frees the others first.
    fn split_vote(&self, death: &Placed) -> Fault {
        let is_dead = |server: &str| {
            death.experiment.faults.iter().any(|it| it.action.nodes().contains(&server))
        };
        let mut living = self.baseline.facts.servers.clone();
        living.retain(|it| !is_dead(it));
        let other = living.split_off(living.len() / 2);
        let groups = Groups { one: vec![self.copies[self.step.copy].clone()], other };
        fault(self.attempt.moment.delay, Some(self.attempt.split_vote), Action::Partition(groups))
    }

    fn rivals(&self) -> impl Iterator<Item = String> {
        self.view.running().filter(|it| *it != self.step.copy).map(|it| self.copies[it].clone())
    }

    /// Returns the small faults that arrange the order of events in which the first one does harm.
    fn beside_first_fault(&self) -> Vec<Fault> {
        let Attempt { row, size, moment, stall, new_rival, .. } = self.attempt;
        let own = || self.copies[self.step.copy].clone();
        let mut all = Vec::from_iter(stall.map(|Stall { after, length }| {
            fault(moment.delay + after, Some(length), Action::Pause { node: own() })
        }));
        for node in self.rivals().filter(|_| *new_rival == Some(Arrival::AtFault)) {
            all.push(fault(Duration::ZERO, Some(moment.delay), Action::Crash { node }));
        }
        if *new_rival == Some(Arrival::AtFreeMaster) {
            // The first rival starts anew.
            for node in self.rivals().skip(1).chain([own()]) {
                all.push(fault(moment.delay, Some(PROMOTION), Action::Pause { node }));
            }
        }
        let absence = size.and_then(|it| it.checked_sub(self.baseline.time_for_rivals()));
        for node in self.rivals().filter(|_| *new_rival == Some(Arrival::AfterExpiry)) {
            all.extend(absence.map(|it| fault(moment.delay, Some(it), Action::Pause { node })));
        }
        let is_long_late_write = row.act == Act::LateWrite && *size > Some(EVERYDAY);
        // A server ends a silent session and grants its lock at the same moment.
        // The holder need not hear first.
        if let Some((server, _)) = &moment.kind.request.statement
            && is_long_late_write
            && self.baseline.real_lease.is_some()
        {
            let groups = Groups { one: vec![own()], other: vec![server.clone()] };
            all.push(fault(moment.delay + TICK, *size, Action::Delay { groups, by: SLOWER_WAY }));
        }
        all
    }

    /// Returns the faults of [`Attempt::slow`]. They begin `not_before` from now.
    pub fn at_write(&self, not_before: Duration) -> Vec<Placed> {
        let Sum { clock, mut pause, mut late, .. } = self.attempt.slow;
        let baseline = self.baseline;
        let mut at = not_before;
        if !baseline.uses_shop && baseline.writes.is_none() || self.step.kind.request.is_of_file {
            // fencepost does not see the user's database, so only a pause can make a write late.
            at = at.max(baseline.writes_after.saturating_sub(self.step.held_for));
            pause += late;
            late = Duration::ZERO;
        }
        let servers = Row { target: baseline.facts.clock_servers(), ..SERVER_AHEAD };
        let rows =
            [(servers, clock), (PAUSE, pause)].into_iter().filter(|(_, size)| !size.is_zero());
        let mut all = Vec::from_iter(rows.filter_map(|(row, size)| self.row(&row, Some(size), at)));
        if !late.is_zero() {
            let server = self.step.kind.request.statement.as_ref().map(|(name, _)| name.as_str());
            let action = Action::HoldMessage {
                from: self.copies[self.step.copy].clone(),
                to: server.unwrap_or("store").to_owned(),
                message: None,
            };
            let mut placed = Placed { over: at + pause + late, ..Placed::default() };
            let begins = (at + pause).saturating_sub(INSTANT);
            placed.experiment.faults.push(fault(begins, Some(late), action));
            all.push(placed);
        }
        all
    }
}
