//! Finds where the turns of a worker's loop begin, and what starts them.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use fencepost_protocols::Control;
use fencepost_search::table::EVERYDAY;

use crate::log::{AT_ONCE, Exchange, Job, Log};
use crate::plan::{Role, Roles};

/// One turn commits the same write at most so often.
const MOST_WRITES_OF_TURN: usize = 4;
/// A scheduler starts a job within this time of its tick.
const PUNCTUAL: Duration = Duration::from_millis(20);

/// Returns the shape of the request with which a turn begins. A process starts at the top of its loop, so that is the
/// first request which comes again and again. `is_shared` says whether other copies use the data of a request.
/// `working_jobs` says how many jobs have written data, if each begins with a shape.
pub fn opening(
    copies: &Range<usize>,
    log: &Log,
    roles: &Roles,
    is_shared: &dyn Fn(&Exchange) -> bool,
    working_jobs: &dyn Fn(u64) -> usize,
) -> Option<u64> {
    let mut commits = BTreeMap::<_, BTreeSet<_>>::new();
    for (place, commit) in log.traffic.committed() {
        let write = &log.traffic.exchanges[place];
        if copies.contains(&write.copy) && roles.of(&write.request) == Role::Write {
            commits.entry((write.copy, write.request.shape())).or_default().insert(commit.sent);
        }
    }
    let (&(busiest, _), times) = commits.iter().max_by_key(|it| it.1.len())?;
    let own = Vec::from_iter(
        log.traffic
            .exchanges
            .iter()
            .filter(|it| it.copy == busiest && !it.request.is_of_connection()),
    );
    let mut places = BTreeMap::<_, Vec<usize>>::new();
    own.iter()
        .enumerate()
        .for_each(|(place, it)| places.entry(it.request.shape()).or_default().push(place));
    let can_open = |places: &&Vec<usize>| {
        let (first, last) = (own[places[0]], own[places[places.len() - 1]]);
        let comes_again = times.len() == 1
            || places.len() * MOST_WRITES_OF_TURN >= times.len()
                && Some(&last.sent) > times.first();
        let pairs = || places.iter().filter_map(|it| Some((own[*it], *own.get(it + 1)?)));
        let followed = pairs()
            .filter(|(one, next)| one.done.is_some_and(|it| next.sent <= it + AT_ONCE))
            .count();
        // Another thread waits for the next message while the job runs.
        let overtaken = pairs()
            .filter(|(one, next)| {
                one.done.is_none_or(|it| next.sent + AT_ONCE < it)
                    && one.connection != next.connection
            })
            .count();
        let is_work = roles.of(&first.request) != Role::Other
            || matches!(first.request.control, Some(Control::Begin | Control::CommitAndBegin));
        // A heartbeat has its own data and its own timer.
        let is_in_job = roles.of(&first.request) >= Role::Take
            || places.iter().any(|it| is_shared(own[*it]))
            || 2 * followed > places.len();
        comes_again && is_work && is_in_job && 2 * overtaken <= places.len()
    };
    let mut all = Vec::from_iter(places.iter().filter(|it| can_open(&it.1)));
    all.sort_by_key(|it| it.1[0]);
    let first = *all.first()?.0;
    // The start of a framework can look like a part of its jobs. The loop then begins where the copy waits for work.
    let wait = |place: &usize| {
        own.get(place + 1).map_or(log.span.closed, |it| it.sent).saturating_since(own[*place].sent)
    };
    all[1..].sort_by_key(|it| Reverse(it.1.iter().map(wait).max()));
    let divides = |shape: &u64| working_jobs(*shape) * MOST_WRITES_OF_TURN >= times.len();
    Some(all.iter().map(|it| *it.0).find(divides).unwrap_or(first))
}

/// Returns each job that follows another one of its copy, with the rest between the two.
pub fn rests<'j>(jobs: &[&'j Job]) -> Vec<(&'j Job, Duration)> {
    let mut last = BTreeMap::new();
    jobs.iter()
        .filter_map(|it| Some((*it, it.began.saturating_since(last.insert(it.copy, it.last)?))))
        .collect()
}

/// Whether the copies wake up at the same part of a second after each long rest. A loop that sleeps drifts by its work.
pub fn is_scheduled(jobs: &[&Job]) -> bool {
    let wakes = Vec::from_iter(rests(jobs).into_iter().filter(|it| it.1 > EVERYDAY).map(|it| it.0));
    let is_on_tick = |job: &&Job| {
        (job.began + PUNCTUAL).saturating_since(wakes[0].began).subsec_nanos()
            <= 2 * PUNCTUAL.subsec_nanos()
    };
    let are_together = wakes
        .windows(2)
        .any(|it| it[0].copy != it[1].copy && it[1].began <= it[0].began + PUNCTUAL);
    are_together && wakes.iter().all(is_on_tick)
}
