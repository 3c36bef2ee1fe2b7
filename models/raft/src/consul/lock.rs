//! `api.Lock`, the lock of Consul's Go library. Sources: `lock.go` and `session.go` in `api`.
//!
//! * **Acquire**: the client creates a session, reads the key, and acquires it if no session has it.
//! * **Contention**: the client waits in a blocking query. All waiting clients ask when the key is free, so
//!   there is no queue. During a lock delay, they ask every 5 s.
//! * **An error** ends `Lock()` and destroys the session. The user's code calls it again after a second.
//! * **The session** is renewed after half of its TTL. Nothing tells the holder if the renewals fail.
//! * **The monitor** is a blocking query of the key. It reports the lock as lost if another session has the
//!   key, or after more errors than [`ConsulLockSettings::monitor_retries`].
//! * **Release**: the client releases the key once, and then destroys the session.
//! * **The fencing token** is an index of the key. The library does not hand it out.

use std::rc::Rc;
use std::time::Duration;

use fencepost_core::locks::standing::Standing;
use fencepost_core::locks::{Grant, Lock, Lost, Origin, Reaction};
use fencepost_core::machine::InputId;
use fencepost_core::note::{Name, Note, ReleaseOutcome};
use fencepost_core::process::Host;
use fencepost_core::time::Mono;

use super::agent::Agent;
use super::http::Http;
use super::members::Members;
use super::protocol::{Answer, Call, Entry, Session, SessionId};

/// Source: `DefaultLockWaitTime`.
const LOCK_WAIT_TIME: Duration = Duration::from_secs(15);
/// Source: `DefaultLockRetryTime`.
pub(super) const LOCK_RETRY_TIME: Duration = Duration::from_secs(5);
/// The wait of a blocking query that names none. Source: `DefaultQueryTime` in `agent/consul/config.go`.
const DEFAULT_QUERY_TIME: Duration = Duration::from_secs(300);
/// Source: `RenewPeriodic`. The model's user waits as long after an error of `Lock()`.
const AFTER_ERROR: Duration = Duration::from_secs(1);

/// The index of the key that serves as the fencing token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Token {
    /// `LockIndex`. It starts again when the key is deleted.
    LockIndex,
    /// `ModifyIndex`: the place of the grant in Raft's log.
    ModifyIndex,
}

/// The settings of `api.Lock`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ConsulLockSettings {
    pub key: Name,
    /// `SessionTTL`. The servers wait twice as long.
    pub ttl: Duration,
    /// How long no client gets the key after the end of a session that held it.
    pub lock_delay: Duration,
    /// Whether the session depends on the check `serfHealth` of its host.
    pub health_check: bool,
    /// Whether the client has an agent on its host. Otherwise its session belongs to the host of its server.
    pub agent: bool,
    /// Whether the end of the session deletes the key: the `Behavior` `delete`.
    pub deletes: bool,
    pub monitor_retries: u32,
    pub monitor_retry_time: Duration,
    /// What the holder does when the channel that `Lock()` has returned is closed.
    pub on_lost: Reaction,
    pub token: Token,
}

impl Default for ConsulLockSettings {
    /// Sources: `DefaultLockSessionTTL` and `DefaultMonitorRetryTime` in `api/lock.go`, and `SessionCreate`
    /// in `agent/session_endpoint.go`.
    fn default() -> Self {
        Self {
            key: Name::from_static("stock/lock"),
            ttl: Duration::from_secs(15),
            lock_delay: Duration::from_secs(15),
            health_check: true,
            agent: true,
            deletes: false,
            monitor_retries: 0,
            monitor_retry_time: Duration::from_secs(2),
            on_lost: Reaction::Stops,
            token: Token::LockIndex,
        }
    }
}

/// A session of the lock. Dropping it ends the renewals, which then destroy the session.
struct Renewed {
    id: SessionId,
    is_wanted: Standing,
}

impl Drop for Renewed {
    fn drop(&mut self) {
        self.is_wanted.lose();
    }
}

pub(super) struct ConsulLock {
    client: Rc<Client>,
    session: Option<Renewed>,
    standing: Standing,
}

struct Client {
    host: Host,
    route: Route,
    settings: ConsulLockSettings,
}

enum Route {
    Agent(Rc<Agent>),
    Server(Http),
}

impl Client {
    async fn call(&self, call: Call) -> Answer {
        match &self.route {
            Route::Agent(agent) => agent.call(call).await,
            Route::Server(http) => http.call(call).await,
        }
    }

    fn key(&self) -> String {
        self.settings.key.to_string()
    }

    /// Returns the session that has the key, and the key's index. `None` stands for an error.
    async fn holder(
        &self,
        after: u64,
        wait: Duration,
        is_consistent: bool,
    ) -> Option<(Option<SessionId>, u64)> {
        match self.call(Call::Get { key: self.key(), after, wait, is_consistent }).await {
            Answer::Found { entry, index } => Some((entry.and_then(|it| it.session), index)),
            _ => None,
        }
    }

    async fn create_session(self: &Rc<Self>) -> Option<Renewed> {
        let ConsulLockSettings { ttl, lock_delay, deletes, health_check, .. } = self.settings;
        let checked_node = health_check.then(|| match &self.route {
            Route::Agent(_) => self.host.node().0,
            Route::Server(http) => http.server.0,
        });
        let create = Call::Create(Session { ttl, lock_delay, deletes, checked_node });
        let Answer::Created(id) = self.call(create).await else { return None };
        let is_wanted = Standing::default();
        is_wanted.grant();
        self.host.spawn(Rc::clone(self).renew(id, is_wanted.clone()));
        Some(Renewed { id, is_wanted })
    }

    /// Source: `RenewPeriodic`. It gives up after one TTL, although the servers wait for two.
    async fn renew(self: Rc<Self>, id: SessionId, is_wanted: Standing) {
        let ttl = self.settings.ttl;
        let after_success = || (ttl / 2, self.host.mono() + ttl);
        let (mut pause, mut deadline) = after_success();
        while is_wanted.lost().cuts(self.host.sleep(pause)).await.is_some() {
            (pause, deadline) = match self.call(Call::Renew(id)).await {
                Answer::Done(true) => after_success(),
                // Neither of these two ends tells the holder.
                Answer::Done(false) => return,
                _ if self.host.mono() > deadline => return,
                _ => (AFTER_ERROR, deadline),
            };
        }
        self.call(Call::Destroy(id)).await;
    }

    /// Source: `Lock`, with `LockTryOnce` if there is an `end`. `None` stands for an error or the end.
    async fn take(&self, session: SessionId, end: Option<Mono>) -> Option<Grant> {
        let mut after = 0;
        loop {
            let wait = end.map_or(LOCK_WAIT_TIME, |end| end.saturating_since(self.host.mono()));
            let mut seen = self.holder(after, wait, false).await?;
            if seen.0.is_none() {
                match self.call(Call::Acquire(self.key(), session)).await {
                    Answer::Acquired(entry, input) => return Some(self.grant(entry, input)),
                    Answer::Refused => {}
                    _ => return None,
                }
                seen = self.holder(0, wait, false).await?;
            }
            after = seen.0.map_or(0, |_| seen.1);
            if seen.0.is_none() {
                self.host.sleep(LOCK_RETRY_TIME).await;
            }
            if end.is_some_and(|end| self.host.mono() >= end) {
                return None;
            }
        }
    }

    const fn grant(&self, entry: Entry, decided_at: Option<InputId>) -> Grant {
        let token = match self.settings.token {
            Token::LockIndex => entry.lock_index,
            Token::ModifyIndex => entry.modify_index,
        };
        Grant { origin: Origin::Message(decided_at), ..Grant::new(Some(token)) }
    }

    /// Source: `monitorLock`. Returns why the lock counts as lost.
    async fn monitor(&self, session: SessionId) -> &'static str {
        let (mut after, mut errors) = (0, 0);
        loop {
            match self.holder(after, DEFAULT_QUERY_TIME, true).await {
                Some((holder, index)) if holder == Some(session) => (after, errors) = (index, 0),
                Some(_) => return "its session no longer has the key",
                None if errors == self.settings.monitor_retries => {
                    return "its monitor got an error";
                }
                None => {
                    self.host.sleep(self.settings.monitor_retry_time).await;
                    (after, errors) = (0, errors + 1);
                }
            }
        }
    }
}

impl ConsulLock {
    pub fn new(host: &Host, members: &Members, settings: ConsulLockSettings) -> Self {
        let route = match settings.agent {
            true => Route::Agent(Agent::start(host, members)),
            false => Route::Server(Http::new(host, members)),
        };
        let client = Client { host: host.clone(), route, settings };
        Self { client: Rc::new(client), session: None, standing: Standing::default() }
    }

    #[cfg(test)]
    pub(super) fn agent(&self) -> Rc<Agent> {
        let Route::Agent(agent) = &self.client.route else { panic!("the client has no agent") };
        Rc::clone(agent)
    }

    /// One call of `Lock()`.
    pub(super) async fn lock(&mut self, end: Option<Mono>) -> Option<Grant> {
        let session = self.client.create_session().await?;
        let grant = self.client.take(session.id, end).await?;
        self.standing = Standing::default();
        self.standing.grant();
        if self.client.settings.on_lost == Reaction::Stops {
            let (client, standing) = (Rc::clone(&self.client), self.standing.clone());
            let (id, is_over) = (session.id, session.is_wanted.lost());
            self.client.host.spawn(async move {
                if let Some(reason) = is_over.cuts(client.monitor(id)).await
                    && standing.lose()
                {
                    let lock = client.settings.key.clone();
                    client.host.note(Note::LockLost { lock, hold: None, reason });
                }
            });
        }
        self.session = Some(session);
        Some(grant)
    }

    async fn lock_until(&mut self, end: Option<Mono>) -> Option<Grant> {
        loop {
            let grant = self.lock(end).await;
            if grant.is_some()
                || end.is_some_and(|end| self.client.host.mono() + AFTER_ERROR >= end)
            {
                return grant;
            }
            self.client.host.sleep(AFTER_ERROR).await;
        }
    }
}

impl Lock for ConsulLock {
    fn name(&self) -> Option<Name> {
        Some(self.client.settings.key.clone())
    }

    async fn acquire(&mut self) -> Grant {
        loop {
            if let Some(grant) = self.lock_until(None).await {
                return grant;
            }
        }
    }

    async fn try_acquire(&mut self, host: &Host, limit: Duration) -> Option<Grant> {
        self.lock_until(Some(host.mono() + limit)).await
    }

    async fn release(&mut self, _: Grant) -> ReleaseOutcome {
        self.standing.give_back();
        let Some(session) = self.session.take() else { return ReleaseOutcome::NotHeld };
        match self.client.call(Call::Release(self.client.key(), session.id)).await {
            Answer::Done(was_held) => was_held.into(),
            _ => ReleaseOutcome::Unknown,
        }
    }

    fn lost(&self) -> Lost {
        self.standing.lost()
    }
}
