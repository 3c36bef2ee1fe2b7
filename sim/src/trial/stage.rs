//! One run of a trial: it connects the real copies of the program with the simulated servers and the
//! shop, and lets the director carry out its faults.

mod ending;
mod waiting;

use std::cell::RefCell;
use std::os::unix::net::UnixStream;
use std::rc::Rc;

use fencepost_models::machine::NodeId;
use fencepost_models::note::Note;
use fencepost_models::shop::ShopRequest;

use self::ending::Closing;
pub use self::waiting::Pace;
use super::beliefs::{Beliefs, Change};
use super::bounds::Bounds;
use super::conduct::Conduct;
use super::copies::{Copy, readable};
use super::desk::Desk;
use super::director::Director;
use super::doors::Doors;
use super::moments::{Aim, Seen};
use super::protocol::{self, Belief};
use super::schedule::Schedule;
use super::shop::{Shop, Visit};
use super::strike::Situation;
use super::till::Till;
use super::{End, Time, TrialError};
use crate::serve::gateway::Gateway;
use crate::serve::places::Place;
use crate::serve::real::Real;
use crate::serve::sockets::Sockets;
use crate::world::SimTime;
use crate::world::history::{Event, History, Record, RecordId};
use crate::world::live::{Health, Live, Outside};

/// The connections between the program and the simulation.
pub struct Stage<'t> {
    pub bounds: Bounds,
    /// Whether the last holder may finish its work at the end of the run.
    pub lets_holder_finish: bool,
    pub schedule: Option<&'t Schedule>,
    pub sockets: Sockets,
    pub gateway: Rc<RefCell<Gateway>>,
    pub doors: Doors,
    pub places: Vec<Place>,
    pub nodes: Vec<NodeId>,
    pub copies: Vec<Copy>,
    pub beliefs: Rc<RefCell<Beliefs>>,
    pub desks: Rc<RefCell<Vec<Desk>>>,
    pub shop: Shop,
    /// The store's node and its state.
    pub till: (NodeId, Rc<RefCell<Till>>),
    pub director: Director,
    /// The real server, if there is one.
    pub real: Option<Real>,
    pub conduct: Conduct,
    pub progress: Progress,
    pub stop: &'t UnixStream,
    /// Gets what the run waits for.
    pub tell: &'t mut dyn FnMut(&str),
    /// The last field: in virtual time, other trials go on when it is dropped.
    pub pace: Pace,
}

/// What is left of a stage when its run is over.
pub struct Remains {
    pub copies: Vec<Copy>,
    pub director: Director,
    pub conduct: Conduct,
    pub end: Option<End>,
    pub time: Time,
    /// What has kept a run in virtual time from being repeatable.
    pub unrepeatable: Vec<String>,
}

/// What has happened so far.
#[derive(Default)]
pub struct Progress {
    began: Option<SimTime>,
    /// What the copies have done since the last turn.
    seen: Vec<Seen>,
    /// The copies whose own command has freed the lock.
    freed: Vec<usize>,
    /// The copies that start again.
    restarts: Vec<usize>,
    orders: u64,
    grants: u64,
    /// The grants since the faults of the schedule are over.
    later_grants: u64,
    /// A fault has changed a clock, so a server's times no longer show the lease.
    has_wrong_clock: bool,
    /// What this turn reads had not arrived at this time, which is that of the turn before.
    looked: SimTime,
    /// When the status was last told.
    told: SimTime,
    closing: Option<Closing>,
    end: Option<End>,
    error: Option<TrialError>,
}

impl Stage<'_> {
    /// Starts the process of a copy.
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

    /// Reads what the copies have printed. It comes before their requests, because a copy prints what
    /// it believes before it acts on it.
    fn read_copies(&mut self, world: &mut Live<'_>) {
        let now = world.now();
        for copy in 0..self.copies.len() {
            let (lines, ended) = self.copies[copy].look(now);
            for line in &lines {
                self.hear_line(copy, line, world);
            }
            if let Some(ended) = ended {
                if self.beliefs.borrow().holds(copy) {
                    self.progress.seen.push(Seen::Left(copy));
                }
                world.speak_as(self.nodes[copy], |context| {
                    self.beliefs.borrow_mut().end(copy, context);
                    context.note(Note::Event { event: "ends", detail: format!("with {ended}") });
                });
            }
        }
    }

    fn hear_line(&mut self, copy: usize, line: &str, world: &mut Live<'_>) {
        let node = self.nodes[copy];
        self.conduct.act(copy, self.progress.looked);
        let beliefs =
            protocol::read(line).map_err(|it| self.conduct.misspell(it)).unwrap_or_default();
        if beliefs.is_empty() && !self.copies[copy].is_full() {
            let detail = readable(line);
            world.speak_as(node, |context| context.note(Note::Event { event: "prints", detail }));
        }
        for belief in beliefs {
            self.conduct.say(copy, belief);
            let has_begun = self.beliefs.borrow().has_begun_early(copy);
            world.speak_as(node, |context| self.beliefs.borrow_mut().say(copy, belief, context));
            match belief {
                Belief::Acquired { .. } => {
                    // A second fault in the same hold could undo the harm of the first.
                    self.progress.seen.extend((!has_begun).then_some(Seen::Acquired(copy)));
                    self.count_grant(copy, world);
                }
                Belief::Released | Belief::Lost => self.leave(copy),
            }
        }
    }

    fn leave(&mut self, copy: usize) {
        self.progress.seen.push(Seen::Left(copy));
        self.conduct.computing.end_hold(copy, self.copies[copy].computed());
    }

    fn count_grant(&mut self, copy: usize, world: &mut Live<'_>) {
        self.progress.grants += 1;
        self.progress.later_grants +=
            u64::from(self.schedule.is_some_and(|it| it.over < world.now()));
        self.conduct.first_grant.get_or_insert(world.now());
        self.conduct.holders.insert(copy);
        self.conduct.rivals.insert(copy);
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
    fn take_visits(&mut self, visits: Vec<Visit>, world: &mut Live<'_>) -> bool {
        let has_some = !visits.is_empty();
        for mut visit in visits {
            let copy = visit.copy;
            if !self.copies[copy].runs() {
                continue;
            }
            self.conduct.has_visits = true;
            self.conduct.act(copy, self.progress.looked);
            match visit.request {
                ShopRequest::Read { token: Some(_) } => self.conduct.has_token_on_read = true,
                ShopRequest::Read { token: None } => self.conduct.has_read_without_token = true,
                ShopRequest::Write { token, .. } => {
                    self.conduct.has_token_on_order |= token.is_some()
                }
                // Such an order needs no lock. Without one, the order alone is the copy's work.
                _ if !self.beliefs.borrow().uses_lock() => {
                    self.count_grant(copy, world);
                    self.progress.seen.extend([Seen::Acquired(copy), Seen::Left(copy)]);
                }
                _ => {}
            }
            if let ShopRequest::Write { order, .. } | ShopRequest::Take { order } =
                &mut visit.request
            {
                self.progress.orders += 1;
                *order = self.progress.orders;
                self.progress.seen.push(Seen::Orders(copy));
                // The copy was stopped before it learned the stock, so this order was not under way.
                if self
                    .director
                    .current()
                    .is_some_and(|it| it.is_pause() && it.copy == copy && it.aim == Aim::Read)
                {
                    self.conduct.escaped.get_or_insert(copy);
                }
            }
            world.speak_as(self.nodes[copy], |context| {
                self.desks.borrow_mut()[copy].take(visit, context);
            });
        }
        has_some
    }

    fn direct(&mut self, world: &mut Live<'_>) -> bool {
        let seen = std::mem::take(&mut self.progress.seen);
        let beliefs = self.beliefs.borrow();
        let home = beliefs.home().map(|node| world.history().name(node).to_owned());
        let situation = Situation {
            now: world.now(),
            server: home.as_deref(),
            running: (0..self.copies.len()).filter(|copy| self.copies[*copy].runs()).collect(),
            waiting: beliefs.waiting(),
            is_held: beliefs.is_held(),
            expiry: beliefs.expiry(),
            bounds: self.bounds,
        };
        if beliefs.uses_lock() || self.conduct.has_visits {
            self.conduct.first_request.get_or_insert(situation.now);
        }
        if self.conduct.first_grant.is_some() {
            self.conduct.rivals.extend(&situation.waiting);
        }
        // A run that closes begins no more faults.
        let is_directed = self.progress.closing.is_none() || self.director.current().is_some();
        let has_changed = is_directed && self.director.turn(&seen, &situation, world);
        if has_changed {
            let late =
                self.director.current().filter(|it| it.holds_order()).map(|it| self.nodes[it.copy]);
            let (store, till) = &self.till;
            world.speak_as(*store, |context| till.borrow_mut().hold_back(late, context));
        }
        has_changed
    }

    /// Passes the copies' commands on to the servers.
    fn take_commands(&mut self, world: &mut Live<'_>) -> bool {
        let mut speakers = self.gateway.borrow_mut().take_speakers();
        if self.progress.closing.is_some() {
            let beliefs = self.beliefs.borrow();
            speakers
                .retain(|(home, _)| beliefs.copy(*home).is_some_and(|copy| beliefs.holds(copy)));
        }
        for (home, ids) in &speakers {
            world.speak_as(*home, |context| self.gateway.borrow_mut().speak(ids, context));
        }
        for copy in std::mem::take(&mut self.beliefs.borrow_mut().senders) {
            self.conduct.act(copy, self.progress.looked);
        }
        !speakers.is_empty()
    }

    /// A server that is down refuses connections. So does a host without power: a client whose
    /// connection is accepted takes the host for alive, and looks for no new master.
    fn set_doors(&mut self, world: &mut Live<'_>) {
        for copy in 0..self.copies.len() {
            for (server, place) in self.places.iter().enumerate() {
                let (health, door) = (world.health(place.node), copy * self.places.len() + server);
                // It tries again at the next turn.
                let _ = self.sockets.set_door(door, !matches!(health, Health::Down | Health::Dark));
                if matches!(health, Health::Down | Health::Dark) {
                    self.doors.reserve(door);
                }
            }
        }
    }

    /// Ends all processes.
    pub fn close(mut self, now: SimTime) -> Result<Remains, TrialError> {
        for copy in (0..self.copies.len()).filter(|copy| self.beliefs.borrow().holds(*copy)) {
            self.conduct.computing.end_hold(copy, self.copies[copy].computed());
        }
        self.copies.iter_mut().for_each(|copy| copy.kill(now));
        let (time, unrepeatable) = match &self.pace {
            Pace::Real(_) => (Time::Real, Vec::new()),
            Pace::Virtual(supervised) => (Time::Virtual, supervised.unrepeatable()),
        };
        let Self { copies, director, conduct, progress: Progress { error, end, .. }, .. } = self;
        error.map_or(Ok(Remains { copies, director, conduct, end, time, unrepeatable }), Err)
    }
}

impl Outside for Stage<'_> {
    fn wait(&mut self, next: Option<SimTime>) -> Option<SimTime> {
        self.wait_until(next)
    }

    fn hear(&mut self, history: &History, news: &[Record]) {
        self.gateway.borrow_mut().hear(history, news);
        if let Some(Err(error)) = self.real.as_mut().map(|real| real.hear(news)) {
            self.fail(TrialError::System(error));
        }
        let mut beliefs = self.beliefs.borrow_mut();
        let first = history.records().len() - news.len();
        for (id, record) in (first as u32..).map(RecordId).zip(news) {
            let is_of_clock =
                matches!(record.event, Event::ClockJumped { .. } | Event::ClockDrifts { .. });
            self.progress.has_wrong_clock |= is_of_clock;
            let Some(copy) = beliefs.copy(record.node) else {
                let age = record.at.saturating_since(self.progress.began.unwrap_or(record.at));
                let unix_time = (!self.progress.has_wrong_clock).then(|| self.pace.unix_time(age));
                match history
                    .note_of(record)
                    .and_then(|note| beliefs.follow(history, record, note, unix_time))
                {
                    Some(Change::Released(copy)) => self.progress.freed.push(copy),
                    Some(Change::Expired) => self.progress.seen.push(Seen::Expired),
                    None => {}
                }
                continue;
            };
            self.copies[copy].follow(record.event);
            match record.event {
                Event::Delivered(message) => {
                    // The copy may get the lock with this message, and computes before the stage reads its line.
                    if !beliefs.holds(copy) {
                        self.conduct.computing.begin_hold(copy, self.copies[copy].computed());
                    }
                    let message = &history.message(message).message;
                    self.conduct.answer(message);
                    let is_look = beliefs.answer(copy, id, record.at, message);
                    if is_look && !self.progress.freed.contains(&copy) {
                        self.progress.seen.push(Seen::Looks(copy));
                    }
                }
                Event::Paused => self.conduct.pause(copy, self.pace.now()),
                Event::Resumed => self.conduct.resume(copy),
                Event::Crashed | Event::PowerLost => {
                    self.copies[copy].kill(record.at);
                    self.gateway.borrow_mut().leave(record.node);
                    self.desks.borrow_mut()[copy].clear();
                    beliefs.die(copy);
                    self.progress.seen.push(Seen::Left(copy));
                }
                Event::Started { incarnation: 1.. } => self.progress.restarts.push(copy),
                Event::Noted(note) => match history.note(note) {
                    Note::StockSeen { stock: 1.., .. } => {
                        if beliefs.holds(copy) {
                            self.progress.seen.push(Seen::Reads(copy));
                        } else if beliefs.read_early(copy) {
                            self.progress.seen.extend([Seen::Acquired(copy), Seen::Reads(copy)]);
                        }
                    }
                    Note::OrderPlaced { .. } => self.progress.seen.push(Seen::Ordered(copy)),
                    _ => {}
                },
                _ => {}
            }
        }
    }

    fn take_turn(&mut self, world: &mut Live<'_>) -> bool {
        if self.progress.began.is_none() {
            self.progress.began = Some(world.now());
            (0..self.copies.len()).for_each(|copy| self.start(copy));
        }
        for copy in std::mem::take(&mut self.progress.restarts) {
            self.start(copy);
        }
        self.beliefs.borrow_mut().now = world.now();
        // First the requests, then the lines: whatever a copy has printed before a request is there.
        let visits = self.shop.visits(&mut |stream| self.sockets.watch(stream));
        self.read_copies(world);
        let mut acted = self.end_holds(world);
        acted |= self.take_visits(visits, world);
        acted |= self.direct(world);
        self.set_doors(world);
        acted |= self.take_commands(world);
        match self.real.as_mut().map(|real| real.turn(&mut self.sockets, world)) {
            Some(Ok(served)) => acted |= served,
            Some(Err(failure)) => self.fail(TrialError::Ended(failure)),
            None => {}
        }
        if !acted {
            let end = self.progress.end;
            self.progress.end = end.or_else(|| self.end(world));
        }
        acted
    }
}
