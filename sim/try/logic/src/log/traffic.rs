//! The requests that the copies have sent and served, with their answers.

use std::collections::BTreeSet;

use fencepost_core::machine::ConnectionId;
use fencepost_protocols::{Reply, Request, Unreadable};
use fencepost_world::SimTime;

/// HTTP's first status for a failure of the server.
pub const SERVER_ERROR: u16 = 500;

/// The answer to a request that only joins the queue of a lock. It is no grant and no refusal.
pub const QUEUED: &str = "queued";

#[derive(Clone, Debug, Default)]
pub struct Traffic {
    /// In the order in which the copies have sent them. A series has them only if it has lost data, if
    /// `--verify` follows an outage, or if a user has saved it.
    pub exchanges: Vec<Exchange>,
    /// The requests of the load, if they are HTTP/1 without TLS.
    pub calls: Vec<Call>,
    /// The real servers with a connection that fencepost cannot read.
    pub unreadable: Vec<(String, Unreadable)>,
    /// The real servers whose requests look like commands of Redis, but whose answers do not.
    pub foreign: BTreeSet<String>,
    /// Whether the load was still sending when the run ended.
    pub is_load_cut_off: bool,
}

impl Traffic {
    /// Whether a copy has served two requests of the load at once within a time.
    pub(crate) fn serves_several(&self, copy: usize, [from, until]: [SimTime; 2]) -> bool {
        let own = self.calls.iter().filter(|it| it.copy == copy && it.at <= until);
        let mut busy_until = SimTime::ZERO;
        own.filter_map(|it| Some((it.at, it.ended().filter(|end| *end >= from)?)))
            .any(|(began, ended)| began < std::mem::replace(&mut busy_until, ended))
    }
}

/// A request of a copy to a server or to the shop.
#[derive(Clone, Debug)]
pub struct Exchange {
    pub copy: usize,
    pub connection: ConnectionId,
    pub server: String,
    pub request: Request,
    /// `None` if the copy has got none.
    pub reply: Option<Reply>,
    /// Whether the server has sent a reply. It may still be on its way.
    pub is_answered: bool,
    pub sent: SimTime,
    /// When the server has carried it out. `None` if it never arrived.
    pub done: Option<SimTime>,
    /// Whether it is about the stock of the shop.
    pub is_of_shop: bool,
    /// Whether it is a script that has changed no key. Only its server can say so.
    pub is_idle_script: bool,
}

impl Exchange {
    /// A request that has arrived whole counts as carried out, unless its reply says otherwise.
    pub fn has_succeeded(&self) -> bool {
        self.done.is_some()
            && self
                .reply
                .as_ref()
                .map_or(!self.request.is_streamed, |it| it.error.is_none() && !it.is_rolled_back)
    }

    /// Whether a request for a lock has got it.
    pub fn is_granted(&self) -> bool {
        if self.request.may_write() {
            return self.has_written();
        }
        let Some(reply) = &self.reply else { return self.is_answered };
        let says_no = reply
            .rows
            .first()
            .and_then(|row| row.first())
            .is_some_and(|value| ["0", "f", "false", "NULL"].contains(&value.as_str()));
        let is_refused = if self.locks_rows() { reply.count == 0 } else { says_no };
        self.has_succeeded() && !is_refused
    }

    pub(crate) fn names(&self, place: &str) -> bool {
        self.request.accesses.iter().any(|it| it.place == place)
    }

    /// Whether it goes to Redis or ZooKeeper.
    pub(crate) fn is_of_keys(&self) -> bool {
        let is_http = self.is_of_shop || self.reply.as_ref().is_some_and(|it| it.status.is_some());
        !self.request.statement.is_sql() && !is_http
    }

    /// Whether it is a command that deletes a whole key.
    pub(crate) fn removes_key(&self) -> bool {
        let commands = ["del", "delex", "delifeq", "getdel", "unlink"];
        commands.iter().any(|it| self.request.statement.name.eq_ignore_ascii_case(it))
    }

    /// Whether its request has this word or number.
    pub(crate) fn has_word(&self, word: &str) -> bool {
        let Request { text, secrets, parameters, .. } = &self.request;
        let texts = [text].into_iter().chain(secrets).chain(parameters);
        texts.flat_map(|it| it.split(|it: char| !it.is_alphanumeric())).any(|it| it == word)
    }

    pub fn locks_rows(&self) -> bool {
        self.request.accesses.iter().any(|it| it.locks_rows)
    }

    /// Whether the lock that it asks for ends with its transaction, and so has no release.
    pub fn ends_with_transaction(&self) -> bool {
        let statement = &self.request.statement;
        statement.is_sql() && !self.request.may_write() && !statement.is_of_session_lock
    }

    /// Whether the client has to load its script, and to send the request again.
    pub fn lacks_script(&self) -> bool {
        self.reply
            .as_ref()
            .and_then(|reply| reply.error.as_ref())
            .is_some_and(|error| error.contains("NOSCRIPT"))
    }

    /// Whether it is a conditional write whose condition was not met.
    pub(crate) fn has_changed_nothing(&self) -> bool {
        self.request.may_write() && self.has_succeeded() && !self.has_written()
    }

    /// Returns the error in its reply. A client gets over `NOSCRIPT` by itself.
    pub(crate) fn error(&self) -> Option<&str> {
        self.reply.as_ref()?.error.as_deref().filter(|_| !self.lacks_script())
    }

    /// Whether it has changed something, at least until the end of its transaction. A conditional write can succeed and
    /// change nothing.
    pub fn has_written(&self) -> bool {
        self.request.may_write()
            && self.has_succeeded()
            && !self.is_idle_script
            && self.reply.as_ref().is_none_or(|it| !self.request.is_refused_by(it))
    }
}

/// A request that a copy has served.
#[derive(Clone, Debug, Default)]
pub struct Call {
    pub copy: usize,
    pub at: SimTime,
    /// The method and the path, such as `POST /buy`.
    pub name: String,
    /// The status of the answer, and its time.
    pub answer: Option<(u16, SimTime)>,
    /// When its connection has broken without an answer. Only rounds have this field and the next one.
    pub broken: Option<SimTime>,
    /// A hash of the request.
    pub fingerprint: u64,
}

impl Call {
    /// Returns when it has got its answer, or lost its connection.
    pub(crate) fn ended(&self) -> Option<SimTime> {
        self.answer.map(|(_, at)| at).or(self.broken)
    }

    /// Whether the copy was serving this call when it sent a request. The last instant counts too.
    pub(crate) fn spans(&self, exchange: &Exchange) -> bool {
        self.copy == exchange.copy
            && self.at <= exchange.sent
            && self.ended().is_none_or(|it| it >= exchange.sent)
    }
}
