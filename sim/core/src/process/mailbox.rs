//! The state that a process and its futures share: sockets, deadlines and the outbox.

use std::collections::VecDeque;
use std::rc::Rc;
use std::task::{Poll, Waker};

use super::polling::NextPoll;
use super::task::{Wait, Waits};
use super::tasks::{Listeners, TaskId};
use super::{BoxedFuture, EARLIEST_DEADLINE, Outside};
use crate::machine::{Boot, CloseReason, ConnectionId, Context, Effect, Input, InputId, NodeId};
use crate::message::Message;
use crate::random::Random;
use crate::time::{LocalClock, Mono};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SocketState {
    Opening,
    Open,
    Closed(CloseReason),
}

#[derive(Debug)]
pub(super) struct Socket {
    pub connection: ConnectionId,
    pub state: SocketState,
    /// Each with the number of the input that brought it.
    pub inbox: VecDeque<(Message, Option<InputId>)>,
    /// The futures that wait for the connection, or did.
    pub listeners: Listeners,
}

impl Socket {
    const fn new(connection: ConnectionId, state: SocketState) -> Self {
        Self { connection, state, inbox: VecDeque::new(), listeners: Listeners::None }
    }
}

pub(super) struct Mailbox {
    pub node: NodeId,
    pub incarnation: u32,
    pub random: Random,
    pub clock: LocalClock,
    /// In the order of their numbers.
    sockets: Vec<Socket>,
    pub accepted: VecDeque<(ConnectionId, NodeId)>,
    /// The input that brought the message that a future took last.
    pub taken: Option<InputId>,
    outbox: Vec<Effect>,
    next_connection: u32,
    next_hold: u32,
    threads: u32,
    /// The earliest one is last. Most sleeps are short, so they begin and end there.
    deadlines: Vec<Mono>,
    armed: Option<Mono>,
    pub next_poll: Option<NextPoll>,
    spawned: Vec<BoxedFuture>,
    /// How many futures of [`Host::spawn_daemon`](super::Host::spawn_daemon) have not ended.
    pub daemons: usize,
    /// The waits of the future that is being polled, if `keeps_waits` is set.
    pub waits: Box<Waits>,
    pub keeps_waits: bool,
    /// The future that is being polled.
    polled: TaskId,
    /// Set if the futures run on an external executor.
    outside: Option<Rc<dyn Outside>>,
    wakers: Vec<Waker>,
}

impl Mailbox {
    pub fn new(boot: Boot) -> Self {
        Self {
            node: boot.node,
            incarnation: boot.incarnation,
            random: boot.random,
            clock: boot.clock,
            sockets: Vec::new(),
            accepted: VecDeque::new(),
            taken: None,
            outbox: Vec::new(),
            next_connection: 0,
            next_hold: 0,
            threads: 0,
            deadlines: Vec::new(),
            armed: None,
            next_poll: None,
            spawned: Vec::new(),
            daemons: 0,
            waits: Box::default(),
            keeps_waits: false,
            polled: 0,
            outside: None,
            wakers: Vec::new(),
        }
    }

    pub fn watched_from(mut self, outside: Rc<dyn Outside>) -> Self {
        self.outside = Some(outside);
        self
    }

    /// Takes an input and, for as long as the futures run, the context's outbox and counter. Returns the futures that
    /// may wait for the input.
    pub fn enter(&mut self, input: Input<'_>, context: &mut Context<'_>) -> Listeners {
        self.accept(input, context);
        let listeners = if self.keeps_waits { self.listeners(input) } else { Listeners::None };
        let (next_connection, outbox) = context.parts();
        self.next_connection = *next_connection;
        std::mem::swap(&mut self.outbox, outbox);
        listeners
    }

    /// Gives the outbox and the counter back, with a timer for the earliest deadline.
    pub fn leave(&mut self, context: &mut Context<'_>) {
        self.arm();
        let (next_connection, outbox) = context.parts();
        *next_connection = self.next_connection;
        std::mem::swap(&mut self.outbox, outbox);
    }

    /// Moves the outbox out, for futures that fill it between two inputs.
    pub fn collect_into(&mut self, outbox: &mut Vec<Effect>) {
        self.arm();
        outbox.append(&mut self.outbox);
    }

    /// Lets an input be seen by the futures.
    #[inline]
    pub fn accept(&mut self, input: Input<'_>, context: &Context<'_>) {
        self.clock = context.clock;
        match input {
            Input::Message { connection, message } => {
                if let Some(socket) = self.socket(connection) {
                    socket.inbox.push_back((message.clone(), context.input));
                }
            }
            Input::Timer(_) => self.armed = None,
            Input::Connected { connection } => {
                if let Some(socket) = self.socket(connection) {
                    socket.state = SocketState::Open;
                }
            }
            Input::Closed { connection, reason } => {
                if let Some(socket) = self.socket(connection) {
                    socket.state = SocketState::Closed(reason);
                }
            }
            Input::Accepted { connection, peer } => {
                self.add_socket(Socket::new(connection, SocketState::Open));
                self.accepted.push_back((connection, peer));
            }
            Input::Started | Input::DiskDone(_) | Input::Operator { .. } => {}
        }
    }

    #[inline]
    pub fn socket(&mut self, connection: ConnectionId) -> Option<&mut Socket> {
        let place = self.place_of(connection).ok()?;
        self.sockets.get_mut(place)
    }

    #[inline]
    fn place_of(&self, connection: ConnectionId) -> Result<usize, usize> {
        /// Up to this many sockets, a plain search is the faster one.
        const FEW: usize = 8;
        if self.sockets.len() <= FEW
            && let Some(place) = self.sockets.iter().position(|it| it.connection == connection)
        {
            return Ok(place);
        }
        self.sockets.binary_search_by_key(&connection, |socket| socket.connection)
    }

    fn add_socket(&mut self, socket: Socket) {
        let (Ok(place) | Err(place)) = self.place_of(socket.connection);
        self.sockets.insert(place, socket);
    }

    /// Returns the futures that may wait for the connection of an input.
    fn listeners(&mut self, input: Input<'_>) -> Listeners {
        match input {
            Input::Message { connection, .. }
            | Input::Connected { connection }
            | Input::Closed { connection, .. } => {
                self.socket(connection).map_or(Listeners::None, |socket| socket.listeners)
            }
            _ => Listeners::None,
        }
    }

    /// Begins to note what a future waits for. Its former waits are swapped in.
    pub fn begin_poll(&mut self, id: TaskId, waits: &mut Box<Waits>) {
        self.polled = id;
        std::mem::swap(waits, &mut self.waits);
    }

    pub fn connect(&mut self, peer: NodeId) -> ConnectionId {
        let connection = match &self.outside {
            Some(outside) => outside.next_connection(),
            None => {
                self.next_connection += 1;
                ConnectionId(self.next_connection - 1)
            }
        };
        self.add_socket(Socket::new(connection, SocketState::Opening));
        self.effect(Effect::Connect { connection, peer });
        connection
    }

    /// Takes the next message that has arrived on a connection. Once there are no more, returns why the connection is
    /// gone.
    pub fn read(&mut self, connection: ConnectionId) -> Poll<Result<Message, CloseReason>> {
        let Some(socket) = self.socket(connection) else {
            return Poll::Ready(Err(CloseReason::Reset));
        };
        if let Some((message, input)) = socket.inbox.pop_front() {
            self.taken = input.or(self.taken);
            return Poll::Ready(Ok(message));
        }
        match socket.state {
            SocketState::Closed(reason) => Poll::Ready(Err(reason)),
            SocketState::Opening | SocketState::Open => Poll::Pending,
        }
    }

    /// The number of the process's next hold of a lock.
    pub fn number_hold(&mut self) -> u32 {
        self.next_hold += 1;
        self.next_hold - 1
    }

    /// The number of the process's next thread; its `main` is number 0.
    pub fn number_thread(&mut self) -> u32 {
        self.threads += 1;
        self.threads
    }

    pub fn close(&mut self, connection: ConnectionId) {
        let Ok(place) = self.place_of(connection) else {
            return;
        };
        let socket = self.sockets.remove(place);
        if !matches!(socket.state, SocketState::Closed(_)) {
            self.effect(Effect::Close { connection });
        }
    }

    #[inline]
    pub fn effect(&mut self, effect: Effect) {
        self.outbox.push(effect);
        if let Some(outside) = &self.outside {
            outside.has_effects();
        }
    }

    /// The clocks: those of the input in hand, or the outside's where futures run between inputs.
    #[inline]
    pub fn local_clock(&self) -> LocalClock {
        self.outside.as_ref().map_or(self.clock, |outside| outside.clock())
    }

    #[inline]
    pub fn add_deadline(&mut self, deadline: Mono) {
        let later = self.deadlines.iter().rposition(|&one| one >= deadline);
        self.deadlines.insert(later.map_or(0, |place| place + 1), deadline);
        if let Some(outside) = &self.outside {
            outside.has_effects();
        }
    }

    #[inline]
    pub fn remove_deadline(&mut self, deadline: Mono) {
        debug_assert!(
            self.deadlines.contains(&deadline),
            "a sleep keeps its deadline until it ends"
        );
        if self.deadlines.pop_if(|one| *one == deadline).is_none()
            && let Some(place) = self.deadlines.iter().rposition(|&one| one == deadline)
        {
            self.deadlines.remove(place);
        }
    }

    /// Whether this is the only deadline, and no connection has news.
    pub fn waits_only_until(&self, deadline: Mono) -> bool {
        let is_silent = |it: &Socket| it.inbox.is_empty() && it.state == SocketState::Open;
        self.armed == Some(deadline)
            && self.deadlines == [deadline]
            && self.sockets.iter().all(is_silent)
    }

    /// The world moves the timer.
    pub fn move_only_deadline(&mut self, to: Mono) {
        self.deadlines.fill(to);
        self.armed = Some(to);
    }

    /// Keeps a timer set to the earliest deadline, or to an earlier moment: an answer in time
    /// does not cost a timer event then, and the timer moves on when it fires.
    #[inline]
    fn arm(&mut self) {
        let Some(&earliest) = self.deadlines.last() else {
            return;
        };
        if self.armed.is_none_or(|armed| earliest < armed) {
            self.armed = Some(earliest);
            self.outbox.push(Effect::SetTimer { timer: EARLIEST_DEADLINE, at: earliest });
        }
    }

    pub fn spawn(&mut self, future: BoxedFuture) {
        match &self.outside {
            Some(outside) => outside.spawn(future),
            None => self.spawned.push(future),
        }
    }

    pub const fn has_spawned(&self) -> bool {
        !self.spawned.is_empty()
    }

    pub fn take_spawned(&mut self) -> Vec<BoxedFuture> {
        std::mem::take(&mut self.spawned)
    }

    /// Remembers what the future that is being polled waits for.
    #[inline]
    pub fn wait(&mut self, wait: Wait, waker: &Waker) {
        if self.keeps_waits {
            self.waits.add(wait);
            if let Wait::Connection(connection) = wait {
                let polled = self.polled;
                if let Some(socket) = self.socket(connection) {
                    socket.listeners.add(polled);
                }
            }
        } else if self.outside.is_some() {
            self.wait_outside(waker);
        }
    }

    /// An executor outside wakes it at the next input, whatever that is: once, however often it is polled
    /// before.
    #[cold]
    fn wait_outside(&mut self, waker: &Waker) {
        if !self.wakers.iter().any(|one| one.will_wake(waker)) {
            self.wakers.push(waker.clone());
        }
    }

    pub fn take_wakers(&mut self) -> Vec<Waker> {
        std::mem::take(&mut self.wakers)
    }
}
