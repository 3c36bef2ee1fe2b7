//! The steps of the copies: each request, each answer, and the two printed lines. A fault can begin at any of them.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_models::machine::ConnectionId;
use fencepost_models::message::{Message, Sort};
use fencepost_models::shop::ShopRequest;
use fencepost_search::{Phase, State};

use super::beliefs::Beliefs;
use super::copies::readable;
use super::servers::statement::{Purpose, Statement};
use super::servers::wire::Chunk;
use crate::backends::protocol::{ClientProtocol, RequestForm};
use crate::world::SimTime;

/// A request that comes later than this after the last answer follows a timer.
const AT_ONCE: Duration = Duration::from_millis(5);

const READ: &str = "GET /stock";

/// Steps of one kind differ only in their time and their copy.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Kind {
    /// `Start` is the line `acquired`, and `Done` the line `released`.
    pub phase: Phase,
    pub state: State,
    /// An answer has the request that it follows.
    pub request: Request,
    /// Whether the copy waits while another one has the lock, or is about to ask again.
    pub is_queued: bool,
    /// Whether a timer lets a holder ask its server.
    pub is_renewal: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Request {
    /// The name in the program's terms, such as `SET` or `POST /order`.
    pub name: String,
    /// It tells the scripts of a library apart.
    form: Option<RequestForm>,
    pub is_of_shop: bool,
    pub is_ping: bool,
    /// Whether a Redis client only asks how its servers are. That neither renews nor confirms a lock.
    watches_servers: bool,
    /// The server and the statement, if the server is a real one.
    pub statement: Option<(String, Statement)>,
}

impl Request {
    pub fn of(protocol: &dyn ClientProtocol, message: &Message) -> Self {
        let name = match message {
            Message::Shop(ShopRequest::Read { .. }) => READ.to_owned(),
            Message::Shop(ShopRequest::Take { .. }) => "POST /take".to_owned(),
            Message::Shop(_) => "POST /order".to_owned(),
            other => readable(&other.name()),
        };
        let statement = message.get::<Chunk>().and_then(|it| it.request.clone());
        let watches_servers = matches!(message, Message::Redis(_))
            && ["CLUSTER", "PING", "SENTINEL"].iter().any(|it| name.eq_ignore_ascii_case(it));
        Self {
            watches_servers,
            name,
            form: protocol.lock_request(message).map(|it| it.form),
            is_of_shop: matches!(message, Message::Shop(_)),
            is_ping: watches_servers
                || message.sort() == Sort::Chatter
                || statement.as_ref().is_some_and(|it| it.1.purpose == Purpose::Connection),
            statement,
        }
    }

    pub fn purpose(&self) -> Option<Purpose> {
        Some(self.statement.as_ref()?.1.purpose)
    }

    pub fn opens_connection(&self) -> bool {
        let is_of_redis =
            ["AUTH", "CLIENT", "HELLO"].iter().any(|it| self.name.eq_ignore_ascii_case(it));
        self.purpose().map_or(is_of_redis, |it| it == Purpose::Connection)
    }

    pub fn joins_queue(&self) -> bool {
        self.form == Some(RequestForm::Queue)
    }

    pub fn loads_script(&self) -> bool {
        self.statement.is_none() && self.name.eq_ignore_ascii_case("SCRIPT")
    }

    pub fn is_order(&self) -> bool {
        self.is_of_shop && self.name != READ
    }
}

#[derive(Clone, Debug)]
pub struct Step {
    pub copy: usize,
    pub at: SimTime,
    pub kind: Kind,
    /// The server that the copy has last asked.
    pub server: Option<String>,
    pub follows_timer: bool,
    /// Whether this request has freed the lock.
    pub is_release: bool,
    /// Whether another copy has had the lock last, and has given it back.
    pub is_next: bool,
    /// The number of answers since then that fencepost cannot tell apart.
    pub unread_answers: usize,
    /// The number of grants so far: those of the copy, and those of all copies.
    pub own_grants: u32,
    pub grants: u32,
    /// For a holder, the time since its grant and since its last request to a server.
    pub held_for: Duration,
    pub silent_for: Duration,
    /// How many other servers the copy has asked the same, one after the other. Their grants are older.
    pub servers_before: usize,
    /// The number of writes to real servers so far.
    pub writes: u32,
}

impl Step {
    /// Whether it is a request to the servers of `--on`.
    pub fn is_to_simulated(&self) -> bool {
        self.kind.phase == Phase::Sent
            && !self.kind.request.is_of_shop
            && self.kind.request.statement.is_none()
    }

    pub fn is(&self, phase: Phase, purpose: Purpose) -> bool {
        self.kind.phase == phase && self.kind.request.purpose() == Some(purpose)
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
    pub fn line(&mut self, copy: usize, phase: Phase, beliefs: &Beliefs) {
        if phase == Phase::Start {
            self.last_holder = Some(copy);
            self.copies.values_mut().for_each(|it| it.unread_answers = 0);
            let latest = self.copies.entry(copy).or_default();
            (latest.grants, latest.granted) = (latest.grants + 1, beliefs.now);
        }
        self.add(copy, beliefs.now, phase, Request::default(), beliefs);
    }

    pub fn before(&mut self, copy: usize, request: Request, beliefs: &Beliefs) {
        if !request.watches_servers {
            self.add(copy, beliefs.now, Phase::BeforeSending, request, beliefs);
        }
    }

    pub fn sent(
        &mut self,
        copy: usize,
        request: Request,
        connection: ConnectionId,
        to: &str,
        beliefs: &Beliefs,
    ) {
        if request.watches_servers {
            self.requests.remove(&connection);
            // A holder may wait for the answer while its lease runs out.
            if beliefs.holds(copy) || beliefs.owns(copy) {
                self.add(copy, beliefs.now, Phase::Sent, request, beliefs).kind.is_renewal = false;
            }
            return;
        }
        let is_of_shop = request.is_of_shop;
        self.writes += u32::from(request.purpose() == Some(Purpose::Write));
        if request.purpose().is_some_and(|it| it == Purpose::Lock || self.real_server.is_none()) {
            self.real_server = Some(to.to_owned());
        }
        self.requests.insert(connection, self.all.len());
        self.copies.entry(copy).or_default().ask(&request, to, beliefs.now);
        self.add(copy, beliefs.now, Phase::Sent, request, beliefs);
        if !is_of_shop {
            let latest = self.copies.entry(copy).or_default();
            (latest.asked, latest.server) = (beliefs.now, Some(to.to_owned()));
        }
    }

    pub fn coming(
        &mut self,
        copy: usize,
        at: SimTime,
        connection: ConnectionId,
        beliefs: &Beliefs,
    ) {
        let Some(asked) = self.requests.get(&connection).map(|it| self.all[*it].kind.clone())
        else {
            return;
        };
        self.copies.entry(copy).or_default().answered = at;
        self.add(copy, at, Phase::Coming, asked.request, beliefs).kind.is_renewal =
            asked.is_renewal;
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
        beliefs: &Beliefs,
    ) -> &mut Step {
        let grants = self.copies.values().map(|it| it.grants).sum();
        let (latest, state) = (self.copies.entry(copy).or_default(), beliefs.state(copy));
        let is_request = matches!(phase, Phase::BeforeSending | Phase::Sent);
        // A client repeats the request that has missed its script. A renewal is still a renewal then.
        let repeats_timed = latest.has_loaded && latest.follows_timer;
        let follows_timer =
            is_request && (repeats_timed || at.saturating_since(latest.answered) > AT_ONCE);
        if phase == Phase::Sent {
            latest.has_loaded = request.loads_script();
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
            && (phase == Phase::BeforeSending || beliefs.is_taken_from(copy));
        let is_next = !beliefs.is_held() && self.last_holder.is_some_and(|it| it != copy);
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

/// Says where a copy was when a fault began, such as "after its release and before `POST /order`". `place` is the
/// number of steps until then.
pub fn whereabouts(steps: &[Step], copy: usize, place: usize) -> String {
    let (past, future) = steps.split_at(place.min(steps.len()));
    let words = |step: &Step| match step.kind.phase {
        _ if step.copy != copy => None,
        _ if step.kind.request.is_ping && !step.kind.request.watches_servers => None,
        Phase::Start if step.kind.state != State::Idle => Some("its grant".to_owned()),
        Phase::Sent if step.is_release => Some("its release".to_owned()),
        Phase::Sent => Some(format!("`{}`", step.kind.request.name)),
        _ => None,
    };
    let now = past.iter().rfind(|it| it.copy == copy).map(|it| &it.kind);
    let (last, next) = (past.iter().rev().find_map(words), future.iter().find_map(words));
    // A copy that is killed sends other requests afterwards.
    let due = now.filter(|it| it.phase == Phase::BeforeSending).map(|it| &it.request);
    let sent = future.iter().find(|it| it.copy == copy && it.kind.phase == Phase::Sent);
    let unsent = due.filter(|due| sent.is_none_or(|it| it.kind.request != **due));
    let next = unsent.map(|it| format!("`{}`", it.name)).or(next);
    match (now, last, next) {
        (Some(Kind { is_queued: true, request, .. }), ..) => {
            format!("at `{}`, while it waited for the lock", request.name)
        }
        (Some(Kind { phase: Phase::Sent, .. }), Some(last), _) => {
            format!("while {last} was on its way")
        }
        (Some(Kind { phase: Phase::Coming, state: State::Waiting, .. }), Some(last), _) => {
            format!("between {last} and its answer")
        }
        (_, Some(last), Some(next)) if last == next => {
            format!("after {last} and before it sent that again")
        }
        (_, Some(last), Some(next)) => format!("after {last} and before {next}"),
        (_, Some(last), None) => format!("after {last}"),
        (_, None, next) => {
            next.map_or_else(|| "at its start".to_owned(), |next| format!("before {next}"))
        }
    }
}
