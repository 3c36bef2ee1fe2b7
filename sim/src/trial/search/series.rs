//! Makes many attempts in one run, one after the other. To start the copies costs more than most attempts do.

use std::sync::Arc;
use std::time::Duration;

use fencepost_models::note::Note;
use fencepost_product::Need;
use fencepost_search::{Phase, is_cut};

use super::active::{Active, Luck, Made, View};
use super::attempt::Attempt;
use super::habits::{Habits, ORDERS_OF_LEADER};
use super::rivals::Rivals;
use crate::trial::bounds::{Bounds, LONGEST_LEASE};
use crate::trial::moments::Activity;
use crate::trial::steps::Step;
use crate::world::SimTime;
use crate::world::history::History;
use crate::world::live::Live;

/// An attempt that no rival has met is made up to this many times in one run.
const MOST_TRIES: u32 = 4;

/// A run ends if no moment comes within so many grants. The next run has the moments of the copies' start.
const MOST_IDLE_GRANTS: u32 = 30;

/// A run without faults lasts for this many grants. Two holders have then finished their work.
const CALM_GRANTS: u32 = 3;

/// A hold with several orders counts as a leader's role after this time.
const ROLE: Duration = Duration::from_secs(60);

/// The attempts of one run.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// `None` in the run that finds the habits.
    pub habits: Option<Arc<Habits>>,
    pub attempts: Vec<Attempt>,
    /// The run makes only so many attempts. Until then, it is the same as without this limit.
    pub most: Option<usize>,
    /// See [`Rivals`].
    pub times_rivals: bool,
    /// The copies get the list of servers shifted by so many places, and so connect to other ones.
    pub shift: usize,
    /// Whether the run ends once the shop has sold a piece twice. The later attempts would not count.
    pub ends_at_loss: bool,
}

struct Due {
    attempt: usize,
    tries: u32,
    /// It lets so many of its moments pass, so that the next try meets the rivals at another phase.
    skips: u32,
}

pub struct Series<'p> {
    plan: &'p Plan,
    /// Whether only the end of the run shows lost data.
    is_verified: bool,
    due: Vec<Due>,
    rivals: Rivals,
    pub active: Option<Active<'p>>,
    /// A service that does not listen yet is no rival, so no attempt begins.
    pub has_starting_copy: bool,
    tries: u32,
    made: Vec<Made>,
    /// The number of steps that it has seen.
    seen: usize,
    /// The end of the last attempt, and the grants and orders since.
    idle_since: Option<SimTime>,
    grants: u32,
    orders: usize,
    last_held: SimTime,
}

impl<'p> Series<'p> {
    pub fn new(plan: &'p Plan, is_verified: bool) -> Self {
        let count = if plan.most == Some(0) { 0 } else { plan.attempts.len() };
        let skips = |attempt: usize| plan.attempts[attempt].pairs.map_or(0, |it| it.skips);
        let due =
            (0..count).map(|attempt| Due { attempt, tries: 0, skips: skips(attempt) }).collect();
        Self {
            plan,
            is_verified,
            due,
            rivals: Rivals::default(),
            active: None,
            has_starting_copy: false,
            tries: 0,
            made: Vec::new(),
            seen: 0,
            idle_since: None,
            grants: 0,
            orders: 0,
            last_held: SimTime::ZERO,
        }
    }

    pub const fn has_habits(&self) -> bool {
        self.plan.habits.is_some()
    }

    pub const fn awaits_copy(&self) -> bool {
        self.has_starting_copy && self.active.is_none() && !self.due.is_empty()
    }

    /// Follows the events, and begins or ends an attempt. Returns whether a fault has begun or ended.
    pub fn turn(&mut self, activity: &[Activity], view: &View<'_>, world: &mut Live<'_>) -> bool {
        let now = world.now();
        self.idle_since.get_or_insert(now);
        for one in activity {
            self.grants += u32::from(matches!(one, Activity::Acquired(_)));
            self.orders += usize::from(matches!(one, Activity::Ordered(_)));
        }
        if view.beliefs.is_held() || view.beliefs.waiting().is_empty() {
            self.last_held = now;
        }
        let first = std::mem::replace(&mut self.seen, view.steps.len());
        let mut has_changed = false;
        if let Some(active) = &mut self.active {
            has_changed = active.turn(activity, &view.steps[first..], view, world);
            if let Some(done) = self.active.take_if(|it| it.is_done) {
                let has_lost = done.made.has_overlap
                    && self.plan.ends_at_loss
                    && has_sold_twice(world.history());
                self.close(done.made, view, now);
                self.due.retain(|_| !has_lost);
            }
        }
        // A line and the request that follows it come in one turn. So a line is never too old for a fault.
        let is_current = |it: &Step| it.at == now || it.kind.phase == Phase::Start;
        for place in (first..view.steps.len()).filter(|it| is_current(&view.steps[*it])) {
            if self.active.is_none() && view.running.len() > 1 && !self.has_starting_copy {
                has_changed |= self.begin(place, view, world).is_some();
            }
        }
        self.rivals.follow(&view.steps[first..]);
        if self.plan.times_rivals && self.active.is_none() && !self.due.is_empty() {
            has_changed |= self.rivals.stop(view, world);
        }
        has_changed
    }

    fn begin(&mut self, step: usize, view: &View<'_>, world: &mut Live<'_>) -> Option<()> {
        let (plan, habits) = (self.plan, self.plan.habits.as_deref()?);
        if plan.times_rivals && !self.rivals.are_ready(habits.facts.round, world.now()) {
            return None;
        }
        let leader = view.beliefs.home();
        let is_at_leader = leader
            .is_some_and(|it| Some(world.history().name(it)) == view.steps[step].server.as_deref());
        let place = self.due.iter_mut().position(|due| {
            let attempt = &plan.attempts[due.attempt];
            let misses = is_at_leader && attempt.needs_copy_at_follower(habits);
            // The pairs need all orders of a run.
            let is_late = attempt.pairs.is_some() && !self.made.is_empty();
            let is_at = attempt.moment.is_at(&view.steps[step]) && !misses && !is_late;
            let passes = is_at && due.skips > 0;
            due.skips -= u32::from(passes);
            is_at && !passes
        })?;
        let Due { attempt, tries, .. } = self.due.remove(place);
        let made =
            Made { ends: self.rivals.let_come(world), ..Made::new(attempt, step, world.now()) };
        self.tries = tries + 1;
        self.active = Some(Active::begin(&plan.attempts[attempt], made, habits, view, world));
        Some(())
    }

    fn close(&mut self, made: Made, view: &View<'_>, now: SimTime) {
        let attempt = &self.plan.attempts[made.attempt];
        // A pool would mostly lend the same connection again. `Attempt::stalls_after` changes that.
        if made.luck.is_some_and(|it| it != Luck::Pooled) && self.tries < MOST_TRIES {
            self.due.push(Due { attempt: made.attempt, tries: self.tries, skips: self.tries - 1 });
        }
        // A failover and a counter that has gone back would change the results of later attempts.
        // So would a server that is still away: TCP can need as long to recover as its cut has lasted.
        let has_memory = is_cut(attempt.row.act)
            || self.plan.habits.as_ref().is_some_and(|it| {
                it.facts.has(Need::Replicas) || view.beliefs.has_tokens && !it.facts.has_sessions
            });
        let is_last = !made.is_settled
            || made.has_target && attempt.hits_servers() && has_memory
            || made.has_overlap && self.is_verified
            || made.pairs > 1
            || view.is_half_full
            || self.plan.most == Some(self.made.len() + 1);
        if is_last {
            self.due.clear();
        }
        self.made.push(made);
        (self.idle_since, self.grants) = (Some(now), 0);
    }

    /// Whether the copies have not got over the last attempt.
    pub fn is_stuck(&self) -> bool {
        self.made.last().is_some_and(|it| !it.is_settled && !it.has_finished)
    }

    /// Whether the run has shown all that it can.
    pub fn is_over(&self, view: &View<'_>, bounds: &Bounds, now: SimTime) -> bool {
        let idle = now.saturating_since(self.idle_since.unwrap_or(now));
        let calm = bounds.calm(view.beliefs.lease().map(|it| it.min(LONGEST_LEASE)));
        let Some(habits) = &self.plan.habits else {
            let is_stuck = now.saturating_since(self.last_held) > calm.max(ROLE) + calm;
            let is_role = self.grants == 1 && self.orders >= ORDERS_OF_LEADER && idle > ROLE;
            let has_seen_all = idle > calm && (self.grants >= CALM_GRANTS || is_role);
            return has_seen_all
                || is_stuck
                || view.is_half_full
                || idle > LONGEST_LEASE * self.grants.max(1);
        };
        let (grants, length) = match self.made.is_empty() {
            true => (habits.grants, habits.length),
            false if habits.facts.is_role => (0, habits.length.min(calm)),
            false => (habits.grants.min(MOST_IDLE_GRANTS), habits.length),
        };
        // A copy that never sleeps has many grants between two requests of its rival.
        let has_none = self.due.is_empty()
            || self.grants > grants + CALM_GRANTS && idle > 2 * habits.facts.round
            || idle > length + 3 * habits.facts.round + habits.hold.min(length);
        // The user's check may expect that the copies have done as much work as without faults.
        let has_worked = !self.is_verified
            || idle > calm
            || view.steps.last().is_some_and(|it| it.grants > habits.grants + CALM_GRANTS);
        self.active.is_none() && has_none && has_worked
    }

    /// Returns the attempts that the run has made.
    pub fn finish(mut self, have_all_ended: bool, now: SimTime) -> Vec<Made> {
        self.made.extend(self.active.map(|it| it.break_off(have_all_ended, now)));
        self.made
    }
}

fn has_sold_twice(history: &History) -> bool {
    history
        .notes()
        .any(|it| matches!(it.2, Note::WriteTaken { before, after, .. } if after >= before))
}
