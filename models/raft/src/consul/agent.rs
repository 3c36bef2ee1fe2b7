//! The agent on a client's host. It passes the application's calls to one server, and moves on to the next
//! server after an error. Sources: `RPC` in `agent/consul/client.go`, and `agent/router/manager.go`.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::rc::Rc;
use std::task::{Poll, Waker};
use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_core::process::{Connection, Host};

use super::members::{Member, Members};
use super::protocol::{Answer, Call, Failure, Packet};
use super::{
    DIAL_TIMEOUT, JITTER_FRACTION, KEEPALIVE_INTERVAL, KEEPALIVE_TIMEOUT, RPC_HOLD_TIMEOUT,
};

/// Source: `sync_coordinate_interval_min` in `agent/config/default.go`.
const COORDINATE_INTERVAL: Duration = Duration::from_secs(15);

/// Source: `serverUpIntv` in `agent/ae/ae.go`.
const SERVER_UP_INTERVAL: Duration = Duration::from_secs(3);

pub struct Agent {
    host: Host,
    servers: Vec<Server>,
    /// The place of the server that gets the next call.
    first: Cell<usize>,
    /// The term of the last leader that the agent has heard of.
    term: Cell<Option<u64>>,
    last_number: Cell<u32>,
    calls: RefCell<VecMap<u32, Pending>>,
}

struct Server {
    node: NodeId,
    link: RefCell<Link>,
    /// A failed server gets no new calls.
    has_failed: Cell<bool>,
}

enum Link {
    Closed,
    /// The connection has ended without a call. The pool notices that only when it fails the next one.
    Stale,
    Dialling(Vec<Packet>),
    Open(Rc<Connection>),
}

struct Pending {
    server: usize,
    answer: Option<Answer>,
    waker: Option<Waker>,
}

impl Pending {
    fn end(&mut self, answer: Answer) {
        self.answer.get_or_insert(answer);
        self.waker.take().into_iter().for_each(Waker::wake);
    }
}

/// Forgets a call when its caller does.
struct Ticket<'a>(&'a Agent, u32);

impl Drop for Ticket<'_> {
    fn drop(&mut self) {
        self.0.calls.borrow_mut().remove(&self.1);
    }
}

impl Agent {
    pub fn start(host: &Host, members: &Members) -> Rc<Self> {
        let mut members = members.clone();
        host.random(|random| random.shuffle(&mut members));
        let server = |it: &Rc<Member>| Server {
            node: it.node,
            link: RefCell::new(Link::Closed),
            has_failed: Cell::new(false),
        };
        let servers = members.iter().map(server).collect();
        let agent = Rc::new(Self {
            host: host.clone(),
            servers,
            first: Cell::new(0),
            term: Cell::new(None),
            last_number: Cell::new(0),
            calls: RefCell::default(),
        });
        host.spawn_daemon(Rc::clone(&agent).send_coordinates());
        for (place, member) in members.into_iter().enumerate() {
            host.spawn_daemon(member.watch(
                host.clone(),
                place,
                agent.servers.len(),
                Rc::clone(&agent),
            ));
        }
        agent
    }

    /// Takes the result of a probe of a server. After an election, the agent compares its services with those of the
    /// servers. That call finds a stale connection or a dead server before the application does.
    pub fn hear_gossip(self: &Rc<Self>, place: usize, has_failed: bool, term: Option<u64>) {
        self.servers[place].has_failed.set(has_failed);
        if term > self.term.get() && self.term.replace(term).is_some() {
            self.host.spawn_daemon(Rc::clone(self).sync());
        }
    }

    pub async fn sync(self: Rc<Self>) {
        self.host.work(Duration::ZERO..=SERVER_UP_INTERVAL).await;
        self.call(Call::ListServices).await;
    }

    /// In a cut, such a call begins TCP's back-off, and the application's calls wait behind it. Source:
    /// `sendCoordinate` in `agent/agent.go`.
    async fn send_coordinates(self: Rc<Self>) {
        loop {
            self.host.work(COORDINATE_INTERVAL..=2 * COORDINATE_INTERVAL).await;
            self.call(Call::UpdateCoordinate).await;
        }
    }

    pub async fn call(self: &Rc<Self>, call: Call) -> Answer {
        let deadline = self.host.mono() + RPC_HOLD_TIMEOUT;
        while let Some(server) = self.next_live_server() {
            match self.ask_in_turn(server, call.clone()).await {
                Answer::Failed(failure)
                    if self.host.mono() < deadline && call.can_retry(failure) =>
                {
                    self.host.work(Duration::ZERO..=RPC_HOLD_TIMEOUT / JITTER_FRACTION).await;
                }
                last => return last,
            }
        }
        Answer::Failed(Failure::Unreachable)
    }

    fn next_live_server(&self) -> Option<usize> {
        let first = self.first.get();
        (first..self.servers.len())
            .chain(0..first)
            .find(|place| !self.servers[*place].has_failed.get())
    }

    /// A server keeps its turn until it fails a call. Calls that fail together pass the turn on only once.
    async fn ask_in_turn(self: &Rc<Self>, server: usize, call: Call) -> Answer {
        self.first.set(server);
        let answer = self.ask(server, call).await;
        if matches!(answer, Answer::Failed(_)) && self.first.get() == server {
            self.first.set((server + 1) % self.servers.len());
        }
        answer
    }

    async fn ask(self: &Rc<Self>, server: usize, call: Call) -> Answer {
        let number = self.last_number.get() + 1;
        self.last_number.set(number);
        self.calls.borrow_mut().insert(number, Pending { server, answer: None, waker: None });
        let _ticket = Ticket(self, number);
        let packet = Packet::Request { number, call, is_forwarded: false };
        match &mut *self.servers[server].link.borrow_mut() {
            Link::Open(connection) => connection.send(packet.into()),
            Link::Dialling(waiting) => waiting.push(packet),
            stale @ Link::Stale => {
                *stale = Link::Closed;
                return Answer::Failed(Failure::StreamClosed);
            }
            closed @ Link::Closed => {
                *closed = Link::Dialling(vec![packet]);
                self.host.spawn_daemon(Rc::clone(self).keep_link(server));
            }
        }
        poll_fn(|context| {
            let mut calls = self.calls.borrow_mut();
            let Some(pending) = calls.get_mut(&number) else { return Poll::Pending };
            pending.waker = Some(context.waker().clone());
            pending.answer.map_or(Poll::Pending, Poll::Ready)
        })
        .await
    }

    async fn keep_link(self: Rc<Self>, place: usize) {
        let server = &self.servers[place];
        let mut failure = Failure::Unreachable;
        if let Ok(Ok(connection)) =
            self.host.timeout(DIAL_TIMEOUT, self.host.connect(server.node)).await
        {
            let connection = Rc::new(connection);
            if let Link::Dialling(waiting) = server.link.replace(Link::Open(Rc::clone(&connection)))
            {
                waiting.into_iter().for_each(|packet| connection.send(packet.into()));
            }
            while self.host.timeout(KEEPALIVE_INTERVAL, self.read(&connection)).await.is_err() {
                connection.send(Packet::Ping.into());
                if self.host.timeout(KEEPALIVE_TIMEOUT, self.read(&connection)).await != Ok(true) {
                    break;
                }
            }
            failure = Failure::ConnectionLost;
        }
        let is_idle = self.calls.borrow().values().all(|it| it.server != place);
        let is_stale = is_idle && failure == Failure::ConnectionLost;
        server.link.replace(if is_stale { Link::Stale } else { Link::Closed });
        for pending in self.calls.borrow_mut().values_mut().filter(|it| it.server == place) {
            pending.end(Answer::Failed(failure));
        }
    }

    /// Hands out answers until a pong comes. Returns false if the connection ends first.
    async fn read(&self, connection: &Connection) -> bool {
        while let Ok(message) = connection.receive().await {
            let Some(Packet::Reply { number, answer }) = message.get() else { return true };
            if let Some(pending) = self.calls.borrow_mut().get_mut(number) {
                pending.end(*answer);
            }
        }
        false
    }
}
