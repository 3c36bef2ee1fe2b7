//! The steps of the copies: each request, each answer, and the lines `acquired` and `released`.
//! A fault can begin at any of them.
//!
//! One `SET` gives three steps: the copy is about to send it (`BeforeSending`), it is on its way
//! (`Sent`), and its answer is on the way (`Coming`). Work without a message or a line has no step.

use std::time::Duration;

use fencepost_core::lean::{Order as _, VecMap};
use fencepost_product::protocol::RequestForm;
use fencepost_protocols::{Purpose, Statement};
use fencepost_search::{Phase, State};
use fencepost_world::SimTime;
use serde::{Deserialize, Serialize};

use crate::format;

/// The name of a read of the shop. Its other requests are orders.
pub const READ: &str = "GET /stock";

/// Steps of one kind differ only in their time and their copy.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Kind {
    /// `Start` is the line `acquired`, and `Done` the line `released`.
    #[serde(with = "format::PhaseName")]
    pub phase: Phase,
    #[serde(with = "format::StateName")]
    pub state: State,
    /// An answer has the request that it follows.
    pub request: Request,
    /// Whether the copy waits while another one has the lock, or is about to ask again.
    pub is_queued: bool,
    /// Whether a timer lets a holder ask its server.
    pub is_renewal: bool,
}

impl Default for Kind {
    fn default() -> Self {
        Self {
            phase: Phase::Start,
            state: State::Holding,
            request: Request::default(),
            is_queued: false,
            is_renewal: false,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Request {
    /// The name in the program's terms, such as `SET` or `POST /order`.
    pub name: String,
    /// It tells the scripts of a library apart.
    #[serde(with = "format::optional_form")]
    pub form: Option<RequestForm>,
    pub is_of_shop: bool,
    pub is_ping: bool,
    /// Whether a client only asks how its servers are. That neither renews nor confirms a lock.
    pub watches_servers: bool,
    /// The server and the statement, if the server is a real one.
    pub statement: Option<(String, Statement)>,
    pub opens_connection: bool,
    pub loads_script: bool,
    /// Whether it is no request, but the use of a file. Its name is a phrase then.
    #[serde(skip_serializing_if = "format::is_default")]
    pub is_of_file: bool,
}

impl Request {
    pub fn purpose(&self) -> Option<Purpose> {
        let (_, statement) = self.statement.as_ref()?;
        Some(statement.purpose)
    }

    /// Returns the name as a sentence has it.
    pub fn in_words(&self) -> String {
        if self.is_of_file { self.name.clone() } else { format!("`{}`", self.name) }
    }

    pub fn joins_queue(&self) -> bool {
        self.form == Some(RequestForm::Queue)
    }

    pub fn is_order(&self) -> bool {
        self.is_of_shop && self.name != READ
    }
}

#[derive(Clone, Debug, Default)]
pub struct Step {
    pub copy: usize,
    pub at: SimTime,
    pub kind: Kind,
    /// The server that the copy has last asked.
    pub server: Option<String>,
    pub follows_timer: bool,
    /// Whether this request has freed the lock.
    pub is_release: bool,
    /// Whether the copy is about to order without a token, although the shop has seen tokens.
    pub lacks_token: bool,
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
    /// How many other servers the copy has asked the same, one after the other.
    /// Their grants are older.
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

/// Returns the longest time for which a copy without the lock has sent nothing before its next
/// request.
pub fn longest_rest(steps: &[Step]) -> Duration {
    let mut last_step_at = VecMap::new();
    let rests = steps.iter().filter(|it| !it.kind.request.is_ping).filter_map(|step| {
        let before = last_step_at.insert(step.copy, step.at).unwrap_or(steps[0].at);
        let has_rested = step.kind.state != State::Holding && step.follows_timer;
        has_rested.then(|| step.at.saturating_since(before))
    });
    rests.max().unwrap_or_default()
}

/// Returns the median length of the holds that have ended with a release.
pub fn usual_hold(steps: &[Step]) -> Duration {
    let mut held_since = VecMap::new();
    let mut lengths = Vec::new();
    for step in steps {
        if step.kind.phase == Phase::Start {
            held_since.insert(step.copy, step.at);
        } else if step.kind.phase == Phase::Done || step.is_release {
            lengths.extend(held_since.remove(&step.copy).map(|it| step.at.saturating_since(it)));
        }
    }
    lengths.order();
    lengths.get(lengths.len().saturating_sub(1) / 2).copied().unwrap_or_default()
}

/// Says where a copy was when a fault began, such as "after its release and before `POST /order`".
/// `place` is the number of steps until then.
pub fn whereabouts(steps: &[Step], copy: usize, place: usize) -> String {
    let (past, future) = steps.split_at(place.min(steps.len()));
    let words = |step: &Step| match step.kind.phase {
        _ if step.copy != copy => None,
        _ if step.kind.request.is_ping && !step.kind.request.watches_servers => None,
        Phase::Start if step.kind.state != State::Idle => Some("its grant".to_owned()),
        Phase::Sent if step.is_release => Some("its release".to_owned()),
        Phase::Sent => Some(step.kind.request.in_words()),
        _ => None,
    };
    let now = past.iter().rfind(|it| it.copy == copy).map(|it| &it.kind);
    let last = past.iter().rev().find_map(words);
    let next = future.iter().find_map(words);
    // A copy that is killed sends other requests afterwards.
    let due = now.filter(|it| it.phase == Phase::BeforeSending).map(|it| &it.request);
    let sent = future.iter().find(|it| it.copy == copy && it.kind.phase == Phase::Sent);
    let unsent = due.filter(|due| sent.is_none_or(|it| it.kind.request != **due));
    let next = unsent.map(Request::in_words).or(next);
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
            format!("after {last} and before the next one")
        }
        (_, Some(last), Some(next)) => format!("after {last} and before {next}"),
        (_, Some(last), None) => format!("after {last}"),
        (_, None, next) => {
            next.map_or_else(|| "at its start".to_owned(), |next| format!("before {next}"))
        }
    }
}
