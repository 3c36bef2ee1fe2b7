//! How each release asks the servers, counts their votes and tries again.

use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;

use super::link::Link;
use super::{NodeRedlockSettings, SET_IF_FREE, Version};
use crate::locks::redlock::nodes::{Ballot, Votes};
use crate::locks::redlock::{DELETE_IF_OWN, EXTEND_IF_OWN};
use crate::machine::{InputId, NodeId};
use crate::model::client::{Script, ScriptCall};
use crate::process::Host;
use crate::time::Wall;

/// Node.js waits at least this long in `setTimeout`.
pub(super) const SHORTEST_TIMER: Duration = Duration::from_millis(1);

/// The library's `Redlock` object.
pub(super) struct Quorum {
    pub host: Host,
    pub settings: NodeRedlockSettings,
    links: Vec<Rc<Link>>,
}

/// A lease that a majority has given or extended.
pub(super) struct Agreed {
    pub expiration: Wall,
    pub decided_by: Option<InputId>,
}

impl Quorum {
    pub(super) fn new(host: Host, servers: &[NodeId], settings: NodeRedlockSettings) -> Self {
        let links = servers.iter().map(|server| Link::open(&host, *server)).collect();
        Self { host, settings, links }
    }

    /// Returns `None` where the library throws.
    pub(super) async fn acquire(&self, value: &Bytes) -> Option<Agreed> {
        let agreed = self.lease(SET_IF_FREE, value).await;
        if agreed.is_none() && self.settings.version == Version::V5 {
            self.ask(&self.delete(value)).await;
        }
        agreed
    }

    /// Returns `None` where the library throws.
    pub(super) async fn extend(&self, value: &Bytes, expiration: Wall) -> Option<Agreed> {
        if expiration < self.host.wall() {
            return None;
        }
        self.lease(EXTEND_IF_OWN, value).await
    }

    pub(super) async fn release(&self, value: &Bytes) -> Votes {
        let delete = self.delete(value);
        match self.settings.version {
            Version::V4 => self.ask(&delete).await,
            Version::V5 => self.ask_until_agreed(&delete).await,
        }
    }

    pub(super) async fn wait(&self) {
        let NodeRedlockSettings { retry_delay, retry_jitter, .. } = self.settings;
        let spread = Duration::ZERO..=retry_jitter.saturating_mul(2);
        let drawn = self.host.random(|random| random.duration(spread));
        let wait = retry_delay.saturating_add(drawn).saturating_sub(retry_jitter);
        self.host.sleep(wait.max(SHORTEST_TIMER)).await;
    }

    async fn lease(&self, script: &'static str, value: &Bytes) -> Option<Agreed> {
        let ttl_ms = Bytes::from(self.settings.ttl.as_millis().to_string());
        let script = Script::new(script).call([self.key()], [value.clone(), ttl_ms]);
        match self.settings.version {
            Version::V4 => self.time_each_try(&script, value).await,
            Version::V5 => self.time_all_tries(&script).await,
        }
    }

    /// Source: 4.2.0, `_lock`.
    async fn time_each_try(&self, script: &ScriptCall, value: &Bytes) -> Option<Agreed> {
        for retry in 0..=self.settings.retry_count {
            if retry > 0 {
                self.wait().await;
            }
            let expiration = self.host.wall() + self.settings.validity();
            let votes = self.ask(script).await;
            if votes.are_for() && expiration > self.host.wall() {
                return Some(Agreed { expiration, decided_by: votes.decided_by });
            }
            self.ask(&self.delete(value)).await;
        }
        None
    }

    /// Source: 5.0.0-beta.2, `acquire` and `extend`.
    async fn time_all_tries(&self, script: &ScriptCall) -> Option<Agreed> {
        let expiration = self.host.wall() + self.settings.validity();
        let votes = self.ask_until_agreed(script).await;
        votes.are_for().then_some(Agreed { expiration, decided_by: votes.decided_by })
    }

    /// Source: 5.0.0-beta.2, `_execute`.
    async fn ask_until_agreed(&self, script: &ScriptCall) -> Votes {
        for _ in 0..self.settings.retry_count {
            let votes = self.ask(script).await;
            if votes.are_for() {
                return votes;
            }
            self.wait().await;
        }
        self.ask(script).await
    }

    /// One try. Source: 4.2.0, `loop`; 5.0.0-beta.2, `_attemptOperation`.
    async fn ask(&self, script: &ScriptCall) -> Votes {
        let ballot = Rc::new(Ballot::of(self.links.len()));
        let deadline = self.settings.timeout.map(|timeout| self.host.mono() + timeout);
        self.links.iter().for_each(|link| link.run(script, &ballot, deadline));
        let is_enough = match self.settings.version {
            Version::V4 => Votes::are_complete,
            Version::V5 => Votes::have_a_majority,
        };
        if let Some(timeout) = self.settings.timeout
            && self.host.timeout(timeout, ballot.until(is_enough)).await.is_err()
        {
            ballot.close();
        }
        ballot.until(is_enough).await
    }

    fn delete(&self, value: &Bytes) -> ScriptCall {
        Script::new(DELETE_IF_OWN).call([self.key()], [value.clone()])
    }

    fn key(&self) -> Bytes {
        self.settings.key.as_bytes().clone()
    }
}
