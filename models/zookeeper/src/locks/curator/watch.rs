//! The user's `ConnectionStateListener`. Curator's documentation tells all users of its recipes to
//! have one.
//!
//! Source: Curator's documentation, "Error Handling" and "Shared Reentrant Lock", "Error Handling".

use std::cell::RefCell;
use std::rc::Rc;

use super::framework::{ConnectionState, Framework};
use super::mutex::czxid_of;
use super::{CuratorSettings, OnReconnected, Reaction};
use crate::locks::Lost;
use crate::locks::standing::Standing;
use crate::model::protocol::{ErrorCode, Path, Zxid};
use crate::note::{Name, Note};
use crate::process::Host;

/// Whether the lock is held, and what ends that.
pub(super) struct Watch {
    lock: Name,
    on_suspended: Reaction,
    on_lost: Reaction,
    on_reconnected: OnReconnected,
    standing: Standing,
    /// The election that the client takes part in, for a [`LeaderSelector`](super::LeaderSelector).
    election: Standing,
    /// The node that the lock is held by.
    node: RefCell<Option<(Path, Option<Zxid>)>>,
}

impl Watch {
    pub(super) fn new(settings: &CuratorSettings) -> Self {
        Self {
            lock: settings.path.clone(),
            on_suspended: settings.on_suspended,
            on_lost: settings.on_lost,
            on_reconnected: settings.on_reconnected,
            standing: Standing::default(),
            election: Standing::default(),
            node: RefCell::new(None),
        }
    }

    /// The lock is held by that node, and this transaction has created it, if that is known.
    pub(super) fn granted(&self, path: Path, czxid: Option<Zxid>) {
        *self.node.borrow_mut() = Some((path, czxid));
        self.standing.grant();
    }

    pub(super) fn given_back(&self) {
        *self.node.borrow_mut() = None;
        self.standing.give_back();
    }

    pub(super) fn lost(&self) -> Lost {
        self.standing.lost()
    }

    /// An election begins. Completes when the news of the connection cancel it, whether the client leads or still
    /// waits. Source: `LeaderSelector.interruptLeadership`.
    pub(super) fn cancelled(&self) -> Lost {
        self.election.grant();
        self.election.lost()
    }

    pub(super) fn state_changed(self: &Rc<Self>, framework: &Framework, state: ConnectionState) {
        let host = framework.host();
        match state {
            ConnectionState::Suspended if self.on_suspended == Reaction::Stops => {
                self.lose(host, "its connection is suspended");
            }
            ConnectionState::Lost if self.on_lost == Reaction::Stops => {
                self.lose(host, "its connection is lost");
            }
            ConnectionState::Reconnected if self.on_reconnected == OnReconnected::Checks => {
                host.spawn(Rc::clone(self).check(framework.clone()));
            }
            _ => {}
        }
    }

    /// Checks whether the node still exists. Without an answer, the client checks again after it
    /// reconnects.
    async fn check(self: Rc<Self>, framework: Framework) {
        let Some(node) = self.node.borrow().clone() else { return };
        let is_gone = match czxid_of(&framework, &node.0).await {
            Ok(czxid) => node.1.is_some_and(|own| own != czxid),
            Err(ErrorCode::NoNode) => true,
            Err(_) => false,
        };
        if is_gone && *self.node.borrow() == Some(node) {
            self.lose(framework.host(), "its node is gone");
        }
    }

    fn lose(&self, host: &Host, reason: &'static str) {
        self.election.lose();
        if self.standing.lose() {
            host.note(Note::LockLost { lock: self.lock.clone(), hold: None, reason });
        }
    }
}
