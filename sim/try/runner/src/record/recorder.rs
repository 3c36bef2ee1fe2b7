//! Follows the lines and the messages of the copies in one run. The numbers are those of copies.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_core::note::Note;
use fencepost_core::shop::ShopRequest;
use fencepost_protocols::{Purpose, Statement};
use fencepost_scenario::backends::protocol::ClientProtocol;
use fencepost_search::{Phase, State};
use fencepost_supervisor::FileUse;
use fencepost_try_logic::log::{ERRORS_OF_COPY, LockCommands, Observations};
use fencepost_try_logic::schedule::{Activity, Transit};
use fencepost_try_logic::step::Request;
use fencepost_world::SimTime;
use fencepost_world::history::{Event, History, MessageId, Record, RecordId};
use fencepost_world::live::Live;

use super::commands::command;
use super::files::Files;
use super::lock::{Change, LockTracker};
use super::protocol::{self, Line};
use super::steps::{Steps, request_of};
use super::traffic::{Calls, Reader};
use super::work::Work;
use crate::servers::wire::Chunk;

/// Data that a copy has sent before its pause reaches fencepost within this time.
const IN_FLIGHT: Duration = Duration::from_millis(500);

/// This many different mistakes in the lines of the protocol are reported.
const MOST_MISSPELT: usize = 5;

/// Returns the CPU time that a copy has had so far.
pub type Computed<'c> = &'c dyn Fn(usize) -> Option<Duration>;

pub struct Recorder {
    pub protocol: &'static dyn ClientProtocol,
    nodes: Vec<NodeId>,
    pub lock: Rc<RefCell<LockTracker>>,
    pub steps: Steps,
    pub commands: LockCommands,
    pub observations: Observations,
    pub calls: Calls,
    /// It follows the run only in rounds and after many errors. Other runs are read at their end.
    pub reader: Reader,
    /// The errors that the servers have sent to the copies, and their number at the last look for their cause.
    errors: usize,
    errors_seen: usize,
    /// What the scheduler has not heard yet.
    pub activity: Vec<Activity>,
    pub transits: Vec<Transit>,
    unnoted: Unnoted,
    copies: Copies,
    /// Whether the run has a baseline. The CPU time is then known, and the late releases matter.
    has_baseline: bool,
    /// The simulated Redis, if its commands count as statements.
    data_server: Option<String>,
    /// The reads and writes, if they stand for the holds.
    work: Option<Work>,
    /// The uses of files, if they count as statements.
    files: Option<Files>,
    /// Whether nothing else tells the end of the run where a job ends, unless a copy prints lines.
    follows_open_jobs: bool,
}

/// What the recorder has heard, and can write into the history only in a turn of the world.
#[derive(Default)]
struct Unnoted {
    /// The copies whose own command has freed the lock.
    freed: Vec<usize>,
    /// The jobs that have begun or ended.
    jobs: Vec<Activity>,
    statements: Vec<(NodeId, String)>,
}

#[derive(Default)]
struct Copies {
    /// The number of each copy's lines `acquired` less its lines `released`.
    unreleased: BTreeMap<usize, u64>,
    /// The copies whose last hold has ended with the line `lost`.
    losers: BTreeSet<usize>,
    /// The copies whose processes are stopped, and since when.
    stopped: BTreeMap<usize, SimTime>,
    /// The CPU time of each copy before its last grant.
    computed: BTreeMap<usize, Duration>,
}

impl Recorder {
    pub fn new(
        protocol: &'static dyn ClientProtocol,
        nodes: Vec<NodeId>,
        lock: Rc<RefCell<LockTracker>>,
        has_baseline: bool,
    ) -> Self {
        Self {
            protocol,
            nodes,
            lock,
            steps: Steps::default(),
            commands: LockCommands::default(),
            observations: Observations::default(),
            activity: Vec::new(),
            transits: Vec::new(),
            unnoted: Unnoted::default(),
            copies: Copies::default(),
            has_baseline,
            calls: Calls::default(),
            reader: Reader::default(),
            errors: 0,
            errors_seen: 0,
            data_server: None,
            work: None,
            files: None,
            follows_open_jobs: false,
        }
    }

    pub fn reading_commands(self, server: Option<&String>) -> Self {
        Self { data_server: server.cloned(), ..self }
    }

    pub fn following_files(self, files: Option<Files>) -> Self {
        Self { files, ..self }
    }

    pub fn following_open_jobs(self, follows_open_jobs: bool) -> Self {
        Self { follows_open_jobs, ..self }
    }

    /// Returns a request as a part of [`Observations::open_jobs`].
    fn statement_of_job(&self, message: &Message) -> Option<Statement> {
        let Observations { lines, shop, .. } = &self.observations;
        if !self.follows_open_jobs || lines.has_any || shop.is_used {
            return None;
        }
        let request = self.request_of(message);
        match (request.statement, message) {
            _ if request.is_ping || request.opens_connection => None,
            (Some((_, statement)), _) => Some(statement),
            (None, Message::Redis(words)) => {
                Some(fencepost_protocols::Request::of_redis(words).statement)
            }
            (None, _) => None,
        }
    }

    /// Whether a run that closes still passes on this request of a copy.
    pub fn is_at_work(&mut self, copy: usize, next: Option<&Message>) -> bool {
        let next = next.and_then(|it| self.statement_of_job(it));
        let Observations { open_jobs, statements, .. } = &mut self.observations;
        self.lock.borrow().holds(copy)
            || open_jobs.goes_on_with(copy, next.as_ref())
            || next.is_none() && statements.has_written(copy)
    }

    pub fn following_work(self, follows_work: bool) -> Self {
        Self { work: follows_work.then(Work::default), ..self }
    }

    pub fn request_of(&self, message: &Message) -> Request {
        let mut request = request_of(self.protocol, message);
        // Otherwise the release would be no moment of its own.
        request.form.take_if(|_| self.lock.borrow().is_release_like_take(self.protocol, message));
        if let (Message::Redis(words), Some(server), false) =
            (message, &self.data_server, request.watches_servers)
        {
            request.statement =
                Some((server.clone(), fencepost_protocols::Request::of_redis(words).statement));
        }
        request
    }

    /// Returns whether the line is one of the protocol.
    pub fn line(
        &mut self,
        copy: usize,
        text: &str,
        computed: Computed<'_>,
        world: &mut Live<'_>,
    ) -> bool {
        let lines = protocol::read(text).unwrap_or_else(|mistake| {
            let known = &mut self.observations.lines.misspelt;
            known.extend(
                Some(mistake).filter(|it| known.len() < MOST_MISSPELT && !known.contains(it)),
            );
            Vec::new()
        });
        for line in &lines {
            self.observations.lines.has_any = true;
            let open = self.copies.unreleased.entry(copy).or_default();
            match line {
                Line::Acquired { .. } => {
                    *open += 1;
                    self.copies.losers.remove(&copy);
                }
                Line::Released if *open == 0 => {
                    _ = self.observations.lines.released_alone.get_or_insert(copy)
                }
                Line::Released => *open -= 1,
                // `released` may follow, from the end of the same block.
                Line::Lost => _ = self.copies.losers.insert(copy),
            }
            if !self.lock.borrow().infers_jobs {
                self.declare(copy, *line, computed, world);
            }
        }
        !lines.is_empty()
    }

    fn declare(&mut self, copy: usize, line: Line, computed: Computed<'_>, world: &mut Live<'_>) {
        let has_begun = self.lock.borrow().has_begun_early(copy);
        world.speak_as(self.nodes[copy], |context| {
            self.lock.borrow_mut().declare(copy, line, context)
        });
        let is_grant = matches!(line, Line::Acquired { .. });
        self.steps.line(
            copy,
            if is_grant { Phase::Start } else { Phase::Done },
            &self.lock.borrow(),
        );
        if is_grant {
            // A second fault in the same hold could undo the harm of the first.
            self.activity.extend((!has_begun).then_some(Activity::Acquired(copy)));
            self.count_grant(copy, world);
        } else {
            self.leave(copy, computed);
        }
    }

    /// The process of a copy has ended by itself. Returns whether it had lost the lock before.
    pub fn end(&mut self, copy: usize, how: &str, world: &mut Live<'_>) -> bool {
        self.activity.extend(self.lock.borrow().holds(copy).then_some(Activity::Left(copy)));
        world.speak_as(self.nodes[copy], |context| {
            self.lock.borrow_mut().end(copy, context);
            context.note(Note::Event { event: "ends", detail: format!("with {how}") });
        });
        self.copies.losers.remove(&copy)
    }

    fn leave(&mut self, copy: usize, computed: Computed<'_>) {
        self.observations.contention.last_release = self.lock.borrow().now;
        self.activity.push(Activity::Left(copy));
        self.end_computing(copy, computed);
    }

    pub fn end_computing(&mut self, copy: usize, computed: Computed<'_>) {
        if let Some((before, after)) = self.copies.computed.remove(&copy).zip(computed(copy)) {
            self.observations.computed =
                self.observations.computed.max(after.saturating_sub(before));
        }
    }

    fn count_grant(&mut self, copy: usize, world: &mut Live<'_>) {
        let seen = &mut self.observations.contention;
        (seen.grants, seen.last_grant) = (seen.grants + 1, world.now());
        seen.first_grant.get_or_insert(world.now());
        seen.holders.insert(copy);
        seen.rivals.insert(copy);
        for (copy, node) in self.nodes.iter().enumerate() {
            world.speak_as(*node, |context| self.lock.borrow_mut().end_stray_wait(copy, context));
        }
    }

    /// Ends and begins the holds that no line has shown. `readers` are about to read the stock. Returns whether one has ended.
    pub fn infer_holds(
        &mut self,
        readers: &[usize],
        computed: Computed<'_>,
        world: &mut Live<'_>,
    ) -> bool {
        let freed = std::mem::take(&mut self.unnoted.freed);
        for &copy in &freed {
            self.leave(copy, computed);
            world.speak_as(self.nodes[copy], |context| {
                self.lock.borrow_mut().release(copy, context)
            });
        }
        for copy in 0..self.nodes.len() {
            if self.lock.borrow().seems_granted(copy)
                || readers.contains(&copy) && self.lock.borrow().read_begins_hold(copy)
            {
                self.declare(copy, Line::Acquired { token: None }, computed, world);
            }
        }
        // Each new job counts as a grant, if fencepost sees no lock.
        for activity in std::mem::take(&mut self.unnoted.jobs) {
            self.activity.push(activity);
            if let Activity::Acquired(copy) = activity {
                self.steps.line(copy, Phase::Start, &self.lock.borrow());
                self.count_grant(copy, world);
            }
        }
        !freed.is_empty()
    }

    /// Writes the statements into the timeline.
    pub fn note_statements(&mut self, world: &mut Live<'_>) {
        for (node, detail) in std::mem::take(&mut self.unnoted.statements) {
            world.speak_as(node, |context| context.note(Note::Event { event: "sends", detail }));
        }
    }

    /// Unless the copies' commands are their jobs, a job begins with the first use of a file after a request.
    pub fn file_use(&mut self, copy: usize, file_use: FileUse) {
        let written = (file_use == FileUse::Writes).then(|| (copy, self.lock.borrow().now));
        self.observations.file_writes.extend(written);
        let Some(files) = &mut self.files else { return };
        let (request, is_first) = files.follow(copy, file_use);
        if is_first && self.data_server.is_none() {
            self.unnoted.jobs.extend([Activity::Acquired(copy), Activity::Left(copy)]);
        }
        match file_use {
            FileUse::Writes => self.steps.written_file(copy, request, &self.lock.borrow()),
            _ => self.steps.before(copy, request, &self.lock.borrow()),
        }
    }

    /// A copy is about to send a request to the shop.
    pub fn before_shop(&mut self, copy: usize, request: ShopRequest) {
        let shop = &self.observations.shop;
        let lacks_token = (shop.has_token_on_read || shop.has_token_on_order)
            && matches!(request, ShopRequest::Write { token: None, .. });
        let request = self.request_of(&Message::Shop(request));
        self.steps.before_shop(copy, request, lacks_token, &self.lock.borrow());
    }

    /// A request of a copy goes to the shop.
    pub fn shop_request(&mut self, copy: usize, request: ShopRequest, world: &mut Live<'_>) {
        let shop = &mut self.observations.shop;
        shop.is_used = true;
        match request {
            ShopRequest::Read { token: Some(_) } => shop.has_token_on_read = true,
            ShopRequest::Read { token: None } => shop.has_read_without_token = true,
            ShopRequest::Write { token, .. } => {
                shop.has_token_on_order |= token.is_some();
                shop.has_order_without_token |= token.is_none();
                if !self.lock.borrow().holds(copy) && !self.lock.borrow().owns(copy) {
                    shop.wrote_outside.get_or_insert((copy, world.now()));
                }
            }
            // Such an order needs no lock. Without one, the order alone is the copy's work.
            _ if !self.lock.borrow().uses_lock() => {
                self.count_grant(copy, world);
                self.activity.extend([Activity::Acquired(copy), Activity::Left(copy)]);
            }
            _ => {}
        }
        let is_order = matches!(request, ShopRequest::Write { .. } | ShopRequest::Take { .. });
        self.activity.extend(is_order.then_some(Activity::Orders(copy)));
    }

    /// Notes who contends for the lock by now. The requests of a service to its real servers may be only its start.
    pub fn note_contention(&mut self, is_service: bool, now: SimTime) {
        let (lock, seen) = (self.lock.borrow(), &mut self.observations.contention);
        if lock.uses_lock()
            || self.observations.shop.is_used
            || !is_service && self.steps.real_server.is_some()
        {
            seen.first_request.get_or_insert(now);
        }
        if seen.first_grant.is_some() {
            seen.rivals.extend(lock.waiting());
        }
    }

    /// Whether so many new errors have come before any grant that the program may be unable to work.
    pub fn take_errors(&mut self) -> bool {
        let is_at_start = !self.has_baseline && self.observations.contention.first_grant.is_none();
        let are_many = self.errors > (2 * self.errors_seen).max(ERRORS_OF_COPY * self.nodes.len());
        if are_many {
            self.errors_seen = self.errors;
        }
        are_many && is_at_start
    }

    pub fn is_paused(&self, copy: usize) -> bool {
        self.copies.stopped.contains_key(&copy)
    }

    pub fn pause(&mut self, copy: usize, now: SimTime) {
        self.copies.stopped.insert(copy, now);
    }

    /// A copy has printed or sent something that had not arrived at the time `after`.
    pub fn note_activity(&mut self, copy: usize, after: SimTime) {
        if self.copies.stopped.get(&copy).is_some_and(|since| after >= *since + IN_FLIGHT) {
            self.observations.escaped.get_or_insert(copy);
        }
    }

    /// Follows a record of a server. `unix_time` is the time on its clock, if that is known.
    pub fn hear_server(&mut self, history: &History, record: &Record, unix_time: Option<Duration>) {
        let mut lock = self.lock.borrow_mut();
        if matches!(record.event, Event::Started { .. }) {
            lock.on_start(record.node, record.at);
        }
        let Some(note) = history.note_of(record) else { return };
        self.observations.shop.has_sold_twice |=
            matches!(note, Note::WriteTaken { before, after, .. } if after >= before);
        match lock.on_note(self.protocol, (history, record), note, unix_time, &mut self.commands) {
            Some(Change::Released(copy)) => {
                self.steps.release(copy);
                let ends_hold = lock.holds(copy) && lock.state(copy) != State::Holding;
                self.unnoted.freed.extend(ends_hold.then_some(copy));
            }
            Some(Change::Expired) => self.activity.push(Activity::Expired),
            None => {}
        }
    }

    /// Follows a record of a copy's own node.
    pub fn hear_copy(
        &mut self,
        copy: usize,
        history: &History,
        (id, record): (RecordId, &Record),
        computed: Computed<'_>,
    ) {
        let mut lock = self.lock.borrow_mut();
        match record.event {
            Event::Delivered(message) => {
                // The copy may get the lock with this message, and computes before the runner reads its line.
                if !lock.holds(copy) && !self.has_baseline {
                    self.copies.computed.extend(computed(copy).map(|it| (copy, it)));
                }
                let reply = history.message(message);
                let is_look = lock.on_reply(self.protocol, copy, id, record.at, reply);
                if is_look && !self.unnoted.freed.contains(&copy) {
                    self.activity.push(Activity::Looks(copy));
                }
            }
            Event::Resumed => _ = self.copies.stopped.remove(&copy),
            Event::Crashed | Event::PowerLost => {
                self.copies.stopped.remove(&copy);
                lock.die(copy);
                self.activity.push(Activity::Left(copy));
            }
            Event::Noted(note) => match history.note(note) {
                Note::StockSeen { stock: 1.., .. } if lock.holds(copy) => {
                    self.activity.push(Activity::Reads(copy))
                }
                Note::StockSeen { stock: 1.., .. } if lock.read_early(copy) => {
                    self.activity.extend([Activity::Acquired(copy), Activity::Reads(copy)]);
                }
                Note::OrderPlaced { .. } => {
                    self.activity.push(Activity::Ordered(copy));
                    // Without lines and without a lock on the servers, a hold is the time from a read to its order.
                    self.unnoted
                        .freed
                        .extend((lock.infers_holds && !lock.has_asked()).then_some(copy));
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Follows a message from or to a copy. Returns the copy if the message is its work, and no wait for the lock.
    pub fn hear_message(&mut self, history: &History, record: &Record) -> Option<usize> {
        let (id, transit) = match record.event {
            Event::Closed(connection) => {
                self.transits.push(Transit::Closed(connection));
                return None;
            }
            Event::Sent(id) => (id, None),
            Event::Blocked(id) | Event::Held(id) => (id, Some(Transit::Delayed(id))),
            Event::Delivered(id) | Event::Lost { message: id, .. } => (id, Some(Transit::Over(id))),
            _ => return None,
        };
        let sent = history.message(id);
        let [from, to] = [sent.from, sent.to].map(|node| self.lock.borrow().copy(node));
        match (transit, from, to) {
            (_, None, None) => {}
            (Some(transit), ..) => self.transits.push(transit),
            (None, Some(copy), _) => {
                return self.hear_request(copy, id, history, record.at).then_some(copy);
            }
            (None, _, Some(copy)) => self.hear_answer(copy, id, history, record.at),
        }
        None
    }

    /// Returns whether the request is work.
    fn hear_request(&mut self, copy: usize, id: MessageId, history: &History, at: SimTime) -> bool {
        let (sent, lock, protocol) = (history.message(id), self.lock.borrow(), self.protocol);
        let (request, name) = (self.request_of(&sent.message), lock.lock());
        let is_write = request.purpose() == Some(Purpose::Write);
        if let Some((_, statement)) = &request.statement {
            self.observations.statements.sent(copy, sent.connection, statement, at);
            if statement.purpose > Purpose::Session {
                self.unnoted.statements.push((sent.from, statement.name.clone()));
            }
        }
        if let Some(statement) = self.statement_of_job(&sent.message) {
            self.observations.open_jobs.sent(copy, statement);
        }
        if let Some(work) = &mut self.work {
            self.unnoted.jobs.extend(work.follow(copy, &sent.message));
        }
        self.files.iter_mut().for_each(|it| it.hear(copy, &request));
        self.steps.sent(copy, request, sent.connection, history.name(sent.to), &lock);
        if self.has_baseline {
            self.commands.all.extend(command(
                id,
                sent,
                at,
                protocol.names_lock(&sent.message, &name),
            ));
            self.transits.push(Transit::Sent(id));
        }
        if protocol.releases(&sent.message, &name) {
            self.steps.release(copy);
        }
        lock.holds(copy) || lock.owns(copy) || is_write
    }

    fn hear_answer(&mut self, copy: usize, id: MessageId, history: &History, at: SimTime) {
        let (sent, lock) = (history.message(id), self.lock.borrow());
        self.steps.coming(copy, at, sent.connection, &lock);
        let chunk = sent.message.get::<Chunk>();
        let is_error =
            chunk.and_then(Chunk::error).is_some() || self.protocol.is_error(&sent.message);
        self.errors += usize::from(is_error);
        let is_synced = chunk.is_some_and(|it| it.is_synced);
        let begins_job = self.observations.statements.answered(sent.connection, is_synced);
        if begins_job && lock.infers_jobs && self.work.is_none() {
            self.unnoted.jobs.extend([Activity::Acquired(copy), Activity::Left(copy)]);
        }
        // A copy that is refused may end before the holder prints its line.
        let is_refused = lock.state(copy) == State::Waiting && lock.is_taken_from(copy);
        self.observations.contention.rivals.extend(is_refused.then_some(copy));
    }
}

#[cfg(test)]
mod tests {
    use fencepost_scenario::scenario::Backend;

    use super::*;

    #[test]
    fn only_what_comes_well_after_the_pause_has_escaped_it() {
        let at = |millis| SimTime::after(Duration::from_millis(millis));
        let protocol = Backend::named("redis").unwrap().protocol().unwrap();
        let mut recorder = Recorder::new(protocol, Vec::new(), Rc::default(), false);
        recorder.pause(1, at(1_000));
        recorder.note_activity(1, at(1_100));
        recorder.note_activity(0, at(2_000));
        assert_eq!(recorder.observations.escaped, None);
        recorder.note_activity(1, at(2_000));
        assert_eq!(recorder.observations.escaped, Some(1));
    }
}
