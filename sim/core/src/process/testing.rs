//! Drives one machine by hand, for tests. Tests of several machines use [`Network`](crate::network::Network).

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use super::{Host, Process};
use crate::machine::{
    Boot, ConnectionId, Context, DiskToken, Effect, Files, Input, InputId, Machine, NodeId, TimerId,
};
use crate::message::Message;
use crate::network::{Disk, MILLI, Synced};
use crate::note::Note;
use crate::random::Random;
use crate::time::{LocalClock, Mono, Wall};

/// What a process on that node is given when it first starts.
pub fn boot(node: NodeId) -> Boot {
    Boot {
        node,
        incarnation: 0,
        random: Random::new(1, 1),
        files: Files::new(),
        clock: LocalClock::default(),
    }
}

/// A machine that gets its inputs one by one, and a record of its effects.
pub struct Driven<M = Process> {
    pub machine: M,
    pub now: Mono,
    /// How far the wall clock is ahead of the monotonic one.
    pub wall_offset_ms: u64,
    pub next_connection: u32,
    /// The timers that are set and have not fired.
    pub timers: BTreeMap<TimerId, Mono>,
    pub notes: Vec<Note>,
    pub sent: Vec<(ConnectionId, Message)>,
    /// The connections that the machine has asked for, each with its peer.
    pub connects: Vec<(ConnectionId, NodeId)>,
    /// The connection that it asked for last.
    pub connection: ConnectionId,
    pub disk: Disk,
    /// The calls that the disk has not finished, the oldest first.
    pub disk_calls: VecDeque<(DiskToken, Option<Synced>)>,
    inputs: u32,
}

impl Driven {
    /// Returns a process on that node that has not started yet.
    pub fn on<F: Future<Output = ()> + 'static>(
        node: NodeId,
        main: impl FnOnce(Host) -> F,
    ) -> Self {
        Self::of(Process::new(boot(node), main))
    }

    /// Returns a process that has started.
    pub fn new<F: Future<Output = ()> + 'static>(main: impl FnOnce(Host) -> F) -> Self {
        let mut driven = Self::on(NodeId(1), main);
        driven.handle(Input::Started);
        driven
    }
}

impl<M: Machine> Driven<M> {
    /// Takes a machine that has not started yet.
    pub fn of(machine: M) -> Self {
        Self {
            machine,
            now: Mono::default(),
            wall_offset_ms: 0,
            next_connection: 0,
            timers: BTreeMap::new(),
            notes: Vec::new(),
            sent: Vec::new(),
            connects: Vec::new(),
            connection: ConnectionId(0),
            disk: Disk::default(),
            disk_calls: VecDeque::new(),
            inputs: 0,
        }
    }

    /// Sets the monotonic clock. No timer fires.
    pub fn at(&mut self, at_ms: u64) -> &mut Self {
        self.now = Mono::from_nanos(at_ms * MILLI);
        self
    }

    /// Moves both clocks on. No timer fires.
    pub fn skip(&mut self, millis: u64) {
        self.now = self.now + Duration::from_millis(millis);
    }

    pub fn clock(&self) -> LocalClock {
        let wall = Wall::from_nanos(self.now.as_nanos() + self.wall_offset_ms * MILLI);
        LocalClock { wall, mono: self.now }
    }

    /// The number that the next input will have.
    pub fn next_input(&self) -> InputId {
        InputId(self.inputs)
    }

    /// Hands an input to the machine. Records its effects, and returns them too.
    pub fn handle(&mut self, input: Input<'_>) -> Vec<Effect> {
        if let Input::Timer(timer) = &input {
            self.timers.remove(timer);
        }
        let mut outbox = Vec::new();
        let mut context = Context::new(self.clock(), &mut self.next_connection, &mut outbox);
        context.input = Some(InputId(self.inputs));
        self.inputs += 1;
        self.machine.handle(input, &mut context);
        for effect in &outbox {
            match effect {
                Effect::Note(note) => self.notes.push(note.clone()),
                Effect::Send { connection, message } => {
                    self.sent.push((*connection, message.clone()));
                }
                Effect::Connect { connection, peer } => {
                    self.connects.push((*connection, *peer));
                    self.connection = *connection;
                }
                Effect::SetTimer { timer, at } => _ = self.timers.insert(*timer, *at),
                Effect::CancelTimer { timer } => _ = self.timers.remove(timer),
                Effect::Disk { token, operation } => {
                    self.disk_calls.push_back((*token, self.disk.apply(operation)));
                }
                Effect::Close { .. } | Effect::Because(_) => {}
            }
        }
        outbox
    }

    /// Fires the next timer, unless it is due after `end`.
    pub fn fire_timer(&mut self, end: Option<Mono>) -> Option<Vec<Effect>> {
        let next = self.timers.iter().map(|(timer, at)| (*at, *timer)).min();
        let (at, timer) = next.filter(|(at, _)| end.is_none_or(|end| *at <= end))?;
        self.now = self.now.max(at);
        Some(self.handle(Input::Timer(timer)))
    }

    /// Lets time pass, and fires the timers that become due.
    pub fn pass(&mut self, duration: Duration) {
        let end = self.now + duration;
        while self.fire_timer(Some(end)).is_some() {}
        self.now = end;
    }

    /// Finishes the oldest call to the disk that has this token, if there is one.
    pub fn finish_disk(&mut self, token: DiskToken) -> Option<Vec<Effect>> {
        let place = self.disk_calls.iter().position(|call| call.0 == token)?;
        if let (_, Some(synced)) = self.disk_calls.remove(place)? {
            self.disk.finish(&synced);
        }
        Some(self.handle(Input::DiskDone(token)))
    }

    /// Acts as the servers for these effects and for all that follow from them. Each connection opens at once, and
    /// `answer` gets each message with the node that it is for.
    pub fn serve(
        &mut self,
        effects: Vec<Effect>,
        mut answer: impl FnMut(&mut Self, NodeId, &Message) -> Option<Message>,
    ) {
        let mut effects = VecDeque::from(effects);
        while let Some(effect) = effects.pop_front() {
            if let Effect::Connect { connection, .. } = effect {
                effects.extend(self.handle(Input::Connected { connection }));
            } else if let Effect::Send { connection, message } = effect
                && let Some(&(_, peer)) = self.connects.iter().find(|it| it.0 == connection)
                && let Some(message) = &answer(self, peer, &message)
            {
                effects.extend(self.handle(Input::Message { connection, message }));
            }
        }
    }
}
