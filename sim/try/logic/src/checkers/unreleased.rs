//! Finds a job that sends no release after a short delay, and so leaves its lock to the lease.
//!
//! For example, a time-out of 0.4 s cancels an order together with its `DEL lock`. That is no
//! failure: a job does well to keep its lock while one of its writes may still arrive.

use fencepost_product::Act;
use fencepost_search::table::EVERYDAY;

use crate::log::{Exchange, Log, Played};
use crate::plan::{Role, Rounds};
use crate::time::size_in_words;

pub fn unreleased_lock(played: &Played, log: &Log, rounds: &Rounds) -> Option<String> {
    let round = &rounds.list[played.entry];
    let is_short_delay = (round.is_delay() || round.row.act == Act::Cut) && round.size <= EVERYDAY;
    let kind = &rounds.workload.kinds[round.kind];
    let has_release = kind.steps.iter().any(|it| it.role == Role::Release);
    // After a fault at its request for the lock, a job may not know of the grant.
    let knows_grant =
        round.hits_waiter.is_none() && kind.steps[kind.place_of(&round.step)?].role != Role::Take;
    let job = &log.rounds.jobs.all
        [played.job.filter(|_| is_short_delay && has_release && knows_grant)?];
    let exchanges = &log.traffic.exchanges;
    let role = |it: &Exchange| rounds.workload.roles.of(&it.request);
    let is_grant = |it: &Exchange| {
        it.sent < played.began && rounds.workload.roles.takes_lock(&it.request) && it.is_granted()
    };
    let place = *job.exchanges.iter().rfind(|it| is_grant(&exchanges[**it]))?;
    let take = &exchanges[place];
    // A lock that is no write ends with its session or its transaction.
    let key = take.request.data().into_iter().next().filter(|_| take.has_written())?;
    let mut on_key = exchanges[place + 1..].iter().filter(|it| {
        it.server == take.server && it.request.data().iter().any(|it| it.name == key.name)
    });
    let next =
        on_key.find(|it| it.has_written() || it.copy == take.copy && role(it) != Role::Take)?;
    if role(next) != Role::Take || Some(next.sent) <= played.healed {
        return None;
    }
    Some(format!(
        "{} The job then sent no release, and the next grant came {} after its own. \
         Release on every path on which no write is under way.",
        log.sentence_of_round(played)?,
        size_in_words(next.sent.saturating_since(take.sent))
    ))
}
