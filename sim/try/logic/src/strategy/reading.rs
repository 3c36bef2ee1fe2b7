//! Learns from a first run how to find the holds of a program that prints no lines, or that has
//! many locks, and which of its keys are no locks.
//!
//! For example, a worker locks in Redis and sells at the shop, but never prints
//! `fencepost: acquired`. Its next run infers the holds from its requests. Such holds serve to aim
//! faults. They are mostly too rough to judge two holders.

use super::rounds::needs_no_holds;
use crate::checkers::check;
use crate::log::{End, Log};
use crate::plan::{Faults, Reading};
use crate::settings::Settings;

/// Returns a better way to read the program than that of this run, if there is one.
pub fn learn_reading(settings: &Settings, log: &Log) -> Option<Reading> {
    let known = &log.plan.reading;
    let mut learnt = known.clone();
    if log.span.end == End::Interrupted || log.failing_request().is_some() {
        return None;
    }
    // All that this run says about the holds may rest on a key that is no lock.
    let ends_early = log.plan.rounds().is_some_and(|it| it.most_requests.is_some());
    if log.plan.ends_at.is_none() && !ends_early {
        let found = log.other_keys();
        learnt.other_keys.data.extend(found.data);
        learnt.other_keys.marks.extend(found.marks);
    }
    if learnt != *known {
        return Some(learnt);
    }
    // Only the first run of a search may learn this. Later ones have to repeat its steps.
    let is_first_run = matches!(log.plan.faults, Faults::None)
        || log.plan.rounds().is_some_and(|it| it.list.is_empty());
    if is_first_run && known.hidden_writes.is_empty() {
        learnt.hidden_writes.clone_from(&log.observations.statements.hidden_writes);
    }
    if !is_judged_without_holds(settings, log) && log.plan.rounds().is_none() {
        learn_holds(&mut learnt, settings, log);
    }
    (learnt != *known).then_some(learnt)
}

/// Returns the way to find the holds for runs that nobody steers. Rounds need no holds, and a
/// search can aim at jobs, so `calm` may have looked for none.
///
/// If no holder of one lock shows, the faults hit a copy between a read and its write. That needs no
/// knowledge of the lock.
pub(super) fn reading_of_holds(settings: &Settings, calm: &Log) -> Reading {
    let mut calm = calm.clone();
    calm.plan.is_for_rounds = false;
    let learnt = learn_reading(settings, &calm).unwrap_or_else(|| calm.plan.reading.clone());
    let has_no_holder = learnt.infers_jobs || calm.is_silent() && !calm.lock.is_asked;
    Reading { follows_work: has_no_holder && calm.shows_data(), ..learnt }
}

/// Whether the run shows neither a line nor a grant.
const fn is_blind(log: &Log) -> bool {
    log.is_silent() && !log.has_grants()
}

/// Whether the traffic and `--verify` are enough to judge a program whose holds are unknown.
fn is_judged_without_holds(settings: &Settings, log: &Log) -> bool {
    if !is_blind(log) || log.plan.reading.infers_holds || !log.shows_data() {
        return false;
    }
    match &log.verification {
        Some(verification) if verification.passed => {
            log.plan.is_for_rounds && needs_no_holds(settings, log)
        }
        // A service has ended each request, so its data is wrong whatever its holds are.
        Some(_) => settings.has_load && log.span.end == End::AllEnded,
        None => false,
    }
}

/// Chooses what stands for a hold in the next run.
fn learn_holds(learnt: &mut Reading, settings: &Settings, log: &Log) {
    let known = &log.plan.reading;
    let uses_shop = log.observations.shop.is_used;
    let has_data = uses_shop || settings.has_verify && log.copies.iter().all(|it| !it.failed);
    let has_statements =
        !uses_shop && log.steps.iter().any(|it| it.kind.request.statement.is_some());
    let infers_jobs = has_statements && (known.infers_holds || !log.lock.is_asked_of_simulated);
    // One script needs no lock.
    // With a lock for each item, only the first item has a grant that counts.
    let lacks_holds = known.infers_holds && !uses_shop && log.observations.contention.grants < 2;
    let has_several_keys = log.lock.keys.len() > 1;
    let is_without_faults = matches!(log.plan.faults, Faults::None);
    let has_own_data = has_data && !uses_shop;
    // A search aims at the holds of one lock. A failure without a fault needs no search.
    let has_passed = || !check(settings, log).has_failed;
    let has_many_locks = has_several_keys && is_without_faults && has_own_data && has_passed();
    let can_infer_more = !known.infers_holds || infers_jobs && !known.infers_jobs;
    let has_one_server = settings.servers.facts.servers.len() == 1;
    // Without this knowledge, the script that deducts a stock would stand for the lock.
    let has_only_data = lacks_holds && !known.other_keys.data.is_empty();
    let can_turn_to_jobs = !known.infers_jobs
        && (settings.has_load || has_only_data)
        && (has_statements || has_one_server);
    let has_files = has_own_data && log.host.verifies_file && !has_statements;
    let has_no_single_lock = lacks_holds && !log.lock.is_asked || has_many_locks;
    let turns_to_files = has_files && has_no_single_lock && !known.infers_jobs;
    if is_blind(log) && has_data && can_infer_more {
        learnt.infers_holds = true;
        learnt.infers_jobs = infers_jobs;
        learnt.probes_leases = settings.servers.has_stand_in && !uses_shop && !infers_jobs;
        // ZooKeeper notes no grant. Without a read at the shop, only its queues show one.
        learnt.follows_queues =
            log.lock.facts.leader_event.is_some() && !uses_shop && !has_statements;
    } else if known.probes_leases && has_statements && has_several_keys {
        // A job queue or a rate limit has many keys with a lease. The statements then say more.
        learnt.probes_leases = false;
        learnt.infers_jobs = true;
    } else if (lacks_holds || has_many_locks) && can_turn_to_jobs || turns_to_files {
        learnt.infers_holds = true;
        learnt.infers_jobs = true;
        learnt.probes_leases = false;
        learnt.reads_commands = !has_statements && can_turn_to_jobs;
        learnt.follows_files = has_files;
    }
}
