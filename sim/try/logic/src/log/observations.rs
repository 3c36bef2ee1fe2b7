//! The facts about the copies that decide how much a verdict is worth. The numbers are those of copies.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_world::SimTime;

use super::lock::LockState;
use super::open_jobs::OpenJobs;
use super::statements::Statements;

#[derive(Clone, Debug, Default)]
pub struct Observations {
    pub contention: Contention,
    pub lines: Lines,
    pub shop: ShopUse,
    pub statements: Statements,
    pub open_jobs: OpenJobs,
    /// Each write of a copy to a file. A write counts once for each opening or transaction.
    pub file_writes: Vec<(usize, SimTime)>,
    /// The first copy that has acted during its pause.
    pub escaped: Option<usize>,
    /// The first copy that has started again, and how it had ended.
    pub restarted: Option<(usize, String)>,
    pub unsupported: Option<Unsupported>,
    /// The most CPU time that one hold has taken. In virtual time, it uses up no lease.
    pub computed: Duration,
}

/// A command, an option or a Lua library that a simulated server was asked for and lacks.
#[derive(Clone, Debug, Default)]
pub struct Unsupported {
    pub name: String,
    pub next_step: String,
    /// A release that has it.
    pub release: Option<&'static str>,
}

/// Who has wanted the lock, and who has had it.
#[derive(Clone, Debug, Default)]
pub struct Contention {
    /// When a copy first asked for a lock or used the shop.
    pub first_request: Option<SimTime>,
    pub first_grant: Option<SimTime>,
    pub last_grant: SimTime,
    pub last_release: SimTime,
    pub grants: u64,
    pub holders: BTreeSet<usize>,
    /// The copies that have had the lock or have waited for it.
    pub rivals: BTreeSet<usize>,
}

/// The lines `fencepost: …` that the copies have printed.
#[derive(Clone, Debug, Default)]
pub struct Lines {
    pub has_any: bool,
    /// The first copy that has said `released` without `acquired`.
    pub released_alone: Option<usize>,
    /// A description of each line that looks like the protocol, and is none.
    pub misspelt: Vec<String>,
}

#[derive(Clone, Debug, Default)]
pub struct ShopUse {
    pub is_used: bool,
    pub has_token_on_read: bool,
    pub has_read_without_token: bool,
    pub has_token_on_order: bool,
    pub has_order_without_token: bool,
    pub has_sold_twice: bool,
    /// The first copy that has sent an order outside of a hold, and when.
    pub wrote_outside: Option<(usize, SimTime)>,
}

/// A time in which a copy waits, and no copy begins any work.
pub struct Standstill {
    pub waiter: usize,
    pub since: SimTime,
}

impl Observations {
    /// Returns a copy that waits for another one's work, and since when no copy has begun any. A lock that has never been
    /// released may be a leader's.
    pub fn standstill(&self, lock: &LockState) -> Option<Standstill> {
        let has_turns = lock.is_held() && self.contention.last_release > SimTime::ZERO;
        let waiter = lock.copies.iter().position(|it| has_turns && it.waits_since.is_some());
        let waiter = waiter.or(self.statements.blocked().map(|it| it.copy))?;
        let has_grants = self.contention.first_grant.is_some();
        has_grants.then_some(Standstill { waiter, since: self.contention.last_grant })
    }
}
