//! How a follower gets what its leader has.
//!
//! Source: `Learner.java`, `registerWithLeader`, `syncWithLeader`.

use std::collections::VecDeque;
use std::sync::Arc;

use super::GivesUp;
use super::follower::{Follower, Phase};
use crate::machine::Context;
use crate::model::protocol::{Quorum, Zxid};
use crate::model::server::core::{Core, note};
use crate::model::txn::Proposal;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Waits {
    /// Save the accepted epoch. The follower then reports its current epoch to the leader.
    AcceptedEpoch { current_epoch: u32 },
    /// Take out of the log what comes after this.
    Truncation { zxid: Zxid },
    /// Write a snapshot.
    Snapshot,
    /// Write what the leader has sent to the log.
    Log,
    /// Save the leader's epoch as the current one.
    CurrentEpoch,
}

/// How it is brought in step. Source: `Learner.java`, `syncWithLeader`.
#[derive(Debug, Default)]
pub(super) struct Sync {
    /// Everything comes anew, and is not on disk yet.
    pub(super) is_snapshot: bool,
    pub(super) needs_snapshot: bool,
    pub(super) syncs_snapshot: bool,
    /// The follower logs proposals before it applies them.
    pub(super) writes_log: bool,
    /// The leader has sent its whole log.
    pub(super) is_whole: bool,
    /// `packetsNotCommitted`.
    pub(super) proposals: VecDeque<Arc<Proposal>>,
    /// `packetsCommitted`.
    pub(super) committed: Vec<Zxid>,
    /// The acknowledgements that wait until the epoch is saved.
    pub(super) acks: Vec<Zxid>,
}

impl Follower {
    /// Source: `registerWithLeader`.
    pub(super) fn accept(
        &mut self,
        epoch: u32,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        self.epoch = epoch;
        let accepted_epoch = core.storage.accepted_epoch();
        if epoch < accepted_epoch {
            return Err("the leader's epoch is over");
        }
        if epoch == accepted_epoch {
            self.ack_epoch(None, core, context);
        } else {
            let current_epoch = core.storage.current_epoch();
            self.waits = Some(Waits::AcceptedEpoch { current_epoch });
            core.storage.set_accepted_epoch(epoch, context);
        }
        Ok(())
    }

    fn ack_epoch(&mut self, current_epoch: Option<u32>, core: &Core, context: &mut Context<'_>) {
        self.phase = Phase::Synchronises;
        let last_zxid = core.database.tree.last_zxid();
        debug_assert!(core.storage.accepted_epoch() == self.epoch, "an epoch is accepted first");
        self.say(Quorum::AckEpoch { last_zxid, current_epoch }, context);
    }

    /// Source: `syncWithLeader`.
    pub(super) fn synchronise(
        &mut self,
        packet: Quorum,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        match packet {
            Quorum::Diff { .. } => self.sync.writes_log = true,
            Quorum::Trunc { zxid } => {
                self.sync.needs_snapshot = true;
                self.sync.syncs_snapshot = core.settings.logs_before_ack;
                self.waits = Some(Waits::Truncation { zxid });
                core.storage.truncate(zxid, context);
            }
            Quorum::Snap { tree } => {
                core.database.replace(tree.0.clone());
                let (needs_snapshot, syncs_snapshot) = (true, true);
                self.sync =
                    Sync { is_snapshot: true, needs_snapshot, syncs_snapshot, ..Sync::default() };
            }
            Quorum::Proposal(proposal) => self.sync.proposals.push_back(proposal),
            Quorum::Commit { zxid } if self.sync.writes_log => self.sync.committed.push(zxid),
            Quorum::Commit { zxid } => {
                if self.sync.proposals.front().is_some_and(|next| next.zxid == zxid)
                    && let Some(next) = self.sync.proposals.pop_front()
                {
                    core.commit(&next, context);
                }
            }
            Quorum::NewLeader { .. } if self.sync.needs_snapshot => {
                self.waits = Some(Waits::Snapshot);
                core.storage.save_snapshot(&core.database.tree, self.sync.syncs_snapshot, context);
            }
            Quorum::NewLeader { .. } => self.take_over_log(core, context),
            Quorum::UpToDate => self.begin_to_serve(core, context)?,
            Quorum::Ping => self.pong(context),
            _ => {}
        }
        Ok(())
    }

    /// The follower has the leader's whole log. ZooKeeper 3.8.0 saves the epoch before that log.
    fn take_over_log(&mut self, core: &mut Core, context: &mut Context<'_>) {
        self.sync.writes_log = true;
        self.sync.is_whole = true;
        if !core.settings.logs_before_ack {
            self.waits = Some(Waits::CurrentEpoch);
            return core.storage.set_current_epoch(self.epoch, context);
        }
        self.log_proposals(core, context);
        if core.storage.is_logged() {
            self.waits = Some(Waits::CurrentEpoch);
            core.storage.set_current_epoch(self.epoch, context);
        } else {
            self.waits = Some(Waits::Log);
        }
    }

    pub(super) fn log_proposals(&mut self, core: &mut Core, context: &mut Context<'_>) {
        for proposal in std::mem::take(&mut self.sync.proposals) {
            self.log(proposal, core, context);
        }
    }

    /// The disk has done what the follower waits for.
    pub(in crate::model) fn saved(
        &mut self,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        let Some(waits) = self.waits.take() else { return Ok(()) };
        self.heard(core, context);
        match waits {
            Waits::AcceptedEpoch { current_epoch } => {
                self.ack_epoch(Some(current_epoch), core, context);
            }
            Waits::Truncation { zxid } => {
                core.database.reload(&core.storage);
                core.database.tree.set_last_zxid(zxid);
            }
            Waits::Snapshot => {
                core.database.saved();
                self.sync.is_snapshot = false;
                self.take_over_log(core, context);
            }
            Waits::Log => self.waits = Some(Waits::Log),
            Waits::CurrentEpoch => {
                if !core.settings.logs_before_ack {
                    self.log_proposals(core, context);
                }
                self.say(Quorum::Ack { zxid: Zxid::new(self.epoch, 0) }, context);
                std::mem::take(&mut self.sync.acks)
                    .into_iter()
                    .for_each(|zxid| self.say(Quorum::Ack { zxid }, context));
            }
        }
        self.go_on(core, context)
    }

    /// The disk has these in the log. Source: `SendAckRequestProcessor.java`.
    pub(in crate::model) fn logged(
        &mut self,
        logged: &[Arc<Proposal>],
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        let is_early = matches!(self.waits, Some(Waits::Log | Waits::CurrentEpoch));
        for proposal in logged {
            if is_early {
                self.sync.acks.push(proposal.zxid);
            } else {
                self.say(Quorum::Ack { zxid: proposal.zxid }, context);
            }
        }
        if self.waits == Some(Waits::Log) && core.storage.is_logged() {
            self.waits = Some(Waits::CurrentEpoch);
            core.storage.set_current_epoch(self.epoch, context);
        }
        Ok(())
    }

    /// A quorum is in step, so the follower begins to serve.
    pub(super) fn begin_to_serve(
        &mut self,
        core: &mut Core,
        context: &mut Context<'_>,
    ) -> Result<(), GivesUp> {
        debug_assert!(self.sync.is_whole, "a follower serves only with the leader's whole log");
        debug_assert!(
            core.storage.current_epoch() == self.epoch,
            "a follower saves its epoch first"
        );
        self.phase = Phase::Serves;
        self.say(Quorum::Ack { zxid: Zxid::new(self.epoch, 0) }, context);
        core.open(false, context);
        note("follows", format!("epoch {}", self.epoch), context);
        self.log_proposals(core, context);
        for zxid in std::mem::take(&mut self.sync.committed) {
            self.commit(zxid, core, context)?;
        }
        Ok(())
    }
}
