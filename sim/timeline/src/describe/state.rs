//! The state and the belief of each node at one moment of a run, updated record by record.

use fencepost_core::lean::{VecMap, VecSet};
use fencepost_core::machine::{ConnectionId, NodeId};
use fencepost_core::note::{Name, Note};
use fencepost_faults::{Action, FaultClass};
pub use fencepost_product::timeline::{Standing, View};

use super::client::Client;
use super::glyph::Glyph;
use super::product;
use super::requests::answers;
use crate::owners::{Owners, Place, original};
use crate::roles::Roles;
use crate::world::history::{Envelope, Event, FaultId, History, Record, RecordId};
use crate::world::{Run, SimTime};

/// The content of a lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cell {
    Sign(Glyph),
    /// The number of the buyer that holds the lock.
    Owner(usize),
}

/// The state of a node's process.
#[derive(Clone, Copy, Debug, Default)]
struct Process {
    paused_since: Option<SimTime>,
    is_down: bool,
    has_no_power: bool,
}

/// A request for a connection that is still open.
#[derive(Clone, Copy, Debug)]
struct Request {
    opener: NodeId,
    since: SimTime,
}

/// The state of all nodes after the records so far.
pub struct State<'a> {
    pub run: &'a Run,
    pub roles: &'a Roles,
    pub stock: Option<u64>,
    pub sold: u64,
    clients: VecMap<NodeId, Client>,
    processes: VecMap<NodeId, Process>,
    pub owners: Owners<'a>,
    /// The standing of each running server, if the servers have a leader.
    standings: VecMap<NodeId, Standing>,
    peers: VecMap<ConnectionId, (NodeId, NodeId)>,
    requests: VecMap<ConnectionId, Request>,
    /// The pairs of nodes in which the first has asked the second for a connection and got none at once, since its last
    /// connection.
    unanswered: VecSet<(NodeId, NodeId)>,
    /// The faults that have begun and are not over.
    active: VecSet<FaultId>,
    /// When each request for a connection came to its end, whatever came of it.
    answers: VecMap<ConnectionId, SimTime>,
}

impl<'a> View<'a> for State<'a> {
    fn owners(&self) -> &Owners<'a> {
        &self.owners
    }

    fn history(&self) -> &'a History {
        &self.run.history
    }

    fn asker(&self, record: &Record) -> Option<NodeId> {
        let asker = self.history().brought_by(record).map(|it| original(self.history(), it).from);
        asker.filter(|asker| !self.roles.servers.contains(asker))
    }

    fn believes(&self, node: NodeId, lock: &Name) -> bool {
        self.clients.get(&node).is_some_and(|client| client.holds(lock))
    }

    fn lock(&self, name: &[u8]) -> Option<&'a Name> {
        self.roles.locks.iter().find(|known| known.as_bytes() == name)
    }
}

impl<'a> State<'a> {
    pub fn new(run: &'a Run, roles: &'a Roles) -> Self {
        let clients = roles.clients.iter().map(|node| (*node, Client::default())).collect();
        let mut owners = Owners::new(&run.history, 1);
        roles.clients.iter().for_each(|client| owners.take_part(*client));
        for lock in &roles.locks {
            owners.locks.number(lock);
        }
        Self {
            run,
            roles,
            stock: None,
            sold: 0,
            clients,
            processes: VecMap::new(),
            owners,
            standings: VecMap::new(),
            peers: VecMap::new(),
            requests: VecMap::new(),
            unanswered: VecSet::new(),
            active: VecSet::new(),
            answers: answers(&run.history),
        }
    }

    /// Returns whether the node is a Sentinel.
    pub fn is_watcher(&self, node: NodeId) -> bool {
        self.roles.watchers.contains(&node)
    }

    /// Returns the message whose delivery caused the record.
    pub fn brought_by(&self, record: &Record) -> Option<&'a Envelope> {
        self.history().brought_by(record).map(|message| self.history().message(message))
    }

    /// Returns the action of a fault, if the plan has the fault.
    pub fn action(&self, fault: FaultId) -> Option<&'a Action> {
        self.run.faults.get(fault.0 as usize).map(|outcome| &outcome.fault.action)
    }

    pub fn paused_since(&self, node: NodeId) -> Option<SimTime> {
        self.processes.get(&node)?.paused_since
    }

    pub fn is_down(&self, node: NodeId) -> bool {
        self.processes.get(&node).is_some_and(|process| process.is_down)
    }

    pub fn has_no_power(&self, node: NodeId) -> bool {
        self.processes.get(&node).is_some_and(|process| process.has_no_power)
    }

    /// Returns whether a current fault cuts the link between two nodes in either direction.
    pub fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        let cuts = |fault: &FaultId| self.action(*fault).is_some_and(|it| self.cuts(it, from, to));
        self.active.iter().any(cuts)
    }

    /// Returns whether an action cuts the link between two nodes in either direction.
    pub fn cuts(&self, action: &Action, one: NodeId, other: NodeId) -> bool {
        let (one, other) = (self.name(one), self.name(other));
        action.kind().class() == FaultClass::CutsLinks
            && (joins(action, one, other) || joins(action, other, one))
    }

    /// Returns the time of the request for a connection, if the request is still open.
    pub fn asked_since(&self, node: NodeId, connection: ConnectionId) -> Option<SimTime> {
        let request = self.requests.get(&connection)?;
        (request.opener == node).then_some(request.since)
    }

    /// Returns the time at which a request for a connection ends, or `None` if it never does.
    pub fn answered_at(&self, connection: ConnectionId) -> Option<SimTime> {
        self.answers.get(&connection).copied()
    }

    /// Returns whether the node asked this peer for a connection before and has had none since.
    pub fn is_unanswered(&self, node: NodeId, peer: NodeId) -> bool {
        self.unanswered.contains(&(node, peer))
    }

    pub fn is_waiting(&self, node: NodeId) -> bool {
        self.clients.get(&node).is_some_and(|client| client.is_waiting())
    }

    /// Returns whether the next lock that a client gets is a shared one.
    pub fn shares_next(&self, node: NodeId) -> bool {
        self.clients.get(&node).is_some_and(Client::shares_next)
    }

    /// Returns whether the next lock that a client gets is a permit of a semaphore.
    pub fn gets_permit_next(&self, node: NodeId) -> bool {
        self.clients.get(&node).is_some_and(Client::gets_permit_next)
    }

    /// Returns the newest of the locks that a client believes it holds.
    pub fn held_by(&self, node: NodeId) -> Option<&Name> {
        self.clients.get(&node)?.held_last()
    }

    /// Returns the name of the client, or of its thread, that has the hold with this number.
    pub fn holder(&self, node: NodeId, hold: u32) -> String {
        let thread = self.clients.get(&node).and_then(|client| client.thread_of(hold));
        self.history().thread_name(node, thread.unwrap_or(0))
    }

    /// Returns the node at the other end of a connection.
    pub fn peer(&self, node: NodeId, connection: ConnectionId) -> Option<NodeId> {
        let (one, other) = *self.peers.get(&connection)?;
        Some(if one == node { other } else { one })
    }

    pub fn apply(&mut self, id: RecordId, record: &Record) {
        let node = record.node;
        match record.event {
            Event::FaultBegan(fault) => {
                self.active.insert(fault);
                match self.action(fault).map(|action| action.kind().class()) {
                    Some(FaultClass::Stops) => self.pause(node, record.at),
                    Some(FaultClass::Kills) => self.go_down(node),
                    Some(FaultClass::CutsPower) => self.lose_power(node),
                    _ => {}
                }
            }
            Event::FaultEnded(fault) => {
                self.active.remove(&fault);
            }
            Event::Paused => self.pause(node, record.at),
            Event::Resumed => self.process(node).paused_since = None,
            Event::Crashed => self.go_down(node),
            Event::PowerLost => self.lose_power(node),
            Event::Started { .. } => *self.process(node) = Process::default(),
            Event::Connecting { connection, peer } => {
                self.peers.insert(connection, (node, peer));
                self.requests.insert(connection, Request { opener: node, since: record.at });
            }
            Event::Connected(connection) => {
                self.requests.remove(&connection);
                if let Some(peer) = self.peer(node, connection) {
                    self.unanswered.remove(&(node, peer));
                }
            }
            Event::Closed(connection) | Event::ConnectionLost { connection, .. }
                if self.asked_since(node, connection).is_some() =>
            {
                self.requests.remove(&connection);
                if let Some(peer) = self.peer(node, connection) {
                    self.unanswered.insert((node, peer));
                }
            }
            Event::Noted(note) => self.enter(id, record, self.history().note(note)),
            _ => {}
        }
    }

    fn enter(&mut self, id: RecordId, record: &Record, note: &'a Note) {
        self.owners.follow(id, record, note);
        if let Some(standing) = product(note).and_then(|product| product.standing(note)) {
            self.standings.insert(record.node, standing);
        }
        let is_only_filter = self.history().redis_stock().is_some_and(|it| it.is_filter)
            && self.roles.servers.contains(&record.node);
        match note {
            Note::StockInitial { stock } => self.stock = Some(*stock),
            Note::WriteTaken { after, .. } => {
                self.stock = Some(*after);
                self.sold += 1;
            }
            Note::StockWritten { .. } | Note::StockReloaded { .. } if is_only_filter => {}
            Note::StockReloaded { stock, .. } => self.stock = Some(*stock),
            Note::StockWritten { after, .. } => self.stock = Some(*after),
            Note::OrderRecorded { .. } => self.sold += 1,
            _ => {
                if let Some(client) = self.clients.get_mut(&record.node) {
                    client.enter(note);
                }
            }
        }
    }

    fn process(&mut self, node: NodeId) -> &mut Process {
        self.processes.entry(node).or_default()
    }

    fn pause(&mut self, node: NodeId, at: SimTime) {
        let process = self.process(node);
        if !process.is_down {
            process.paused_since.get_or_insert(at);
        }
    }

    /// A process is gone, with its beliefs; a server's keys too, until it says that it has them.
    fn go_down(&mut self, node: NodeId) {
        let process = self.process(node);
        *process = Process { paused_since: None, is_down: true, ..*process };
        self.requests.retain(|_, request| request.opener != node);
        if let Some(client) = self.clients.get_mut(&node) {
            *client = Client::default();
        }
        self.owners.die(node);
        self.standings.remove(&node);
    }

    fn lose_power(&mut self, node: NodeId) {
        self.go_down(node);
        self.process(node).has_no_power = true;
    }

    /// Returns the sign for a client's lane.
    pub fn client_cell(&self, node: NodeId) -> Glyph {
        match (self.failure(node), self.belief(node)) {
            (None, belief) => belief,
            (Some(Glyph::Paused), Glyph::Doubly) => Glyph::PausedDoubly,
            (Some(Glyph::Paused), Glyph::Holds) => Glyph::PausedHolder,
            (Some(failure), _) => failure,
        }
    }

    /// Returns the sign for a client's belief or activity, even if its process does not run.
    pub fn belief(&self, node: NodeId) -> Glyph {
        let Some(client) = self.clients.get(&node) else { return Glyph::Idle };
        if client.locks().any(|lock| self.is_contested(lock)) {
            Glyph::Doubly
        } else if client.held_last().is_some() {
            Glyph::Holds
        } else if client.is_waiting() {
            Glyph::Waits
        } else if client.has_read() {
            Glyph::Reads
        } else {
            Glyph::Idle
        }
    }

    /// Whether more clients believe that they hold a lock than one of them believes possible.
    fn is_contested(&self, lock: &Name) -> bool {
        let most = self.clients.values().filter_map(|client| client.most_holders(lock));
        most.clone().min().is_some_and(|least| least < most.count())
    }

    /// Returns the sign of a node that does not run, or `None` if it runs.
    pub fn failure(&self, node: NodeId) -> Option<Glyph> {
        if self.is_down(node) {
            Some(Glyph::Down)
        } else {
            self.paused_since(node).map(|_| Glyph::Paused)
        }
    }

    /// Returns the content of a server's lane.
    pub fn server_cell(&self, node: NodeId) -> Cell {
        self.failure(node).map_or_else(|| self.lock_on(node), Cell::Sign)
    }

    /// Returns the role of a server in a group with a leader, or `None` if the server needs no
    /// leader.
    pub fn standing(&self, node: NodeId) -> Option<Standing> {
        self.standings.get(&node).copied()
    }

    /// Returns the holder of the lock on a server. If only a leader knows the holder, returns the
    /// server's role.
    pub fn lock_on(&self, node: NodeId) -> Cell {
        let place = match self.standing(node) {
            Some(Standing::Looks) => return Cell::Sign(Glyph::Looks),
            Some(Standing::Follows) => return Cell::Sign(Glyph::Follows),
            Some(Standing::Leads) => Place::Ensemble,
            None => Place::Server(node),
        };
        let mut grants = self.roles.locks.iter().flat_map(|lock| self.grants_at(place, lock));
        let Some(grant) = grants.next() else { return Cell::Sign(Glyph::NoKey) };
        if grants.next().is_some() {
            return Cell::Sign(Glyph::Shared);
        }
        let owner = self.owners.owner(&grant);
        let number = owner.and_then(|owner| self.roles.place_of_client(owner));
        number.map_or(Cell::Sign(Glyph::Stranger), |number| Cell::Owner(number + 1))
    }
}

/// Returns whether `one` is in the first group of an action and `other` in the second. An empty second group means all
/// other nodes.
pub fn joins(action: &Action, one: &str, other: &str) -> bool {
    let is_in = |names: &[String], name: &str| names.iter().any(|known| known == name);
    let (first, second) = action.sides();
    is_in(first, one) && if second.is_empty() { !is_in(first, other) } else { is_in(second, other) }
}
