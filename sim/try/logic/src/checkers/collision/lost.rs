//! Finds the possible mistakes of a lost update by where the reads and the writes lie in the holds and the
//! transactions.
//!
//! For example, `DEL lock` before `COMMIT` is an early release. `proof` decides whether one is named.

use std::ops::RangeInclusive;
use std::ptr;
use std::time::Duration;

use fencepost_core::lean::{Order as _, VecMap, VecSet};
use fencepost_faults::{Action, Fault, FaultKind};
use fencepost_product::Need;
use fencepost_protocols::{Access, Ttl};
use fencepost_search::table::{EVERYDAY, SIGTERM};
use fencepost_world::SimTime;
use fencepost_world::judge::{JudgeSettings, ViolationKind, judge};

use super::locks::{
    Held, asked, key_history, lock_roles, may_have_unseen_lock, second_hold, votes,
};
use super::mistake::{self, Cause};
use super::rows::{hits_servers, last_fault};
use super::signs::{Objection, names_token, objections, writes_token};
use super::threads::Party;
use super::updates::{Update, call_began, done};
use crate::lease::LONGEST_LEASE;
use crate::log::{AT_ONCE, Exchange, Log};
use crate::plan::{Role, Roles};
use crate::settings::Settings;

/// A job asks for its next lock within this time, and no lease is shorter.
const SOON: Duration = Duration::from_millis(50);

/// A mistake, the update that has it, and the further requests that show it.
pub struct Blame<'l> {
    pub cause: Cause,
    pub update: Update<'l>,
    pub shown: Vec<&'l Exchange>,
}

/// Returns a blame that needs no further requests to show it.
const fn plain(cause: Cause, update: Update<'_>) -> Blame<'_> {
    Blame { cause, update, shown: Vec::new() }
}

pub struct Case<'l> {
    /// In the order of their commits.
    parties: [Party<'l>; 2],
    holds: &'l [Held],
    settings: &'l Settings,
    log: &'l Log,
    roles: Roles,
}

impl<'l> Case<'l> {
    pub fn new(
        parties: [Party<'l>; 2],
        holds: &'l [Held],
        settings: &'l Settings,
        log: &'l Log,
    ) -> Self {
        Self { parties, holds, settings, log, roles: lock_roles(log) }
    }

    /// Returns the mistakes that fit the order of the requests, the likeliest first.
    pub fn blames(&self) -> Vec<Blame<'l>> {
        let [one, other] = self.parties;
        let (first, second) = (one.update, other.update);
        let mut all = Vec::new();
        for (own, rival) in [(other, one), (one, other)] {
            all.extend(self.autocommit(own.update));
            all.extend(self.failed_acquire(own, rival));
        }
        for (update, rival) in [(first, second), (second, first)] {
            all.extend(self.release_at_sigterm(update, rival));
        }
        match (one.lock, other.lock) {
            (None, None) => all.push(plain(mistake::NO_LOCK, second)),
            (Some(one), Some(other)) if one.name != other.name => {
                if self.changes_several_rows(second) {
                    all.push(plain(mistake::ROW_WITHOUT_LOCK, second));
                }
                if !one.is_of_rows && !other.is_of_rows {
                    all.push(plain(mistake::DIFFERENT_LOCKS, second));
                }
            }
            (Some(_), Some(_)) => all.extend(self.under_same_lock()),
            (lock, _) => {
                let bare = if lock.is_none() { first } else { second };
                all.extend(self.after_release(bare));
                all.push(plain(mistake::NO_LOCK, bare));
            }
        }
        all
    }

    /// Returns both jobs in the order of their grants, if they have had the same lock.
    fn holders(&self) -> Option<[(Update<'l>, &'l Held); 2]> {
        let [one, other] = self.parties;
        let mut both = [(one.update, one.lock?), (other.update, other.lock?)];
        both.order_by_key(|(_, lock)| lock.from);
        Some(both).filter(|[(_, one), (_, other)]| one.name == other.name)
    }

    /// Returns the later hold in which a job has written, if no other job can have had it.
    pub fn second_hold(&self, party: Party<'l>) -> Option<&'l Held> {
        second_hold(&party.update, party.lock?, self.holds).filter(|_| !party.is_mixed)
    }

    fn under_same_lock(&self) -> Vec<Blame<'l>> {
        let Some([(holder, held), (next, taken)]) = self.holders() else { return Vec::new() };
        if self.parties.iter().any(|it| self.second_hold(*it).is_some()) {
            return Vec::new();
        }
        // A read at the grant would have missed a later commit too.
        let would_have_seen_it = holder.committed() <= taken.from + AT_ONCE;
        // A copy may print its line late.
        let is_grant_timed = self.log.lock.granted_reader.is_none();
        if done(next.read) < taken.from && would_have_seen_it && is_grant_timed {
            return vec![plain(mistake::READ_BEFORE_LOCK, next)];
        }
        if done(next.read) > holder.committed() {
            return vec![plain(mistake::OLD_SNAPSHOT, next)];
        }
        if held.is_released && held.until <= taken.from {
            if self.may_be_released_by_other_thread(holder, held) {
                return Vec::new();
            }
            if self.was_under_way(holder, held.until) {
                return vec![plain(mistake::WRITE_UNDER_WAY, holder)];
            }
            if held.until <= holder.commit.sent {
                return vec![plain(mistake::EARLY_RELEASE, holder)];
            }
        }
        if let Some(update) = [next, holder].into_iter().find(|it| self.has_minority(*it)) {
            return vec![plain(mistake::NO_MAJORITY, update)];
        }
        let of_rival = [
            self.foreign_release(next, held, taken),
            self.release_of_old_holder(next, held, taken),
            self.looks_first(holder, next, held),
        ];
        of_rival.into_iter().flatten().chain(self.loss_of_lock(holder, held, taken)).collect()
    }

    /// A thread that was refused may release the lock of another thread of its copy.
    fn may_be_released_by_other_thread(&self, holder: Update<'l>, held: &Held) -> bool {
        let is_refusal = |it: &Exchange| {
            let is_take = asked(it, Role::Take, &self.roles).as_ref() == Some(&held.name);
            is_take
                && it.copy == held.copy
                && !it.is_granted()
                && (held.from..=held.until).contains(&it.sent)
        };
        self.parties.iter().any(|it| it.update.is(&holder) && it.is_mixed)
            && self.log.traffic.exchanges.iter().any(is_refusal)
    }

    /// Returns what the log has against a mistake of this job.
    pub fn objections(&self, blamed: Party<'l>) -> Vec<Objection> {
        let log = self.log;
        let bare = Vec::from_iter(self.parties.iter().filter(|it| it.lock.is_none()));
        let requests = Vec::from_iter(bare.iter().flat_map(|it| self.job(it.update)));
        // If the rival has a lock, only a copy's own lines, or its whole request, show that it has
        // not even asked for it.
        let has_unseen_lock = match bare.len() {
            1 if log.observations.lines.has_any => false,
            1 if log.traffic.calls.is_empty() => true,
            _ => may_have_unseen_lock(&requests, log),
        };
        let is_conditional =
            self.last_take(blamed.update).is_some_and(|Exchange { request, .. }| {
                let mut alike =
                    log.traffic.exchanges.iter().filter(|it| it.request.shape() == request.shape());
                !request.statement.is_sql() && request.accesses.iter().any(|it| it.is_insert)
                    || alike.any(Exchange::has_changed_nothing)
            });
        let key = self.holders().and_then(|[(_, held), (_, taken)]| {
            key_history(&held.name, [held.from, taken.from], log)
        });
        let has_lasted = key.is_some_and(|it| it.lease.is_some() && !it.has_expired);
        objections(&[
            (Objection::MixedJobs, blamed.is_mixed),
            (Objection::UnknownHolder, self.parties.iter().any(|it| it.is_lock_unsure)),
            (Objection::UnseenLock, has_unseen_lock || is_claim(blamed.update)),
            (Objection::ConditionalTake, is_conditional),
            (Objection::NoLeaseEnded, has_lasted),
            (
                Objection::LockStayed,
                has_lasted && !self.has_outage() && self.late_release().is_none(),
            ),
            (Objection::Renewed, self.late_renewal().is_some()),
        ])
    }

    fn has_outage(&self) -> bool {
        let mut faults = self.log.run.faults.iter();
        faults.any(|it| it.began_at.is_some() && hits_servers(it, self.settings))
    }

    /// Finds the release of an earlier hold that has arrived within the first holder's, and has freed it.
    fn late_release(&self) -> Option<&'l Exchange> {
        let [(_, held), (_, taken)] = self.holders()?;
        self.log.traffic.exchanges.iter().take_while(|it| it.sent + AT_ONCE < held.from).find(
            |it| {
                (held.from..=taken.from).contains(&done(it))
                    && it.has_written()
                    && asked(it, Role::Release, &self.roles).as_ref() == Some(&held.name)
            },
        )
    }

    /// Finds a renewal of the first holder's copy that has succeeded after its rival's grant.
    fn late_renewal(&self) -> Option<&'l Exchange> {
        let [(holder, held), (_, taken)] = self.holders()?;
        self.job(holder).into_iter().rfind(|it| {
            done(it) > taken.from
                && it.is_granted()
                && asked(it, Role::Renewal, &self.roles).as_ref() == Some(&held.name)
        })
    }

    /// Whether an everyday delay has held a job's commit back at this time.
    /// After a longer one, the lease may have ended anyway.
    fn was_under_way(&self, update: Update<'l>, at: SimTime) -> bool {
        let copy = self.settings.copies[update.copy()].as_str();
        let late = self.log.run.faults.iter().filter(|it| {
            it.fault.kind() == FaultKind::HoldMessage
                && it.fault.action.nodes().first() == Some(&copy)
        });
        // A round keeps a late request in its socket, so the log has it as sent afterwards.
        let kept_since =
            late.filter_map(|it| it.began_at.zip(it.fault.length)).find(|(began, length)| {
                let end = *began + *length..*began + *length + AT_ONCE;
                end.contains(&update.commit.sent) || end.contains(&update.committed())
            });
        let sent = kept_since.map_or(update.commit.sent, |(began, _)| began);
        sent + AT_ONCE < at && at < update.committed() && at <= sent + EVERYDAY + AT_ONCE
    }

    fn last_take(&self, update: Update<'l>) -> Option<&'l Exchange> {
        let mut job = self.job(update).into_iter();
        job.rfind(|it| it.request.may_write() && self.roles.of(&it.request) == Role::Take)
    }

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

    /// Finds a job whose last request for a lock before its read had no success.
    fn failed_acquire(&self, own: Party<'l>, rival: Party<'l>) -> Option<Blame<'l>> {
        let update = own.update;
        // A leader asks by renewing.
        let has_lock = own.lock.is_some();
        let name = |it| {
            asked(it, Role::Take, &self.roles)
                .or_else(|| asked(it, Role::Renewal, &self.roles).filter(|_| !has_lock))
        };
        // The last request for each lock to each server.
        let mut last = VecMap::<_, VecMap<_, _>>::new();
        let mut next_ask_at = None;
        let before_read = self.job(update).into_iter().filter(|it| it.sent <= update.read.sent);
        for (lock, ask) in before_read.rev().filter_map(|it| Some((name(it)?, it))) {
            let is_before_rest =
                next_ask_at.replace(ask.sent).is_some_and(|next| done(ask) + SOON < next);
            if is_before_rest && !last.contains_key(&lock) {
                break;
            }
            last.entry(lock).or_default().entry(&ask.server).or_insert(ask);
        }
        let has_failed = |it: &&Exchange| {
            (it.reply.is_none() || !it.is_granted()) && !self.had_grant(update, it)
        };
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
        // A library may have a lock of its own, for which few jobs ask.
        let count = |like: &Exchange| {
            self.log
                .traffic
                .exchanges
                .iter()
                .filter(|it| it.request.statement == like.request.statement)
                .count()
        };
        let is_of_job = rival.lock.is_some() || 2 * count(ask) >= count(update.write);
        // A job that reads before it asks would get the blame for the refusal of the job before it.
        let gets_it_later = self.job(update).into_iter().any(|it| {
            let is_same =
                it.server == ask.server && asked(it, Role::Take, &self.roles) == name(ask);
            is_same
                && it.is_granted()
                && update.read.sent < it.sent
                && done(it) <= update.write.sent
        });
        (is_of_job && !may_have_lock && !gets_it_later).then(|| Blame {
            cause: mistake::FAILED_ACQUIRE,
            update,
            shown: vec![ask],
        })
    }

    /// Whether a job has asked for a lock that the server had last granted to this very job. Its own key refuses it then.
    fn had_grant(&self, update: Update<'l>, ask: &Exchange) -> bool {
        let Some(lock) = asked(ask, Role::Take, &self.roles) else { return false };
        let is_for = |it: &Exchange, role| asked(it, role, &self.roles).as_ref() == Some(&lock);
        let earlier = self.log.traffic.exchanges.iter().take_while(|it| !ptr::eq(*it, ask));
        let changes = earlier.filter(|it| {
            it.server == ask.server
                && (is_for(it, Role::Take) && it.is_granted()
                    || is_for(it, Role::Release) && it.copy == ask.copy)
        });
        changes.last().is_some_and(|last| {
            last.request.text == ask.request.text
                && !last.ends_with_transaction()
                && self.job(update).into_iter().any(|it| ptr::eq(it, last))
        })
    }

    /// Returns the servers on which a job had its lock at its read.
    pub fn votes(&self, update: Update<'l>) -> Vec<&'l str> {
        let mut job = self.job(update);
        job.retain(|it| it.sent <= update.read.sent);
        votes(&job, done(update.read), &self.roles, self.log)
    }

    /// Whether a job had at most half of the servers of RedLock that the program uses.
    pub fn has_minority(&self, update: Update<'l>) -> bool {
        let facts = &self.log.lock.facts;
        let is_used =
            |server: &&String| self.log.traffic.exchanges.iter().any(|it| it.server == **server);
        let most = facts.servers.iter().filter(is_used).count() / 2;
        facts.has.contains(&Need::IndependentServers)
            && (1..=most).contains(&self.votes(update).len())
    }

    /// Finds a job that has released a lock between SIGTERM and its commit, if its rival has got it.
    /// That may be even before its read.
    fn release_at_sigterm(&self, update: Update<'l>, rival: Update<'l>) -> Option<Blame<'l>> {
        let all = self.holds;
        let signal =
            last_fault(self.log).filter(|it| it.row == SIGTERM && it.copy == update.copy())?;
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
        let own = all.iter().filter(is_early).find(|it| is_taken_by_rival(it))?;
        // The rows have a hold only if it lasts until the read.
        let release = self.job(update).into_iter().rfind(|it| {
            own.until < done(update.read) && self.roles.of(&it.request) == Role::Release
        });
        Some(Blame { cause: mistake::RELEASE_AT_SIGTERM, update, shown: Vec::from_iter(release) })
    }

    fn changes_several_rows(&self, update: Update<'l>) -> bool {
        let writes = self.log.traffic.exchanges.iter().filter(|it| {
            it.copy == update.copy() && it.request.statement == update.write.request.statement
        });
        let near = writes.filter(|it| {
            it.sent + SOON >= update.read.sent && it.sent <= update.commit.sent + SOON
        });
        let changed = near.flat_map(|it| &it.request.accesses).filter(|it| it.is_write);
        VecSet::from_iter(changed.map(|it| (&it.place, &it.filter))).len() > 1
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
            // A lock can have a second row for its owner.
            .take_while(|it| !takes(it) || it.is_granted() && take.sent <= done(it) + SOON)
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

    /// Finds the release with which a former holder has freed the lock, if the servers show that.
    fn release_of_old_holder(
        &self,
        next: Update<'l>,
        held: &Held,
        taken: &Held,
    ) -> Option<Blame<'l>> {
        let rules = JudgeSettings::new(LONGEST_LEASE, self.log.lock.place.clone());
        let violations = judge(&self.log.run.history, &rules).violations;
        let freed = violations.iter().find(|it| {
            it.kind == ViolationKind::ForeignRelease && (held.from..=taken.from).contains(&it.at)
        })?;
        let release = self.log.traffic.exchanges.iter().rfind(|it| {
            let is_release = it.copy != held.copy && self.roles.of(&it.request) == Role::Release;
            is_release && it.sent <= freed.at && freed.at <= done(it) + AT_ONCE
        })?;
        Some(Blame { cause: mistake::OLD_HOLDER_RELEASES, update: next, shown: vec![release] })
    }

    /// Returns the mistakes of a holder whose lock the server has given to the next copy.
    /// None fits if the holder may have had no grant, or if no expiry and no fault explains the loss.
    /// No lease outlasts a long delay, and a token cures no short lease.
    fn loss_of_lock(&self, holder: Update<'l>, held: &Held, taken: &Held) -> Vec<Blame<'l>> {
        let log = self.log;
        let lasted = taken.from.saturating_since(held.from);
        let take = self.last_take(holder);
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
            return Vec::new();
        }
        let is_everyday =
            log.plan.named().is_empty() && faults.iter().all(|it| is_everyday_fault(it));
        let is_short = is_expired && (is_everyday || faults.is_empty());
        // A token that comes after the read does not protect that read.
        let is_after_read =
            |it: &&Exchange| holder.read.sent < it.sent && it.sent < holder.write.sent;
        let late_token =
            self.job(holder).into_iter().filter(is_after_read).find(|it| writes_token(it));
        // The shop accepts the reads and the orders of two holders only if their tokens are equal.
        let shop = &log.observations.shop;
        let is_fenced = holder.write.is_of_shop
            && !shop.has_read_without_token
            && !shop.has_order_without_token;
        let is_repeated = is_fenced && late_token.is_none() && self.has_outage();
        let cause = if is_repeated { mistake::REPEATED_TOKEN } else { mistake::LOCK_LOST };
        let lost = Blame {
            shown: [late_token, self.late_renewal(), self.late_release()]
                .into_iter()
                .flatten()
                .collect(),
            ..plain(cause, holder)
        };
        let short = is_short.then(|| plain(mistake::SHORT_LEASE, holder));
        [short, self.unchecked_token(holder), Some(lost)].into_iter().flatten().collect()
    }

    /// Finds a job in which no write after the read names a fencing token.
    fn unchecked_token(&self, update: Update<'l>) -> Option<Blame<'l>> {
        let job = self.job(update);
        let (before, after) =
            job.split_at(job.iter().position(|it| ptr::eq(*it, update.read)).unwrap_or_default());
        let mut writes =
            after.iter().map(|it| &it.request).filter(|it| self.roles.of(it) == Role::Write);
        let may_compare = match update.write.is_of_shop {
            true => self.log.observations.shop.has_token_on_order,
            false => writes.any(|it| it.is_opaque() || names_token(&it.text)),
        };
        let shown = Vec::from_iter(before.iter().copied().rfind(|it| writes_token(it)));
        let has_token = self.log.lock.last.has_tokens || !shown.is_empty();
        (has_token && !may_compare).then_some(Blame {
            cause: mistake::UNCHECKED_TOKEN,
            update,
            shown,
        })
    }
}

/// Whether an update sets a missing key with an expiry. That key may be the lock itself.
fn is_claim(Update { read, write, .. }: Update<'_>) -> bool {
    let mut words = write.request.parameters.iter().chain([&write.request.statement.name]);
    read.reply.as_ref().is_some_and(|it| it.count == 0)
        && words.any(|it| ["ex", "px", "setex", "psetex"].contains(&&*it.to_lowercase()))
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
