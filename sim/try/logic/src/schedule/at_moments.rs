//! Says when each attempt of a series begins: at its moment, once the copies have recovered from
//! the last attempt.
//!
//! Take a series with a pause before `POST /order` and a cut at `SET`. If a copy sends `SET` first,
//! the cut begins first. The pause then waits for the first order after the recovery.
//!
//! A run need not make all attempts. A moment may never come, and some faults change the servers
//! so that no attempt may follow.

use fencepost_product::Need;
use fencepost_search::{Phase, is_cut};

use super::rivals::Rivals;
use super::view::{Commands, View};
use crate::log::{AttemptRecord, NearMiss};
use crate::plan::{Attempt, Moment, Series};
use crate::settings::Settings;
use crate::step::Step;

/// An attempt that no rival has met is made up to this many times in one run.
const MOST_TRIES: u32 = 4;

/// An attempt that waits for its moment.
struct Due {
    /// Its place in the series.
    entry: usize,
    tries: u32,
    /// It lets so many of its moments pass, so that the next try meets the rivals at another phase.
    skips: u32,
    /// Whether a like step can take the place of its moment.
    may_move: bool,
}

pub struct AtMoments<'p> {
    series: &'p Series,
    is_saved: bool,
    due: Vec<Due>,
    rivals: Rivals,
    /// The number of tries that the last attempt has had.
    tries: u32,
    /// The number of attempts that are over.
    finished: usize,
}

impl<'p> AtMoments<'p> {
    pub fn new(series: &'p Series) -> Self {
        let allows_attempts = series.most != Some(0);
        let attempts = series.attempts.iter().enumerate().filter(|_| allows_attempts);
        let due = |(entry, attempt): (usize, &Attempt)| Due {
            entry,
            tries: 0,
            skips: attempt.pairs.map_or(0, |it| it.skips),
            may_move: true,
        };
        Self {
            series,
            is_saved: series.is_saved(),
            due: attempts.map(due).collect(),
            rivals: Rivals::default(),
            tries: 0,
            finished: 0,
        }
    }

    pub const fn has_more(&self) -> bool {
        !self.due.is_empty()
    }

    /// Returns the attempt that begins at this step, if there is one.
    /// The stopped rivals then run again.
    pub fn next(
        &mut self,
        place: usize,
        view: &View<'_>,
        commands: &mut Commands,
    ) -> Option<AttemptRecord> {
        let series = self.series;
        let step = &view.steps[place];
        // A line and the request that follows it come in one turn.
        // So a line is never too old for a fault.
        let is_current = step.at == view.now || step.kind.phase == Phase::Start;
        // A service that does not listen yet is no rival.
        let has_rival = view.running().count() > 1 && !view.load.is_some_and(|it| it.misses_copy);
        let are_ready =
            !series.times_rivals || self.rivals.are_ready(series.baseline.facts.round, view.now);
        if !(is_current && has_rival && are_ready) {
            return None;
        }
        let Due { entry, tries, .. } = self.take_due(step, view)?;
        self.rivals.let_come(commands);
        self.tries = tries + 1;
        let mut attempt = series.attempts[entry].clone();
        if !attempt.moment.is_at(step) {
            attempt.moment = Moment::of(step).later_by(attempt.moment.delay);
        }
        Some(AttemptRecord::new(attempt, entry, place, view.now))
    }

    /// Takes the first attempt that has its moment at this step and does not let it pass.
    fn take_due(&mut self, step: &Step, view: &View<'_>) -> Option<Due> {
        let is_at_leader = view.lock.home.is_some() && view.lock.home == step.server;
        for (place, due) in self.due.iter_mut().enumerate() {
            let attempt = &self.series.attempts[due.entry];
            let is_at_moment =
                attempt.moment.is_at(step) || (due.may_move && has_moved(attempt, step));
            let is_at_wrong_server =
                is_at_leader && attempt.needs_copy_at_follower(&self.series.baseline);
            // The pairs need all orders of a run.
            let is_late = attempt.pairs.is_some() && self.finished > 0;
            // In a changed program, it would take the turn of an attempt that the failure needs.
            let is_spare = self.is_saved && attempt.began_after.is_none();
            if !is_at_moment || is_at_wrong_server || is_late || is_spare {
                continue;
            }
            if due.skips == 0 {
                return Some(self.due.remove(place));
            }
            due.skips -= 1;
        }
        None
    }

    /// Follows the new steps, and stops the rivals that sleep. Returns whether it has stopped any.
    pub fn time_rivals(
        &mut self,
        new: &[Step],
        is_free: bool,
        copies: &[String],
        view: &View<'_>,
        commands: &mut Commands,
    ) -> bool {
        self.rivals.follow(new);
        self.series.times_rivals
            && is_free
            && self.has_more()
            && self.rivals.stop(copies, view, commands)
    }

    /// An attempt is over.
    /// It comes again after a near miss, and some attempts are the last of their run.
    pub fn close(&mut self, record: &AttemptRecord, settings: &Settings, view: &View<'_>) {
        let aftermath = record.aftermath;
        self.finished += 1;
        // A pool would mostly lend the same connection again. A stall changes that.
        let is_worth_repeating = aftermath.near_miss.is_some_and(|it| it != NearMiss::Pooled);
        if is_worth_repeating && self.tries < MOST_TRIES {
            let may_move = record.attempt.moment != self.series.attempts[record.entry].moment;
            self.due.push(Due {
                entry: record.entry,
                tries: self.tries,
                skips: self.tries - 1,
                may_move,
            });
        }
        if self.is_last(record, settings, view) {
            self.due.clear();
        }
    }

    /// Whether no attempt may follow this one in its run.
    fn is_last(&self, record: &AttemptRecord, settings: &Settings, view: &View<'_>) -> bool {
        let AttemptRecord { attempt, aftermath, .. } = record;
        let facts = &self.series.baseline.facts;
        // A lock that its copy has failed to free would keep the rivals out.
        let has_recovered = aftermath.is_settled && aftermath.kept_for.is_none();
        // TCP can need as long to recover as its cut has lasted.
        let may_be_away = is_cut(attempt.row.act) || attempt.keeps_server_down();
        // A failover and a counter that has gone back would change the results of later attempts.
        let has_memory = facts.has(Need::Replicas) || (view.lock.has_tokens && !facts.has_sessions);
        let has_changed_servers =
            record.has_target() && attempt.hits_servers() && (may_be_away || has_memory);
        let has_lost = self.series.ends_at_loss && view.observations.shop.has_sold_twice;
        let may_have_lost_data = aftermath.has_overlap && (settings.has_verify || has_lost);
        let is_at_limit = view.is_half_full() || self.series.most == Some(self.finished);
        let has_several_pairs = record.pairs > 1;
        !has_recovered
            || has_changed_servers
            || may_have_lost_data
            || has_several_pairs
            || is_at_limit
    }
}

/// Whether the program has changed since its plan was saved, and this step has taken the place of
/// the moment.
fn has_moved(attempt: &Attempt, step: &Step) -> bool {
    attempt.began_after.is_some_and(|grants| step.grants > grants) && attempt.moment.resembles(step)
}
