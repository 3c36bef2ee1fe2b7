//! A server: it applies Raft's log to its store. The leader also keeps the timers of the sessions.

mod forward;
mod gossip;
mod requests;

use bytes::Bytes;
use fencepost_core::lean::VecMap;
use fencepost_core::machine::{
    Boot, ConnectionId, Context, Input, InputId, Machine, NodeId, TimerId,
};
use fencepost_core::note::{Freed, Name, Note};
use fencepost_core::random::Random;
use serde::{Deserialize, Serialize};

use self::forward::Upstream;
use self::gossip::Gossip;
use self::requests::Request;
use super::protocol::{Answer, Packet, Session, SessionId};
use super::store::Store;
use crate::raft::{self, Event, Raft};

pub const EVENTS: &[&str] = &[raft::ELECTED, raft::STEPS_DOWN, LOCK_DELAY];
/// The leader refuses a free key.
const LOCK_DELAY: &str = "lock-delay";

/// A session ends after this many TTLs without a renewal. Source: `SessionTTLMultiplier` in
/// `agent/structs/structs.go`.
pub const TTL_MULTIPLIER: u32 = 2;

/// An entry of the log.
#[derive(Serialize, Deserialize)]
enum Command {
    Create(SessionId, Session),
    Destroy(SessionId),
    Expire(SessionId),
    Acquire(String, SessionId),
    Release(String, SessionId),
    /// The check `serfHealth` of this node is critical.
    Fail(u16),
}

pub struct Server {
    raft: Raft,
    node: NodeId,
    random: Random,
    peers: Vec<NodeId>,
    store: Store,
    gossip: Gossip,
    /// The last number that a request, a session or an upstream has got for its timer.
    last_timer: u32,
    requests: VecMap<TimerId, Request>,
    upstreams: VecMap<TimerId, Upstream>,
    /// The timers of the sessions. Only a leader has them.
    expiries: VecMap<TimerId, SessionId>,
    /// Connections from other servers before their first message. That shows whether they are Raft's.
    unsorted: VecMap<ConnectionId, NodeId>,
    /// The entries from the disk, until the server knows a leader. `hashicorp/raft` does not store its
    /// commit index, so it applies them only then.
    replay: Option<Vec<(u64, Bytes)>>,
    /// The grants that this server has noted as a leader. It notes their ends too.
    noted: VecMap<String, SessionId>,
    first_input: Option<InputId>,
}

impl Server {
    pub fn new(mut boot: Boot, servers: &[NodeId], settings: raft::Settings) -> Self {
        Self {
            raft: Raft::new(&mut boot, servers, settings),
            peers: servers.iter().copied().filter(|node| *node != boot.node).collect(),
            node: boot.node,
            random: boot.random,
            store: Store::default(),
            gossip: Gossip::default(),
            last_timer: gossip::LAST_TIMER.0,
            requests: VecMap::new(),
            upstreams: VecMap::new(),
            expiries: VecMap::new(),
            unsorted: VecMap::new(),
            replay: Some(Vec::new()),
            noted: VecMap::new(),
            first_input: None,
        }
    }

    const fn new_timer(&mut self) -> TimerId {
        self.last_timer += 1;
        TimerId(self.last_timer)
    }

    /// Gives Raft its inputs. Returns false if the input is for the server.
    fn pass_to_raft(&mut self, input: Input<'_>, context: &mut Context<'_>) -> bool {
        match input {
            Input::Accepted { connection, peer } if self.peers.contains(&peer) => {
                self.unsorted.insert(connection, peer);
                return true;
            }
            Input::Message { connection, message } => {
                let is_rpc = !matches!(message.get(), None | Some(Packet::Gossip { .. }));
                if let Some(peer) = self.unsorted.remove(&connection).filter(|_| !is_rpc) {
                    self.raft.handle(Input::Accepted { connection, peer }, context);
                }
            }
            Input::Closed { connection, .. } => _ = self.unsorted.remove(&connection),
            _ => {}
        }
        self.raft.handle(input, context)
    }

    fn take_input(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        match input {
            Input::Message { connection, message } => match message.get() {
                Some(Packet::Request { number, call, .. }) => {
                    self.accept(connection, *number, call.clone(), context);
                }
                Some(Packet::Reply { number, answer }) => {
                    self.pass_back(TimerId(*number), *answer, context);
                }
                Some(Packet::Ping) => context.send(connection, Packet::Pong.into()),
                Some(Packet::Pong) => self.upstream_answers(connection, context),
                Some(&Packet::Probe { from }) => self.answer_probe(from, connection, context),
                Some(&Packet::IndirectAck { node }) => self.finds_alive(node, context),
                Some(Packet::Gossip { .. } | Packet::Ack { .. } | Packet::IndirectPing { .. })
                | None => {}
            },
            Input::Connected { connection } => {
                self.upstream_answers(connection, context);
                self.host_answers(connection, context);
            }
            Input::Closed { connection, .. } => {
                self.upstream_closes(connection, context);
                self.forget_client(connection);
                self.host_refuses(connection, context);
            }
            Input::Timer(timer) if timer <= gossip::LAST_TIMER => self.probe(timer, context),
            Input::Timer(timer) => {
                if let Some(session) = self.expiries.remove(&timer) {
                    self.propose(0, Command::Expire(session), context);
                }
                self.request_is_due(timer, context);
                self.upstream_is_due(timer, context);
            }
            _ => {}
        }
    }

    fn take_event(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Leader(leader) => {
                self.expiries.keys().for_each(|timer| context.cancel_timer(*timer));
                self.expiries.clear();
                self.fail_proposals(context);
                for (index, command) in
                    self.replay.take_if(|_| leader.is_some()).unwrap_or_default()
                {
                    self.apply(index, &command, false, context);
                }
            }
            // Source: `initializeSessionTimers` in `agent/consul/session_ttl.go`.
            Event::Established => {
                for session in self.store.sessions.keys().copied().collect::<Vec<_>>() {
                    self.renew(session, context);
                }
                self.report_failed_hosts(context);
            }
            Event::Committed { index, command, as_leader } => match &mut self.replay {
                Some(replay) => replay.push((index, command)),
                None => self.apply(index, &command, as_leader, context),
            },
            Event::Readable(ticket) => self.confirmed(ticket, context),
            Event::Told { message, .. } => {
                if let Some(&Packet::Gossip { node, is_alive }) = message.get() {
                    self.hear_gossip(node, is_alive, context);
                }
            }
        }
    }

    /// `ticket` finds the request that waits for the result.
    fn propose(&mut self, ticket: u64, command: Command, context: &mut Context<'_>) {
        self.raft.propose(raft::encode(&(ticket, command)), context);
    }

    fn apply(&mut self, index: u64, bytes: &[u8], as_leader: bool, context: &mut Context<'_>) {
        let Some((ticket, command)) = raft::decode::<(u64, Command)>(bytes) else { return };
        let (cause, waiting) = (context.input, self.proposer(ticket));
        // The judge takes the sender of the request for the owner.
        if let Some((_, input)) = waiting {
            context.because(input);
        }
        let mut answer = Answer::Done(true);
        match command {
            Command::Create(id, session) => {
                self.store.sessions.insert(id, session);
                self.renew(id, context);
                self.watch_hosts(context);
                answer = Answer::Created(id);
            }
            Command::Destroy(id) => self.end(id, index, "its client has destroyed it", context),
            Command::Expire(id) => {
                self.end(id, index, "no renewal came for twice its TTL", context)
            }
            Command::Fail(node) => {
                let bound = self.store.sessions.iter().filter(|it| it.1.checked_node == Some(node));
                for id in bound.map(|(id, _)| *id).collect::<Vec<_>>() {
                    self.end(id, index, "its host has failed the health check", context);
                }
            }
            Command::Acquire(key, id) => {
                let result = self.store.acquire(&key, id, index);
                answer =
                    result.map_or_else(|refusal| refusal, |entry| Answer::Acquired(entry, cause));
                if as_leader && result.is_ok() {
                    self.note_grant(key, id, context);
                }
            }
            Command::Release(key, id) => {
                let was_held = self.store.release(&key, id, index);
                if was_held && let Some((lock, owner)) = self.take_noted(&key) {
                    context.note(Note::Freed { lock, owner, cause: Freed::Released });
                }
                answer = Answer::Done(was_held);
            }
        }
        if let Some((request, _)) = waiting {
            self.reply(request, answer, context);
            context.because(cause);
        }
        self.wake_queries(context);
    }

    /// Starts the TTL of a session again, if this server leads. Returns whether the session exists.
    fn renew(&mut self, id: SessionId, context: &mut Context<'_>) -> bool {
        let Some(ttl) = self.store.sessions.get(&id).map(|session| session.ttl) else {
            return false;
        };
        if self.raft.leads() {
            let timer = self.expiry_of(id).unwrap_or_else(|| self.new_timer());
            self.expiries.insert(timer, id);
            context.set_timer(timer, ttl.saturating_mul(TTL_MULTIPLIER));
            let cause = context.input;
            for key in self.store.keys_of(id) {
                // A new leader's grants are old. The judge would take the renewal for their request.
                let is_old = !self.noted.contains_key(&key);
                context.because(if is_old { self.first_input } else { cause });
                self.note_grant(key, id, context);
            }
            context.because(cause);
        }
        true
    }

    fn expiry_of(&self, id: SessionId) -> Option<TimerId> {
        self.expiries.iter().find(|(_, session)| **session == id).map(|(timer, _)| *timer)
    }

    fn end(&mut self, id: SessionId, index: u64, reason: &'static str, context: &mut Context<'_>) {
        if let Some(timer) = self.expiry_of(id) {
            self.expiries.remove(&timer);
            context.cancel_timer(timer);
        }
        for key in self.store.end(id, index, context.clock.mono) {
            if let Some((lock, owner)) = self.take_noted(&key) {
                context.note(Note::SessionEnded { lock, owner, reason });
            }
        }
        self.watch_hosts(context);
    }

    /// The note has no end of the lease, because the timers use the monotonic clock.
    fn note_grant(&mut self, key: String, id: SessionId, context: &mut Context<'_>) {
        let (lock, owner) = names(&key, id);
        context.note(Note::Granted { lock, owner, shared: false, until_ms: None });
        self.noted.insert(key, id);
    }

    fn take_noted(&mut self, key: &str) -> Option<(Name, Name)> {
        self.noted.remove(key).map(|id| names(key, id))
    }
}

fn names(key: &str, owner: SessionId) -> (Name, Name) {
    (Name::from(key), Name::from(&*owner.to_string()))
}

impl Machine for Server {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        self.first_input = self.first_input.or(context.input);
        if !self.pass_to_raft(input, context) {
            self.take_input(input, context);
        }
        while let Some(event) = self.raft.next_event() {
            self.take_event(event, context);
        }
        debug_assert!(self.raft.leads() || self.expiries.is_empty(), "only a leader ends sessions");
    }
}
