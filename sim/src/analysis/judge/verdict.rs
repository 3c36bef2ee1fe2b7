//! The settings and the verdict of the judge.

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

use fencepost_models::machine::NodeId;
use serde::{Serialize, Serializer};

use super::{Books, Invariant, Waits};
use crate::world::SimTime;
use crate::world::history::RecordId;

/// The kinds of violations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum ViolationKind {
    /// Two clients believed at the same moment that they held the same lock, at least one of them
    /// exclusively.
    TwoHolders,
    /// The books do not balance: initial ≠ remaining + sold. Usually more orders were recorded than
    /// there was stock.
    Oversell,
    /// The store took a write from a client after the same lock had been granted again.
    StaleWrite,
    /// A later grant had a token that was not greater than an earlier one.
    TokenRegression,
    /// A release removed a lock that another client had been granted.
    ForeignRelease,
    /// All faults had ended and the last holder was gone, but no client got the lock within the
    /// bound.
    StuckLock,
    /// A client waited for a lock for longer than the bound that the scenario sets
    /// ([`Scenario::max_wait`](crate::scenario::Scenario::max_wait)).
    LongWait,
    /// Clients waited for each other's locks for longer than the bound of a stuck lock.
    Deadlock,
    /// A client read the stock and the number of orders, and saw only one half of an order.
    TornRead,
    /// Two runs of a scheduled job belonged to one tick
    /// ([`LockUse::job`](crate::models::shop::LockUse::job)).
    JobRanTwice,
    /// No client ran a scheduled job at a tick, although a client tried and no fault was active.
    JobMissed,
    /// More clients believed at the same moment that they held a permit of a semaphore than it has
    /// permits.
    TooManyHolders,
    /// The run broke the user's [`Invariant`] of this name.
    Own(&'static str),
}

impl ViolationKind {
    /// The six kinds of the first release. The array never grows, because its length is part of its type.
    #[deprecated(note = "lacks every newer kind: use `ViolationKind::BUILT_IN`")]
    pub const ALL: [Self; 6] = [
        Self::TwoHolders,
        Self::Oversell,
        Self::StaleWrite,
        Self::TokenRegression,
        Self::ForeignRelease,
        Self::StuckLock,
    ];

    /// All kinds of the judge.
    pub const BUILT_IN: &'static [Self] = &[
        Self::TwoHolders,
        Self::Oversell,
        Self::StaleWrite,
        Self::TokenRegression,
        Self::ForeignRelease,
        Self::StuckLock,
        Self::LongWait,
        Self::Deadlock,
        Self::TornRead,
        Self::JobRanTwice,
        Self::JobMissed,
        Self::TooManyHolders,
    ];

    /// Returns the kind of the judge that has this name, or `None` if there is none.
    pub fn built_in(name: &str) -> Option<Self> {
        Self::BUILT_IN.iter().copied().find(|kind| kind.as_str() == name)
    }

    /// Returns whether only scheduled jobs can show the violation.
    pub(crate) const fn is_about_jobs(self) -> bool {
        matches!(self, Self::JobRanTwice | Self::JobMissed)
    }

    /// Returns the name that scenario files and reports use.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::TwoHolders => "two-holders",
            Self::Oversell => "oversell",
            Self::StaleWrite => "stale-write",
            Self::TokenRegression => "token-regression",
            Self::ForeignRelease => "foreign-release",
            Self::StuckLock => "stuck-lock",
            Self::LongWait => "long-wait",
            Self::Deadlock => "deadlock",
            Self::TornRead => "torn-read",
            Self::JobRanTwice => "job-ran-twice",
            Self::JobMissed => "job-missed",
            Self::TooManyHolders => "too-many-holders",
            Self::Own(name) => name,
        }
    }
}

/// A breach of that invariant.
impl From<&Invariant> for ViolationKind {
    fn from(invariant: &Invariant) -> Self {
        invariant.kind()
    }
}

/// The kind of that name: one of the judge's, or a breach of an invariant.
///
/// ```
/// use fencepost::judge::ViolationKind;
///
/// assert_eq!(ViolationKind::from("two-holders"), ViolationKind::TwoHolders);
/// assert_eq!(ViolationKind::from("nothing-is-lost"), ViolationKind::Own("nothing-is-lost"));
/// ```
impl From<&'static str> for ViolationKind {
    fn from(name: &'static str) -> Self {
        Self::built_in(name).unwrap_or(Self::Own(name))
    }
}

impl fmt::Display for ViolationKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl Serialize for ViolationKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

/// A violation that the judge found.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Violation {
    pub kind: ViolationKind,
    /// The time at which the violation began.
    pub at: SimTime,
    /// The record that caused the violation.
    pub record: RecordId,
    /// The nodes that the violation concerns, the earlier one first.
    pub nodes: Vec<NodeId>,
    /// A description of the violation.
    pub detail: String,
}

/// A kind of violation that the run could not show, whatever went wrong.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Unjudged {
    pub kind: ViolationKind,
    /// A description of the reason.
    pub reason: String,
}

/// The judge's verdict on a run.
///
/// ```
/// use std::time::Duration;
/// use fencepost::judge::ViolationKind::{Oversell, StuckLock};
/// use fencepost::scenario::{Recipe, Scenario};
///
/// let race = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
/// let verdict = race.run(1)?.verdict;
/// let oversold = verdict.first(Oversell).expect("both buy the last piece");
/// assert!(verdict.kinds().contains(&Oversell) && oversold.detail.contains("buyer-"));
/// assert_eq!((verdict.books.sold, verdict.max_holders), (2, 0));
/// // A lease is for half a minute: in less than that nobody can be seen to wait for ever.
/// let short = Scenario::default().but(|s| s.duration = Duration::from_secs(5));
/// assert!(short.run(1)?.verdict.why_unjudged(StuckLock).is_some());
/// # Ok::<(), fencepost::scenario::Failure>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Verdict {
    /// All violations, in the order in which they happened.
    pub violations: Vec<Violation>,
    /// The kinds that the judge could not judge.
    pub unjudged: Vec<Unjudged>,
    pub books: Books,
    /// The highest number of clients that believed at the same moment that they held the same lock.
    pub max_holders: usize,
    /// How long clients waited for a lock.
    pub waits: Waits,
}

impl Verdict {
    /// Returns the kinds of the violations.
    pub fn kinds(&self) -> BTreeSet<ViolationKind> {
        self.violations.iter().map(|violation| violation.kind).collect()
    }

    /// Returns the reason why a kind could not be judged. `None` if it was judged.
    pub fn why_unjudged(&self, kind: ViolationKind) -> Option<&str> {
        self.unjudged.iter().find(|one| one.kind == kind).map(|one| one.reason.as_str())
    }

    /// Returns the first violation of a kind.
    pub fn first(&self, kind: ViolationKind) -> Option<&Violation> {
        self.violations.iter().find(|violation| violation.kind == kind)
    }
}

/// The settings of the judge.
/// [`Scenario::judge_settings`](crate::scenario::Scenario::judge_settings) returns those of a
/// scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct JudgeSettings {
    /// A lock counts as stuck if it stays free for longer than this while a client waits for it.
    /// If the bound is shorter than an unused key takes to expire and a waiting client takes to
    /// notice, correct locks count as stuck too.
    pub stuck_after: Duration,
    /// A wait for a lock that is longer than this is a violation. `None` accepts every wait.
    pub max_wait: Option<Duration>,
    /// The time from one tick to the next, if the clients are scheduled jobs.
    pub job_every: Option<Duration>,
    /// The place of the locks.
    pub locks: LockHome,
    /// The user's own laws.
    pub invariants: Vec<Invariant>,
    /// Whether a token that does not grow is a violation.
    pub(crate) judges_tokens: bool,
}

impl JudgeSettings {
    /// Creates settings without invariants and without a bound for waits.
    pub const fn new(stuck_after: Duration, locks: LockHome) -> Self {
        Self {
            stuck_after,
            max_wait: None,
            job_every: None,
            locks,
            invariants: Vec::new(),
            judges_tokens: true,
        }
    }
}

/// The place of the locks.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LockHome {
    /// On these servers. All clients use the same locks.
    Servers(Vec<NodeId>),
    /// On a majority of these servers, which know nothing of each other. A client does not own a
    /// lock that fewer servers have granted to it.
    Majority(Vec<NodeId>),
    /// In the memory of each process. Two processes have two locks, even if both use the same name
    /// for them. To the shop, both names mean one lock.
    Memory,
}

impl LockHome {
    /// Returns the number of servers that must have granted a lock to a client, so that the client
    /// owns it.
    pub const fn quorum(&self) -> usize {
        match self {
            Self::Majority(servers) => servers.len() / 2 + 1,
            Self::Servers(_) | Self::Memory => 1,
        }
    }
}
