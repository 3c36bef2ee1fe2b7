//! The state that a client's requests, its listeners and its connection share.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::task::Waker;
use std::time::Duration;

use fencepost_core::detail::{self, Detail};

use super::watches::Registered;
use super::{ClientSettings, Event, KeeperState, SharedReply};
use crate::machine::InputId;
use crate::model::protocol::{ErrorCode, Op, Packet, Password, SessionId, Zxid};

/// Source: `ZooKeeper.java`, `States`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Status {
    /// There is none, or the session has not been taken up on it.
    Connecting,
    /// Requests are sent.
    Connected,
    /// The session is over.
    Closed,
}

/// A request that is not sent yet.
pub(super) struct Outgoing {
    pub(super) op: Op,
    pub(super) slot: Rc<RefCell<Slot>>,
}

/// A request that is not answered yet.
pub(super) struct Sent {
    pub(super) xid: i32,
    pub(super) op: Op,
    pub(super) slot: Rc<RefCell<Slot>>,
}

/// Where an answer is put for who waits for it.
#[derive(Default)]
pub(super) struct Slot {
    reply: Option<SharedReply>,
    waker: Option<Waker>,
}

impl Slot {
    pub(super) fn fill(&mut self, packet: Result<Arc<Packet>, ErrorCode>, input: Option<InputId>) {
        self.reply = Some(SharedReply { packet, input });
        if let Some(waker) = self.waker.take() {
            waker.wake();
        }
    }

    pub(super) fn take(&mut self) -> Option<SharedReply> {
        self.reply.take()
    }

    pub(super) fn wait(&mut self, waker: &Waker) {
        self.waker = Some(waker.clone());
    }
}

/// A listener for events.
#[derive(Default)]
pub(super) struct Subscriber {
    pub(super) events: VecDeque<Event>,
    pub(super) waker: Option<Waker>,
}

pub(super) struct State {
    pub(super) status: Status,
    /// The end of the session has been asked for.
    pub(super) is_closing: bool,
    pub(super) session: SessionId,
    pub(super) password: Password,
    /// The timeout that the client asks for, each time.
    pub(super) asked_timeout: Duration,
    /// The granted timeout, or the requested one until the first connection.
    pub(super) session_timeout: Duration,
    /// The last transaction that it has heard of.
    pub(super) last_zxid: Zxid,
    pub(super) outgoing: VecDeque<Outgoing>,
    pub(super) pending: VecDeque<Sent>,
    pub(super) watches: Registered,
    pub(super) subscribers: Vec<Weak<RefCell<Subscriber>>>,
    next_xid: i32,
    /// Wakes the connection.
    pub(super) waker: Option<Waker>,
    /// The client has given its session up: its connection is of no more use.
    pub(super) is_given_up: bool,
    /// Wakes the task that then ends the connection.
    pub(super) given_up: Option<Waker>,
}

impl State {
    pub(super) fn new(settings: &ClientSettings) -> Self {
        Self {
            status: Status::Connecting,
            is_closing: false,
            session: SessionId::NONE,
            password: Password::default(),
            asked_timeout: settings.session_timeout,
            session_timeout: settings.session_timeout,
            last_zxid: Zxid::default(),
            outgoing: VecDeque::new(),
            pending: VecDeque::new(),
            watches: Registered::default(),
            subscribers: Vec::new(),
            next_xid: 1,
            waker: None,
            is_given_up: false,
            given_up: None,
        }
    }

    pub(super) fn is_alive(&self) -> bool {
        self.status != Status::Closed
    }

    pub(super) const fn keeper_state(&self) -> KeeperState {
        match self.status {
            Status::Connecting => KeeperState::Disconnected,
            Status::Connected => KeeperState::SyncConnected,
            Status::Closed => KeeperState::Expired,
        }
    }

    /// Returns the error of a request that gets no answer. Source: `ClientCnxn.java`,
    /// `conLossPacket`.
    pub(super) const fn loss(&self) -> ErrorCode {
        match self.status {
            Status::Closed => ErrorCode::SessionExpired,
            Status::Connecting | Status::Connected => ErrorCode::ConnectionLoss,
        }
    }

    pub(super) const fn xid(&mut self) -> i32 {
        self.next_xid += 1;
        self.next_xid - 1
    }

    /// Fails all requests, sent or not. Source: `ClientCnxn.java`, `cleanup`.
    pub(super) fn lose_all(&mut self) {
        let error = self.loss();
        let sent = self.pending.drain(..).map(|sent| sent.slot);
        let slots: Vec<_> = sent.chain(self.outgoing.drain(..).map(|one| one.slot)).collect();
        slots.iter().for_each(|slot| slot.borrow_mut().fill(Err(error), None));
    }

    /// Ends the session without an answer of a server.
    pub(super) fn expire(&mut self) {
        self.status = Status::Closed;
        self.lose_all();
        self.notify(&Event::State(KeeperState::Expired));
    }

    pub(super) fn notify(&mut self, event: &Event) {
        if let Event::State(state) = event {
            detail::add(|| Detail::State(format!("{state:?}")));
        }
        self.subscribers.retain(|subscriber| {
            let Some(subscriber) = subscriber.upgrade() else { return false };
            let mut subscriber = subscriber.borrow_mut();
            subscriber.events.push_back(event.clone());
            if let Some(waker) = subscriber.waker.take() {
                waker.wake();
            }
            true
        });
    }

    /// There is something to send.
    pub(super) fn wake(&mut self) {
        if let Some(waker) = self.waker.take() {
            waker.wake();
        }
    }

    /// The connection is to end.
    pub(super) fn give_up(&mut self) {
        self.is_given_up = true;
        if let Some(waker) = self.given_up.take() {
            waker.wake();
        }
    }
}
