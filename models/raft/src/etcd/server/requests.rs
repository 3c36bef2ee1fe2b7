//! The requests that wait for their answers. Source: `server/etcdserver/v3_server.go`.

use std::time::Duration;

use fencepost_core::machine::{ConnectionId, Context, NodeId};
use fencepost_core::note::Note;
use fencepost_core::shop::ShopRequest;
use fencepost_core::time::Mono;

use super::Server;
use crate::etcd::next_turn;
use crate::etcd::protocol::{Answer, Call, Change, Reply, Request};
use crate::etcd::store::STOCK;
use crate::etcd::witness::{Asked, note_because};
use crate::raft;

/// Source: `readIndexRetryTime`.
const READ_AGAIN: Duration = Duration::from_millis(500);
/// Source: `LeaseRenew`.
const FORWARD_AGAIN: Duration = Duration::from_millis(50);
/// A watch from an earlier revision begins at the next turn of this loop. Source: `syncWatchersLoop`.
const SYNC_WATCHERS: Duration = Duration::from_millis(100);
/// A member ends the streams of renewals after this many election timeouts without a leader. Source:
/// `maxNoLeaderCnt`.
const LEADERLESS: u32 = 3;

#[derive(Clone, Copy)]
pub enum Asker {
    Client(ConnectionId, u64, Asked),
    /// A follower that forwards a renewal.
    Peer(NodeId, u64),
    Itself,
}

impl Asker {
    pub fn is_on(&self, connection: ConnectionId) -> bool {
        matches!(self, Self::Client(own, ..) if *own == connection)
    }
}

pub struct Pending {
    pub id: u64,
    pub asker: Asker,
    request: Request,
    deadline: Option<Mono>,
    state: State,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    /// The request tries to go on at each input.
    Ready,
    Sleeps(Mono),
    Proposed,
    Forwarded(NodeId),
    Watches,
}

impl Pending {
    pub fn due(&self) -> Option<Mono> {
        let sleeps = if let State::Sleeps(until) = self.state { Some(until) } else { None };
        sleeps.into_iter().chain(self.deadline).min()
    }

    pub const fn waits_for_raft(&self) -> bool {
        matches!(self.state, State::Ready | State::Forwarded(_))
    }
}

impl Server {
    pub(super) fn take_call(
        &mut self,
        connection: ConnectionId,
        call: &Call,
        context: &mut Context<'_>,
    ) {
        let Some(&client) = self.clients.get(&connection) else { return };
        let asked = Asked { client, input: context.input, shop: call.shop };
        let mut request = call.request.clone();
        if let Request::Change(Change::Grant { ttl }) = &mut request {
            *ttl = self.cluster.settings.least_ttl().as_secs().max(*ttl);
        }
        self.begin(Asker::Client(connection, call.id, asked), request, context);
    }

    pub(super) fn begin(&mut self, asker: Asker, request: Request, context: &Context<'_>) {
        let now = context.clock.mono;
        self.last_id += 1;
        if let (Asker::Client(.., asked), Request::Change(_)) = (asker, &request) {
            self.cluster.witness.borrow_mut().ask(self.last_id, asked);
        }
        let (state, deadline) = match request {
            Request::Watch { from, .. } if from > self.store.revision => (State::Watches, None),
            Request::Watch { .. } => {
                (State::Sleeps(next_turn(self.started, SYNC_WATCHERS, now)), None)
            }
            _ => (State::Ready, Some(now + self.request_timeout())),
        };
        self.pending.push(Pending { id: self.last_id, asker, request, deadline, state });
    }

    /// Lets each request go on as far as it can.
    pub(super) fn advance(&mut self, context: &mut Context<'_>) {
        let mut all = std::mem::take(&mut self.pending);
        all.retain_mut(|pending| {
            let reply = self.step(pending, context);
            reply.map(|reply| self.answer(pending, reply, context)).is_none()
        });
        all.append(&mut self.pending);
        self.pending = all;
    }

    fn step(&mut self, pending: &mut Pending, context: &mut Context<'_>) -> Option<Reply> {
        let now = context.clock.mono;
        if pending.deadline.is_some_and(|deadline| deadline <= now) {
            return Some(Reply::Unavailable);
        }
        match pending.state {
            State::Sleeps(until) if until <= now => pending.state = State::Ready,
            State::Forwarded(to) if !self.raft.is_connected(to) => {
                pending.state = State::Sleeps(now + FORWARD_AGAIN);
                return None;
            }
            State::Ready | State::Watches => {}
            _ => return None,
        }
        match &pending.request {
            Request::Change(change) => {
                if self.raft.propose(raft::encode(&(pending.id, change)), context) {
                    pending.state = State::Proposed;
                }
                None
            }
            Request::Range { query, is_serializable: true } => Some(self.store.range(query)),
            Request::Range { .. } => {
                self.raft.read(pending.id, context);
                pending.state = State::Sleeps(now + READ_AGAIN);
                None
            }
            Request::Watch { key, from } => {
                let is_new = std::mem::replace(&mut pending.state, State::Watches) == State::Ready;
                if is_new && *from < self.store.compacted {
                    return Some(Reply::Compacted);
                }
                self.store.deletion(key, *from)
            }
            &Request::KeepAlive { lease, opens_stream } => {
                self.keep_alive(pending, lease, opens_stream, context)
            }
            Request::Ping => Some(Reply::Serving),
        }
    }

    fn keep_alive(
        &mut self,
        pending: &mut Pending,
        lease: u64,
        opens_stream: bool,
        context: &mut Context<'_>,
    ) -> Option<Reply> {
        let (now, election) = (context.clock.mono, self.cluster.settings.election_timeout);
        if self.raft.leads() {
            let is_primary = self.lessor.is_some() && self.trusts_its_role(now);
            return is_primary.then(|| self.renew(lease, now)).flatten();
        }
        let is_hopeless = |since: Mono| opens_stream || since + LEADERLESS * election <= now;
        if matches!(pending.asker, Asker::Peer(..))
            || self.leaderless_since.is_some_and(is_hopeless)
        {
            return Some(Reply::Unavailable);
        }
        pending.state = self.raft.leader().map_or(State::Sleeps(now + election), State::Forwarded);
        let call = Call { id: pending.id, request: pending.request.clone(), shop: None };
        self.raft.tell(self.raft.leader()?, call.into(), context);
        None
    }

    /// Takes the leader's answer to a renewal.
    pub(super) fn take_forwarded(&mut self, answer: &Answer, context: &mut Context<'_>) {
        if answer.reply != Reply::Unavailable {
            self.finish(answer.id, answer.reply.clone(), context);
        } else if let Some(pending) = self.pending.iter_mut().find(|it| it.id == answer.id) {
            pending.state = State::Sleeps(context.clock.mono + FORWARD_AGAIN);
        }
    }

    /// Answers a linearizable read, which the leader has confirmed.
    pub(super) fn read(&mut self, id: u64, context: &mut Context<'_>) {
        let pending = self.pending.iter().find(|it| it.id == id);
        if let Some(Pending { request: Request::Range { query, .. }, .. }) = pending {
            self.finish(id, self.store.range(query), context);
        }
    }

    /// Source: `ErrLeaderChanged`.
    pub(super) fn fail_reads(&mut self, context: &mut Context<'_>) {
        let is_read = |it: &&Pending| matches!(it.request, Request::Range { .. });
        while let Some(id) = self.pending.iter().find(is_read).map(|it| it.id) {
            self.finish(id, Reply::Unavailable, context);
        }
    }

    pub(super) fn finish(&mut self, id: u64, reply: Reply, context: &mut Context<'_>) {
        if let Some(place) = self.pending.iter().position(|it| it.id == id) {
            let pending = self.pending.remove(place);
            self.answer(&pending, reply, context);
        }
    }

    fn answer(&mut self, pending: &Pending, reply: Reply, context: &mut Context<'_>) {
        match pending.asker {
            Asker::Client(connection, id, Asked { client, input, shop }) => {
                if let (Some(ShopRequest::Read { token }), Reply::Done(_)) = (shop, &reply) {
                    let stock = self.store.get(STOCK).map_or(0, |stock| stock.value);
                    note_because(input, Note::StockServed { to: client, stock, token }, context);
                }
                context.send(connection, Answer { id, reply }.into());
            }
            Asker::Peer(node, id) => self.raft.tell(node, Answer { id, reply }.into(), context),
            Asker::Itself
                if !self.is_serving && pending.request == Request::Change(Change::Publish) =>
            {
                self.begin(Asker::Itself, pending.request.clone(), context);
            }
            Asker::Itself => {}
        }
    }
}
