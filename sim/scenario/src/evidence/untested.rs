//! The reasons why runs without a failure are no pass.

use serde::{Deserialize, Serialize};

/// Why runs could not have shown a failure. A run with a later reason came closer to one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Untested {
    /// An older fencepost wrote the report. It did not count whether the runs sold anything.
    SalesNotCounted,
    NothingSold,
    /// The scenario's own faults hit servers to which no buyer talks.
    UnusedServers,
    NoFaultTried,
    NoFaultFired,
    /// One of the scenario's own faults, or a kind of random fault that a test names, had no effect.
    FaultNeverFired,
    /// The shop was sold out before a fault began.
    SoldOutEarly,
    /// The lease is at least as long as the time that the buyers have, so no pause or partition outlasts it.
    NoLeaseCouldEnd,
    /// Too few clients have asked for the lock to break it.
    NoRival,
    /// Clients wait in vain for the lock from a fault until the end.
    Blocked,
    /// The shop has sold nothing before the faults, or nothing after them.
    NotSelling,
    /// The run ends before a delayed write arrives, or before the judge can call a wait a deadlock.
    TooShort,
    /// The judge cannot look for the violation that an assertion names.
    CannotShow,
    /// Redis has the stock, and the run ends before a sale could show that it has lost a write.
    NoLaterSale,
    /// The eviction policy can evict the lock or the stock, but Redis evicted no key.
    MemoryNeverFull,
    /// The scenario has a setting without an effect, so the runs have not tested what it says.
    IneffectiveSetting,
}

impl Untested {
    /// Returns what the author of a scenario file can do about it.
    pub const fn advice(self) -> &'static str {
        match self {
            Self::NoFaultTried => "To try faults, add these lines to the scenario file:",
            Self::NoFaultFired => {
                "Without `kinds`, [random_faults] draws all kinds that can do something in this scenario."
            }
            Self::NothingSold | Self::NotSelling => {
                "`fencepost run` shows why the buyers place no order."
            }
            Self::FaultNeverFired => "`fencepost run` shows which fault it is.",
            Self::SoldOutEarly => "Raise `shop.stock`, or let the faults begin sooner.",
            Self::NoLeaseCouldEnd => "Set `duration` to several leases.",
            Self::NoRival => "Raise `shop.buyers`, or lower `shop.rivals_after`.",
            Self::TooShort | Self::NoLaterSale | Self::CannotShow => "Raise `duration`.",
            Self::UnusedServers => "Choose a lock on these servers, or set `lock.stock_in`.",
            Self::MemoryNeverFull => {
                "Fill the memory with [load] and a small `backend.maxmemory`, or set `backend.maxmemory_policy` to `noeviction`."
            }
            Self::IneffectiveSetting => "Change or remove each setting that a warning names.",
            Self::SalesNotCounted => "An older fencepost wrote it. Run the hunt again.",
            Self::Blocked => {
                "Give each fault an end and raise `duration`, or set `judge.max_wait`."
            }
        }
    }

    pub const fn in_words(self) -> &'static str {
        match self {
            Self::NoFaultTried => "no fault was tried",
            Self::NoFaultFired => "no fault had an effect",
            Self::NothingSold => "nothing was sold",
            Self::FaultNeverFired => "a fault of the scenario never fired",
            Self::SoldOutEarly => "the shop was sold out before a fault began",
            Self::NoLeaseCouldEnd => "no lease could end within the time of a run",
            Self::NoRival => "no rival asked for the lock",
            Self::TooShort => "the time ended before a late write or a deadlock could show",
            Self::SalesNotCounted => "the report does not say whether anything was sold",
            Self::Blocked => "the clients waited in vain for the lock from a fault until the end",
            Self::NotSelling => "the shop did not sell both before and after the faults",
            Self::CannotShow => "no run could have shown it",
            Self::NoLaterSale => "the run ends before a sale could show a lost write",
            Self::MemoryNeverFull => "Redis may evict keys, and its memory was never full",
            Self::IneffectiveSetting => "a setting has no effect or cannot work",
            Self::UnusedServers => "no buyer uses the servers that the faults hit",
        }
    }
}
