//! Chooses the requests that a story shows.
//!
//! A run with few requests shows them all. Otherwise it shows these:
//!
//! * The requests before a sale that goes on as usual. Leaving requests out has proved that no others can replace them.
//! * Without such a proof, the requests whose calls are rare in this run, and those that a fault has met.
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

/// Returns the places of the requests, in their order.
pub fn requests(history: &History, requests: &[Request<'_>], calls: &[Call]) -> Vec<usize> {
    if requests.len() <= MOST_REQUESTS {
        return (0..requests.len()).collect();
    }
    let faults_end = noted(history, FAULTS_END).next().map(|it| it.0);
    let before = requests.partition_point(|it| Some(it.begin) < faults_end);
    let mut shown: BTreeSet<usize> = match before {
        1..=MOST_REQUESTS => (0..before).collect(),
        _ => &rare(requests, calls) | &interrupted(history, requests),
    };
    let pairs = if is_race(history, calls, &shown) { Vec::new() } else { repeats(calls) };
    let is_shown = |it: &&[usize; 2]| it.iter().any(|it| shown.contains(it));
    shown.extend(pairs.iter().find(is_shown).or(pairs.first()).into_iter().flatten());
    shown.into_iter().collect()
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
    let pairs = same.values().flat_map(|it| it.windows(2)).filter(|it| it[1].repeats(it[0]));
    let pairs =
        pairs.filter_map(|it| Some((!it[0].is_transaction, [it[0].request?, it[1].request?])));
    BTreeSet::from_iter(pairs).into_iter().map(|it| it.1).collect()
}
