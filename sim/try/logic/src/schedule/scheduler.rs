//! Makes the attempts of a plan, one at a time.
//!
//! The runner calls [`Scheduler::turn`] with the new events, and carries out the commands. For
//! example, one turn shows that copy 1 reads the stock, and the scheduler begins a pause. A later
//! turn shows the order of copy 2, and the scheduler ends that pause.
//!
//! The scheduler knows no socket, process or real clock, and does not judge the run.

use std::sync::Arc;
use std::time::Duration;

use fencepost_core::random::Random;
use fencepost_search::words::millis;
use fencepost_world::SimTime;
use fencepost_world::words::count;

use super::active::{Active, Turn};
use super::at_moments::AtMoments;
use super::dead_holder::pause_waiters;
use super::ending::{Ending, Idle, Schedule};
use super::holds::Holds;
use super::in_holds::InHolds;
use super::injected::COPY_RESTARTS_AFTER;
use super::late::LateMessages;
use super::rounds::{InRounds, Waits};
use super::view::{Activity, Commands, Transit, View};
use crate::bounds::Bounds;
use crate::log::{AttemptRecord, End, RoundsRecord, Span};
use crate::plan::{Faults, Plan};
use crate::settings::Settings;
use crate::time::{Time, seconds};

/// What says when the next attempt begins.
enum Source<'p> {
    InHolds(InHolds),
    AtMoments(AtMoments<'p>),
    Late(Box<LateMessages<'p>>),
    /// The run shows the moments of a later one.
    None,
}

impl Source<'_> {
    /// Tells the source that an attempt is over.
    fn close(
        &mut self,
        record: &mut AttemptRecord,
        plan: &Plan,
        settings: &Settings,
        view: &View<'_>,
    ) {
        match self {
            Self::InHolds(source) => {
                let named = plan.named()[record.entry];
                source.close(record, named);
            }
            Self::AtMoments(source) => source.close(record, settings, view),
            Self::Late(_) | Self::None => {}
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoadPace {
    Full,
    /// One fault must not use up the load.
    Slow,
    /// The load would use itself up on refusals.
    Stopped,
}

pub struct Scheduler<'p> {
    settings: &'p Settings,
    plan: &'p Plan,
    pub bounds: Bounds,
    source: Source<'p>,
    /// It takes the place of the source and of the ending.
    rounds: Option<InRounds<'p>>,
    active: Option<Active>,
    made: Vec<AttemptRecord>,
    /// The number of steps that it has seen.
    seen: usize,
    idle: Idle,
    ending: Ending,
    /// The number of copies that have started again after a named fault.
    comebacks: usize,
    pub commands: Commands,
}

impl<'p> Scheduler<'p> {
    pub fn new(settings: &'p Settings, plan: &'p Plan, time: Time) -> Self {
        let source = match &plan.faults {
            Faults::AtMoments(series) => Source::AtMoments(AtMoments::new(series)),
            Faults::LateMessages(late) => {
                Source::Late(Box::new(LateMessages::new(late, plan.seed, settings.copies.len())))
            }
            // No search follows a run in real time.
            Faults::None | Faults::InRounds(_) if time == Time::Virtual => Source::None,
            _ => {
                let holds = Holds::new(plan.seed, settings.has_verify).in_time(time);
                let random = plan.is_free_run().then(|| Box::new(Random::new(plan.seed, 0)));
                Source::InHolds(InHolds::new(plan.named(), holds, random))
            }
        };
        Self {
            settings,
            plan,
            bounds: Bounds::of(settings, plan, time),
            source,
            rounds: plan.rounds().map(|it| InRounds::new(settings, it)),
            active: None,
            made: Vec::new(),
            seen: 0,
            idle: Idle::default(),
            ending: Ending::new(time),
            comebacks: 0,
            commands: Commands::default(),
        }
    }

    /// Follows the events, and begins or ends an attempt.
    /// Returns whether a fault has begun or ended.
    pub fn turn(&mut self, activity: &[Activity], transits: &[Transit], view: &View<'_>) -> bool {
        if let Some(rounds) = &mut self.rounds {
            rounds.turn(view, &mut self.commands);
            return !self.commands.is_empty();
        }
        // A run that closes begins no more faults, and still ends a named one.
        if self.ending.is_closing() && self.current().is_none_or(|it| !it.attempt.is_named()) {
            return false;
        }
        self.idle.follow(activity, view);
        if let Source::Late(late) = &mut self.source {
            late.turn(view, &self.settings.copies, &mut self.commands);
            return !self.commands.is_empty();
        }
        let first_new_step = std::mem::replace(&mut self.seen, view.steps.len());
        let was_free = self.active.is_none();
        let settings = self.settings;
        let copies = &settings.copies[..];
        let turn = &mut Turn {
            view,
            copies,
            bounds: &self.bounds,
            is_first_attempt: self.made.is_empty(),
            commands: &mut self.commands,
        };
        let mut has_changed = false;
        if let Some(active) = &mut self.active {
            transits.iter().for_each(|it| active.hear(*it, view));
            has_changed = active.turn(activity, view.steps.len() - first_new_step, turn);
        }
        // The holds need the events of each turn, also while an attempt lasts.
        let next_named = match &mut self.source {
            Source::InHolds(it) => it.next(activity, was_free, &settings.servers, view),
            _ => None,
        };
        if let Some(Active { mut record, .. }) = self.active.take_if(|it| it.record.ended.is_some())
        {
            self.source.close(&mut record, self.plan, settings, view);
            self.made.push(record);
            self.idle.start_again(view.now);
        }
        if let Some((record, baseline)) = next_named {
            self.active = Some(Active::begin(record, Arc::new(baseline), turn));
            has_changed = true;
        }
        if let (Source::AtMoments(source), Some(series)) = (&mut self.source, self.plan.series()) {
            let mut places = (first_new_step..view.steps.len()).filter(|_| self.active.is_none());
            if let Some(record) = places.find_map(|it| source.next(it, view, turn.commands)) {
                self.active = Some(Active::begin(record, series.baseline.clone(), turn));
                has_changed = true;
            }
            let new = &view.steps[first_new_step..];
            if let Some(active) = self.active.as_mut().filter(|_| series.saves_polls) {
                has_changed |= pause_waiters(active, new, &self.made, &series.baseline, turn);
            }
            let is_free = self.active.is_none();
            has_changed |= source.time_rivals(new, is_free, copies, view, turn.commands);
        }
        has_changed
    }

    /// Returns why the run is over, if it is. The copies have started at `began`.
    pub fn end(&mut self, began: SimTime, view: &View<'_>) -> Option<End> {
        if let Some(rounds) = &self.rounds {
            return rounds.end();
        }
        let (has_more, usual_hold) = match &self.source {
            Source::InHolds(it) => (it.left().next().is_some(), it.holds.usual_length()),
            Source::AtMoments(it) => (it.has_more(), None),
            // `--verify` would see half a job.
            Source::Late(it) if view.now <= it.over => return None,
            Source::Late(_) | Source::None => (false, None),
        };
        let early_end = if let Source::Late(it) = &self.source { it.ends_at } else { None };
        let schedule = Schedule {
            ends_at: early_end.into_iter().chain(self.plan.ends_at).min(),
            settings: self.settings,
            plan: self.plan,
            bounds: &self.bounds,
            is_of_search: self.is_of_search(),
            time: self.ending.time,
            began,
            active: self.active.as_ref(),
            made: &self.made,
            has_more,
            usual_hold,
            idle: &self.idle,
        };
        self.ending.end(&schedule, view)
    }

    /// Whether only a step of a copy can begin a fault, so that the runner need not look often.
    pub const fn is_of_search(&self) -> bool {
        !matches!(self.source, Source::InHolds(_))
    }

    /// Returns what has to wait until the next turn. `None` unless the plan has rounds.
    pub fn waits(&self) -> Option<&Waits> {
        Some(&self.rounds.as_ref()?.waits)
    }

    /// Whether it needs [`View::unsent`].
    pub const fn reads_requests(&self) -> bool {
        self.rounds.is_some() || matches!(self.source, Source::Late(_))
    }

    /// Returns the plan that repeats the run.
    pub fn plan_so_far(&self) -> Plan {
        match &self.source {
            Source::Late(late) => self.plan.with(Faults::LateMessages(late.plan_so_far())),
            _ => self.plan.clone(),
        }
    }

    pub fn take_rounds(&mut self, now: SimTime) -> RoundsRecord {
        self.rounds.take().map(|it| it.finish(now)).unwrap_or_default()
    }

    /// Returns the attempt that lasts.
    pub fn current(&self) -> Option<&AttemptRecord> {
        Some(&self.active.as_ref()?.record)
    }

    /// Whether a server without power belongs to the case `server-down`.
    pub fn keeps_server_down(&self) -> bool {
        self.rounds.as_ref().is_some_and(|it| !it.is_in_outage())
            || self.current().or(self.made.last()).is_some_and(|it| it.attempt.keeps_server_down())
    }

    /// Returns when a fault begins or ends if no event comes before.
    pub fn next_time(&self) -> Option<SimTime> {
        if let Some(waits) = self.waits() {
            return waits.next_turn;
        }
        let of_fault = match (&self.active, &self.source) {
            (Some(active), _) => active.next_time(),
            (None, Source::InHolds(it)) => it.next_time(),
            _ => None,
        };
        of_fault.into_iter().chain(self.plan.ends_at).min().filter(|_| !self.ending.is_closing())
    }

    /// Returns the copy whose order the store has to hold back.
    pub fn late_copy(&self) -> Option<usize> {
        self.active.as_ref()?.late_copy()
    }

    /// Returns the real server that has to stall, and until when.
    pub fn stalled_server(&self) -> Option<(&str, SimTime)> {
        match self.waits() {
            Some(waits) => waits.stall.as_ref().map(|(server, until)| (server.as_str(), *until)),
            None => self.active.as_ref()?.stalled_server(),
        }
    }

    /// Returns the least time between two answers of the shop.
    pub fn shop_interval(&self) -> Duration {
        self.active.as_ref().map(Active::shop_interval).unwrap_or_default()
    }

    /// Whether the timers of a copy that goes on after a pause fire before its request goes out.
    /// Otherwise it races a rival.
    pub fn lets_timers_fire(&self) -> bool {
        self.active.as_ref().is_some_and(|it| !it.is_race())
    }

    /// Whether no other copy may get the lock any more, because the run is about to end.
    pub fn admits_only_holders(&self) -> bool {
        self.ending.admits_only_holders()
    }

    /// Returns how fast the load may send. `steps` counts those of the run.
    pub fn load_pace(&self, misses_copy: bool, steps: usize, now: SimTime) -> LoadPace {
        match (&self.active, &self.source) {
            _ if self.plan.ends_at.is_some_and(|at| now >= at) => LoadPace::Stopped,
            (None, Source::AtMoments(it)) if misses_copy && it.has_more() => LoadPace::Stopped,
            (Some(active), _) if active.has_enough_load(steps, now) => LoadPace::Slow,
            _ => LoadPace::Full,
        }
    }

    /// Returns when a copy starts again that has ended because of a fault.
    /// Many leaders exit when they lose their role.
    pub fn restart(&mut self, copy: usize, view: &View<'_>) -> Option<SimTime> {
        if let Some(rounds) = &mut self.rounds {
            return rounds.restart(copy, view.now);
        }
        if self.is_of_search() {
            return self.active.as_mut()?.restart(view.processes.len(), view.now);
        }
        let all = || self.made.iter().chain(self.current());
        let is_deposed =
            all().any(|it| view.steps[it.step].copy == copy && it.handover.granted.is_some());
        // Each attempt allows one restart. A free run allows one for each copy, since it follows a
        // search in which any copy could end with an error.
        let each = if self.plan.is_free_run() { view.processes.len() } else { is_deposed.into() };
        let is_due = self.comebacks < each * all().count();
        self.comebacks += usize::from(is_due);
        is_due.then_some(view.now + COPY_RESTARTS_AFTER)
    }

    /// Whether a restart that is due has to wait.
    pub fn defers_restart(&self, copy: usize) -> bool {
        self.rounds.as_ref().is_some_and(|it| it.defers_restart(copy))
    }

    /// Returns how far a run of a search is, or what another run waits for.
    pub fn status(&self, grants: u64, lease: Option<Duration>) -> String {
        if self.plan.needs_virtual_time() {
            let made = match (&self.rounds, &self.source) {
                (Some(rounds), _) => rounds.record.played.len(),
                (_, Source::Late(late)) => late.made.len(),
                _ => self.made.len(),
            };
            return format!("{} in this run", count(made as u64, "fault", "faults"));
        }
        let next = match &self.source {
            Source::InHolds(it) => it.left().next(),
            _ => None,
        };
        let lease =
            lease.filter(|it| millis(*it) > 0).map(|it| format!(" (lease {})", seconds(it)));
        let so_far = if self.plan.reading.infers_jobs {
            count(grants, "job", "jobs")
        } else {
            count(grants, "grant", "grants")
        };
        match (self.current(), next) {
            (None, None)
                if self.plan.named().is_empty() && (grants > 0 || self.settings.has_verify) =>
            {
                "the copies work without faults".to_owned()
            }
            _ if grants == 0 => "no grant and no `fencepost: acquired` so far".to_owned(),
            (Some(record), _) => format!(
                "{so_far}; {} until another copy has worked{}",
                record.attempt.row.name,
                lease.unwrap_or_default()
            ),
            (None, Some((_, named))) => {
                format!("{so_far}; waiting for the moment of {}", named.name())
            }
            (None, None) => format!("{so_far}; no fault is left, and the copies work on"),
        }
    }

    /// Returns the attempts that the run has made, the named faults that it has not, and its times.
    pub fn finish(
        mut self,
        began: SimTime,
        now: SimTime,
        end: End,
    ) -> (Vec<AttemptRecord>, Vec<usize>, Span) {
        self.made.extend(self.active.map(|it| it.break_off(end == End::AllEnded, now)));
        let unmade = match &self.source {
            Source::InHolds(it) => it.unmade(),
            _ => Vec::new(),
        };
        let closed = self.ending.closed().unwrap_or(now);
        (self.made, unmade, Span { time: self.ending.time, began, closed, end })
    }
}
