//! Plays a list of rounds in as few runs as it can.
//!
//! Say that the list has 30 rounds, and the stock lasts for 20. The first run plays those, and the
//! second one the other ten. If a run fails, `confirm` looks for the round that has caused it.
//!
//! A round shows nothing unless its jobs have met and its probe has a result. If a whole run is not
//! enough for that, the round gets a doubt. It is dropped instead if its jobs meet only by chance.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use fencepost_search::Wait;
use fencepost_search::table::{ALL_LIMITS, EVERYDAY};
use fencepost_world::judge::{Level, ViolationKind};
use fencepost_world::words::count;

use super::backlog::Backlog;
use super::confirm::{Confirmed, confirm};
use super::list::{Wanted, is_rare, is_rare_part};
use super::outages::time_to_rival;
use super::{fit, masked, measure};
use crate::checkers::collision::Fencing;
use crate::checkers::{Doubt, Probed, Setback, VERIFY, doubt, probed, restarted, unreleased_lock};
use crate::lease::LONGEST_LEASE;
use crate::log::{End, Exposed, Log, Missed, Played};
use crate::plan::{Faults, Fleet, JobKind, Plan, Reading, Role, Round, Rounds, Workload};
use crate::settings::Servers;
use crate::strategy::results::{CaseResults, FaultResult};
use crate::strategy::runner::{Judged, RunError, Runner, run_unless_stopped};
use crate::time::{Time, size_in_words};

/// The search ends after so many runs in which no round has counted.
const MOST_IDLE_RUNS: usize = 3;

pub enum Survey<'r> {
    /// The traffic shows no jobs.
    NoJobs,
    /// The program fails if it does one job after the other.
    Failed(Box<Judged>),
    Ready(Box<Player<'r>>),
}

pub struct Player<'r> {
    runner: &'r dyn Runner,
    plan: Plan,
    /// The settings of each run.
    rounds: Rounds,
    /// Whether the jobs have all the work on the data.
    /// Otherwise the faults have to follow the holds too.
    pub sees_all: bool,
    /// Whether the copies take their locks on servers of `--on` that have no shards.
    pub can_make_outages: bool,
    /// The servers, with the lease that the program has shown.
    servers: Servers,
    /// The rounds whose job has lost its lock before its write, each with its [`time_to_rival`].
    unrivalled_rounds: Vec<(Round, Duration)>,
    /// The first warning of each kind about a round that has passed.
    warnings: [Option<String>; 3],
    /// See [`fit::unrivalled_job`] and [`Setback::doubt`].
    unrivalled: Option<Doubt>,
    new_counter: Option<Doubt>,
    /// The results by the name of their fault.
    pub by_case: Vec<CaseResults>,
    pub runs: u64,
}

impl<'r> Player<'r> {
    /// Finds the jobs of a program, and returns a player for their rounds if it can.
    /// `first` is a run of `plan` without faults.
    /// Most services need another one, in which the requests come one at a time.
    pub fn survey(
        runner: &'r dyn Runner,
        plan: &Plan,
        first: Option<&Log>,
        longest_stop: Duration,
    ) -> Result<Survey<'r>, RunError> {
        let settings = runner.settings();
        let hides_jobs = |log: &Log| {
            log.span.time == Time::Real || settings.has_load && log.traffic.calls.is_empty()
        };
        let lacks_rival = settings.copies_of_each < 2;
        if lacks_rival || first.is_some_and(hides_jobs) {
            return Ok(Survey::NoJobs);
        }
        let mut plan = Plan {
            reading: plan.reading.without_holds(),
            time: Some(Time::Virtual),
            is_for_rounds: true,
            ..plan.with(Faults::None)
        };
        let mut rounds = Rounds {
            longest_stop: longest_stop.min(EVERYDAY),
            repeats_requests: true,
            is_hasty: true,
            workload: Arc::new(measure::fleets(settings)),
            ..Rounds::default()
        };
        let extra_run = match first {
            Some(log) if !settings.has_load || fit::shows_each_job(settings, log) => None,
            _ => {
                runner.tell("watching the jobs without faults");
                let one_at_a_time = if settings.has_load {
                    plan.with(Faults::InRounds(rounds.clone()))
                } else {
                    plan.clone()
                };
                run_unless_stopped(runner, &one_at_a_time)?
            }
        };
        let log = match &extra_run {
            Some(run) if run.findings.has_failed => {
                return Ok(Survey::Failed(Box::new(run.clone())));
            }
            Some(run) => Some(&run.log),
            None => first.filter(|_| !runner.is_stopped()),
        };
        let Some(log) = log else { return Ok(Survey::NoJobs) };
        let workload = measure::workload(settings, log);
        trace(&workload);
        if workload.kinds.is_empty() || workload.kinds.iter().any(|it| it.steps.is_empty()) {
            return Ok(Survey::NoJobs);
        }
        let sees_all = log.shows_data()
            && fit::is_regular(log, &workload)
            && !first.is_some_and(|it| fit::works_in_background(settings, it));
        // The lines of a program with one lock still show two holders.
        let lacks_holds = !log.observations.lines.has_any || log.lock.keys.len() > 1;
        plan.reading = Reading {
            infers_holds: lacks_holds,
            infers_jobs: lacks_holds,
            ..log.plan.reading.without_holds()
        };
        let mut servers = settings.servers.clone();
        servers.facts.lease =
            log.lock.facts.lease.or(workload.shortest_ttl).map(|it| it.min(LONGEST_LEASE));
        let mut takes =
            log.traffic.exchanges.iter().filter(|it| workload.roles.of(&it.request) == Role::Take);
        let can_make_outages = servers.shards.all.len() == 1
            && takes.any(|it| servers.facts.servers.contains(&it.server));
        let unrivalled = fit::unrivalled_job(log, &workload);
        rounds.workload = Arc::new(workload);
        Ok(Survey::Ready(Box::new(Self {
            runner,
            plan,
            rounds,
            sees_all,
            can_make_outages,
            servers,
            unrivalled_rounds: Vec::new(),
            warnings: Default::default(),
            unrivalled,
            new_counter: None,
            by_case: Vec::new(),
            runs: u64::from(extra_run.is_some()),
        })))
    }

    /// Returns why no round can take place, if none can.
    pub fn obstacle(&self) -> Option<Doubt> {
        self.rounds.workload.kinds.iter().all(|it| it.rivals.is_empty()).then(|| {
            doubt(
                "No two copies got a request for the same data.",
                "Let the load order the same item from several copies at the same time.",
            )
        })
    }

    /// Whether a stored function may find its last piece without a sign in the traffic.
    pub fn has_hidden_work(&self) -> bool {
        let real = &self.runner.settings().servers.real;
        let is_hidden = |kind: &&JobKind| {
            kind.sold_out.is_empty() && kind.steps.iter().all(|it| it.role != Role::Take)
        };
        let mut steps =
            self.rounds.workload.kinds.iter().filter(is_hidden).flat_map(|it| &it.steps);
        steps.any(|it| {
            let commits_own_write = it.role == Role::Write && it.commits;
            let may_be_stored_function = it.is_opaque && real.contains(&it.server);
            commits_own_write && may_be_stored_function
        })
    }

    /// Whether the rounds meet an outage at each of its stages.
    pub fn follows_outages(&self) -> bool {
        self.can_make_outages && self.rounds.workload.fleets.iter().all(Fleet::can_follow_outage)
    }

    pub fn warnings(&self) -> Vec<String> {
        self.warnings.iter().flatten().cloned().collect()
    }

    /// Returns why the rounds make no pass, although each of them was judged.
    pub fn provisos(&self) -> Vec<Doubt> {
        self.unrivalled.iter().chain(&self.new_counter).cloned().collect()
    }

    /// Plays the rounds again whose rivals came too late, for each outage that had no rival in time.
    /// Their jobs now wait for that rival. Such runs can only give evidence for a pass.
    pub fn await_rivals(&mut self) -> Result<(), RunError> {
        if self.results().any(|it| it.has_failed) {
            return Ok(());
        }
        let mut left = std::mem::take(&mut self.unrivalled_rounds);
        while let Some(name) = left.first().map(|(round, _)| round.row.name) {
            let (list, times): (Vec<_>, Vec<_>) =
                left.extract_if(.., |(round, _)| round.row.name == name).unzip();
            if !self.case_of(&list[0]).lost_lock.has_rival {
                self.play_with_long_wait(list, times.into_iter().max().unwrap_or_default())?;
            }
        }
        Ok(())
    }

    /// Plays rounds of one outage whose rivals came after at most `latest`.
    /// They are evidence only if the program survives each of them.
    fn play_with_long_wait(&mut self, list: Vec<Round>, latest: Duration) -> Result<(), RunError> {
        let first = list[0].clone();
        let length =
            self.rounds.workload.kinds.iter().map(|it| it.length).max().unwrap_or_default();
        let longest_stop = (2 * latest + length + EVERYDAY).min(LONGEST_LEASE);
        let mut rounds =
            Rounds { list, longest_stop, repeats_requests: false, ..self.rounds.clone() };
        let mut fencing = Vec::new();
        while !rounds.list.is_empty() {
            let Some(Judged { log, findings }) = self.run(rounds.clone())? else { return Ok(()) };
            self.runs += 1;
            let has_wrong_data = log.verification.as_ref().is_some_and(|it| !it.passed);
            let played = &log.rounds.played;
            if findings.has_failed || has_wrong_data || played.is_empty() {
                return Ok(());
            }
            let rollback = &mut self.case_of(&first).rollback;
            *rollback = rollback.take().or(findings.rollback);
            let has_met = |it: &&Played| time_to_rival(it, &log, &rounds) == Some(Duration::ZERO);
            let settings = self.runner.settings();
            fencing.extend(played.iter().filter(has_met).map(|it| Fencing::of(it, settings, &log)));
            let mut places = 0..;
            rounds.list.retain(|_| {
                places.next().is_some_and(|place| played.iter().all(|it| it.entry != place))
            });
        }
        if !fencing.is_empty() {
            self.case_of(&first).lost_lock.met_rival_after(longest_stop);
            self.add_fencing(&first, fencing.into_iter().sum());
        }
        Ok(())
    }

    /// Notes whether the job of a round has lost its lock, and whether a rival has worked inside it.
    fn note_lost_lock(&mut self, round: &Round, time_to_rival: Duration) {
        // An overlap early in a long job does not show what one at its write would do.
        let is_at_write = round.step == self.rounds.workload.kinds[round.kind].middle().id;
        let exposed = match time_to_rival {
            Duration::ZERO if is_at_write => Exposed::BesideRival,
            Duration::ZERO => Exposed::No,
            _ => Exposed::Alone,
        };
        self.case_of(round).lost_lock.note(round.row.in_words, exposed);
        let is_new = self.unrivalled_rounds.iter().all(|(known, _)| known != round);
        if exposed == Exposed::Alone && is_at_write && is_new {
            self.unrivalled_rounds.push((round.clone(), time_to_rival));
        }
    }

    pub fn results(&self) -> impl Iterator<Item = &FaultResult> {
        self.by_case.iter().flat_map(|it| &it.results)
    }

    /// Returns the run of a saved plan. `None` if the program no longer has its steps.
    pub fn replay(&mut self, saved: &Rounds) -> Result<Option<Judged>, RunError> {
        let workload = self.rounds.workload.clone();
        self.rounds.keeps_schedule = saved.keeps_schedule;
        self.runs += 1;
        let has_step = |round: &Round| {
            workload.kinds.get(round.kind).is_some_and(|it| it.place_of(&round.step).is_some())
        };
        if !saved.list.iter().all(has_step) {
            return Ok(None);
        }
        self.run(Rounds { workload, ..saved.clone() })
    }

    fn run(&self, rounds: Rounds) -> Result<Option<Judged>, RunError> {
        run_unless_stopped(self.runner, &self.plan.with(Faults::InRounds(rounds)))
    }

    /// Plays the rounds for these faults, until the program gets stuck or loses data.
    pub fn play(&mut self, wanted: &Wanted) -> Result<(), RunError> {
        let all = wanted.rounds(&self.rounds.workload, &self.servers);
        let total = all.len();
        let mut backlog = Backlog::new(all);
        let runs_before = self.runs;
        let mut idle_runs = 0;
        // The rank of the worst confirmed failure. Each failed run is above this first value.
        let mut worst = (false, Level::LosesData);
        while !backlog.left.is_empty() && idle_runs < MOST_IDLE_RUNS {
            self.tell(total, backlog.left.len(), self.runs - runs_before);
            let rounds = Rounds { list: backlog.next_run(), ..self.rounds.clone() };
            let Some(run) = self.run(rounds.clone())? else { break };
            self.runs += 1;
            let has_learnt = run.log.rounds.refuses_repeats && !rounds.refuses_repeats;
            self.rounds.refuses_repeats |= has_learnt;
            let shorter = match self.with_data_judged(&run, &rounds)? {
                None => self.masked_loss(&run, &rounds)?,
                shorter => shorter,
            };
            let failed = match &shorter {
                Some(shorter) if shorter.findings.rank() > run.findings.rank() => shorter,
                _ => &run,
            };
            if failed.findings.rank() > worst {
                let (_, level) = failed.findings.rank();
                self.runner.announce(&format!("a run has failed ({level}); looking for its round"));
                match confirm(self.runner, failed, failed.log.plan.rounds().unwrap_or(&rounds))? {
                    Confirmed::ByHolding => {
                        self.rounds.keeps_schedule = true;
                        continue;
                    }
                    Confirmed::Failure(smallest) => {
                        worst = smallest.findings.rank();
                        self.add_failure(*smallest, &backlog.left[0]);
                    }
                    Confirmed::OnlyByRepeats | Confirmed::ByItself => {}
                }
            }
            let run = Arc::new(run);
            let mut done = self.keep_results(&run, &rounds);
            let (has_failed, worst_level) = worst;
            if has_failed && worst_level >= Level::GetsStuck {
                break;
            }
            if done.is_empty() && !has_learnt {
                let entry = run.log.rounds.played.first().map_or(0, |it| it.entry);
                done = self.give_up(entry, &run.log, &rounds);
                if run.log.rounds.played.is_empty() {
                    backlog.retry_alone(&done, &rounds);
                }
                idle_runs += usize::from(self.results().any(|it| it.doubt.is_some()));
            }
            if backlog.has_suspect {
                // It has passed alone.
                // So the lease is long, or the earlier rounds have added up to its failure.
                self.rounds.is_hasty = false;
            }
            backlog.advance(done, &run.log, &rounds);
        }
        Ok(())
    }

    /// If `--verify` has failed after a run that was broken off, it returns the run without its
    /// last round.
    fn with_data_judged(
        &mut self,
        Judged { log, .. }: &Judged,
        rounds: &Rounds,
    ) -> Result<Option<Judged>, RunError> {
        let earlier = log.rounds.played.len().saturating_sub(1);
        let has_verify_failed = log.verification.as_ref().is_some_and(|it| !it.passed);
        if !log.rounds.is_broken_off || earlier == 0 || !has_verify_failed {
            return Ok(None);
        }
        self.runs += 1;
        self.run(Rounds { most: Some(earlier), ..rounds.clone() })
    }

    /// If `--verify` has passed, it returns a run with fewer of these rounds in which it fails.
    fn masked_loss(&mut self, run: &Judged, rounds: &Rounds) -> Result<Option<Judged>, RunError> {
        if !run.log.verification.as_ref().is_some_and(|it| it.passed) {
            return Ok(None);
        }
        for early in masked::early_ends(&run.log, rounds) {
            let Some(found) = self.with_wrong_data(early.rounds)? else { continue };
            self.runs += 1;
            let verification = self.run(early.control)?.and_then(|it| it.log.verification);
            if verification.is_some_and(|it| it.passed) {
                return Ok(Some(found));
            }
        }
        for shorter in masked::shorter_runs(&run.log, rounds) {
            if let Some(found) = self.with_wrong_data(shorter)? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    /// Returns the run of these rounds if `--verify` fails after it.
    fn with_wrong_data(&mut self, rounds: Rounds) -> Result<Option<Judged>, RunError> {
        self.runs += 1;
        Ok(self.run(rounds)?.filter(|it| it.findings.verdict.first(VERIFY).is_some()))
    }

    fn tell(&self, total: usize, left: usize, runs: u64) {
        let done = total.saturating_sub(left);
        let runs_left = (left as u64 * runs).div_ceil(done.max(1) as u64);
        let time = self.runner.last_run_took().map(|it| {
            format!(
                ", about {}",
                size_in_words(Duration::from_secs(it.as_secs().max(1) * runs_left))
            )
        });
        let more = if self.runner.settings().has_load {
            "a larger load"
        } else {
            "more work for the copies"
        };
        let advice = if runs_left > 1 { "would shorten that" } else { "would save little" };
        self.runner.tell(&match runs {
            0 => format!("0 of {total} rounds"),
            _ => format!(
                "{done} of {total} rounds; the rest takes {}{}; {more} {advice}",
                count(runs_left, "run", "runs"),
                time.unwrap_or_default()
            ),
        });
    }

    /// Keeps the rounds that count. Returns the places of those that need no further run.
    fn keep_results(&mut self, run: &Arc<Judged>, rounds: &Rounds) -> BTreeSet<usize> {
        let settings = self.runner.settings();
        let log = &run.log;
        let violations = &run.findings.verdict.violations;
        let has_outage = rounds.list.iter().any(Round::is_outage);
        let setbacks = if has_outage { Setback::all(log) } else { Vec::new() };
        let mut done = BTreeSet::new();
        for (place, played) in log.rounds.played.iter().enumerate() {
            let round = &rounds.list[played.entry];
            let during = violations
                .iter()
                .filter(|it| (played.first_fault_at()..=played.ended).contains(&it.at));
            let accepted =
                BTreeSet::from_iter(during.map(|it| it.kind).filter(|it| settings.accepts(*it)));
            let is_judged = match probed(settings, log, rounds, played) {
                Probed::Recovered => true,
                Probed::Stuck(..) => settings.accepts(ViolationKind::StuckLock),
                Probed::Unknown => false,
            };
            let time = time_to_rival(played, log, rounds);
            if let Some(time) = time.filter(|_| !run.findings.has_failed) {
                self.note_lost_lock(round, time);
            }
            if round.is_outage() {
                let rollback = &mut self.case_of(round).rollback;
                *rollback = rollback.take().or_else(|| run.findings.rollback.clone());
            }
            let setback = setbacks.iter().find(|it| round.is_outage() && it.is_in(played));
            // Earlier rounds change which job gets the last piece of a shared stock, whether the job
            // finds any, and whether a counter that begins anew repeats the job's token.
            let needs_fresh_data = round.is_for_shared_piece()
                || played.may_have_been_sold_out(round, &log.rounds.jobs)
                || time == Some(Duration::ZERO) && setback.is_some_and(Setback::is_lower);
            let counts = is_judged
                && (place == 0 || !needs_fresh_data)
                && played.has_met(round, &log.rounds.jobs, &rounds.workload);
            if counts && done.insert(played.entry) {
                self.new_counter = self.new_counter.take().or_else(|| setback?.doubt());
                let new = [
                    unreleased_lock(played, log, rounds),
                    setback.filter(|it| it.doubt().is_none()).map(Setback::sentence),
                    restarted(log),
                ];
                for (first, new) in self.warnings.iter_mut().zip(new) {
                    *first = first.take().or(new);
                }
                // A report may show this run for its accepted violations.
                let has_only_accepted = !accepted.is_empty() && !run.findings.has_failed;
                let result = FaultResult {
                    kinds: accepted,
                    fencing: Fencing::of(played, settings, log),
                    run: has_only_accepted.then(|| run.clone()),
                    ..harmless_result(round, Some(played))
                };
                self.add(round, result);
            } else if time == Some(Duration::ZERO) && done.contains(&played.entry) {
                self.add_fencing(round, Fencing::of(played, settings, log));
            }
        }
        for &(entry, why) in &log.rounds.missed {
            if why == Missed::NoStep && is_optional(&rounds.list[entry], &rounds.workload) {
                done.insert(entry);
            }
        }
        done
    }

    /// A round has not counted although it had all the work of a run.
    /// It gets a doubt, unless its jobs meet only by chance.
    /// Returns its place, and those of the rounds that need the same jobs.
    fn give_up(&mut self, entry: usize, log: &Log, rounds: &Rounds) -> BTreeSet<usize> {
        let round = &rounds.list[entry];
        if round.is_early {
            return BTreeSet::from([entry]);
        }
        let played = log.rounds.played.iter().rfind(|it| it.entry == entry);
        let has_met =
            played.is_some_and(|it| it.has_met(round, &log.rounds.jobs, &rounds.workload));
        let lacks_master = played.is_some_and(|it| it.lacks_new_master);
        let next_step = match lacks_master {
            true => {
                "Check that the settings of the servers allow a failover, or try another `--seed`."
            }
            false => self.advice_for_more_work(log),
        };
        let cause = match played.and_then(|it| log.sentence_of_round(it)) {
            Some(_) if lacks_master => {
                format!("The servers got no new master after {}.", round.row.in_words)
            }
            Some(fault) if played.is_some_and(|it| lacks_fresh_request(it, log)) => format!(
                "{fault} The copies then refused a repeated request, and the load had no fresh one for that data."
            ),
            Some(fault) if has_met => {
                format!("{fault} The work ended before it showed whether the copies get over that.")
            }
            Some(fault) => format!("{fault} No other copy came for the same data meanwhile."),
            None => {
                format!("No two jobs on the same data came to `{}` together.", round.step.request)
            }
        };
        let has_other_rival = round.rival > 0;
        // Such jobs have come only by chance, or never at the same time.
        let is_seldom =
            is_rare(round.kind, &rounds.workload) || is_rare_part(round.kind, &rounds.workload);
        let is_extra = (has_other_rival || round.endpoint.is_some() || is_seldom) && !has_met;
        if !is_extra {
            self.add(
                round,
                FaultResult {
                    doubt: Some(doubt(cause, next_step)),
                    ..harmless_result(round, played)
                },
            );
        }
        let is_alike = |it: &Round| {
            (it.kind, it.rival, it.is_last_piece) == (round.kind, round.rival, round.is_last_piece)
                && it.endpoint == round.endpoint
        };
        let lacks_jobs = is_extra || played.is_none();
        (0..rounds.list.len())
            .filter(|place| *place == entry || lacks_jobs && is_alike(&rounds.list[*place]))
            .collect()
    }

    fn advice_for_more_work(&self, log: &Log) -> &'static str {
        match self.runner.settings().has_load {
            _ if log.span.end == End::Limit => "Raise `--limit`.",
            _ if log.span.end == End::Full => "Let a copy that waits ask less often under test.",
            true => {
                "Let the load order the same item from several copies at the same time, \
                 and go on after an error."
            }
            false => {
                "Give the copies more work on the same items, and let them go on after an error."
            }
        }
    }

    /// `first` stands for the round if the run has failed before any.
    fn add_failure(&mut self, run: Judged, first: &Round) {
        let played = run.log.rounds.played.last();
        let round = played
            .zip(run.log.plan.rounds())
            .map_or(first, |(it, rounds)| &rounds.list[it.entry])
            .clone();
        let failure = FaultResult {
            size: played.map_or(round.size, |it| it.size),
            kinds: run.findings.verdict.kinds(),
            has_failed: true,
            detail: run.findings.verdict.violations.last().map(|it| it.detail.clone()),
            plan: Some(Arc::new(run.log.saved_plan())),
            ..harmless_result(&round, played)
        };
        let run = Arc::new(run);
        // Otherwise the search keeps only the failures of the probes.
        if self.sees_all || failure.level() >= Level::GetsStuck {
            self.runner.confirmed(&run);
        }
        self.add(&round, FaultResult { run: Some(run), ..failure });
    }

    fn add(&mut self, round: &Round, result: FaultResult) {
        self.case_of(round).results.push(result);
    }

    /// Adds what a further try of a round has shown.
    fn add_fencing(&mut self, round: &Round, fencing: Fencing) {
        if let Some(result) = self.case_of(round).results.last_mut() {
            result.fencing = [result.fencing.clone(), fencing].into_iter().sum();
        }
    }

    fn case_of(&mut self, round: &Round) -> &mut CaseResults {
        let name = if round.is_sum() { ALL_LIMITS.name } else { round.row.name };
        CaseResults::named(&mut self.by_case, name)
    }
}

fn lacks_fresh_request(played: &Played, log: &Log) -> bool {
    played.probed.iter().any(|it| log.rounds.has_refused_only_repeat(*it, played, &log.traffic))
}

fn trace(workload: &Workload) {
    tracing::debug!(fleets = ?workload.fleets, "the run without faults has shown the jobs");
    for kind in &workload.kinds {
        let steps = kind.steps.iter().map(|it| format!("{} ({:?})", it.id.request, it.role));
        tracing::debug!(
            steps = Vec::from_iter(steps).join(", "),
            jobs = kind.count(),
            items = kind.done.len(),
            sold_out = kind.sold_out.len(),
            kind.is_finite,
            rivals = ?kind.rivals,
            "a kind of job"
        );
    }
}

/// Whether a job may lack the step of a round. Some come only with a rival, or with a cold cache.
fn is_optional(round: &Round, workload: &Workload) -> bool {
    let kind = &workload.kinds[round.kind];
    let step = kind.place_of(&round.step).map(|it| &kind.steps[it]);
    round.hits_waiter.is_some() || step.is_some_and(|it| it.is_optional || it.role < Role::Write)
}

/// Returns the result of a round that has done no harm.
fn harmless_result(round: &Round, played: Option<&Played>) -> FaultResult {
    let request = played.map_or(&round.step.request, |it| &it.request);
    FaultResult {
        attempt: round.attempt(request),
        size: round.size,
        kinds: BTreeSet::new(),
        has_failed: false,
        sentence: played
            .map(|it| round.sentence(it.copy + 1, it.size, request))
            .unwrap_or_default(),
        detail: None,
        blocked: Wait::default(),
        doubt: None,
        lacked_rival: false,
        fencing: Fencing::default(),
        plan: None,
        run: None,
    }
}
