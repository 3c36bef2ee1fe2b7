//! The data of a fault plan.

use std::time::Duration;

pub use crate::kind::Action;
use crate::kind::{End, FaultKind};
use crate::timing::Timing;

/// In the place of a node's name: the client that believes that it holds a lock when the fault begins.
/// If several clients do, it is the one that got its lock last.
///
/// In [`Trigger::node`] it means that the client holds a lock when it writes the note.
pub const HOLDER: &str = "holder";

/// In the place of a node's name: the client behind the event that the fault waits for. It is the client
/// that wrote the note, or the client whose request a server handled when it wrote the note.
pub const REQUESTER: &str = "requester";

/// In the place of a node's name: the server that has the lock when the fault begins. It is the server
/// that granted the lock last, or the one that has replaced it since. In a ZooKeeper ensemble, it is the
/// leader.
pub const MASTER: &str = "master";

/// In the second group of a fault: all nodes that the fault does not name, except the stores.
pub const REST: &str = "rest";

/// In [`Trigger::event`]: a master has granted the lock and replied, and no replica has the lock.
pub const BEFORE_REPLICATION: &str = "before-replication";

/// The same event for a deduction from a stock in Redis, in the place of a grant.
pub const UNREPLICATED_DEDUCTION: &str = "unreplicated-deduction";

/// The events for which the world holds back the replication.
pub const REPLICATION_EVENTS: [&str; 2] = [BEFORE_REPLICATION, UNREPLICATED_DEDUCTION];

/// The faults of one run, in the order of the scenario file.
pub type Plan = Vec<Fault>;

/// One fault of a plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    pub start: Start,
    /// How long the fault lasts. `None` means for ever, or that the fault is over at once.
    pub length: Option<Duration>,
    /// Whether the length of an [`Action::HoldMessage`] counts from the sending of its message. Such a fault waits for
    /// that message without a limit. Other kinds always count from their start.
    pub counts_from_message: bool,
    /// The kind of the fault, with its target.
    pub action: Action,
    /// The other moments at which a sweep tries the fault.
    pub timing: Timing,
}

/// When a fault begins, in true time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Start {
    /// At this time after the start of the run.
    At(Duration),
    /// After an event.
    When(Trigger),
}

/// The event that starts a fault: the `nth` note of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trigger {
    /// The node that writes the note. `None` means any node.
    pub node: Option<String>,
    /// The note's kind, one of [`fencepost_core::note::NOTE_KINDS`].
    pub event: String,
    /// Which of these notes starts the fault. 1 is the first.
    pub nth: u32,
    /// The time between the note and the start of the fault.
    pub after: Duration,
}

/// Two groups of nodes, for a fault that hits the traffic between them. An empty second group means
/// all other nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Groups {
    pub one: Vec<String>,
    pub other: Vec<String>,
}

impl Action {
    /// Returns the nodes that the action names.
    pub fn nodes(&self) -> Vec<&str> {
        let (one, other) = self.sides();
        one.iter().chain(other).map(String::as_str).collect()
    }

    /// Returns the action with other names for its nodes.
    #[must_use]
    pub fn renamed(&self, mut name: impl FnMut(&str) -> String) -> Self {
        let ((one, other), details) = self.parts();
        let mut names = |side: &[String]| side.iter().map(|node| name(node)).collect();
        let whom = Groups { one: names(one), other: names(other) };
        self.kind().action(whom, details)
    }

    /// Returns the action with those of `nodes` that it does not name in the place of [`REST`]. `None` if that leaves
    /// the second group empty.
    #[doc(hidden)]
    pub fn with_rest(&self, nodes: &[&str]) -> Option<Self> {
        let ((one, other), details) = self.parts();
        let named = self.nodes();
        let rest = nodes.iter().copied().filter(|node| !named.contains(node));
        let other = other.iter().map(String::as_str).filter(|node| *node != REST).chain(rest);
        let whom = Groups { one: one.to_vec(), other: other.map(str::to_owned).collect() };
        (!whom.other.is_empty()).then(|| self.kind().action(whom, details))
    }

    /// Returns the nodes by the side on which they are. A node that is itself the target is alone
    /// on the first side.
    #[doc(hidden)]
    pub fn sides(&self) -> (&[String], &[String]) {
        self.parts().0
    }
}

impl Fault {
    /// Returns a fault at a written moment.
    pub const fn new(start: Start, length: Option<Duration>, action: Action) -> Self {
        Self { start, length, counts_from_message: false, action, timing: Timing::Written }
    }

    pub const fn kind(&self) -> FaultKind {
        self.action.kind()
    }

    /// Returns true if the fault is over as soon as it has begun and nothing has to be undone
    /// later. A clock jump without a length is such a fault.
    pub const fn is_instant(&self) -> bool {
        match self.kind().row().end {
            End::AtOnce => true,
            End::SetBack => self.length.is_none(),
            End::Later | End::Restart => false,
        }
    }
}
