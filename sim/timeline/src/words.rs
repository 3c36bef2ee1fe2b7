//! Short texts: counts, durations, kinds of violations, the target of a fault.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_faults::{Action, Fault, HOLDER, REQUESTER, REST};

use crate::explain::rounded;
use crate::judge::{Books, ViolationKind};
use crate::world::history::{Event, History, Record};
pub use crate::world::words::count;
use crate::world::{FaultOutcome, SimTime};

/// Says what [`Waits::idle`](crate::judge::Waits::idle) measures. `None` for less than a second:
/// every lock needs some time to go from one client to the next.
pub fn idle(longest: Duration) -> Option<String> {
    (longest >= Duration::from_secs(1)).then(|| {
        let longest = seconds(longest);
        format!("for up to {longest}, clients waited, none held the lock, and no fault was active")
    })
}

/// Formats seconds with three decimal places, like [`SimTime`].
pub fn seconds(duration: Duration) -> String {
    SimTime::after(duration).to_string()
}

/// Lists kinds of violations: `two-holders, oversell`.
pub fn kinds<'k>(kinds: impl IntoIterator<Item = &'k ViolationKind>) -> String {
    kinds.into_iter().map(|kind| kind.as_str()).collect::<Vec<_>>().join(", ")
}

/// Says why the store has refused a token or a version. Only the strict check refuses one that equals its `mark`.
pub fn why_refused(noun: &str, token: u64, mark: u64) -> String {
    match token == mark {
        true => format!("{noun} {token} is stored already"),
        false => format!("its {noun} {token} is behind {mark}"),
    }
}

/// Returns the first `most` characters of a text, with an ellipsis if the text is longer.
pub fn cut(text: &str, most: usize) -> String {
    match text.char_indices().nth(most) {
        Some((place, _)) => format!("{}…", &text[..place]),
        None => text.to_owned(),
    }
}

/// Returns the target of a fault: `buyer-1`, `buyer-1 | redis`, `redis -> buyer-2`.
pub fn target(action: &Action) -> String {
    action.target()
}

/// Describes a fault by its effect, such as `buyer-1 stops for 15 s`.
pub fn clause(fault: &Fault) -> String {
    let size = match fault.action {
        Action::Delay { by, .. } => format!(" (each takes {} longer)", spaced(by)),
        Action::SlowDisk { by, .. } => format!(" (an fsync takes {} longer)", spaced(by)),
        _ => String::new(),
    };
    without_size(fault) + &size
}

fn without_size(fault: &Fault) -> String {
    let lasting = fault.length.map(|length| format!(" for {}", spaced(length))).unwrap_or_default();
    let in_words = |node: &str| match node {
        HOLDER => "the holder".to_owned(),
        REQUESTER => "the client behind the event".to_owned(),
        REST => "the other clients and servers".to_owned(),
        node => node.to_owned(),
    };
    let action = fault.action.renamed(in_words);
    let (one, other) = action.sides();
    let other = if other.is_empty() { "all other nodes".to_owned() } else { list(other) };
    action.clause(&list(one), &other, &lasting, spaced)
}

/// The same as a whole sentence, for a step.
pub(crate) fn with_size(fault: &Fault) -> String {
    match &fault.action {
        Action::Delay { groups, by } => {
            let lasting =
                fault.length.map(|it| format!("for {}, ", spaced(it))).unwrap_or_default();
            let other = match groups.other.is_empty() {
                true => "all other nodes".to_owned(),
                false => list(&groups.other),
            };
            let (one, by) = (list(&groups.one), spaced(*by));
            format!("{lasting}messages between {one} and {other} take {by} longer")
        }
        Action::SlowDisk { by, .. } => {
            format!("{}: an fsync takes {} longer", without_size(fault), spaced(*by))
        }
        _ => clause(fault),
    }
}

/// Returns when a fault has held its message back, if it is of that kind.
fn held_at(history: &History, outcome: &FaultOutcome) -> Option<SimTime> {
    let action =
        Some(&outcome.fault.action).filter(|it| matches!(it, Action::HoldMessage { .. }))?;
    let is_its_message = |record: &&Record| {
        let Event::Held(message) = record.event else { return false };
        let sent = history.message(message);
        outcome.began_at <= Some(record.at)
            && action.nodes() == [sent.from, sent.to].map(|it| history.name(it))
    };
    history.records().iter().find(is_its_message).map(|it| it.at)
}

/// Returns the time of a fault's step. One that holds a message back can wait long for that message.
pub fn struck_at(history: &History, outcome: &FaultOutcome) -> Option<SimTime> {
    held_at(history, outcome).or(outcome.began_at)
}

/// Returns a fault with the length that the run has felt. A message is held back until the end of its fault, so one that
/// is sent long after the begin waits for less.
pub fn as_it_struck(history: &History, outcome: &FaultOutcome) -> Fault {
    let fault = &outcome.fault;
    let shorter = || {
        let delay = outcome.over_at()?.checked_sub(held_at(history, outcome)?.elapsed())?;
        (rounded(delay) < rounded(fault.length?)).then(|| rounded(delay))
    };
    Fault { length: shorter().or(fault.length), ..fault.clone() }
}

/// Formats a duration with a space before its unit: `15 s`, `1.5 s`, `200 ms`.
pub fn spaced(duration: Duration) -> String {
    let units = [(1_000_000_000, "s"), (1_000_000, "ms"), (1_000, "µs"), (1, "ns")];
    let units = units.map(|(nanos, name)| (Duration::from_nanos(nanos), name));
    let (unit, name) = units.into_iter().find(|(unit, _)| duration >= *unit).unwrap_or(units[0]);
    format!("{} {name}", fencepost_faults::rounded(duration, unit, 3))
}

/// Joins items: `one`, `one and two`, `one, two and three`. Clauses with a subject get a comma before `and`.
pub fn list(items: &[String]) -> String {
    let are_clauses = items.iter().any(|item| item.contains(' '));
    let and = if are_clauses { ", and " } else { " and " };
    match items {
        [] => String::new(),
        [one] => one.clone(),
        [others @ .., last] => format!("{}{and}{last}", others.join(", ")),
    }
}

/// Returns the text with a capital first letter, unless it begins with the name of a node.
pub fn capitalised(text: &str) -> String {
    let first_word = text.split(' ').next().unwrap_or_default();
    if first_word.contains(|letter: char| !letter.is_alphabetic()) {
        return text.to_owned();
    }
    let mut letters = text.chars();
    let first = letters.next().map(|first| first.to_uppercase().to_string()).unwrap_or_default();
    first + letters.as_str()
}

/// Words what a Redis server has: `a stock of 4`.
pub(crate) fn stock(stock: Option<u64>) -> String {
    stock.map_or("no stock".to_owned(), |it| format!("a stock of {it}"))
}

/// The end of the verdict on runs that do not meet `expect.never`.
pub fn but_never(never: &BTreeSet<ViolationKind>) -> String {
    format!(", but expected: at most an overlap, and no {}", kinds(never))
}

/// Returns the clause for a kind of violation. The judge's own takes for granted that the store has the stock.
pub fn violation(kind: ViolationKind, books: &Books) -> String {
    match kind {
        ViolationKind::Oversell if books.sold <= books.initial => {
            "the shop loses count of its stock".to_owned()
        }
        ViolationKind::StaleWrite if books.redis.is_some() => {
            "a buyer that has lost the lock still changes the stock".to_owned()
        }
        _ => kind.sentence(|row| row.clause),
    }
}

/// Names who checks the tokens: Redis does for a stock that it keeps.
pub const fn checker(books: &Books) -> &'static str {
    checker_of(books.redis.is_some())
}

pub const fn checker_of(has_stock_in_redis: bool) -> &'static str {
    if has_stock_in_redis { "Redis" } else { "the store" }
}
