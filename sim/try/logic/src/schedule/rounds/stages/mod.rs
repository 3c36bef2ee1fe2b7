//! Leads each round from one stage to the next, and ends the run.
//!
//! Take a pause before `SET stock`. `LineUp` waits for two jobs on the same item. `Approach` lets
//! one of them run up to that request. `Fault` pauses it, and lets the rival run. `Probe` asks for
//! the item again. The next round then lines up. `Finish` and `Close` follow the last one.
//!
//! Rounds never overlap. A run may end before all of them are played, and the strategy then starts
//! another run.

mod approach;
mod ending;
mod late_rival;
mod line_up;
mod paths;
mod prelude;
mod sleeping_rival;

use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_product::Act;
use fencepost_search::table::NO_ANSWER;
use fencepost_world::SimTime;
use tracing::debug;

use self::late_rival::Aim;
use super::current::Current;
use super::fault::Faults;
use super::outage::{time_to_settle, time_until_back};
use super::pace::Rests;
use super::probe::Probe;
use super::service::Kept;
use super::turn::{LAST_CALL, Next, Turn, Waits};
use crate::bounds::LEAST_STUCK;
use crate::lease::LONGEST_LEASE;
use crate::log::{End, NextStep, Played, RoundsRecord};
use crate::plan::Rounds;
use crate::schedule::injected::COPY_RESTARTS_AFTER;
use crate::schedule::view::{Commands, MOST_MEMORY, Process, View};
use crate::settings::Settings;
use crate::time::TICK;

/// A round gets so many pairs of jobs in one run.
const MOST_TRIES: usize = 4;
/// Workers do so many jobs more than in the run without faults while a round waits for its pair.
const MOST_OTHER_JOBS: usize = 100;
/// A copy that fails at each start is not started for ever. It gets this many restarts during the
/// faults of a round, and as many after them.
const MOST_RESTARTS: usize = 6;
/// The copies have done their work when they have done none for this long, and for a few of their
/// rests.
const QUIET: Duration = Duration::from_secs(5);

enum Stage {
    LineUp,
    Prelude(Current),
    SleepingRival(Current),
    Approach(Current),
    Fault(Current, Played, Faults),
    Probe(Current, Played, Faults, Box<Probe>),
    /// The copies do the rest of their work, since `--verify` may ask for all of it.
    Finish,
    /// Each worker ends its job.
    Close,
    Over(End),
}

pub struct InRounds<'p> {
    settings: &'p Settings,
    plan: &'p Rounds,
    pub record: RoundsRecord,
    state: State,
    pub waits: Waits,
    /// When each process that stands still goes on. It is zero while the process is still held.
    resumes: VecMap<usize, SimTime>,
}

struct State {
    stage: Stage,
    /// When the run began, and when the stage did.
    began: Option<SimTime>,
    since: SimTime,
    /// The places of the rounds that are still to come, each with its tries so far.
    due: VecMap<usize, usize>,
    /// How often each copy has failed since the round began, or since its faults ended.
    failures: VecMap<usize, usize>,
    /// When the load has last given the workers something to do.
    fed: SimTime,
    /// No round begins before this time, as when a master that has died has to catch up.
    settled: SimTime,
    /// The key is the place of a round.
    aims: VecMap<usize, Aim>,
    /// For the workers that are still refused after the last round.
    rests: Rests,
    /// Whether a round has got another kind of job than it has asked for.
    paths_vary: bool,
    /// So many jobs come before the next round.
    jobs_to_pass: usize,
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
            failures: VecMap::new(),
            fed: SimTime::ZERO,
            settled: SimTime::ZERO,
            aims: VecMap::new(),
            rests: Rests::default(),
            paths_vary: false,
            jobs_to_pass: 0,
        };
        Self {
            settings,
            plan,
            record: RoundsRecord { refuses_repeats: plan.refuses_repeats, ..Default::default() },
            state,
            waits: Waits::default(),
            resumes: VecMap::new(),
        }
    }

    pub fn turn(&mut self, view: &View<'_>, commands: &mut Commands) {
        let Self { settings, plan, ref mut record, .. } = *self;
        let now = view.now;
        record.jobs.follow(view.traffic, &plan.workload, now);
        for copy in (0..view.processes.len()).filter(|it| view.processes[*it] != Process::Runs) {
            record.jobs.end(copy);
        }
        let next = Vec::from_iter(view.unsent.iter().map(|unsent| {
            let NextStep { step, begins_job } = record.jobs.next_step(
                unsent.copy,
                &unsent.request,
                &unsent.server,
                view.traffic,
                &plan.workload,
                unsent.since,
            );
            Next { unsent, step, begins_job }
        }));
        // The runner may hear of a stall only after the next turn.
        let stall = self.waits.stall.take().filter(|(_, until)| *until > now);
        let waits = Waits { stall, ..Waits::default() };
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
        // A job that begins while the last round ends could overwrite the raise again.
        if turn.have_sent_enough() {
            turn.hold_new_jobs();
        }
        assert!(
            turn.waits.copies.iter().all(|it| *it < view.processes.len()),
            "only a copy stands still"
        );
        // A process goes on when its request has had the time for an answer.
        // It has not begun to wait before that.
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

    pub fn is_in_outage(&self) -> bool {
        matches!(&self.state.stage, Stage::Fault(it, ..) | Stage::Probe(it, ..) if self.plan.list[it.entry].is_outage())
    }

    pub const fn end(&self) -> Option<End> {
        if let Stage::Over(end) = self.state.stage { Some(end) } else { None }
    }

    /// A copy has ended with an error. Returns when it starts again, as it would under systemd.
    /// A fault may be what makes each start fail, so no copy is given up while one lasts.
    pub fn restart(&mut self, copy: usize, now: SimTime) -> Option<SimTime> {
        let failures = self.state.failures.entry(copy).or_default();
        *failures += 1;
        (*failures <= MOST_RESTARTS || self.state.is_in_fault())
            .then_some(now + COPY_RESTARTS_AFTER)
    }

    /// Whether a copy is in a crash loop, and so has to wait for the end of the faults.
    pub fn defers_restart(&self, copy: usize) -> bool {
        self.state.is_in_fault()
            && self.state.failures.get(&copy).is_some_and(|it| *it > MOST_RESTARTS)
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
            self.began = Some(turn.now);
            self.since = turn.now;
        }
        match &self.stage {
            Stage::Approach(Current { holder: Some(_), .. }) => {}
            Stage::SleepingRival(it) if it.pair.requests.is_some() => {}
            Stage::Fault(current, played, _) => {
                let copies = [&current.pair.rivals[..], &[played.copy]].concat();
                turn.return_answers(Some(Kept { played, copies: &copies, is_probe: false }));
            }
            Stage::Probe(_, played, _, probe) => {
                turn.return_answers(Some(Kept { played, copies: &probe.pending, is_probe: true }))
            }
            _ => turn.return_answers(None),
        }
        // A new stage has its turn at once, since no request may slip through between two of them.
        loop {
            let before = std::mem::discriminant(&self.stage);
            let stall = turn.waits.stall.clone();
            self.stage = match std::mem::replace(&mut self.stage, Stage::LineUp) {
                Stage::LineUp => self.line_up(turn),
                Stage::Prelude(current) => self.prelude(current, turn),
                Stage::SleepingRival(current) => self.sleeping_rival(current, turn),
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
            self.since = turn.now;
            turn.waits = Waits { stall, next_turn: Some(turn.now + TICK), ..Waits::default() };
        }
        if matches!(self.stage, Stage::Over(_)) {
            turn.waits.requests.extend(turn.view.unsent.iter().map(|it| it.id));
        }
    }

    const fn is_in_fault(&self) -> bool {
        match &self.stage {
            Stage::Fault(..) => true,
            // An outage can begin before the job has come to its step.
            Stage::Prelude(it) | Stage::SleepingRival(it) | Stage::Approach(it) => {
                it.outage.is_some()
            }
            Stage::LineUp | Stage::Probe(..) | Stage::Finish | Stage::Close | Stage::Over(_) => {
                false
            }
        }
    }

    fn is_out_of_time(&self, turn: &Turn<'_>) -> bool {
        let longest =
            if turn.settings.limit_follows_lease { LONGEST_LEASE } else { turn.settings.limit };
        let is_fixed_and_over = !turn.settings.limit_follows_lease
            && self.began.is_some_and(|it| turn.now >= it + longest);
        // The bound on the load's clock only stops a load without an end. The 2 is a safety margin.
        is_fixed_and_over || turn.load_clock() > 2 * longest
    }

    /// The workers may get their jobs from the load.
    /// It goes on ever more slowly, so that one round does not use it up.
    fn feed(&mut self, turn: &mut Turn<'_>) {
        // The rests begin at half of the usual period. Later ones grow by a quarter each.
        // Both shares are rough choices.
        let rest = (self.fed.saturating_since(self.since) / 4)
            .max(turn.plan.workload.fleets[0].period / 2);
        let may_send = turn.view.proxy.is_some() && turn.commands.is_empty();
        if may_send && turn.is_past(self.fed + rest) && turn.serve_in_turn() {
            self.fed = turn.now;
        }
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
        let has_rival = !round.hits_copy_with(Act::Kill) && !turn.plan.is_control;
        if has_rival
            && turn.is_past(played.began + time_until_back(round, turn))
            && faults.follow_retry(round, &current.pair, &played, turn)
        {
            current.let_rival_begin(turn);
        }
        current.hold_rivals(round, turn);
        let is_holder_stopped =
            round.hits_waiter.is_some() && !turn.plan.is_control && current.stop_holder(turn);
        let are_faults_over = faults.turn(round, &current.pair, &mut played, turn);
        debug_assert!(
            !(has_rival && turn.is_at_work(&played) && holds_rival_back(&played, turn)),
            "no rival is held back from a fault until the end of the job that it has hit"
        );
        let is_worker_stopped = is_holder_stopped && !turn.fleet(round).is_service;
        if !are_faults_over || is_worker_stopped {
            return Stage::Fault(current, played, faults);
        }
        let is_last_round = self.due.len() == 1;
        if turn.plan.is_control && turn.fleet(round).is_service && is_last_round {
            // A sale or a login may end while a probe waits for a lease.
            played.healed = Some(turn.now + LEAST_STUCK);
        }
        self.failures.clear();
        let probe = Probe::new(round, &current.pair, &mut played, turn);
        debug!(at = %turn.now, copies = ?probe.pending, "the probe begins");
        Stage::Probe(current, played, faults, Box::new(probe))
    }

    /// Completes the record of a round with what its job has done since.
    /// It also passes requests of the load on if the round is one of workers.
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
        let may_share_item = |other: &&Played| {
            other.item == played.item || other.item.is_none() || played.item.is_none()
        };
        let is_broken_off =
            |other: &&Played| other.job.is_some_and(|it| jobs.all[it].work.is_none());
        let so_far = turn.record.played.iter().chain([&*played]);
        let broken = so_far.filter(may_share_item).filter(is_broken_off);
        let is_used_up = turn.work_left(round.kind, &played.item) <= broken.count();
        if played.ran_out.is_none() && (is_used_up || turn.have_others_used_up(round, &played.item))
        {
            played.ran_out = Some(turn.now);
        }
    }

    fn probe(
        &mut self,
        current: Current,
        mut played: Played,
        faults: Faults,
        mut probe: Box<Probe>,
        turn: &mut Turn<'_>,
    ) -> Stage {
        let round = &turn.plan.list[current.entry];
        self.follow_job(&mut played, turn);
        let is_enough = turn.have_sent_enough() && played.healed.is_some_and(|it| turn.is_past(it));
        let is_cut_short = is_enough || self.is_out_of_time(turn) || turn.view.memory > MOST_MEMORY;
        if !probe.turn(round, &mut played, turn) && !is_cut_short {
            return Stage::Probe(current, played, faults, probe);
        }
        faults.count_sleeper(&mut played, turn);
        faults.lasting.into_iter().for_each(|it| turn.commands.end(it));
        played.ended = turn.now;
        if round.kills_master() {
            self.settled = turn.now + time_to_settle(round, turn);
        }
        assert!(played.healed.is_some_and(|it| played.began <= it), "a probe follows its fault");
        assert!(
            turn.record.played.last().is_none_or(|it| it.ended <= played.began),
            "one round at a time"
        );
        let comes_again = self.aim_again(&current, &mut played, turn);
        let has_met = played.has_met(round, turn.jobs(), &turn.plan.workload);
        debug!(
            at = %turn.now,
            entry = current.entry,
            has_met,
            unserved = ?probe.pending,
            "the round is over"
        );
        let comes_again = self.needs_other_rival(&played, turn) || comes_again;
        let is_over = has_met || self.due[&current.entry] >= MOST_TRIES;
        if is_over && !comes_again || turn.plan.is_control {
            self.due.remove(&current.entry);
        }
        let still_hangs =
            round.row == NO_ANSWER && played.job.is_some_and(|it| !turn.jobs().all[it].is_over);
        // A probe that may repeat no request soon has none left. `--verify` still judges such a run.
        let can_ask = turn.plan.repeats_requests || !turn.fleet(round).is_service;
        let has_waited_in_vain =
            can_ask && !probe.pending.is_empty() && turn.now >= self.since + LEAST_STUCK;
        // Copies that have only run out of work leave their data in order.
        turn.record.is_broken_off = has_waited_in_vain
            && !played.may_lack_work(turn.jobs(), turn.kind(round), turn.fleet(round));
        turn.record.played.push(played);
        match has_waited_in_vain {
            true => Stage::Close,
            false if still_hangs => Stage::Finish,
            // A server that comes back can leave a lock behind.
            // That would keep the next rival out.
            false if has_met && round.keeps_server_down() => Stage::Finish,
            false => Stage::LineUp,
        }
    }

    /// Whether no job has done its work for this time and a few rests.
    fn is_quiet(&self, time: Duration, turn: &mut Turn<'_>) -> bool {
        let workload = &turn.plan.workload;
        let of_workers = workload.kinds.iter().filter(|it| !workload.fleets[it.fleet].is_service);
        let rests = of_workers.map(|it| workload.fleets[it.fleet].period + it.length);
        let rest = rests.max().unwrap_or_default();
        let last_work = turn.jobs().worked.last().and_then(|place| turn.jobs().all[*place].work);
        let quiet_since = last_work.map(|it| it.at).unwrap_or_default().max(self.since);
        // A worker with work left does some within one `rest`. The second is a safety margin.
        turn.is_past(quiet_since + time + 2 * rest)
    }
}

/// Whether a rival has waited since the fault for longer than it may take to order two requests.
fn holds_rival_back(played: &Played, turn: &Turn<'_>) -> bool {
    let longest = turn.plan.longest_stop + LAST_CALL;
    let mut held = turn.view.unsent.iter().filter(|it| turn.waits.requests.contains(&it.id));
    held.any(|it| it.copy != played.copy && turn.now > it.since.max(played.began) + longest)
}
