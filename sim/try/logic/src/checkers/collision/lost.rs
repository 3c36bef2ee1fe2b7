//! Names the mistake of a lost update by where the reads and the writes lie in the holds and the
//! transactions.
//!
//! For example, `DEL lock` before `COMMIT` is an early release. A pair may fit no mistake.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::ptr;
use std::time::Duration;

use fencepost_faults::{Action, Fault, FaultKind};
use fencepost_protocols::{Access, Ttl};
use fencepost_search::table::{EVERYDAY, SERVER_DOWN, SIGTERM};
use fencepost_world::SimTime;

use super::locks::{Held, asked, lock_of, may_have_unseen_lock, second_hold};
use super::mistake::{self, Cause};
use super::rows::last_fault;
use super::updates::{Pair, Update, call_began, done};
use crate::log::{Exchange, Log};
use crate::plan::{Role, Roles};

/// A job asks for its next lock within this time, and no lease is shorter.
const SOON: Duration = Duration::from_millis(50);
/// The usual names of a fencing token.
const TOKENS: [&str; 5] = ["token", "fenc", "version", "epoch", "generation"];

/// A mistake, the update that has it, and the further requests that show it.
pub struct Blame<'l> {
    pub cause: Cause,
    pub update: Update<'l>,
    pub shown: Vec<&'l Exchange>,
}

/// `None` if the log fits no mistake for certain.
pub fn blame<'l>(pair: Pair<'l>, all: &[Held], log: &'l Log) -> Option<Blame<'l>> {
    let Pair { first, second } = pair;
    let case = Case { log, roles: log.roles() };
    if let Some(found) = [second, first]
        .into_iter()
        .find_map(|it| case.autocommit(it).or_else(|| case.failed_acquire(it, pair, all)))
    {
        return Some(found);
    }
    for (update, rival) in [(first, second), (second, first)] {
        if case.has_released_at_sigterm(update, rival, all) {
            return Some(plain(mistake::RELEASE_AT_SIGTERM, update));
        }
    }
    let sides = match (lock_of(&first, &second, all), lock_of(&second, &first, all)) {
        (None, None)
            if may_have_unseen_lock(&[case.job(first), case.job(second)].concat(), log) =>
        {
            return None;
        }
        (None, None) => return Some(plain(mistake::NO_LOCK, second)),
        (Some(one), Some(other)) if one.name == other.name => [(first, one), (second, other)],
        (Some(_), Some(_)) if case.changes_several_rows(second) => {
            return Some(plain(mistake::ROW_WITHOUT_LOCK, second));
        }
        (Some(one), Some(other)) => {
            let has_row_lock = one.is_of_rows || other.is_of_rows;
            return (!has_row_lock).then(|| plain(mistake::DIFFERENT_LOCKS, second));
        }
        // Only a copy's own lines, or its whole request, show that it has not even asked for the
        // lock.
        (one, _) => {
            let bare = if one.is_none() { first } else { second };
            let has_load = !log.traffic.calls.is_empty();
            let is_certain = log.observations.lines.has_any
                || has_load && !may_have_unseen_lock(&case.job(bare), log);
            return case
                .after_release(bare)
                .or_else(|| is_certain.then(|| plain(mistake::NO_LOCK, bare)));
        }
    };
    blame_under_same_lock(sides, all, &case)
}

/// Returns the mistake of two updates that have both had the same lock. `None` if none fits.
fn blame_under_same_lock<'l>(
    mut sides: [(Update<'l>, &Held); 2],
    all: &[Held],
    case: &Case<'l>,
) -> Option<Blame<'l>> {
    let log = case.log;
    if sides.iter().any(|(update, lock)| second_hold(update, lock, all).is_some()) {
        return None;
    }
    sides.sort_by_key(|(_, lock)| lock.from);
    let [(holder, held), (next, taken)] = sides;
    // A copy may print its line late.
    if done(next.read) < taken.from && log.lock.granted_reader.is_none() {
        return Some(plain(mistake::READ_BEFORE_LOCK, next));
    }
    if done(next.read) > holder.committed() {
        let has_old_snapshot = next.snapshot.is_some_and(|it| it.sent < taken.from);
        return has_old_snapshot.then(|| plain(mistake::OLD_SNAPSHOT, next));
    }
    let is_released_early =
        held.is_released && held.until <= holder.commit.sent && held.until <= taken.from;
    if is_released_early {
        return Some(plain(mistake::EARLY_RELEASE, holder));
    }
    if let Some(found) = [next, holder].into_iter().find_map(|it| case.without_majority(it)) {
        return Some(found);
    }
    let of_rival =
        case.foreign_release(next, held, taken).or_else(|| case.looks_first(holder, next, held));
    of_rival.or_else(|| Some(plain(case.loss_of_lock(holder, held, taken)?, holder)))
}

/// Returns a blame that needs no further requests to show it.
const fn plain(cause: Cause, update: Update<'_>) -> Blame<'_> {
    Blame { cause, update, shown: Vec::new() }
}

struct Case<'l> {
    log: &'l Log,
    roles: Roles,
}

impl<'l> Case<'l> {
    /// Returns the requests of an update's job until its commit.
    /// They may begin with those of jobs that were refused.
    fn job(&self, update: Update<'l>) -> Vec<&'l Exchange> {
        let began = call_began(update.read, self.log);
        let own = self
            .log
            .traffic
            .exchanges
            .iter()
            .rev()
            .skip_while(|it| !ptr::eq(*it, update.commit))
            .filter(|it| it.copy == update.copy());
        let is_of_last_job = |it: &Exchange| {
            it.sent < update.read.sent && it.request.statement == update.write.request.statement
        };
        let mut all = Vec::from_iter(
            own.take_while(|it| began.map_or(!is_of_last_job(it), |began| it.sent >= began)),
        );
        all.reverse();
        all
    }

    /// Finds a job whose lock has ended with its own statement, since no transaction was open.
    fn autocommit(&self, update: Update<'l>) -> Option<Blame<'l>> {
        let take =
            self.job(update).into_iter().rfind(|it| self.roles.of(&it.request) == Role::Take)?;
        let has_ended = take.ends_with_transaction()
            && take.is_granted()
            && take.reply.as_ref().is_some_and(|it| !it.is_in_transaction);
        has_ended.then(|| Blame { cause: mistake::AUTOCOMMIT, update, shown: vec![take] })
    }

    /// Finds a job that has released each of its locks before its read.
    /// A retry outside of the locks does that.
    fn after_release(&self, update: Update<'l>) -> Option<Blame<'l>> {
        let job = self.job(update);
        let last = |role| job.iter().copied().rfind(|it| self.roles.of(&it.request) == role);
        let (take, release) = last(Role::Take).zip(last(Role::Release))?;
        let is_over = take.is_granted() && (take.sent..update.read.sent).contains(&release.sent);
        is_over.then(|| Blame { cause: mistake::AFTER_RELEASE, update, shown: vec![take, release] })
    }

    /// Finds a job that has asked for a lock last without success.
    fn failed_acquire(
        &self,
        update: Update<'l>,
        pair: Pair<'l>,
        all: &[Held],
    ) -> Option<Blame<'l>> {
        let rival = if update.copy() == pair.first.copy() { pair.second } else { pair.first };
        // A leader asks by renewing.
        let has_lock = lock_of(&update, &rival, all).is_some();
        let name = |it| {
            asked(it, Role::Take, &self.roles)
                .or_else(|| asked(it, Role::Renewal, &self.roles).filter(|_| !has_lock))
        };
        // The last request for each lock to each server.
        let mut last = BTreeMap::<_, BTreeMap<_, _>>::new();
        let mut next_ask_at = None;
        for (lock, ask) in self.job(update).into_iter().rev().filter_map(|it| Some((name(it)?, it)))
        {
            let is_before_rest =
                next_ask_at.replace(ask.sent).is_some_and(|next| done(ask) + SOON < next);
            if is_before_rest && !last.contains_key(&lock) {
                break;
            }
            last.entry(lock).or_default().entry(&ask.server).or_insert(ask);
        }
        let has_failed = |it: &&Exchange| it.reply.is_none() || !it.is_granted();
        // The lock may have moved to another master, so the last server has to refuse as well as
        // most.
        let refused_by_majority = last
            .values()
            .filter(|asks| 2 * asks.values().copied().filter(has_failed).count() > asks.len());
        let ask = refused_by_majority
            .filter_map(|asks| asks.values().copied().max_by_key(|it| it.sent))
            .find(has_failed)?;
        // A waiter can also get its lock from a message of the server.
        let only_looks = !ask.request.may_write() && !ask.request.statement.is_sql();
        let has_waited = done(ask) + SOON < update.read.sent;
        let may_have_lock = only_looks && has_waited && self.log.observations.lines.has_any;
        (!may_have_lock).then(|| Blame { cause: mistake::FAILED_ACQUIRE, update, shown: vec![ask] })
    }

    /// Finds a job that has worked with too few votes while one of RedLock's servers was down.
    fn without_majority(&self, update: Update<'l>) -> Option<Blame<'l>> {
        last_fault(self.log).filter(|it| it.row.name == SERVER_DOWN.name)?;
        let mut grants = self.job(update);
        grants.retain(|it| self.roles.of(&it.request) == Role::Take && it.is_granted());
        let votes = BTreeSet::from_iter(grants.iter().map(|it| &it.server)).len();
        let is_minority = votes > 0 && 2 * votes <= self.log.lock.facts.servers.len();
        is_minority.then_some(Blame { cause: mistake::NO_MAJORITY, update, shown: Vec::new() })
    }

    /// Whether a job has released a lock between SIGTERM and its commit, and its rival has got it.
    /// That may be even before its read.
    fn has_released_at_sigterm(&self, update: Update<'l>, rival: Update<'l>, all: &[Held]) -> bool {
        let signal =
            last_fault(self.log).filter(|it| it.row == SIGTERM && it.copy == update.copy());
        let Some(signal) = signal else { return false };
        let began = self.job(update).first().map_or(update.read.sent, |it| it.sent);
        let is_early = |own: &&Held| {
            let is_of_job =
                own.copy == update.copy() && (began <= own.from || update.read.sent <= own.until);
            is_of_job && own.is_released && (signal.began..=update.commit.sent).contains(&own.until)
        };
        let is_taken_by_rival = |own: &Held| {
            let mut same = all.iter().filter(|it| it.copy == rival.copy() && it.name == own.name);
            same.any(|it| (own.until..=rival.commit.sent).contains(&it.from))
        };
        all.iter().filter(is_early).any(is_taken_by_rival)
    }

    fn changes_several_rows(&self, update: Update<'l>) -> bool {
        let writes = self.log.traffic.exchanges.iter().filter(|it| {
            it.copy == update.copy() && it.request.statement == update.write.request.statement
        });
        let near = writes.filter(|it| {
            it.sent + SOON >= update.read.sent && it.sent <= update.commit.sent + SOON
        });
        let changed = near.flat_map(|it| &it.request.accesses).filter(|it| it.is_write);
        BTreeSet::from_iter(changed.map(|it| (&it.place, &it.filter))).len() > 1
    }

    /// Finds a look at the lock that was out of date when its copy took the lock.
    fn looks_first(&self, holder: Update<'l>, next: Update<'l>, held: &Held) -> Option<Blame<'l>> {
        let late = self.look_before_take(next, held).filter(|it| done(it) <= held.from)?;
        Some(Blame {
            cause: mistake::LOOK_THEN_TAKE,
            update: next,
            shown: self.look_before_take(holder, held).into_iter().chain([late]).collect(),
        })
    }

    /// Returns the job's read of the lock before the last write with which it has asked for it.
    fn look_before_take(&self, update: Update<'l>, held: &Held) -> Option<&'l Exchange> {
        let job = self.job(update);
        // If the copies print `fencepost: acquired`, a hold on a real server is named "the lock".
        // `asked` returns the key or the row instead, so any name counts then.
        let may_be_held = |name: String| name == held.name || self.log.observations.lines.has_any;
        let takes = |it: &Exchange| {
            it.request.may_write() && asked(it, Role::Take, &self.roles).is_some_and(may_be_held)
        };
        let (take, earlier) = job[..=job.iter().rposition(|it| takes(it))?].split_last()?;
        let lock_place = &take.request.accesses.first()?.place;
        let reads_lock = |access: &Access| !access.is_write && access.place == *lock_place;
        earlier
            .iter()
            .rev()
            .take_while(|it| !takes(it))
            .find(|it| it.request.accesses.iter().any(reads_lock))
            .copied()
    }

    /// Finds the write with which a refused job has freed the holder's lock.
    fn foreign_release(&self, next: Update<'l>, held: &Held, taken: &Held) -> Option<Blame<'l>> {
        let of_others = || self.log.traffic.exchanges.iter().filter(|it| it.copy != held.copy);
        let is_for =
            |it: &Exchange, role| asked(it, role, &self.roles).as_ref() == Some(&held.name);
        let frees = |write: &&Exchange| {
            // A write that only a fault brings about has the role of a renewal.
            let has_no_ttl = write.request.accesses.iter().all(|it| it.ttl.is_none());
            let is_by_force =
                is_for(write, Role::Renewal) && has_no_ttl && taken.from <= done(write) + SOON;
            // Redis answers 0 if it has deleted no key.
            let is_release = is_for(write, Role::Release)
                && write.reply.as_ref().is_some_and(|it| it.rows != [["0"]]);
            let is_before_next_grant = (held.from..=taken.from).contains(&done(write));
            is_before_next_grant && write.has_written() && (is_release || is_by_force)
        };
        of_others().filter(frees).find_map(|release| {
            let ask = of_others().rfind(|it| {
                (it.copy, &it.server) == (release.copy, &release.server)
                    && it.sent < release.sent
                    && is_for(it, Role::Take)
            })?;
            (!ask.is_granted()).then(|| Blame {
                cause: mistake::FOREIGN_RELEASE,
                update: next,
                shown: vec![ask, release],
            })
        })
    }

    /// Returns the mistake of a holder whose lock the server has given to the next copy.
    /// `None` if the holder may have had no grant, or if no expiry and no fault explains the loss.
    /// No lease outlasts a long delay, and a token cures no short lease.
    fn loss_of_lock(&self, holder: Update<'l>, held: &Held, taken: &Held) -> Option<Cause> {
        let log = self.log;
        let lasted = taken.from.saturating_since(held.from);
        let take = self
            .job(holder)
            .into_iter()
            .rfind(|it| it.request.may_write() && self.roles.of(&it.request) == Role::Take);
        let has_lease = take.is_some();
        let lease = match take.and_then(|it| it.request.accesses.first()?.ttl) {
            Some(Ttl::After(ttl)) => Some(ttl),
            _ => None,
        };
        // A step of the server's clock shortens a lease, so half of the lease is enough here.
        let may_have_ended = lease.is_none_or(|it| lasted + EVERYDAY >= it / 2);
        let seems_expired = has_lease && lasted > SOON && may_have_ended;
        let on_server_clock = lasted + server_clock_step(held.from..=taken.from, log);
        let is_expired =
            log.lock.last.lease().map_or(seems_expired, |it| on_server_clock >= it / 2);
        let begun =
            log.run.faults.iter().filter(|it| it.began_at.is_some_and(|at| at <= taken.from));
        let faults = Vec::from_iter(begun.filter(|it| !log.is_hold_back(it)).map(|it| &it.fault));
        // A copy may also take itself for the holder without any grant.
        let may_lack_grant = log.lock.last.ungranted > 0 && !has_lease;
        let is_unexplained = !is_expired && faults.is_empty();
        if may_lack_grant || is_unexplained {
            return None;
        }
        let is_everyday =
            log.plan.named().is_empty() && faults.iter().all(|it| is_everyday_fault(it));
        Some(match is_expired && (is_everyday || faults.is_empty()) {
            true => mistake::SHORT_LEASE,
            false if self.ignores_token(holder) => mistake::UNCHECKED_TOKEN,
            false => mistake::LOCK_LOST,
        })
    }

    /// Whether the job gets a fencing token, and no write of its commit has it.
    fn ignores_token(&self, update: Update<'l>) -> bool {
        let job = self.job(update);
        let log = self.log;
        if update.write.is_of_shop {
            return log.lock.last.has_tokens && !log.observations.shop.has_token_on_order;
        }
        let is_token = |name: &str| TOKENS.iter().any(|it| name.to_lowercase().contains(it));
        let counts_up = |access: &Access| {
            let mut computed = access.columns.iter().filter(|(_, value)| value.is_none());
            let is_update = access.is_write && !access.is_insert;
            is_update && computed.any(|(name, _)| is_token(name) || is_token(&access.place))
        };
        let (before, after) =
            job.split_at(job.iter().position(|it| ptr::eq(*it, update.read)).unwrap_or_default());
        let has_token = log.lock.last.has_tokens
            || before.iter().flat_map(|it| &it.request.accesses).any(counts_up);
        let mut writes = after
            .iter()
            .filter(|it| self.roles.of(&it.request) == Role::Write)
            .map(|it| &it.request);
        has_token && !writes.any(|it| it.is_opaque() || is_token(&it.text))
    }
}

/// Returns the largest step by which the clock of a lock server has gone ahead within a time.
fn server_clock_step(during: RangeInclusive<SimTime>, log: &Log) -> Duration {
    let begun =
        log.run.faults.iter().filter(|it| it.began_at.is_some_and(|at| during.contains(&at)));
    let steps = begun.filter_map(|it| match &it.fault.action {
        Action::ClockJump { node, by_nanos } if log.lock.facts.servers.contains(node) => {
            u64::try_from(*by_nanos).ok()
        }
        _ => None,
    });
    Duration::from_nanos(steps.max().unwrap_or_default())
}

/// Whether a fault is a clock step or a delay of at most [`EVERYDAY`].
fn is_everyday_fault(fault: &Fault) -> bool {
    let is_delay =
        |kind| matches!(kind, FaultKind::Pause | FaultKind::HoldMessage | FaultKind::Partition);
    match fault.action {
        Action::ClockJump { by_nanos, .. } => {
            u128::from(by_nanos.unsigned_abs()) <= EVERYDAY.as_nanos()
        }
        _ => is_delay(fault.kind()) && fault.length.is_some_and(|it| it <= EVERYDAY),
    }
}
