//! Follows what a box shows beyond the state of the timeline: roles, tokens, reads, clocks, cuts and delayed restarts.

use std::time::Duration;

use crate::owners::{Grant, Place};
use fencepost_core::lean::{VecMap, VecSet};
use fencepost_core::machine::NodeId;
use fencepost_core::note::{Name, Note};
use fencepost_core::shop::Fencing;
use fencepost_faults::{Action, Groups};

use super::copies::{Copies, Entry};
use super::sentinels::Sentinels;
use super::succession::Succession;
use super::tokens::Tokens;
use crate::describe::{State, View as _};
use crate::roles::Roles;
use crate::scenario::Outcome;
use crate::world::history::{Event, FaultId, History, Record, RecordId, SignedNanos};
use crate::world::{Role, SimTime, when_right_clocks_show};

/// The role of a lock server among the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rank {
    Master,
    Replica,
    Leader,
    Follower,
    /// It passes the requests of the clients on.
    Pool,
}

impl Rank {
    pub const fn word(self) -> &'static str {
        match self {
            Self::Master => "master",
            Self::Replica => "replica",
            Self::Leader => "leader",
            Self::Follower => "follower",
            Self::Pool => "pool",
        }
    }

    /// The names are those that triggers of faults wait for.
    pub fn after(note: &Note) -> Option<Self> {
        Some(match note.kind() {
            "promoted" | "standby-promoted" => Self::Master,
            "replica-of" | "primary-changed" => Self::Replica,
            "epoch-established" | "leader-elected" => Self::Leader,
            "looking" | "follows" | "steps-down" | "leader-steps-down" => Self::Follower,
            _ => return None,
        })
    }
}

/// Returns the ranks at the start of a run. Servers that work alone have none.
pub fn ranks(history: &History, roles: &Roles) -> VecMap<NodeId, Rank> {
    if history.notes().any(|it| Rank::after(it.2) == Some(Rank::Leader)) {
        return roles.servers.iter().map(|it| (*it, Rank::Follower)).collect();
    }
    let is_replica = |node: NodeId| history.role(node) == Some(Role::Replica);
    let grant = history.notes().find(|it| it.2.kind() == "granted");
    let asker = grant.and_then(|it| history.brought_by(it.1)).map(|it| history.message(it).from);
    let pool = asker.filter(|it| roles.servers.contains(it));
    let keeps_locks = |node: NodeId| roles.servers.contains(&node) && Some(node) != pool;
    // The other nodes of Galera count as replicas, but get no copy of a lock.
    let has_copies = history.messages().iter().any(|it| is_replica(it.from) && keeps_locks(it.to));
    let rank = |node: NodeId| match has_copies {
        _ if Some(node) == pool => Some(Rank::Pool),
        true => Some(if is_replica(node) { Rank::Replica } else { Rank::Master }),
        false => None,
    };
    roles.servers.iter().filter_map(|it| Some((*it, rank(*it)?))).collect()
}

/// How far a wall clock is ahead.
#[derive(Clone, Copy, Default)]
pub struct Clock {
    pub stepped_nanos: i64,
    pub ppm: i32,
    drifted_nanos: i128,
    drifts_since: SimTime,
}

impl Clock {
    fn drift(self, now: SimTime) -> i128 {
        let nanos = now.saturating_since(self.drifts_since).as_nanos() as i128;
        self.drifted_nanos + nanos * i128::from(self.ppm) / 1_000_000
    }
}

pub struct Machines<'o> {
    pub outcome: &'o Outcome,
    pub state: State<'o>,
    pub fencing: Fencing,
    pub ranks: VecMap<NodeId, Rank>,
    pub succession: Succession,
    /// The master that each server has followed last.
    pub followed: VecMap<NodeId, NodeId>,
    pub clocks: VecMap<NodeId, Clock>,
    /// The token of each client's last grant, and the stock that it has read since.
    pub granted: VecMap<NodeId, Option<u64>>,
    pub read: VecMap<NodeId, u64>,
    /// The clients whose order the store has taken since they asked for the lock, each with the order's token.
    pub bought: VecMap<NodeId, Option<u64>>,
    /// The clients whose last request the store has refused.
    pub refused: VecSet<NodeId>,
    /// The numbered threads that want the lock, and whether each holds it.
    pub threads: VecMap<(NodeId, u32), bool>,
    /// The highest token of the requests that the store checks.
    pub highest: Option<u64>,
    pub sentinels: Sentinels,
    /// The whole length of the last lease on each server.
    pub leases: VecMap<NodeId, Duration>,
    /// The servers whose supervisor delays their restart: since when, and for how long.
    pub away: VecMap<NodeId, (SimTime, Duration)>,
    pub copies: Copies,
    /// The stock on each Redis server that has had one.
    pub stocks: VecMap<NodeId, Option<u64>>,
    /// The cuts that have begun and are not over.
    cuts: Vec<(FaultId, &'o Groups)>,
    /// `None` if tokens decide nothing in this run, and would only distract.
    tokens: Option<Tokens>,
}

impl<'o> Machines<'o> {
    pub fn new(outcome: &'o Outcome, roles: &'o Roles, fencing: Fencing) -> Self {
        let history = &outcome.run.history;
        let ranks = ranks(history, roles);
        Self {
            outcome,
            state: State::new(&outcome.run, roles),
            fencing,
            succession: Succession::new(history, &ranks),
            ranks,
            followed: VecMap::new(),
            clocks: VecMap::new(),
            granted: VecMap::new(),
            read: VecMap::new(),
            bought: VecMap::new(),
            refused: VecSet::new(),
            threads: VecMap::new(),
            highest: None,
            sentinels: Sentinels::default(),
            leases: VecMap::new(),
            away: VecMap::new(),
            copies: Copies::default(),
            stocks: VecMap::new(),
            cuts: Vec::new(),
            tokens: Tokens::if_they_matter(outcome, fencing),
        }
    }

    pub fn apply(&mut self, id: RecordId, record: &Record) {
        self.state.apply(id, record);
        let node = record.node;
        match record.event {
            Event::ClockJumped { by_nanos: SignedNanos(by) } => {
                let clock = self.clocks.entry(node).or_default();
                clock.stepped_nanos = clock.stepped_nanos.saturating_add(by);
            }
            Event::ClockDrifts { ppm } => {
                let clock = self.clocks.entry(node).or_default();
                let drifted_nanos = clock.drift(record.at);
                *clock = Clock { ppm, drifted_nanos, drifts_since: record.at, ..*clock };
            }
            Event::Started { .. } if self.rank(node) == Some(Rank::Leader) => {
                self.ranks.insert(node, Rank::Follower);
            }
            Event::Crashed | Event::PowerLost => {
                self.away.remove(&node);
                self.threads.retain(|it, _| it.0 != node);
            }
            Event::FaultBegan(fault) => {
                if let Some(Action::Partition(groups)) = self.state.action(fault) {
                    self.cuts.push((fault, groups));
                }
            }
            Event::FaultEnded(fault) => self.cuts.retain(|it| it.0 != fault),
            Event::Delivered(message) => {
                self.copies.receive(node, self.state.history().message(message));
            }
            Event::Noted(note) => {
                let note = self.state.history().note(note);
                self.succession.enter(id, node, note, &self.ranks);
                self.enter(node, note);
                self.enter_thread(node, note);
                self.enter_server(id, record, note);
            }
            _ => {}
        }
    }

    fn enter(&mut self, node: NodeId, note: &Note) {
        if let Note::ReplicaOf { master } | Note::Synced { master, .. } = note {
            self.followed.insert(node, *master);
            if self.followed.get(master) == Some(&node) {
                self.followed.remove(master);
            }
        }
        if let Some((client, token)) = self.state.history().claim_in(note) {
            self.granted.insert(client, Some(token));
            self.highest = Some(token);
        }
        match note {
            Note::WriteTaken { from, token, .. } => _ = self.bought.insert(*from, *token),
            Note::OrderRecorded { from, .. } if self.state.history().redis_stock().is_some() => {
                self.bought.insert(*from, None);
            }
            Note::StockHeld { stock, .. } if stock.is_some() || self.stocks.contains_key(&node) => {
                self.stocks.insert(node, *stock);
            }
            Note::Fenced { from, .. } | Note::TurnedAway { from, .. } => {
                _ = self.refused.insert(*from)
            }
            Note::Acquired { .. } | Note::StockSeen { .. } => _ = self.refused.remove(&node),
            _ => {}
        }
        match note {
            Note::Acquiring { .. } => _ = self.bought.remove(&node),
            Note::Acquired { token, reentered: false, .. } => {
                self.granted.insert(node, self.state.history().lock_token(*token));
                self.read.remove(&node);
            }
            Note::StockSeen { stock, .. } => _ = self.read.insert(node, *stock),
            Note::StockServed { .. } if self.fencing == Fencing::Writes => {}
            Note::WriteTaken { token, .. } | Note::StockWritten { token, .. }
                if self.state.history().has_versions() =>
            {
                self.highest = token.map(|it| it + 1);
            }
            Note::StockServed { token, .. }
            | Note::WriteTaken { token, .. }
            | Note::StockWritten { token, .. } => self.highest = self.highest.max(*token),
            _ => _ = Rank::after(note).map(|rank| self.ranks.insert(node, rank)),
        }
    }

    fn enter_thread(&mut self, node: NodeId, note: &Note) {
        let thread = (node, note.thread());
        match note {
            Note::Acquiring { thread: 1.., .. } => _ = self.threads.entry(thread).or_default(),
            Note::Acquired { thread: 1.., .. } => _ = self.threads.insert(thread, true),
            Note::GaveUp { .. } => _ = self.threads.remove(&thread),
            Note::Releasing { .. } | Note::LockLost { .. } | Note::Abandoned { .. } => {
                self.threads.retain(|it, holds| it.0 != node || !*holds);
            }
            _ => {}
        }
    }

    fn enter_server(&mut self, id: RecordId, record: &Record, note: &Note) {
        let (node, roles) = (record.node, self.state.roles);
        self.copies.enter(node, note);
        match note {
            Note::Sentinel { event, detail } => {
                let asker = self.state.brought_by(record).map(|it| it.from);
                self.sentinels.enter(
                    node,
                    event,
                    detail,
                    asker.filter(|it| roles.watchers.contains(it)),
                );
            }
            Note::Remark { text } if roles.servers.contains(&node) => match restart_delay(text) {
                Some(delay) => _ = self.away.insert(node, (record.at, delay)),
                None => _ = self.away.remove(&node),
            },
            Note::KeySet { .. } | Note::Granted { .. } => {
                let grant = self.grants(node).into_iter().find(|it| it.said == id);
                match grant.map(|it| (it.until_ms, self.lease_left(node, &it, record.at))) {
                    Some((_, Some(whole))) => _ = self.leases.insert(node, whole),
                    // A clock that has jumped back can put the end before the start of the run.
                    Some((Some(_), None)) => _ = self.leases.remove(&node),
                    _ => {}
                }
            }
            _ => {}
        }
    }

    /// Returns the side of the latest cut on which a node is: `A` or `B`.
    pub fn side(&self, node: NodeId) -> Option<char> {
        let (groups, name) = (self.cuts.last()?.1, self.state.name(node));
        let has = |side: &[String]| side.iter().any(|it| it == name);
        match has(&groups.one) {
            true => Some('A'),
            false => (groups.other.is_empty() || has(&groups.other)).then_some('B'),
        }
    }

    /// Returns a ZooKeeper server's copy of the queue, if the run has one lock.
    pub fn queue(&self, server: NodeId) -> Option<Vec<Entry>> {
        let locks = &self.state.roles.locks;
        self.copies.queue(&self.state.owners, server, locks.first().filter(|_| locks.len() == 1)?)
    }

    /// Returns the servers that have granted a lock to a client. A replica only has a copy.
    pub fn grantors(&self, client: NodeId) -> Vec<NodeId> {
        let has_it = |server: &NodeId| {
            self.rank(*server) != Some(Rank::Replica) && self.grant_of(*server, client).is_some()
        };
        self.state.roles.servers.iter().copied().filter(has_it).collect()
    }

    pub fn rank(&self, node: NodeId) -> Option<Rank> {
        self.ranks.get(&node).copied()
    }

    /// Whether a master has a successor, and does not know it.
    pub fn is_replaced(&self, node: NodeId) -> bool {
        self.succession.is_replaced(node, &self.ranks)
    }

    pub fn token(&self, token: Option<u64>) -> Option<String> {
        Some(self.tokens.as_ref()?.short(token?))
    }

    /// Returns the grants that a server has. A leader stands for all servers of its group.
    pub fn grants(&self, server: NodeId) -> Vec<Grant<'o>> {
        self.state.roles.locks.iter().flat_map(|it| self.grants_of_lock(server, it)).collect()
    }

    pub fn grants_of_lock(&self, server: NodeId, lock: &Name) -> Vec<Grant<'o>> {
        let (owners, rank) = (&self.state.owners, self.rank(server));
        let locks = owners.locks.find(lock.as_bytes()).into_iter();
        let is_here = |grant: &&Grant<'_>| match rank {
            Some(Rank::Follower | Rank::Pool) => false,
            Some(Rank::Leader) => !self.state.is_down(server),
            _ => grant.place == Place::Server(server) || grant.place == Place::Ensemble,
        };
        let mut all: Vec<_> = locks.flat_map(|it| owners.of(it)).filter(is_here).copied().collect();
        // A former leader that is cut off still has its last grant.
        let has_own = all.iter().any(|it| it.place == Place::Server(server));
        all.retain(|it| !has_own || it.place == Place::Server(server));
        all
    }

    pub fn grant_of(&self, server: NodeId, client: NodeId) -> Option<Grant<'o>> {
        self.grants(server).into_iter().find(|it| self.state.owners.owner(it) == Some(client))
    }

    /// Whether a grant is a key, which a master copies to its replicas and which no session ends.
    pub fn is_key(&self, grant: &Grant<'_>) -> bool {
        let history = self.state.history();
        let note = history.record(grant.said).and_then(|it| history.note_of(it));
        matches!(note, Some(Note::KeySet { .. }))
    }

    /// Returns the rest of a lease on the server's own clock.
    pub fn lease_left(&self, server: NodeId, grant: &Grant<'_>, now: SimTime) -> Option<Duration> {
        let clock = self.clocks.get(&server).copied().unwrap_or_default();
        let ahead = i128::from(clock.stepped_nanos) + clock.drift(now);
        let until = when_right_clocks_show(grant.until_ms?)?.elapsed().as_nanos() as i128;
        let left = until - now.elapsed().as_nanos() as i128 - ahead;
        Some(Duration::from_nanos(u64::try_from(left.max(0)).unwrap_or(u64::MAX)))
    }
}

/// Reads the remark of a supervisor: `waits for 9000 ms before it starts Redis`.
fn restart_delay(remark: &str) -> Option<Duration> {
    let (millis, _) = remark.strip_prefix("waits for ")?.split_once(" ms before it starts")?;
    millis.parse().ok().map(Duration::from_millis)
}
