//! How the code of a buyer uses its lock.

use std::time::Duration;

use super::Reload;
use super::schedule::Schedule;
use crate::named::named;

/// How the code of a buyer uses its lock. The default is the way in which the documentation of a
/// lock shows it: wait for the lock, change the data, commit, release.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct LockUse {
    /// How long a buyer waits for the lock before it gives up. `None` waits for ever.
    pub try_for: Option<Duration>,
    /// What a buyer does that has given up.
    pub without_lock: WithoutLock,
    /// When the write of an order takes effect.
    pub commit: Commit,
    /// Whether an order needs a second lock.
    pub second_lock: SecondLock,
    /// How a buyer goes over from one lock of a read-write lock to the other. It has no effect on
    /// other locks.
    pub conversion: Conversion,
    /// When the buyer's code runs, if it is a scheduled job. `None` for a buyer that comes back by
    /// itself.
    pub job: Option<Schedule>,
    /// How long a buyer works between its read and its write: the shortest and the longest time. `None` is as long as
    /// between any two requests.
    pub hold: Option<(Duration, Duration)>,
    /// How much later than the first buyer the others start. Under a semaphore, one buyer for each permit is first.
    pub rivals_after: Duration,
    /// Where a holder gets its fencing token.
    pub token_from: TokenFrom,
    /// How many replicas have to acknowledge a deduction in Redis (`WAIT`). A lock whose settings have
    /// `wait_replicas` uses that number instead.
    pub wait_replicas: u32,
    /// When a buyer refills a stock in Redis from the store.
    pub reload: Reload,
}

/// Where a holder gets its fencing token.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum TokenFrom {
    /// The token comes with the grant. It repeats if the lock's servers forget their counter.
    #[default]
    Lock,
    /// The holder claims a token when it reads the stock, and the store accepts only writes with its newest
    /// token. This needs nothing from the lock. But a stale holder can claim too, and the store then refuses
    /// the rightful one. Each claim cancels the order before it, so a busy shop sells only under a lock whose
    /// lease outlasts the work.
    Store,
    /// A version column, as in optimistic locking. The holder reads the version with the stock. The store takes a
    /// write only if the version is unchanged, and then raises it. The first of two writers wins, even if it has
    /// lost the lock. That is a `stale-write`, and loses no data.
    Version,
}

/// What a buyer does after it has waited for the lock for too long.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WithoutLock {
    /// It drops this order and comes back for another one.
    #[default]
    Leaves,
    /// It places the order without the lock, like code that ignores the result of `tryLock`.
    GoesOn,
}

/// When the write of an order takes effect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Commit {
    /// While the buyer holds the lock.
    #[default]
    UnderLock,
    /// After the buyer has released the lock. This is so if the code that takes and releases the
    /// lock runs inside a transaction, for example in a method with Spring's `@Transactional`.
    AfterRelease,
}

/// Whether an order needs a second lock beside that of the stock, such as the lock of the customer's account,
/// and which of the two the buyers take first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SecondLock {
    /// One lock is enough.
    #[default]
    None,
    /// All buyers take the lock of the stock first.
    SameOrder,
    /// Every other buyer takes the second lock first, like two services that were written apart.
    OppositeOrder,
}

/// How a buyer goes over from one lock of a read-write lock to the other, for each of its orders.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Conversion {
    /// Not at all: it takes the write lock alone.
    #[default]
    None,
    /// It looks under the read lock whether an item is left, and takes the write lock before it
    /// releases the read lock.
    Upgrade,
    /// It places its order under the write lock, and takes the read lock before it releases the write
    /// lock. Then it reads the stock and the number of orders.
    Downgrade,
}

named!(WithoutLock: "leaves" => Leaves, "goes-on" => GoesOn);
named!(TokenFrom: "lock" => Lock, "store" => Store, "version" => Version);
named!(Commit: "under-lock" => UnderLock, "after-release" => AfterRelease);
named!(SecondLock: "none" => None, "same-order" => SameOrder, "opposite-order" => OppositeOrder);
named!(Conversion: "none" => None, "upgrade" => Upgrade, "downgrade" => Downgrade);
