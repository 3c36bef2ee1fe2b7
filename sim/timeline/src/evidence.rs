//! What runs have put to the test. Without it, a result without violations says nothing.

use std::time::Duration;

use fencepost_core::shop::SecondLock;
use fencepost_faults::{Action, Fault};
use serde::{Deserialize, Serialize};

use crate::judge::{Books, Level, ViolationKind};
use crate::scenario::{Outcome, Recipe, Scenario};
use crate::words::count;
use crate::world::SimTime;

/// The reason why a hunt without findings says little about the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Untested {
    /// The scenario has no faults.
    NoFaultTried,
    /// The scenario has faults, but none of them had an effect in any run.
    NoFaultFired,
    /// No run sold anything, so no run could have lost data.
    NothingSold,
    /// No run had an effect from each of the scenario's own faults.
    FaultNeverFired,
    /// The lease is at least as long as the time that the buyers have, so no pause or cut outlasts it.
    NoLeaseCouldEnd,
    /// Too few buyers start within the run to break the lock.
    NoRival,
    /// Each run ends before a delayed write arrives, or before the judge can call a wait a deadlock.
    TooShort,
    /// An older fencepost wrote the report. It did not count whether the runs sold anything.
    SalesNotCounted,
    /// In each run, clients wait in vain for the lock from a fault until the end.
    Blocked,
    /// Redis has the stock, and the run ends before a sale could show that it has lost a write.
    NoLaterSale,
    /// The scenario's own faults hit servers to which no buyer talks.
    UnusedServers,
}

impl Untested {
    /// Returns what the user can do about it.
    pub const fn advice(self) -> &'static str {
        match self {
            Self::NoFaultTried => "To try faults, add these lines to the scenario file:",
            Self::NoFaultFired => {
                "Without `kinds`, [random_faults] draws all kinds that can do something in this scenario."
            }
            Self::NothingSold => "`fencepost run` shows why the buyers place no order.",
            Self::FaultNeverFired => "`fencepost run` shows which fault it is.",
            Self::NoLeaseCouldEnd => "Set `duration` to several leases.",
            Self::NoRival => "Raise `shop.buyers`, or lower `shop.rivals_after`.",
            Self::TooShort | Self::NoLaterSale => "Raise `duration`.",
            Self::UnusedServers => "Choose a lock on these servers, or set `lock.stock_in`.",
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
            Self::NoLeaseCouldEnd => "no lease could end within the time of a run",
            Self::NoRival => "no rival asked for the lock",
            Self::TooShort => "the time ended before a late write or a deadlock could show",
            Self::SalesNotCounted => "the report does not say whether anything was sold",
            Self::Blocked => "the clients waited in vain for the lock from a fault until the end",
            Self::NoLaterSale => "the run ends before a sale could show a lost write",
            Self::UnusedServers => "no buyer uses the servers that the faults hit",
        }
    }
}

/// Sums over the runs of one scenario, and what holds for all of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The number of runs in which the clients did their work.
    pub seeds_with_sales: u64,
    /// The number of runs in which each of the scenario's own faults had an effect.
    pub seeds_with_all_faults: u64,
    /// The number of runs that lasted until a deadlock, or the write after a pause, could show.
    pub seeds_long_enough: u64,
    /// Whether too few buyers start within the run to break the lock.
    pub lacks_rival: bool,
    /// The number of requests that the store refused because of their token.
    pub fenced_off: u64,
    /// Whether the lease is at least as long as the time that the buyers have.
    pub lease_outlasts_run: bool,
    /// Whether the scenario's own faults have blocked a run until its end. That run was not long enough.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_blocked: bool,
    /// Whether one of the scenario's own faults hits a server to which no buyer talks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hits_unused_server: bool,
    /// The number of runs in which Redis deducted a piece that has no order, or lost the stock.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub seeds_with_missing: u64,
    /// The most such pieces in one run.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub most_missing: u64,
    /// Whether a run has ended while Redis offered a sold piece again. Other runs cannot make up for that.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub offers_sold_piece: bool,
}

const fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl Evidence {
    /// Returns the evidence of no run.
    pub fn before(scenario: &Scenario) -> Self {
        let open: Duration = scenario.current_duration().saturating_sub(scenario.opens_after());
        let lease_outlasts_run = scenario.granted_lease().is_some_and(|lease| lease >= open);
        let is_alone = u32::from(scenario.shop.buyers) <= scenario.lock.permits()
            || scenario.shop.lock_use.rivals_after >= open;
        // The user's own code may start several holders in one buyer.
        let lacks_rival = is_alone && !matches!(scenario.lock, Recipe::Own(_));
        let hits_unused_server = scenario.hits_unused_server();
        Self { lease_outlasts_run, lacks_rival, hits_unused_server, ..Self::default() }
    }

    pub fn of(scenario: &Scenario, outcome: &Outcome) -> Self {
        let (books, holders) = (&outcome.verdict.books, outcome.verdict.max_holders);
        // The user's own code may keep its data outside of the shop.
        let works_elsewhere =
            matches!(scenario.lock, Recipe::Own(_)) && holders > 0 && books.fenced_off == 0;
        // The plan begins with the scenario's own faults. Random faults are allowed to have no effect.
        let mut declared = outcome.run.faults.iter().take(scenario.faults.len());
        let awaits_write = outcome.verdict.why_untested(ViolationKind::Oversell).is_some();
        let hides_write = awaits_write
            || declared.clone().any(|it| {
                let began = it.began_at.map(|at| at.saturating_since(SimTime::default()));
                began.is_some_and(|began| {
                    delays_beyond(&it.fault, scenario.current_duration().saturating_sub(began))
                })
            });
        // The judge needs a long time without faults to call a wait a deadlock.
        let hides_deadlock = scenario.shop.lock_use.second_lock == SecondLock::OppositeOrder
            && outcome.verdict.why_unjudged(ViolationKind::Deadlock).is_some();
        let is_blocked = !scenario.faults.is_empty()
            && outcome.verdict.violations.is_empty()
            && outcome.ends_blocked();
        Self {
            is_blocked,
            seeds_long_enough: u64::from(!hides_write && !hides_deadlock && !is_blocked),
            seeds_with_sales: u64::from(books.sold > 0 || works_elsewhere),
            seeds_with_all_faults: u64::from(declared.all(|fault| fault.fired)),
            fenced_off: books.fenced_off,
            seeds_with_missing: u64::from(lacks_pieces(books)),
            most_missing: if lacks_pieces(books) { books.missing() } else { 0 },
            offers_sold_piece: books.awaits_sale() && books.surplus() > 0,
            ..Self::before(scenario)
        }
    }

    #[must_use]
    pub const fn plus(self, more: Self) -> Self {
        Self {
            seeds_with_sales: self.seeds_with_sales.saturating_add(more.seeds_with_sales),
            seeds_with_all_faults: self
                .seeds_with_all_faults
                .saturating_add(more.seeds_with_all_faults),
            seeds_long_enough: self.seeds_long_enough.saturating_add(more.seeds_long_enough),
            lacks_rival: self.lacks_rival || more.lacks_rival,
            hits_unused_server: self.hits_unused_server || more.hits_unused_server,
            seeds_with_missing: self.seeds_with_missing.saturating_add(more.seeds_with_missing),
            most_missing: if self.most_missing > more.most_missing {
                self.most_missing
            } else {
                more.most_missing
            },
            offers_sold_piece: self.offers_sold_piece || more.offers_sold_piece,
            is_blocked: self.is_blocked || more.is_blocked,
            fenced_off: self.fenced_off.saturating_add(more.fenced_off),
            lease_outlasts_run: self.lease_outlasts_run || more.lease_outlasts_run,
        }
    }

    /// Returns why the runs could not have shown a failure. `idle` is the reason, if no fault had an
    /// effect.
    pub fn untested(self, idle: Option<Untested>) -> Option<Untested> {
        let when = |is_so: bool, reason| is_so.then_some(reason);
        when(self.seeds_with_sales == 0, Untested::NothingSold)
            .or(when(self.hits_unused_server, Untested::UnusedServers))
            .or(when(self.offers_sold_piece, Untested::NoLaterSale))
            .or(idle)
            .or(when(self.seeds_with_all_faults == 0, Untested::FaultNeverFired))
            .or(when(self.lease_outlasts_run, Untested::NoLeaseCouldEnd))
            .or(when(self.lacks_rival, Untested::NoRival))
            .or(when(self.seeds_long_enough == 0 && self.is_blocked, Untested::Blocked))
            .or(when(self.seeds_long_enough == 0, Untested::TooShort))
    }
}

/// Whether a fault ends, and holds a client's write back for at least this time.
pub fn delays_beyond(fault: &Fault, time: Duration) -> bool {
    matches!(fault.action, Action::Pause { .. } | Action::HoldMessage { .. })
        && fault.length.is_some_and(|length| length >= time)
}

/// The words with which the verdict on a run without violations begins.
pub fn no_violation(outcome: &Outcome) -> String {
    let books = &outcome.verdict.books;
    let found = match books {
        books if books.awaits_sale() => "nothing was oversold so far",
        books if lacks_pieces(books) => "nothing was oversold",
        _ if outcome.ends_blocked() => "no data was lost",
        _ => "nothing was wrong",
    };
    missing_items(books).map_or_else(|| found.to_owned(), |it| format!("{found}, but {it}"))
}

/// Counts the items of a stock in Redis that are gone without an order.
pub fn missing_items(books: &Books) -> Option<String> {
    let items = count(books.missing(), "item is", "items are");
    lacks_pieces(books).then(|| format!("{items} neither left nor sold"))
}

impl Evidence {
    /// The same as [`missing_items`] for many runs.
    pub fn missing_items(self) -> Option<String> {
        let items = match self.most_missing {
            // An older report has only the seeds.
            0 => "some items are".to_owned(),
            1 => "1 item is".to_owned(),
            most if self.seeds_with_missing == 1 => format!("{most} items are"),
            most => format!("up to {most} items are"),
        };
        let seeds = count(self.seeds_with_missing, "seed", "seeds");
        (self.seeds_with_missing > 0).then(|| format!("in {seeds}, {items} neither left nor sold"))
    }
}

/// Whether pieces of a stock in Redis are gone without an order. That is a violation only if a test asks for `undersell`.
pub const fn lacks_pieces(books: &Books) -> bool {
    books.redis.is_some() && books.missing() > 0
}

/// The words with which the verdict on an overlap begins.
pub fn good_news(fenced_off: u64) -> String {
    match fenced_off {
        0 => "no data was lost".to_owned(),
        some => {
            format!(
                "no data was lost, and the store fenced off {}",
                count(some, "request", "requests")
            )
        }
    }
}

/// Returns the level of a run of a scenario.
pub fn level_of(scenario: &Scenario, outcome: &Outcome) -> Level {
    let untested = untested_by(scenario, outcome).map(|_| Level::NotJudged);
    untested.unwrap_or_else(|| Level::of(outcome.verdict.kinds()))
}

/// Returns why a run without violations could not have shown one. A scenario that sets an
/// expectation may be about a run without faults, or about one that is short or has one buyer.
pub fn untested_by(scenario: &Scenario, outcome: &Outcome) -> Option<Untested> {
    if !outcome.verdict.violations.is_empty() {
        return None;
    }
    if outcome.verdict.books.awaits_sale() {
        return Some(Untested::NoLaterSale);
    }
    // So is a scenario without faults whose first task is to prevent a violation.
    let is_task = scenario.tasks.first().is_some_and(|task| !task.avoids.is_empty());
    let is_expected = scenario.expect.is_some() || is_task && scenario.faults.is_empty();
    let idle = match outcome.run.faults.as_slice() {
        [] => (!is_expected).then_some(Untested::NoFaultTried),
        faults => faults.iter().all(|it| !it.fired).then_some(Untested::NoFaultFired),
    };
    let mut evidence = Evidence::of(scenario, outcome);
    if is_expected {
        (evidence.lease_outlasts_run, evidence.lacks_rival) = (false, false);
        evidence.seeds_long_enough = 1;
    }
    evidence.untested(idle).or_else(|| outcome.ends_blocked().then_some(Untested::Blocked))
}
