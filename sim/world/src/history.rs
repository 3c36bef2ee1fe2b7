//! The history of a run: a list of typed records, to which the world only appends. The judge, the
//! reports and the digest read nothing else.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_core::machine::{CloseReason, ConnectionId, NodeId};
use fencepost_core::message::Message;
use fencepost_core::note::Note;
use fencepost_core::shop::{RedisStock, ShopRequest};
use fencepost_core::wire::redis::Reply;
use fencepost_core::wire::zookeeper::protocol::{Answer, Packet};
use fencepost_faults::FaultKind;
use serde::Serialize;

use super::recycled::Recycled;
use super::role::Role;
use super::time::SimTime;

/// The target for filters of `tracing`: the module's public path.
pub(crate) const TARGET: &str = "fencepost::world::history";

/// The position of a record in the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct RecordId(pub u32);

/// The position of a message among all messages of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct MessageId(pub u32);

/// The position of a note among all notes of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct NoteId(pub u32);

/// The position of a fault in its plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct FaultId(pub u32);

/// One event of a run, with its time, its node and its cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Record {
    /// The true time, which no process sees.
    pub at: SimTime,
    /// The record that caused this one: the input that the node was handling, or the fault.
    pub cause: Option<RecordId>,
    /// The node on which the event happened.
    pub node: NodeId,
    pub event: Event,
}

/// A signed number of nanoseconds.
///
/// The type is aligned to four bytes, so that an [`Event`] takes 12 bytes instead of 16, and a
/// [`Record`] 32 instead of 40.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[repr(Rust, packed(4))]
#[serde(into = "i64")]
pub struct SignedNanos(pub i64);

impl From<SignedNanos> for i64 {
    fn from(nanos: SignedNanos) -> Self {
        nanos.0
    }
}

const _: () = assert!(size_of::<Record>() == 32, "most of a history's memory is records");

/// Why a message never arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum LossReason {
    /// The connection was closed or reset before the message arrived.
    ConnectionGone,
    /// The sender's host lost its power before the message had left it.
    SenderLostPower,
    /// The sender's kernel gave up retransmitting.
    GaveUp,
    /// The receiving process ended before it read the message.
    ReceiverGone,
}

/// The kind of a record, with its details.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Event {
    /// The process started.
    Started {
        /// The number of restarts before this start.
        incarnation: u32,
    },
    /// The process wrote a message to a connection.
    Sent(MessageId),
    /// The process read a message.
    Delivered(MessageId),
    /// A message reached the host of a paused process, and waits there.
    Waiting(MessageId),
    /// A message met a partition. The sender's kernel retransmits it.
    Blocked(MessageId),
    /// A fault holds a message back.
    Held(MessageId),
    /// A message will never arrive.
    Lost { message: MessageId, reason: LossReason },
    /// The process asked for a connection.
    Connecting {
        connection: ConnectionId,
        /// The node that the process connects to.
        peer: NodeId,
    },
    /// The process learned that its connection is open.
    Connected(ConnectionId),
    /// The process accepted a connection from a peer.
    Accepted(ConnectionId),
    /// The process closed a connection.
    Closed(ConnectionId),
    /// The process learned that a connection is gone.
    ConnectionLost { connection: ConnectionId, reason: CloseReason },
    /// A timer of the process fired.
    TimerFired,
    /// A disk operation of the process is done.
    DiskDone,
    /// The process wrote a note, such as "lock acquired".
    Noted(NoteId),
    /// A fault began.
    FaultBegan(FaultId),
    /// A fault ended.
    FaultEnded(FaultId),
    /// The process was paused.
    Paused,
    /// The process runs again after a pause.
    Resumed,
    /// The process crashed. Its host still runs.
    Crashed,
    /// The host lost its power.
    PowerLost,
    /// The wall clock was set.
    ClockJumped { by_nanos: SignedNanos },
    /// The rate of both clocks was changed.
    ClockDrifts {
        /// How much too fast the clocks run, in parts per million.
        ppm: i32,
    },
    /// The process's own async tasks asked for an effect, such as sending a message. The cause is
    /// the record that woke them. There is no cause if they woke by themselves, for example after a
    /// sleep.
    TasksRan,
    /// An operator sent the process a command.
    OperatorAsked,
}

impl Event {
    /// Returns the event's name in reports, which is also its name in serde.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Started { .. } => "started",
            Self::Sent(_) => "sent",
            Self::Delivered(_) => "delivered",
            Self::Waiting(_) => "waiting",
            Self::Blocked(_) => "blocked",
            Self::Held(_) => "held",
            Self::Lost { .. } => "lost",
            Self::Connecting { .. } => "connecting",
            Self::Connected(_) => "connected",
            Self::Accepted(_) => "accepted",
            Self::Closed(_) => "closed",
            Self::ConnectionLost { .. } => "connection-lost",
            Self::TimerFired => "timer-fired",
            Self::DiskDone => "disk-done",
            Self::OperatorAsked => "operator-asked",
            Self::Noted(_) => "noted",
            Self::FaultBegan(_) => "fault-began",
            Self::FaultEnded(_) => "fault-ended",
            Self::Paused => "paused",
            Self::Resumed => "resumed",
            Self::Crashed => "crashed",
            Self::PowerLost => "power-lost",
            Self::ClockJumped { .. } => "clock-jumped",
            Self::ClockDrifts { .. } => "clock-drifts",
            Self::TasksRan => "tasks-ran",
        }
    }
}

/// A message with its sender, its receiver and its connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Envelope {
    pub message: Message,
    pub from: NodeId,
    pub to: NodeId,
    pub connection: ConnectionId,
    /// The record of the sending.
    pub sent: RecordId,
}

/// Everything that happened in a run.
///
/// A live run forgets old records (see [`live`](super::live)). The methods that look up a forgotten
/// message, note or sending time panic.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// The names of the nodes, by [`NodeId`].
    pub nodes: Vec<String>,
    /// The kinds of the planned faults, by [`FaultId`].
    pub faults: Vec<FaultKind>,
    /// The role of each node, if the world has roles.
    roles: Vec<Role>,
    pub(crate) store_issues_tokens: bool,
    pub(crate) store_has_version: bool,
    pub(crate) redis_stock: Option<RedisStock>,
    pub(crate) is_own_sale: bool,
    /// The end of the run, which can be after the last record.
    ended: SimTime,
    /// For each fault, when the last operation that it slowed is done.
    slowed_until: BTreeMap<FaultId, SimTime>,
    /// The keepalives that TCP has sent. They are no records, since no process sees them.
    keepalives: Vec<(SimTime, [NodeId; 2])>,
    lists: Recycled,
    delivered: u64,
    payload_bytes: u64,
    skipped_messages: u64,
    forgotten: Forgotten,
}

/// The part of the history that a live run has dropped.
#[derive(Clone, Debug, Default)]
struct Forgotten {
    /// How many there were of each. The numbers begin anew after 2^32.
    records: u32,
    messages: u32,
    notes: u32,
    /// Messages of that time that are still under way.
    kept: BTreeMap<MessageId, Envelope>,
}

impl History {
    /// Returns an empty history for these nodes and faults.
    pub fn new(nodes: Vec<String>, faults: Vec<FaultKind>) -> Self {
        Self { nodes, faults, lists: Recycled::new(), ..Self::default() }
    }

    /// Returns all records, in order.
    pub fn records(&self) -> &[Record] {
        &self.lists.records
    }

    /// Returns all messages that were sent, in order.
    pub fn messages(&self) -> &[Envelope] {
        &self.lists.messages
    }

    #[inline]
    pub fn message(&self, id: MessageId) -> &Envelope {
        let place = id.0.wrapping_sub(self.forgotten.messages) as usize;
        self.lists.messages.get(place).unwrap_or_else(|| &self.forgotten.kept[&id])
    }

    /// Returns a record, or `None` if the history has forgotten it.
    pub fn record(&self, id: RecordId) -> Option<&Record> {
        self.lists.records.get(self.place(id))
    }

    #[inline]
    fn place(&self, id: RecordId) -> usize {
        id.0.wrapping_sub(self.forgotten.records) as usize
    }

    /// Returns the note that a record is about, or `None` if it is about something else.
    pub fn note_of(&self, record: &Record) -> Option<&Note> {
        match record.event {
            Event::Noted(id) => Some(self.note(id)),
            _ => None,
        }
    }

    pub fn note(&self, id: NoteId) -> &Note {
        &self.lists.notes[id.0.wrapping_sub(self.forgotten.notes) as usize]
    }

    /// Returns all notes in order, each with its record and the record's id.
    ///
    /// This is faster than going through the records, since most of them are about messages and
    /// timers.
    pub fn notes(&self) -> impl Iterator<Item = (RecordId, &Record, &Note)> {
        let noted = self.lists.noted.iter().zip(&self.lists.notes);
        noted.map(|(id, note)| (*id, &self.lists.records[self.place(*id)], note))
    }

    /// Returns the records of all faults that begin or end and of all processes that crash or lose
    /// their power, in order.
    pub fn incidents(&self) -> impl Iterator<Item = (RecordId, &Record)> {
        self.lists.incidents.iter().map(|id| (*id, &self.lists.records[self.place(*id)]))
    }

    /// Returns the records of all processes that crash or lose their power, in order.
    pub fn deaths(&self) -> impl Iterator<Item = (RecordId, &Record)> {
        let is_death = |record: &Record| matches!(record.event, Event::Crashed | Event::PowerLost);
        self.incidents().filter(move |(_, record)| is_death(record))
    }

    /// Says what each node is there for, by its number.
    #[doc(hidden)]
    pub fn set_roles(&mut self, roles: Vec<Role>) {
        self.roles = roles;
    }

    /// Changes the messages and the notes of a finished run, so that its report has no secrets.
    #[doc(hidden)]
    pub fn rewrite(&mut self, message: &dyn Fn(&mut Message), note: &dyn Fn(&mut Note)) {
        self.lists.messages.iter_mut().for_each(|it| message(&mut it.message));
        self.lists.notes.iter_mut().for_each(note);
    }

    /// Returns the token of a grant, unless the clients ignore it because they claim theirs from the store.
    #[doc(hidden)]
    pub fn lock_token(&self, token: Option<u64>) -> Option<u64> {
        token.filter(|_| !self.store_issues_tokens)
    }

    /// Whether the tokens in the store's notes are the values of a version column.
    #[doc(hidden)]
    pub const fn has_versions(&self) -> bool {
        self.store_has_version
    }

    /// Whether the clients run a user's own requests, see [`sale`](crate::sale).
    #[doc(hidden)]
    pub const fn is_own_sale(&self) -> bool {
        self.is_own_sale
    }

    /// Returns the stock of the run, if Redis has it.
    #[doc(hidden)]
    pub const fn redis_stock(&self) -> Option<&RedisStock> {
        self.redis_stock.as_ref()
    }

    /// Returns the request that a buyer makes with a message, wherever the stock is.
    #[doc(hidden)]
    pub fn shop_request(&self, message: &Message) -> Option<ShopRequest> {
        ShopRequest::of(message).or_else(|| self.redis_stock()?.request(message))
    }

    /// Returns the word for the number that the store checks.
    #[doc(hidden)]
    pub const fn token_word(&self) -> &'static str {
        if self.store_has_version { "version" } else { "token" }
    }

    /// Returns the client and its new token or version, if the store has given it one with the stock.
    #[doc(hidden)]
    pub const fn claim_in(&self, note: &Note) -> Option<(NodeId, u64)> {
        match note {
            Note::StockServed { to, token: Some(token), .. } if self.store_issues_tokens => {
                Some((*to, *token))
            }
            _ => None,
        }
    }

    /// Returns the role of a node, or `None` if the world was built without roles.
    pub fn role(&self, node: NodeId) -> Option<Role> {
        self.roles.get(usize::from(node.0)).copied()
    }

    pub fn name(&self, node: NodeId) -> &str {
        self.nodes.get(usize::from(node.0)).map_or("?", String::as_str)
    }

    /// Returns the name of a thread of a node's process, such as `buyer-1` or `thread 2 of jvm-1`.
    pub fn thread_name(&self, node: NodeId, thread: u32) -> String {
        let node = self.name(node);
        if thread == 0 { node.to_owned() } else { format!("thread {thread} of {node}") }
    }

    /// Returns the number of messages that processes have read.
    pub const fn delivered(&self) -> u64 {
        self.delivered
    }

    /// Returns the approximate size of the history in memory, in bytes.
    pub fn memory(&self) -> u64 {
        let records = self.lists.records.len() * size_of::<Record>();
        let messages = self.lists.messages.len() + self.forgotten.kept.len();
        let messages = messages * size_of::<Envelope>();
        let notes = self.lists.notes.len() * (size_of::<Note>() + size_of::<RecordId>());
        (records + messages + notes) as u64 + self.payload_bytes
    }

    /// Counts idle timers and messages as if they were recorded, so that a run reaches its limits all the same.
    pub(super) const fn count_skipped(&mut self, timers: u64, messages: u64, payload_bytes: u64) {
        self.skipped_messages += messages;
        self.delivered += messages;
        self.payload_bytes += payload_bytes
            + (timers + 2 * messages) * size_of::<Record>() as u64
            + messages * size_of::<Envelope>() as u64;
    }

    /// Returns whether the run has skipped heartbeats or polls, see [`World::let_skip`](crate::World::let_skip).
    #[doc(hidden)]
    pub const fn lacks_messages(&self) -> bool {
        self.skipped_messages > 0
    }

    /// Gets memory for the next events. Returns false if there is none.
    pub(super) fn make_room(&mut self, limit: u64) -> bool {
        self.lists.make_room(limit)
    }

    /// Returns the time at which a message was sent.
    pub fn sent_at(&self, envelope: &Envelope) -> SimTime {
        self.lists.records[self.place(envelope.sent)].at
    }

    /// Returns the message whose delivery caused a record, or `None` if the cause was something
    /// else.
    pub fn brought_by(&self, record: &Record) -> Option<MessageId> {
        match self.record(record.cause?)?.event {
            Event::Delivered(message) => Some(message),
            _ => None,
        }
    }

    /// Returns how long a message took, if it was delivered at `at`.
    pub fn under_way(&self, envelope: &Envelope, at: SimTime) -> Duration {
        at.saturating_since(self.sent_at(envelope))
    }

    /// Returns the end of the run. It can be later than the last record.
    pub fn end(&self) -> SimTime {
        let last = self.lists.records.last().map_or(SimTime::ZERO, |record| record.at);
        last.max(self.ended)
    }

    /// Returns the time until which a fault slows something, which can be after its end.
    ///
    /// An fsync stays slow if it began on a slow disk, and so does a message that left on a slow
    /// link.
    pub fn slowed_until(&self, fault: FaultId) -> SimTime {
        self.slowed_until.get(&fault).copied().unwrap_or_default()
    }

    /// A fault has slowed something, which will be done then.
    #[doc(hidden)]
    pub fn slow_until(&mut self, fault: FaultId, done: SimTime) {
        let last = self.slowed_until.entry(fault).or_default();
        *last = done.max(*last);
    }

    /// Returns the time, the sender and the receiver of each keepalive of TCP.
    #[doc(hidden)]
    pub fn keepalives(&self) -> &[(SimTime, [NodeId; 2])] {
        &self.keepalives
    }

    pub(crate) fn push_keepalive(&mut self, at: SimTime, ends: [NodeId; 2]) {
        self.keepalives.push((at, ends));
    }

    /// Drops everything except these messages, so that a live run does not grow for ever. The
    /// numbering goes on.
    pub(crate) fn forget(&mut self, under_way: &BTreeSet<MessageId>) {
        let kept = under_way.iter().map(|id| (*id, self.message(*id).clone())).collect();
        let forgotten = &mut self.forgotten;
        forgotten.kept = kept;
        let add = |count: &mut u32, more: usize| *count = count.wrapping_add(more as u32);
        add(&mut forgotten.records, self.lists.records.len());
        add(&mut forgotten.messages, self.lists.messages.len());
        add(&mut forgotten.notes, self.lists.notes.len());
        let kept = forgotten.kept.values();
        self.payload_bytes = kept.map(|envelope| payload_bytes(&envelope.message)).sum();
        self.lists.clear();
        self.keepalives.clear();
    }

    /// Returns a copy without the lists, which only grow, for [`History::back_to`].
    pub(crate) fn without_lists(&mut self) -> Self {
        let lists = std::mem::take(&mut self.lists);
        let copy = self.clone();
        self.lists = lists;
        copy
    }

    /// Returns the history as it was when it had so many records, and this copy was made.
    pub(crate) fn back_to(mut self, earlier: Self, records: usize) -> Self {
        self.lists.truncate(records);
        Self { lists: self.lists, ..earlier }
    }

    /// The run has come to its end, then.
    #[doc(hidden)]
    pub const fn close(&mut self, at: SimTime) {
        self.ended = at;
    }

    /// Inlined whatever its size, as [`History::push_sent`] is: a record that is built somewhere
    /// else and copied from there makes the processor wait for its single fields to be written.
    #[inline(always)]
    #[doc(hidden)]
    pub fn push(
        &mut self,
        at: SimTime,
        cause: Option<RecordId>,
        node: NodeId,
        event: Event,
    ) -> RecordId {
        let id = self.next_record();
        if let Event::Delivered(_) = event {
            self.delivered += 1;
        }
        if let Event::FaultBegan(_) | Event::FaultEnded(_) | Event::Crashed | Event::PowerLost =
            event
        {
            self.lists.incidents.push(id);
        }
        if tracing::enabled!(target: TARGET, tracing::Level::INFO) {
            self.trace(at, node, event);
        }
        self.lists.records.push(Record { at, cause, node, event });
        id
    }

    #[inline]
    fn next_record(&self) -> RecordId {
        RecordId((self.lists.records.len() as u32).wrapping_add(self.forgotten.records))
    }

    /// A message on its way `from` one node `to` another.
    #[inline(always)]
    #[doc(hidden)]
    pub fn push_sent(
        &mut self,
        at: SimTime,
        cause: Option<RecordId>,
        [from, to]: [NodeId; 2],
        connection: ConnectionId,
        message: Message,
    ) -> MessageId {
        let messages = self.lists.messages.len() as u32;
        let id = MessageId(messages.wrapping_add(self.forgotten.messages));
        let sent = self.next_record();
        self.payload_bytes += payload_bytes(&message);
        self.lists.messages.push(Envelope { message, from, to, connection, sent });
        self.push(at, cause, from, Event::Sent(id));
        id
    }

    #[inline]
    #[doc(hidden)]
    pub fn push_note(
        &mut self,
        at: SimTime,
        cause: Option<RecordId>,
        node: NodeId,
        note: Note,
    ) -> RecordId {
        let id = NoteId((self.lists.notes.len() as u32).wrapping_add(self.forgotten.notes));
        let record = self.next_record();
        self.lists.notes.push(note);
        self.lists.noted.push(record);
        self.push(at, cause, node, Event::Noted(id))
    }

    /// Also reports a record through `tracing`.
    #[cold]
    fn trace(&self, at: SimTime, node: NodeId, event: Event) {
        let node = self.name(node);
        match event {
            Event::Noted(id) => {
                crate::logging::note(self, at, node, self.note(id));
                tracing::debug!(target: TARGET, sim_time = %at, node, note = ?self.note(id))
            }
            Event::Sent(id) | Event::Delivered(id) => {
                tracing::trace!(target: TARGET, sim_time = %at, node, ?event, message = ?self.message(id).message);
            }
            Event::TimerFired => tracing::trace!(target: TARGET, sim_time = %at, node, ?event),
            _ => tracing::debug!(target: TARGET, sim_time = %at, node, ?event),
        }
    }
}

fn command_bytes(arguments: &[bytes::Bytes]) -> u64 {
    arguments.iter().map(|argument| (size_of_val(argument) + argument.len()) as u64).sum()
}

fn reply_bytes(reply: &Reply) -> usize {
    /// To ask whether a text is shared takes a call, which only a large one is worth.
    const LARGE: usize = 4096;
    match reply {
        // The reply shares the value with the server, and the command that stored it has counted it.
        Reply::Bulk(text) if text.len() > LARGE && !text.is_unique() => 0,
        Reply::Bulk(text) | Reply::Verbatim(text) => text.len(),
        Reply::Array(all) | Reply::Map(all) | Reply::Push(all) => {
            all.iter().map(|it| size_of_val(it) + reply_bytes(it)).sum()
        }
        _ => 0,
    }
}

fn packet_bytes(packet: &Packet) -> usize {
    size_of_val(packet)
        + match packet {
            Packet::Reply { result: Ok(Answer::Children { names, .. }), .. } => {
                size_of_val(&names[..])
            }
            _ => 0,
        }
}

/// About how much memory a message points to; a number and the shop's requests point nowhere.
#[inline]
pub(super) fn payload_bytes(message: &Message) -> u64 {
    match message {
        Message::Bytes(bytes) => bytes.len() as u64,
        Message::Redis(arguments) => command_bytes(arguments),
        Message::RedisStream(commands) | Message::RedisSnapshot(commands) => {
            commands.iter().map(|command| command_bytes(command)).sum()
        }
        Message::RedisReply(reply) => reply_bytes(reply) as u64,
        Message::ZooKeeper(packet) => packet_bytes(packet) as u64,
        Message::ClusterBus(message) => size_of_val(&**message) as u64,
        Message::Other(payload) => payload.bytes() as u64,
        _ => 0,
    }
}
