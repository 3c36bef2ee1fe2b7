//! Finds when each copy has had which lock.

use fencepost_wire::Purpose;
use fencepost_world::SimTime;
use fencepost_world::judge::{self, HoldEnd};

use super::updates::done;
use crate::log::{Exchange, Log};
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

pub fn locks(settings: &Settings, log: &Log) -> Vec<Held> {
    let mut all = noted(settings, log);
    let exchanges = &log.traffic.exchanges;
    let has_noted = !all.is_empty();
    for (place, taking) in exchanges.iter().enumerate().filter(|it| it.1.has_succeeded()) {
        let Some((name, is_of_rows)) = taken(taking).filter(|it| it.1 || !has_noted) else {
            continue;
        };
        let frees = |it: &&Exchange| match taking.request.statement.is_sql() {
            false => {
                it.copy == taking.copy
                    && it.request.accesses.iter().any(|it| it.is_write && it.place == name)
            }
            true if it.connection != taking.connection => false,
            true if taking.request.statement.is_of_session_lock => {
                it.request.statement.purpose == Purpose::Release
            }
            true => it.reply.as_ref().is_some_and(|it| !it.is_in_transaction),
        };
        // Outside of a transaction, the lock of a transaction ends with its own statement.
        let first = if taking.request.statement.is_sql() { place } else { place + 1 };
        let end = exchanges[first..].iter().find(frees);
        let until = end.map_or(log.run.history.end(), done);
        all.push(Held {
            copy: taking.copy,
            name,
            from: done(taking),
            until,
            is_released: end.is_some(),
            is_of_rows,
        });
    }
    all
}

/// Returns the holds of the lines, or of the grants of a server. Other inferred holds only stand for the work.
fn noted(settings: &Settings, log: &Log) -> Vec<Held> {
    let (history, reading) = (&log.run.history, &log.plan.reading);
    if reading.infers_jobs || reading.infers_holds && log.lock.last.home.is_none() {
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

/// Returns the name of the lock that a request has got, and whether it is one of rows.
fn taken(exchange: &Exchange) -> Option<(String, bool)> {
    let (request, reply) = (&exchange.request, exchange.reply.as_ref()?);
    let answer = reply.rows.first().and_then(|it| it.first());
    let is_refused = reply.count == 0
        || answer.is_some_and(|it| ["0", "f", "false", "NULL"].contains(&it.as_str()));
    // A shared lock keeps no copy from reading the same value.
    let text = request.text.to_lowercase();
    if ["_shared(", "for share", "for key share", "in share mode"]
        .iter()
        .any(|it| text.contains(it))
    {
        return None;
    }
    if let Some(lock) = request.locks.first().filter(|_| request.statement.purpose == Purpose::Lock)
    {
        return lock
            .name
            .clone()
            .filter(|_| !is_refused)
            .map(|name| (format!("lock {name}"), false));
    }
    let access = request
        .accesses
        .iter()
        .find(|it| it.locks_rows || it.is_insert && !request.statement.is_sql())?;
    if !access.locks_rows {
        return (!is_refused).then(|| (access.place.clone(), false));
    }
    let filter = access.filter.iter().map(|(column, value)| format!(" {column} = {value}"));
    (reply.count > 0)
        .then(|| (format!("the rows of {}{}", access.place, String::from_iter(filter)), true))
}

/// Whether the program may have a lock that [`locks`] does not find.
pub fn may_have_unseen_lock(log: &Log) -> bool {
    let is_claim = |it: &Exchange| {
        let request = &it.request;
        let is_refused =
            request.accesses.iter().any(|it| it.is_write) && it.done.is_some() && !it.has_written();
        matches!(request.statement.purpose, Purpose::Lock | Purpose::Release | Purpose::Renewal)
            || request.statement.purpose == Purpose::Write && request.accesses.is_empty()
            || !request.statement.is_sql() && request.accesses.iter().any(|it| it.is_insert)
            || is_refused && !it.is_of_shop
            || request.accesses.iter().any(|it| it.locks_rows)
    };
    log.observations.lines.has_any
        || log.steps.iter().any(|it| it.kind.request.form.is_some())
        || !log.traffic.unreadable.is_empty()
        || log.traffic.exchanges.iter().any(is_claim)
}
