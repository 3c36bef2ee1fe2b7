//! Learns from a first run how to find the holds of a program that prints no lines, or that has many locks.

use super::rounds::needs_no_holds;
use crate::checkers::check;
use crate::log::{End, Log};
use crate::plan::{Faults, Reading};
use crate::settings::Settings;

/// Returns a better way to read the program than that of this run, if there is one.
pub fn learn_reading(settings: &Settings, log: &Log) -> Option<Reading> {
    let (known, uses_shop) = (&log.plan.reading, log.observations.shop.is_used);
    let mut learnt = known.clone();
    // Only the first run of a search may learn this. Later ones have to repeat its steps.
    let is_first = matches!(log.plan.faults, Faults::None)
        || log.plan.rounds().is_some_and(|it| it.list.is_empty());
    if is_first && known.hidden_writes.is_empty() {
        learnt.hidden_writes.clone_from(&log.observations.statements.hidden_writes);
    }
    let has_data = uses_shop || settings.has_verify && log.copies.iter().all(|it| !it.failed);
    let is_blind = log.is_silent() && !log.has_grants();
    let has_statements =
        !uses_shop && log.steps.iter().any(|it| it.kind.request.statement.is_some());
    let infers_jobs = has_statements && (known.infers_holds || !log.lock.is_asked_of_simulated);
    // One script needs no lock. With a lock for each item, only the first item has a grant that counts.
    let lacks_holds = known.infers_holds && !uses_shop && log.observations.contention.grants < 2;
    // A search aims at the holds of one lock. A failure without a fault needs no search.
    let has_many_locks = log.lock.keys.len() > 1
        && matches!(log.plan.faults, Faults::None)
        && has_data
        && !uses_shop
        && !check(settings, log).has_failed;
    // A service has ended each request, so its data is wrong whatever its holds are.
    let is_enough = |has_passed| {
        if has_passed {
            log.plan.is_for_rounds && needs_no_holds(settings, log)
        } else {
            settings.has_load && log.span.end == End::AllEnded
        }
    };
    let is_judged = is_blind
        && !known.infers_holds
        && log.shows_data()
        && log.verification.as_ref().is_some_and(|it| is_enough(it.passed));
    if is_judged || log.plan.rounds().is_some() {
        return (learnt != *known && log.span.end != End::Interrupted).then_some(learnt);
    }
    if is_blind && has_data && (!known.infers_holds || infers_jobs && !known.infers_jobs) {
        (learnt.infers_holds, learnt.infers_jobs) = (true, infers_jobs);
        learnt.probes_leases = settings.servers.has_stand_in && !uses_shop && !infers_jobs;
    } else if known.probes_leases && has_statements && log.lock.keys.len() > 1 {
        // A job queue or a rate limit has many keys with a lease. The statements then say more.
        (learnt.probes_leases, learnt.infers_jobs) = (false, true);
    } else if (lacks_holds || has_many_locks)
        && !known.infers_jobs
        && (has_statements || settings.servers.facts.servers.len() == 1)
        && settings.has_load
    {
        (learnt.infers_holds, learnt.infers_jobs) = (true, true);
        (learnt.probes_leases, learnt.reads_commands) = (false, !has_statements);
    }
    (learnt != *known && log.span.end != End::Interrupted).then_some(learnt)
}
