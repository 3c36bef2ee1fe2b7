//! Finds the node that a fault names by what the node does: [`HOLDER`], [`REQUESTER`], [`MASTER`] or [`REST`].

use fencepost_core::machine::NodeId;
use fencepost_core::note::{Name, Note};
use fencepost_faults::{HOLDER, MASTER, REQUESTER, REST};

use super::history::{Event, FaultId, History, RecordId};
use super::injector::links;
use super::master::master;
use super::role::Role;
use super::running::Running;
use super::sale::TEST_NODE;

impl Running {
    /// Puts the nodes into a fault that names them by what they do. Returns false if there is no such
    /// node now.
    pub(super) fn find_nodes(&mut self, id: FaultId) -> bool {
        let (history, first_master) = (&self.kernel.history, self.injector.first_master);
        let armed = &mut self.injector.faults[id.0 as usize];
        if !armed.is_open {
            return true;
        }
        let all = || (0..).map(NodeId).zip(history.nodes.iter().map(String::as_str));
        let by_name = |name: &str| all().find(|it| it.1 == name).map(|it| it.0);
        let by_word = |word: &str| match word {
            HOLDER => holder(history),
            REQUESTER => requester(history, armed.pulled_by?),
            MASTER => Some(master(history, first_master?, armed.pulled_by)),
            _ => None,
        };
        let find = |name: &str| by_name(name).or_else(|| by_word(name));
        let mut action = armed
            .fault
            .action
            .renamed(|name| find(name).map_or(name, |it| history.name(it)).to_owned());
        if action.nodes().contains(&REST) && by_name(REST).is_none() {
            let is_test = |name| history.is_own_sale() && name == TEST_NODE;
            let rest = all().filter(|it| history.role(it.0) != Some(Role::Store) && !is_test(it.1));
            let rest = rest.map(|it| it.1);
            let Some(whole) = action.with_rest(&Vec::from_iter(rest)) else { return false };
            action = whole;
        }
        let found: Option<Vec<NodeId>> = action.nodes().into_iter().map(by_name).collect();
        let Some(nodes) = found else { return false };
        armed.links = links(&action, &nodes, history.nodes.len());
        (armed.fault.action, armed.nodes, armed.is_open) = (action, nodes, false);
        true
    }
}

/// Returns the client that believes that it holds a lock. If several do, it is the one that got its lock
/// last.
pub fn holder(history: &History) -> Option<NodeId> {
    let (mut dead, mut over) = (Vec::new(), Vec::new());
    // The clients that have lost every hold of a lock.
    let mut lost: Vec<(NodeId, &Name)> = Vec::new();
    for record in history.records().iter().rev() {
        let node = record.node;
        if let Event::Crashed | Event::PowerLost = record.event {
            dead.push(node);
        }
        match history.note_of(record) {
            Some(
                Note::Releasing { hold, .. }
                | Note::Abandoned { hold, .. }
                | Note::LockLost { hold: Some(hold), .. },
            ) => over.push((node, *hold)),
            Some(Note::LockLost { hold: None, lock, .. }) => lost.push((node, lock)),
            Some(Note::Acquired { lock, hold, .. }) => {
                let is_over = dead.contains(&node)
                    || over.contains(&(node, *hold))
                    || lost.contains(&(node, lock));
                if !is_over {
                    return Some(node);
                }
            }
            _ => {}
        }
    }
    None
}

/// Returns the client behind a note: the client that wrote it, or the client whose request a server
/// handled. A server can have passed the request on to another server.
fn requester(history: &History, note: (NodeId, Option<RecordId>)) -> Option<NodeId> {
    let (mut node, mut cause) = note;
    while is_server(history, node) {
        let Event::Delivered(message) = history.record(cause?)?.event else { return None };
        let envelope = history.message(message);
        node = envelope.from;
        cause = history.record(envelope.sent)?.cause;
    }
    Some(node)
}

fn is_server(history: &History, node: NodeId) -> bool {
    let role = history.role(node);
    matches!(role, Some(Role::Server | Role::Replica | Role::Sentinel | Role::Store))
}
