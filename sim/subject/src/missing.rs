//! Counts the items that left a stock in Redis without an order, in the runs where that is no violation.

use fencepost_timeline::words::count;
use fencepost_world::judge::{Verdict, Violation, ViolationKind};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Missing {
    /// The most such items in one run.
    most: u64,
}

impl Missing {
    pub const NONE: Self = Self { most: 0 };

    pub fn add(&mut self, verdict: &Verdict) {
        let sets_level = |it: &Violation| {
            matches!(it.kind, ViolationKind::NoProgress | ViolationKind::Undersell)
        };
        if !verdict.violations.iter().any(sets_level) && verdict.books.remaining > 0 {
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
