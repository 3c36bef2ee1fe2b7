//! A node: a host with its clocks and its disk, and the process on it.

use std::cell::Cell;
use std::collections::VecDeque;
use std::rc::Rc;

use fencepost_core::machine::{
    Boot, CloseReason, ConnectionId, DiskToken, Machine, NodeId, TimerId,
};
use fencepost_core::message::Message;

use super::clock::NodeClock;
use super::disk::Disk;
use super::foreign::ForeignBody;
use super::history::{FaultId, MessageId, RecordId};
use super::network::Handover;
use super::queue::Turn;
use super::timers::Timers;

/// Makes the process of a node, at its first start and at each restart.
pub type Spawn = Box<dyn FnMut(Boot) -> Box<dyn Machine>>;

/// The process on a node.
pub enum Body {
    /// A state machine that the loop runs itself.
    Machine(Spawn),
    /// Async code on madsim's executor.
    #[cfg_attr(not(madsim), expect(dead_code, reason = "only `foreign.rs` makes one"))]
    Foreign(ForeignBody),
}

/// An input on its way to a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pending {
    Started {
        cause: Option<RecordId>,
    },
    Accepted {
        connection: ConnectionId,
        peer: NodeId,
    },
    Connected {
        connection: ConnectionId,
    },
    Message {
        connection: ConnectionId,
        message: MessageId,
    },
    Closed {
        connection: ConnectionId,
        reason: CloseReason,
    },
    Timer {
        timer: TimerId,
        turn: Turn,
    },
    DiskDone {
        token: DiskToken,
    },
    /// An operator's command. The text is [`Node::failover`].
    Operator {
        fault: FaultId,
        cause: RecordId,
    },
}

impl From<Handover> for Pending {
    fn from(handover: Handover) -> Self {
        match handover {
            Handover::Accepted { connection, peer } => Self::Accepted { connection, peer },
            Handover::Connected { connection } => Self::Connected { connection },
            Handover::Message { connection, message } => Self::Message { connection, message },
            Handover::Closed { connection, reason } => Self::Closed { connection, reason },
        }
    }
}

pub struct Node {
    pub body: Body,
    /// The running process, or `None` while it is down.
    pub machine: Option<Box<dyn Machine>>,
    pub incarnation: u32,
    /// Whether the node accepts connections.
    pub listens: bool,
    /// The faults that pause the process now.
    pub pauses: Vec<FaultId>,
    /// The faults that keep the process or the host down now.
    pub down: Vec<FaultId>,
    /// The faults that slow the disk now.
    pub slow_disks: Vec<FaultId>,
    /// The faults that have changed the clocks.
    pub clock_faults: Vec<FaultId>,
    /// The command with which an operator promotes a replica here.
    pub failover: Option<Message>,
    /// The inputs that arrived while the process was paused.
    pub backlog: VecDeque<Pending>,
    pub clock: Rc<Cell<NodeClock>>,
    pub disk: Disk,
    pub timers: Timers,
    /// Whether the process gets no more timers: see [`rest`](super::rest).
    pub rests: bool,
}

impl Node {
    pub fn new(body: Body, listens: bool, clock: NodeClock) -> Self {
        Self {
            body,
            machine: None,
            incarnation: 0,
            listens,
            pauses: Vec::new(),
            down: Vec::new(),
            slow_disks: Vec::new(),
            clock_faults: Vec::new(),
            failover: None,
            backlog: VecDeque::new(),
            clock: Rc::new(Cell::new(clock)),
            disk: Disk::default(),
            timers: Timers::default(),
            rests: false,
        }
    }

    /// Returns whether the process runs on an executor beside the loop. The loop cannot see what
    /// such a process waits for, or when it reads a clock.
    pub fn is_foreign(&self) -> bool {
        matches!(self.body, Body::Foreign(_))
    }

    /// Returns whether a process is there and takes its inputs.
    #[inline]
    pub fn runs(&self) -> bool {
        self.machine.is_some() && !self.is_paused()
    }

    /// Returns whether the process gets each input at once, and its clock has the right rate.
    pub fn is_undisturbed(&self) -> bool {
        self.runs() && self.backlog.is_empty() && !self.rests && self.clock.get().drift_ppm() == 0
    }

    pub fn is_paused(&self) -> bool {
        !self.pauses.is_empty()
    }

    /// Removes the inputs of a connection from the backlog, because the process has closed it.
    /// Returns the messages among them.
    pub fn forget(&mut self, closed: ConnectionId) -> Vec<MessageId> {
        let mut unread = Vec::new();
        self.backlog.retain(|pending| match *pending {
            Pending::Message { connection, message } if connection == closed => {
                unread.push(message);
                false
            }
            Pending::Connected { connection } | Pending::Closed { connection, .. } => {
                connection != closed
            }
            _ => true,
        });
        unread
    }

    /// Ends the process. Its timers are dropped, and the inputs that it has not read are returned.
    pub fn end_process(&mut self) -> VecDeque<Pending> {
        self.machine = None;
        self.timers = Timers::default();
        self.pauses.clear();
        std::mem::take(&mut self.backlog)
    }
}
