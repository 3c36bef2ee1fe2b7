//! The title of a run's page.

use fencepost_scenario::scenario::Outcome;
use fencepost_timeline::words;
use fencepost_world::judge::ViolationKind;

use super::headline::{refuses_all, sells_twice_within_stock, stuck_until};

/// Returns the violations of a run in one line, such as `Two holders of one lock; 2 sold of 1`.
pub fn claim(outcome: &Outcome) -> String {
    let verdict = &outcome.verdict;
    let kinds = verdict.kinds();
    let mut said: Vec<String> = kinds.iter().map(|kind| of_kind(*kind, outcome)).collect();
    said.extend(fencepost_timeline::evidence::missing_items(&verdict.books));
    if said.is_empty() {
        said.push(
            if refuses_all(verdict) { "nothing sold" } else { "nothing went wrong" }.to_owned(),
        );
    }
    if verdict.books.fenced_off > 0 {
        let requests = words::count(verdict.books.fenced_off, "request", "requests");
        said.push(format!("{requests} refused by {}", words::checker(&verdict.books)));
    }
    capitalised(&said.join("; "))
}

fn of_kind(kind: ViolationKind, outcome: &Outcome) -> String {
    let (verdict, books) = (&outcome.verdict, &outcome.verdict.books);
    match kind {
        ViolationKind::StuckLock if stuck_until(outcome).is_some() => {
            "a lock that is stuck for a time".to_owned()
        }
        ViolationKind::NoProgress if books.sold > 0 => "a shop that stops selling".to_owned(),
        ViolationKind::StaleWrite if books.redis.is_some() => {
            "a write of an earlier holder".to_owned()
        }
        ViolationKind::Oversell if sells_twice_within_stock(books) => match books.oversold() {
            1 => "1 item sold twice".to_owned(),
            orders => format!("{orders} orders for an item that another order has"),
        },
        ViolationKind::TwoHolders if verdict.max_holders > 2 => {
            format!("{} holders of one lock", verdict.max_holders)
        }
        ViolationKind::Oversell if books.sold > books.initial => {
            format!("{} sold of {}", books.sold, books.initial)
        }
        ViolationKind::TooManyHolders => {
            format!("{} holders of one semaphore", verdict.max_holders)
        }
        ViolationKind::NoProgress if books.sold > 0 => "a shop that stops selling".to_owned(),
        _ => kind.sentence(|row| row.title),
    }
}

fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().map(|first| first.to_uppercase().to_string()).unwrap_or_default();
    first + letters.as_str()
}
