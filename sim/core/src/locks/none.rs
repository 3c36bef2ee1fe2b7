//! The recipe `none`: no lock at all, which shows the race itself.

use super::{Grant, Lock};
use crate::note::{Name, ReleaseOutcome};

/// A recipe that grants every request at once.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoLock;

impl Lock for NoLock {
    fn name(&self) -> Option<Name> {
        None
    }

    async fn acquire(&mut self) -> Grant {
        Grant::default()
    }

    async fn release(&mut self, _grant: Grant) -> ReleaseOutcome {
        ReleaseOutcome::Removed
    }
}
