//! The connections between nodes, each with its two ends and its two streams.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_core::machine::{ConnectionId, NodeId};

use super::stream::Stream;
use crate::queue::Direction;
use crate::time::SimTime;

/// The state of one end of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum End {
    /// Not there yet.
    Opening,
    /// Open.
    Open,
    /// Closed by its process, by the news from the other end, or with its host's power.
    Closed,
}

pub(super) struct Connection {
    pub opener: NodeId,
    pub listener: NodeId,
    /// How often the connection request has been repeated.
    pub syn_attempt: u8,
    pub syn_sent_at: SimTime,
    ends: [End; 2],
    streams: [Stream; 2],
}

impl Connection {
    pub fn new(opener: NodeId, listener: NodeId) -> Self {
        Self {
            opener,
            listener,
            syn_attempt: 0,
            syn_sent_at: SimTime::ZERO,
            ends: [End::Opening; 2],
            streams: Default::default(),
        }
    }

    /// Begins a new handshake at the listener's kernel, which forgets the previous one.
    pub fn begin_handshake(&mut self) {
        *self.end_mut(self.listener) = End::Opening;
        self.streams = Default::default();
    }

    #[inline]
    pub fn is_between(&self, node: NodeId) -> bool {
        self.opener == node || self.listener == node
    }

    #[inline]
    pub fn direction_from(&self, node: NodeId) -> Direction {
        if node == self.opener { Direction::Forth } else { Direction::Back }
    }

    #[inline]
    pub fn peer_of(&self, node: NodeId) -> NodeId {
        if node == self.opener { self.listener } else { self.opener }
    }

    /// Returns the sender and the receiver of a direction.
    #[inline]
    pub fn ends_of(&self, direction: Direction) -> (NodeId, NodeId) {
        match direction {
            Direction::Forth => (self.opener, self.listener),
            Direction::Back => (self.listener, self.opener),
        }
    }

    #[inline]
    pub fn end_of(&self, node: NodeId) -> End {
        self.ends[usize::from(node != self.opener)]
    }

    #[inline]
    pub fn end_mut(&mut self, node: NodeId) -> &mut End {
        &mut self.ends[usize::from(node != self.opener)]
    }

    /// Returns whether the process on a node has asked for the connection or learned of it, and has
    /// not finished with it. A listener's process learns of it when the handshake is complete.
    pub fn is_known_to(&self, node: NodeId) -> bool {
        match self.end_of(node) {
            End::Opening => node == self.opener,
            End::Open => true,
            End::Closed => false,
        }
    }

    /// Closes one end. If the opener closes while it waits for the answer, the other end closes
    /// too, since the opener will refuse that answer.
    pub fn shut(&mut self, node: NodeId) {
        if node == self.opener && self.end_of(node) == End::Opening {
            self.ends = [End::Closed; 2];
        }
        *self.end_mut(node) = End::Closed;
    }

    /// Returns whether neither host has the connection any more.
    #[inline]
    pub fn is_over(&self) -> bool {
        self.ends == [End::Closed; 2]
    }

    #[inline]
    pub fn streams(&self) -> &[Stream; 2] {
        &self.streams
    }

    #[inline]
    pub fn stream_mut(&mut self, direction: Direction) -> &mut Stream {
        &mut self.streams[usize::from(direction == Direction::Back)]
    }
}

/// All connections of a run. A process may name an old one at any time, so each keeps its two
/// nodes, in [`size_of::<Connection>()`] bytes without a heap.
pub(super) struct Connections {
    all: Vec<Option<Connection>>,
    /// In a run that goes on for days: the first that `all` holds, and those before it that are not over.
    first: u32,
    old: BTreeMap<ConnectionId, Connection>,
    /// The connections of each node that are not over.
    live: Vec<BTreeSet<ConnectionId>>,
}

const _: () = assert!(size_of::<Option<Connection>>() <= 48, "each one stays until the end");

impl Connections {
    pub fn new(nodes: usize) -> Self {
        Self { all: Vec::new(), first: 0, old: BTreeMap::new(), live: vec![BTreeSet::new(); nodes] }
    }

    pub fn insert(&mut self, id: ConnectionId, connection: Connection) {
        for node in [connection.opener, connection.listener] {
            self.live[usize::from(node.0)].insert(id);
        }
        let place = id.0.wrapping_sub(self.first) as usize;
        if self.all.len() <= place {
            self.all.resize_with(place + 1, || None);
        }
        self.all[place] = Some(connection);
    }

    pub fn get(&self, id: ConnectionId) -> Option<&Connection> {
        match id.0.checked_sub(self.first) {
            Some(place) => self.all.get(place as usize)?.as_ref(),
            None => self.old.get(&id),
        }
    }

    #[inline]
    pub fn get_mut(&mut self, id: ConnectionId) -> Option<&mut Connection> {
        match id.0.checked_sub(self.first) {
            Some(place) => self.all.get_mut(place as usize)?.as_mut(),
            None => self.old.get_mut(&id),
        }
    }

    /// Returns the connections that are not over.
    pub fn not_over(&self) -> impl Iterator<Item = &Connection> {
        let all = self.all.iter().flatten().chain(self.old.values());
        all.filter(|connection| !connection.is_over())
    }

    /// Forgets the connections that are over. A process that still uses one of them gets no news.
    pub fn forget_over(&mut self) {
        let first = self.first;
        self.first = first.wrapping_add(self.all.len() as u32);
        let numbered = (first..).map(ConnectionId).zip(self.all.drain(..));
        self.old.extend(numbered.filter_map(|(id, connection)| Some((id, connection?))));
        self.old.retain(|_, connection| !connection.is_over());
    }

    /// Returns a node's connections that are not over, in order.
    pub fn live_of(&self, node: NodeId) -> Vec<ConnectionId> {
        self.live[usize::from(node.0)].iter().copied().collect()
    }

    /// Returns the connections between two nodes that are not over, in order.
    pub fn live_between(&self, one: NodeId, other: NodeId) -> Vec<ConnectionId> {
        let theirs = &self.live[usize::from(other.0)];
        self.live[usize::from(one.0)].intersection(theirs).copied().collect()
    }

    /// Moves the opener's end of a connection that is not over to another node.
    pub fn move_opener(&mut self, id: ConnectionId, to: NodeId) {
        let Some(connection) = self.get_mut(id).filter(|connection| !connection.is_over()) else {
            return;
        };
        let from = std::mem::replace(&mut connection.opener, to);
        self.live[usize::from(from.0)].remove(&id);
        self.live[usize::from(to.0)].insert(id);
    }

    /// Removes a connection that is over from the lists of its nodes.
    pub fn retire(&mut self, id: ConnectionId) {
        let Some(connection) = self.get_mut(id) else {
            return;
        };
        debug_assert!(connection.is_over(), "a node keeps a connection until both ends are closed");
        for node in [connection.opener, connection.listener] {
            self.live[usize::from(node.0)].remove(&id);
        }
    }

    /// Returns the memory of the connections, in bytes.
    pub fn memory(&self) -> u64 {
        ((self.all.len() + self.old.len()) * size_of::<Option<Connection>>()) as u64
    }
}
