//! A leader from its election on: discovery, synchronisation, and the ticks at which it checks its
//! majority. `broadcast.rs` has its proposals.
//!
//! Source: `Leader.java`, `lead`, `getEpochToPropose`, `waitForEpochAck`, `waitForNewLeaderAck`;
//! `LearnerHandler.java`, `run`. Its threads wait for each other; here a phase does.

use super::GivesUp;
use super::broadcast::Broadcast;
use super::learners::{Learner, LearnerState, SyncLimit};
use super::sync;
use crate::lean::{VecMap, VecSet};
use crate::machine::{ConnectionId, Context};
use crate::model::protocol::{Quorum, ServerId, Zxid};
use crate::model::server::core::{Core, note, note_recovered, say};
use crate::model::server::timer;
use crate::time::Mono;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// Too few have told the last epoch that they accepted.
    CollectsEpochs,
    /// The disk saves the accepted epoch.
    SavesAcceptedEpoch,
    /// Too few have accepted it.
    CollectsAcks,
    /// The disk saves the current epoch.
    SavesCurrentEpoch,
    /// Too few have what it has.
    Synchronises,
    /// It proposes.
    Broadcasts,
}

#[derive(Debug)]
pub(in crate::model) struct Leader {
    phase: Phase,
    /// When it gives up, unless the phase has ended by then.
    phase_ends: Mono,
    /// The epoch that it leads. It is 0 until a quorum has reported.
    pub(super) epoch: u32,
    /// Its current epoch and its last transaction at its election.
    had: (u32, Zxid),
    /// The greatest accepted epoch that each server has reported.
    reports: VecMap<ServerId, u32>,
    /// The servers that have accepted the new epoch: `electingFollowers`.
    accepted: VecSet<ServerId>,
    /// The servers that have the leader's log.
    in_step: VecSet<ServerId>,
    pub(super) learners: VecMap<ConnectionId, Learner>,
    pub(super) broadcast: Broadcast,
    pub(super) tick: u64,
    /// Whether half of the present tick is over. Only a whole tick checks the quorum. Source: `tickSkip`.
    is_mid_tick: bool,
}

impl Leader {
    /// Begins to lead. Source: `lead`.
    pub(in crate::model) fn new(core: &mut Core, context: &mut Context<'_>) -> Self {
        let mut leader = Self {
            phase: Phase::CollectsEpochs,
            phase_ends: context.clock.mono + core.settings.init_timeout(),
            epoch: 0,
            had: (core.storage.current_epoch(), core.database.tree.last_zxid()),
            reports: VecMap::new(),
            accepted: VecSet::new(),
            in_step: VecSet::new(),
            learners: VecMap::new(),
            broadcast: Broadcast::new(),
            tick: 0,
            is_mid_tick: false,
        };
        let accepted_epoch = core.storage.accepted_epoch();
        leader.collect_epoch(core.id, accepted_epoch, core, context);
        leader
    }

    /// Returns the earliest deadline.
    pub(in crate::model) fn deadline(&self) -> Option<Mono> {
        let own = self.waits().then_some(self.phase_ends);
        own.into_iter().chain(self.learners.values().map(|one| one.deadline)).min()
    }

    const fn waits(&self) -> bool {
        matches!(self.phase, Phase::CollectsEpochs | Phase::CollectsAcks | Phase::Synchronises)
    }

    /// Gives up on followers that are late, or on leading.
    pub(in crate::model) fn check_deadlines(
        &mut self,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        let now = context.clock.mono;
        if self.waits() && self.phase_ends <= now {
            return Err(match self.phase {
                Phase::CollectsEpochs => "too few followers have come",
                Phase::CollectsAcks => "too few followers have accepted the epoch",
                _ => "too few followers are in step",
            });
        }
        self.learners.retain(|connection, learner| {
            let is_in_time = learner.deadline > now;
            if !is_in_time {
                context.close(*connection);
            }
            is_in_time
        });
        Ok(())
    }

    pub(in crate::model) fn close(&mut self, context: &mut Context<'_>) {
        std::mem::take(&mut self.learners).into_keys().for_each(|one| context.close(one));
    }

    pub(in crate::model) fn has(&self, connection: ConnectionId) -> bool {
        self.learners.contains_key(&connection)
    }

    pub(in crate::model) fn closed(&mut self, connection: ConnectionId) {
        self.learners.remove(&connection);
    }

    /// The epoch, once it has begun.
    pub(in crate::model) fn established(&self) -> Option<u32> {
        self.is_established().then_some(self.epoch)
    }

    pub(super) const fn is_established(&self) -> bool {
        matches!(self.phase, Phase::Broadcasts)
    }

    /// A server has come to follow.
    pub(in crate::model) fn follower_info(
        &mut self,
        connection: ConnectionId,
        server: ServerId,
        accepted_epoch: u32,
        core: &mut Core,
        context: &mut Context<'_>,
    ) {
        if !core.settings.servers.contains_key(&server) {
            return context.close(connection);
        }
        let settings = &core.settings;
        let learner = Learner {
            server,
            state: LearnerState::WaitsForEpoch,
            deadline: context.clock.mono + settings.init_timeout(),
            ack_deadline_tick: self.tick
                + u64::from(settings.init_limit)
                + u64::from(settings.sync_limit),
            proposals: SyncLimit::default(),
        };
        self.learners.insert(connection, learner);
        match self.phase {
            Phase::CollectsEpochs => self.collect_epoch(server, accepted_epoch, core, context),
            Phase::SavesAcceptedEpoch => {}
            _ => self.ask_to_accept(core, context),
        }
    }

    /// Source: `getEpochToPropose`.
    fn collect_epoch(
        &mut self,
        server: ServerId,
        accepted_epoch: u32,
        core: &mut Core,
        context: &mut Context<'_>,
    ) {
        let report = self.reports.entry(server).or_default();
        *report = accepted_epoch.max(*report);
        if core.settings.is_quorum(self.reports.len())
            && let Some(greatest) = self.reports.values().max()
        {
            (self.phase, self.epoch) = (Phase::SavesAcceptedEpoch, greatest.saturating_add(1));
            core.storage.set_accepted_epoch(self.epoch, context);
        }
    }

    /// The disk has done what the leader waits for.
    pub(in crate::model) fn saved(&mut self, core: &mut Core, context: &mut Context<'_>) {
        match self.phase {
            Phase::SavesAcceptedEpoch => {
                self.begin(Phase::CollectsAcks, core, context);
                self.broadcast.last_proposed = Zxid::new(self.epoch, 0);
                self.ask_to_accept(core, context);
                self.accepted.insert(core.id);
                self.count_acks(core, context);
            }
            Phase::SavesCurrentEpoch => {
                self.begin(Phase::Synchronises, core, context);
                self.in_step.insert(core.id);
                self.count_in_step(core, context);
            }
            _ => {}
        }
    }

    fn begin(&mut self, phase: Phase, core: &Core, context: &Context<'_>) {
        self.phase = phase;
        self.phase_ends = context.clock.mono + core.settings.init_timeout();
    }

    fn ask_to_accept(&mut self, core: &Core, context: &mut Context<'_>) {
        for (connection, learner) in &mut self.learners {
            if learner.state == LearnerState::WaitsForEpoch {
                learner.state = LearnerState::AcceptsEpoch;
                learner.deadline = context.clock.mono + core.settings.init_timeout();
                say(*connection, Quorum::LeaderInfo { epoch: self.epoch }, context);
            }
        }
    }

    /// A follower has accepted the epoch. One that has more than the leader is not followed by it. Source:
    /// `waitForEpochAck`.
    pub(super) fn epoch_acked(
        &mut self,
        connection: ConnectionId,
        last_zxid: Zxid,
        current_epoch: Option<u32>,
        core: &mut Core,
        context: &mut Context<'_>,
    ) {
        let Some(learner) = self.learners.get_mut(&connection) else { return };
        if learner.state != LearnerState::AcceptsEpoch {
            return;
        }
        if self.phase == Phase::CollectsAcks
            && current_epoch.is_some_and(|epoch| (epoch, last_zxid) > self.had)
        {
            self.learners.remove(&connection);
            return context.close(connection);
        }
        learner.state = LearnerState::WaitsForQuorum { last_zxid };
        learner.deadline = context.clock.mono + core.settings.init_timeout();
        if current_epoch.is_some() {
            self.accepted.insert(learner.server);
        }
        if self.phase == Phase::CollectsAcks {
            self.count_acks(core, context);
        } else {
            self.synchronise(core, context);
        }
    }

    fn count_acks(&mut self, core: &mut Core, context: &mut Context<'_>) {
        if self.accepted.contains(&core.id) && core.settings.is_quorum(self.accepted.len()) {
            self.phase = Phase::SavesCurrentEpoch;
            core.storage.set_current_epoch(self.epoch, context);
            self.synchronise(core, context);
        }
    }

    /// Sends each follower that has accepted the epoch its missing transactions and the open
    /// proposals.
    fn synchronise(&mut self, core: &Core, context: &mut Context<'_>) {
        for (connection, learner) in &mut self.learners {
            let LearnerState::WaitsForQuorum { last_zxid } = learner.state else { continue };
            let (packets, up_to) = sync::packets(&core.database, last_zxid);
            debug_assert!(!packets.is_empty(), "a follower gets DIFF, TRUNC or SNAP");
            note_sync(learner.server, &packets, context);
            packets.into_iter().for_each(|packet| say(*connection, packet, context));
            for (_, pending) in self.broadcast.proposals.iter().filter(|(zxid, _)| **zxid > up_to) {
                say(*connection, Quorum::Proposal(pending.proposal.clone()), context);
            }
            say(*connection, Quorum::NewLeader { zxid: Zxid::new(self.epoch, 0) }, context);
            learner.state = LearnerState::Synchronises;
            learner.deadline = context.clock.mono + core.settings.init_timeout();
        }
    }

    /// A follower has what it was sent, on disk. Source: `waitForNewLeaderAck`.
    pub(super) fn in_step(
        &mut self,
        connection: ConnectionId,
        zxid: Zxid,
        core: &mut Core,
        context: &mut Context<'_>,
    ) {
        let Some(learner) = self.learners.get_mut(&connection) else { return };
        learner.state = LearnerState::WaitsForStart;
        learner.deadline = context.clock.mono + core.settings.init_timeout();
        let server = learner.server;
        if self.is_established() {
            return self.let_serve(core, context);
        }
        if zxid == Zxid::new(self.epoch, 0) {
            self.in_step.insert(server);
            self.count_in_step(core, context);
        }
    }

    fn count_in_step(&mut self, core: &mut Core, context: &mut Context<'_>) {
        if self.phase == Phase::Synchronises && core.settings.is_quorum(self.in_step.len()) {
            self.establish(core, context);
        }
    }

    /// The epoch begins: what the leader has is committed. Source: `startZkServer`.
    fn establish(&mut self, core: &mut Core, context: &mut Context<'_>) {
        debug_assert!(core.settings.is_quorum(self.accepted.len()), "a quorum accepts each epoch");
        debug_assert!(self.in_step.contains(&core.id), "a leader is part of its quorum");
        debug_assert!(core.storage.current_epoch() == self.epoch, "a leader saves its epoch first");
        self.phase = Phase::Broadcasts;
        note("epoch-established", format!("epoch {}", self.epoch), context);
        note_recovered(core, context);
        let first = Zxid::new(self.epoch, 0);
        core.database.tree.set_last_zxid(first);
        core.open(true, context);
        self.broadcast.begin(first, core, context);
        context.set_timer(timer::TICK, core.settings.tick / 2);
        self.let_serve(core, context);
    }

    fn let_serve(&mut self, core: &Core, context: &mut Context<'_>) {
        for (connection, learner) in &mut self.learners {
            if learner.state == LearnerState::WaitsForStart {
                debug_assert!(self.phase == Phase::Broadcasts, "followers serve after the leader");
                learner.state = LearnerState::Serves;
                learner.deadline = context.clock.mono + core.settings.sync_timeout();
                learner.proposals.start();
                say(*connection, Quorum::UpToDate, context);
            }
        }
    }

    /// Half a tick is over: calls its followers, and leads no longer when it has too few. Source: `lead`.
    pub(in crate::model) fn half_tick(
        &mut self,
        core: &Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        if !self.is_established() {
            return Ok(());
        }
        let ends_tick = self.is_mid_tick;
        self.is_mid_tick = !ends_tick;
        self.tick += u64::from(ends_tick);
        if ends_tick && !self.hears_quorum(core) {
            return Err("too few followers are heard of");
        }
        self.ping_or_drop_followers(core, context);
        context.set_timer(timer::TICK, core.settings.tick / 2);
        Ok(())
    }

    /// Counts servers, because a follower that has reconnected can have two connections.
    fn hears_quorum(&self, core: &Core) -> bool {
        let in_time = self.learners.values().filter(|one| one.ack_deadline_tick >= self.tick);
        let is_heard =
            |server: ServerId| server == core.id || in_time.clone().any(|one| one.server == server);
        core.settings
            .is_quorum(core.settings.servers.keys().filter(|server| is_heard(**server)).count())
    }

    fn ping_or_drop_followers(&mut self, core: &Core, context: &mut Context<'_>) {
        let (limit, now) = (core.settings.sync_timeout(), context.clock.mono);
        self.learners.retain(|connection, learner| {
            if !learner.is_forwarded() {
                return true;
            }
            let keeps_up = learner.proposals.check(limit, now);
            match keeps_up {
                true => say(*connection, Quorum::Ping, context),
                false => context.close(*connection),
            }
            keeps_up
        });
    }
}

/// Notes how a follower is synchronised.
fn note_sync(server: ServerId, packets: &[Quorum], context: &mut Context<'_>) {
    let (event, zxid) = match packets.first() {
        Some(Quorum::Diff { zxid }) => ("sync-diff", *zxid),
        Some(Quorum::Trunc { zxid }) => ("sync-trunc", *zxid),
        Some(Quorum::Snap { tree }) => ("sync-snap", tree.0.last_zxid()),
        _ => return,
    };
    note(event, format!("server {server} up to {zxid}"), context);
}
