//! A follower forwards requests to the leader. They wait there even after the election of another leader.
//! Source: `agent/pool/pool.go`.

use fencepost_core::machine::{ConnectionId, Context, NodeId, TimerId};

use super::Server;
use super::requests::Stage;
use crate::consul::protocol::{Answer, Failure, Packet};
use crate::consul::{DIAL_TIMEOUT, KEEPALIVE_INTERVAL, KEEPALIVE_TIMEOUT};

/// The connection to a present or former leader.
pub struct Upstream {
    leader: NodeId,
    connection: ConnectionId,
    state: State,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Dialling,
    Open,
    Pinged,
}

impl Server {
    pub(super) fn forward(&mut self, id: TimerId, leader: NodeId, context: &mut Context<'_>) {
        let known = self.upstreams.iter().find(|(_, it)| it.leader == leader).map(|(at, _)| *at);
        let upstream = known.unwrap_or_else(|| {
            let (timer, connection) = (self.new_timer(), context.connect(leader));
            self.upstreams.insert(timer, Upstream { leader, connection, state: State::Dialling });
            context.set_timer(timer, DIAL_TIMEOUT);
            timer
        });
        self.send_up(id, upstream, context);
    }

    fn send_up(&mut self, id: TimerId, upstream: TimerId, context: &mut Context<'_>) {
        let Some(request) = self.requests.get_mut(&id) else { return };
        request.stage = Stage::Forwarded(upstream);
        if let Some(upstream) =
            self.upstreams.get(&upstream).filter(|it| it.state != State::Dialling)
        {
            let packet =
                Packet::Request { number: id.0, call: request.call.clone(), is_forwarded: true };
            context.because(request.input);
            context.send(upstream.connection, packet.into());
        }
    }

    /// The connection is open, or has answered its keepalive.
    pub(super) fn upstream_answers(&mut self, connection: ConnectionId, context: &mut Context<'_>) {
        let found = self.upstreams.iter_mut().find(|(_, it)| it.connection == connection);
        let Some((&timer, upstream)) = found else { return };
        context.set_timer(timer, KEEPALIVE_INTERVAL);
        if std::mem::replace(&mut upstream.state, State::Open) == State::Dialling {
            for id in self.requests_in(&|stage| stage == Stage::Forwarded(timer)) {
                self.send_up(id, timer, context);
            }
        }
    }

    pub(super) fn upstream_is_due(&mut self, timer: TimerId, context: &mut Context<'_>) {
        let Some(upstream) = self.upstreams.get_mut(&timer) else { return };
        let connection = upstream.connection;
        if upstream.state == State::Open {
            upstream.state = State::Pinged;
            context.send(connection, Packet::Ping.into());
            context.set_timer(timer, KEEPALIVE_TIMEOUT);
        } else {
            context.close(connection);
            self.upstream_closes(connection, context);
        }
    }

    pub(super) fn upstream_closes(&mut self, connection: ConnectionId, context: &mut Context<'_>) {
        let found = self.upstreams.iter().find(|(_, it)| it.connection == connection);
        let Some((&timer, upstream)) = found else { return };
        let was_open = upstream.state != State::Dialling;
        let failure = if was_open { Failure::ConnectionLost } else { Failure::Unreachable };
        self.upstreams.remove(&timer);
        context.cancel_timer(timer);
        for id in self.requests_in(&|stage| stage == Stage::Forwarded(timer)) {
            self.pass_back(id, Answer::Failed(failure), context);
        }
    }
}
