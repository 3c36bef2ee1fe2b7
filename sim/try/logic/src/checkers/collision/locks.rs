//! Finds when each copy has had which lock.
//!
//! For example, a copy has `lock:7` from the grant of `SET lock:7 NX` until its `DEL lock:7`.
//! The requests do not show the end of a lease, or a lock inside a stored function.

use fencepost_protocols::Purpose;
use fencepost_world::SimTime;
use fencepost_world::judge::{self, HoldEnd};

use super::updates::{Update, done};
use crate::log::{Exchange, Log};
use crate::plan::{Role, Roles};
use crate::settings::Settings;

#[derive(Clone, Debug)]
pub struct Held {
    pub copy: usize,
    pub name: String,
    pub from: SimTime,
    pub until: SimTime,
    /// Whether the copy itself has ended it.
    pub is_released: bool,
    /// Whether it is the lock of some rows, which ends with their transaction.
    pub is_of_rows: bool,
}

/// Returns the holds that the history notes, and the locks of rows.
/// If it notes none, all holds come from the requests.
pub fn locks(settings: &Settings, log: &Log) -> Vec<Held> {
    let mut all = noted(settings, log);
    let has_noted = !all.is_empty();
    let roles = log.roles();
    let exchanges = &log.traffic.exchanges;
    for (place, taking) in exchanges.iter().enumerate().filter(|(_, it)| it.is_granted()) {
        let is_of_rows = taking.locks_rows();
        if has_noted && !is_of_rows {
            continue;
        }
        let Some(name) = asked(taking, Role::Take, &roles) else { continue };
        let is_for = |it: &Exchange, role| asked(it, role, &roles).as_ref() == Some(&name);
        let ends = |later: &&Exchange| match taking.ends_with_transaction() {
            true => {
                later.connection == taking.connection
                    && later.reply.as_ref().is_none_or(|it| !it.is_in_transaction)
            }
            // A copy that asks again has lost the lock, or renews it.
            false => {
                (later.copy, &later.server) == (taking.copy, &taking.server)
                    && (is_for(later, Role::Release) || is_for(later, Role::Take))
            }
        };
        // Outside of a transaction, the lock of a transaction ends with its own statement.
        let earliest_end = if taking.ends_with_transaction() { place } else { place + 1 };
        let end = exchanges[earliest_end..].iter().find(ends);
        all.push(Held {
            copy: taking.copy,
            from: done(taking),
            until: end.map_or(log.run.history.end(), done),
            is_released: end.is_some_and(|it| {
                roles.of(&it.request) != Role::Take || taking.ends_with_transaction()
            }),
            name,
            is_of_rows,
        });
    }
    all
}

/// Returns the lock under which an update has run. Of several, it is one that `other` has too.
pub fn lock_of<'h>(update: &Update<'_>, other: &Update<'_>, all: &'h [Held]) -> Option<&'h Held> {
    let during = |update: Update<'_>| {
        let copy = update.copy();
        let read = done(update.read);
        let commit = update.commit.sent;
        all.iter().filter(move |it| it.copy == copy && it.from <= commit && it.until >= read)
    };
    during(*update).min_by_key(|own| {
        let is_held_by_both = during(*other).any(|it| it.name == own.name);
        (!is_held_by_both, own.is_of_rows)
    })
}

/// Returns a later hold of the same lock, in which the write lies.
/// Another thread of the copy may have that one.
pub fn second_hold<'h>(update: &Update<'_>, first: &Held, all: &'h [Held]) -> Option<&'h Held> {
    all.iter().find(|hold| {
        let is_same_lock = hold.copy == update.copy() && hold.name == first.name;
        let follows_release =
            first.is_released && first.from < hold.from && first.until <= hold.from;
        is_same_lock && follows_release && (hold.from..=hold.until).contains(&update.write.sent)
    })
}

/// Returns the holds of the lines, or of the grants of a server.
/// Other inferred holds only stand for the work.
fn noted(settings: &Settings, log: &Log) -> Vec<Held> {
    let history = &log.run.history;
    let reading = &log.plan.reading;
    let follows_grants = log.lock.last.home.is_some() && log.observations.shop.is_used;
    if reading.infers_jobs || reading.infers_holds && !follows_grants {
        return Vec::new();
    }
    let held = |hold: judge::Hold| {
        Some(Held {
            copy: settings.copies.iter().position(|it| it == history.name(hold.node))?,
            name: hold.lock.to_string(),
            from: hold.from,
            until: hold.until,
            is_released: hold.ended_by == HoldEnd::Released,
            is_of_rows: false,
        })
    };
    judge::holds(history).into_iter().filter_map(held).collect()
}

/// Returns the name of the lock, if a request has this role for one.
pub fn asked(exchange: &Exchange, role: Role, roles: &Roles) -> Option<String> {
    let request = &exchange.request;
    if roles.of(request) != role || lacks_row(exchange) {
        return None;
    }
    // A shared lock keeps no copy from reading the same value.
    let text = request.text.to_lowercase();
    if ["_shared(", "for share", "for key share", "in share mode"]
        .iter()
        .any(|it| text.contains(it))
    {
        return None;
    }
    if let Some(lock) = request.locks.first() {
        return lock.name.as_ref().map(|name| format!("lock {name}"));
    }
    let access = request.accesses.iter().find(|it| it.locks_rows || it.is_write)?;
    let mut filter = access.filter.iter().map(|(column, value)| format!(" {column} = {value}"));
    Some(match access.locks_rows {
        true => format!("the rows of {}{}", access.place, String::from_iter(filter)),
        // A release also names its owner.
        false => access.place.clone() + &filter.next().unwrap_or_default(),
    })
}

/// A `FOR UPDATE` that matches no row has neither got a lock nor been refused.
fn lacks_row(exchange: &Exchange) -> bool {
    let is_empty = exchange.locks_rows()
        && exchange.reply.is_some()
        && exchange.has_succeeded()
        && !exchange.is_granted();
    is_empty && !exchange.request.text.to_lowercase().contains("skip locked")
}

/// Whether the jobs with these requests may have a lock that [`locks`] does not find.
pub fn may_have_unseen_lock(jobs: &[&Exchange], log: &Log) -> bool {
    let is_claim = |exchange: &&Exchange| {
        let request = &exchange.request;
        let is_opaque_sql = || request.statement.is_sql() && request.is_opaque();
        let inserts_key =
            || !request.statement.is_sql() && request.accesses.iter().any(|it| it.is_insert);
        matches!(request.statement.purpose, Purpose::Lock | Purpose::Release | Purpose::Renewal)
            || is_opaque_sql()
            || inserts_key()
            || exchange.locks_rows()
    };
    // A refused write may be a claim.
    let is_refused = |write: &Exchange| {
        let can_refuse = write.request.statement.is_sql() || write.is_idle_script;
        can_refuse && write.request.may_write() && write.has_succeeded() && !write.has_written()
    };
    log.observations.lines.has_any
        || !log.traffic.unreadable.is_empty()
        || jobs.iter().filter(|it| !lacks_row(it)).any(is_claim)
        || log.traffic.exchanges.iter().any(is_refused)
}
