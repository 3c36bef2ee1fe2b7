//! Work that a node puts off until the end of its turn, so that many causes share one effort.
//!
//! Source: `cluster.c`, `clusterBeforeSleep`.

use super::{Cluster, Turn};
use crate::lean::VecSet;

/// A node does its chores in this order, because each needs the results of those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Chore {
    /// Goes on with a manual failover, and with its election.
    CatchUp,
    Elect,
    /// Looks again whether the cluster works.
    Review,
    Save,
    SyncedSave,
}

impl Chore {
    /// The larger chore that makes this one needless.
    const fn part_of(self) -> Option<Self> {
        match self {
            Self::Elect => Some(Self::CatchUp),
            Self::Save => Some(Self::SyncedSave),
            Self::CatchUp | Self::Review | Self::SyncedSave => None,
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Agenda(VecSet<Chore>);

impl Agenda {
    pub(super) fn add(&mut self, chores: &[Chore]) {
        self.0.extend(chores.iter().copied());
    }

    pub(super) fn cancel(&mut self, chores: &[Chore]) {
        for chore in chores {
            self.0.remove(chore);
        }
    }

    pub(super) fn has_save(&self) -> bool {
        self.0.contains(&Chore::Save) || self.0.contains(&Chore::SyncedSave)
    }

    fn needed(&self) -> impl Iterator<Item = Chore> {
        let is_needed = |chore: &Chore| chore.part_of().is_none_or(|it| !self.0.contains(&it));
        self.0.iter().copied().filter(is_needed)
    }

    /// A manual failover waits for the replication stream, so another round would not advance it.
    fn can_wait(&self) -> bool {
        self.0.iter().all(|chore| *chore == Chore::CatchUp)
    }
}

impl Cluster {
    /// Whether [`Cluster::before_sleep`] has something to do.
    pub(crate) const fn has_work(&self) -> bool {
        !self.agenda.0.is_empty()
    }

    /// Does the chores, and then those that they cause: Redis loops again at once if it has
    /// something to send.
    pub(crate) fn before_sleep(&mut self, turn: Turn<'_>) {
        loop {
            for chore in std::mem::take(&mut self.agenda).needed() {
                self.do_chore(chore, turn);
            }
            if self.agenda.can_wait() {
                return;
            }
        }
    }

    fn do_chore(&mut self, chore: Chore, turn: Turn<'_>) {
        match chore {
            Chore::CatchUp if !self.is_replica() => {}
            Chore::CatchUp => {
                self.go_on_with_manual(turn);
                self.go_on_with_election(turn);
            }
            Chore::Elect => self.go_on_with_election(turn),
            Chore::Review => self.update_state(turn),
            Chore::Save => self.save(false),
            Chore::SyncedSave => self.save(true),
        }
    }
}
