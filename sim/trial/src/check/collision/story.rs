//! Tells a collision in a sentence, and in a few rows for each of the two copies.

use std::collections::BTreeMap;

use fencepost_faults::Action;
use fencepost_wire::{Access, HIDDEN, Secrecy, Statement};
use fencepost_world::SimTime;
use serde::Serialize;

use super::locks::{Held, locks};
use super::mistake::{Mistake, lock_of, mistake, second_hold};
use super::updates::{Pair, Update, commits, done};
use crate::log::{Exchange, Log};
use crate::plan::Writes;
use crate::settings::Settings;
use crate::time::size_in_words;

/// A longer statement is shown without its other columns.
const LONG: usize = 40;

/// A story shows so many faults of each copy, and so many writes of half an order.
const MOST_SHOWN: usize = 2;

/// A story without a pair shows so many writes of each copy.
const MOST_WRITES: usize = 5;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Collision {
    pub summary: String,
    /// The read that has got an old value. `None` if no read is to blame.
    pub read: Option<String>,
    /// The write that this read has missed, or else one of the commit after which the data was wrong.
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
type Events = Vec<(SimTime, String)>;

impl Collision {
    pub fn of_pair(pair: Pair<'_>, settings: &Settings, log: &Log) -> Self {
        let held = locks(settings, log);
        let found = mistake(pair, &held, log);
        // The later read is the one that should have seen the other write.
        let mut sides = [pair.first, pair.second];
        sides.sort_by_key(|it| done(it.read));
        let blamed = found.map_or(sides[1], |it| it.1);
        let other = if blamed.copy() == sides[0].copy() { sides[1] } else { sides[0] };
        let [reader, writer] = match found {
            Some((Mistake::ReadBeforeLock | Mistake::OldSnapshot, _)) => [blamed, other],
            _ => [sides[1], sides[0]],
        };
        let events = [writer, reader].map(|it| {
            let rival = if it.copy() == reader.copy() { writer } else { reader };
            let lock = lock_of(&it, &rival, &held);
            let mut all = events(it, lock, it.copy() == reader.copy());
            all.extend(
                lock.and_then(|lock| second_hold(&it, lock, &held))
                    .map(|it| (it.from, format!("takes {} again", lock_name(it)))),
            );
            let from = lock.map_or(pair.begins(), |it| it.from.min(pair.begins()));
            all.extend(faults(it.copy(), [from, pair.ends()], settings, log));
            all
        });
        let mistake = found.map(|it| it.0);
        Self {
            summary: summary(mistake, blamed, other.copy() + 1),
            read: Some(reader.read.request.text.clone()),
            write: writer.write.request.text.clone(),
            mistake,
            fix: mistake.map(Mistake::fix),
            sides: vec![side(writer.read, log), side(reader.read, log)],
            // A read that has missed a commit of the same instant came before it.
            rows: rows(
                &events,
                Some(done(reader.read))
                    .filter(|it| *it == writer.committed() && reader.snapshot.is_none()),
            ),
        }
    }

    /// Returns the order of which a copy has committed only a part, if the only fault of the run has cut it off there.
    pub fn of_half_order(settings: &Settings, log: &Log) -> Option<Self> {
        let ([made], baseline) = (&log.made[..], &log.plan.series()?.baseline) else { return None };
        let step = &log.steps[made.step];
        let (begins, all) = (made.began + made.attempt.moment.delay, commits(log));
        let mut order =
            baseline.writes.as_ref().map_or_else(|| usual_writes(&all), Writes::statements);
        // The commands of a lock are no part of an order.
        let keys = log.lock_keys();
        let of_lock = log
            .traffic
            .exchanges
            .iter()
            .map(|it| &it.request)
            .filter(|it| it.accesses.first().is_some_and(|it| keys.contains(&*it.place)));
        of_lock.for_each(|lock| order.retain(|it| **it != lock.statement));
        let own = all
            .iter()
            .filter(|it| it.0.copy == step.copy && order.contains(&&it.0.request.statement));
        let (before, after): (Vec<&(&Exchange, &Exchange)>, Vec<_>) =
            own.partition(|it| it.1.sent <= begins);
        // Each whole order has each write once.
        let half = &before[before.len() - before.len().checked_rem(order.len())?..];
        let is_rest = |it: &&(&Exchange, &Exchange)| {
            half.iter().all(|known| known.0.request.statement != it.0.request.statement)
        };
        let (last, _) = half.last().filter(|_| !after.first().is_some_and(is_rest))?;
        let mut events: Events = half
            .iter()
            .rev()
            .take(MOST_SHOWN)
            .map(|it| (it.0.sent, it.0.request.text.clone()))
            .collect();
        events.extend(faults(step.copy, [made.began, begins], settings, log));
        let missing =
            order.iter().find(|it| half.iter().all(|known| known.0.request.statement != ***it))?;
        Some(Self {
            summary: format!(
                "Copy {} committed a part of an order, and never sent `{}`.",
                step.copy + 1,
                missing.name
            ),
            read: None,
            write: last.request.text.clone(),
            mistake: Some(Mistake::NoTransaction),
            fix: Some(Mistake::NoTransaction.fix()),
            sides: vec![side(last, log)],
            rows: rows(&[events], None),
        })
    }

    /// The data was right before `since`, and `log` is a run that has only finished the work which was under way then.
    pub fn of_commits(since: SimTime, log: &Log) -> Option<Self> {
        let all = Vec::from_iter(commits(log).into_iter().filter(|it| done(it.1) >= since));
        let (first, last) = (all.first()?, all.last()?);
        let (write, _) = all.iter().find(|it| std::ptr::eq(it.1, last.1))?;
        let mut writers = vec![first.0, *write];
        writers.dedup_by_key(|it| it.copy);
        let (keys, from) = (log.lock_keys(), all.iter().map(|it| it.0.sent).min()?);
        let events = |copy: usize| {
            let own = log.traffic.exchanges.iter().filter(|it| {
                let is_write =
                    it.request.accesses.iter().any(|it| it.is_write && !keys.contains(&*it.place));
                it.copy == copy
                    && it.sent >= from
                    && (is_write || all.iter().any(|known| std::ptr::eq(known.1, *it)))
            });
            let row = |it: &Exchange| {
                let is_idle = it.request.accesses.iter().any(|it| it.is_write) && !it.has_written();
                (done(it), it.request.text.clone() + if is_idle { " → no row" } else { "" })
            };
            own.map(row).take(MOST_WRITES).collect()
        };
        let copies = Vec::from_iter(writers.iter().map(|it| format!("copy {}", it.copy + 1)));
        Some(Self {
            summary: format!(
                "The data was right until {since}, and wrong once {} had ended the work of that moment.",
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

/// Returns the writes that all orders of a run have, or all but one.
fn usual_writes<'l>(commits: &[(&'l Exchange, &Exchange)]) -> Vec<&'l Statement> {
    let mut counts = BTreeMap::<_, usize>::new();
    commits.iter().for_each(|it| *counts.entry(&it.0.request.statement).or_default() += 1);
    let most = counts.values().copied().max().unwrap_or_default();
    counts.into_iter().filter(|it| it.1 + 1 >= most).map(|it| it.0).collect()
}

fn summary(mistake: Option<Mistake>, blamed: Update<'_>, other: usize) -> String {
    let copy = blamed.copy() + 1;
    let commit = if std::ptr::eq(blamed.commit, blamed.write) {
        "write"
    } else {
        &blamed.commit.request.statement.name
    };
    match mistake {
        Some(Mistake::NoLock) => format!(
            "Copy {copy} took no lock that kept copy {other} away, so both read the same value and wrote."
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
            "Copy {copy} read from a snapshot that was older than its lock, so it missed the write of copy {other}."
        ),
        Some(Mistake::NoTransaction) | None => {
            format!("Copy {other} and copy {copy} read the same value, and both wrote.")
        }
    }
}

/// Names the copy of a request, and the request of the load that it has served then.
fn side(exchange: &Exchange, log: &Log) -> String {
    let open = log.traffic.calls.iter().filter(|it| {
        it.copy == exchange.copy
            && it.at <= exchange.sent
            && it.answer.is_none_or(|it| it.1 > exchange.sent)
    });
    let names = Vec::from_iter(open.map(|it| &it.name));
    // A copy with several threads may serve other requests meanwhile.
    match names.last().filter(|last| names.iter().all(|it| it == *last)) {
        Some(name) => format!("copy {}: {name}", exchange.copy + 1),
        None => format!("copy {}", exchange.copy + 1),
    }
}

fn events(update: Update<'_>, lock: Option<&Held>, is_stale: bool) -> Events {
    let mut all = Events::new();
    all.extend(
        update.snapshot.map(|it| (done(it), format!("{} (snapshot)", short_read(it, None)))),
    );
    all.extend(lock.map(|it| (it.from, format!("takes {}", lock_name(it)))));
    let column =
        update.access.columns.iter().map(|it| it.0.as_str()).find(|name| differs(update, name));
    let (read, mark) = (short_read(update.read, column), if is_stale { "   ← stale" } else { "" });
    all.push((done(update.read), format!("{read} → {}{mark}", result(update.read, column))));
    all.push((done(update.write), short_write(update.write, update.access, column)));
    if !std::ptr::eq(update.commit, update.write) {
        all.push((update.committed(), update.commit.request.text.clone()));
    }
    let release = lock.filter(|it| it.is_released && !it.is_of_rows);
    all.extend(release.map(|it| (it.until, format!("releases {}", lock_name(it)))));
    all
}

fn lock_name(lock: &Held) -> String {
    let is_clear = lock.is_of_rows || lock.name.to_lowercase().contains("lock");
    if is_clear { lock.name.clone() } else { format!("the lock {}", lock.name) }
}

/// Returns the value of a column in the first row that a read has got.
fn value<'e>(read: &'e Exchange, column: &str) -> Option<&'e String> {
    let reply = read.reply.as_ref()?;
    reply.rows.first()?.get(reply.columns.iter().position(|it| it.eq_ignore_ascii_case(column))?)
}

/// Whether the update changes a column that it has read. An ORM also writes those that stay.
fn differs(update: Update<'_>, column: &str) -> bool {
    let written =
        update.access.columns.iter().find(|it| it.0 == column).and_then(|it| it.1.as_ref());
    !update.access.is_insert && value(update.read, column).is_some_and(|read| written != Some(read))
}

fn result(read: &Exchange, column: Option<&str>) -> String {
    let shown = |column: &str, value: &str| read.request.secrecy_of(column).shown(value).to_owned();
    let first_row = read.reply.as_ref().and_then(|it| Some((it.rows.first()?, &it.columns)));
    match (column.and_then(|it| Some(shown(it, value(read, it)?))), first_row) {
        (Some(value), _) => value,
        (_, Some((row, columns))) => {
            let names = columns.iter().map(String::as_str).chain(std::iter::repeat(""));
            Vec::from_iter(names.zip(row).map(|it| shown(it.0, it.1))).join(", ")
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

fn short_read(read: &Exchange, column: Option<&str>) -> String {
    let request = &read.request;
    let is_long = request.text.len() > if column.is_some() { LONG } else { 2 * LONG };
    match request.accesses.first().filter(|_| request.statement.is_sql() && is_long) {
        Some(access) => {
            format!("SELECT {} FROM {}{}", column.unwrap_or("…"), access.place, filter(access))
        }
        None => request.text.clone(),
    }
}

fn short_write(write: &Exchange, access: &Access, column: Option<&str>) -> String {
    let assigned = access.columns.iter().find(|it| Some(it.0.as_str()) == column);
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

/// Returns the faults that have hit a copy within a time.
fn faults(copy: usize, [from, until]: [SimTime; 2], settings: &Settings, log: &Log) -> Events {
    let own = log.run.faults.iter().filter_map(|it| {
        let (at, length) = (it.began_at?, it.fault.length.unwrap_or_default());
        let is_own = it.fault.action.nodes().first() == Some(&settings.copies[copy].as_str());
        let time = size_in_words(length);
        let words = match it.fault.action {
            Action::Pause { .. } => format!("(paused for {time})"),
            Action::HoldMessage { .. } => format!("(its next request is late by {time})"),
            Action::Partition(_) => format!("(cut off for {time})"),
            Action::Crash { .. } | Action::PowerLoss { .. } => "(crashed)".to_owned(),
            Action::DropConnection { .. } => "(its connections are reset)".to_owned(),
            _ => format!("({})", fencepost_faults::in_words(it.fault.kind())),
        };
        (is_own && at <= until && at + length >= from).then_some((at, words))
    });
    own.rev().take(MOST_SHOWN).collect()
}

/// The events of one instant are in the order of the sides, except at the instant `swapped`.
fn rows(sides: &[Events], swapped: Option<SimTime>) -> Vec<Row> {
    let all = sides
        .iter()
        .enumerate()
        .flat_map(|(side, it)| it.iter().map(move |it| (it.0, side, &it.1)));
    let mut all = Vec::from_iter(all);
    all.sort_by_key(|(at, side, _)| (*at, Some(*at) == swapped && *side == 0));
    all.into_iter().map(|(_, side, text)| Row { side, text: text.clone() }).collect()
}
