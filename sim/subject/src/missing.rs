//! Counts the items that left a stock in Redis without an order, in the runs whose shop has gone on selling.

use fencepost_timeline::words::count;
use fencepost_world::judge::{Verdict, ViolationKind};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Missing {
    /// The most such items in one run.
    most: u64,
}

impl Missing {
    pub const NONE: Self = Self { most: 0 };

    pub fn add(&mut self, verdict: &Verdict) {
        if verdict.first(ViolationKind::NoProgress).is_none() && verdict.books.remaining > 0 {
            self.most = self.most.max(verdict.books.missing());
        }
    }

    pub fn in_words(self) -> Option<String> {
        (self.most > 0).then(|| {
            format!(
                "A fault can leave {} deducted in Redis without an order. That sets the level only with \
                 --set judge.undersell=true.",
                count(self.most, "item", "items")
            )
        })
    }
}
