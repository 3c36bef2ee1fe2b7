//! The faults of a run: when each of them begins, and whether it made a difference.
//!
//! A fault has *fired* if it may have made a difference. Without a fault that has not fired, the
//! same things happen to every process. These are the rules:
//!
//! | fault | it fires if |
//! |---|---|
//! | `pause` | something had to wait for the paused process: a message, the news of a connection, a timer that is still set, a disk operation. Also if it held back what the end of another pause would have released |
//! | `pause` of a suspended machine | there was a process. Its monotonic clock is behind from then on |
//! | `crash`, also with an empty disk | there was a process, or the fault kept one down that another fault would have restarted |
//! | `power-loss` | the host had power, or the fault kept it down as a crash does |
//! | `partition`, `one-way-partition`, `delay`, `hold-message` | it met something on its way |
//! | `drop-connection` | there was a connection |
//! | `clock-jump` | the process handled an input while the clock was wrong |
//! | `clock-drift` | a timer was set, which is then due at another time, or the process has handled an input since. The effect of a drift stays after its end |
//! | `slow-disk` | the process asked for a disk operation during the fault |
//! | `failover` | the process was up and got the command, at once or later. It need not have obeyed |
//!
//! A clock fault has no effect if it begins on a host without power, changes nothing or has no
//! length. The world cannot see when async user code sleeps or reads the clock, so a pause or a
//! clock fault on such a process fires when it begins. A fault whose trigger never came has not
//! fired.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::{
    Action, Fault, FaultClass, HOLDER, MASTER, Plan, REPLICATION_EVENTS, REQUESTER, REST, Start,
};

use super::clients::holder;
use super::history::{FaultId, History, RecordId};
use super::kernel::Kernel;
use super::network::{LinkId, MAX_RETRANSMISSION_TIMEOUT, SYN_TIMEOUT};
use super::time::SimTime;

/// The error for a fault that names a node that the world does not have.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("`{fault}`: there is no node `{node}` (there are: {known})")]
#[non_exhaustive]
pub struct UnknownNode {
    /// The fault, as text.
    pub fault: String,
    /// The unknown name.
    pub node: String,
    /// The names of all nodes, separated by commas.
    pub known: String,
}

/// The outcome of one fault.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FaultOutcome {
    pub fault: Fault,
    /// When the fault began, or `None` if it never did. Its length counts from this moment, so that is the
    /// sending of the message for [`Fault::counts_from_message`].
    pub began_at: Option<SimTime>,
    /// Whether the fault may have made a difference. For example, a message had to wait for a
    /// paused process, a partition stopped a message, or a process used a slow disk.
    pub fired: bool,
    /// The number of messages, connections, inputs or disk operations that the fault hit.
    pub hits: u64,
}

impl FaultOutcome {
    /// Returns when the effect of the fault is over. `None` if it has not begun, or has no end.
    pub fn over_at(&self) -> Option<Duration> {
        Some(self.began_at?.elapsed().saturating_add(effect_lasts(&self.fault)?))
    }
}

/// Returns for how long a fault has an effect. `None` if it has no end.
pub fn effect_lasts(fault: &Fault) -> Option<Duration> {
    let length = fault.length?;
    let afterwards = match (&fault.action, fault.kind().class()) {
        (Action::Delay { by, .. } | Action::SlowDisk { by, .. }, _) => *by,
        // TCP doubles its wait after each lost packet.
        (_, FaultClass::CutsLinks | FaultClass::CutsPower) => {
            length.saturating_add(SYN_TIMEOUT).min(MAX_RETRANSMISSION_TIMEOUT)
        }
        _ => Duration::ZERO,
    };
    Some(length.saturating_add(afterwards))
}

/// A fault whose names are resolved to node ids.
pub struct Armed {
    pub fault: Fault,
    pub nodes: Vec<NodeId>,
    pub links: Vec<LinkId>,
    /// The links from a master to its replicas that are cut for one of [`REPLICATION_EVENTS`].
    pub replication: Vec<LinkId>,
    pub began_at: Option<SimTime>,
    /// The record of the fault's begin, which is the cause of its effects.
    pub record: Option<RecordId>,
    pub fired: bool,
    /// The fault will not begin, because the run was forked or healed.
    pub called_off: bool,
    /// The fault has ended, by itself or because it was healed.
    pub has_ended: bool,
    /// The fault names a node by what the node does, and the world has not found it yet.
    pub is_open: bool,
    /// The note that pulled the trigger: its node, and its cause.
    pub pulled_by: Option<(NodeId, Option<RecordId>)>,
    /// How many notes the trigger still waits for; `None` once it has been pulled.
    waiting_for: Option<u32>,
    trigger_node: Option<NodeId>,
    /// The trigger waits for a note of the client that holds a lock.
    waits_for_holder: bool,
}

/// The plan of a run.
#[derive(Default)]
pub struct Injector {
    pub faults: Vec<Armed>,
    /// The server that has the lock when the run begins, if a single server has it.
    pub first_master: Option<NodeId>,
    /// Whether a fault has one of [`REPLICATION_EVENTS`].
    pub watches_replication: bool,
    /// Whether no fault may begin yet, because the setup of a user's sale has not ended.
    pub is_held: bool,
    /// How many triggers are still to be pulled.
    waiting: usize,
}

impl Injector {
    pub fn new(plan: &Plan, names: &[String]) -> Result<Self, UnknownNode> {
        let faults: Result<Vec<_>, _> = plan.iter().map(|fault| arm(fault, names)).collect();
        let faults = faults?;
        let waiting = faults.iter().filter(|fault| fault.waiting_for.is_some()).count();
        let watches_replication = plan.iter().any(
            |it| matches!(&it.start, Start::When(it) if REPLICATION_EVENTS.contains(&&*it.event)),
        );
        Ok(Self { faults, first_master: None, watches_replication, is_held: false, waiting })
    }

    /// Returns the faults that begin at a fixed time.
    pub fn fixed(&self) -> impl Iterator<Item = (FaultId, SimTime)> {
        self.faults.iter().enumerate().filter_map(|(place, armed)| match armed.fault.start {
            Start::At(at) => Some((FaultId(place as u32), SimTime::after(at))),
            Start::When(_) => None,
        })
    }

    /// Returns whether some trigger still waits.
    #[inline]
    pub fn waits(&self) -> bool {
        self.waiting > 0 && !self.is_held
    }

    /// Tells the triggers that a node writes a note of that kind, which the history does not have yet.
    /// Returns the faults that it starts, and the delay of each.
    pub fn on_note(
        &mut self,
        history: &History,
        cause: Option<RecordId>,
        node: NodeId,
        kind: &str,
    ) -> Vec<(FaultId, Duration)> {
        let mut pulled = Vec::new();
        for (place, armed) in self.faults.iter_mut().enumerate() {
            let is_by_holder = || kind == "acquired" || holder(history) == Some(node);
            if armed.is_pulled_by(node, kind, is_by_holder)
                && let Start::When(trigger) = &armed.fault.start
            {
                debug_assert!(!armed.called_off, "a cancelled fault has no trigger");
                armed.pulled_by = Some((node, cause));
                self.waiting -= 1;
                pulled.push((FaultId(place as u32), trigger.after));
            }
        }
        pulled
    }

    /// Cancels all faults from that position on that have not begun.
    pub fn call_off(&mut self, from: usize) {
        for armed in self.faults.iter_mut().skip(from).filter(|armed| armed.began_at.is_none()) {
            armed.called_off = true;
            self.waiting -= usize::from(armed.waiting_for.take().is_some());
        }
    }

    pub fn add(&mut self, armed: Armed) {
        self.waiting += usize::from(armed.waiting_for.is_some());
        self.faults.push(armed);
    }

    pub fn outcomes(&self, kernel: &Kernel) -> Vec<FaultOutcome> {
        let sent = |id| kernel.counted_from.iter().find(|it| it.0 == id).map(|it| it.1);
        let numbered = (0..).map(FaultId).zip(self.faults.iter().zip(&kernel.hits));
        numbered
            .map(|(id, (armed, hits))| FaultOutcome {
                fault: armed.fault.clone(),
                began_at: sent(id).or(armed.began_at),
                fired: armed.fired || *hits > 0,
                hits: *hits,
            })
            .collect()
    }
}

impl Armed {
    /// Returns the delay of the fault, if it holds back a write of this client from the replicas and has not begun.
    pub fn waits_for_end_of(&self, client: NodeId) -> Option<Duration> {
        let Start::When(trigger) = &self.fault.start else { return None };
        let is_pulled = !self.replication.is_empty() && self.pulled_by?.0 == client;
        (is_pulled && self.began_at.is_none()).then_some(trigger.after)
    }

    /// Returns the node under which the history records the fault.
    pub fn place(&self) -> NodeId {
        self.nodes.first().copied().unwrap_or(NodeId(0))
    }

    /// Returns whether the fault can still restart a process on one of these nodes before `end`.
    /// Their processes have finished, so they pull no trigger.
    pub fn restarts(&self, finished: &[bool], end: SimTime) -> bool {
        let is_finished = |node: NodeId| finished.get(usize::from(node.0)) == Some(&true);
        // The target of an open fault is not known yet.
        let is_of_clients = self.is_open || is_finished(self.place());
        let restarts = self.fault.kind().restarts();
        let Some(length) = self.fault.length.filter(|_| restarts && is_of_clients) else {
            return false;
        };
        if self.called_off || self.has_ended {
            return false;
        }
        if self.is_open {
            return true;
        }
        match (self.began_at, &self.fault.start) {
            (Some(began_at), _) => began_at + length <= end,
            (None, Start::At(at)) => SimTime::after(*at) + length <= end,
            (None, Start::When(_)) => {
                self.waiting_for.is_none() || !self.trigger_node.is_some_and(is_finished)
            }
        }
    }

    /// Applies the notes so far to the trigger. Returns when the fault begins, or `None` if the
    /// trigger still waits.
    pub fn pulled_in(&mut self, history: &History) -> Option<SimTime> {
        let mut notes = history.notes().filter(|it| can_start_fault(history, it.2));
        let (_, record, _) = notes
            .find(|(_, record, note)| self.is_pulled_by(record.node, note.kind(), || false))?;
        match &self.fault.start {
            Start::When(trigger) => Some(record.at + trigger.after),
            Start::At(_) => None,
        }
    }

    /// Tells the trigger that a node has written a note of that kind. Returns whether this starts
    /// the fault.
    pub fn is_pulled_by(
        &mut self,
        node: NodeId,
        kind: &str,
        is_by_holder: impl Fn() -> bool,
    ) -> bool {
        let Start::When(trigger) = &self.fault.start else {
            return false;
        };
        let Some(left) = self.waiting_for else {
            return false;
        };
        if trigger.event != kind || self.trigger_node.is_some_and(|wanted| wanted != node) {
            return false;
        }
        if self.waits_for_holder && !is_by_holder() {
            return false;
        }
        self.waiting_for = left.checked_sub(1).filter(|left| *left > 0);
        self.waiting_for.is_none()
    }
}

/// A fault at `key-set` aims at the lock. The key of a stock in Redis is set before any client asks, and has events of its own.
pub fn can_start_fault(history: &History, note: &Note) -> bool {
    !matches!(note, Note::KeySet { key, .. } if history.redis_stock().is_some_and(|it| it.key == *key))
}

fn arm(fault: &Fault, names: &[String]) -> Result<Armed, UnknownNode> {
    let find = |name: &str| -> Result<NodeId, UnknownNode> {
        let place = names.iter().position(|known| known == name);
        place.map(|place| NodeId(place as u16)).ok_or_else(|| UnknownNode {
            fault: fault.to_string(),
            node: name.to_owned(),
            known: names.join(", "),
        })
    };
    // A node can be called like one of the words. Then the word means that node.
    let is_open =
        |name: &&str| [HOLDER, REQUESTER, MASTER, REST].contains(name) && find(name).is_err();
    let (open, named): (Vec<&str>, Vec<&str>) = fault.action.nodes().into_iter().partition(is_open);
    let nodes: Result<Vec<_>, _> = named.into_iter().map(find).collect();
    let (is_open, mut nodes, mut links) = (!open.is_empty(), nodes?, Vec::new());
    if is_open {
        nodes.clear();
    } else {
        links = self::links(&fault.action, &nodes, names.len());
    }
    let (mut waiting_for, mut trigger_node, mut waits_for_holder) = (None, None, false);
    if let Start::When(trigger) = &fault.start {
        let node = trigger.node.as_deref();
        waits_for_holder = node.is_some_and(|name| name == HOLDER && find(name).is_err());
        waiting_for = Some(trigger.nth.max(1));
        trigger_node = node.filter(|_| !waits_for_holder).map(find).transpose()?;
    }
    Ok(Armed {
        fault: fault.clone(),
        nodes,
        links,
        replication: Vec::new(),
        began_at: None,
        record: None,
        fired: false,
        called_off: false,
        has_ended: false,
        is_open,
        pulled_by: None,
        waiting_for,
        trigger_node,
        waits_for_holder,
    })
}

/// The links, one way each, that an action is about. `nodes` are those that it names, in order.
pub fn links(action: &Action, nodes: &[NodeId], all: usize) -> Vec<LinkId> {
    let kind = action.kind();
    if !kind.is_of_links() {
        return Vec::new();
    }
    let (one, named) = nodes.split_at(action.sides().0.len());
    let rest: Vec<NodeId>;
    let other = if named.is_empty() {
        rest = (0..all as u16).map(NodeId).filter(|node| !one.contains(node)).collect();
        &rest
    } else {
        named
    };
    let pairs = one.iter().flat_map(|from| other.iter().map(|to| (*from, *to)));
    let (mut links, mut seen) = (Vec::new(), BTreeSet::new());
    for (from, to) in pairs.filter(|(from, to)| from != to) {
        let back = (!kind.is_one_way()).then_some(LinkId { from: to, to: from });
        for link in [LinkId { from, to }].into_iter().chain(back) {
            // A node may stand on both sides: its links are still hit once.
            if seen.insert((link.from, link.to)) {
                links.push(link);
            }
        }
    }
    links
}
