//! Tells a collision in a sentence, and in a few rows for each of the two copies.
//!
//! For example: "Copy 1 released its lock before its COMMIT, so copy 2 read an old value."
//! The rows then show the lock, the read and the write of each copy. `lost` chooses the mistake.

use std::collections::BTreeSet;

use fencepost_world::SimTime;

use super::locks::{Held, lock_of, locks, second_hold};
use super::lost::blame;
use super::mistake::{self, Cause, Mistake};
use super::rows::{
    Collision, Events, event, faults, ran_at, result, rows, short_read, short_write, side,
};
use super::updates::{Pair, Update, commits, done, value};
use crate::log::{Exchange, Log};
use crate::settings::Settings;

/// A story without a pair shows so many writes of each copy.
const MOST_WRITES: usize = 5;

impl Collision {
    pub fn of_pair(pair: Pair<'_>, settings: &Settings, log: &Log) -> Self {
        let held = locks(settings, log);
        let found = blame(pair, &held, log);
        let cause = found.as_ref().map(|it| it.cause);
        // The later read is the one that should have seen the other write.
        let mut sides = [pair.first, pair.second];
        sides.sort_by_key(|it| (!it.is_blind(), done(it.read)));
        let [earlier, later] = sides;
        let blamed = found.as_ref().map_or(later, |it| it.update);
        let other = if blamed.copy() == earlier.copy() { later } else { earlier };
        let [reader, writer] = match cause.map(|it| it.mistake) {
            Some(Mistake::ReadBeforeLock | Mistake::OldSnapshot) => [blamed, other],
            _ => [later, earlier],
        };
        let events = [writer, reader].map(|update| {
            let copy = update.copy();
            let is_reader = copy == reader.copy();
            let rival = if is_reader { writer } else { reader };
            // The lines of a copy may claim a lock that it has not got.
            let is_claimed = cause == Some(mistake::FAILED_ACQUIRE) && copy == blamed.copy();
            let lock = lock_of(&update, &rival, &held)
                .filter(|_| !is_claimed && cause != Some(mistake::AUTOCOMMIT));
            let snapshot = update.snapshot.filter(|_| done(update.read) > rival.committed());
            let mut all = events(Update { snapshot, ..update }, lock, is_reader, log);
            if let Some(again) = lock.and_then(|lock| second_hold(&update, lock, &held)) {
                all.push((again.from, format!("takes {} again", lock_name(again))));
            }
            let shown = found
                .iter()
                .flat_map(|it| &it.shown)
                .filter(|own| own.copy == copy && !std::ptr::eq(**own, update.read));
            all.extend(shown.map(|it| event(it)));
            if found.is_none() && lock.is_none() {
                all.extend(other_writes(update, pair.begins(), log).into_iter().map(event));
            }
            let from = all.iter().map(|(at, _)| *at).fold(pair.begins(), SimTime::min);
            all.extend(faults(copy, [from, pair.ends()], settings, log));
            all
        });

        Self {
            summary: summary(cause, blamed, other),
            read: Some(reader.read.request.text.clone()),
            write: writer.write.request.text.clone(),
            mistake: cause.map(|it| it.mistake),
            fix: cause.map(|it| it.fix),
            sides: vec![side(writer.read, log), side(reader.read, log)],
            // A read that has missed a commit of the same instant came before it.
            rows: rows(
                &events,
                Some(done(reader.read))
                    .filter(|it| *it == writer.committed() && reader.snapshot.is_none()),
            ),
        }
    }

    /// The data was right before `since`, and `log` is a run that has only finished the work which
    /// was under way then.
    pub fn of_commits(since: SimTime, log: &Log) -> Option<Self> {
        let mut all = commits(log);
        all.retain(|it| done(it.commit) >= since);
        let first_write = all.first()?.write;
        let last_commit = all.last()?.commit;
        let write = all.iter().find(|it| std::ptr::eq(it.commit, last_commit))?.write;
        let mut writers = vec![first_write, write];
        writers.dedup_by_key(|it| it.copy);
        let keys = log.lock_keys();
        let from = all.iter().map(|it| it.write.sent).min()?;
        let is_write = |exchange: &Exchange| {
            exchange.request.accesses.iter().any(|it| it.is_write && !keys.contains(&*it.place))
        };
        let is_commit =
            |exchange: &Exchange| all.iter().any(|it| std::ptr::eq(it.commit, exchange));
        let events = |copy: usize| {
            let later =
                log.traffic.exchanges.iter().filter(|it| it.copy == copy && it.sent >= from);
            let own = later.filter(|it| is_write(it) || is_commit(it));
            let row = |exchange: &Exchange| {
                let has_write = exchange.request.accesses.iter().any(|it| it.is_write);
                let mark = if has_write && !exchange.has_written() { " → no row" } else { "" };
                (done(exchange), exchange.request.text.clone() + mark)
            };
            own.map(row).take(MOST_WRITES).collect()
        };
        let copies = Vec::from_iter(writers.iter().map(|it| format!("copy {}", it.copy + 1)));
        Some(Self {
            summary: format!(
                "The data was right until {since}, \
                 and wrong once {} had ended the work of that moment.",
                copies.join(" and ")
            ),
            read: None,
            write: write.request.text.clone(),
            mistake: None,
            fix: None,
            sides: writers.iter().map(|it| side(it, log)).collect(),
            rows: rows(&Vec::from_iter(writers.iter().map(|it| events(it.copy))), None),
        })
    }
}

fn summary(cause: Option<Cause>, blamed: Update<'_>, rival: Update<'_>) -> String {
    let other = rival.copy() + 1;
    let copy = blamed.copy() + 1;
    let commit = if std::ptr::eq(blamed.commit, blamed.write) {
        "write"
    } else {
        &blamed.commit.request.statement.name
    };
    match cause.map(|it| it.mistake) {
        _ if cause == Some(mistake::SHORT_LEASE) => format!(
            "The lease of copy {copy} ended before its {commit}, \
             so copy {other} got the lock and read an old value."
        ),
        _ if cause == Some(mistake::AFTER_RELEASE) => {
            format!("Copy {copy} worked after it had released its lock, beside copy {other}.")
        }
        _ if cause == Some(mistake::NO_MAJORITY) => {
            format!("Copy {copy} worked without a majority of the servers, beside copy {other}.")
        }
        Some(Mistake::LockOutsideTransaction) => format!(
            "The lock of copy {copy} ended with its own statement, \
             since no transaction was open. So copy {other} read the same value."
        ),
        Some(Mistake::TwoStepLock) => format!(
            "Copy {other} and copy {copy} both saw that the lock was free, and then both took it."
        ),
        Some(Mistake::FailedAcquire) => format!(
            "Copy {copy} did not get the lock, and worked all the same while copy {other} did."
        ),
        Some(Mistake::ForeignRelease) => {
            format!("A refused job released the lock of copy {other}, so copy {copy} got it too.")
        }
        Some(Mistake::UncheckedToken) => format!(
            "Copy {copy} had lost its lock to copy {other}. Its {commit} still took effect, \
             since it does not compare the token."
        ),
        Some(Mistake::NoLock) if blamed.is_blind() => {
            format!("Copy {copy} wrote without a lock, so copy {other} overwrote that change.")
        }
        Some(Mistake::NoLock) | None if rival.is_blind() => format!(
            "Copy {other} wrote after the read of copy {copy}, which then overwrote that change."
        ),
        Some(Mistake::NoLock) => format!(
            "Copy {copy} took no lock that kept copy {other} away, \
             so both read the same value and wrote."
        ),
        Some(Mistake::DifferentLocks) => {
            format!("Copy {other} and copy {copy} took different locks for the same data.")
        }
        Some(Mistake::ReadBeforeLock) => format!(
            "Copy {copy} read before it had the lock, so it missed the write of copy {other}."
        ),
        Some(Mistake::ReleaseBeforeCommit) => format!(
            "Copy {copy} released its lock before its {commit}, so copy {other} read an old value."
        ),
        Some(Mistake::LockLost) => format!(
            "Copy {copy} had lost its lock to copy {other}, and its {commit} still took effect."
        ),
        Some(Mistake::OldSnapshot) => format!(
            "Copy {copy} read from a snapshot that was older than its lock, \
             so it missed the write of copy {other}."
        ),
        _ => {
            format!("Copy {other} and copy {copy} read the same value, and both wrote.")
        }
    }
}

/// Returns the rows of one update. `is_stale` marks its read as the one with the old value.
fn events(update: Update<'_>, lock: Option<&Held>, is_stale: bool, log: &Log) -> Events {
    let mut all = Events::new();
    all.extend(update.snapshot.map(|it| (it.sent, format!("{} (snapshot)", short_read(it, None)))));
    all.extend(lock.map(|it| (it.from, format!("takes {}", lock_name(it)))));
    let column = shown_column(update, log);
    let read = short_read(update.read, column);
    let mark = if is_stale { "   ← stale" } else { "" };
    if !update.is_blind() {
        all.push((ran_at(update.read), format!("{read} → {}{mark}", result(update.read, column))));
    }
    all.push((ran_at(update.write), short_write(update.write, update.access, column)));
    if !std::ptr::eq(update.commit, update.write) {
        // A late write and its commit can arrive together.
        all.push((
            update.committed().max(ran_at(update.write)),
            update.commit.request.text.clone(),
        ));
    }
    let release = lock.filter(|it| it.is_released && !it.is_of_rows);
    all.extend(release.map(|it| (it.until, format!("releases {}", lock_name(it)))));
    all
}

/// Returns the changed column that a story shows. It prefers one that `--verify` names, and then
/// one that was not NULL. `None` if the update changes no column that it has read.
fn shown_column<'l>(update: Update<'l>, log: &Log) -> Option<&'l str> {
    let changed = update
        .access
        .columns
        .iter()
        .map(|(name, _)| name.as_str())
        .filter(|name| differs(update, name));
    changed.min_by_key(|column| {
        let is_verified = log.host.verify_words.contains(*column);
        let was_null = value(update.read, column).is_some_and(|it| it == "NULL");
        (!is_verified, was_null)
    })
}

/// Returns the last write of each form that a copy has sent between `since` and its read.
/// One of them may be its way past the lock.
fn other_writes<'l>(update: Update<'l>, since: SimTime, log: &'l Log) -> Vec<&'l Exchange> {
    let before = log.traffic.exchanges.iter().filter(|it| {
        it.copy == update.copy()
            && it.request.may_write()
            && (since..update.read.sent).contains(&it.sent)
    });
    let mut shapes = BTreeSet::new();
    before.rev().filter(|it| shapes.insert(it.request.shape())).take(MOST_WRITES).collect()
}

fn lock_name(lock: &Held) -> String {
    let is_clear = lock.is_of_rows || lock.name.to_lowercase().contains("lock");
    if is_clear { lock.name.clone() } else { format!("the lock {}", lock.name) }
}

/// Whether the update changes a column that it has read. An ORM also writes those that stay.
fn differs(update: Update<'_>, column: &str) -> bool {
    let assigned = update.access.columns.iter().find(|(name, _)| name == column);
    let written = assigned.and_then(|(_, value)| value.as_ref());
    !update.access.is_insert && value(update.read, column).is_some_and(|read| written != Some(read))
}
