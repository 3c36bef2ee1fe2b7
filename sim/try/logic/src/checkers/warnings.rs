//! What the user should know about a run besides its verdict.
//!
//! For example, a copy has ended after a fault, and fencepost has started it again. A failure shows
//! that as a warning, and a pass as a line of its evidence. So nothing here may speak against a
//! pass: that needs a doubt.

use fencepost_product::Row;
use fencepost_search::table::{KILLED, OUTAGE, POWER_LOSS};

use super::coverage::{deaths, has_trigger};
use super::evidence::sees_data;
use super::findings::Stuck;
use super::progress::{describe, forgotten_locks, lockout};
use super::safety::{NoHolds, why_no_holds};
use crate::log::Log;
use crate::plan::{Named, Trigger};
use crate::settings::{Persistence, Settings};
use crate::time::Time;

const ONLY_DATA: &str = "Only the data was judged. To judge two holders too, print `fencepost: acquired` and `fencepost: released`.";
const NO_LINES: &str = "No copy printed `fencepost: acquired`, so only the data was judged, and not two holders. A test runner may hide the \
    output: pytest needs `-s`.";
const UNSEEN_DATA: &str = "fencepost does not see your database, so it also aims its faults at five points of a hold. They can miss a step that \
    takes less than a fifth of the hold, such as the time between two writes.";
const FIVE_POINTS: &str = "These faults begin at five points of a hold. Without `--faults` and `--seeds`, they begin at each statement.";
const BY_CLOCK: &str = "fencepost does not see your database, so the faults followed the clock. They can miss a short time between a check and \
    the write.";
const MANY_LOCKS: &str = "The copies take more than one lock. So fencepost ignored their lines, and did not judge two holders.";
const RESTARTS_EMPTY: &str =
    "The restarts were those of a Redis without persistence, which loses all its keys.";
const RESTARTS_FROM_SNAPSHOT: &str = "The restarts were those of a Redis that loads its last snapshot. With `--set 'backend.save=\"\"'`, it loses \
    all its keys.";
const RESTARTS_FROM_FILE: &str =
    "The restarts were those of a Redis that loads its append-only file.";

/// Whether a warning only says how to test more.
/// A failure needs no word on what a pass could have missed.
pub fn is_advice(warning: &str, has_failed: bool) -> bool {
    [ONLY_DATA, NO_LINES].contains(&warning)
        || has_failed && [UNSEEN_DATA, FIVE_POINTS, BY_CLOCK, MANY_LOCKS].contains(&warning)
        || has_failed
            && [RESTARTS_EMPTY, RESTARTS_FROM_SNAPSHOT, RESTARTS_FROM_FILE].contains(&warning)
}

pub fn of(settings: &Settings, log: &Log) -> Vec<String> {
    let observations = &log.observations;
    let mut warnings = observations.lines.misspelt.clone();
    // With one holder, these are doubts.
    if observations.contention.holders.len() > 1 {
        warnings.extend(deaths(log));
    }
    warnings.extend(log.host.closed_ports.iter().chain(&log.host.warnings).cloned());
    warnings.extend(restarted(log));
    let of_rounds = log
        .plan
        .rounds()
        .into_iter()
        .flat_map(|rounds| log.rounds.played.iter().map(|it| &rounds.list[it.entry].row));
    let rows = of_rounds.chain(log.made.iter().map(|it| &it.attempt.row));
    warnings.extend(kind_of_restart(rows, settings, log));
    warnings.extend(blind_spots(settings, log));
    warnings
}

/// Says that a copy has not survived a fault. A pass then relies on something that restarts it.
pub fn restarted(log: &Log) -> Option<String> {
    let (copy, ended) = log.observations.restarted.as_ref()?;
    let name = &log.copies[*copy].name;
    Some(format!("{name} ended with {ended} after a fault, and fencepost started it again."))
}

/// Says what Redis has kept, if one of these faults is a restart. A program may survive only some kinds.
pub fn kind_of_restart<'r>(
    mut faults: impl Iterator<Item = &'r Row>,
    settings: &Settings,
    log: &Log,
) -> Option<String> {
    let restarts = [KILLED.name, POWER_LOSS.name, OUTAGE.name, Named::Restart.name()];
    faults.find(|it| restarts.contains(&it.name))?;
    let text = match settings.servers.persistence? {
        Persistence::ByDefault if settings.has_setup && log.has_snapshot_of_setup() => {
            RESTARTS_FROM_SNAPSHOT
        }
        Persistence::ByDefault | Persistence::None => RESTARTS_EMPTY,
        Persistence::Snapshots => RESTARTS_FROM_SNAPSHOT,
        Persistence::AppendOnlyFile => RESTARTS_FROM_FILE,
    };
    Some(text.to_owned())
}

/// Says that two holders were not judged, and why.
const fn inferred_holds(settings: &Settings, log: &Log) -> &'static str {
    match why_no_holds(log) {
        NoHolds::NoLines if !settings.has_load => NO_LINES,
        NoHolds::NoLines => ONLY_DATA,
        NoHolds::ManyLocks => MANY_LOCKS,
    }
}

/// Returns the warnings about what the run could not see or aim at.
fn blind_spots(settings: &Settings, log: &Log) -> impl Iterator<Item = String> {
    let shop = &log.observations.shop;
    let has_own_data = settings.has_verify && !shop.is_used;
    let sees_writes = log.steps.last().is_some_and(|it| it.writes > 0) || log.shows_data();
    let mut named = log.made.iter().filter_map(|it| log.plan.named().get(it.entry));
    let has_five_points = has_own_data && named.any(|it| it.interrupts_work());
    let is_searched = log.plan.is_of_search() && log.span.time == Time::Virtual;
    let searches_unseen_data = is_searched && has_own_data && !sees_data(log);
    let follows_clock = has_trigger(log, Trigger::Time) && !has_trigger(log, Trigger::Look);
    let fails_untouched = log.host.untouched.as_ref().is_some_and(|it| !it.passed);
    let fails_alike = log.verification.as_ref().zip(log.host.untouched.as_ref()).is_some_and(
        |(it, untouched)| (&it.ended, &it.output) == (&untouched.ended, &untouched.output),
    );
    let others = [
        (log.plan.reading.infers_holds, inferred_holds(settings, log)),
        ((searches_unseen_data || has_five_points) && !sees_writes, UNSEEN_DATA),
        (has_five_points && sees_writes, FIVE_POINTS),
        (
            shop.has_token_on_order && !shop.has_token_on_read,
            "The orders have a token and the reads have none. A late order can then arrive between the next holder's read and its \
                 order. Send the token with the read too: `GET /stock?token=12`.",
        ),
        (
            log.host.leaves_data() && !settings.has_setup,
            "Without `--setup`, each run begins with the data that the last one has left.",
        ),
        (has_own_data && follows_clock && !sees_writes && !has_five_points, BY_CLOCK),
        (
            fails_alike,
            "`--verify` fails in the same way on untouched data. Check that command, unless it asks for an order.",
        ),
        (
            fails_untouched && !fails_alike,
            "`--verify` also fails on untouched data. Let it pass there, so that a replay can confirm the two requests that collided.",
        ),
    ];
    others.into_iter().filter(|(is_so, _)| *is_so).map(|(_, text)| text.to_owned())
}

/// Returns the warnings about a write outside of a hold, and about a lock that has stayed.
pub fn misuses(settings: &Settings, log: &Log) -> Vec<String> {
    let outside = log.order_outside_hold().map(|(copy, at)| {
        let name = &settings.copies[copy];
        format!("{name} sent `POST /order` at {at}, outside of a hold. Finish each write before the release, and before the lease ends.")
    });
    let stays = forgotten_locks(log)
        .next()
        .filter(|_| log.plan.rounds().is_none())
        .map(|it| describe(it, settings, log) + ".");
    // An endless lockout is a stuck lock, which `progress` reports.
    let is_endless = false;
    let kept = lockout(log, is_endless).map(|Stuck { detail, .. }| {
        format!("Under a fault, {detail}. Let the copies rest for longer than the lease to see whether such a lock ends.")
    });
    outside.into_iter().chain(stays).chain(kept).collect()
}
