//! A lease that the client keeps alive. Sources: `concurrency/session.go` and `lease.go` of `clientv3`.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use fencepost_core::time::Mono;

use super::client::{Client, Link};
use super::next_turn;
use super::protocol::{Change, Reply, Request};

/// The time between two looks for a renewal that is due, and the wait after an error. Source: `retryConnWait`.
const SEND_LOOP: Duration = Duration::from_millis(500);
/// The time between two looks for a lease that got no answer. Source: `deadlineLoop`.
const DEADLINE_LOOP: Duration = Duration::from_secs(1);
/// How long the first renewal may take without a `DialTimeout`. Source: `defaultTTL`.
const FIRST_DEADLINE: Duration = Duration::from_secs(5);
/// What it may take beyond a `DialTimeout`. Source: `NewLease`.
const BEYOND_DIAL_TIMEOUT: Duration = Duration::from_secs(1);

pub struct Session {
    client: Rc<Client>,
    pub lease: u64,
    ttl: Duration,
    /// Whether `Done()` is closed. The client then renews the lease no more.
    is_done: Cell<bool>,
}

/// The connection of the renewals, and when they began to use it.
struct Stream(Rc<Link>, Mono);

impl Drop for Stream {
    fn drop(&mut self) {
        self.0.has_stream.set(false);
    }
}

impl Session {
    /// Gets a lease and renews it. Calls `on_loss` when the client takes the lease for lost.
    pub async fn open(
        client: &Rc<Client>,
        ttl: Duration,
        dial_timeout: Option<Duration>,
        first_renewal: Duration,
        on_loss: impl FnOnce() + 'static,
    ) -> Option<Rc<Self>> {
        let grant = Request::Change(Change::Grant { ttl: ttl.as_secs() });
        let Reply::Lease { id: lease, ttl } = client.call(grant, None).await else { return None };
        let (ttl, is_done) = (Duration::from_secs(ttl), Cell::new(false));
        let session = Rc::new(Self { client: Rc::clone(client), lease, ttl, is_done });
        let own = Rc::clone(&session);
        let first = dial_timeout.map_or(FIRST_DEADLINE, |it| it + BEYOND_DIAL_TIMEOUT);
        client.host.spawn_daemon(async move {
            if own
                .client
                .unless(&|| own.is_done(), own.keep_alive(first_renewal, first))
                .await
                .is_some()
            {
                own.end();
                on_loss();
            }
        });
        Some(session)
    }

    pub fn is_done(&self) -> bool {
        self.is_done.get()
    }

    fn end(&self) {
        self.is_done.set(true);
        self.client.notify();
    }

    /// Stops the renewals, and tries for one TTL to revoke the lease.
    pub fn close(self: Rc<Self>) {
        self.end();
        let host = self.client.host.clone();
        host.spawn(async move {
            let revoke = Request::Change(Change::Revoke { lease: self.lease });
            _ = self.client.host.timeout(self.ttl, self.client.call(revoke, None)).await;
        });
    }

    /// Returns when the lease is gone, or no renewal was answered for one TTL. The time counts from the last
    /// answer, so the server can revoke the lease before that.
    async fn keep_alive(&self, first_renewal: Duration, first_deadline: Duration) {
        let host = &self.client.host;
        let began = host.mono();
        // The client sets this deadline just before it starts the loop that looks at it.
        let mut deadline = began + (first_deadline - Duration::from_nanos(1));
        let (mut stream, mut due) = (None, began + first_renewal);
        loop {
            let left = next_turn(began, DEADLINE_LOOP, deadline).saturating_since(host.mono());
            if host.timeout(left, self.renew(&mut stream, due)).await != Ok(true) {
                return;
            }
            let since = stream.as_ref().map_or(began, |stream| stream.1);
            due = next_turn(since, SEND_LOOP, host.mono() + self.ttl / 3);
            deadline = host.mono() + self.ttl;
        }
    }

    /// Renews the lease at a time. Returns false if the lease is gone.
    async fn renew(&self, stream: &mut Option<Stream>, due: Mono) -> bool {
        let (client, host) = (&self.client, &self.client.host);
        host.sleep(due.saturating_since(host.mono())).await;
        loop {
            stream.take_if(|stream| !stream.0.is_open());
            let opens_stream = stream.is_none();
            let Stream(link, _) = match stream {
                Some(stream) => stream,
                None => stream.insert(Stream(client.pick().await, host.mono())),
            };
            link.has_stream.set(true);
            let renewal = Request::KeepAlive { lease: self.lease, opens_stream };
            match client.call_on(link, renewal, None).await {
                Reply::Unavailable => *stream = None,
                reply => return reply != Reply::LeaseNotFound,
            }
            host.sleep(SEND_LOOP).await;
        }
    }
}
