//! The kinds of violations. Each kind is one row with its name, letter, level and sentences.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Serialize, Serializer};

use super::{Invariant, Level};

/// The properties and sentences of a kind of violation.
#[derive(Clone, Copy, Debug)]
pub struct Row {
    name: &'static str,
    /// The letter in the tables of `compare`.
    pub letter: char,
    pub level: Level,
    /// A part of the title of a run's page.
    pub title: &'static str,
    /// A clause for a headline: "After buyer-1 crashes, …".
    pub clause: &'static str,
    /// The goal of a task that has to avoid the violation.
    pub goal: &'static str,
    /// The end of a sentence of `check` about a fault: "A pause of 10 s …".
    pub result: &'static str,
    /// The cause that `check` names. Without one, it describes the run.
    pub cause: Option<&'static str>,
    /// Whether it counts only after the bound of a stuck lock. Faults after its beginning are then among its causes.
    pub is_late: bool,
    /// Whether only scheduled jobs can show it.
    pub needs_jobs: bool,
}

/// The row of a user's invariant, whose name comes before each sentence. It also has the defaults of the other rows.
const OWN: Row = Row {
    name: "",
    letter: 'I',
    level: Level::LosesData,
    title: "broken",
    clause: "does not hold",
    goal: "holds",
    result: "loses data",
    cause: None,
    is_late: false,
    needs_jobs: false,
};

macro_rules! kinds {
    ($($(#[$doc:meta])+ $kind:ident($name:literal, $letter:literal, $level:ident) {
        title: $title:literal, clause: $clause:literal, goal: $goal:literal, result: $result:literal,
        $($optional:ident: $value:expr,)*
    })+) => {
        /// The kinds of violations.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[non_exhaustive]
        pub enum ViolationKind {
            $($(#[$doc])+ $kind,)+
            /// The run broke the user's [`Invariant`] of this name.
            Own(&'static str),
        }

        impl ViolationKind {
            /// All kinds of the judge.
            pub const BUILT_IN: &'static [Self] = &[$(Self::$kind),+];

            #[doc(hidden)]
            pub const fn row(self) -> Row {
                match self {
                    $(Self::$kind => Row {
                        name: $name, letter: $letter, level: Level::$level, title: $title, clause: $clause,
                        goal: $goal, result: $result, $($optional: $value,)* ..OWN
                    },)+
                    Self::Own(name) => Row { name, ..OWN },
                }
            }
        }
    };
}

// Reports list violations in this order.
kinds! {
    /// Two clients believed at the same moment that they held the same lock, at least one of them
    /// exclusively.
    TwoHolders("two-holders", 'T', Overlaps) {
        title: "two holders of one lock",
        clause: "two buyers hold the lock at once",
        goal: "One holder at a time",
        result: "gives two holders",
    }
    /// The books do not balance: initial ≠ remaining + sold. Usually more orders were recorded than
    /// there was stock.
    Oversell("oversell", 'O', LosesData) {
        title: "the books do not balance",
        clause: "the shop sells more than it has",
        goal: "Nothing is sold twice",
        result: "loses data",
        cause: Some("the stock and the orders do not add up"),
    }
    /// The store accepted a write from a client after the same lock had been granted again.
    StaleWrite("stale-write", 'S', Overlaps) {
        title: "the store accepted a write of an earlier holder",
        clause: "the store accepts a write of a buyer that has lost the lock",
        goal: "The store accepts no write of an earlier holder",
        result: "lets a client write without the lock",
        cause: Some("a write arrives after its client has lost the lock"),
    }
    /// A later grant had a token that was not greater than an earlier one.
    TokenRegression("token-regression", 'R', Overlaps) {
        title: "a token that did not grow",
        clause: "a new holder gets an old token",
        goal: "Each new holder gets a higher token",
        result: "makes fencing tokens go backwards",
        cause: Some("a later holder gets a token that is not higher"),
    }
    /// A release removed a lock that another client had been granted.
    ForeignRelease("foreign-release", 'F', Overlaps) {
        title: "another client's lock removed",
        clause: "a buyer removes another buyer's lock",
        goal: "Each buyer removes only its own lock",
        result: "lets a client release another one's lock",
        cause: Some("a client releases the lock of another one"),
    }
    /// All faults had ended and the last holder was gone, but no client got the lock within the
    /// bound.
    StuckLock("stuck-lock", 'K', GetsStuck) {
        title: "a lock that no client can take any more",
        clause: "no buyer can take the lock any more",
        goal: "The lock does not stay stuck",
        result: "leaves a lock that no client can get",
        is_late: true,
    }
    /// A client waited for a lock for longer than the bound that the scenario sets
    /// (`Scenario::max_wait`).
    LongWait("long-wait", 'L', GetsStuck) {
        title: "a client that waited too long",
        clause: "a buyer waits too long",
        goal: "No buyer waits too long",
        result: "makes a client wait for too long",
    }
    /// Clients waited for each other's locks for longer than the bound of a stuck lock.
    Deadlock("deadlock", 'D', GetsStuck) {
        title: "clients that waited for each other's locks",
        clause: "buyers wait for each other's locks for ever",
        goal: "No buyers wait for each other for ever",
        result: "leaves a lock that no client can get",
        cause: Some("the clients wait for each other"),
        is_late: true,
    }
    /// A client read the stock and the number of orders, and saw only one half of an order.
    TornRead("torn-read", 'N', LosesData) {
        title: "a client that saw half an order",
        clause: "a buyer sees only one half of an order",
        goal: "No buyer sees half an order",
        result: "shows readers half an order",
    }
    /// Two runs of a scheduled job belonged to one tick
    /// (`LockUse::job`).
    JobRanTwice("job-ran-twice", 'J', LosesData) {
        title: "a job that ran twice",
        clause: "a job runs twice at one tick",
        goal: "No job runs twice",
        result: "makes the job run twice",
        cause: Some("the lock is free again when another node starts the same tick"),
        needs_jobs: true,
    }
    /// No client ran a scheduled job at a tick, although a client tried and no fault was active.
    JobMissed("job-missed", 'M', GetsStuck) {
        title: "a job that no node ran",
        clause: "no node runs the job at a tick",
        goal: "No job is missed",
        result: "makes all nodes skip the job",
        cause: Some("no node gets the lock at a tick"),
        needs_jobs: true,
    }
    /// More clients believed at the same moment that they held a permit of a semaphore than it has
    /// permits.
    TooManyHolders("too-many-holders", 'H', Overlaps) {
        title: "more holders than permits",
        clause: "more buyers work under the semaphore than it has permits",
        goal: "No more holders than permits",
        result: "gives more holders than permits",
    }
    /// A client lost its lock before it released the lock. The judge looks for this only if the scenario asks
    /// (`Scenario::judges_lost_lock`).
    LostLock("lost-lock", 'X', GetsStuck) {
        title: "a holder that lost its lock",
        clause: "a holder loses its lock",
        goal: "No holder loses its lock",
        result: "costs the holder its lock",
    }
    /// Clients got the lock, but each order failed until the end of the run, and for longer than the bound of a
    /// stuck lock. The store refused it, or its client found the lease over. Or Redis has stopped the sale: it has lost the
    /// key of the stock, or its memory is full.
    NoProgress("no-progress", 'P', GetsStuck) {
        title: "a shop that sells nothing",
        clause: "every order fails",
        goal: "The shop keeps selling",
        result: "makes every order fail",
        cause: Some("every order fails, so the shop sells nothing"),
        is_late: true,
    }
    /// A shop with a stock in Redis stays sold out, or is bound to, although items have no order. The judge looks for
    /// this only if the scenario asks (`Scenario::judges_undersell`).
    Undersell("undersell", 'U', GetsStuck) {
        title: "items that no customer can buy",
        clause: "the shop is sold out although items have no order",
        goal: "Each item is sold",
        result: "leaves items unsold",
        cause: Some("Redis no longer offers items that have no order"),
    }
}

impl ViolationKind {
    /// Returns the kind of the judge that has this name, or `None` if there is none.
    pub fn built_in(name: &str) -> Option<Self> {
        Self::BUILT_IN.iter().copied().find(|kind| kind.as_str() == name)
    }

    /// Returns the name that scenario files and reports use.
    pub const fn as_str(self) -> &'static str {
        self.row().name
    }

    /// Whether a run or a hunt has found exactly the expected kinds. No expectation accepts no violation.
    ///
    /// Older scenario files do not name `no-progress`, so an expectation may leave it out.
    #[doc(hidden)]
    pub fn are_expected(mut found: BTreeSet<Self>, expected: Option<&BTreeSet<Self>>) -> bool {
        let Some(expected) = expected else { return found.is_empty() };
        found.retain(|kind| *kind != Self::NoProgress || expected.contains(kind));
        found == *expected
    }

    /// Whether this kind fails a scenario that must never show those kinds. A fix may leave an overlap, as a fencing
    /// token does, but must not trade one failure for another.
    #[doc(hidden)]
    pub fn is_forbidden_by(self, never: &BTreeSet<Self>) -> bool {
        never.contains(&self) || self.row().level > Level::Overlaps
    }

    /// Returns a sentence of the row. An invariant's sentence begins with its name.
    #[doc(hidden)]
    pub fn sentence(self, pick: fn(Row) -> &'static str) -> String {
        let text = pick(self.row());
        if let Self::Own(name) = self { format!("`{name}` {text}") } else { text.to_owned() }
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
/// # use fencepost_scenario as fencepost;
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

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn each_kind_has_a_name_and_a_capital_letter_of_its_own() {
        let rows = || ViolationKind::BUILT_IN.iter().map(|kind| kind.row()).chain([OWN]);
        let names: BTreeSet<_> = rows().map(|row| row.name).collect();
        let letters: BTreeSet<_> = rows().map(|row| row.letter).collect();
        assert_eq!((names.len(), letters.len()), (rows().count(), rows().count()));
        assert!(letters.iter().all(char::is_ascii_uppercase));
        assert!(rows().all(|row| row.level > Level::NotJudged), "a violation never looks safe");
    }
}
