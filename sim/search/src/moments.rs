//! Finds the moments of one client in a run without faults: the first and the last message of each
//! kind.
//!
//! For example, one `SET NX` gives three moments: before the client sends it, while it is on its
//! way, and while its answer is. A client that polls 50 times has them for its first and its last
//! poll.
//!
//! Messages between two servers give no moments.
//!
//! The budgets count only events, and a client can poll for hours. So no function here may go through
//! all moments again for each moment.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_core::lookup::Lookup;
use fencepost_core::machine::NodeId;
use fencepost_core::message::Sort;
use fencepost_core::note::Note;
use fencepost_core::shop::ShopRequest;
use fencepost_world::history::{Event, History, MessageId, Record};
use fencepost_world::{Role, SimTime};

use crate::clients::{Clients, State};

/// The time between a message and the moment before it or after it.
pub const INSTANT: Duration = Duration::from_nanos(1);

/// A user's tasks send a message within this time after they wake: each poll takes madsim up to 100 ns.
pub const TASKS_TAKE: Duration = Duration::from_micros(5);

/// A client has read its clock this long after its start.
const AFTER_START: Duration = Duration::from_millis(1);

/// A kind that later orders have more often than this is a part of every order.
const RARE: usize = 4;

/// The name of the packet that opens a connection.
const CONNECT: &str = "tcp-connect";

/// All messages from and to a watcher count as one kind.
const WATCHER: &str = "watcher";

/// A time at which a fault can begin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    pub at: Duration,
    /// The last time before the client reads the message. For other moments it is `at`.
    pub unread_until: Duration,
    pub kind: Kind,
    /// The other end of the message.
    pub peer: String,
    /// The server to which the client has sent its last request for the lock.
    pub own_server: Option<String>,
    /// Whether the client waits while another one holds the lock.
    pub is_queued: bool,
    /// Whether a pause now is like one at an earlier moment, as it is just after an input.
    pub follows_input: bool,
    /// Whether the message is a request that a timer of the client has caused.
    pub is_timed: bool,
    /// Whether the message is an answer that has waited for the server's disk.
    pub follows_disk: bool,
    /// Whether the message is a request that reads the stock.
    pub is_read: bool,
}

impl Moment {
    pub(crate) fn is(&self, phase: Phase, state: State) -> bool {
        self.kind.phase == phase && self.kind.state == state
    }

    /// Whether a timer lets a holder ask its server.
    pub fn is_renewal(&self) -> bool {
        self.is_timed && self.kind.state == State::Holding && !self.kind.is_of_store
    }

    pub fn is_connect(&self) -> bool {
        self.kind.name == CONNECT
    }
}

/// Moments of one kind differ only in their time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Kind {
    pub phase: Phase,
    pub state: State,
    /// The message's name. An answer also has the name of its request.
    pub name: String,
    /// Whether the message is about the stock, and not about the lock.
    pub is_of_store: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// The client has just started.
    Start,
    BeforeSending,
    /// The client's message is on its way.
    Sent,
    /// A message to the client is on its way.
    Coming,
    /// The client has read the last message of its order.
    Done,
    /// The client has read the stock on a server of its lock, and works.
    Working,
}

pub const fn time(at: SimTime) -> Duration {
    at.elapsed()
}

/// Returns all moments of a client, in the order of their times.
pub fn all(history: &History, client: NodeId, starts: Duration) -> Vec<Moment> {
    let mut finder = Finder {
        history,
        client,
        state: State::Idle,
        is_taken: false,
        last_request_followed_timer: false,
        last_disk: None,
        coming: Vec::new(),
        requests: BTreeMap::new(),
        own_server: None,
        all: Vec::new(),
    };
    let follows_input = false;
    finder.add(starts + AFTER_START, Phase::Start, Topic::default(), client, follows_input);
    let mut clients = Clients::of(history);
    let mut keepalives = history.keepalives().iter().peekable();
    for record in history.records() {
        while let Some((at, [from, to])) = keepalives.next_if(|(at, _)| *at <= record.at) {
            finder.keepalive(time(*at), *from, *to);
        }
        if clients.follow(history, record).is_some() {
            finder.is_taken = clients.holding() > 0;
        }
        if record.node == client {
            finder.state = clients.get(client).map(|it| it.state).unwrap_or_default();
        }
        finder.follow(record);
    }
    finder.all.sort_by_key(|it| it.at);
    finder.all
}

/// Keeps the first and the last moment of each kind. Later orders repeat the first ones, so after
/// `repeats_from` only rare kinds count.
pub fn first_and_last(all: &[Moment], repeats_from: Duration) -> Vec<Moment> {
    let mut kinds: BTreeMap<&Kind, Vec<usize>> = BTreeMap::new();
    all.iter().enumerate().for_each(|(place, it)| kinds.entry(&it.kind).or_default().push(place));
    let mut kept = BTreeSet::new();
    for places in kinds.values() {
        let early = places.partition_point(|place| all[*place].at < repeats_from);
        let is_in_every_order = places.len() - early > RARE;
        let counted = if is_in_every_order { early.max(1) } else { places.len() };
        kept.extend([places[0], places[counted - 1]]);
    }
    kept.into_iter().map(|place| all[place].clone()).collect()
}

/// Returns the pairs of messages from two servers that reach the client within this time. Each pair
/// of kinds counts once.
pub fn races(all: &[Moment], within: Duration) -> Vec<[Moment; 2]> {
    let mut coming: Vec<&Moment> = all.iter().filter(|it| it.kind.phase == Phase::Coming).collect();
    coming.sort_by_key(|it| it.unread_until);
    let mut known = BTreeSet::new();
    let mut is_race = |first: &Moment, second: &Moment| {
        let later = &all[all.partition_point(|it| it.at < first.unread_until)..];
        let mut between = later.iter().take_while(|it| it.at < second.at);
        let is_follow_up =
            |request: &Moment| request.kind.phase == Phase::Sent && request.peer == second.peer;
        let are_different = first.kind != second.kind && first.peer != second.peer;
        let are_close = second.unread_until < first.unread_until + within;
        are_different
            && are_close
            && !between.any(is_follow_up)
            && known.insert((first.kind.clone(), second.kind.clone()))
    };
    let races = coming.windows(2).filter(|two| is_race(two[0], two[1]));
    races.map(|two| [two[0].clone(), two[1].clone()]).collect()
}

/// Returns the name of a request that a timer sends now and then beside the orders, such as the
/// renewal of a session.
pub fn timed_request(all: &[Moment], repeats_from: Duration) -> Option<String> {
    let late =
        || all.iter().filter(|it| it.at >= repeats_from && it.kind.phase == Phase::BeforeSending);
    // A name can stand for several kinds, such as a renewal with and without the lock.
    let mut counts: Lookup<&str, usize> = Lookup::default();
    late().for_each(|it| *counts.get_or_default(&it.kind.name) += 1);
    let is_rare = |name| counts.get(&name).is_some_and(|count| *count <= 2 * RARE);
    let mut timed = late().filter(|it| it.is_timed && !it.kind.is_of_store);
    timed.find(|it| is_rare(it.kind.name.as_str())).map(|it| it.kind.name.clone())
}

/// The parts of a [`Moment`] that the message decides. The default stands for no message.
#[derive(Clone, Default)]
struct Topic {
    name: String,
    is_of_store: bool,
    is_read: bool,
}

struct Finder<'h> {
    history: &'h History,
    client: NodeId,
    state: State,
    /// Whether any client holds the lock.
    is_taken: bool,
    /// [`Finder::add`] copies this into [`Moment::is_timed`].
    last_request_followed_timer: bool,
    last_disk: Option<DiskDone>,
    coming: Vec<Coming>,
    /// The client's last request to each node.
    requests: BTreeMap<NodeId, Topic>,
    own_server: Option<NodeId>,
    all: Vec<Moment>,
}

/// A server's disk has finished an operation.
#[derive(PartialEq)]
struct DiskDone {
    server: NodeId,
    at: Duration,
}

/// A message on its way to the client.
struct Coming {
    message: MessageId,
    /// The place of its moment in [`Finder::all`].
    place: usize,
}

impl Finder<'_> {
    fn follow(&mut self, record: &Record) {
        let history = self.history;
        let at = time(record.at);
        let is_own = record.node == self.client;
        match record.event {
            Event::Connecting { peer, .. } if is_own => {
                let topic = Topic {
                    name: CONNECT.to_owned(),
                    is_of_store: self.is_store(peer),
                    is_read: false,
                };
                let is_chatter = false;
                self.add_around_sending(record, topic, peer, is_chatter);
            }
            Event::Sent(id) if is_own => self.client_sends(record, id),
            Event::Sent(id) if history.message(id).to == self.client => self.peer_sends(record, id),
            Event::Noted(id) if is_own && matches!(history.note(id), Note::Released { .. }) => {
                self.last_request_followed_timer = false;
                let follows_input = true;
                self.add(at + INSTANT, Phase::Done, Topic::default(), self.client, follows_input);
            }
            Event::Delivered(id) if is_own => self.client_reads(at, id),
            Event::DiskDone => self.last_disk = Some(DiskDone { server: record.node, at }),
            _ => {}
        }
    }

    fn is_store(&self, node: NodeId) -> bool {
        self.history.role(node) == Some(Role::Store)
    }

    fn client_sends(&mut self, record: &Record, id: MessageId) {
        let sent = self.history.message(id);
        let request = self.history.shop_request(&sent.message);
        let is_of_store = self.is_store(sent.to) || request.is_some();
        let is_read = matches!(request, Some(ShopRequest::Read { .. }));
        let is_server = matches!(self.history.role(sent.to), Some(Role::Server | Role::Replica));
        let is_chatter = sent.message.sort() == Sort::Chatter;
        if is_server && !is_of_store && !is_chatter {
            self.own_server = Some(sent.to);
        }
        let topic = Topic { name: sent.message.name().into_owned(), is_of_store, is_read };
        self.requests.insert(sent.to, topic.clone());
        self.add_around_sending(record, topic, sent.to, is_chatter);
    }

    fn peer_sends(&mut self, record: &Record, id: MessageId) {
        let message = &self.history.message(id).message;
        let request = self.requests.get(&record.node).filter(|_| message.sort() == Sort::Answer);
        let topic = Topic {
            name: format!("{} {}", message.name(), request.map_or("", |it| &it.name)),
            is_of_store: self.is_store(record.node) || request.is_some_and(|it| it.is_of_store),
            is_read: false,
        };
        self.last_request_followed_timer = false;
        self.coming.push(Coming { message: id, place: self.all.len() });
        let follows_input = false;
        self.add(time(record.at) + INSTANT, Phase::Coming, topic, record.node, follows_input);
    }

    /// Sets until when the message was unread. A read of the stock can add a moment too.
    fn client_reads(&mut self, at: Duration, id: MessageId) {
        let Some(entry) = self.coming.iter().position(|it| it.message == id) else { return };
        let place = self.coming.swap_remove(entry).place;
        self.all[place].unread_until = at - INSTANT;
        let Kind { name, is_of_store, .. } = self.all[place].kind.clone();
        let from = self.history.message(id).from;
        // A fault at these messages ends the order. Only a later one can go unnoticed.
        let is_stock_on_lock_server = is_of_store && !self.is_store(from);
        if is_stock_on_lock_server && self.state == State::Holding {
            let topic = Topic { name, is_of_store, is_read: false };
            let follows_input = true;
            self.add(at + INSTANT, Phase::Working, topic, from, follows_input);
        }
    }

    /// Adds the moments just before and just after the client sends something.
    fn add_around_sending(
        &mut self,
        record: &Record,
        topic: Topic,
        peer: NodeId,
        is_chatter: bool,
    ) {
        let at = time(record.at);
        let cause = record.cause.and_then(|cause| self.history.record(cause));
        let follows_input = cause.is_some_and(|it| matches!(it.event, Event::Delivered(_)));
        let is_request =
            !is_chatter && topic.name != CONNECT && self.history.role(peer) != Some(Role::Sentinel);
        self.last_request_followed_timer =
            is_request && cause.is_some_and(|it| it.event == Event::TimerFired);
        let before = at.saturating_sub(INSTANT);
        self.add(before, Phase::BeforeSending, topic.clone(), peer, follows_input);
        let follows_input = true;
        self.add(at + INSTANT, Phase::Sent, topic, peer, follows_input);
    }

    /// The kernel sends a keepalive and answers it in one step. So a fault that is to stop it
    /// begins before it.
    fn keepalive(&mut self, at: Duration, from: NodeId, to: NodeId) {
        if to == self.client {
            let topic = Topic { name: "tcp-keepalive".to_owned(), ..Topic::default() };
            let follows_input = true;
            self.add(at - INSTANT, Phase::Coming, topic, from, follows_input);
        }
    }

    fn add(
        &mut self,
        at: Duration,
        phase: Phase,
        Topic { name, is_of_store, is_read }: Topic,
        peer: NodeId,
        follows_input: bool,
    ) {
        let name_of = |node| self.history.name(node).to_owned();
        // A client asks the watchers for the master whatever it does with the lock.
        let is_watcher = self.history.role(peer) == Some(Role::Sentinel);
        let (state, name) =
            if is_watcher { (State::Idle, WATCHER.to_owned()) } else { (self.state, name) };
        self.all.push(Moment {
            at,
            unread_until: at,
            is_queued: self.state == State::Waiting && self.is_taken,
            kind: Kind { phase, state, name, is_of_store },
            peer: name_of(peer),
            own_server: self.own_server.map(name_of),
            follows_input,
            is_timed: self.last_request_followed_timer,
            is_read,
            follows_disk: phase == Phase::Coming
                && self.last_disk == Some(DiskDone { server: peer, at: at - INSTANT }),
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A count for each poll would take minutes.
    #[test]
    fn a_rare_request_is_found_after_a_day_of_polls() {
        let request = |second, name: &str| Moment {
            at: Duration::from_secs(second),
            unread_until: Duration::from_secs(second),
            kind: Kind {
                phase: Phase::BeforeSending,
                state: State::Waiting,
                name: name.to_owned(),
                is_of_store: false,
            },
            peer: String::new(),
            own_server: None,
            is_queued: true,
            follows_input: false,
            is_timed: true,
            follows_disk: false,
            is_read: false,
        };
        let polls = (0..86_400).map(|second| request(second, "poll"));
        let all = Vec::from_iter(polls.chain([request(86_400, "renew")]));
        assert_eq!(timed_request(&all, Duration::ZERO).as_deref(), Some("renew"));
    }
}
