//! The title of a run's page.

use super::headline::refuses_all;
use crate::judge::{Verdict, ViolationKind};
use crate::scenario::Outcome;
use crate::writing::words;

/// Returns the violations of a run in one line, such as `Two holders of one lock; 2 sold of 1`.
pub fn claim(outcome: &Outcome) -> String {
    let verdict = &outcome.verdict;
    let kinds = verdict.kinds();
    let mut said: Vec<String> = kinds.iter().map(|kind| of_kind(*kind, verdict)).collect();
    if said.is_empty() {
        said.push(
            if refuses_all(verdict) { "nothing sold" } else { "nothing went wrong" }.to_owned(),
        );
    }
    if verdict.books.fenced_off > 0 {
        let requests = words::count(verdict.books.fenced_off, "request", "requests");
        said.push(format!("{requests} refused by the store"));
    }
    capitalised(&said.join("; "))
}

fn of_kind(kind: ViolationKind, verdict: &Verdict) -> String {
    let books = &verdict.books;
    match kind {
        ViolationKind::TwoHolders if verdict.max_holders > 2 => {
            format!("{} holders of one lock", verdict.max_holders)
        }
        ViolationKind::TwoHolders => "two holders of one lock".to_owned(),
        ViolationKind::Oversell if books.sold > books.initial => {
            format!("{} sold of {}", books.sold, books.initial)
        }
        ViolationKind::Oversell => "the books do not balance".to_owned(),
        ViolationKind::StaleWrite => "the store took a write of an earlier holder".to_owned(),
        ViolationKind::TokenRegression => "a token that did not grow".to_owned(),
        ViolationKind::ForeignRelease => "another client's lock removed".to_owned(),
        ViolationKind::StuckLock => "a lock that no client can take any more".to_owned(),
        ViolationKind::LongWait => "a client that waited too long".to_owned(),
        ViolationKind::Deadlock => "clients that waited for each other's locks".to_owned(),
        ViolationKind::TornRead => "a client that saw half an order".to_owned(),
        ViolationKind::JobRanTwice => "a job that ran twice".to_owned(),
        ViolationKind::JobMissed => "a job that no node ran".to_owned(),
        ViolationKind::TooManyHolders => {
            format!("{} holders of one semaphore", verdict.max_holders)
        }
        ViolationKind::Own(name) => format!("`{name}` broken"),
    }
}

fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().map(|first| first.to_uppercase().to_string()).unwrap_or_default();
    first + letters.as_str()
}
