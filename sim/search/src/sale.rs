//! The moments and the faults for a user's own sale.
//!
//! The moments are the first, the middle and the last message of each kind in a run without faults. Each is a trigger,
//! such as "the 7th reply to client-2", so it stays near its message when shrinking leaves other requests out.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_core::note::Note;
use fencepost_faults::{
    Action, Fault, HOLDER, Plan, REQUESTER, Start, Trigger, UNREPLICATED_DEDUCTION,
};
use fencepost_product::{Act, Need, Row, Sizes, Target};
use fencepost_world::Role;
use fencepost_world::history::{Event, History};
use fencepost_world::sale::events::{self, *};

use crate::clients::State;
use crate::moments::{Kind, Moment, Phase};
use crate::place::{Placed, Scene, is_of_clock};
use crate::search::Limits;
use crate::subject::Facts;

/// The sizes of a fault that has a margin: beyond a usual timeout, beyond a usual lease, and the longest.
const SIZES: [Duration; 3] = [Duration::from_secs(2), Duration::from_secs(40), LONGEST];
/// Only the first message of each kind meets this size, because such a run is long.
const LONGEST: Duration = Duration::from_secs(600);
/// The table gives some lengths in leases. A sale has none, so this time takes its place.
const USUAL_TIMEOUT: Duration = Duration::from_secs(4);

/// An event of a client at which a fault can begin.
#[derive(Clone, Debug)]
pub struct Opening {
    client: String,
    event: &'static str,
    nth: u32,
    /// The last server that the client has asked, apart from the store.
    server: Option<String>,
    pub place: Place,
}

/// What a moment is under any seed: the first, the middle or the last one of a kind.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    step: usize,
    /// The events of the request, each with the name of its message.
    request: BTreeSet<(&'static str, String)>,
    event: &'static str,
    name: String,
}

impl Opening {
    /// Whether a master has made a write here, and no replica has it.
    pub fn is_before_replication(&self) -> bool {
        self.event == UNREPLICATED_DEDUCTION
    }

    /// Whether a reply to the client has just left a server or the store.
    pub fn is_reply(&self) -> bool {
        [COMMAND_ANSWERED, TRANSACTION_ANSWERED].contains(&self.event)
    }

    /// Whether this is the first message of its kind.
    pub const fn is_first(&self) -> bool {
        self.place.step == 0
    }

    /// Returns a fault whose first node has changed places with the client or the server of this message.
    pub fn aim(&self, history: &History, fault: &Fault) -> Option<Fault> {
        let target = *fault.action.nodes().first()?;
        let own = match role_of(history, target) {
            Some(Role::Client) => &self.client,
            Some(Role::Server) => self.server.as_ref()?,
            _ => target,
        };
        let action = fault.action.renamed(|it| match it {
            _ if it == target => own.to_owned(),
            _ if it == own => target.to_owned(),
            _ => it.to_owned(),
        });
        self.strike(history, &Fault { action, ..fault.clone() }, Duration::ZERO)
    }

    /// Returns a fault that begins this much later. `None` for a fault of a client at a write that no replica has.
    pub fn strike(&self, history: &History, fault: &Fault, after: Duration) -> Option<Fault> {
        let name =
            |it: &str| if [HOLDER, REQUESTER].contains(&it) { &self.client } else { it }.to_owned();
        let action = fault.action.renamed(name);
        // That moment cuts the replication while the fault lasts, which only a fault of a server may do.
        let is_outside =
            |name: &String| matches!(role_of(history, name), Some(Role::Client | Role::Store));
        let is_of_server = !action.sides().0.iter().all(is_outside) && !fault.is_instant();
        let is_of_links = matches!(action, Action::Delay { .. } | Action::HoldMessage { .. });
        if self.event == UNREPLICATED_DEDUCTION && (!is_of_server || is_of_links) {
            return None;
        }
        let (node, event) = (Some(self.client.clone()), self.event.to_owned());
        let trigger = Trigger { node, event, nth: self.nth, after };
        Some(Fault { start: Start::When(trigger), action, ..fault.without_timing() })
    }
}

/// Returns the role of the node with this name.
pub fn role_of(history: &History, name: &str) -> Option<Role> {
    let (node, _) = (0..).map(NodeId).zip(&history.nodes).find(|it| it.1 == name)?;
    history.role(node)
}

/// The openings of one request, each with the name of its message.
#[derive(Default)]
struct Request(Vec<(String, Opening)>);

/// Returns the openings of a run, the first of each kind before the others.
pub fn openings(history: &History) -> Vec<Opening> {
    let mut kinds = BTreeMap::<_, Vec<Opening>>::new();
    for Request(all) in requests(history) {
        // A request that finds the shop sold out is of another kind than one that sells.
        let names = BTreeSet::from_iter(all.iter().map(|it| (it.1.event, it.0.clone())));
        for (name, opening) in all {
            let kind = Place { step: 0, request: names.clone(), event: opening.event, name };
            kinds.entry(kind).or_default().push(opening);
        }
    }
    let mut chosen: Vec<Opening> = Vec::new();
    for step in 0..3 {
        for (kind, all) in &kinds {
            let place = Place { step, ..kind.clone() };
            let it = Opening { place, ..all[step * (all.len() - 1) / 2].clone() };
            if chosen
                .iter()
                .all(|one| (&one.client, one.event, one.nth) != (&it.client, it.event, it.nth))
            {
                chosen.push(it);
            }
        }
    }
    chosen
}

fn requests(history: &History) -> Vec<Request> {
    let mut all: Vec<Request> = Vec::new();
    // For each client: the place of its request, the name of its last message, and its server.
    let mut current = vec![(0, String::new(), None); history.nodes.len()];
    let mut counts = BTreeMap::<_, u32>::new();
    let has_replicas = history.nodes.iter().any(|it| role_of(history, it) == Some(Role::Replica));
    for record in history.records() {
        let (client, event) = match record.event {
            Event::Sent(sent) => {
                let sent = history.message(sent);
                let Some((client, event)) = events::of_message(history, sent) else { continue };
                let (_, name, server) = &mut current[usize::from(client.0)];
                if sent.from == client {
                    *name = name_of(&sent.message);
                }
                // In a cluster, the same command for two keys can need two masters.
                if event == COMMAND_SENT && has_replicas {
                    *name = format!(
                        "{name} {} on {}",
                        family_of_key(&sent.message),
                        history.name(sent.to)
                    );
                }
                if event == COMMAND_SENT {
                    *server = Some(history.name(sent.to).to_owned());
                }
                (client, event)
            }
            _ => match history.note_of(record).and_then(events::of_note) {
                Some((REQUEST_BEGINS, _)) => {
                    current[usize::from(record.node.0)].0 = all.len();
                    all.push(Request::default());
                    continue;
                }
                Some((event @ (REQUEST_SUCCEEDS | REQUEST_FAILS), _)) => (record.node, event),
                _ => continue,
            },
        };
        let nth = counts.entry((client, event)).or_default();
        *nth += 1;
        let (place, name, server) = current[usize::from(client.0)].clone();
        let client = history.name(client).to_owned();
        if let Some(request) = all.get_mut(place) {
            request.0.push((
                name,
                Opening { client, event, nth: *nth, server, place: Place::default() },
            ));
        }
    }
    all
}

/// Two scripts are two kinds of messages.
pub(crate) fn name_of(message: &Message) -> String {
    let name = message.name().to_lowercase();
    match message {
        Message::Redis(words) if name.starts_with("eval") && words.len() > 1 => {
            String::from_utf8_lossy(&words[1]).into_owned()
        }
        _ => name,
    }
}

/// Returns the key of a command without its number or id: `order` for `order:7f3a`.
fn family_of_key(message: &Message) -> String {
    let Message::Redis(words) = message else { return String::new() };
    let key = words.get(1).map(|it| String::from_utf8_lossy(it)).unwrap_or_default();
    let parts = key.split(|it: char| !it.is_ascii_alphanumeric());
    parts.take_while(|it| !it.contains(|it: char| it.is_ascii_digit())).take(2).collect()
}

/// Returns each single fault of the table at each opening of a run without faults, the short ones first.
pub fn plans(history: &History, facts: Facts, limits: &Limits) -> Vec<Plan> {
    let facts = &Facts { lease: Some(USUAL_TIMEOUT), ..facts };
    let mut rows = limits.rows(facts);
    // The others need the events of a lock, or settings that the test does not have.
    rows.retain(|it| {
        it.then.is_empty() && it.settings.is_empty() && !matches!(it.needs, [Need::Untried(_), ..])
    });
    let openings = openings(history);
    let mut plans = Vec::new();
    for row in &rows {
        for size in sizes(row, facts, limits) {
            let tried = openings
                .iter()
                .filter(|it| matters(it, row) && (it.place.step == 0 || size < Some(LONGEST)));
            plans.extend(tried.filter_map(|it| {
                Some((size >= Some(SIZES[1]), plan(history, facts, it, row, size)?))
            }));
        }
    }
    plans.sort_by_key(|it| it.0);
    plans.into_iter().map(|it| it.1).collect()
}

fn sizes(row: &Row, facts: &Facts, limits: &Limits) -> Vec<Option<Duration>> {
    let length = |it| Some(facts.length(it, Duration::ZERO));
    match row.sizes {
        Sizes::None => vec![None],
        Sizes::Each(all) => all.iter().copied().map(length).collect(),
        Sizes::Between(_, most) => vec![length(most)],
        Sizes::Margin(_) => {
            let most = limits.of(row.name).unwrap_or(LONGEST);
            let smaller = SIZES.into_iter().filter(|it| *it < most && !is_of_clock(row.act));
            smaller.chain([most]).filter(|it| !it.is_zero()).map(Some).collect()
        }
    }
}

/// Whether a row can do anything at an opening that it cannot do at the next one.
fn matters(opening: &Opening, row: &Row) -> bool {
    let is_reply = opening.is_reply();
    let is_end = [REQUEST_SUCCEEDS, REQUEST_FAILS].contains(&opening.event);
    match (row.act, row.target) {
        (Act::WasAhead | Act::WasBehind, _) => false,
        (Act::ClockAhead | Act::ClockBehind, _) => opening.event == COMMAND_ANSWERED,
        // The client waits for a reply, or the fault waits for the next transaction.
        (Act::Pause, _) => is_reply,
        (Act::LateWrite, _) => is_reply || is_end,
        (_, Target::Client) => !is_end,
        _ => [COMMAND_ANSWERED, COMMAND_SENT, UNREPLICATED_DEDUCTION].contains(&opening.event),
    }
}

fn plan(
    history: &History,
    facts: &Facts,
    at: &Opening,
    row: &Row,
    size: Option<Duration>,
) -> Option<Plan> {
    let leader = history.notes().filter(|it| Some(it.2.kind()) == facts.leader_event).last();
    let master = match leader {
        Some((_, record, _)) => Some(history.name(record.node).to_owned()),
        None if facts.has(Need::IndependentServers) => facts.shard.first().cloned(),
        None => at.server.clone(),
    };
    let mut facts = facts.clone();
    if row.target == Target::Client && [TRANSACTION_SENT, TRANSACTION_ANSWERED].contains(&at.event)
    {
        // So a partition or a reset hits the connection of the transaction.
        (facts.servers, facts.watchers) = (vec!["store".to_owned()], Vec::new());
    } else if facts.watchers.is_empty() && facts.has(Need::Replicas) {
        // In a cluster, the failover is a command to a replica of that master.
        facts.failover_target = replica_of(history, master.as_ref()?);
    }
    let clients = (0..).map(NodeId).zip(&history.nodes);
    let rivals =
        clients.filter(|it| history.role(it.0) == Some(Role::Client) && *it.1 != at.client);
    let moment = Moment {
        at: Duration::ZERO,
        unread_until: Duration::ZERO,
        kind: Kind {
            phase: Phase::Sent,
            state: State::Idle,
            name: String::new(),
            is_of_store: false,
        },
        peer: "store".to_owned(),
        own_server: at.server.clone(),
        is_queued: false,
        follows_input: false,
        is_timed: false,
        follows_disk: false,
        is_read: false,
    };
    let scene = Scene {
        facts: &facts,
        moment: &moment,
        client: &at.client,
        rivals: &rivals.map(|it| it.1.clone()).collect(),
        master: &master,
        grants: &[],
    };
    let faults = scene.place(Placed::default(), row, size)?.experiment.faults;
    let place = |fault: &Fault| match fault.start {
        Start::At(after) => at.strike(history, fault, after),
        Start::When(_) => None,
    };
    faults.iter().map(place).collect()
}

fn replica_of(history: &History, master: &str) -> Option<String> {
    let follows = |note: &Note| matches!(note, Note::Synced { master: it, .. } if history.name(*it) == master);
    history.notes().find(|it| follows(it.2)).map(|it| history.name(it.1.node).to_owned())
}
