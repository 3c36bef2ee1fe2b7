//! How many events the steps after the search of the lock may take.
//!
//! Each margin and each case has a budget. But a check searches again for each cure and for each set of cures, and a run
//! takes longer the longer the lease is. A step begins no further search once it has used up its events.

/// The events of each step, counted as the margins and cases count them. So they do not depend on the threads.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    pub cures: u64,
    pub fix: u64,
}

/// Defaults have to fit. Redisson on Sentinel is among the dearest, with 55 million events for its whole search.
/// It has seven cures, and a cure usually takes a tenth to a fifth of a whole search.
pub const USUAL: Budget = Budget { cures: 100_000_000, fix: 400_000_000 };

/// So many cures are searched side by side, whatever the number of threads is.
pub const CURES_AT_ONCE: usize = 3;

pub const SHORT_FIX: &str = "The fix has had only a short search, because the whole one does not fit the budget of events. Check the lock again with the fix.";
pub const NO_FIX: &str = "The search for a fix has used up its budget of events, and has not tried every change. A shorter lease or shorter work takes fewer events.";

pub fn untried(changes: &[&str]) -> String {
    format!(
        "The fixes have used up their budget of events, so these were not tried: {}.",
        changes.join("; ")
    )
}
