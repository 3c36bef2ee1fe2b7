//! The way of a request through a server. Sources: `rpc.go`, `kvs_endpoint.go` and `session_endpoint.go`
//! in `agent/consul`.

use std::time::Duration;

use fencepost_core::machine::{ConnectionId, Context, InputId, TimerId};
use fencepost_core::note::Note;
use fencepost_core::time::Mono;

use super::{Command, LOCK_DELAY, Server};
use crate::consul::protocol::{Answer, Call, Failure, Packet, SessionId};
use crate::consul::{JITTER_FRACTION, RPC_HOLD_TIMEOUT};

pub struct Request {
    connection: ConnectionId,
    number: u32,
    pub call: Call,
    pub input: Option<InputId>,
    pub stage: Stage,
    /// When the request first found no leader.
    held_since: Option<Mono>,
    /// When a blocking query returns without news.
    returns_at: Option<Mono>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    Held,
    /// It waits for the answer of this upstream.
    Forwarded(TimerId),
    /// It waits for Raft to commit or confirm this ticket.
    InRaft(u64),
    Blocked,
}

impl Server {
    pub(super) fn accept(
        &mut self,
        connection: ConnectionId,
        number: u32,
        call: Call,
        context: &mut Context<'_>,
    ) {
        let (id, input, stage) = (self.new_timer(), context.input, Stage::Held);
        let request =
            Request { connection, number, call, input, stage, held_since: None, returns_at: None };
        self.requests.insert(id, request);
        self.route(id, context);
    }

    pub(super) fn requests_in(&self, is_meant: &dyn Fn(Stage) -> bool) -> Vec<TimerId> {
        self.requests.iter().filter(|(_, it)| is_meant(it.stage)).map(|(id, _)| *id).collect()
    }

    pub(super) fn reply(&mut self, id: TimerId, answer: Answer, context: &mut Context<'_>) {
        let Some(request) = self.requests.remove(&id) else { return };
        if request.returns_at.is_some() {
            context.cancel_timer(id);
        }
        context.send(request.connection, Packet::Reply { number: request.number, answer }.into());
    }

    /// Answers a request that this server could not serve itself, or holds it for another try.
    pub(super) fn pass_back(&mut self, id: TimerId, answer: Answer, context: &mut Context<'_>) {
        let Some(request) = self.requests.get_mut(&id) else { return };
        let now = context.clock.mono;
        if matches!(answer, Answer::Failed(failure) if request.call.can_retry(failure))
            && now < *request.held_since.get_or_insert(now) + RPC_HOLD_TIMEOUT
        {
            request.stage = Stage::Held;
            let wait = self.random.duration(Duration::ZERO..=RPC_HOLD_TIMEOUT / JITTER_FRACTION);
            return context.set_timer(id, wait);
        }
        self.reply(id, answer, context);
    }

    pub(super) fn request_is_due(&mut self, id: TimerId, context: &mut Context<'_>) {
        let Some(request) = self.requests.get(&id) else { return };
        match request.stage {
            Stage::Held => {
                context.because(request.input);
                self.route(id, context);
            }
            Stage::Blocked => self.read(id, context),
            Stage::Forwarded(_) | Stage::InRaft(_) => {}
        }
    }

    fn route(&mut self, id: TimerId, context: &mut Context<'_>) {
        match self.raft.leader() {
            Some(_) if self.raft.leads() => self.serve(id, context),
            Some(leader) => self.forward(id, leader, context),
            None => self.pass_back(id, Answer::Failed(Failure::NoLeader), context),
        }
    }

    fn serve(&mut self, id: TimerId, context: &mut Context<'_>) {
        let Some(request) = self.requests.get_mut(&id) else { return };
        let now = context.clock.mono;
        let command = match request.call.clone() {
            Call::Create(session) => loop {
                let new = SessionId(self.random.bits() as u32);
                if !self.store.sessions.contains_key(&new) {
                    break Command::Create(new, session);
                }
            },
            // The leader does not ask whether it still leads.
            Call::Renew(session) => {
                let exists = self.renew(session, context);
                return self.reply(id, Answer::Done(exists), context);
            }
            Call::UpdateCoordinate | Call::ListServices => {
                return self.reply(id, Answer::Noted, context);
            }
            Call::Destroy(session) => Command::Destroy(session),
            // The leader looks at the lock delay before the log does, because the servers' clocks differ.
            Call::Acquire(key, session) => match self.store.delay_ends(&key) {
                Some(end) if now < end => {
                    let left = end.saturating_since(now).as_millis();
                    let detail = format!("keeps {key} free for another {left} ms");
                    context.note(Note::Event { event: LOCK_DELAY, detail });
                    return self.reply(id, Answer::Refused, context);
                }
                _ => Command::Acquire(key, session),
            },
            Call::Release(key, session) => Command::Release(key, session),
            Call::Get { after, wait, .. } => {
                let jitter = self.random.duration(Duration::ZERO..=wait / JITTER_FRACTION);
                request.returns_at = (after > 0).then(|| now + wait + jitter);
                return self.query(id, context);
            }
        };
        let ticket = self.random.bits().max(1);
        request.stage = Stage::InRaft(ticket);
        self.propose(ticket, command, context);
    }

    /// A consistent query asks a majority before each look at the key, but not while it blocks.
    fn query(&mut self, id: TimerId, context: &mut Context<'_>) {
        let Some(request) = self.requests.get_mut(&id) else { return };
        if !matches!(request.call, Call::Get { is_consistent: true, .. }) {
            return self.read(id, context);
        }
        if !self.raft.leads() {
            return self.reply(id, Answer::Failed(Failure::NotLeader), context);
        }
        let ticket = self.random.bits();
        request.stage = Stage::InRaft(ticket);
        self.raft.read(ticket, context);
    }

    fn read(&mut self, id: TimerId, context: &mut Context<'_>) {
        let Some(request) = self.requests.get_mut(&id) else { return };
        let Call::Get { key, after, .. } = &request.call else { return };
        let (entry, index) = self.store.get(key);
        match request.returns_at {
            Some(end) if index <= *after && context.clock.mono < end => {
                request.stage = Stage::Blocked;
                context.set_timer_at(id, end);
            }
            _ => self.reply(id, Answer::Found { entry, index }, context),
        }
    }

    pub(super) fn wake_queries(&mut self, context: &mut Context<'_>) {
        for id in self.requests_in(&|stage| stage == Stage::Blocked) {
            if let Some(Request { call: Call::Get { key, after, .. }, .. }) = self.requests.get(&id)
                && self.store.get(key).1 > *after
            {
                self.query(id, context);
            }
        }
    }

    pub(super) fn proposer(&self, ticket: u64) -> Option<(TimerId, Option<InputId>)> {
        let found = self.requests.iter().find(|(_, it)| it.stage == Stage::InRaft(ticket));
        found.map(|(id, request)| (*id, request.input))
    }

    pub(super) fn confirmed(&mut self, ticket: u64, context: &mut Context<'_>) {
        if let Some((id, _)) = self.proposer(ticket) {
            self.read(id, context);
        }
    }

    /// The next leader may still commit these proposals.
    pub(super) fn fail_proposals(&mut self, context: &mut Context<'_>) {
        for id in self.requests_in(&|stage| matches!(stage, Stage::InRaft(_))) {
            self.reply(id, Answer::Failed(Failure::NotLeader), context);
        }
    }
}
