//! Injects the faults, one after the other. It follows events: a fault begins while a copy has the
//! lock, and ends when another copy has worked with the lock.

use std::collections::VecDeque;
use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups, Start};

use super::bounds::Expiry;
use super::clocks::{ClockFault, Clocks};
use super::injection::{
    COPY_RESTARTS_AFTER, Inconclusive, Injection, SERVER_RESTARTS_AFTER, Situation,
};
use super::moments::{Activity, Moments, Trigger};
use super::trouble::Trouble;
use super::{End, Settings, Time};
use crate::scenario::{Backend, FaultKind};
use crate::world::history::FaultId;
use crate::world::live::Live;
use crate::world::{Run, SimTime};

/// The extra latency of the fault `delay`.
const DELAY: Duration = Duration::from_secs(1);

/// The lag of the replicas. It is the longer of the two lags that `check` tries.
const LAG: Duration = Duration::from_secs(2);

/// The lag ends if it keeps the lock from all copies for this long: they may wait for a replica.
const LONGEST_LAG: Duration = Duration::from_secs(7);

/// A run repeats at most this many faults that came at the wrong moment.
const MOST_RETRIES: usize = 5;

/// The message that a late write names. No message of the world has this name, so the network holds
/// nothing: it could not let a message go on an event. The store holds the order.
pub const ORDER: &str = "order";

/// The nodes that faults can hit.
pub struct Targets {
    /// The nodes of the copies.
    pub copies: Vec<String>,
    /// The servers, with the Sentinels.
    pub servers: Vec<String>,
    /// The servers without the Sentinels.
    pub with_data: Vec<String>,
    pub failover_targets: Vec<String>,
    /// Whether a lock needs a majority of independent servers.
    is_majority: bool,
}

impl Targets {
    pub fn of(backend: &Backend, copies: &[String]) -> Self {
        Self {
            copies: copies.to_vec(),
            servers: [backend.server_names(), backend.watcher_names()].concat(),
            with_data: backend.server_names(),
            failover_targets: backend.failover_targets(),
            is_majority: backend.is_majority(),
        }
    }

    /// Returns the servers whose clocks decide when a lease ends. `home` has last granted the lock.
    pub fn clock_servers(&self, home: Option<&str>) -> Vec<String> {
        match home.filter(|_| !self.is_majority) {
            Some(home) => vec![home.to_owned()],
            None => self.with_data.clone(),
        }
    }
}

/// The delay between a master and its replicas before the master dies.
struct Lag {
    fault: FaultId,
    /// When the lock was last held, or not wanted.
    served: SimTime,
    is_over: bool,
}

/// The faults of one run.
pub struct FaultScheduler {
    pub targets: Targets,
    left: VecDeque<Trouble>,
    pub moments: Moments,
    current: Option<Injection>,
    /// The faults that are over, and whether each was repeated at a better moment.
    past: Vec<(Injection, bool)>,
    lag: Option<Lag>,
    /// The number of rounds that the fault `clock` has had.
    clock_rounds: usize,
    /// The faults of the current round of `clock` that end with it.
    wrong_clocks: Vec<FaultId>,
    /// The faults that had no length, and when the scheduler ended each.
    pub ends: Vec<(FaultId, SimTime)>,
    /// The end of the last fault.
    calm_since: SimTime,
}

impl FaultScheduler {
    pub fn new(targets: Targets, settings: &Settings, time: Time) -> Self {
        Self {
            targets,
            left: settings.troubles.iter().copied().collect(),
            moments: Moments::new(settings.seed, settings.verify.is_some()).in_time(time),
            current: None,
            past: Vec::new(),
            lag: None,
            clock_rounds: 0,
            wrong_clocks: Vec::new(),
            ends: Vec::new(),
            calm_since: SimTime::ZERO,
        }
    }

    /// Returns since when all faults are over. `None` if some are not.
    pub fn calm_since(&self) -> Option<SimTime> {
        (self.left.is_empty() && self.current.is_none()).then_some(self.calm_since)
    }

    /// Returns the troubles for which no moment came.
    pub fn never_began(&self) -> impl Iterator<Item = Trouble> {
        self.left.iter().copied()
    }

    pub const fn current(&self) -> Option<&Injection> {
        self.current.as_ref()
    }

    /// Returns the faults that have begun.
    pub fn injections(&self) -> impl Iterator<Item = &Injection> {
        self.past.iter().map(|(one, _)| one).chain(&self.current)
    }

    /// Returns the fault that waits for its moment.
    fn due(&self) -> Option<Trouble> {
        let next = self.left.front().copied().filter(|_| self.current.is_none())?;
        (next != Trouble::MasterDiesReplicaBehind || self.lag.is_some()).then_some(next)
    }

    /// Returns when a fault begins or ends if no event comes before.
    pub fn next_time(&self) -> Option<SimTime> {
        if let Some(current) = &self.current {
            return current.resumes_at();
        }
        Some(self.moments.next_time(self.due()?)?.0)
    }

    /// Begins or ends a fault, if it is time. Returns whether something has changed.
    pub fn turn(
        &mut self,
        activity: &[Activity],
        situation: &Situation<'_>,
        world: &mut Live<'_>,
    ) -> bool {
        let (due, now) = (self.due(), situation.now);
        let moment = self.moments.observe(activity, due, now);
        if activity.iter().any(|activity| matches!(activity, Activity::Acquired(_))) {
            let past = self.past.iter_mut().map(|(one, _)| one);
            past.chain(&mut self.current).for_each(|one| one.has_later_grant = true);
        }
        if let Some(current) = &mut self.current {
            current.observe(activity, situation);
            let is_over = current.is_over(situation, self.moments.usual_length());
            if is_over {
                self.end_current(world);
            }
            return is_over;
        }
        let Some((trouble, (copy, trigger))) = due.zip(moment) else {
            return self.follow_lag(activity, situation, world);
        };
        let clock_fault = (trouble == Trouble::Clock)
            .then(|| ClockFault::ALL[self.clock_rounds % ClockFault::ALL.len()]);
        let fault = match clock_fault {
            Some(clock_fault) => self.make_clock_wrong(clock_fault, copy, situation, world),
            None => self
                .fault(trouble, copy, trigger, situation.server)
                .and_then(|it| world.add_fault(&it).ok()),
        };
        let Some(fault) = fault else { return false };
        self.left.pop_front();
        self.moments.hit(copy);
        let resumes_after = self.moments.resumes_after(trouble, copy, trigger, now);
        self.current
            .insert(Injection::new(fault, trouble, copy, trigger, resumes_after, situation))
            .clock_fault = clock_fault;
        true
    }

    /// Begins a round of `clock`, and returns its first fault.
    fn make_clock_wrong(
        &mut self,
        clock_fault: ClockFault,
        copy: usize,
        situation: &Situation<'_>,
        world: &mut Live<'_>,
    ) -> Option<FaultId> {
        let copies = &self.targets.copies;
        let rival = situation.waiting.iter().copied().find(|other| *other != copy);
        let rival = &copies[rival.unwrap_or((copy + 1) % copies.len())];
        let servers = self.targets.clock_servers(situation.server);
        let mut first = None;
        for fault in
            clock_fault.faults(&Clocks { holder: &copies[copy], rival, servers }, situation.expiry)
        {
            let id = world.add_fault(&fault).ok()?;
            first.get_or_insert(id);
            self.wrong_clocks.extend(fault.length.map(|_| id));
        }
        first
    }

    fn end_current(&mut self, world: &mut Live<'_>) {
        let Some(mut injection) = self.current.take() else { return };
        let now = world.now();
        for fault in std::mem::take(&mut self.wrong_clocks) {
            world.end_fault(fault);
            self.ends.push((fault, now));
        }
        if !injection.trouble.kills_master() && injection.clock_fault.is_none() {
            world.end_fault(injection.fault);
            self.ends.extend(injection.trouble.ends_by_event().then_some((injection.fault, now)));
        }
        self.end_lag(world);
        self.lag = None;
        // A copy that uses the shop may not have read the stock when the time came.
        let is_wrong =
            injection.is_missed || injection.trigger == Trigger::Time && self.moments.uses_shop;
        let retries = self.past.iter().filter(|(_, is_repeated)| *is_repeated).count();
        let is_repeated = is_wrong && retries < MOST_RETRIES && !injection.trouble.kills_master();
        self.clock_rounds += usize::from(injection.clock_fault.is_some() && !is_repeated);
        let has_next_clock_fault = injection.clock_fault.is_some()
            && !self.clock_rounds.is_multiple_of(ClockFault::ALL.len());
        if is_repeated
            || has_next_clock_fault
            || self.moments.has_next_round(injection.trouble, injection.trigger)
        {
            self.left.push_front(injection.trouble);
        }
        (injection.ended, self.calm_since) = (Some(now), now);
        self.past.push((injection, is_repeated));
    }

    /// Lets the replicas fall behind at one grant, which shows the master, so that they lack the next.
    fn follow_lag(
        &mut self,
        activity: &[Activity],
        situation: &Situation<'_>,
        world: &mut Live<'_>,
    ) -> bool {
        if let Some(lag) = &mut self.lag {
            if situation.is_held || situation.waiting.is_empty() {
                lag.served = situation.now;
            }
            return situation.now.saturating_since(lag.served) >= LONGEST_LAG
                && self.end_lag(world);
        }
        let is_granted = activity.iter().any(|activity| matches!(activity, Activity::Acquired(_)));
        let is_next = self.left.front() == Some(&Trouble::MasterDiesReplicaBehind);
        let Some(master) = situation.server.filter(|_| is_granted && is_next) else { return false };
        let other = self.targets.with_data.iter().filter(|name| *name != master).cloned().collect();
        let action =
            Action::Delay { groups: Groups { one: vec![master.to_owned()], other }, by: LAG };
        let fault =
            world.add_fault(&Fault { start: Start::At(Duration::ZERO), length: None, action });
        self.lag = fault.ok().map(|fault| Lag { fault, served: situation.now, is_over: false });
        self.lag.is_some()
    }

    /// Returns whether there was a lag.
    fn end_lag(&mut self, world: &mut Live<'_>) -> bool {
        let Some(lag) = self.lag.as_mut().filter(|lag| !lag.is_over) else { return false };
        lag.is_over = true;
        world.end_fault(lag.fault);
        self.ends.push((lag.fault, world.now()));
        true
    }

    /// Returns the fault of a trouble that has only one.
    fn fault(
        &self,
        trouble: Trouble,
        copy: usize,
        trigger: Trigger,
        server: Option<&str>,
    ) -> Option<Fault> {
        let Targets { copies, servers, failover_targets, .. } = &self.targets;
        let node = copies[copy].clone();
        let groups = || Groups { one: vec![node.clone()], other: servers.clone() };
        let home = servers.iter().position(|name| Some(name.as_str()) == server).unwrap_or(0);
        let server = servers.get(home).cloned().unwrap_or_default();
        // The replicas of a cluster are dealt out to the masters in turn.
        let target = failover_targets.get(home % failover_targets.len().max(1)).cloned();
        let (action, length) = match trouble {
            Trouble::LateWrite if trigger == Trigger::Order => {
                let (to, message) = ("store".to_owned(), Some(ORDER.to_owned()));
                (Action::HoldMessage { from: node, to, message }, None)
            }
            Trouble::Pause | Trouble::LateWrite => (Action::Pause { node }, None),
            Trouble::Crash => (Action::Crash { node }, Some(COPY_RESTARTS_AFTER)),
            Trouble::Partition => (Action::Partition(groups()), None),
            Trouble::Delay => (Action::Delay { groups: groups(), by: DELAY }, None),
            Trouble::DropConnection => (Action::DropConnection(groups()), None),
            Trouble::Restart => (Action::Crash { node: server }, Some(SERVER_RESTARTS_AFTER)),
            Trouble::Failover => (Action::Failover { node: target.unwrap_or(server) }, None),
            Trouble::MasterDies | Trouble::MasterDiesReplicaBehind => {
                (Action::PowerLoss { node: server }, None)
            }
            Trouble::Clock => return None,
        };
        Some(Fault { start: Start::At(Duration::ZERO), length, action })
    }

    /// Completes the outcomes of the faults: the world does not know how long the scheduler let them
    /// last, nor that a real process has stopped or that the store has held an order.
    pub fn complete(&self, run: &mut Run) {
        for (outcome, id) in run.faults.iter_mut().zip((0..).map(FaultId)) {
            let Some(began) = outcome.began_at else { continue };
            outcome.fault.start = Start::At(Duration::from_millis(began.as_millis()));
            if let Some((_, ended)) = self.ends.iter().find(|(fault, _)| *fault == id) {
                let millis = ended.saturating_since(began).as_millis();
                let millis = u64::try_from(millis).unwrap_or(u64::MAX).max(1);
                let length = Duration::from_millis(millis);
                outcome.fault.length =
                    Some(outcome.fault.length.map_or(length, |most| most.min(length)));
            }
            if matches!(outcome.fault.action, Action::HoldMessage { message: Some(_), .. }) {
                (outcome.fired, outcome.hits) = (true, 1);
            }
            let kind = outcome.fault.kind();
            outcome.fired |= kind.is_of_processes()
                || matches!(kind, FaultKind::ClockJump | FaultKind::ClockDrift);
        }
    }

    /// Returns for how long the faults can have kept the lock from a copy that waits: each while it
    /// lasted, and at least for a lease, because its holder may not give the lock back.
    pub fn kept(&self, lease: Option<Duration>, now: SimTime) -> Duration {
        let each = self.injections().map(|one| one.length(now).max(lease.unwrap_or_default()));
        let lag = if self.injections().any(|one| one.trouble == Trouble::MasterDiesReplicaBehind) {
            LONGEST_LAG
        } else {
            Duration::ZERO
        };
        each.fold(lag, Duration::saturating_add)
    }

    /// Returns the faults that began and say little. `run` is complete.
    pub fn inconclusive(&self, run: &Run, end: End, expiry: Expiry) -> Vec<Inconclusive> {
        let now = run.history.end();
        let past = self.past.iter().filter(|(_, is_repeated)| !is_repeated).map(|(one, _)| one);
        let doubt = |one: &Injection| {
            let has_fired = run.faults.get(one.fault.0 as usize).is_some_and(|fault| fault.fired);
            let calm = now.saturating_since(one.ended.unwrap_or(now));
            one.doubt(end, calm, has_fired, expiry, now)
        };
        let mut doubts: Vec<Inconclusive> = past.chain(&self.current).filter_map(doubt).collect();
        // The rounds of a fault often have the same reason.
        doubts.dedup();
        doubts
    }

    /// Returns a line for each fault that has begun.
    pub fn describe(&self, run: &Run) -> Vec<String> {
        let line = |one: &Injection| {
            let action = &run.faults.get(one.fault.0 as usize)?.fault.action;
            Some(one.describe(action, &self.targets.copies[one.copy], run.history.end()))
        };
        self.injections().filter_map(line).collect()
    }
}
