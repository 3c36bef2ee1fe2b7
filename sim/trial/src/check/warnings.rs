//! What the user should know about a run besides its verdict.

use super::coverage::{deaths, has_trigger};
use super::evidence::sees_data;
use super::progress::{describe, forgotten_locks, lockout};
use crate::log::Log;
use crate::plan::Trigger;
use crate::settings::Settings;
use crate::time::Time;

pub fn of(settings: &Settings, log: &Log) -> Vec<String> {
    let observations = &log.observations;
    let mut warnings = observations.lines.misspelt.clone();
    // With one holder, these two are doubts.
    if observations.contention.holders.len() > 1 {
        warnings.extend(deaths(log));
        warnings.extend(observations.refusal.iter().map(|(error, next_step)| {
            format!("The model refused a command ({error}). {next_step}")
        }));
    }
    warnings.extend(log.host.closed_ports.iter().chain(&log.host.warnings).cloned());
    warnings.extend(observations.restarted.iter().map(|(copy, ended)| {
        let name = &settings.copies[*copy];
        format!("{name} ended with {ended} after a fault, and fencepost started it again.")
    }));
    warnings.extend(blind_spots(settings, log));
    warnings
}

fn blind_spots(settings: &Settings, log: &Log) -> impl Iterator<Item = String> {
    let (shop, infers_holds) = (&log.observations.shop, log.plan.reading.infers_holds);
    let sees_writes = log.steps.last().is_some_and(|it| it.writes > 0);
    let mut named = log.made.iter().filter_map(|it| log.plan.named().get(it.entry));
    let has_points = settings.has_verify && !shop.is_used && named.any(|it| it.interrupts_work());
    let has_passed = log.verification.as_ref().is_some_and(|it| it.passed);
    let fails_untouched = log.host.untouched.as_ref().is_some_and(|it| !it.passed);
    let fails_alike = log.verification.as_ref().zip(log.host.untouched.as_ref()).is_some_and(
        |(it, untouched)| (&it.ended, &it.output) == (&untouched.ended, &untouched.output),
    );
    let others = [
        (
            has_passed && log.host.verify_reads.is_some_and(|it| !it.server && !it.changed_file),
            "`--verify` read no server and no file that the run has changed. So it may pass on any data.",
        ),
        (
            infers_holds && settings.has_load && !log.is_silent(),
            "The copies take more than one lock. So fencepost ignored their lines, and did not judge two holders.",
        ),
        (
            infers_holds && settings.has_load && log.is_silent(),
            "Only the data was judged. To judge two holders too, print `fencepost: acquired` and `fencepost: released`.",
        ),
        (
            infers_holds && !settings.has_load,
            "No copy printed `fencepost: acquired`, so only the data was judged, and not two holders. A test runner may hide the \
                 output: pytest needs `-s`.",
        ),
        (
            log.plan.is_of_search()
                && settings.has_verify
                && !shop.is_used
                && log.span.time == Time::Virtual
                && !sees_data(log)
                && !sees_writes
                || has_points && !sees_writes,
            "fencepost does not see your database, so it also aims its faults at five points of a hold. They can miss a step that \
                 takes less than a fifth of the hold, such as the time between two writes.",
        ),
        (
            has_points && sees_writes,
            "These faults begin at five points of a hold. Without `--faults` and `--seeds`, they begin at each statement.",
        ),
        (
            shop.has_token_on_order && !shop.has_token_on_read,
            "The orders have a token and the reads have none. A late order can then arrive between the next holder's read and its \
                 order. Send the token with the read too: `GET /stock?token=12`.",
        ),
        (
            settings.has_own_stock && !shop.is_used,
            "`--stock` had no effect, because no copy used the shop.",
        ),
        (
            log.host.leaves_data() && !settings.has_setup,
            "Without `--setup`, each run begins with the data that the last one has left.",
        ),
        (
            settings.has_verify
                && !has_points
                && has_trigger(log, Trigger::Time)
                && !has_trigger(log, Trigger::Look)
                && !shop.is_used,
            "fencepost does not see your database, so the faults followed the clock. They can miss a short time between a check and \
                 the write.",
        ),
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
    let outside = log.observations.shop.wrote_outside.map(|(copy, at)| {
        let name = &settings.copies[copy];
        format!("{name} sent `POST /order` at {at}, outside of a hold. Finish each write before the release.")
    });
    let stays = forgotten_locks(log).next().map(|it| describe(it, settings, log) + ".");
    let kept = lockout(log, false).map(|(_, detail)| {
        format!("Under a fault, {detail}. Let the copies rest for longer than the lease to see whether such a lock ends.")
    });
    outside.into_iter().chain(stays).chain(kept).collect()
}
