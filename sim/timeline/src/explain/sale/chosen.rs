//! Chooses the requests that a story shows.
//!
//! A run with few requests shows them all. Otherwise it shows these:
//!
//! * The requests before a sale that goes on as usual. Leaving requests out has proved that no others can replace them.
//! * Without such a proof, the requests whose calls are rare in this run, and those that a fault has met.
//! * The requests whose transactions have written what the message of the check names, such as a seat. They take the
//!   place of the rare ones.
//! * The requests that make another write to what one of these has written, such as the job that ends its reservation.
//! * A request that repeats one of their writes, such as the second sale of a ticket. If there is none, the first two
//!   requests with the same write. After a race without a fault, the story has its cause, and needs no such request.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_scenario::own::sale::requests::{Request, noted};
use fencepost_scenario::shrink::MOST_REQUESTS;

use super::super::names::shape;
use super::calls::Call;
use crate::world::history::{Event, History};
use crate::world::sale::events::FAULTS_END;

/// A kind of request that a run has more often is a part of the usual sale.
const RARE: usize = 2;

/// So many requests can have written something that is their own, such as a seat or a reservation.
const FEW: usize = 3;

/// Returns the places of the requests, in their order. `failure` is the message of the check.
pub fn requests(
    history: &History,
    requests: &[Request<'_>],
    calls: &[Call],
    failure: &str,
) -> Vec<usize> {
    if requests.len() <= MOST_REQUESTS {
        return (0..requests.len()).collect();
    }
    let faults_end = noted(history, FAULTS_END).next().map(|it| it.0);
    let before = requests.partition_point(|it| Some(it.begin) < faults_end);
    let named = named(calls, failure);
    let mut shown: BTreeSet<usize> = match before {
        1..=MOST_REQUESTS => (0..before).collect(),
        _ if named.is_empty() => &rare(requests, calls) | &interrupted(history, requests),
        _ => interrupted(history, requests),
    };
    shown.extend(named);
    shown.extend(sequels(calls, &shown));
    let pairs = if is_race(history, calls, &shown) { Vec::new() } else { repeats(calls) };
    let is_shown = |it: &&[usize; 2]| it.iter().any(|it| shown.contains(it));
    shown.extend(pairs.iter().find(is_shown).or(pairs.first()).into_iter().flatten());
    shown.into_iter().collect()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_alphanumeric() && it != '-').filter(|it| !it.is_empty())
}

/// Returns the few requests that have added rows with the same word of the failure. A single one proves nothing, since
/// "101 orders for 100 tickets" is not about ticket 100.
fn named(calls: &[Call], failure: &str) -> BTreeSet<usize> {
    let added = Vec::from_iter(calls.iter().filter(|it| it.is_transaction).filter_map(|it| {
        let (_, rows) = it.writes.first()?.split_once(" gains ")?;
        Some((it.request?, rows))
    }));
    let writers = |word| {
        BTreeSet::from_iter(
            added.iter().filter(|it| words(it.1).any(|it| it == word)).map(|it| it.0),
        )
    };
    let mut all = BTreeSet::from_iter(words(failure)).into_iter().map(writers);
    all.find(|it| (2..=FEW).contains(&it.len())).unwrap_or_default()
}

/// Returns the requests that make another kind of write to a key or a member that few requests write, after one of these.
fn sequels(calls: &[Call], shown: &BTreeSet<usize>) -> Vec<usize> {
    let mut writers = BTreeMap::<_, Vec<(usize, &str)>>::new();
    for call in calls.iter().filter(|it| !it.is_transaction) {
        for write in &call.writes {
            let (command, _) = write.split_once(" → ").unwrap_or((write, ""));
            let (words, Some(request)) = (Vec::from_iter(command.split(' ')), call.request) else {
                continue;
            };
            // The key, and the key with its field or member.
            for subject in [words.get(1..2), words.get(1..3)].into_iter().flatten() {
                writers.entry(subject.to_vec()).or_default().push((request, words[0]));
            }
        }
    }
    let mut all = BTreeSet::new();
    for writes in writers.values().filter(|it| it.len() <= FEW) {
        let mut later = writes.iter().skip_while(|it| !shown.contains(&it.0));
        let Some(own) = later.next() else { continue };
        all.extend(later.filter(|it| it.1 != own.1).map(|it| it.0));
    }
    all.difference(shown).copied().take(FEW).collect()
}

/// Whether two of these requests began with the same reply and then wrote, in a run without faults.
fn is_race(history: &History, calls: &[Call], shown: &BTreeSet<usize>) -> bool {
    let begins = Vec::from_iter(shown.iter().filter_map(|place| {
        let mut own = calls.iter().filter(|it| it.request == Some(*place));
        own.next().filter(|_| own.any(|it| !it.writes.is_empty())).map(|it| &it.text)
    }));
    BTreeSet::from_iter(&begins).len() < begins.len()
        && !history.incidents().any(|it| matches!(it.1.event, Event::FaultBegan(_)))
}

/// Returns the text without its numbers.
fn kind(text: &str) -> String {
    shape(text).replace(['0', '1'], "#")
}

fn rare(requests: &[Request<'_>], calls: &[Call]) -> BTreeSet<usize> {
    let mut writes = vec![BTreeSet::new(); requests.len()];
    for call in calls {
        if let Some(request) = call.request {
            writes[request].extend(call.writes.iter().map(|it| kind(it)));
        }
    }
    let mut kinds = BTreeMap::<_, Vec<usize>>::new();
    for (place, writes) in writes.into_iter().enumerate().filter(|it| !it.1.is_empty()) {
        kinds.entry((writes, requests[place].has_succeeded())).or_default().push(place);
    }
    kinds.into_values().filter(|it| it.len() <= RARE).flatten().take(MOST_REQUESTS).collect()
}

fn interrupted(history: &History, requests: &[Request<'_>]) -> BTreeSet<usize> {
    let faults = history.incidents().filter(|it| matches!(it.1.event, Event::FaultBegan(_)));
    let under_way = faults.flat_map(|(began, _)| {
        let is_met =
            move |it: &Request<'_>| it.begin < began && it.end.is_some_and(|end| end.0 > began);
        (0..requests.len()).filter(move |it| is_met(&requests[*it]))
    });
    under_way.take(MOST_REQUESTS).collect()
}

/// Returns each two requests with the same write, unless most writes of that kind are the same. Those of the database
/// come first, because a check reads it.
fn repeats(calls: &[Call]) -> Vec<[usize; 2]> {
    let (mut same, mut alike) = (BTreeMap::<&str, Vec<&Call>>::new(), BTreeMap::<_, usize>::new());
    for call in calls.iter().filter(|it| it.request.is_some()) {
        for write in &call.writes {
            same.entry(write).or_default().push(call);
            *alike.entry(kind(write)).or_default() += 1;
        }
    }
    same.retain(|write, calls| 4 * calls.len() <= alike[&kind(write)]);
    let pairs =
        same.values().flat_map(|it| it.windows(2)).filter(|it| it[1].repeats(it[0]).is_some());
    let pairs =
        pairs.filter_map(|it| Some((!it[0].is_transaction, [it[0].request?, it[1].request?])));
    BTreeSet::from_iter(pairs).into_iter().map(|it| it.1).collect()
}
