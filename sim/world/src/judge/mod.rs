//! The judge reads the history of a run and returns a [`Verdict`].
//!
//! Clients note what they believe, for example that they hold a lock. Stores and servers note what
//! they did. Each kind of violation has its own check, and all checks run in one pass through the
//! history.
//!
//! To check further laws, write an [`Invariant`].

mod books;
mod deadlock;
mod foreign_release;
mod halves;
mod holds;
mod invariant;
mod jobs;
mod kind;
mod level;
mod listen;
mod lost_lock;
mod no_progress;
mod oversell;
mod redis_stock;
mod stale_write;
mod stuck_lock;
pub mod testing;
mod token_regression;
mod too_many_holders;
mod torn_read;
mod two_holders;
mod unfinished;
mod verdict;
mod waits;
mod writers;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_core::note::{Name, Note};

pub use self::books::Books;
pub use self::books::RedisBooks;
use self::deadlock::Deadlock;
use self::holds::Beliefs;
pub use self::holds::{Hold, HoldEnd, holds};
pub use self::invariant::{Breach, Invariant, Moment, Watch};
use self::jobs::Jobs;
pub use self::kind::ViolationKind;
pub use self::level::Level;
use self::listen::{Listener, replay};
use self::no_progress::NoProgress;
use self::oversell::Oversell;
use self::redis_stock::Items;
pub use self::redis_stock::{Deduction, Loss, LostWrite, Stop};
use self::stale_write::StaleWrite;
use self::stuck_lock::StuckLock;
use self::too_many_holders::TooManyHolders;
use self::two_holders::TwoHolders;
pub use self::unfinished::{StaleOrder, stale_orders};
pub use self::verdict::EndlessFaults;
pub use self::verdict::{JudgeSettings, LockHome, Unjudged, Verdict, Violation};
use self::waits::Waiting;
pub use self::waits::whole_micros;
pub use self::waits::{LongestWait, Overtaken, Waits};
use crate::SimTime;
use crate::history::{History, Record, RecordId};
use crate::owners::Owners;

/// Judges a run by its history.
///
/// `Scenario::run` already does this. Call it yourself to judge a
/// history by other settings.
///
/// ```
/// # use fencepost_scenario as fencepost;
/// use std::time::Duration;
/// use fencepost::judge::{judge, Invariant, Moment};
/// use fencepost::scenario::Scenario;
///
/// let sale = Scenario::default();
/// let outcome = sale.run(1)?;
/// assert_eq!(judge(&outcome.run.history, &sale.judge_settings()), outcome.verdict);
///
/// let mut strict = sale.judge_settings();
/// strict.invariants.push(Invariant::new("all-is-quick", || {
///     |moment: &Moment<'_>| match moment.at().elapsed() {
///         late if late > Duration::from_millis(1) => Err("it is late".into()),
///         _ => Ok(()),
///     }
/// }));
/// assert_eq!(judge(&outcome.run.history, &strict).violations.len(), 1);
/// # Ok::<(), fencepost::scenario::Failure>(())
/// ```
pub fn judge(history: &History, settings: &JudgeSettings) -> Verdict {
    let mut checks = Checks::new(history, settings);
    replay(history, &mut checks);
    checks.verdict(settings)
}

/// The state of all checks during their pass through a history.
struct Checks<'h> {
    history: &'h History,
    owners: Owners<'h>,
    beliefs: Beliefs<'h>,
    two_holders: TwoHolders,
    too_many_holders: TooManyHolders,
    oversell: Oversell,
    items: Option<Items<'h>>,
    no_progress: NoProgress,
    stale_write: StaleWrite,
    stuck_lock: StuckLock<'h>,
    waiting: Waiting<'h>,
    deadlock: Deadlock<'h>,
    /// Where clients say that they have read the stock and the number of orders.
    reads: Vec<RecordId>,
    jobs: Jobs<'h>,
    violations: Vec<Violation>,
}

impl<'h> Listener<'h> for Checks<'h> {
    // Once for each note: the call alone would cost as much as most of them do.
    #[inline(always)]
    fn noted(&mut self, id: RecordId, record: &'h Record, note: &'h Note) {
        if let Some(items) = &mut self.items {
            self.violations.extend(items.enter(id, record, note));
        }
        match note {
            Note::Acquiring { lock, thread } => self.wait(record, lock, *thread),
            Note::GaveUp { lock, thread } => self.give_up(record, lock, *thread),
            Note::Acquired { lock, token, .. } => {
                self.beliefs.noted(id, record, note);
                self.begin(record, lock, *token);
            }
            Note::Sharing { .. } | Note::Permitted { .. } => self.beliefs.noted(id, record, note),
            Note::Releasing { .. } | Note::Abandoned { .. } | Note::LockLost { .. } => {
                self.beliefs.noted(id, record, note);
                self.end();
                self.go_on(record);
            }
            Note::StockServed { to, stock, .. } => self.oversell.read(*to, *stock),
            Note::WriteTaken { .. } | Note::StockWritten { .. } | Note::OrderRecorded { .. } => {
                self.write(id, record, note);
            }
            // A store that has never seen a token is set up wrongly. Such a run is not judged, and has a warning.
            Note::OrderRefused { mark: 1.., .. } | Note::LeaseOver { .. } => {
                self.no_progress.fail(id, record)
            }
            Note::BooksSeen { .. } => self.reads.push(id),
            Note::StockInitial { .. } | Note::Fenced { .. } => self.oversell.enter(id, note),
            Note::JobDue { .. }
            | Note::JobStarted { .. }
            | Note::JobSkipped { .. }
            | Note::JobEnded { .. } => self.jobs.noted(id, record, note),
            _ => self.server(id, record, note),
        }
    }

    fn died(&mut self, id: RecordId, record: &'h Record) {
        self.beliefs.died(id, record);
        self.end();
        self.violations.extend(self.stuck_lock.die(record));
        self.waiting.die(record);
        self.go_on(record);
        self.jobs.die(record);
        self.owners.die(record.node);
    }
}

impl<'h> Checks<'h> {
    fn new(history: &'h History, settings: &'h JudgeSettings) -> Self {
        Self {
            history,
            owners: Owners::new(history, settings.locks.quorum()),
            beliefs: Beliefs::new(history),
            two_holders: TwoHolders::default(),
            too_many_holders: TooManyHolders::default(),
            oversell: Oversell::default(),
            items: Items::new(history),
            no_progress: NoProgress::default(),
            stale_write: StaleWrite::default(),
            stuck_lock: StuckLock::new(history, settings),
            waiting: Waiting::new(history, settings),
            deadlock: Deadlock::new(settings.locks == LockHome::Memory),
            reads: Vec::new(),
            jobs: Jobs::new(history, settings),
            violations: Vec::new(),
        }
    }

    /// A client waits for a lock.
    fn wait(&mut self, record: &Record, name: &'h Name, thread: u32) {
        let lock = self.owners.locks.number(name);
        self.owners.take_part(record.node);
        self.waiting.begin(lock, name, record, thread);
        self.violations.extend(self.stuck_lock.wait(lock, name, record));
        self.deadlock.wait((record.node, thread), record.at, &self.beliefs, &self.waiting);
    }

    /// Something has ended that clients may have waited for.
    fn go_on(&mut self, record: &Record) {
        let Self { deadlock, beliefs, waiting, stuck_lock, .. } = self;
        self.violations.extend(deadlock.go_on(record.at, beliefs, waiting, stuck_lock));
    }

    /// A client waits no longer.
    fn give_up(&mut self, record: &Record, name: &Name, thread: u32) {
        let Some(lock) = self.owners.locks.find(name.as_bytes()) else { return };
        self.waiting.give_up(lock, record, thread);
        self.violations.extend(self.stuck_lock.give_up(lock, record));
        self.go_on(record);
    }

    /// A hold has begun.
    fn begin(&mut self, record: &Record, name: &'h Name, token: Option<u64>) {
        let lock = self.owners.locks.number(name);
        self.owners.take_part(record.node);
        let newest = self.beliefs.holds.last();
        debug_assert!(newest.is_some_and(|hold| hold.lock == *name), "each grant begins a hold");
        if let Some(hold) = newest {
            self.waiting.succeed(lock, record, hold.thread, hold.reentered);
        }
        if let Some(completed) = self.owners.take_completed(lock, record.node, token) {
            self.beliefs.go_back_to(completed);
        }
        self.stale_write.begin(&self.beliefs.holds, lock);
        self.violations.extend(self.two_holders.begin(self.history, &self.beliefs));
        self.violations.extend(self.too_many_holders.begin(self.history, &self.beliefs));
        self.violations.extend(self.stuck_lock.begin(lock, name, record));
        self.go_on(record);
    }

    /// Holds have ended, if any.
    fn end(&mut self) {
        for hold in self.beliefs.just_ended() {
            let Some(lock) = self.owners.locks.find(hold.lock.as_bytes()) else { continue };
            self.violations.extend(self.stuck_lock.end(lock, hold));
        }
    }

    /// A store has taken a write, or an order.
    fn write(&mut self, id: RecordId, record: &Record, note: &Note) {
        self.no_progress.write(note);
        let (history, holds) = (self.history, &self.beliefs.holds);
        match history.redis_stock() {
            _ if books::is_deduction(history, record, note) => {}
            Some(stock) if !stock.is_filter => self.oversell.enter(id, note),
            _ => self.violations.extend(self.oversell.write(history, id, record, note)),
        }
        self.violations.extend(self.stale_write.write(history, holds, id, record, note));
    }

    /// A server may have done something to a lock.
    #[inline]
    fn server(&mut self, id: RecordId, record: &Record, note: &'h Note) {
        self.owners.follow(id, record, note);
        if !self.owners.lost().is_empty() {
            let found = foreign_release::check(self.history, &self.owners, id, record);
            self.violations.extend(found);
        }
    }

    /// The run is over.
    fn verdict(self, settings: &JudgeSettings) -> Verdict {
        let mut violations = self.violations;
        if settings.judges_tokens {
            violations.extend(token_regression::check(self.history, &self.beliefs.holds));
        }
        if settings.judges_lost_lock {
            violations.extend(lost_lock::check(
                self.history,
                &self.beliefs.holds,
                settings.locks.quorum(),
            ));
        }
        // The store of a shop whose stock is only in Redis has half of every order.
        let has_halves = self.history.redis_stock().is_none_or(|it| it.is_filter);
        let left = if has_halves { self.oversell.left_behind(self.history) } else { Vec::new() };
        violations.extend(torn_read::check(self.history, &self.reads, &left));
        let (never_whole, books) = self.oversell.close(self.history, &left);
        violations.extend(never_whole);
        violations.extend(self.items.iter().flat_map(Items::taken_twice));
        let books = self.items.as_ref().map_or(books, |it| it.books(books));
        let mut unjudged = Vec::new();
        for found in self.items.iter().flat_map(|it| it.unsold(&books, settings.judges_undersell)) {
            match found {
                Ok(violation) => violations.push(violation),
                Err(open) => unjudged.push(open),
            }
        }
        if books.initial > 0 && violations.iter().all(|it| it.kind != ViolationKind::Oversell) {
            let reason = self.items.as_ref().and_then(Items::unjudged);
            let reason = reason.or_else(|| unfinished::unjudged(self.history));
            unjudged.extend(reason.map(|it| Unjudged::new(ViolationKind::Oversell, it)));
        }
        match self.no_progress.close(&books, &self.stuck_lock) {
            Ok(found) => violations.extend(found),
            Err(reason) => unjudged.push(Unjudged { kind: ViolationKind::NoProgress, reason }),
        }
        let idle = self.stuck_lock.longest_idle();
        violations.extend(self.deadlock.close(&self.stuck_lock));
        // One lock alone makes no deadlock.
        if let Some(reason) = self.stuck_lock.unjudged().filter(|_| self.owners.locks.count() > 1) {
            unjudged.push(Unjudged { kind: ViolationKind::Deadlock, reason });
        }
        match self.stuck_lock.close() {
            Ok(stuck) => violations.extend(stuck),
            Err(reason) => unjudged.push(Unjudged { kind: ViolationKind::StuckLock, reason }),
        }
        let (waits, too_long) = self.waiting.close();
        violations.extend(too_long);
        if let Some(reason) = waits::unjudged(self.history, settings) {
            unjudged.push(Unjudged { kind: ViolationKind::LongWait, reason });
        }
        let (missed, unshown) = self.jobs.close();
        violations.extend(missed);
        unjudged.extend(unshown);
        violations.extend(invariant::check(self.history, &settings.invariants));
        violations.order_by_key(|violation| (violation.record, violation.kind));
        let waits = Waits { idle, ..waits };
        let max_holders = self.two_holders.most.max(self.too_many_holders.most);
        debug_assert!(
            max_holders > 1 || violations.iter().all(|it| it.kind != ViolationKind::TwoHolders),
            "the verdict counts both of two holders"
        );
        Verdict { violations, unjudged, books, max_holders, waits }
    }
}

/// The first record of that time or later, or the last one if there is none.
fn record_at(history: &History, at: SimTime) -> RecordId {
    let records = history.records();
    let next = records.partition_point(|record| record.at < at);
    RecordId(next.min(records.len().saturating_sub(1)) as u32)
}

/// Nodes in their order, each once.
fn each_once(nodes: impl IntoIterator<Item = NodeId>) -> Vec<NodeId> {
    let mut distinct = Vec::new();
    for node in nodes {
        if !distinct.contains(&node) {
            distinct.push(node);
        }
    }
    distinct
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use fencepost_faults::FaultKind;

    use super::testing::{A, B, LOCK, REDIS, TestRun, verdict};
    use super::*;
    use crate::history::Event;

    #[test]
    fn the_verdict_lists_violations_as_they_happened_with_the_books_beside() {
        let mut run = TestRun::new();
        run.stock(1).wait(A).wait(B);
        let ask = run.send_command(A, REDIS, "SET");
        run.deliver(ask).key_set(REDIS, LOCK, "a");
        run.at_ms(1).acquire(A, Some(1)).served(A, 1).at_ms(2).key_expired(REDIS, LOCK);
        let ask = run.send_command(B, REDIS, "SET");
        run.deliver(ask).key_set(REDIS, LOCK, "b");
        run.at_ms(3).acquire(B, Some(1)).served(B, 1).at_ms(4).taken(B, 1, 1, 0);
        run.at_ms(5).taken(A, 2, 0, 0).at_ms(6).release(A);
        let release = run.send_command(A, REDIS, "DEL");
        run.at_ms(7).deliver(release).key_deleted(REDIS, LOCK);
        run.at_ms(8).release(B).wait(A).end_ms(60_000);
        let verdict = verdict(&run);
        let kinds: Vec<_> = verdict.violations.iter().map(|violation| violation.kind).collect();
        assert_eq!(
            kinds,
            [
                ViolationKind::TwoHolders,
                ViolationKind::TokenRegression,
                ViolationKind::Oversell,
                ViolationKind::StaleWrite,
                ViolationKind::ForeignRelease,
                ViolationKind::StuckLock,
            ]
        );
        assert_eq!(verdict.kinds(), BTreeSet::from_iter(kinds));
        assert_eq!(
            verdict.first(ViolationKind::Oversell).map(|first| first.at.as_millis()),
            Some(5)
        );
        assert_eq!((verdict.max_holders, verdict.books.sold), (2, 2));
    }

    #[test]
    fn judging_a_long_run_takes_time_in_proportion() {
        // A quadratic check would take minutes here.
        let mut run = TestRun::new();
        run.stock(400_000);
        for order in 0..200_000_u64 {
            let (first, second) = (400_000 - 2 * order, 399_999 - 2 * order);
            run.at(order * 10 + 1).wait(A).wait(B).acquire(A, Some(3 * order));
            run.taken(A, 2 * order, first, second).release(A).wait(A).give_up(A);
            run.acquire(B, Some(3 * order + 1)).acquire(B, Some(3 * order + 2));
            run.taken(B, 2 * order + 1, second, second - 1).release(B).release(B);
        }
        assert_eq!(verdict(&run).violations, []);
    }

    #[test]
    fn so_it_does_where_servers_restart_faults_come_and_go_and_locks_are_stuck() {
        let mut run = TestRun::new();
        let faults = run.faults(&[FaultKind::Crash; 1_000]);
        let mut now_ms = 0;
        for round in 0..100_000_u64 {
            let mark = format!("{round}");
            run.at_ms(now_ms).wait(A).wait(B);
            let ask = run.send_command(A, REDIS, "SET");
            run.deliver(ask).key_set(REDIS, LOCK, &mark).acquire(A, Some(round));
            if round % 100 == 0 {
                let fault = faults[(round / 100) as usize];
                run.event(REDIS, Event::FaultBegan(fault)).event(REDIS, Event::Crashed);
                run.event(REDIS, Event::FaultEnded(fault)).key_set(REDIS, LOCK, &mark);
            }
            let ask = run.send_command(A, REDIS, "DEL");
            run.deliver(ask).key_deleted(REDIS, LOCK).release(A);
            now_ms += if round % 1_000 == 0 { 30_001 } else { 1 };
            run.at_ms(now_ms).give_up(B);
        }
        let found = verdict(&run);
        assert_eq!(found.violations.len(), 100);
        assert_eq!(found.kinds(), BTreeSet::from([ViolationKind::StuckLock]));
    }
}
