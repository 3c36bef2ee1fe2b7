//! Records the steps of the copies.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_core::machine::ConnectionId;
use fencepost_core::message::{Message, Sort};
use fencepost_core::shop::ShopRequest;
use fencepost_protocols::Purpose;
use fencepost_scenario::backends::protocol::ClientProtocol;
use fencepost_search::{Phase, State};
use fencepost_try_logic::step::{Kind, READ, Request, Step};
use fencepost_world::SimTime;

use super::lock::LockTracker;
use crate::readable::readable;
use crate::servers::wire::Chunk;

/// A request that comes later than this after the last answer follows a timer.
const AT_ONCE: Duration = Duration::from_millis(5);

pub fn request_of(protocol: &dyn ClientProtocol, message: &Message) -> Request {
    let name = match message {
        Message::Shop(ShopRequest::Read { .. }) => READ.to_owned(),
        Message::Shop(ShopRequest::Take { .. }) => "POST /take".to_owned(),
        Message::Shop(_) => "POST /order".to_owned(),
        other => readable(&other.name()),
    };
    let statement = message.get::<Chunk>().and_then(|it| it.request.clone());
    let is_one_of = |names: &[&str]| {
        statement.is_none() && names.iter().any(|it| name.eq_ignore_ascii_case(it))
    };
    let watches_servers =
        matches!(message, Message::Redis(_)) && is_one_of(&["CLUSTER", "PING", "SENTINEL"]);
    let is_of_connection = statement.as_ref().is_some_and(|it| it.1.purpose == Purpose::Connection);
    Request {
        form: protocol.lock_request(message).map(|it| it.form),
        is_of_shop: matches!(message, Message::Shop(_)),
        is_ping: watches_servers || message.sort() == Sort::Chatter || is_of_connection,
        watches_servers,
        opens_connection: is_of_connection || is_one_of(&["AUTH", "CLIENT", "HELLO"]),
        loads_script: is_one_of(&["SCRIPT"]),
        is_of_file: false,
        name,
        statement,
    }
}

#[derive(Clone, Default)]
struct Latest {
    grants: u32,
    granted: SimTime,
    answered: SimTime,
    asked: SimTime,
    server: Option<String>,
    /// Whether the last request was the loading of a script, and whether the last other one has followed a timer.
    has_loaded: bool,
    follows_timer: bool,
    unread_answers: usize,
    /// For each request, the servers that have got it in turn.
    turns: BTreeMap<Request, Vec<String>>,
}

impl Latest {
    fn ask(&mut self, request: &Request, server: &str, now: SimTime) {
        let asked = self.turns.entry(request.clone()).or_default();
        let is_in_turn = self.asked < now && now.saturating_since(self.answered) <= AT_ONCE;
        if !is_in_turn || asked.iter().any(|it| it == server) {
            asked.clear();
        }
        asked.push(server.to_owned());
    }
}

/// The steps of one run.
#[derive(Default)]
pub struct Steps {
    pub all: Vec<Step>,
    /// The real server that a copy has last asked for a lock, or else the first that it has used.
    pub real_server: Option<String>,
    writes: u32,
    last_holder: Option<usize>,
    copies: BTreeMap<usize, Latest>,
    /// The place of the last request on each connection.
    requests: BTreeMap<ConnectionId, usize>,
}

impl Steps {
    /// A copy has got the lock, or says that it no longer has it.
    pub fn line(&mut self, copy: usize, phase: Phase, lock: &LockTracker) {
        if phase == Phase::Start {
            self.last_holder = Some(copy);
            self.copies.values_mut().for_each(|it| it.unread_answers = 0);
            let latest = self.copies.entry(copy).or_default();
            (latest.grants, latest.granted) = (latest.grants + 1, lock.now);
        }
        self.add(copy, lock.now, phase, Request::default(), lock);
    }

    pub fn before(&mut self, copy: usize, request: Request, lock: &LockTracker) {
        if !request.watches_servers {
            self.add(copy, lock.now, Phase::BeforeSending, request, lock);
        }
    }

    pub fn before_shop(
        &mut self,
        copy: usize,
        request: Request,
        lacks_token: bool,
        lock: &LockTracker,
    ) {
        self.add(copy, lock.now, Phase::BeforeSending, request, lock).lacks_token = lacks_token;
    }

    pub fn sent(
        &mut self,
        copy: usize,
        request: Request,
        connection: ConnectionId,
        to: &str,
        lock: &LockTracker,
    ) {
        if request.watches_servers {
            self.requests.remove(&connection);
            // A holder may wait for the answer while its lease runs out.
            if lock.holds(copy) || lock.owns(copy) {
                self.add(copy, lock.now, Phase::Sent, request, lock).kind.is_renewal = false;
            }
            return;
        }
        let is_of_shop = request.is_of_shop;
        self.writes += u32::from(request.purpose() == Some(Purpose::Write));
        if request.purpose().is_some_and(|it| it == Purpose::Lock || self.real_server.is_none()) {
            self.real_server = Some(to.to_owned());
        }
        self.requests.insert(connection, self.all.len());
        self.copies.entry(copy).or_default().ask(&request, to, lock.now);
        self.add(copy, lock.now, Phase::Sent, request, lock);

        if !is_of_shop {
            let latest = self.copies.entry(copy).or_default();
            (latest.asked, latest.server) = (lock.now, Some(to.to_owned()));
        }
    }

    pub fn written_file(&mut self, copy: usize, request: Request, lock: &LockTracker) {
        self.writes += 1;
        self.add(copy, lock.now, Phase::Sent, request, lock);
    }

    pub fn coming(
        &mut self,
        copy: usize,
        at: SimTime,
        connection: ConnectionId,
        lock: &LockTracker,
    ) {
        let Some(asked) = self.requests.get(&connection).map(|it| self.all[*it].kind.clone())
        else {
            return;
        };
        self.copies.entry(copy).or_default().answered = at;
        self.add(copy, at, Phase::Coming, asked.request, lock).kind.is_renewal = asked.is_renewal;
    }

    /// The last request of a copy has freed the lock.
    pub fn release(&mut self, copy: usize) {
        let is_it = |it: &&mut Step| it.copy == copy && it.is_to_simulated();
        if let Some(step) = self.all.iter_mut().rfind(is_it) {
            step.is_release = true;
        }
    }

    fn add(
        &mut self,
        copy: usize,
        at: SimTime,
        phase: Phase,
        request: Request,
        lock: &LockTracker,
    ) -> &mut Step {
        let grants = self.copies.values().map(|it| it.grants).sum();
        let (latest, state) = (self.copies.entry(copy).or_default(), lock.state(copy));
        let is_request = matches!(phase, Phase::BeforeSending | Phase::Sent);
        // A client repeats the request that has missed its script. A renewal is still a renewal then.
        let repeats_timed = latest.has_loaded && latest.follows_timer;
        let follows_timer =
            is_request && (repeats_timed || at.saturating_since(latest.answered) > AT_ONCE);
        if phase == Phase::Sent {
            latest.has_loaded = request.loads_script;
            latest.follows_timer = follows_timer || latest.has_loaded && latest.follows_timer;
        }
        let is_holding = state == State::Holding;
        let since = |then| if is_holding { at.saturating_since(then) } else { Duration::ZERO };
        let is_renewal = is_holding
            && match request.purpose() {
                None | Some(Purpose::Unknown) => {
                    !request.is_of_shop && (follows_timer || request.is_ping)
                }
                Some(purpose) => purpose == Purpose::Renewal,
            };
        let is_queued = state == State::Waiting
            && request.statement.is_none()
            && (phase == Phase::BeforeSending || lock.is_taken_from(copy));
        let is_next = !lock.is_held() && self.last_holder.is_some_and(|it| it != copy);
        latest.unread_answers += usize::from(
            is_next && phase == Phase::Coming && request.purpose() == Some(Purpose::Unknown),
        );
        let place = self.all.len();
        let turn = latest.turns.get(&request).filter(|_| phase != Phase::BeforeSending);
        let servers_before = turn.map_or(0, |it| it.len() - 1);
        self.all.push(Step {
            copy,
            at,
            kind: Kind { phase, state, request, is_queued, is_renewal },
            server: latest.server.clone(),
            follows_timer,
            is_release: false,
            lacks_token: false,
            is_next,
            unread_answers: latest.unread_answers,
            own_grants: latest.grants,
            grants,
            servers_before,
            writes: self.writes,
            held_for: since(latest.granted),
            silent_for: since(latest.asked.max(latest.granted)),
        });
        &mut self.all[place]
    }
}
