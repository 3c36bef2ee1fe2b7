//! Leads each round from one stage to the next, and ends the run.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_product::Act;
use fencepost_search::Phase;
use fencepost_search::table::{EVERYDAY, NO_ANSWER};
use fencepost_world::SimTime;
use tracing::debug;

use super::current::{Current, find_hit};
use super::fault::Faults;
use super::probe::Probe;
use super::turn::{Next, Pair, Turn, Waits};
use crate::bounds::{LEAST_STUCK, SLOW_START};
use crate::lease::LONGEST_LEASE;
use crate::log::{End, Missed, Played, RoundsRecord};
use crate::plan::{Round, Rounds, StepId};
use crate::schedule::injected::COPY_RESTARTS_AFTER;
use crate::schedule::view::{Command, Commands, MOST_MEMORY, Process, View};
use crate::settings::Settings;
use crate::time::TICK;

/// A round gets so many pairs of jobs in one run.
const MOST_TRIES: usize = 4;
/// Workers do so many jobs more than in the run without faults while a round waits for its pair.
const MOST_OTHER_JOBS: usize = 100;
/// A copy that fails at each start is not started for ever.
const MOST_RESTARTS: usize = 6;
/// The copies have done their work when they have done none for this long, and for a few of their rests.
const QUIET: Duration = Duration::from_secs(5);

enum Stage {
    LineUp,
    Approach(Current),
    Fault(Current, Played, Faults),
    Probe(Current, Played, Faults, Probe),
    /// The copies do the rest of their work, since `--verify` may ask for all of it.
    Finish,
    /// Each worker ends its job.
    Close,
    Over(End),
}

pub struct InRounds<'p> {
    settings: &'p Settings,
    plan: &'p Rounds,
    record: RoundsRecord,
    state: State,
    pub waits: Waits,
    /// When each process that stands still goes on.
    resumes: BTreeMap<usize, SimTime>,
}

struct State {
    stage: Stage,
    /// When the run began, and when the stage did.
    began: Option<SimTime>,
    since: SimTime,
    /// The places of the rounds that are still to come, each with its tries so far.
    due: BTreeMap<usize, usize>,
    restarts: usize,
    /// When the load has last given the workers something to do.
    fed: SimTime,
}

impl<'p> InRounds<'p> {
    pub fn new(settings: &'p Settings, plan: &'p Rounds) -> Self {
        assert!(
            plan.list.iter().all(|it| it.kind < plan.workload.kinds.len()),
            "each round has its kind of job"
        );
        let due = (0..plan.list.len()).map(|it| (it, 0)).collect();
        let state = State {
            stage: Stage::LineUp,
            began: None,
            since: SimTime::ZERO,
            due,
            restarts: 0,
            fed: SimTime::ZERO,
        };
        Self {
            settings,
            plan,
            record: RoundsRecord::default(),
            state,
            waits: Waits::default(),
            resumes: BTreeMap::new(),
        }
    }

    pub fn turn(&mut self, view: &View<'_>, commands: &mut Commands) {
        let (Self { settings, plan, record, .. }, now) = (&mut *self, view.now);
        record.jobs.follow(view.traffic, &plan.workload, now);
        for copy in (0..view.processes.len()).filter(|it| view.processes[*it] != Process::Runs) {
            record.jobs.end(copy);
        }
        let next = Vec::from_iter(view.unsent.iter().map(|unsent| {
            let (step, begins_job) = record.jobs.next_step(
                unsent.copy,
                (&unsent.request, &unsent.server),
                (view.traffic, &plan.workload),
                unsent.since,
            );
            Next { unsent, step, begins_job }
        }));
        let (settings, plan) = (*settings, *plan);
        // The runner may hear of a stall only after the next turn.
        let waits =
            Waits { stall: self.waits.stall.take().filter(|it| it.1 > now), ..Waits::default() };
        let mut turn = Turn {
            now,
            view,
            settings,
            plan,
            next: &next,
            record: &mut self.record,
            commands,
            waits,
        };
        self.state.turn(&mut turn);
        assert!(
            turn.waits.copies.iter().all(|it| *it < view.processes.len()),
            "only a copy stands still"
        );
        // A process goes on when its request has had the time for an answer. It has not begun to wait before that.
        self.resumes.extend(turn.waits.copies.iter().map(|it| (*it, SimTime::ZERO)));
        let held = std::mem::take(&mut turn.waits.copies);
        self.resumes.retain(|copy, at| {
            if !held.contains(copy) && *at == SimTime::ZERO {
                *at = now + TICK;
            }
            held.contains(copy) || !turn.is_past(*at)
        });
        turn.waits.copies = self.resumes.keys().copied().collect();
        self.waits = turn.waits;
    }

    pub const fn end(&self) -> Option<End> {
        if let Stage::Over(end) = self.state.stage { Some(end) } else { None }
    }

    /// A copy has ended with an error. Returns when it starts again, as it would under systemd.
    pub fn restart(&mut self, now: SimTime) -> Option<SimTime> {
        self.state.restarts += 1;
        (self.state.restarts <= MOST_RESTARTS).then_some(now + COPY_RESTARTS_AFTER)
    }

    pub fn finish(mut self, now: SimTime) -> RoundsRecord {
        if let Stage::Fault(_, played, _) | Stage::Probe(_, played, ..) = self.state.stage {
            self.record.played.push(Played { ended: now, ..played });
        }
        self.record
    }
}

impl State {
    fn turn(&mut self, turn: &mut Turn<'_>) {
        if self.began.is_none() {
            (self.began, self.since) = (Some(turn.now), turn.now);
        }
        match &self.stage {
            Stage::Approach(Current { holder: Some(_), .. }) => {}
            Stage::Fault(current, played, _) => turn.return_answers(Some((
                played,
                &[&current.pair.rivals[..], &[played.copy]].concat(),
            ))),
            Stage::Probe(_, played, _, probe) => {
                turn.return_answers(Some((played, &probe.pending)))
            }
            _ => turn.return_answers(None),
        }
        // A new stage has its turn at once, since no request may slip through between two of them.
        loop {
            let (before, stall) = (std::mem::discriminant(&self.stage), turn.waits.stall.clone());
            self.stage = match std::mem::replace(&mut self.stage, Stage::LineUp) {
                Stage::LineUp => self.line_up(turn),
                Stage::Approach(current) => self.approach(current, turn),
                Stage::Fault(current, played, faults) => self.fault(current, played, faults, turn),
                Stage::Probe(current, played, faults, probe) => {
                    self.probe(current, played, faults, probe, turn)
                }
                Stage::Finish => self.finish(turn),
                Stage::Close => self.close(turn),
                over @ Stage::Over(_) => over,
            };
            if before == std::mem::discriminant(&self.stage) || matches!(self.stage, Stage::Over(_))
            {
                break;
            }
            (self.since, turn.waits) =
                (turn.now, Waits { stall, next_turn: Some(turn.now + TICK), ..Waits::default() });
        }
        if matches!(self.stage, Stage::Over(_)) {
            turn.waits.requests.extend(turn.view.unsent.iter().map(|it| it.id));
        }
    }

    fn is_out_of_time(&self, turn: &Turn<'_>) -> bool {
        let longest =
            if turn.settings.limit_follows_lease { LONGEST_LEASE } else { turn.settings.limit };
        let is_fixed_and_over = !turn.settings.limit_follows_lease
            && self.began.is_some_and(|it| turn.now >= it + longest);
        is_fixed_and_over || turn.load_clock() > 2 * longest
    }

    fn line_up(&mut self, turn: &mut Turn<'_>) -> Stage {
        let (list, is_enough) = (&turn.plan.list, turn.plan.most == Some(turn.record.played.len()));
        let has_work =
            |round: &Round| !turn.kind(round).is_finite || turn.work_left(round.kind, &None) > 0;
        // Of the rounds that need the same two jobs, the first one comes first.
        let mut known = BTreeSet::new();
        let is_first = |it: &usize| {
            has_work(&list[*it])
                && known.insert((
                    list[*it].kind,
                    list[*it].rival,
                    list[*it].is_last_piece,
                    list[*it].is_alone,
                ))
        };
        let firsts = Vec::from_iter(self.due.keys().copied().filter(is_first));
        let Some(&first) = firsts
            .first()
            .filter(|_| !is_enough && !turn.view.is_half_full() && !self.is_out_of_time(turn))
        else {
            return Stage::Finish;
        };
        let fleet = turn.fleet(&list[first]);
        let is_back =
            |copy: usize| turn.view.processes[copy] == Process::Runs && turn.listens(copy);
        let are_ready =
            fleet.copies.clone().all(|it| is_back(it) || turn.view.processes[it] == Process::Ended);
        let are_gone =
            fleet.copies.clone().filter(|it| turn.view.processes[*it] != Process::Ended).count()
                < 2;
        if are_gone
            || !are_ready && turn.now > self.since + 2 * SLOW_START
            || fleet.is_service && turn.has_load_ended()
        {
            return Stage::Finish;
        }
        let firsts = Vec::from_iter(
            firsts.into_iter().filter(|it| turn.fleet(&list[*it]).copies == fleet.copies),
        );
        let found = match fleet.is_service {
            true if !are_ready || turn.is_serving() || !turn.commands.is_empty() => None,
            true => pick_requests(&firsts, turn),
            false => self.pick_workers(&firsts, turn).filter(|_| are_ready),
        };
        let Some((entry, pair)) = found else {
            let is_idle = !fleet.is_service
                && self.is_quiet(LEAST_STUCK, turn)
                && turn.now
                    > self.began.unwrap_or_default()
                        + SLOW_START * u32::from(turn.jobs().all.is_empty());
            // The workers may never come to a rare kind of job, or to a last piece again.
            let kind = turn.kind(&list[first]);
            let is_hopeless = !fleet.is_service
                && turn
                    .jobs()
                    .worked
                    .iter()
                    .filter(|it| turn.jobs().all[**it].began > self.since)
                    .count()
                    > kind.count() + MOST_OTHER_JOBS;
            return if is_idle || is_hopeless { Stage::Finish } else { Stage::LineUp };
        };
        let round = &list[entry];
        assert!(
            pair.victim.is_none_or(|it| !pair.rivals.contains(&it)),
            "a copy is not its own rival"
        );
        debug!(at = %turn.now, entry, fault = round.row.name, phase = ?round.phase, step = round.step.request, victim = ?pair.victim, rivals = ?pair.rivals, "a round begins");
        let open = fleet
            .copies
            .clone()
            .filter(|it| turn.jobs().open_job(*it).is_some())
            .filter_map(|it| turn.jobs().current(it));
        let first_job = open.min().unwrap_or(turn.jobs().all.len());
        pair.requests.into_iter().for_each(|[victim, _]| turn.send(Command::Forward(victim)));
        let kind = turn.kind(round);
        let slow = kind
            .slow_entry()
            .filter(|it| {
                fleet.is_service
                    && !round.hits_copy_with(Act::Kill)
                    && !round.is_alone
                    && Some(*it) <= kind.place_of(&round.step)
            })
            .map(|it| &kind.steps[it]);
        let entry_of_rival = slow.map(|it| {
            (
                it.id.clone(),
                if turn.plan.keeps_schedule {
                    turn.plan.longest_stop
                } else {
                    2 * (it.latest + kind.length)
                },
            )
        });
        pair.requests
            .filter(|_| slow.is_some())
            .into_iter()
            .for_each(|[_, rival]| turn.send(Command::Forward(rival)));
        *self.due.entry(entry).or_default() += 1;
        self.restarts = 0;
        Stage::Approach(Current {
            entry,
            pair,
            first_job,
            has_rival_begun: round.is_alone,
            entry_of_rival,
            holder: None,
        })
    }

    fn pick_workers(&mut self, firsts: &[usize], turn: &mut Turn<'_>) -> Option<(usize, Pair)> {
        self.feed(turn);
        let list = &turn.plan.list;
        let is_last = |round: &Round| {
            round.is_last_piece && turn.kind(round).sold_out.iter().any(|it| turn.suits(round, it))
        };
        let entry = firsts.iter().copied().find(|it| is_last(&list[*it])).unwrap_or(firsts[0]);
        let (round, fleet) = (&list[entry], turn.fleet(&list[entry]));
        if round.is_last_piece && !is_last(round) {
            turn.take_turns(round);
            return None;
        }
        let running = Vec::from_iter(turn.view.running().filter(|it| fleet.copies.contains(it)));
        let last = turn.jobs().done(round.kind).last().map(|it| (it.copy, it.last));
        if fleet.has_leader {
            // The standbys may start later than the leader.
            let (leader, _) = last.filter(|it| it.1 > self.since + EVERYDAY)?;
            return Some((
                entry,
                Pair {
                    victim: Some(leader),
                    rivals: running.into_iter().filter(|it| *it != leader).collect(),
                    ..Pair::default()
                },
            ));
        }
        // Workers that cannot be lined up may still meet by themselves.
        let is_late = last.is_some()
            && !round.is_last_piece
            && turn.now > self.since + 2 * (turn.longest_hold(round) + fleet.period);
        let pair = turn
            .line_up(round, self.due[&entry])
            .or(is_late.then(|| Pair { rivals: running, ..Pair::default() }));
        Some((entry, pair?))
    }

    /// The workers may get their jobs from the load. It goes on ever more slowly, so that one round does not use it up.
    fn feed(&mut self, turn: &mut Turn<'_>) {
        let rest = (self.fed.saturating_since(self.since) / 4)
            .max(turn.plan.workload.fleets[0].period / 2);
        if turn.view.proxy.is_some()
            && turn.commands.is_empty()
            && turn.is_past(self.fed + rest)
            && turn.serve_in_turn()
        {
            self.fed = turn.now;
        }
    }

    fn approach(&mut self, mut current: Current, turn: &mut Turn<'_>) -> Stage {
        let round = &turn.plan.list[current.entry];
        let (kind, fleet) = (turn.kind(round), turn.fleet(round));
        if !fleet.is_service {
            self.feed(turn);
        }
        let candidates = current.pair.victim.map_or(current.pair.rivals.clone(), |it| vec![it]);
        if current.awaits_slow_rival(turn) {
            return Stage::Approach(current);
        }
        if current.holder.is_none() {
            let phase =
                if round.hits_waiter.is_some() { Phase::BeforeSending } else { round.phase };
            match find_hit(&candidates, phase, &|_, step| *step == round.step, turn) {
                Some(hit) => {
                    current.pair.victim = Some(hit.copy);
                    current.pair.rivals.retain(|it| *it != hit.copy);
                    current.holder = Some((hit, turn.now));
                }
                None => {
                    current.hold_rivals(round, turn);
                    let is_new = |it: &(usize, &crate::log::Job)| {
                        it.1.last > self.since || it.1.began >= self.since
                    };
                    let own = candidates
                        .iter()
                        .flat_map(|it| turn.jobs().latest(*it).take_while(is_new))
                        .filter(|it| it.1.is_over);
                    // A leader's job may have passed the step already.
                    let ended = { own }
                        .find(|it| {
                            fleet.is_service || it.1.work.is_some() && it.1.began >= self.since
                        })
                        .map(|it| it.1.work.is_some());
                    let is_late =
                        turn.is_past(self.since + QUIET + 3 * (fleet.period + kind.length));
                    return match ended {
                        Some(true) => self.miss(current.entry, Missed::NoStep, turn),
                        _ if is_late || ended.is_some() => {
                            self.miss(current.entry, Missed::NoJob, turn)
                        }
                        _ => Stage::Approach(current),
                    };
                }
            }
        }
        let Some((holder, since)) = current.holder.clone() else { return Stage::Approach(current) };
        let item = current.pair.item.clone().or_else(|| turn.jobs().all[holder.job?].item.clone());
        let hit = match round.hits_waiter {
            None => holder,
            Some(earlier) => {
                current.let_rival_begin(turn);
                let is_stopped = current.stop_holder(turn)
                    || fleet.has_leader && !turn.is_past(since + QUIET + 2 * fleet.period);
                let matters =
                    |step: &&StepId| kind.place_of(step).is_none_or(|it| kind.steps[it].matters());
                let is_it = |copy: usize, step: &StepId| {
                    let Some(job) = turn
                        .jobs()
                        .open_job(copy)
                        .filter(|it| it.item.is_none() || it.item == item || fleet.has_leader)
                    else {
                        return false;
                    };
                    let shapes = BTreeSet::from_iter(
                        job.steps.iter().map(|it| &it.0).filter(matters).map(|it| it.shape),
                    );
                    matters(&step) && shapes.len() == earlier + 1
                };
                match find_hit(&current.pair.rivals, round.phase, &is_it, turn) {
                    Some(hit) => hit,
                    None if is_stopped => return Stage::Approach(current),
                    None => {
                        // A rival that has fewer requests than this has no later ones either.
                        let is_later = |it: &Round| {
                            it.kind == round.kind
                                && it.hits_waiter >= round.hits_waiter
                                && (it.phase == round.phase || round.phase == Phase::Sent)
                        };
                        let later = Vec::from_iter(
                            self.due.keys().copied().filter(|it| is_later(&turn.plan.list[*it])),
                        );
                        debug!(at = %turn.now, ?later, "the rival has no such step");
                        self.due.retain(|it, _| !later.contains(it));
                        turn.record.missed.extend(later.into_iter().map(|it| (it, Missed::NoStep)));
                        return Stage::LineUp;
                    }
                }
            }
        };
        let played = Played {
            entry: current.entry,
            copy: hit.copy,
            job: hit.job,
            request: hit.request.clone(),
            item,
            first_job: current.first_job,
            began: turn.now,
            ..Played::default()
        };
        Stage::Fault(current, played, Faults::new(round, hit, turn))
    }

    fn miss(&mut self, entry: usize, why: Missed, turn: &mut Turn<'_>) -> Stage {
        debug!(at = %turn.now, entry, ?why, "the job has not come to the step");
        if self.due[&entry] >= MOST_TRIES {
            self.due.remove(&entry);
            turn.record.missed.push((entry, why));
            if why == Missed::NoJob && !turn.record.played.is_empty() {
                return Stage::Finish;
            }
        }
        Stage::LineUp
    }

    fn fault(
        &mut self,
        mut current: Current,
        mut played: Played,
        mut faults: Faults,
        turn: &mut Turn<'_>,
    ) -> Stage {
        let round = &turn.plan.list[current.entry];
        self.follow_job(&mut played, turn);
        // The probe brings the rival of a crash.
        if !round.hits_copy_with(Act::Kill) && !turn.plan.is_control {
            current.let_rival_begin(turn);
        }
        current.hold_rivals(round, turn);
        let is_holder_stopped =
            round.hits_waiter.is_some() && !turn.plan.is_control && current.stop_holder(turn);
        if !faults.turn(round, &current.pair, &mut played, turn)
            || is_holder_stopped && !turn.fleet(round).is_service
        {
            return Stage::Fault(current, played, faults);
        }
        if turn.plan.is_control && turn.fleet(round).is_service && self.due.len() == 1 {
            // A sale or a login may end while a probe waits for a lease.
            played.healed = Some(turn.now + LEAST_STUCK);
        }
        let probe = Probe::new(round, &current.pair, &mut played, turn);
        debug!(at = %turn.now, copies = ?probe.pending, "the probe begins");
        Stage::Probe(current, played, faults, probe)
    }

    /// Completes the record of a round with what its job has done since.
    fn follow_job(&mut self, played: &mut Played, turn: &mut Turn<'_>) {
        let round = &turn.plan.list[played.entry];
        if !turn.fleet(round).is_service {
            self.feed(turn);
        }
        let jobs = turn.jobs();
        played.job = played
            .job
            .or(jobs.current(played.copy).filter(|it| jobs.all[*it].began >= played.began));
        if played.item.is_none() && !turn.fleet(round).is_service {
            played.item = played.job.and_then(|it| jobs.all[it].item.clone());
        }
        // A job that a fault has broken off may have used up its piece.
        let broken = turn
            .record
            .played
            .iter()
            .chain([&*played])
            .filter(|it| it.item == played.item || it.item.is_none() || played.item.is_none());
        let broken = broken.filter(|it| it.job.is_some_and(|it| jobs.all[it].work.is_none()));
        if played.ran_out.is_none() && turn.work_left(round.kind, &played.item) <= broken.count() {
            played.ran_out = Some(turn.now);
        }
    }

    fn probe(
        &mut self,
        current: Current,
        mut played: Played,
        faults: Faults,
        mut probe: Probe,
        turn: &mut Turn<'_>,
    ) -> Stage {
        let round = &turn.plan.list[current.entry];
        self.follow_job(&mut played, turn);
        let is_cut_short = self.is_out_of_time(turn) || turn.view.memory > MOST_MEMORY;
        if !probe.turn(round, &mut played, turn) && !is_cut_short {
            return Stage::Probe(current, played, faults, probe);
        }
        faults.lasting.into_iter().for_each(|it| turn.commands.end(it));
        played.ended = turn.now;
        assert!(played.healed.is_some_and(|it| played.began <= it), "a probe follows its fault");
        assert!(
            turn.record.played.last().is_none_or(|it| it.ended <= played.began),
            "one round at a time"
        );
        let has_met = played.has_met(round, turn.jobs(), &turn.plan.workload);
        debug!(at = %turn.now, entry = current.entry, has_met, unserved = ?probe.pending, "the round is over");
        if has_met || turn.plan.is_control || self.due[&current.entry] >= MOST_TRIES {
            self.due.remove(&current.entry);
        }
        let still_hangs =
            round.row == NO_ANSWER && played.job.is_some_and(|it| !turn.jobs().all[it].is_over);
        let has_waited_in_vain = !probe.pending.is_empty() && turn.now >= self.since + LEAST_STUCK;
        // Copies that have only run out of work leave their data in order.
        turn.record.is_broken_off = has_waited_in_vain
            && !played.may_lack_work(turn.jobs(), turn.kind(round), turn.fleet(round));
        turn.record.played.push(played);
        match has_waited_in_vain {
            true => Stage::Close,
            false if still_hangs => Stage::Finish,
            false => Stage::LineUp,
        }
    }

    /// Whether no job has done its work for this time and a few rests.
    fn is_quiet(&self, time: Duration, turn: &mut Turn<'_>) -> bool {
        let workload = &turn.plan.workload;
        let rests = workload
            .kinds
            .iter()
            .map(|it| (&workload.fleets[it.fleet], it.length))
            .filter(|it| !it.0.is_service);
        let rest = rests.map(|it| it.0.period + it.1).max().unwrap_or_default();
        let last =
            turn.jobs().worked.last().map(|it| turn.jobs().all[*it].work.unwrap_or_default().1);
        turn.is_past(last.unwrap_or_default().max(self.since) + time + 2 * rest)
    }

    fn finish(&mut self, turn: &mut Turn<'_>) -> Stage {
        if self.is_out_of_time(turn)
            || turn.view.memory > MOST_MEMORY
            || turn.view.processes.iter().all(|it| *it == Process::Ended)
        {
            return Stage::Close;
        }
        if !turn.has_load_ended() || turn.is_serving() {
            if turn.commands.is_empty() && turn.serve_in_turn() {
                self.since = turn.now;
            }
            return if turn.now > self.since + 2 * LONGEST_LEASE {
                Stage::Close
            } else {
                Stage::Finish
            };
        }
        // A worker may put a refused item back into its queue, and pass its probe with other ones.
        let is_asked_in_vain = turn.record.played.iter().any(|it| {
            let round = &turn.plan.list[it.entry];
            let last = it.still_refused(turn.jobs(), turn.kind(round)).map(|job| job.last);
            last.is_some_and(|last| {
                last < it.ended + LONGEST_LEASE
                    && turn.now < last + QUIET + 2 * turn.fleet(round).period
            })
        });
        let kinds = &turn.plan.workload.kinds;
        let mut endless = (0..kinds.len()).filter(|it| !kinds[*it].is_finite).peekable();
        let is_done = turn.view.load.is_none()
            && endless.peek().is_some()
            && endless.all(|it| turn.work_left(it, &None) == 0);
        let is_late = turn.now > self.since + 2 * LONGEST_LEASE
            || turn.view.load.is_some() && turn.now > self.since + LEAST_STUCK;
        if (is_done || is_late || self.is_quiet(QUIET, turn)) && !is_asked_in_vain {
            Stage::Close
        } else {
            Stage::Finish
        }
    }

    /// A copy that is killed between two writes would leave data that `--verify` calls lost.
    fn close(&self, turn: &mut Turn<'_>) -> Stage {
        let length = turn.plan.workload.kinds.iter().map(|it| it.length).max().unwrap_or_default();
        let between_jobs =
            Vec::from_iter(turn.next.iter().filter(|it| it.begins_job).map(|it| it.unsent));
        between_jobs.iter().for_each(|it| _ = turn.hold_copy(it, 2 * LONGEST_LEASE));
        let at_work =
            turn.view.running().filter(|copy| between_jobs.iter().all(|it| it.copy != *copy));
        let last = at_work.filter_map(|it| turn.jobs().open_job(it)).map(|it| it.last).max();
        let is_still = last.is_none_or(|it| turn.is_past(it + 2 * length + EVERYDAY));
        match is_still || turn.now > self.since + QUIET + 4 * length {
            true if turn.view.memory > MOST_MEMORY => Stage::Over(End::Full),
            true if self.is_out_of_time(turn) => Stage::Over(End::Limit),
            true => Stage::Over(End::Calm),
            false => Stage::Close,
        }
    }
}

/// Returns the round whose two requests come first, once they are there. The last piece cannot wait.
fn pick_requests(entries: &[usize], turn: &mut Turn<'_>) -> Option<(usize, Pair)> {
    let list = &turn.plan.list;
    let all = entries.iter().filter_map(|it| Some((*it, turn.find_requests(&list[*it])?)));
    let first = all.min_by_key(|(entry, (slots, _))| {
        (slots[0].number.max(slots[1].number), !list[*entry].is_last_piece)
    });
    let Some((entry, (slots, item))) = first else {
        turn.serve_in_turn();
        return None;
    };
    let pair = turn.pair_of(slots, item);
    if pair.is_none() {
        turn.advance_to(&slots);
    }
    Some((entry, pair?))
}
