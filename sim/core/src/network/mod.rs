//! Machines on a small network, for tests of what they do together: what is said on a connection keeps its order, timers
//! are exact, disks keep what was synced, processes crash, hosts lose their power, links can be cut. What the world adds
//! to that, faults above all, is not here.

mod disk;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::RangeInclusive;

pub use self::disk::{Disk, Synced};
use crate::machine::{
    Boot, CloseReason, ConnectionId, Context, DiskToken, Effect, Input, Machine, NodeId, TimerId,
};
use crate::message::Message;
use crate::note::Note;
use crate::random::Random;
use crate::time::{LocalClock, Mono, Wall};

pub const MILLI: u64 = 1_000_000;

/// The time at which a network begins, on all clocks.
pub const START_MS: u64 = 1_700_000_000_000;

/// Who the clients are. They are no machines: a test does what they do.
pub const CLIENTS: NodeId = NodeId(999);

enum Event {
    Started,
    Accepted { connection: ConnectionId, peer: NodeId },
    Connected { connection: ConnectionId },
    Message { connection: ConnectionId, message: Message },
    Closed { connection: ConnectionId, reason: CloseReason },
    Timer { timer: TimerId, at: Mono },
    DiskDone(DiskToken, Option<Synced>),
}

/// A connection.
struct Line {
    ends: [NodeId; 2],
    /// When the last message to each end arrives.
    last: BTreeMap<NodeId, u64>,
    /// The host of an end has lost its power, and does not know the connection any longer.
    forgotten_by: Option<NodeId>,
    /// An end has closed it; what was sent before is still under way.
    is_closed: bool,
}

/// Machines, their hosts, and what is under way between them.
pub struct Network<M> {
    machines: BTreeMap<NodeId, M>,
    pub disks: BTreeMap<NodeId, Disk>,
    /// How many processes each node has had.
    starts: BTreeMap<NodeId, u32>,
    queue: BTreeMap<(u64, u64), (NodeId, Event)>,
    timers: BTreeMap<(NodeId, TimerId), Mono>,
    lines: BTreeMap<ConnectionId, Line>,
    /// Links that let nothing through, one way; what is sent waits for their end.
    cut: BTreeSet<(NodeId, NodeId)>,
    held: VecDeque<(NodeId, NodeId, Event)>,
    heard: BTreeMap<ConnectionId, VecDeque<Message>>,
    /// When, who, what.
    pub notes: Vec<(u64, NodeId, Note)>,
    /// Each message with its sender, if a test has put a list here.
    pub sent: Option<Vec<(NodeId, Message)>>,
    /// By how much wall clocks are wrong, in milliseconds.
    offsets_ms: BTreeMap<NodeId, i64>,
    /// How long a message takes, in nanoseconds.
    latency: RangeInclusive<u64>,
    pub sync_takes_ms: u64,
    pub write_takes_nanos: u64,
    pub random: Random,
    now: u64,
    sequence: u64,
    next_connection: u32,
}

impl<M: AsMut<dyn Machine>> Network<M> {
    /// Lets time pass.
    pub fn pass(&mut self, millis: u64) {
        let end_ms = self.now_ms() + millis;
        while self.step(end_ms, |machine, input, context| machine.as_mut().handle(input, context)) {
        }
    }
}

impl<M> Network<M> {
    /// A network with nobody on it.
    pub fn empty(latency: RangeInclusive<u64>, seed: u64) -> Self {
        Self {
            machines: BTreeMap::new(),
            disks: BTreeMap::new(),
            starts: BTreeMap::new(),
            queue: BTreeMap::new(),
            timers: BTreeMap::new(),
            lines: BTreeMap::new(),
            cut: BTreeSet::new(),
            held: VecDeque::new(),
            heard: BTreeMap::new(),
            notes: Vec::new(),
            sent: None,
            offsets_ms: BTreeMap::new(),
            latency,
            sync_takes_ms: 0,
            write_takes_nanos: MILLI / 100,
            random: Random::new(seed, 77),
            now: START_MS * MILLI,
            sequence: 0,
            next_connection: 1,
        }
    }

    /// The process on a node, if there is one.
    pub fn machine(&self, node: u16) -> Option<&M> {
        self.machines.get(&NodeId(node))
    }

    /// What time it is, in milliseconds.
    pub const fn now_ms(&self) -> u64 {
        self.now / MILLI
    }

    /// Starts a process on a node, with the files that the last one there has left.
    pub fn start(&mut self, node: u16, make: impl FnOnce(Boot) -> M) {
        let node = NodeId(node);
        let incarnation = self.starts.get(&node).copied().unwrap_or(0);
        self.starts.insert(node, incarnation + 1);
        let boot = Boot {
            node,
            incarnation,
            random: Random::new(u64::from(node.0), u64::from(incarnation)),
            files: self.disks.entry(node).or_default().files(),
            clock: self.clock(node),
        };
        self.machines.insert(node, make(boot));
        self.push(0, node, Event::Started);
    }

    /// Ends a node's process: what it wrote is kept, its peers hear of it.
    pub fn crash(&mut self, node: u16) {
        let node = NodeId(node);
        self.end(node);
        let its = self.lines.iter().filter(|(_, line)| line.ends.contains(&node));
        let its: Vec<ConnectionId> = its.map(|(connection, _)| *connection).collect();
        its.into_iter().for_each(|connection| self.close(node, connection));
    }

    /// Ends a node's host: what it did not sync is lost, and its peers hear nothing.
    pub fn lose_power(&mut self, node: u16) {
        let node = NodeId(node);
        self.end(node);
        self.disks.entry(node).or_default().lose_power();
        self.held.retain(|(from, _, _)| *from != node);
        for line in self.lines.values_mut().filter(|line| line.ends.contains(&node)) {
            line.forgotten_by = Some(node);
        }
    }

    /// What was under way to a process, from its disk too, does not get to the next one.
    fn end(&mut self, node: NodeId) {
        self.machines.remove(&node);
        self.timers.retain(|(of, _), _| *of != node);
        self.queue.retain(|_, (of, _)| *of != node);
        self.held.retain(|(_, to, _)| *to != node);
    }

    /// Cuts two nodes off from each other.
    pub fn cut(&mut self, one: u16, other: u16) {
        self.cut_one_way(one, other);
        self.cut_one_way(other, one);
    }

    /// Lets nothing that one node says get to the other.
    pub fn cut_one_way(&mut self, from: u16, to: u16) {
        self.cut.insert((NodeId(from), NodeId(to)));
    }

    /// Joins all that was cut; what has waited gets through.
    pub fn heal(&mut self) {
        self.cut_only([]);
    }

    /// Cuts these pairs of nodes, and joins all others.
    pub fn cut_only(&mut self, pairs: impl IntoIterator<Item = (u16, u16)>) {
        self.cut.clear();
        pairs.into_iter().for_each(|(one, other)| self.cut(one, other));
        for (from, to, event) in std::mem::take(&mut self.held) {
            self.send(from, to, event);
        }
    }

    /// Sets a node's wall clock by so many milliseconds.
    pub fn jump(&mut self, node: u16, by_ms: i64) {
        *self.offsets_ms.entry(NodeId(node)).or_default() += by_ms;
    }

    /// Hands the next event to `handle`. If there is none until `end_ms`, sets the time to that and returns false.
    pub fn step(
        &mut self,
        end_ms: u64,
        handle: impl FnOnce(&mut M, Input<'_>, &mut Context<'_>),
    ) -> bool {
        let Some(entry) = self.queue.first_entry().filter(|it| it.key().0 <= end_ms * MILLI) else {
            self.now = end_ms * MILLI;
            return false;
        };
        self.now = entry.key().0;
        let (node, event) = entry.remove();
        self.deliver(node, event, handle);
        true
    }

    /// Lets the process on a node act, if there is one, and carries out its effects.
    pub fn act<T>(
        &mut self,
        node: u16,
        act: impl FnOnce(&mut M, &mut Context<'_>) -> T,
    ) -> Option<T> {
        let (node, mut outbox) = (NodeId(node), Vec::new());
        let mut context = Context::new(self.clock(node), &mut self.next_connection, &mut outbox);
        let result = act(self.machines.get_mut(&node)?, &mut context);
        outbox.into_iter().for_each(|effect| self.carry_out(node, effect));
        Some(result)
    }

    /// A client's connection to a node.
    pub fn client(&mut self, node: u16) -> ConnectionId {
        let connection = ConnectionId(self.next_connection);
        self.next_connection += 1;
        self.open(connection, CLIENTS, NodeId(node));
        connection
    }

    /// A client says something, if its connection is still open.
    pub fn say(&mut self, connection: ConnectionId, message: Message) {
        self.write(CLIENTS, connection, message);
    }

    /// What a client has been told and nobody has asked about yet.
    pub fn heard(&mut self, connection: ConnectionId) -> &mut VecDeque<Message> {
        self.heard.entry(connection).or_default()
    }

    /// A client closes its connection.
    pub fn hang_up(&mut self, connection: ConnectionId) {
        self.close(CLIENTS, connection);
    }

    /// True until somebody closes a connection.
    pub fn is_open(&self, connection: ConnectionId) -> bool {
        let line = self.lines.get(&connection);
        line.is_some_and(|line| line.forgotten_by.is_none() && !line.is_closed)
    }

    fn clock(&self, node: NodeId) -> LocalClock {
        let offset_ms = self.offsets_ms.get(&node).copied().unwrap_or(0);
        let wall = self.now.saturating_add_signed(offset_ms * MILLI.cast_signed());
        LocalClock { wall: Wall::from_nanos(wall), mono: Mono::from_nanos(self.now) }
    }

    fn push(&mut self, after: u64, node: NodeId, event: Event) {
        self.sequence += 1;
        self.queue.insert((self.now + after, self.sequence), (node, event));
    }

    /// Sends something that arrives after all that was sent that way on the same connection.
    fn send(&mut self, from: NodeId, to: NodeId, event: Event) {
        if self.cut.contains(&(from, to)) {
            return self.held.push_back((from, to, event));
        }
        let mut at = self.now + self.random.range(self.latency.clone());
        let connection = match &event {
            Event::Accepted { connection, .. }
            | Event::Connected { connection }
            | Event::Message { connection, .. }
            | Event::Closed { connection, .. } => Some(*connection),
            _ => None,
        };
        if let Some(line) = connection.and_then(|connection| self.lines.get_mut(&connection)) {
            let last = line.last.entry(to).or_insert(0);
            at = at.max(*last);
            *last = at;
        }
        self.push(at - self.now, to, event);
    }

    fn open(&mut self, connection: ConnectionId, from: NodeId, to: NodeId) {
        let line =
            Line { ends: [from, to], last: BTreeMap::new(), forgotten_by: None, is_closed: false };
        self.lines.insert(connection, line);
        if !self.machines.contains_key(&to) {
            return self.close(to, connection);
        }
        self.send(from, to, Event::Accepted { connection, peer: from });
        if from == CLIENTS {
            return;
        }
        // The answer takes its time as well, and does not come while the way is cut.
        let connected = Event::Connected { connection };
        if self.cut.contains(&(from, to)) {
            self.held.push_back((from, from, connected));
        } else {
            self.push(2 * MILLI, from, connected);
        }
    }

    fn write(&mut self, from: NodeId, connection: ConnectionId, message: Message) {
        let Some((line, to)) = open_line(&mut self.lines, connection, from) else { return };
        if line.forgotten_by != Some(to) {
            self.send(from, to, Event::Message { connection, message });
        } else if self.machines.contains_key(&to) {
            line.is_closed = true;
            self.send(to, from, Event::Closed { connection, reason: CloseReason::Reset });
        }
    }

    fn close(&mut self, by: NodeId, connection: ConnectionId) {
        let Some((line, peer)) = open_line(&mut self.lines, connection, by) else { return };
        line.is_closed = true;
        if line.forgotten_by.is_none() {
            self.send(by, peer, Event::Closed { connection, reason: CloseReason::ByPeer });
        }
    }

    fn deliver(
        &mut self,
        node: NodeId,
        event: Event,
        handle: impl FnOnce(&mut M, Input<'_>, &mut Context<'_>),
    ) {
        if node == CLIENTS {
            if let Event::Message { connection, message } = event {
                self.heard(connection).push_back(message);
            }
            return;
        }
        let input = match &event {
            Event::Started => Input::Started,
            Event::Accepted { connection, peer } => {
                Input::Accepted { connection: *connection, peer: *peer }
            }
            Event::Connected { connection } if !self.is_open(*connection) => return,
            Event::Connected { connection } => Input::Connected { connection: *connection },
            Event::Message { connection, message } => {
                Input::Message { connection: *connection, message }
            }
            Event::Closed { connection, reason } => {
                Input::Closed { connection: *connection, reason: *reason }
            }
            Event::Timer { timer, at } => {
                if self.timers.get(&(node, *timer)) != Some(at) {
                    return;
                }
                self.timers.remove(&(node, *timer));
                Input::Timer(*timer)
            }
            Event::DiskDone(token, synced) => {
                synced.iter().for_each(|it| self.disks.entry(node).or_default().finish(it));
                Input::DiskDone(*token)
            }
        };
        self.act(node.0, |machine, context| handle(machine, input, context));
    }

    fn carry_out(&mut self, node: NodeId, effect: Effect) {
        match effect {
            Effect::Connect { connection, peer } => self.open(connection, node, peer),
            Effect::Send { connection, message } => {
                self.sent.iter_mut().for_each(|sent| sent.push((node, message.clone())));
                self.write(node, connection, message);
            }
            Effect::Close { connection } => self.close(node, connection),
            Effect::SetTimer { timer, at } => {
                self.timers.insert((node, timer), at);
                let after = at.as_nanos().saturating_sub(self.now);
                self.push(after, node, Event::Timer { timer, at });
            }
            Effect::CancelTimer { timer } => {
                self.timers.remove(&(node, timer));
            }
            Effect::Disk { token, operation } => {
                let synced = self.disks.entry(node).or_default().apply(&operation);
                let takes = if synced.is_some() {
                    self.sync_takes_ms * MILLI
                } else {
                    self.write_takes_nanos
                };
                self.push(takes, node, Event::DiskDone(token, synced));
            }
            Effect::Note(note) => self.notes.push((self.now_ms(), node, note)),
            Effect::Because(_) => {}
        }
    }
}

/// A connection that nobody has closed, and who is at its other end.
fn open_line(
    lines: &mut BTreeMap<ConnectionId, Line>,
    connection: ConnectionId,
    one: NodeId,
) -> Option<(&mut Line, NodeId)> {
    let line = lines.get_mut(&connection).filter(|line| !line.is_closed)?;
    let other = if line.ends[0] == one { line.ends[1] } else { line.ends[0] };
    Some((line, other))
}
