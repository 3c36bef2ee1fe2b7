//! The parts of each story: a sentence, and a few rows for each job.

use std::time::Duration;

use fencepost_faults::Action;
use fencepost_protocols::{Access, HIDDEN, Secrecy};
use fencepost_search::table::SIGTERM;
use fencepost_world::SimTime;
use serde::Serialize;

use super::mistake::{Cause, Mistake};
use super::updates::{done, value};
use crate::bounds::GRACE;
use crate::log::{Exchange, Job, Log};
use crate::settings::Settings;
use crate::time::{TICK, size_in_words};

/// A longer statement is shown without its other columns.
const LONG: usize = 40;

/// A longer read is shortened even if the story has no column to show.
const VERY_LONG: usize = 2 * LONG;

/// A story shows so many writes of half an order, and so many requests of each copy after the
/// death of a server.
pub const MOST_SHOWN: usize = 2;

/// A story shows so many requests of a job.
const MOST_REQUESTS: usize = 6;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Collision {
    pub summary: String,
    /// The read that has got an old value. `None` if no read is to blame.
    pub read: Option<String>,
    /// The write that this read has missed, or else the write or the request for a lock that the
    /// summary is about.
    pub write: String,
    pub mistake: Option<Mistake>,
    pub fix: Option<&'static str>,
    /// Each copy, with the request that it has served.
    pub sides: Vec<String>,
    pub rows: Vec<Row>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Row {
    /// The place of its copy among the sides.
    pub side: usize,
    pub text: String,
}

/// The events of one side, each with its time.
pub type Events = Vec<(SimTime, String)>;

/// A fault of a round or of an attempt.
#[derive(Clone, Copy)]
pub struct Hit {
    pub row: fencepost_product::Row,
    pub copy: usize,
    pub began: SimTime,
}

pub fn last_fault(log: &Log) -> Option<Hit> {
    let of_round = log.rounds.played.last().zip(log.plan.rounds()).map(|(it, rounds)| Hit {
        row: rounds.list[it.entry].row,
        copy: it.copy,
        began: it.began,
    });
    of_round.or(log.made.last().map(|it| Hit {
        row: it.attempt.row,
        copy: log.steps[it.step].copy,
        began: it.began + it.attempt.moment.delay,
    }))
}

impl Collision {
    /// Each side has one of its requests, and its rows.
    /// The summary is about the request of the first one.
    pub(super) fn of_sides(
        summary: String,
        cause: Option<Cause>,
        sides: Vec<(&Exchange, Events)>,
        log: &Log,
    ) -> Self {
        let (requests, events): (Vec<_>, Vec<_>) = sides.into_iter().unzip();
        Self {
            summary,
            read: None,
            write: requests[0].request.text.clone(),
            mistake: cause.map(|it| it.mistake),
            fix: cause.map(|it| it.fix),
            sides: requests.iter().map(|it| side(it, log)).collect(),
            rows: rows(&events, None),
        }
    }
}

/// Returns the time by which a story sorts a request.
/// A statement that has waited for a row runs after the commit that frees this row in the same
/// instant.
pub fn ran_at(exchange: &Exchange) -> SimTime {
    let done_at = done(exchange);
    // A request and its answer take one tick without a wait.
    let has_waited = done_at > exchange.sent + 2 * TICK;
    if has_waited { done_at + Duration::from_nanos(1) } else { done_at }
}

/// Returns a request with its result.
pub fn event(exchange: &Exchange) -> (SimTime, String) {
    let request = &exchange.request;
    let written = request.accesses.iter().find(|it| it.is_write);
    let text =
        written.map_or_else(|| short_read(exchange, None), |it| short_write(exchange, it, None));
    let answer = match &exchange.reply {
        _ if exchange.done.is_none() => " (lost on its way)".to_owned(),
        None => " → no answer".to_owned(),
        Some(reply) if reply.error.is_some() => " → error".to_owned(),
        Some(_) if request.control.is_some() || exchange.has_written() => String::new(),
        Some(_) => format!(" → {}", result(exchange, None)),
    };
    (ran_at(exchange), text + answer.trim_end_matches(" → "))
}

/// Returns the first request of a job, and its last steps with the faults that have hit it.
pub fn of_job<'l>(job: &Job, settings: &Settings, log: &'l Log) -> Option<(&'l Exchange, Events)> {
    // A server runs the requests of one instant in the order in which they were sent.
    let in_order = |place: usize| {
        let exchanges = &log.traffic.exchanges;
        let first = &exchanges[place];
        // The first write of a pipeline says more than its `MULTI`.
        let mut batch = exchanges[place..]
            .iter()
            .take_while(|it| (it.connection, it.sent) == (first.connection, first.sent));
        let (at, text) = event(batch.find(|it| it.request.may_write()).unwrap_or(first));
        let earlier = exchanges[..place].iter().rev().take_while(|it| it.sent == first.sent);
        (at + Duration::from_nanos(earlier.count() as u64), text)
    };
    let mut all = Vec::from_iter(job.steps.iter().map(|it| in_order(it.exchange)));
    // A client may send one request to each of several servers.
    all.dedup_by(|(_, next), (_, first)| next == first);
    all.drain(..all.len().saturating_sub(MOST_REQUESTS));
    let until = last_fault(log)
        .filter(|it| it.copy == job.copy)
        .map_or(job.last, |it| it.began.max(job.last));
    // A pause before its first request ends just before the job begins.
    let from = SimTime::after(job.began.elapsed().saturating_sub(2 * TICK));
    all.extend(faults(job.copy, [from, until], settings, log));
    Some((&log.traffic.exchanges[job.steps.first()?.exchange], all))
}

/// Names the copy of a request, and the request of the load that it has served then.
pub fn side(exchange: &Exchange, log: &Log) -> String {
    let open = log.traffic.calls.iter().filter(|call| call.spans(exchange));
    let names = Vec::from_iter(open.map(|it| &it.name));
    // A copy with several threads may serve other requests meanwhile.
    match names.last().filter(|last| names.iter().all(|it| it == *last)) {
        Some(name) => format!("copy {}: {name}", exchange.copy + 1),
        None => format!("copy {}", exchange.copy + 1),
    }
}

/// Returns what a read has got, without secrets: the value of `column`, or else its first row.
pub fn result(read: &Exchange, column: Option<&str>) -> String {
    let shown = |column: &str, value: &str| read.request.secrecy_of(column).shown(value).to_owned();
    let first_row = read.reply.as_ref().and_then(|it| Some((it.rows.first()?, &it.columns)));
    match (column.and_then(|it| Some(shown(it, value(read, it)?))), first_row) {
        (Some(value), _) => value,
        (_, Some((row, columns))) => {
            let names = columns.iter().map(String::as_str).chain(std::iter::repeat(""));
            Vec::from_iter(names.zip(row).map(|(name, value)| shown(name, value))).join(", ")
        }
        (_, None) if read.request.statement.is_sql() => "no row".to_owned(),
        (_, None) => "nil".to_owned(),
    }
}

fn filter(access: &Access) -> String {
    let term = |(column, value): &(String, String)| {
        format!("{column} = {}", Secrecy::of_column(&access.place, column).shown(value))
    };
    let terms = Vec::from_iter(access.filter.iter().map(term));
    if terms.is_empty() { String::new() } else { format!(" WHERE {}", terms.join(" AND ")) }
}

pub fn short_read(read: &Exchange, column: Option<&str>) -> String {
    let request = &read.request;
    let is_long = request.text.len() > if column.is_some() { LONG } else { VERY_LONG };
    match request.accesses.first().filter(|_| request.statement.is_sql() && is_long) {
        Some(access) => {
            let mut tables = Vec::from_iter(request.accesses.iter().map(|it| it.place.as_str()));
            tables.dedup();
            format!("SELECT {} FROM {}{}", column.unwrap_or("…"), tables.join(", "), filter(access))
        }
        None => request.text.clone(),
    }
}

pub fn short_write(write: &Exchange, access: &Access, column: Option<&str>) -> String {
    let assigned = access.columns.iter().find(|(name, _)| Some(name.as_str()) == column);
    match assigned {
        _ if write.request.text.len() <= LONG => write.request.text.clone(),
        Some((column, value)) if write.request.statement.is_sql() => {
            format!(
                "UPDATE {} SET {column} = {}{}",
                access.place,
                value.as_deref().map_or("…", |it| write.request.secrecy_of(column).shown(it)),
                filter(access)
            )
        }
        // The first parameter of a script is its text.
        _ if !write.request.statement.is_sql()
            && write.request.parameters.first() != Some(&access.place) =>
        {
            let arguments = write.request.parameters.iter().skip(1);
            let shown =
                arguments.map(|it| if write.request.secrets.contains(it) { HIDDEN } else { it });
            format!("{} … {}", write.request.statement.name, Vec::from_iter(shown).join(" "))
        }
        _ => write.request.text.clone(),
    }
}

/// One round gives a copy up to so many faults.
const MOST_FAULTS: usize = 3;

/// Returns the faults that have hit a copy within a time.
pub fn faults(copy: usize, [from, until]: [SimTime; 2], settings: &Settings, log: &Log) -> Events {
    let own = log.run.faults.iter().filter(|it| !log.is_hold_back(it)).filter_map(|record| {
        let at = record.began_at?;
        let length = record.fault.length.unwrap_or_default();
        let is_own = record.fault.action.nodes().first() == Some(&settings.copies[copy].as_str());
        let time = size_in_words(length);
        let words = match record.fault.action {
            Action::Pause { .. } => format!("(paused for {time})"),
            Action::HoldMessage { .. } => format!("(its next request is late by {time})"),
            Action::Partition(_) => format!("(cut off for {time})"),
            Action::Crash { .. } | Action::PowerLoss { .. } => "(crashed)".to_owned(),
            Action::DropConnection { .. } => "(its connections are reset)".to_owned(),
            _ => format!("({})", fencepost_faults::in_words(record.fault.kind())),
        };
        let overlaps = || at <= until && at + length >= from;
        (is_own && overlaps()).then_some((at, words))
    });
    // The crash after SIGTERM only starts the new copy.
    match last_fault(log).filter(|it| it.row == SIGTERM && it.copy == copy && it.began <= until) {
        Some(it) => {
            let kill = killed_at(log)
                .filter(|at| *at <= until)
                .map(|at| (at, "(gets SIGKILL)".to_owned()));
            [(it.began, "(gets SIGTERM)".to_owned())].into_iter().chain(kill).collect()
        }
        None => own.rev().take(MOST_FAULTS).collect(),
    }
}

/// Returns the time of SIGKILL, if the copy of the last fault has not ended after SIGTERM.
pub fn killed_at(log: &Log) -> Option<SimTime> {
    let deadline = last_fault(log).filter(|it| it.row == SIGTERM)?.began + GRACE;
    let crash =
        log.run.faults.iter().rfind(|it| matches!(it.fault.action, Action::Crash { .. }))?;
    crash.began_at.filter(|at| *at >= deadline)
}

/// The events of one instant are in the order of the sides, except at the instant `swapped`.
/// The first side comes last there.
pub fn rows(sides: &[Events], swapped: Option<SimTime>) -> Vec<Row> {
    let all = sides
        .iter()
        .enumerate()
        .flat_map(|(side, events)| events.iter().map(move |(at, text)| (*at, side, text)));
    let mut all = Vec::from_iter(all);
    all.sort_by_key(|(at, side, _)| {
        let comes_last = Some(*at) == swapped && *side == 0;
        (*at, comes_last)
    });
    all.into_iter().map(|(_, side, text)| Row { side, text: text.clone() }).collect()
}
