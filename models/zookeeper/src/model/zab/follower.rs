//! A follower: how it reaches its leader, and what it does for its clients. How it gets what the leader has is in
//! `joining.rs`.
//!
//! Source: `Learner.java`, `Follower.java`, `FollowerZooKeeperServer.java`, `FollowerRequestProcessor.java`,
//! `LearnerZooKeeperServer.java`. One thread of the real server reads from the leader and waits for the disk;
//! here what comes meanwhile is held.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use super::GivesUp;
use super::joining::{Sync, Waits};
use crate::lean::VecMap;
use crate::machine::{ConnectionId, Context, NodeId};
use crate::model::protocol::{Connect, Forwarded, Op, Quorum, SessionId, Zxid};
use crate::model::server::core::{Core, say};
use crate::model::server::pipeline::ClientRequest;
use crate::model::server::timer;
use crate::model::txn::Proposal;
use crate::time::Mono;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    /// Its connection to the leader is being opened.
    Connects,
    /// It has said who it is.
    Registers,
    /// It is being sent what it lacks.
    Synchronises,
    /// It serves clients.
    Serves,
}

#[derive(Debug)]
pub(in crate::model) struct Follower {
    node: NodeId,
    connection: ConnectionId,
    pub(super) phase: Phase,
    tries: u32,
    /// When it gives the leader up, unless it hears of it before.
    deadline: Mono,
    pub(super) epoch: u32,
    pub(super) waits: Option<Waits>,
    held: VecDeque<Quorum>,
    pub(super) sync: Sync,
    /// The logged or queued proposals that are not committed: `pendingTxns`.
    pending: VecDeque<(Zxid, Arc<Proposal>)>,
    /// The `sync` requests that wait for the leader: `pendingSyncs`.
    syncs: VecDeque<(SessionId, i32)>,
    /// The sessions that were active since the leader's last ping: `touchTable`.
    touched: VecMap<SessionId, u32>,
    /// Clients whose sessions the leader is asked about.
    revalidations: VecMap<SessionId, ConnectionId>,
}

impl Follower {
    /// How often it tries to reach its leader. Source: `Learner.java`, `connectToLeader`.
    const TRIES: u32 = 5;
    /// The wait between two tries. Source: `leaderConnectDelayDuringRetryMs`.
    const RETRY_DELAY: Duration = Duration::from_millis(100);

    pub(in crate::model) fn new(node: NodeId, core: &Core, context: &mut Context<'_>) -> Self {
        Self {
            node,
            connection: context.connect(node),
            phase: Phase::Connects,
            tries: 1,
            deadline: context.clock.mono + core.settings.init_timeout(),
            epoch: 0,
            waits: None,
            held: VecDeque::new(),
            sync: Sync::default(),
            pending: VecDeque::new(),
            syncs: VecDeque::new(),
            touched: VecMap::new(),
            revalidations: VecMap::new(),
        }
    }

    /// Returns when the leader is late, or `None` while the follower waits for its own disk.
    pub(in crate::model) fn deadline(&self) -> Option<Mono> {
        self.waits.is_none().then_some(self.deadline)
    }

    pub(in crate::model) fn check_deadline(&self, context: &Context<'_>) -> Result<(), GivesUp> {
        match self.deadline() {
            Some(deadline) if deadline <= context.clock.mono => Err("the leader is silent"),
            _ => Ok(()),
        }
    }

    pub(in crate::model) fn close(&self, context: &mut Context<'_>) {
        context.close(self.connection);
    }

    /// Whether a connection is the one to the leader.
    pub(in crate::model) fn has(&self, connection: ConnectionId) -> bool {
        self.connection == connection
    }

    /// Whether its tree came from the leader and is not on disk. Source: `Learner.java`, `shutdown`.
    pub(in crate::model) const fn has_unsaved_tree(&self) -> bool {
        self.sync.is_snapshot
    }

    /// The epoch, once it serves clients in it.
    pub(in crate::model) fn established(&self) -> Option<u32> {
        (self.phase == Phase::Serves).then_some(self.epoch)
    }

    /// The connection is gone. A server that does not lead yet refuses followers, so the follower
    /// tries a few times.
    pub(in crate::model) fn closed(&mut self, context: &mut Context<'_>) -> Result<(), GivesUp> {
        let is_refusal = matches!(self.phase, Phase::Connects | Phase::Registers);
        if !is_refusal || self.waits.is_some() || self.tries >= Self::TRIES {
            return Err("the leader is gone");
        }
        self.tries += 1;
        context.set_timer(timer::RETRY, Self::RETRY_DELAY);
        Ok(())
    }

    pub(in crate::model) fn retry(&mut self, context: &mut Context<'_>) {
        self.phase = Phase::Connects;
        self.connection = context.connect(self.node);
    }

    /// The connection is open. Source: `registerWithLeader`.
    pub(in crate::model) fn connected(&mut self, core: &Core, context: &mut Context<'_>) {
        self.phase = Phase::Registers;
        self.deadline = context.clock.mono + core.settings.init_timeout();
        let accepted_epoch = core.storage.accepted_epoch();
        self.say(Quorum::FollowerInfo { server: core.id, accepted_epoch }, context);
    }

    pub(in crate::model) fn hear(
        &mut self,
        packet: &Quorum,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        self.held.push_back(packet.clone());
        self.go_on(core, context)
    }

    /// Takes what has come, until the disk has to be waited for.
    pub(super) fn go_on(
        &mut self,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        while self.waits.is_none()
            && let Some(packet) = self.held.pop_front()
        {
            self.take(packet, core, context)?;
        }
        Ok(())
    }

    fn take(
        &mut self,
        packet: Quorum,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        self.heard(core, context);
        debug_assert!(self.waits.is_none(), "a follower reads nothing while it waits for its disk");
        match (self.phase, packet) {
            (Phase::Registers, Quorum::LeaderInfo { epoch }) => {
                self.accept(epoch, core, context)?;
            }
            (Phase::Synchronises, packet) => self.synchronise(packet, core, context)?,
            (Phase::Serves, packet) => self.serve(packet, core, context)?,
            _ => return Err("the leader says what it should not"),
        }
        Ok(())
    }

    /// Restarts the leader's deadline. Once the follower is in step, the limit is `syncLimit`.
    pub(super) fn heard(&mut self, core: &Core, context: &Context<'_>) {
        let limit = if self.phase == Phase::Serves || self.sync.is_whole {
            core.settings.sync_timeout()
        } else {
            core.settings.init_timeout()
        };
        self.deadline = context.clock.mono + limit;
    }

    /// Source: `Follower.java`, `processPacket`.
    fn serve(
        &mut self,
        packet: Quorum,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        match packet {
            Quorum::Ping => self.pong(context),
            Quorum::Proposal(proposal) => self.log(proposal, core, context),
            Quorum::Commit { zxid } => self.commit(zxid, core, context)?,
            Quorum::Revalidated { session, is_valid } => {
                if let Some(connection) = self.revalidations.remove(&session) {
                    core.finish_session(connection, is_valid, context);
                }
            }
            Quorum::Sync => {
                if let Some((session, cxid)) = self.syncs.pop_front() {
                    core.synced(session, cxid, context);
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Source: `FollowerZooKeeperServer.java`, `logRequest`.
    pub(super) fn log(
        &mut self,
        proposal: Arc<Proposal>,
        core: &mut Core,
        context: &mut Context<'_>,
    ) {
        debug_assert!(proposal.zxid.epoch() <= self.epoch, "no proposal is newer than its leader");
        self.pending.push_back((proposal.zxid, proposal.clone()));
        core.storage.append(proposal, context);
    }

    /// Source: `FollowerZooKeeperServer.java`, `commit`: the real server ends when the numbers do not match.
    pub(super) fn commit(
        &mut self,
        zxid: Zxid,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        debug_assert!(!self.pending.is_empty(), "a follower commits only what it has logged");
        let Some((next, proposal)) = self.pending.pop_front() else { return Ok(()) };
        if next != zxid {
            return Err("another transaction is committed than the next");
        }
        core.commit(&proposal, context);
        Ok(())
    }

    pub(super) fn pong(&mut self, context: &mut Context<'_>) {
        let touched = std::mem::take(&mut self.touched).into_iter().collect();
        self.say(Quorum::Pong { touched }, context);
    }

    pub(super) fn say(&self, packet: Quorum, context: &mut Context<'_>) {
        say(self.connection, packet, context);
    }

    /// Handles a client's request for a session.
    pub(in crate::model) fn connect(
        &mut self,
        connection: ConnectionId,
        connect: &Connect,
        core: &mut Core,
        context: &mut Context<'_>,
    ) {
        let Some(client) = core.admit(connection, connect, context) else { return };
        let (session, timeout_ms) = (client.session, client.timeout_ms);
        if !client.is_new {
            self.revalidations.insert(session, connection);
            return self.say(Quorum::Revalidate { session, timeout_ms }, context);
        }
        let what = Forwarded::CreateSession { timeout_ms };
        let request = ClientRequest::new(connection, session, 0, what, context);
        self.pass_on(request, timeout_ms, core, context);
    }

    /// Source: `FollowerRequestProcessor.java`, `run`.
    pub(in crate::model) fn pass_on(
        &mut self,
        request: ClientRequest,
        timeout_ms: u32,
        core: &mut Core,
        context: &mut Context<'_>,
    ) {
        let (session, cxid) = (request.session, request.cxid);
        self.touched.insert(session, timeout_ms);
        let passed_on = match &request.what {
            Forwarded::Op(op) => {
                if matches!(op, Op::Sync { .. }) {
                    self.syncs.push_back((session, cxid));
                }
                op.is_write() || matches!(op, Op::Sync { .. })
            }
            Forwarded::CreateSession { .. } => true,
        };
        let what = passed_on.then(|| request.what.clone());
        core.submit(request, context);
        if let Some(request) = what {
            self.say(Quorum::Request { session, cxid, request }, context);
        }
    }
}
