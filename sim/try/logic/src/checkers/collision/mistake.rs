//! The names of the mistakes, and for each form of one: its fix, the rows that show it, and what
//! rules it out.

use serde::Serialize;

use super::signs::Objection::{
    self, Answered, ConditionalTake, Freed, Lease, LockStayed, MixedJobs, NoLeaseEnded, OnlyToken,
    Outage, Renewed, TriedRelease, UnknownHolder, UnseenLock,
};
use super::signs::Sign::{
    self, Fault, Grant, Minority, MissingWrite, NoAnswer, Read, Refusal, RefusedWrite, Release,
    Renewal, Snapshot, Token, Write,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mistake {
    NoLock,
    DifferentLocks,
    ReadBeforeLock,
    ReleaseBeforeCommit,
    LockLost,
    OldSnapshot,
    NoTransaction,
    LockOutsideTransaction,
    TwoStepLock,
    FailedAcquire,
    ForeignRelease,
    UncheckedToken,
    UncheckedWrite,
    RepeatedWrite,
    NoExpiry,
    SkippedRelease,
    EndlessRenewal,
    NoTimeout,
    NeedsAllServers,
    RepeatedJob,
    LostWrite,
}

/// A mistake, and the fix that fits the program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cause {
    pub mistake: Mistake,
    pub fix: &'static str,
    /// The printed rows have to show these, in this order.
    pub needs: &'static [Sign],
    pub unless: &'static [Objection],
}

const fn cause(
    mistake: Mistake,
    fix: &'static str,
    needs: &'static [Sign],
    unless: &'static [Objection],
) -> Cause {
    Cause { mistake, fix, needs, unless }
}

pub const NO_LOCK: Cause = cause(
    Mistake::NoLock,
    "take one lock that all copies share, from the read until the commit",
    &[Read, Write, Write],
    &[UnseenLock, UnknownHolder],
);
pub const AFTER_RELEASE: Cause = cause(
    Mistake::NoLock,
    "keep the lock from the read until the commit, also in a retry",
    &[Grant, Release, Write],
    &[MixedJobs],
);
pub const DIFFERENT_LOCKS: Cause = cause(
    Mistake::DifferentLocks,
    "name the lock after the data, so that all copies take the same one",
    &[Grant, Grant, Write],
    &[UnknownHolder],
);
pub const ROW_WITHOUT_LOCK: Cause = cause(
    Mistake::DifferentLocks,
    "name the lock after the data, and lock each row or key that the job changes, in a fixed order",
    &[Grant, Grant, Write],
    &[UnknownHolder, MixedJobs],
);
pub const READ_BEFORE_LOCK: Cause = cause(
    Mistake::ReadBeforeLock,
    "take the lock, then read",
    &[Read, Grant, Write],
    &[UnknownHolder],
);
pub const EARLY_RELEASE: Cause = cause(
    Mistake::ReleaseBeforeCommit,
    "commit, then release",
    &[Grant, Release, Write],
    &[UnknownHolder],
);
pub const WRITE_UNDER_WAY: Cause = cause(
    Mistake::ReleaseBeforeCommit,
    "commit, then release. If a write gets no answer, leave the lock to its lease, \
     or let the store check a fencing token",
    &[Grant, Release, Write],
    &[UnknownHolder],
);
pub const RELEASE_AT_SIGTERM: Cause = cause(
    Mistake::ReleaseBeforeCommit,
    "after SIGTERM, let the job finish, and release then",
    &[Fault, Release, Write],
    &[UnknownHolder],
);
pub const LOCK_LOST: Cause = cause(
    Mistake::LockLost,
    "let the store check a fencing token in the read and in the write",
    &[Grant, Grant, Write],
    &[UnknownHolder, LockStayed],
);
pub const REPEATED_TOKEN: Cause = Cause {
    fix: "let the store issue the fencing token, since the lock's servers can give one out twice",
    ..LOCK_LOST
};
pub const FAILED_RENEWAL: Cause = cause(
    Mistake::LockLost,
    "stop the work if a renewal fails, and acquire the lock again before the next write",
    &[Grant, Refusal, Write],
    &[MixedJobs],
);
pub const SHORT_LEASE: Cause = cause(
    Mistake::LockLost,
    "make the lease longer than the work and its delays, or renew it while the job runs",
    &[Grant, Grant, Write],
    &[UnknownHolder, NoLeaseEnded, Renewed],
);
pub const OLD_SNAPSHOT: Cause = cause(
    Mistake::OldSnapshot,
    "take the lock before BEGIN, or use READ COMMITTED",
    &[Snapshot, Grant, Read],
    &[UnknownHolder],
);
pub const AUTOCOMMIT: Cause = cause(
    Mistake::LockOutsideTransaction,
    "put the lock, the read and the write into one transaction",
    &[Grant, Write, Write],
    &[],
);
pub const LOOK_THEN_TAKE: Cause = cause(
    Mistake::TwoStepLock,
    "take the lock with one conditional write, such as `SET NX` or `UPDATE … WHERE`",
    &[Read, Grant, Write],
    &[UnknownHolder, ConditionalTake],
);
pub const LATE_EXPIRY: Cause = cause(
    Mistake::TwoStepLock,
    "set the expiry in the command that takes the lock, as `SET NX PX` does",
    &[Grant, Refusal],
    &[Lease, Freed, Outage],
);
pub const FAILED_ACQUIRE: Cause = cause(
    Mistake::FailedAcquire,
    "work only if acquire has succeeded. A refusal or an error ends the job",
    &[Refusal, Write],
    &[MixedJobs],
);
pub const FOREIGN_RELEASE: Cause = cause(
    Mistake::ForeignRelease,
    "release only a lock that this job has got, and compare its owner in the same request",
    &[Refusal, Release, Grant],
    &[MixedJobs],
);
pub const OLD_HOLDER_RELEASES: Cause = cause(
    Mistake::ForeignRelease,
    "delete the key or the znode of a lock only if it is still the one that this job has created",
    &[Grant, Release, Grant],
    &[MixedJobs],
);
pub const UNCHECKED_TOKEN: Cause = cause(
    Mistake::UncheckedToken,
    "compare the fencing token in the write itself, so that the store refuses an old one",
    &[Token, Write],
    &[UnknownHolder, LockStayed],
);
pub const UNCHECKED_WRITE: Cause = cause(
    Mistake::UncheckedWrite,
    "look at the number of changed rows, and roll back if it is 0",
    &[RefusedWrite, Write],
    &[MixedJobs],
);
pub const REPEATED_WRITE: Cause = cause(
    Mistake::RepeatedWrite,
    "do not send a write again whose result is unknown, or give each order a unique key",
    &[Write, Write],
    &[MixedJobs, Answered],
);
pub const NO_TRANSACTION: Cause = cause(
    Mistake::NoTransaction,
    "put all writes of an order into one transaction, and commit it only after the last one",
    &[Write, MissingWrite],
    &[MixedJobs, OnlyToken],
);
pub const TWO_SERVERS: Cause = cause(
    Mistake::NoTransaction,
    "keep a job until all its writes are done, and make each write safe to repeat",
    &[Write, MissingWrite],
    &[MixedJobs, OnlyToken],
);
pub const NO_EXPIRY: Cause = cause(
    Mistake::NoExpiry,
    "give the lock an expiry of at most 10 minutes",
    &[Grant, Refusal],
    &[Lease, Freed, Outage],
);
pub const SILENT_SESSION: Cause = cause(
    Mistake::NoExpiry,
    "let the server end a silent session, with a time-out or with keepalives",
    &[Grant, Fault],
    &[Freed, Outage],
);
pub const SKIPPED_RELEASE: Cause = cause(
    Mistake::SkippedRelease,
    "release the lock on every path, as in `finally`",
    &[Grant, Refusal],
    &[TriedRelease, Outage],
);
pub const EXIT_WITH_LOCK: Cause = cause(
    Mistake::SkippedRelease,
    "after SIGTERM, end the job and release the lock before the exit. \
     Only the first process of a copy gets the signal",
    &[Fault, Refusal],
    &[Freed],
);
pub const KILLED_WITH_LOCK: Cause = cause(
    Mistake::SkippedRelease,
    "end the job within 30 s after SIGTERM, or use a short lease and renew it",
    &[Fault, Fault],
    &[Freed],
);
pub const ENDLESS_RENEWAL: Cause = cause(
    Mistake::EndlessRenewal,
    "stop the renewals on every path and before the release, so that they also end if it fails",
    &[Grant, Renewal],
    &[Freed],
);
pub const RENEWED_BY_RIVALS: Cause = cause(
    Mistake::EndlessRenewal,
    "set the expiry only if the lock is granted, as `SET NX PX` does",
    &[Grant, Renewal],
    &[Freed],
);
pub const NO_TIMEOUT: Cause = cause(
    Mistake::NoTimeout,
    "give each call under the lock a time-out in the client",
    &[Grant, NoAnswer],
    &[Outage],
);
pub const OPEN_TRANSACTION: Cause = cause(
    Mistake::SkippedRelease,
    "commit or roll back on every path, as in `finally`",
    &[Grant, Refusal],
    &[Freed, Outage],
);
pub const NEEDS_ALL_SERVERS: Cause = cause(
    Mistake::NeedsAllServers,
    "ask all servers with a short time-out, count an error as one missing vote, \
     and work with a majority",
    &[Fault],
    &[Outage],
);
pub const NO_MAJORITY: Cause = cause(
    Mistake::FailedAcquire,
    "work only if a majority of the servers has granted the lock",
    &[Minority, Write],
    &[MixedJobs],
);
pub const REPEATED_JOB: Cause = cause(
    Mistake::RepeatedJob,
    "record each period together with its work, and skip a period that is recorded",
    &[Grant, Grant],
    &[MixedJobs],
);
pub const LOST_WRITE: Cause = cause(
    Mistake::LostWrite,
    "let your database decide, with one conditional `UPDATE`, and insert the order only if that has changed a row",
    &[],
    &[],
);
