//! One attempt while it lasts: from its first fault until the copies work as before.

mod luck;

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_faults::{Action, Fault, Groups, Start};
use fencepost_models::machine::ConnectionId;
use fencepost_product::{Act, Need, Row, Then};
use fencepost_search::table::{CUT, EVERYDAY, PAUSE, SERVER_AHEAD};
use fencepost_search::{INSTANT, Phase, Placed, Scene, State, Sum, fault, is_of_clock};

pub use self::luck::Luck;
use super::attempt::{Arrival, Attempt, STALL, Until};
use super::cases::SLOWER_WAY;
use super::habits::Habits;
use super::writes::Orders;
use crate::trial::beliefs::Beliefs;
use crate::trial::bounds::{LONGEST_LEASE, RECOVERY};
use crate::trial::clocks::OPEN;
use crate::trial::injection::COPY_RESTARTS_AFTER;
use crate::trial::moments::Activity;
use crate::trial::overtaken::LateReleases;
use crate::trial::scheduler::ORDER;
use crate::trial::servers::statement::Purpose;
use crate::trial::steps::Step;
use crate::trial::supervised::TICK;
use crate::world::history::{Envelope, Event, FaultId, History, MessageId};
use crate::world::live::Live;
use crate::world::{MAX_RETRANSMISSION_TIMEOUT, SimTime};

/// An attempt is over after this many grants without an overlap.
const CLEAN_GRANTS: u32 = 2;

/// It is also over after this many grants with one.
const MOST_GRANTS: u32 = 12;

/// Copies that never sleep place hundreds of orders a second. After so many in one attempt, the shop answers only
/// at this interval.
const MANY_ORDERS: u32 = 8;
const SLOW_SHOP: Duration = Duration::from_millis(50);

/// A healthy server can take this long for a statement.
const SLOW_STATEMENT: Duration = Duration::from_millis(20);

/// A load goes on slowly after so many requests during a fault.
const ENOUGH_REQUESTS: usize = 3;

/// A copy that fails at each start is not started for ever.
const MOST_RESTARTS_EACH: usize = 3;

/// The state of a run.
pub struct View<'v> {
    pub steps: &'v [Step],
    pub beliefs: &'v Beliefs,
    pub copies: &'v [String],
    /// The copies that have a process.
    pub running: Vec<usize>,
    pub is_half_full: bool,
}

impl View<'_> {
    /// Whether a real server has not answered the copy's last statement, and so may grant it the lock at any time.
    pub fn waits_in_server(&self, copy: usize) -> bool {
        let last = self.steps.iter().rfind(|it| it.copy == copy && !it.kind.request.is_ping);
        last.is_some_and(|it| it.kind.phase == Phase::Sent && it.kind.request.statement.is_some())
    }
}

/// An attempt that a run has made.
#[derive(Clone, Debug, Default)]
pub struct Made {
    /// Its place in the plan, and that of its step in the run.
    pub attempt: usize,
    pub step: usize,
    pub began: SimTime,
    pub size: Duration,
    pub has_target: bool,
    pub was_slow: bool,
    pub has_overlap: bool,
    /// Whether the copies have worked as before afterwards.
    pub is_settled: bool,
    /// Whether they have done all their work before that.
    pub has_finished: bool,
    pub luck: Option<Luck>,
    /// How long after the fault's beginning the copy has sent a late release, and has asked again behind it.
    pub behind: Option<[Duration; 2]>,
    /// The time from the fault, or from the end of a hold, until the next grant or the end of the attempt.
    pub blocked: Duration,
    pub first_grant: Option<SimTime>,
    /// How often two copies have sent its statement together.
    pub pairs: usize,
    /// The faults that it has ended before their time.
    pub ends: Vec<(FaultId, SimTime)>,
}

impl Made {
    pub fn new(attempt: usize, step: usize, began: SimTime) -> Self {
        Self { attempt, step, began, ..Self::default() }
    }
}

pub struct Active<'a> {
    attempt: &'a Attempt,
    habits: &'a Habits,
    copy: usize,
    pub made: Made,
    pub is_done: bool,
    /// When the first fault begins, when a server may grant the lock again, and when all faults are over.
    begins: SimTime,
    back: SimTime,
    pub over: SimTime,
    /// The fault that a rival's work ends.
    awaiting: Option<FaultId>,
    /// The faults that end when the copies have got over them, such as a wrong clock.
    lasting: Vec<FaultId>,
    /// The faults that keep the rivals away. See [`Arrival::AtRisk`].
    absences: Vec<FaultId>,
    /// The messages of the copies that a fault keeps back.
    delayed: BTreeSet<MessageId>,
    /// The rivals that have got the lock while the first fault lasted.
    successors: BTreeSet<usize>,
    /// Whether any rival has wanted the lock while the faults lasted.
    has_rival: bool,
    /// Whether one has had it while the first fault lasted.
    has_rival_held: bool,
    unprotected_before: u32,
    is_unprotected: bool,
    is_outdated: bool,
    releases: LateReleases,
    lost_sessions_before: u32,
    /// The copies that a server has answered soon after the outage.
    reconnected: BTreeSet<usize>,
    orders: u32,
    /// The grants since `over`, and those of them since the last overlap. The orders of a leader count too.
    grants: u32,
    clean_grants: u32,
    /// The copies that have got these grants.
    served: BTreeSet<usize>,
    last_change: SimTime,
    restarts: usize,
    /// How often a copy has waited for a rival after the first pair.
    later_waits: usize,
    written: Option<Orders<'a>>,
    /// The copies that have read from a real server during the attempt.
    readers: BTreeSet<usize>,
}

impl<'a> Active<'a> {
    pub fn begin(
        attempt: &'a Attempt,
        made: Made,
        habits: &'a Habits,
        view: &View<'_>,
        world: &mut Live<'_>,
    ) -> Self {
        let (step, begins) = (&view.steps[made.step], made.began + attempt.moment.delay);
        let mut active = Self {
            attempt,
            habits,
            copy: step.copy,
            made: Made { size: attempt.size.unwrap_or_default(), ..made },
            is_done: false,
            begins,
            back: begins,
            over: begins,
            awaiting: None,
            lasting: Vec::new(),
            absences: Vec::new(),
            delayed: BTreeSet::new(),
            successors: BTreeSet::new(),
            unprotected_before: habits.unprotected(view.beliefs),
            is_unprotected: false,
            is_outdated: false,
            releases: LateReleases::default(),
            lost_sessions_before: view.beliefs.lost_sessions,
            reconnected: BTreeSet::new(),
            has_rival: view.running.iter().any(|it| *it != step.copy && view.waits_in_server(*it)),
            has_rival_held: false,
            orders: 0,
            grants: 0,
            clean_grants: 0,
            served: BTreeSet::new(),
            last_change: begins,
            restarts: 0,
            later_waits: 0,
            written: habits.writes.as_ref().map(|it| it.orders(view.steps)),
            readers: BTreeSet::new(),
        };
        match active.first_faults(step, view, world) {
            Some(_) if attempt.until == Until::RivalSendsIt => {
                active.made.has_target = true;
                active.await_rival(&view.steps[active.made.step..], view, world);
            }
            Some(placed) => {
                active.back = world.now() + placed.back.unwrap_or(placed.over);
                let first = active.inject(placed, world);
                active.awaiting = first.filter(|_| attempt.until != Until::Size);
                active.made.has_target = true;
                active.slow_down(step, view, world);
                if attempt.new_rival == Some(Arrival::AtRisk) {
                    active.remove_rivals(view, world);
                }
            }
            None => (active.is_done, active.made.is_settled) = (true, true),
        }
        active
    }

    /// Returns the faults of a row for the copy of a step. Their times count from now.
    fn place(
        &self,
        row: &Row,
        size: Option<Duration>,
        at: Duration,
        step: &Step,
        view: &View<'_>,
        world: &Live<'_>,
    ) -> Option<Placed> {
        // The clock of the lock's server ends a lease, wherever the copy writes.
        let real = self
            .habits
            .facts_of_real(step)
            .filter(|_| !is_of_clock(row.act) || self.habits.home.is_none());
        if real.is_some() && row.needs.iter().any(|it| !matches!(it, Need::Lease | Need::Renewal)) {
            return None;
        }
        let own = real.as_ref().and_then(|it| it.servers.first().cloned());
        let (mut facts, client) =
            (real.unwrap_or_else(|| self.habits.facts.clone()), &view.copies[step.copy]);
        // The outage of a quorum hits the first followers.
        facts
            .shard
            .sort_by_key(|it| self.attempt.spares_own_server && Some(it) == step.server.as_ref());
        let rivals = &view.copies.iter().filter(|it| *it != client).cloned().collect();
        let home = view.beliefs.home().map(|node| world.history().name(node).to_owned());
        let master = &own
            .clone()
            .or(home)
            .or_else(|| self.habits.home.clone())
            .or_else(|| facts.shard.first().cloned());
        let moment = &self.attempt.moment.for_search(own.or_else(|| step.server.clone()));
        let scene = Scene { facts: &facts, moment, client, rivals, master, grants: &[] };
        scene.place(Placed { begins: at, over: at, ..Placed::default() }, row, size)
    }

    fn first_faults(&self, step: &Step, view: &View<'_>, world: &Live<'_>) -> Option<Placed> {
        let Attempt { row, size, moment, cut, new_rival, .. } = self.attempt;
        let mut placed = self.place(row, *size, moment.delay, step, view, world)?;
        if !cut.is_zero() {
            let next = self.place(
                &CUT,
                Some(*cut),
                placed.over.saturating_sub(INSTANT),
                step,
                view,
                world,
            )?;
            placed.experiment.faults.extend(next.experiment.faults);
            placed.over = next.over;
        }
        placed.experiment.faults.extend(self.beside_first_fault(step, view));
        let comes = match new_rival {
            Some(Arrival::OutOfStep) => {
                let lease = self.habits.facts.lease?;
                Some(lease - self.habits.hold.min(lease) / 2)
            }
            Some(Arrival::WhenBack) => Some(placed.back?),
            Some(Arrival::Halfway) => Some((placed.back? + placed.over) / 2),
            Some(Arrival::AtRisk | Arrival::AtFault) | None => None,
        };
        if let Some(comes) = comes {
            let node = view.copies[*view.running.iter().find(|it| **it != step.copy)?].clone();
            placed.over = placed.over.max(comes);
            placed.experiment.faults.push(fault(
                moment.delay,
                Some(comes + 2 * TICK),
                Action::Crash { node },
            ));
        }
        Some(placed)
    }

    /// Returns the small faults that arrange the order of events in which the first one does harm.
    fn beside_first_fault(&self, step: &Step, view: &View<'_>) -> Vec<Fault> {
        let Attempt { row, size, moment, stalls_after, new_rival, .. } = self.attempt;
        let node = |copy: usize| view.copies[copy].clone();
        let mut all = Vec::from_iter(stalls_after.map(|after| {
            fault(moment.delay + after, Some(STALL), Action::Pause { node: node(step.copy) })
        }));
        let rivals = view.running.iter().filter(|it| **it != step.copy);
        for &rival in rivals.filter(|_| *new_rival == Some(Arrival::AtFault)) {
            all.push(fault(
                Duration::ZERO,
                Some(moment.delay),
                Action::Crash { node: node(rival) },
            ));
        }
        // A server ends a silent session and grants its lock at the same moment. The holder need not hear first.
        if let Some((server, _)) = &moment.kind.request.statement
            && row.act == Act::LateWrite
            && self.habits.real_lease.is_some()
            && *size > Some(EVERYDAY)
        {
            let groups = Groups { one: vec![node(step.copy)], other: vec![server.clone()] };
            all.push(fault(moment.delay + TICK, *size, Action::Delay { groups, by: SLOWER_WAY }));
        }
        all
    }

    /// Adds faults to the run, and returns the first one. The run goes on after the attempt, so no fault lasts for ever.
    fn inject(&mut self, placed: Placed, world: &mut Live<'_>) -> Option<FaultId> {
        let mut first = None;
        self.over = self.over.max(world.now() + placed.over);
        for Fault { start, mut length, mut action } in placed.experiment.faults {
            match (&mut action, length) {
                (Action::Crash { .. }, None) => {
                    length = Some(COPY_RESTARTS_AFTER);
                    self.over = self.over.max(self.begins + COPY_RESTARTS_AFTER + TICK);
                }
                (
                    Action::PowerLoss { .. } | Action::ClockJump { .. } | Action::Delay { .. },
                    None,
                ) if matches!(start, Start::At(_)) => length = Some(OPEN),
                (Action::HoldMessage { message, .. }, _) if self.attempt.until != Until::Size => {
                    *message = Some(ORDER.to_owned())
                }
                _ => {}
            }
            let id = world.add_fault(&Fault { start, length, action }).ok()?;
            self.lasting.extend((length == Some(OPEN)).then_some(id));
            first.get_or_insert(id);
        }
        first
    }

    /// Begins the faults at the write, if this step is their moment. Returns whether it is.
    fn slow_down(&mut self, step: &Step, view: &View<'_>, world: &mut Live<'_>) -> bool {
        let Sum { clock, mut pause, mut late, .. } = self.attempt.slow;
        let is_first = world.now() == self.made.began;
        let is_own = match self.attempt.moment.kind.state {
            _ if self.attempt.kills_copy() => !is_first,
            State::Idle => true,
            _ => step.copy == self.copy,
        };
        let is_write = match self.habits.uses_shop {
            true => step.kind.phase == Phase::BeforeSending && step.kind.request.is_order(),
            false if self.habits.writes.is_some() => step.is(Phase::BeforeSending, Purpose::Write),
            false => step.kind.state == State::Holding,
        };
        if self.made.was_slow || self.attempt.slow == Sum::default() || !is_own || !is_write {
            return false;
        }
        let mut at = Duration::ZERO;
        if !self.habits.uses_shop && self.habits.writes.is_none() {
            // fencepost does not see the user's database, so only a pause can make a write late.
            (at, pause, late) = (
                self.habits.writes_after.saturating_sub(step.held_for),
                pause + late,
                Duration::ZERO,
            );
        }
        if is_first && self.attempt.row.act == Act::Pause {
            at = at.max((self.attempt.moment.delay + self.made.size).saturating_sub(INSTANT));
        }
        let servers = Row { target: self.habits.facts.clock_servers(), ..SERVER_AHEAD };
        for (row, size) in
            [(servers, clock), (PAUSE, pause)].into_iter().filter(|it| !it.1.is_zero())
        {
            if let Some(placed) = self.place(&row, Some(size), at, step, view, world) {
                self.inject(placed, world);
            }
        }
        if !late.is_zero() {
            let action = Action::HoldMessage {
                from: view.copies[step.copy].clone(),
                to: step.kind.request.statement.as_ref().map_or("store", |it| &it.0).to_owned(),
                message: None,
            };
            let mut placed = Placed { over: at + pause + late, ..Placed::default() };
            placed.experiment.faults.push(fault(
                (at + pause).saturating_sub(INSTANT),
                Some(late),
                action,
            ));
            self.inject(placed, world);
        }
        (self.made.was_slow, self.grants, self.clean_grants) = (true, 0, 0);
        true
    }

    /// Returns the copy whose order the store holds back. The network could not let it go at an event.
    pub fn late_copy(&self) -> Option<usize> {
        (self.awaiting.is_some() && self.attempt.row.act == Act::LateWrite).then_some(self.copy)
    }

    /// Whether two copies shall send their statement at the same instant.
    pub fn is_race(&self) -> bool {
        self.attempt.until == Until::RivalSendsIt
    }

    /// Returns the real server that is stalled, and until when.
    pub fn stalled_server(&self) -> Option<(&str, SimTime)> {
        let (server, _) = self.attempt.moment.kind.request.statement.as_ref()?;
        if self.attempt.until == Until::RivalSendsIt && self.awaiting.is_none() {
            return Some((server, self.begins + self.made.size + SLOW_STATEMENT));
        }
        (self.attempt.row.act == Act::SlowDisk).then_some((server, self.begins + self.made.size))
    }

    /// Returns the least time between two answers of the shop.
    pub fn shop_interval(&self) -> Duration {
        let is_busy = self.orders > MANY_ORDERS
            && (self.habits.hold < SLOW_SHOP || self.habits.facts.is_role);
        if is_busy { SLOW_SHOP.min(self.habits.expiry.enough() / 20) } else { Duration::ZERO }
    }

    /// Whether more requests of the load would show nothing new before the fault is over. `steps` counts those of the run.
    pub fn has_enough_load(&self, steps: usize, now: SimTime) -> bool {
        (now < self.over || self.grants == 0)
            && !self.attempt.moment.is_before_last_write()
            && self.attempt.pairs.is_none()
            && (self.attempt.kills_copy()
                || self.attempt.hits_servers()
                || steps > self.made.step + ENOUGH_REQUESTS * self.habits.steps_of_grant)
    }

    /// A copy has ended with an error. Returns when it starts again, as it would under systemd.
    pub fn restart(&mut self, copies: usize, now: SimTime) -> Option<SimTime> {
        self.restarts += 1;
        let back = if self.attempt.hits_servers() || self.attempt.row.act == Act::Cut {
            self.back
        } else {
            now
        };
        let at = (self.restarts <= MOST_RESTARTS_EACH * copies)
            .then(|| back.max(now) + COPY_RESTARTS_AFTER)?;
        (self.over, self.clean_grants) = (self.over.max(at), 0);
        Some(at)
    }

    /// Follows a request of a copy.
    pub fn hear_request(&mut self, sent: &Envelope, beliefs: &Beliefs, history: &History) {
        self.releases.hear(sent, &self.delayed, beliefs, history);
    }

    pub fn hear_close(&mut self, connection: ConnectionId, beliefs: &Beliefs, history: &History) {
        let left = self.delays_until().saturating_since(beliefs.now);
        for &id in self.delayed.iter().filter(|it| history.message(**it).connection == connection) {
            self.releases.abandon(id, left, beliefs, history);
        }
    }

    /// TCP waits for at most as long as a cut has lasted. A message that is not there by then has no receiver.
    fn delays_until(&self) -> SimTime {
        self.over
            + (self.over.saturating_since(self.begins) + EVERYDAY).min(MAX_RETRANSMISSION_TIMEOUT)
    }

    /// Follows a message from or to a copy.
    pub fn hear(&mut self, event: Event) {
        match event {
            Event::Blocked(id) | Event::Held(id) => _ = self.delayed.insert(id),
            Event::Delivered(id) | Event::Lost { message: id, .. } => _ = self.delayed.remove(&id),
            _ => {}
        }
    }

    /// Returns whether a fault has begun or ended.
    pub fn turn(
        &mut self,
        activity: &[Activity],
        steps: &[Step],
        view: &View<'_>,
        world: &mut Live<'_>,
    ) -> bool {
        let now = world.now();
        if self.is_done || now < self.begins {
            return false;
        }
        if now > self.delays_until() {
            self.delayed.clear();
        }
        let is_rival = |copy: &usize| {
            *copy != self.copy
                && (view.beliefs.state(*copy) != State::Idle
                    || steps.iter().any(|it| it.copy == *copy && !it.kind.request.is_ping))
        };
        self.has_rival |= now <= self.over && view.running.iter().any(is_rival);
        self.has_rival_held |= now <= self.begins + self.made.size
            && view.beliefs.holders().iter().any(|it| *it != self.copy);
        self.made.has_overlap |= view.beliefs.holders().len() > 1;
        self.is_outdated |= (0..steps.len())
            .any(|later| self.relies_on_old_answer(&view.steps[..view.steps.len() - later]));
        if now > self.back && now < self.back + self.habits.facts.lease.unwrap_or_default() / 3 {
            let answers = steps
                .iter()
                .filter(|it| it.kind.phase == Phase::Coming && !it.kind.request.is_of_shop);
            self.reconnected.extend(answers.map(|it| it.copy));
        }
        let mut has_changed = steps.iter().any(|step| self.slow_down(step, view, world));
        has_changed |= self.meet(steps, world) || self.begin_pair(steps, view, world);
        let mut has_rival_worked = now >= self.begins + self.made.size;
        for step in steps {
            has_rival_worked |= self.follow_statement(step);
        }
        for one in activity {
            has_rival_worked |= self.follow(*one, view, now);
        }
        has_changed |= has_rival_worked && self.end_first_fault(world);
        self.is_unprotected |= self.has_lost_lock(view);
        let has_expired = self.attempt.kills_copy() && activity.contains(&Activity::Expired);
        has_changed |= self.restart_rivals(self.is_unprotected || has_expired, world);
        let is_settled = self.absences.is_empty() && self.is_settled(view, now);
        if is_settled && !self.lasting.is_empty() {
            let lasting = std::mem::take(&mut self.lasting);
            self.end(lasting, world);
            return true;
        }
        let recovery = if self.attempt.hits_servers() { RECOVERY } else { Duration::ZERO };
        let patience = self.habits.facts.stuck_after + recovery + 2 * (self.habits.hold + EVERYDAY);
        self.made.luck = self.luck(view);
        self.made.behind =
            self.releases.behind.map(|it| it.map(|at| at.saturating_since(self.begins)));
        let last_change = self.written.as_ref().map_or(self.last_change, Orders::last);
        if is_settled || now > self.over.max(last_change) + patience {
            self.made.has_finished =
                !is_settled && self.written.as_ref().is_some_and(|it| it.have_gone_on(self.over));
            (self.is_done, self.made.is_settled) = (true, is_settled);
        }
        if self.made.first_grant.is_none() && !view.beliefs.is_held() {
            self.made.blocked = now.saturating_since(self.last_change);
        }
        has_changed
    }

    /// Returns whether that fault has lasted until now.
    fn end_first_fault(&mut self, world: &mut Live<'_>) -> bool {
        let Some(fault) = self.awaiting.take() else { return false };
        self.made.size = self.made.size.min(world.now().saturating_since(self.begins));
        self.end(vec![fault], world);
        true
    }

    /// Lets the copy go on if a rival is about to send the same statement. Returns whether it is.
    fn meet(&mut self, steps: &[Step], world: &mut Live<'_>) -> bool {
        let is_same = |it: &Step| it.kind == self.attempt.moment.kind;
        let has_met = self.attempt.until == Until::RivalSendsIt
            && steps.iter().any(is_same)
            && self.end_first_fault(world);
        self.made.pairs += usize::from(has_met);
        has_met
    }

    /// No further pair follows if a lock keeps the rivals from the statement, or if the copies send it no more.
    fn wants_pair(&self, now: SimTime) -> bool {
        self.attempt.pairs.is_some_and(|it| {
            (1..it.count).contains(&self.made.pairs) && self.later_waits < 2 * it.count
        }) && now < self.over + self.habits.length
    }

    /// Stops the next copy that is about to send the statement. Returns whether there is one.
    fn begin_pair(&mut self, steps: &[Step], view: &View<'_>, world: &mut Live<'_>) -> bool {
        let now = world.now();
        let place = steps.iter().position(|it| it.kind == self.attempt.moment.kind);
        let Some(place) = place
            .filter(|_| self.awaiting.is_none() && self.wants_pair(now) && view.running.len() > 1)
        else {
            return false;
        };
        self.later_waits += 1;
        self.await_rival(&steps[place..], view, world);
        true
    }

    /// Stops the copy of the first step, unless a later step is that of its rival already.
    fn await_rival(&mut self, steps: &[Step], view: &View<'_>, world: &mut Live<'_>) {
        (self.copy, self.begins, self.over) = (steps[0].copy, world.now(), world.now());
        if steps[1..].iter().any(|it| it.kind == steps[0].kind) {
            (self.made.size, self.has_rival) = (Duration::ZERO, true);
            self.made.pairs += 1;
        } else {
            self.made.size = self.attempt.size.unwrap_or_default();
            self.awaiting =
                self.first_faults(&steps[0], view, world).and_then(|it| self.inject(it, world));
        }
    }

    /// Returns whether this step with a real server ends the first fault.
    fn follow_statement(&mut self, step: &Step) -> bool {
        let Some(written) = &mut self.written else { return false };
        written.follow(step);
        if step.is(Phase::Coming, Purpose::Read) || step.is(Phase::Coming, Purpose::Lock) {
            self.readers.insert(step.copy);
        }
        self.attempt.until == Until::RivalWorks
            && step.copy != self.copy
            && self.readers.contains(&step.copy)
            && step.is(Phase::BeforeSending, Purpose::Write)
    }

    /// Returns whether this is the event that ends the first fault.
    fn follow(&mut self, activity: Activity, view: &View<'_>, now: SimTime) -> bool {
        let is_order = matches!(activity, Activity::Ordered(_));
        self.orders += u32::from(is_order);
        if let Activity::Acquired(copy) = activity {
            if self.made.first_grant.is_none()
                && self.attempt.row.then.contains(&Then::MasterDiesAtGrant)
            {
                self.over = now + self.over.saturating_since(self.begins);
            }
            self.made.first_grant.get_or_insert(now);
            if copy != self.copy && now <= self.begins + self.made.size {
                self.successors.insert(copy);
            }
        }
        let is_progress =
            matches!(activity, Activity::Acquired(_)) || is_order && self.habits.facts.is_role;
        if is_progress && now > self.over && self.delayed.is_empty() {
            if let Activity::Acquired(copy) = activity {
                self.served.insert(copy);
            }
            self.grants += 1;
            self.clean_grants =
                if self.habits.is_in_order(view.beliefs) { self.clean_grants + 1 } else { 0 };
        }
        if is_progress || matches!(activity, Activity::Left(_)) {
            self.last_change = now;
        }
        match (self.attempt.until, activity) {
            (Until::RivalSendsIt, _) => false,
            (_, Activity::Left(copy)) if self.habits.writes.is_some() => {
                copy != self.copy && self.written.as_ref().is_some_and(|it| it.has_one_of(copy))
            }
            _ if self.habits.writes.is_some() => false,
            (Until::RivalWorks, Activity::Acquired(copy)) if !self.habits.uses_shop => {
                self.successors.contains(&copy)
            }
            (Until::RivalWorks, Activity::Reads(copy))
            | (_, Activity::Ordered(copy) | Activity::Left(copy)) => {
                self.successors.contains(&copy)
            }
            _ => false,
        }
    }

    fn end(&mut self, faults: Vec<FaultId>, world: &mut Live<'_>) {
        for fault in faults {
            world.end_fault(fault);
            self.made.ends.push((fault, world.now()));
        }
        (self.over, self.grants, self.clean_grants) = (world.now(), 0, 0);
    }

    fn is_settled(&self, view: &View<'_>, now: SimTime) -> bool {
        let has_gone_on = self.clean_grants >= CLEAN_GRANTS || self.grants >= MOST_GRANTS;
        if self.wants_pair(now) || self.written.as_ref().is_some_and(|it| it.last() <= self.over) {
            return false;
        }
        // No message shows when a client of a real server looks at its clock. It does so within a lease.
        if is_of_clock(self.attempt.row.act)
            && self.habits.locks_on_real_server()
            && self
                .habits
                .facts
                .lease
                .is_some_and(|it| self.made.size > it / 3 && now < self.begins + it)
        {
            return false;
        }
        if !self.habits.facts.is_role {
            // A queue serves each copy in turn. One that it has left out still repeats a request, and the next
            // fault would use up its retries.
            let has_straggler = self.habits.facts.has_sessions
                && now < self.over + RECOVERY
                && view.running.iter().any(|it| !self.served.contains(it));
            return now > self.over && has_gone_on && !has_straggler;
        }
        // A fault can stop the renewals of a leader. That shows when its lease ends.
        let aftermath = self.habits.expiry.until_renewed().min(LONGEST_LEASE);
        now > self.over + aftermath
            && (has_gone_on || !self.habits.uses_shop && view.beliefs.is_held())
    }

    /// The run has ended before the attempt. Copies that have done all their work have got over the fault.
    pub fn break_off(self, have_all_ended: bool, now: SimTime) -> Made {
        let has_gone_on = match &self.written {
            Some(written) => written.have_gone_on(self.over),
            None => self.made.first_grant.is_some(),
        };
        let has_finished = have_all_ended && now >= self.over && has_gone_on;
        Made { has_finished, ..self.made }
    }
}
