//! The lock of one item, in a program whose other work goes on without it.
//!
//! Such a lock is a key, a part of a key, a row or a column that one request takes and another one gives back. A crash between the two
//! can leave it behind. The orders for the other items would hide that, so an attempt follows this item alone.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_search::Phase;
use serde::{Deserialize, Serialize};

use crate::format;
use crate::step::{Request, Step};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Item {
    pub name: String,
    /// The value that gives the lock back, if one statement writes both values.
    pub free: Option<String>,
    /// The item that a holder writes next, if no request gives the lock back under its name.
    pub work: Option<String>,
    /// Whether a holder sends other requests before it gives the lock back. Some clients also give back a refused lock.
    pub has_work: bool,
    /// The lease that a later request sets, if the first one sets none.
    #[serde(with = "format::optional_time")]
    pub later_lease: Option<Duration>,
    /// Whether that is the lease of a key that has other items too.
    pub shares_lease: bool,
    /// The number of its holds in the run without faults.
    pub holds: usize,
    /// The mean time between two of them.
    #[serde(with = "format::time")]
    pub every: Duration,
}

/// What a request does with the lock of an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Use {
    /// It reads the value that may refuse the copy.
    Looks,
    Takes,
    /// It follows the take at once, perhaps also a refused one.
    Follows,
    /// Only a holder sends it.
    Holds,
}

impl Item {
    /// Returns the first request that writes the item. A fix may change it, so it is no part of a plan.
    pub fn take<'s>(&self, steps: &'s [Step]) -> Option<&'s Request> {
        Some(&steps.iter().find(|it| it.writes_item(&self.name))?.kind.request)
    }

    pub fn use_of(&self, step: &Step, take: &Request) -> Option<Use> {
        if self.work.as_ref().is_some_and(|it| step.writes_item(it)) {
            return Some(Use::Holds);
        }
        let own = step.items.iter().filter(|it| it.name == self.name);
        let mention = own.max_by_key(|it| it.is_write)?;
        Some(match &self.free {
            _ if !mention.is_write => Use::Looks,
            None if step.kind.request == *take => Use::Takes,
            None if self.has_work && step.follows(&self.name) => Use::Follows,
            None => Use::Holds,
            free if mention.value == *free => Use::Holds,
            Some(_) => Use::Takes,
        })
    }

    /// Returns how many holds the run without faults has after that of the last step.
    pub fn holds_left(&self, steps: &[Step]) -> usize {
        let holder = steps.last().map(|it| it.copy);
        let done = self.take(steps).map_or(0, |take| self.holds_in(steps, take, holder));
        self.holds.saturating_sub(done)
    }

    /// Counts the takes after which their copy has shown that it is a holder. The last take of `holder` counts anyway.
    pub fn holds_in<'s>(
        &self,
        steps: impl IntoIterator<Item = &'s Step>,
        take: &Request,
        holder: Option<usize>,
    ) -> usize {
        let (mut asking, mut holds) = (BTreeSet::new(), 0);
        for step in steps.into_iter().filter(|it| it.kind.phase == Phase::Sent) {
            match self.use_of(step, take) {
                Some(Use::Takes) => _ = asking.insert(step.copy),
                Some(Use::Holds) => holds += usize::from(asking.remove(&step.copy)),
                _ => {}
            }
        }
        holds + usize::from(holder.is_some_and(|it| asking.contains(&it)))
    }
}
