//! Raft, as a part of a server. The server passes each input to [`Raft::handle`], and then takes the
//! [`Event`]s. Commands are bytes: see [`encode`] and [`decode`].
//!
//! The model has elections with pre-votes, a log on the disk, proposals that followers forward, and reads
//! that a majority confirms. It has no snapshots and no changes of the membership. A server that restarts
//! applies its whole log again.
//!
//! # Why not the `raft` crate
//!
//! `raft` 0.7.0 is a port of etcd's library. It draws each election timeout from `rand::thread_rng`, so a
//! seed would not decide a run. It keeps its peers in hash maps. It adds `protobuf`, `slog`, `rand` and a
//! code generator to every build. It also leaves out what decides the fate of a lock: the loop that waits
//! for the disk, the connections, and the different timers of `hashicorp/raft`.

mod election;
mod idle;
mod links;
mod log;
mod packet;
mod replication;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::mem::take;
use std::time::Duration;

use bytes::Bytes;
use fencepost_core::machine::{Boot, Context, Input, NodeId, TimerId};
use fencepost_core::message::Message;
use fencepost_core::note::Note;
use fencepost_core::random::Random;
use fencepost_core::time::Mono;
use serde::Serialize;
use serde::de::DeserializeOwned;

use self::links::Links;
use self::log::Log;
pub use self::packet::MESSAGES;
use self::packet::{Body, Packet};

/// The names of the notes that Raft writes.
pub const EVENTS: &[&str] = &[ELECTED, STEPS_DOWN];
pub const ELECTED: &str = "leader-elected";
pub const STEPS_DOWN: &str = "leader-steps-down";

const TICK: TimerId = TimerId(0);
const LEASE: TimerId = TimerId(1);
/// The lowest number that the server can use for its own timers and disk requests.
pub const FIRST_FREE: u32 = 2;

/// The library whose timers the model follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Library {
    /// `etcd-io/raft`. It counts ticks, one for each heartbeat. One loop ticks, sends and waits for the
    /// disk, so a server with a hanging disk is silent.
    Etcd,
    /// `hashicorp/raft`. Heartbeats have their own goroutines, so a leader with a hanging disk stays
    /// leader. A leader steps down if no majority has answered within `leader_lease`.
    HashiCorp { leader_lease: Duration },
}

#[derive(Clone, Copy, Debug)]
pub struct Settings {
    pub library: Library,
    /// The time between two heartbeats. HashiCorp's library waits up to twice as long, at random.
    pub heartbeat: Duration,
    /// The shortest silence of the leader after which a follower starts an election.
    pub election_timeout: Duration,
    /// Whether a server asks for a majority before it raises its term.
    pub pre_vote: bool,
}

/// What Raft tells its server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The leader has changed. It can be this server.
    Leader(Option<NodeId>),
    /// This server leads, and has been given all commands of earlier terms.
    Established,
    /// The next command to apply.
    Committed {
        index: u64,
        command: Bytes,
        /// Whether this server has committed the command as the leader. After a change of the leader,
        /// two servers can both have done so.
        as_leader: bool,
    },
    /// The server has been given every command that was committed before [`Raft::read`] with this number.
    Readable(u64),
    /// Another server has called [`Raft::tell`].
    Told { from: NodeId, message: Message },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// What a server knows of another one.
struct Peer {
    node: NodeId,
    /// Its answer in the current election.
    vote: Option<bool>,
    /// The last entry that it is known to have.
    matched: u64,
    /// The next entry to send to it.
    next: u64,
    /// The last round of heartbeats that it has answered.
    round: u64,
    heard_at: Mono,
    /// Whether it has answered since the last check of the quorum.
    is_active: bool,
}

/// A read that waits for a majority.
struct Read {
    id: u64,
    from: NodeId,
    /// The round of heartbeats that confirms it.
    round: u64,
}

pub struct Raft {
    me: NodeId,
    settings: Settings,
    random: Random,
    links: Links,
    log: Log,
    peers: Vec<Peer>,
    role: Role,
    leader: Option<NodeId>,
    /// The first server of a new cluster starts an election at once, so a run begins with a known leader.
    is_founder: bool,
    now: Mono,
    /// The ticks since the last word of the leader, the last election or the last check of the quorum.
    elapsed: u64,
    /// The ticks after which this server starts an election.
    patience: u64,
    leader_heard_at: Mono,
    round: u64,
    reads: Vec<Read>,
    /// Confirmed reads, each with the index that it waits for.
    confirmed: Vec<(u64, u64)>,
    /// The entries that this server has committed as the leader, and has not yet given to the server.
    own_commits: Vec<u64>,
    applied: u64,
    /// The term and the leader that the server was last told of.
    announced: (u64, Option<NodeId>),
    unsent: Vec<(NodeId, Packet)>,
    /// Packets that wait for the fsync that is under way.
    held: Vec<(NodeId, Packet)>,
    events: VecDeque<Event>,
}

impl Raft {
    /// `servers` has all servers of the cluster, this one too.
    pub fn new(boot: &mut Boot, servers: &[NodeId], settings: Settings) -> Self {
        let others = servers.iter().copied().filter(|node| *node != boot.node);
        let now = boot.clock.mono;
        let peer = |node| Peer {
            node,
            vote: None,
            matched: 0,
            next: 1,
            round: 0,
            heard_at: now,
            is_active: false,
        };
        Self {
            me: boot.node,
            settings,
            random: Random::new(boot.random.bits(), 0),
            links: Links::new(others.clone(), settings.library),
            log: Log::load(&boot.files),
            peers: others.map(peer).collect(),
            role: Role::Follower,
            leader: None,
            is_founder: boot.incarnation == 0 && servers.first() == Some(&boot.node),
            now,
            elapsed: 0,
            patience: 0,
            leader_heard_at: now,
            round: 0,
            reads: Vec::new(),
            confirmed: Vec::new(),
            own_commits: Vec::new(),
            applied: 0,
            announced: (0, None),
            unsent: Vec::new(),
            held: Vec::new(),
            events: VecDeque::new(),
        }
    }

    /// Handles an input. Returns false if the input is for the server. [`Input::Started`] is for both.
    pub fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) -> bool {
        self.now = context.clock.mono;
        match input {
            Input::Started => self.start(context),
            Input::Timer(TICK) => self.tick(context),
            Input::Timer(LEASE) => self.check_lease(context),
            Input::DiskDone(log::WRITTEN) => {}
            Input::DiskDone(log::SYNCED) => {
                self.log.synced();
                for (to, packet) in take(&mut self.held) {
                    self.links.send(to, packet.into(), context);
                }
                self.commit();
            }
            Input::Message { connection, message } => {
                let Some(from) = self.links.heard(connection) else { return false };
                match message.get::<Packet>() {
                    Some(packet) => self.step(from, packet, context),
                    None => self.events.push_back(Event::Told { from, message: message.clone() }),
                }
            }
            _ => return self.links.handle(input, context),
        }
        self.flush(context);
        !matches!(input, Input::Started)
    }

    /// Returns the next event. Every other method that takes a context can add events.
    pub fn next_event(&mut self) -> Option<Event> {
        self.events.pop_front()
    }

    /// Appends a command to the log, or forwards it to the leader. Returns false if no leader is known.
    /// The command can get lost without notice.
    pub fn propose(&mut self, command: Bytes, context: &mut Context<'_>) -> bool {
        self.ask_leader(Body::Propose(command), context)
    }

    /// Asks for [`Event::Readable`]. Returns false if no leader is known. The request can get lost
    /// without notice.
    pub fn read(&mut self, id: u64, context: &mut Context<'_>) -> bool {
        self.ask_leader(Body::Read(id), context)
    }

    /// Sends a message of the product to another server. It does not wait for the disk, and can get lost.
    pub fn tell(&mut self, to: NodeId, message: Message, context: &mut Context<'_>) {
        self.links.send(to, message, context);
    }

    /// Returns whether a connection to another server is open or being opened.
    pub fn is_connected(&self, peer: NodeId) -> bool {
        self.links.is_connected(peer)
    }

    /// Returns the leader of the last [`Event::Leader`]. It is out of date while the disk hangs.
    pub const fn leader(&self) -> Option<NodeId> {
        self.announced.1
    }

    /// Returns whether [`Self::leader`] is this server.
    pub fn leads(&self) -> bool {
        self.leader() == Some(self.me)
    }

    /// Returns the term in which [`Self::leader`] leads.
    pub const fn term(&self) -> u64 {
        self.announced.0
    }

    /// Returns since when the server waits for an fsync.
    pub fn syncs_since(&self) -> Option<Mono> {
        self.log.syncs_since()
    }

    fn ask_leader(&mut self, body: Body, context: &mut Context<'_>) -> bool {
        self.now = context.clock.mono;
        let knows_leader = self.leader.is_some();
        self.serve(self.me, &body, context);
        self.flush(context);
        knows_leader
    }

    fn step(&mut self, from: NodeId, packet: &Packet, context: &mut Context<'_>) {
        let Packet { term, body } = packet;
        match *body {
            Body::Propose(_) | Body::Read(_) => self.serve(from, body, context),
            Body::ReadAt { id, index } => self.confirmed.push((id, index)),
            Body::Vote { is_pre, last } => self.consider(from, *term, is_pre, last, context),
            Body::Voted { is_pre, is_granted } => {
                self.count(from, *term, is_pre, is_granted, context);
            }
            // The answer tells a deposed leader the new term.
            Body::Append { .. } | Body::Heartbeat { .. } if *term < self.log.term => {
                self.send(from, Body::Refused { last: 0 });
            }
            Body::Append { .. } | Body::Heartbeat { .. } => {
                self.hear_leader(from, *term, context);
                self.follow(from, body, context);
            }
            _ if *term > self.log.term => self.become_follower(*term, None, context),
            _ if *term == self.log.term && self.role == Role::Leader => self.track(from, body),
            _ => {}
        }
    }

    fn send(&mut self, to: NodeId, body: Body) {
        self.unsent.push((to, Packet { term: self.log.term, body }));
    }

    /// Sends a heartbeat or its answer.
    fn send_beat(&mut self, to: NodeId, body: Body, context: &mut Context<'_>) {
        if self.settings.library == Library::Etcd || !self.log.is_term_synced() {
            self.send(to, body);
        } else {
            self.links.send(to, Packet { term: self.log.term, body }.into(), context);
        }
    }

    /// Tells the server and the peers what has changed, and writes it to the disk. Nothing of this
    /// happens during an fsync, although Raft goes on handling packets.
    ///
    /// Source: the loop over `Ready` in etcd's `server/etcdserver/raft.go`.
    fn flush(&mut self, context: &mut Context<'_>) {
        if self.log.syncs_since().is_some() {
            return;
        }
        self.announce(context);
        self.apply();
        // etcd's leader writes while its followers do. HashiCorp's leader writes first.
        let sends_first = self.role == Role::Leader && self.settings.library == Library::Etcd;
        if self.log.save(context) && !sends_first {
            self.held = take(&mut self.unsent);
        }
        for (to, packet) in self.unsent.drain(..) {
            self.links.send(to, packet.into(), context);
        }
    }

    fn announce(&mut self, context: &mut Context<'_>) {
        let (term, leader) = (self.log.term, self.leader);
        if leader == self.announced.1 && (leader.is_none() || term == self.announced.0) {
            return;
        }
        if self.leads() {
            context
                .note(Note::Event { event: STEPS_DOWN, detail: format!("term {}", self.term()) });
            self.events.extend(leader.map(|_| Event::Leader(None)));
        }
        self.announced = (term, leader);
        if self.leads() {
            context.note(Note::Event { event: ELECTED, detail: format!("term {term}") });
        }
        self.events.push_back(Event::Leader(leader));
    }

    fn apply(&mut self) {
        while self.applied < self.log.commit {
            self.applied += 1;
            let index = self.applied;
            let as_leader = self.own_commits.contains(&index);
            match self.log.command(index) {
                Some(command) => {
                    self.events.push_back(Event::Committed { index, command, as_leader });
                }
                None if self.leads() && self.log.term_at(index) == Some(self.log.term) => {
                    self.events.push_back(Event::Established);
                }
                None => {}
            }
        }
        self.own_commits.clear();
        let readable = self.confirmed.extract_if(.., |(_, index)| *index <= self.applied);
        self.events.extend(readable.map(|(id, _)| Event::Readable(id)));
    }

    /// Returns whether this server and the peers that pass a test are a majority.
    fn has_majority(&self, test: &dyn Fn(&Peer) -> bool) -> bool {
        2 * (1 + self.peers.iter().filter(|peer| test(peer)).count()) > 1 + self.peers.len()
    }
}

/// Returns the bytes of a command.
pub fn encode(command: &impl Serialize) -> Bytes {
    postcard::to_allocvec(command).unwrap_or_default().into()
}

/// Returns the command that [`encode`] has made these bytes of.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    postcard::from_bytes(bytes).ok()
}
