//! Finds an attempt that was harmless only by chance, and lets rivals come when that chance repeats.

use std::time::Duration;

use fencepost_faults::Action;
use fencepost_product::{Act, Need};
use fencepost_search::fault;
use fencepost_search::table::CUT;

use super::{Active, Attempt, Habits, View};
use crate::trial::bounds::{Expiry, RECOVERY};
use crate::trial::clocks::OPEN;
use crate::trial::overtaken::Race;
use crate::trial::search::outdated::{has_old_place, has_old_vote, is_late_grant, is_unconfirmed};
use crate::trial::steps::Step;
use crate::world::live::Live;

/// Why an attempt may have done no harm only by chance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Luck {
    /// A copy has worked without the lock, and no rival had it.
    Unprotected,
    /// A copy has relied on an answer that was older than its lease, and no rival had the lock.
    Outdated,
    /// A copy has stopped, and no rival came meanwhile.
    Unrivalled,
    /// The write of a killed copy was late enough to outlast what a holder can have left of its lease.
    Outlasting,
    /// A copy has asked for the lock while its release for the same owner was still on its way.
    Overtaken,
    /// The same, but its pool has happened to lend it the connection of that release.
    Pooled,
}

impl Luck {
    /// Whether the lock was in danger, and only a rival was missing.
    pub const fn needs_rival(self) -> bool {
        !matches!(self, Self::Unrivalled | Self::Pooled)
    }

    /// A further try in which the release or the reconnect comes in time does not show that it always does.
    pub const fn is_lasting(self, habits: &Habits) -> bool {
        matches!(self, Self::Overtaken | Self::Pooled)
            || matches!(self, Self::Outdated) && habits.facts.has_sessions
    }
}

impl Active<'_> {
    pub(super) fn relies_on_old_answer(&self, steps: &[Step]) -> bool {
        let ((Expiry::After(lease), _) | (_, Some(lease))) =
            (self.habits.expiry, self.habits.real_lease)
        else {
            return false;
        };
        // fencepost does not see whether a real server has kept the lock meanwhile.
        if self.habits.real_lease.is_some() && self.attempt.row == CUT {
            let most = lease - self.habits.hold.min(lease / 3);
            return steps.last().is_some_and(|it| it.copy == self.copy)
                && is_late_grant(steps, most, self.begins);
        }
        let has_sessions = self.habits.facts.has_sessions || self.habits.real_lease.is_some();
        let has_votes = self.habits.facts.has(Need::IndependentServers);
        self.attempt.hits_servers()
            && (is_unconfirmed(steps, lease)
                || has_sessions && has_old_place(steps, lease)
                || has_votes && has_old_vote(steps, lease, self.begins))
    }

    /// A new leader gives each session its whole time-out again. If all copies are back within a third of it, the order
    /// of their reconnects does not matter.
    fn have_resumed_sessions(&self, view: &View<'_>) -> bool {
        self.habits.facts.leader_event.is_some()
            && view.beliefs.lost_sessions == self.lost_sessions_before
            && view.running.iter().all(|it| self.reconnected.contains(it))
    }

    /// Whether a delayed request may find its server restarted or replaced.
    fn may_replace_master(&self) -> bool {
        let is_short =
            self.habits.facts.failover_race().is_some_and(|it| self.made.size <= it.start);
        self.attempt.hits_servers() && !(self.attempt.row.act == Act::Cut && is_short)
    }

    /// Whether a copy believes in a lock that a rival could get.
    pub(super) fn has_lost_lock(&self, view: &View<'_>) -> bool {
        let facts = &self.habits.facts;
        let others_keep_it = facts.has(Need::IndependentServers)
            && self.attempt.row.act != Act::Pause
            && (!view.beliefs.is_held()
                || 2 * view.beliefs.servers_with_lock() >= facts.servers.len());
        self.habits.unprotected(view.beliefs) > self.unprotected_before && !others_keep_it
    }

    pub(super) fn luck(&self, view: &View<'_>) -> Option<Luck> {
        let has_tokens = view.beliefs.has_tokens && !self.habits.has_unfenced_order;
        let Attempt { row, moment, .. } = self.attempt;
        if self.made.has_overlap {
            None
        } else if self.attempt.pairs.is_some() {
            // Only the last statement of a run may go alone.
            (self.habits.has_rare_rivals() && self.later_waits > self.made.pairs)
                .then_some(Luck::Unrivalled)
        } else if self.is_unprotected {
            Some(Luck::Unprotected)
        } else if row.act == Act::LateWrite
            && self.attempt.kills_copy()
            && moment.is_before_write()
            && !has_tokens
            && matches!(self.habits.expiry, Expiry::After(lease) if self.habits.silence + self.made.size >= lease)
        {
            Some(Luck::Outlasting)
        } else if let Some(race) = self.releases.race
            && !self.may_replace_master()
            && !has_tokens
        {
            Some(if race == Race::Behind { Luck::Pooled } else { Luck::Overtaken })
        } else if self.is_outdated && !self.have_resumed_sessions(view) {
            Some(Luck::Outdated)
        } else {
            let is_alone = (self.habits.has_rare_rivals() || self.habits.writes.is_some())
                && !self.has_rival
                && !moment.is_before_last_write();
            let is_untaken = self.habits.is_outside_hold(moment)
                && !self.has_rival_held
                && !moment.is_before_last_write();
            (matches!(row.act, Act::Pause | Act::SlowDisk) && (is_alone || is_untaken))
                .then_some(Luck::Unrivalled)
        }
    }

    /// A rival with the lock stays, since its end would be a fault of its own.
    pub(super) fn remove_rivals(&mut self, view: &View<'_>, world: &mut Live<'_>) {
        for &copy in &view.running {
            if copy != self.copy && !view.beliefs.holds(copy) && !view.beliefs.owns(copy) {
                let crash = Action::Crash { node: view.copies[copy].clone() };
                self.absences.extend(world.add_fault(&fault(Duration::ZERO, Some(OPEN), crash)));
            }
        }
    }

    /// Starts the rivals again if the lock is in danger, or if that time is over. Returns whether it has.
    pub(super) fn restart_rivals(&mut self, is_lost: bool, world: &mut Live<'_>) -> bool {
        // A session ends only one time-out after the servers are back.
        let has_gone_on = self.grants > 0 && !self.habits.facts.has_sessions;
        let is_over =
            self.delayed.is_empty() && (has_gone_on || world.now() > self.over + RECOVERY);
        let is_due = match self.releases.race {
            Some(Race::Beside(release)) => !self.delayed.contains(&release),
            _ => is_lost || self.is_outdated || is_over,
        };
        if self.absences.is_empty() || !is_due {
            return false;
        }
        let (absences, over) = (std::mem::take(&mut self.absences), self.over);
        self.end(absences, world);
        self.over = self.over.max(over);
        true
    }
}
