//! The Go client, `clientv3`. It keeps a connection to each server, and sends each request on the next one
//! that is ready. A request has no timeout, so one to a silent server waits until its connection ends.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Poll, Waker};
use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_core::process::{Connection, Host};
use fencepost_core::shop::ShopRequest;

use super::protocol::{Answer, Call, Change, Outcome, Query, Reply, Request, Txn};

/// Source of the three: gRPC, `doc/connection-backoff.md`.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
const BACKOFF: Duration = Duration::from_secs(1);
pub const LONGEST_BACKOFF: Duration = Duration::from_secs(120);

/// Sources: `defaultUnaryMaxRetries` and `defaultBackoffWaitBetween` in `options.go`.
const TRIES: u32 = 100;
pub const RETRY_WAIT: Duration = Duration::from_millis(25);

/// The pings of gRPC: after what silence the client sends one, and how long it waits for the answer.
pub type Pings = Option<(Duration, Duration)>;

pub struct Client {
    pub host: Host,
    /// The connections that are ready.
    links: RefCell<VecMap<NodeId, Rc<Link>>>,
    turn: Cell<usize>,
    last_id: Cell<u64>,
    wakers: RefCell<Vec<Waker>>,
}

pub struct Link {
    connection: RefCell<Option<Rc<Connection>>>,
    /// The requests under way, each with its answer if that has come.
    calls: RefCell<VecMap<u64, Option<Reply>>>,
    /// Whether the renewals of a lease use this connection.
    pub has_stream: Cell<bool>,
}

impl Link {
    pub fn is_open(&self) -> bool {
        self.connection.borrow().is_some()
    }
}

/// Forgets a request when its caller stops waiting.
struct Waiting<'a>(&'a Link, u64);

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.0.calls.borrow_mut().remove(&self.1);
    }
}

impl Client {
    pub fn new(host: &Host, servers: &[NodeId], pings: Pings) -> Rc<Self> {
        let client = Rc::new(Self {
            host: host.clone(),
            links: RefCell::default(),
            turn: Cell::new(0),
            last_id: Cell::new(0),
            wakers: RefCell::default(),
        });
        for server in servers {
            host.spawn_daemon(Rc::clone(&client).stay_connected(*server, pings));
        }
        client
    }

    /// Wakes all futures that wait in [`Self::until`].
    pub fn notify(&self) {
        self.wakers.take().into_iter().for_each(Waker::wake);
    }

    pub async fn until(&self, is_true: &dyn Fn() -> bool) {
        poll_fn(|context| {
            if is_true() {
                return Poll::Ready(());
            }
            let mut wakers = self.wakers.borrow_mut();
            if !wakers.iter().any(|waker| waker.will_wake(context.waker())) {
                wakers.push(context.waker().clone());
            }
            Poll::Pending
        })
        .await;
    }

    /// Runs the work, or returns `None` as soon as `is_over` is true.
    pub async fn unless<T>(
        &self,
        is_over: &dyn Fn() -> bool,
        work: impl Future<Output = T>,
    ) -> Option<T> {
        let (mut over, mut work) = (pin!(self.until(is_over)), pin!(work));
        poll_fn(|context| match over.as_mut().poll(context) {
            Poll::Ready(()) => Poll::Ready(None),
            Poll::Pending => work.as_mut().poll(context).map(Some),
        })
        .await
    }

    async fn stay_connected(self: Rc<Self>, server: NodeId, pings: Pings) {
        let mut backoff = BACKOFF;
        loop {
            let greeted = async {
                let connection = self.host.connect(server).await.ok()?;
                connection.receive().await.ok().map(|_| Rc::new(connection))
            };
            let Ok(Some(connection)) = self.host.timeout(CONNECT_TIMEOUT, greeted).await else {
                self.host.work(backoff * 4 / 5..=backoff * 6 / 5).await;
                backoff = LONGEST_BACKOFF.min(backoff * 8 / 5);
                continue;
            };
            backoff = BACKOFF;
            let link = Rc::new(Link {
                connection: RefCell::new(Some(Rc::clone(&connection))),
                calls: RefCell::default(),
                has_stream: Cell::new(false),
            });
            self.set_link(server, Some(&link));
            while self.receive(&link, &connection, pings).await.is_some() {}
            link.connection.take();
            self.set_link(server, None);
        }
    }

    /// gRPC begins its round at a random connection after each change.
    fn set_link(&self, server: NodeId, link: Option<&Rc<Link>>) {
        let mut links = self.links.borrow_mut();
        match link {
            Some(link) => links.insert(server, Rc::clone(link)),
            None => links.remove(&server),
        };
        self.turn.set(self.host.random(|random| random.below(links.len().max(1) as u64)) as usize);
        self.notify();
    }

    /// Takes one message. Returns `None` if the connection is gone.
    async fn receive(&self, link: &Link, connection: &Connection, pings: Pings) -> Option<()> {
        let listen = async {
            let Some((silence, patience)) = pings else { return connection.receive().await.ok() };
            if let Ok(message) = self.host.timeout(silence, connection.receive()).await {
                return message.ok();
            }
            // gRPC sends no pings on a connection that nothing uses.
            let is_used = || link.has_stream.get() || !link.calls.borrow().is_empty();
            if let Some(message) = self.unless(&is_used, connection.receive()).await {
                return message.ok();
            }
            connection.send(Call { id: 0, request: Request::Ping, shop: None }.into());
            self.host.timeout(patience, connection.receive()).await.ok()?.ok()
        };
        let message = listen.await?;
        let Answer { id, reply } = message.get()?;
        if let Some(place) = link.calls.borrow_mut().get_mut(id) {
            *place = Some(reply.clone());
            self.notify();
        }
        Some(())
    }

    /// Returns the next connection that is ready, and waits if there is none.
    pub async fn pick(&self) -> Rc<Link> {
        loop {
            self.until(&|| !self.links.borrow().is_empty()).await;
            let (links, turn) = (self.links.borrow(), self.turn.replace(self.turn.get() + 1));
            if let Some(link) = links.values().nth(turn % links.len()) {
                return Rc::clone(link);
            }
        }
    }

    pub async fn call_on(&self, link: &Link, request: Request, shop: Option<ShopRequest>) -> Reply {
        let id = self.last_id.get() + 1;
        self.last_id.set(id);
        link.calls.borrow_mut().insert(id, None);
        let _waiting = Waiting(link, id);
        if let Some(connection) = &*link.connection.borrow() {
            connection.send(Call { id, request, shop }.into());
        }
        self.notify();
        let is_answered = || link.calls.borrow().get(&id).is_some_and(Option::is_some);
        self.until(&|| is_answered() || !link.is_open()).await;
        link.calls.borrow_mut().remove(&id).flatten().unwrap_or(Reply::Unavailable)
    }

    /// Sends a request, and again if that is safe and no server could answer. Source: `retry.go`.
    pub async fn call(&self, request: Request, shop: Option<ShopRequest>) -> Reply {
        let is_repeatable = !matches!(request, Request::Change(Change::Txn(_)));
        for _ in 0..TRIES {
            let reply = self.call_on(&*self.pick().await, request.clone(), shop).await;
            if reply != Reply::Unavailable || !is_repeatable {
                return reply;
            }
            self.host.sleep(RETRY_WAIT).await;
        }
        Reply::Unavailable
    }

    /// Returns the outcome of a transaction or a read, or `None` after an error.
    pub async fn ask(&self, request: Request, shop: Option<ShopRequest>) -> Option<Outcome> {
        match Box::pin(self.call(request, shop)).await {
            Reply::Done(outcome) => Some(outcome),
            _ => None,
        }
    }

    pub async fn txn(&self, txn: Txn) -> Option<Outcome> {
        self.ask(Request::Change(Change::Txn(txn)), None).await
    }

    pub async fn get(&self, query: Query) -> Option<Outcome> {
        self.ask(Request::Range { query, is_serializable: false }, None).await
    }
}
