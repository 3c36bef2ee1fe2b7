//! The cases that a product adds to those that `check` runs on every lock.

use std::time::Duration;

use fencepost_faults::{Action, Fault, FaultLimits, Stage};

use crate::Topology;

/// A fault without a size that only some products can have.
#[derive(Clone, Copy, Debug)]
pub struct OwnCase {
    /// The name that `--run` and `--assume` take.
    pub name: &'static str,
    /// The case as the subject of a sentence.
    pub in_words: &'static str,
    /// Returns what to run, or `None` if the case cannot happen to this lock.
    pub plan: fn(&Watched<'_>) -> Option<Plan>,
    /// Whether a random fault may amount to the case. It is left out if the user rules out the case.
    pub covers: fn(&Action, &Stage) -> bool,
}

/// A lock, and the times of its first holder in a run without faults.
pub struct Watched<'a> {
    pub backend: Topology<'a>,
    /// The number of servers that are not replicas.
    pub masters: usize,
    /// See [`System::replaces_after`](crate::System::replaces_after). `None` also if too few servers are left to do so.
    pub replaces_after: Option<Duration>,
    /// The nodes, with one more buyer than a run has without [`Variant::has_more_rivals`].
    pub stage: Stage,
    pub holder: &'a str,
    /// The server that grants the lock, or the leader of the servers.
    pub master: &'a str,
    /// The lease, if runs can last until it ends.
    pub lease: Option<Duration>,
    pub is_role: bool,
    /// Whether the lock's servers keep the stock too.
    pub has_stock: bool,
    /// When the holder asks for the lock.
    pub opens: Duration,
    /// When it has the lock.
    pub granted: Duration,
    /// When it still works, and a rival has begun to wait.
    pub rival_waits: Duration,
    /// When it sends its write.
    pub writes: Duration,
    /// The user's limits for the faults that have a size.
    pub limits: FaultLimits,
    /// Whether the user expects holders to be killed.
    pub holder_may_die: bool,
}

/// The runs of a case.
pub enum Plan {
    /// Faults meet the watched holder. Each run lasts until the next holder has written, or until the lock is stuck.
    Faults(Vec<Variant>),
    /// The clients work as usual, under other conditions.
    Conditions(Conditions),
    /// No run could show a failure, for this reason.
    NotJudged(&'static str),
}

/// One way in which a case happens.
#[derive(Clone, Debug, Default)]
pub struct Variant {
    pub faults: Vec<Fault>,
    /// When the case begins.
    pub at: Duration,
    /// When a server may grant the lock again.
    pub back: Duration,
    /// When the case is over.
    pub over: Duration,
    /// Whether the rivals come only when a server is back, so that their wait says nothing.
    pub is_late: bool,
    /// When the rivals begin to ask.
    pub rivals: Duration,
    /// Whether the clients keep coming back. Two masters and old sessions harm later holders too.
    pub is_busy: bool,
    /// Whether one more rival asks than the lock has permits.
    pub has_more_rivals: bool,
    /// The least and the most time for which a client waits before its next order, if not as long as usual.
    pub idle: Option<(Duration, Duration)>,
    /// The difference from the other variants of the case. It may be empty.
    pub detail: String,
}

impl Variant {
    /// Returns faults that begin at a time and last for `length`. The rivals come just after `rivals`.
    pub fn new(faults: Vec<Fault>, at: Duration, length: Duration, rivals: Duration) -> Self {
        let (over, rivals) = (at + length, rivals + Duration::from_millis(1));
        Self { faults, at, back: over + Duration::from_millis(5), over, rivals, ..Self::default() }
    }
}

/// What differs from ordinary operation for a whole run.
#[derive(Clone, Debug, Default)]
pub struct Conditions {
    /// Keys of a scenario file, as `--set` takes them.
    pub settings: &'static [&'static str],
    pub faults: Vec<Fault>,
    /// The clients start this much later, when the conditions have taken effect.
    pub later: Duration,
    pub longest_hold: Duration,
    /// One rival comes at the worst moments. Then all clients contend for this long, once for each item.
    pub contention: &'static [Duration],
    /// The conditions in a few words. They may be empty.
    pub detail: &'static str,
}
