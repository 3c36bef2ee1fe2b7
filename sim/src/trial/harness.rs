//! One run of a trial: it connects the real copies of the program with the simulated servers and the
//! shop, and lets the scheduler inject its faults.

mod ending;
mod serving;
mod stages;
mod stepping;
mod waiting;

use std::cell::RefCell;
use std::os::unix::net::UnixStream;
use std::rc::Rc;

use fencepost_models::machine::NodeId;
use fencepost_models::note::Note;
use fencepost_models::shop::ShopRequest;
use fencepost_search::{Phase, State};

use self::ending::Closing;
pub use self::stages::Stages;
pub use self::stepping::LATENCY;
use self::stepping::{Parked, Turn};
pub use self::waiting::RunClock;
use super::beliefs::{Beliefs, Change};
use super::bounds::Bounds;
use super::bursts::Bursts;
use super::copies::{CopyProcess, readable};
use super::fixed_faults::FixedFaults;
use super::injection::{COPY_RESTARTS_AFTER, Situation};
use super::lines::{Lines, Output};
use super::load::Load;
use super::moments::{Activity, Trigger};
use super::observations::Observations;
use super::ports::Ports;
use super::protocol::{self, Belief};
use super::real_time::GuardedPort;
use super::scheduler::FaultScheduler;
use super::search::active::Made;
use super::search::series::Series;
use super::servers::running::Servers;
use super::shop::{HttpRequest, Shop};
use super::shop_client::ShopClient;
use super::steps::{Step, Steps};
use super::store::ShopStore;
use super::{Date, End, Time, TrialError, Verification};
use crate::serve::gateway::Gateway;
use crate::serve::real::RealServer;
use crate::serve::sockets::Sockets;
use crate::world::history::{Event, History, Record, RecordId};
use crate::world::live::{Health, Live, Outside};
use crate::world::{Run, SimTime};

/// The connections between the program and the simulation.
pub struct Harness<'t> {
    pub bounds: Bounds,
    /// Whether the user checks a database after the run.
    pub is_verified: bool,
    /// Whether the copies run on during that check.
    pub keeps_copies: bool,
    pub series: Option<Series<'t>>,
    pub steps: Steps,
    pub fixed_faults: Option<&'t FixedFaults>,
    pub sockets: Sockets,
    pub gateway: Rc<RefCell<Gateway>>,
    pub ports: Ports,
    pub guarded_port: Option<GuardedPort>,
    pub servers: Vec<NodeId>,
    pub nodes: Vec<NodeId>,
    /// The node of the user's commands, if there are any.
    pub hooks_node: Option<NodeId>,
    pub copies: Vec<CopyProcess>,
    pub beliefs: Rc<RefCell<Beliefs>>,
    pub shop_clients: Rc<RefCell<Vec<ShopClient>>>,
    pub shop: Shop,
    /// The store's node and its state.
    pub store: (NodeId, Rc<RefCell<ShopStore>>),
    pub scheduler: FaultScheduler,
    pub real: Option<RealServer>,
    /// The real servers other than Redis.
    pub databases: Option<Servers<'t>>,
    pub load: Option<Load>,
    pub observations: Observations,
    pub progress: Progress,
    pub stop: &'t UnixStream,
    pub on_progress: &'t mut dyn FnMut(&str),
    /// The last field: in virtual time, other trials go on when it is dropped.
    pub clock: RunClock,
}

/// The parts of a harness that the verdict needs.
pub struct Ended {
    pub copies: Vec<CopyProcess>,
    pub scheduler: FaultScheduler,
    pub observations: Observations,
    pub steps: Vec<Step>,
    pub made: Vec<Made>,
    /// When the copies started.
    pub began: SimTime,
    pub date: Date,
    pub verification: Option<Verification>,
    pub end: Option<End>,
    /// When the run began to wait for its last holder.
    pub closed: SimTime,
    pub time: Time,
    /// The reasons why a run in virtual time may not repeat.
    pub unrepeatable: Vec<String>,
}

#[derive(Default)]
pub struct Progress {
    /// When the servers were ready, and when the copies started. The setup lies between the two.
    opened: Option<SimTime>,
    date: Date,
    began: Option<SimTime>,
    /// The events since the last turn.
    activity: Vec<Activity>,
    /// The copies whose own command has freed the lock.
    freed: Vec<usize>,
    /// The copies that have begun a job, and the statements that the timeline does not have yet.
    jobs: Vec<usize>,
    statements: Vec<(NodeId, String)>,
    last_grant: SimTime,
    last_left: SimTime,
    /// The copies that start again, and when.
    restarts: Vec<(usize, SimTime)>,
    /// The number of copies that have started again after they had lost the lock.
    comebacks: usize,
    turn: Turn,
    parked: Parked,
    bursts: Bursts,
    /// A search has begun or ended a fault in this turn.
    has_new_fault: bool,
    /// When the shop last answered.
    answered: SimTime,
    orders: u64,
    grants: u64,
    /// The grants since the faults of the schedule are over.
    later_grants: u64,
    /// A fault has changed a clock, so a server's times no longer show the lease.
    has_wrong_clock: bool,
    /// The time of the last turn. The input of this turn has arrived later.
    polled: SimTime,
    /// The time of the last progress report.
    reported: SimTime,
    closing: Option<Closing>,
    end: Option<End>,
    error: Option<TrialError>,
}

impl Harness<'_> {
    fn start(&mut self, copy: usize) {
        let started = self.copies[copy].start();
        let watched = started.and_then(|process| self.sockets.watch(process.terminal()));
        if let Err(error) = watched {
            let program = self.copies[copy].program();
            self.fail(TrialError::Start { program, error });
        }
    }

    fn fail(&mut self, error: TrialError) {
        self.progress.error = Some(error);
        self.progress.end = Some(End::Failed);
    }

    /// Reads the output of the copies. It comes before their requests, because a copy prints its
    /// belief before it acts on it.
    fn read_copies(&mut self, world: &mut Live<'_>) {
        let mut lines = Lines::read(&mut self.copies, world.now());
        while let Some((copy, output)) = lines.next() {
            match output {
                Output::Line(line) => self.on_line(copy, &line, world),
                Output::End(ended) => self.on_end(copy, ended, world),
            }
        }
    }

    fn on_end(&mut self, copy: usize, ended: String, world: &mut Live<'_>) {
        let was_holding = self.beliefs.borrow().holds(copy);
        if was_holding {
            self.progress.activity.push(Activity::Left(copy));
        }
        world.speak_as(self.nodes[copy], |context| {
            self.beliefs.borrow_mut().end(copy, context);
            context.note(Note::Event { event: "ends", detail: format!("with {ended}") });
        });
        let has_given_up = self.observations.losers.remove(&copy) || self.copies[copy].has_failed();
        if let Some(at) = has_given_up.then(|| self.comeback(copy, world.now())).flatten() {
            self.progress.restarts.push((copy, at));
            self.observations.restarted.get_or_insert((copy, ended));
        }
    }

    /// Returns when a copy starts again that has ended because of a fault. Many leaders exit when they lose their role.
    fn comeback(&mut self, copy: usize, now: SimTime) -> Option<SimTime> {
        if let Some(series) = &mut self.series {
            return series.active.as_mut()?.restart(self.copies.len(), now);
        }
        let is_due = self.scheduler.injections().any(|it| it.has_deposed(copy))
            && self.progress.comebacks < self.scheduler.injections().count();
        self.progress.comebacks += usize::from(is_due);
        is_due.then_some(now + COPY_RESTARTS_AFTER)
    }

    fn on_line(&mut self, copy: usize, line: &str, world: &mut Live<'_>) {
        let node = self.nodes[copy];
        self.observations.note_activity(copy, self.progress.polled);
        let beliefs =
            protocol::read(line).map_err(|it| self.observations.misspell(it)).unwrap_or_default();
        if beliefs.is_empty() && !self.copies[copy].is_full() {
            let detail = readable(line);
            world.speak_as(node, |context| context.note(Note::Event { event: "prints", detail }));
        }
        for belief in beliefs {
            self.observations.declare(copy, belief);
            self.believe(copy, belief, world);
        }
    }

    fn believe(&mut self, copy: usize, belief: Belief, world: &mut Live<'_>) {
        let has_begun = self.beliefs.borrow().has_begun_early(copy);
        world.speak_as(self.nodes[copy], |context| {
            self.beliefs.borrow_mut().declare(copy, belief, context)
        });
        let is_grant = matches!(belief, Belief::Acquired { .. });
        self.steps.line(
            copy,
            if is_grant { Phase::Start } else { Phase::Done },
            &self.beliefs.borrow(),
        );
        if is_grant {
            // A second fault in the same hold could undo the harm of the first.
            self.progress.activity.extend((!has_begun).then_some(Activity::Acquired(copy)));
            self.count_grant(copy, world);
        } else {
            self.leave(copy);
        }
    }

    /// Begins the holds of a program that prints no lines.
    fn infer_holds(&mut self, requests: &[HttpRequest], world: &mut Live<'_>) {
        for copy in 0..self.copies.len() {
            let reads = requests
                .iter()
                .any(|it| it.copy == copy && matches!(it.request, ShopRequest::Read { .. }));
            if self.beliefs.borrow().seems_granted(copy)
                || reads && self.beliefs.borrow().read_begins_hold(copy)
            {
                self.believe(copy, Belief::Acquired { token: None }, world);
            }
        }
    }

    /// Lets the store hold back the order of this copy, and serve the one that it has held.
    fn hold_back(&self, late: Option<usize>, world: &mut Live<'_>) {
        let (store_node, store) = &self.store;
        world.speak_as(*store_node, |context| {
            store.borrow_mut().hold_back(late.map(|it| self.nodes[it]), context)
        });
    }

    fn leave(&mut self, copy: usize) {
        self.progress.last_left = self.beliefs.borrow().now;
        self.progress.activity.push(Activity::Left(copy));
        self.observations.computing.end_hold(copy, self.copies[copy].computed());
    }

    fn count_grant(&mut self, copy: usize, world: &mut Live<'_>) {
        self.progress.grants += 1;
        self.progress.last_grant = world.now();
        self.progress.later_grants +=
            u64::from(self.fixed_faults.is_some_and(|it| it.over < world.now()));
        self.observations.first_grant.get_or_insert(world.now());
        self.observations.holders.insert(copy);
        self.observations.rivals.insert(copy);
        for (copy, node) in self.nodes.iter().enumerate() {
            world
                .speak_as(*node, |context| self.beliefs.borrow_mut().end_stray_wait(copy, context));
        }
    }

    /// Copies whose command has freed the lock have begun to release it.
    fn end_holds(&mut self, world: &mut Live<'_>) -> bool {
        let freed = std::mem::take(&mut self.progress.freed);
        for copy in &freed {
            self.leave(*copy);
            world.speak_as(self.nodes[*copy], |context| {
                self.beliefs.borrow_mut().release(*copy, context);
            });
        }
        !freed.is_empty()
    }

    /// Passes the copies' requests on to the store.
    fn forward_shop_requests(&mut self, requests: Vec<HttpRequest>, world: &mut Live<'_>) -> bool {
        let has_some = !requests.is_empty();
        for http in requests {
            let copy = http.copy;
            if !self.copies[copy].runs() {
                continue;
            }
            self.observations.has_used_shop = true;
            self.observations.note_activity(copy, self.progress.polled);
            match http.request {
                ShopRequest::Read { token: Some(_) } => self.observations.has_token_on_read = true,
                ShopRequest::Read { token: None } => {
                    self.observations.has_read_without_token = true
                }
                ShopRequest::Write { token, .. } => {
                    self.observations.has_token_on_order |= token.is_some();
                    self.observations.has_order_without_token |= token.is_none();
                    let beliefs = self.beliefs.borrow();
                    if !beliefs.holds(copy) && !beliefs.owns(copy) {
                        self.observations.wrote_outside.get_or_insert((copy, world.now()));
                    }
                }
                // Such an order needs no lock. Without one, the order alone is the copy's work.
                _ if !self.beliefs.borrow().uses_lock() => {
                    self.count_grant(copy, world);
                    self.progress.activity.extend([Activity::Acquired(copy), Activity::Left(copy)]);
                }
                _ => {}
            }
            if matches!(http.request, ShopRequest::Write { .. } | ShopRequest::Take { .. }) {
                self.progress.activity.push(Activity::Orders(copy));
                // The copy was stopped before it learned the stock, so this order was not under way.
                if self.scheduler.current().is_some_and(|it| {
                    it.is_pause() && it.copy == copy && it.trigger == Trigger::Read
                }) {
                    self.observations.escaped.get_or_insert(copy);
                }
            }
            self.send_to_store(http, world);
        }
        has_some
    }

    fn send_to_store(&mut self, mut http: HttpRequest, world: &mut Live<'_>) {
        if let ShopRequest::Write { order, .. } | ShopRequest::Take { order } = &mut http.request {
            self.progress.orders += 1;
            *order = self.progress.orders;
        }
        let copy = http.copy;
        if let Some(node) = self.nodes.get(copy).copied().or(self.hooks_node) {
            world
                .speak_as(node, |context| self.shop_clients.borrow_mut()[copy].take(http, context));
        }
    }

    fn schedule_faults(&mut self, world: &mut Live<'_>) -> bool {
        let activity = std::mem::take(&mut self.progress.activity);
        self.follow_series(&activity, world);
        let beliefs = self.beliefs.borrow();
        let home = beliefs.home().map(|node| world.history().name(node).to_owned());
        let home = home
            .or_else(|| self.steps.real_server.clone().filter(|_| !beliefs.has_asked_simulated()));
        let situation = Situation {
            now: world.now(),
            server: home.as_deref(),
            running: (0..self.copies.len()).filter(|copy| self.is_alive(*copy)).collect(),
            waiting: beliefs.waiting(),
            is_held: beliefs.is_held(),
            steps: self.steps.all.len(),
            expiry: beliefs.expiry(),
            bounds: self.bounds,
        };
        if beliefs.uses_lock()
            || self.observations.has_used_shop
            || self.load.is_none() && self.steps.real_server.is_some()
        {
            self.observations.first_request.get_or_insert(situation.now);
        }
        if self.observations.first_grant.is_some() {
            self.observations.rivals.extend(&situation.waiting);
        }
        // A run that closes begins no more faults.
        let may_inject = self.progress.closing.is_none() || self.scheduler.current().is_some();
        let has_changed = may_inject && self.scheduler.turn(&activity, &situation, world);
        if has_changed {
            self.hold_back(
                self.scheduler.current().filter(|it| it.holds_order()).map(|it| it.copy),
                world,
            );
        }
        has_changed
    }

    /// Whether a copy runs, or is about to start again.
    fn is_alive(&self, copy: usize) -> bool {
        self.copies[copy].runs() || self.progress.restarts.iter().any(|it| it.0 == copy)
    }

    /// Passes the copies' commands on to the servers.
    fn forward_commands(&mut self, world: &mut Live<'_>) -> bool {
        let senders = self.gateway.borrow_mut().take_senders();
        let mut senders = self.admit_commands(senders, world);
        if self.progress.closing.as_ref().is_some_and(|it| it.is_last) {
            let beliefs = self.beliefs.borrow();
            senders.retain(|(node, _)| {
                beliefs.copy(*node).is_some_and(|copy| {
                    beliefs.holds(copy) || self.observations.jobs.has_written(copy)
                })
            });
        }
        for (node, ids) in &senders {
            world.speak_as(*node, |context| self.gateway.borrow_mut().forward(ids, context));
        }
        for copy in std::mem::take(&mut self.beliefs.borrow_mut().senders) {
            self.observations.note_activity(copy, self.progress.polled);
        }
        !senders.is_empty()
    }

    /// A server that is down refuses connections. So does a host without power: a client whose
    /// connection is accepted takes the host for alive, and looks for no new master.
    fn update_listeners(&mut self, world: &mut Live<'_>) {
        for copy in 0..self.copies.len() {
            for (server, node) in self.servers.iter().enumerate() {
                let listener = copy * self.servers.len() + server;
                let is_dead = matches!(world.health(*node), Health::Down | Health::Dark);
                // After a failure, the next turn tries again.
                let _ = self.sockets.set_listening(listener, !is_dead);
                if is_dead {
                    self.ports.reserve(listener);
                }
            }
        }
    }

    /// Applies the faults of the servers' nodes to their processes.
    fn hear_servers(&mut self, history: &History, records: &[Record]) {
        self.gateway.borrow_mut().on_records(history, records);
        if let Some(Err(error)) = self.real.as_mut().map(|real| real.on_records(records)) {
            self.fail(TrialError::System(error));
        }
        if let (Some(servers), RunClock::Virtual(supervised)) = (&mut self.databases, &self.clock)
            && let Err(error) = servers.hear(records, supervised)
        {
            self.fail(error);
        }
    }

    /// Ends the load, and the copies unless `--verify` needs them.
    fn stop_work(&mut self, run: &Run) -> Result<(), TrialError> {
        let now = run.history.end();
        for copy in (0..self.copies.len()).filter(|copy| self.beliefs.borrow().holds(*copy)) {
            self.observations.computing.end_hold(copy, self.copies[copy].computed());
        }
        if !self.keeps_copies {
            self.copies.iter_mut().for_each(|copy| copy.kill(now));
        }
        // A load may fail because of a fault.
        let failure =
            self.load.as_mut().and_then(|it| it.finish().err()).filter(|_| run.faults.is_empty());
        self.progress.error.take().or(failure).map_or(Ok(()), Err)
    }

    /// Ends all processes.
    fn close(mut self, now: SimTime, verification: Option<Verification>) -> Ended {
        self.copies.iter_mut().for_each(|copy| copy.kill(now));
        let (time, unrepeatable) = match &self.clock {
            RunClock::Real(_) => (Time::Real, Vec::new()),
            RunClock::Virtual(supervised) => (Time::Virtual, supervised.unrepeatable()),
        };
        let Self { copies, mut scheduler, observations, steps, series, progress, .. } = self;
        let Progress { began, date, end, closing, .. } = progress;
        let made = series.map(|it| it.finish(end == Some(End::AllEnded), now)).unwrap_or_default();
        scheduler.ends.extend(made.iter().flat_map(|it| &it.ends));
        let closed = closing.map_or(now, |it| it.since);
        Ended {
            began: began.unwrap_or(now),
            date,
            verification,
            copies,
            scheduler,
            observations,
            steps: steps.all,
            made,
            end,
            closed,
            time,
            unrepeatable,
        }
    }
}

impl Outside for Harness<'_> {
    fn wait(&mut self, next: Option<SimTime>) -> Option<SimTime> {
        if self.series.is_some() { self.wait_for_step(next) } else { self.wait_until(next) }
    }

    fn hear(&mut self, history: &History, records: &[Record]) {
        self.hear_servers(history, records);
        let protocol = self.gateway.borrow().protocol;
        let beliefs = self.beliefs.clone();
        let mut beliefs = beliefs.borrow_mut();
        let first = history.records().len() - records.len();
        for (id, record) in (first as u32..).map(RecordId).zip(records) {
            self.hear_step(history, record, &beliefs);
            let is_of_clock =
                matches!(record.event, Event::ClockJumped { .. } | Event::ClockDrifts { .. });
            self.progress.has_wrong_clock |= is_of_clock;
            let Some(copy) = beliefs.copy(record.node) else {
                let age = record.at.saturating_since(self.progress.opened.unwrap_or(record.at));
                let unix_time = (!self.progress.has_wrong_clock).then(|| self.clock.unix_time(age));
                match history
                    .note_of(record)
                    .and_then(|note| beliefs.on_note(protocol, history, record, note, unix_time))
                {
                    Some(Change::Released(copy)) => {
                        self.steps.release(copy);
                        let ends_hold =
                            beliefs.holds(copy) && beliefs.state(copy) != State::Holding;
                        self.progress.freed.extend(ends_hold.then_some(copy));
                    }
                    Some(Change::Expired) => self.progress.activity.push(Activity::Expired),
                    None => {}
                }
                continue;
            };
            self.copies[copy].follow(record.event);
            match record.event {
                Event::Delivered(message) => {
                    // The copy may get the lock with this message, and computes before the harness reads its line.
                    // A search measures that only in its run without faults.
                    if !beliefs.holds(copy) && !self.series.as_ref().is_some_and(Series::has_habits)
                    {
                        self.observations.computing.begin_hold(copy, self.copies[copy].computed());
                    }
                    let reply = history.message(message);
                    if self.observations.refusal.is_none() {
                        self.observations.refusal =
                            protocol.unsupported(&reply.message).as_deref().map(readable);
                    }
                    let is_look = beliefs.on_reply(protocol, copy, id, record.at, reply);
                    if is_look && !self.progress.freed.contains(&copy) {
                        self.progress.activity.push(Activity::Looks(copy));
                    }
                }
                Event::Paused => self.observations.pause(copy, self.clock.now()),
                Event::Resumed => {
                    self.observations.resume(copy);
                    let active = self.series.as_ref().and_then(|it| it.active.as_ref());
                    self.progress
                        .parked
                        .resumed
                        .extend(active.filter(|it| !it.is_race()).map(|_| copy));
                }
                Event::Crashed | Event::PowerLost => {
                    self.copies[copy].kill(record.at);
                    self.gateway.borrow_mut().reset_all(record.node);
                    self.shop_clients.borrow_mut()[copy].clear();
                    self.progress.restarts.retain(|it| it.0 != copy);
                    self.observations.resume(copy);
                    beliefs.die(copy);
                    self.progress.activity.push(Activity::Left(copy));
                }
                Event::Started { incarnation: 1.. } => {
                    self.progress.restarts.push((copy, record.at))
                }
                Event::Noted(note) => match history.note(note) {
                    Note::StockSeen { stock: 1.., .. } => {
                        if beliefs.holds(copy) {
                            self.progress.activity.push(Activity::Reads(copy));
                        } else if beliefs.read_early(copy) {
                            self.progress
                                .activity
                                .extend([Activity::Acquired(copy), Activity::Reads(copy)]);
                        }
                    }
                    Note::OrderPlaced { .. } => {
                        self.progress.activity.push(Activity::Ordered(copy));
                        // Without lines and without a lock on the servers, a hold is the time from a read to its order.
                        self.progress
                            .freed
                            .extend((beliefs.infers_holds && !beliefs.has_asked()).then_some(copy));
                    }
                    _ => {}
                },
                _ => {}
            }
        }
    }

    fn take_turn(&mut self, world: &mut Live<'_>) -> bool {
        if self.progress.began.is_none() {
            self.progress.began = Some(world.now());
            let age = world.now().saturating_since(self.progress.opened.unwrap_or(world.now()));
            self.progress.date = Date::at(self.clock.unix_time(age));
            (0..self.copies.len()).for_each(|copy| self.start(copy));
        }
        let now = world.now();
        (self.beliefs.borrow_mut().now, self.progress.has_new_fault) = (now, false);
        let (mut requests, has_run) = (Vec::new(), self.progress.turn == Turn::Whole);
        match self.progress.turn {
            Turn::Before(_) => return self.follow_series(&[], world),
            Turn::After => {}
            Turn::Whole => {
                let due: Vec<_> = self.progress.restarts.extract_if(.., |it| it.1 <= now).collect();
                due.into_iter().for_each(|(copy, _)| self.start(copy));
                // The requests are read first, so that each line printed before a request has arrived too.
                requests = self.shop.requests(&mut |stream| self.sockets.watch(stream));
                self.read_copies(world);
                if self.series.is_some() {
                    self.progress.turn = Turn::After;
                }
            }
        }
        let of_load: Vec<_> = requests.extract_if(.., |it| it.copy == self.copies.len()).collect();
        let mut acted = self.end_holds(world) || !of_load.is_empty();
        of_load.into_iter().for_each(|http| self.send_to_store(http, world));
        self.infer_holds(&requests, world);
        self.count_jobs(world);
        let requests = self.admit_requests(requests, world);
        acted |= self.forward_shop_requests(requests, world);
        acted |= self.schedule_faults(world);
        self.update_listeners(world);
        acted |= self.forward_commands(world);
        match self.real.as_mut().map(|real| real.turn(&mut self.sockets, world)) {
            Some(Ok(served)) => acted |= served,
            Some(Err(failure)) => self.fail(TrialError::Ended(failure)),
            None => {}
        }
        match self.serve(has_run, world) {
            Ok(served) => acted |= served,
            Err(error) => self.fail(error),
        }
        acted |= self.progress.has_new_fault;
        if !acted {
            let end = self.progress.end;
            self.progress.end = end.or_else(|| self.end(world));
        }
        acted
    }
}
