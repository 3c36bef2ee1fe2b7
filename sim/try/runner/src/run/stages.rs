//! Runs `--setup` before the copies and `--verify` after them, in the same world and on the same clock.
//!
//! So both commands have the servers of the copies, and nothing else. The history of the run ends before `--verify`.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use fencepost_check::parts::facts;
use fencepost_search::Phase;
use fencepost_try_logic::log::{End, Host, Log, Reads, Traffic, Verification};
use fencepost_try_logic::plan::Plan;
use fencepost_world::history::{Event, History, Record};
use fencepost_world::live::{Live, Outside};
use fencepost_world::{Run, SimTime, World};

use super::environment::own_servers;
use super::harness::{Harness, RunClock};
use super::hooks::{Hook, Logged, PATIENCE};
use super::needs::Application;
use super::servers::SETTLES;
use super::verified::keys_in;
use super::waiting::POLL_INTERVAL;
use crate::error::TrialError;
use crate::record::faults;
use crate::record::unsupported::unsupported;

/// The last requests of the setup have reached the servers and their replicas within this time.
const ARRIVAL: Duration = Duration::from_millis(10);

/// A `--verify` that takes this long may wait for the workers to empty their queue.
const WAITS: Duration = Duration::from_secs(1);

enum Stage {
    New,
    /// Each command has its deadline.
    Setup(Logged, SimTime),
    /// The copies start at this time.
    SetUp(SimTime),
    Work,
    Worked,
    /// The servers and the copies get ready for `--verify`, which starts at this time.
    Recovery(SimTime),
    Verify(Logged, SimTime),
    Over,
}

pub struct Stages<'t> {
    stage: Stage,
    setup: Option<Hook>,
    /// Tells the simulated servers that they have all data of the setup.
    is_set_up: Rc<Cell<bool>>,
    verify: Option<Hook>,
    application: Application<'t>,
    plan: &'t Plan,
    /// The run, once the world has gone on for `--verify`.
    run: Option<Run>,
    verification: Option<Verification>,
    /// The words that `--verify` has sent to the Redis or ZooKeeper of the run.
    verify_keys: BTreeSet<String>,
    harness: Harness<'t>,
}

impl<'t> Stages<'t> {
    pub fn new(
        harness: Harness<'t>,
        [setup, verify]: [Option<Hook>; 2],
        is_set_up: Rc<Cell<bool>>,
        application: Application<'t>,
        plan: &'t Plan,
    ) -> Self {
        Self {
            stage: Stage::New,
            setup,
            is_set_up,
            verify,
            application,
            plan,
            run: None,
            verification: None,
            verify_keys: BTreeSet::new(),
            harness,
        }
    }

    pub fn run(mut self, world: World) -> Result<Log, TrialError> {
        let whole = world.run_recorded(self.harness.copies.nodes[0], &mut self)?;
        let host = self.host();
        self.harness.recorder.observations.unsupported =
            unsupported(&whole.history, &self.application.settings.backend);
        // These keep the supervisor alive, which has to end with the harness.
        drop((self.stage, self.setup, self.verify));
        let (mut run, mut harness) = (self.run.unwrap_or(whole), self.harness);
        harness.links.guard.iter().try_for_each(|it| it.check())?;
        let lacked = harness.recorder.observations.unsupported.clone();
        let picked = self.application.check_release(lacked.as_ref())?;
        match harness.stop_work(&run, self.plan.keeps_copies) {
            // The missing command may be why a hook has failed, and the result names it.
            Err(TrialError::Command { .. }) if lacked.is_some() => {}
            result => result.map_err(|it| it.after(&host.closed_ports))?,
        }
        let now = run.history.end();
        harness.copies.processes.iter_mut().for_each(|copy| copy.kill(now));
        let is_load_cut_off = harness.load.as_ref().is_some_and(|it| it.ended.is_none());
        let real_changes = harness.real.as_mut().map(|it| it.changes.take());
        let Harness { mut scheduler, mut recorder, copies, progress, .. } = harness;
        faults::complete(&mut run, &progress.ends);
        let (began, end) =
            (progress.began.unwrap_or(now), progress.end.unwrap_or(End::Interrupted));
        let plan = scheduler.plan_so_far();
        let rounds = scheduler.take_rounds(now);
        let (made, unmade, span) = scheduler.finish(began, now, end);
        let (tracker, steps) = (recorder.lock.borrow(), recorder.steps);
        let last = tracker.snapshot(&run.history, &steps.real_server);
        let scenario = self.application.settings.scenario_of(
            &tracker.lock(),
            &last,
            &recorder.observations.shop,
        );
        let is_renewed = steps
            .all
            .iter()
            .any(|it| it.kind.is_renewal && it.kind.phase == Phase::Sent && !it.is_release);
        let has_lost = recorder.observations.shop.has_sold_twice
            || self.verification.as_ref().is_some_and(|it| !it.passed);
        // The report of a stuck lock shows the job that has left it.
        let is_stuck = made.last().is_some_and(|it| it.has_blocked() || it.aftermath.is_locked_out);
        // `--verify` may have passed on data that an outage has rolled back.
        let has_outage =
            self.verification.is_some() && made.iter().any(|it| it.attempt.hits_servers());
        if has_lost
            || is_stuck
            || has_outage
            || self.plan.series().is_none()
            || self.plan.is_saved()
        {
            let of_real = real_changes.as_ref().map(Option::as_deref);
            recorder.reader.follow(&run.history, &copies.nodes, of_real, now + ARRIVAL);
        }
        let mut read = recorder.reader.traffic;
        read.calls.extend(recorder.calls.all.into_iter().filter(|_| self.plan.rounds().is_none()));
        let waits = tracker.waits(recorder.protocol, &run.history);
        Ok(Log {
            traffic: Traffic { is_load_cut_off, ..read },
            plan,
            run,
            steps: steps.all,
            made,
            rounds,
            unmade,
            lock: tracker.record(
                last,
                facts(&scenario, is_renewed),
                scenario.judge_settings().locks,
                waits,
            ),
            observations: recorder.observations,
            copies: copies.processes.into_iter().map(|it| it.report()).collect(),
            verification: self.verification,
            span,
            host: Host { warnings: [Vec::from_iter(picked), host.warnings].concat(), ..host },
        })
    }

    fn host(&self) -> Host {
        let Application { settings, needs } = self.application;
        let shares_data = self.application.shares_data();
        let copy = self.harness.copies.processes.iter().min_by_key(|it| !it.has_failed());
        let variables = copy.map(|it| it.variables()).unwrap_or_default();
        let known =
            Host { variables, date: self.harness.progress.date, shares_data, ..Host::default() };
        let RunClock::Virtual(supervised) = &self.harness.clock else {
            if self.harness.links.guard.is_some() {
                return known;
            }
            let port = settings.usual_port().map(|port| {
                format!(
                    "In real time, port {port} is not the Redis of the run, and may be your own."
                )
            });
            let own = own_servers().into_iter().map(|variable| {
                format!("In real time, the run can reach your own server: it has `{variable}`.")
            });
            return Host { warnings: port.into_iter().chain(own).collect(), ..known };
        };
        if let Some(port) =
            settings.usual_port().filter(|it| supervised.supervisor().has_used_route(*it))
        {
            needs.get().usual_port = Some(port);
        }
        let sources = supervised.supervisor().sources();
        let [verify_keys, verify_words] =
            self.harness.databases.as_ref().map(|it| it.take_words()).unwrap_or_default();
        let has_written_files = supervised.supervisor().has_written_files();
        let has_changed_files = supervised.supervisor().has_changed_files();
        Host {
            has_written_files,
            has_changed_files,
            verifies_file: sources
                .is_some_and(|it| it.has_written_file || it.has_result && !it.has_peer),
            verifies_result: sources.is_some_and(|it| it.has_result),
            verify_words,
            verify_keys: &verify_keys | &self.verify_keys,
            verify_reads: sources
                .map(|it| Reads { server: it.has_peer, changed_file: it.has_changed_file }),
            closed_ports: supervised.refusals(settings),
            unrepeatable: supervised.unrepeatable(),
            ..known
        }
    }

    const fn option(&self) -> &'static str {
        match self.stage {
            Stage::New | Stage::Setup(..) | Stage::SetUp(_) => "setup",
            Stage::Work => "load",
            _ => "verify",
        }
    }

    /// Goes on to the next stage if this one is over.
    fn advance(&mut self, world: &mut Live<'_>) -> Result<(), TrialError> {
        let (harness, now) = (&mut self.harness, world.now());
        if matches!(self.stage, Stage::Verify(..))
            && !self.plan.keeps_copies
            && harness.take_missed_copy()
        {
            self.application.needs.get().keep_copies();
            return Err(no_copy());
        }
        let is_due = match &mut self.stage {
            Stage::New | Stage::Worked => true,
            Stage::Setup(process, until) | Stage::Verify(process, until) => {
                process.poll().is_some() || now >= *until
            }
            Stage::Recovery(at) if self.plan.keeps_copies && harness.has_deaf_copy() => {
                *at = (*at).max(now + SETTLES);
                if self.run.as_ref().is_some_and(|it| now > it.history.end() + PATIENCE) {
                    return Err(no_copy());
                }
                false
            }
            Stage::SetUp(at) | Stage::Recovery(at) => now >= *at,
            Stage::Work | Stage::Over => false,
        };
        if !is_due || harness.is_broken_off() {
            return Ok(());
        }
        harness.progress.opened.get_or_insert(now);
        self.stage =
            match (std::mem::replace(&mut self.stage, Stage::Over), &self.setup, &self.verify) {
                (Stage::New, Some(hook), _) => {
                    Stage::Setup(harness.start_hook(hook)?, now + PATIENCE)
                }
                (Stage::Setup(process, _), ..) => {
                    match &harness.databases {
                        Some(servers) => servers.end_setup(process)?,
                        None => process.succeeded("setup")?,
                    }
                    Stage::SetUp(now + ARRIVAL)
                }
                (Stage::New | Stage::SetUp(_), ..) => {
                    self.is_set_up.set(true);
                    if let RunClock::Virtual(supervised) = &harness.clock {
                        supervised.supervisor().watch_writes();
                        if self.plan.reading.follows_files {
                            supervised.supervisor().follow_file_uses();
                        }
                    }
                    Stage::Work
                }
                (Stage::Worked, ..) => {
                    harness.stop_work(
                        self.run.insert(world.run_so_far(self.plan.seed)),
                        self.plan.keeps_copies,
                    )?;
                    world.heal();
                    if self.plan.keeps_copies {
                        harness.revive_copies();
                        Stage::Recovery(now + harness.scheduler.bounds.recovery.max(SETTLES))
                    } else {
                        harness.disconnect_copies()?;
                        Stage::Recovery(now + harness.scheduler.bounds.recovery)
                    }
                }
                (Stage::Recovery(_), _, Some(hook)) => {
                    if let RunClock::Virtual(supervised) = &harness.clock {
                        supervised.supervisor().watch_sources();
                        harness.databases.iter().for_each(|it| it.watch_verify());
                    }
                    Stage::Verify(harness.start_hook(hook)?, now + PATIENCE)
                }
                (Stage::Verify(process, until), ..) => {
                    harness.databases.iter().try_for_each(|it| it.check_logins())?;
                    let verification = process.verification();
                    let has_waited_in_vain = now + PATIENCE >= until + WAITS
                        && !verification.as_ref().is_ok_and(|it| it.passed);
                    if has_waited_in_vain
                        && !self.plan.keeps_copies
                        && !self.application.settings.workers.is_empty()
                    {
                        self.application.needs.get().keep_copies();
                    }
                    self.verification = Some(verification?);
                    Stage::Over
                }
                _ => Stage::Over,
            };
        Ok(())
    }
}

fn no_copy() -> TrialError {
    let problem = "asks the copies, and one does not listen after the run".to_owned();
    TrialError::Command { option: "verify", problem }
}

impl Outside for Stages<'_> {
    fn wait(&mut self, next: Option<SimTime>) -> Option<SimTime> {
        match self.stage {
            _ if self.harness.is_broken_off() => None,
            Stage::Over => None,
            Stage::Work if self.harness.progress.end.is_some() && self.verify.is_some() => {
                self.stage = Stage::Worked;
                // The world takes an earlier time for its own.
                Some(SimTime::ZERO)
            }
            Stage::New | Stage::Work => self.harness.wait(next),
            _ => {
                let status = format!("the command of `--{}` runs", self.option());
                (self.harness.on_progress)(&status);
                self.harness.answer_for_shop();
                let left = next.map(|it| it.saturating_since(self.harness.clock.now()));
                self.harness.exchange(left.unwrap_or(POLL_INTERVAL).min(POLL_INTERVAL))
            }
        }
    }

    fn hear(&mut self, history: &History, records: &[Record]) {
        match self.run {
            None => self.harness.hear(history, records),
            Some(_) => self.harness.hear_servers(history, records),
        }
        for record in records
            .iter()
            .filter(|it| self.run.is_some() && Some(it.node) == self.harness.copies.hooks_node)
        {
            let Event::Sent(id) = record.event else { continue };
            self.verify_keys.extend(keys_in(&history.message(id).message));
        }
    }

    fn take_turn(&mut self, world: &mut Live<'_>) -> bool {
        let acted = self.advance(world).and_then(|()| match self.stage {
            Stage::Work => Ok(self.harness.take_turn(world)),
            Stage::Over => Ok(false),
            _ => self.harness.serve_hook(world),
        });
        acted.map_err(|error| self.harness.fail(error)).unwrap_or(false)
    }
}

impl Harness<'_> {
    const fn is_broken_off(&self) -> bool {
        matches!(self.progress.end, Some(End::Interrupted | End::Failed))
    }

    /// Ends the load, and the copies unless `--verify` needs them.
    fn stop_work(&mut self, run: &Run, keeps_copies: bool) -> Result<(), TrialError> {
        let (now, processes) = (run.history.end(), &mut self.copies.processes);
        for copy in 0..processes.len() {
            if self.recorder.lock.borrow().holds(copy) {
                self.recorder.end_computing(copy, &|it| processes[it].computed());
            }
        }
        if !keeps_copies {
            processes.iter_mut().for_each(|copy| copy.kill(now));
        }
        // A load may fail because of a fault.
        let failure = self
            .load
            .as_mut()
            .and_then(|it| it.finish().err())
            .filter(|_| run.faults.is_empty() && self.copies.proxy.is_none());
        self.progress.error.take().or(failure).map_or(Ok(()), Err)
    }

    fn start_hook(&mut self, hook: &Hook) -> Result<Logged, TrialError> {
        let started = hook.start()?;
        self.links.sockets.watch(started.process.terminal())?;
        Ok(started)
    }

    fn has_deaf_copy(&self) -> bool {
        matches!((&self.load, &self.clock), (Some(load), RunClock::Virtual(it)) if load.deaf_copy(it).is_some())
    }

    /// Whether a process has asked a service that has ended, since the last call.
    fn take_missed_copy(&self) -> bool {
        matches!((&self.load, &self.clock), (Some(_), RunClock::Virtual(it)) if it.supervisor().take_missed_listener())
    }

    /// A copy that has ended by itself stays so, because a new start would hide that.
    fn revive_copies(&mut self) {
        for copy in 0..self.copies.nodes.len() {
            match self.copies.processes[copy].runs() {
                true => self.copies.processes[copy].follow(Event::Resumed),
                false if self.copies.processes[copy].has_ended() && !self.copies.is_alive(copy) => {
                }
                false => self.start(copy),
            }
        }
    }

    fn disconnect_copies(&mut self) -> Result<(), TrialError> {
        // The load may have missed a copy during a fault.
        self.take_missed_copy();
        self.stepping.commands.clear();
        self.copies.nodes.iter().for_each(|node| self.links.gateway.borrow_mut().reset_all(*node));
        match (&mut self.databases, &mut self.clock) {
            (Some(servers), RunClock::Virtual(supervised)) => servers.leave_world(supervised),
            _ => Ok(()),
        }
    }

    /// Passes requests and answers on, and judges nothing. Returns whether a node has acted.
    fn serve_hook(&mut self, world: &mut Live<'_>) -> Result<bool, TrialError> {
        // A copy whose output nobody reads would stop.
        self.copies.processes.iter_mut().for_each(|copy| drop(copy.poll(world.now())));
        self.update_listeners(world);
        let mut senders = std::mem::take(&mut self.stepping.commands);
        senders.extend(self.links.gateway.borrow_mut().take_senders());
        for (node, ids) in &senders {
            world.speak_as(*node, |context| self.links.gateway.borrow_mut().forward(ids, context));
        }
        let requests = self.shop.http.requests(&mut |stream| self.links.sockets.watch(stream));
        let mut acted = !senders.is_empty() || !requests.is_empty();
        requests.into_iter().for_each(|http| self.send_to_store(http, world));
        if let Some(real) = &mut self.real {
            acted |= real.turn(&mut self.links.sockets, world).map_err(TrialError::Ended)?;
        }
        if let (Some(servers), RunClock::Virtual(supervised)) = (&mut self.databases, &self.clock) {
            acted |= servers.turn(true, supervised, world)?;
        }
        Ok(acted)
    }
}
