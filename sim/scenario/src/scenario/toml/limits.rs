//! `[limits]`, and the check that `duration` keeps to its limit.

use std::ops::RangeInclusive;

use fencepost_faults::show;
use fencepost_faults::toml::{Keys, Row, Size, Table, Time, written};

use crate::keys::MILLISECOND;
use crate::scenario::Scenario;
use crate::world::Limits;

/// An hour of a fast machine.
const MAX_EVENTS: u64 = 100_000_000_000;
/// The smallest history that holds anything, and more memory than a scenario is worth.
const MEMORY: RangeInclusive<u64> = (1 << 20)..=(64 << 30);

fn limits(keys: &mut Keys<'_, '_>, it: &mut Limits) {
    keys.key("events", "how many events a run may have", 1..=MAX_EVENTS, &mut it.events);
    let simulated = "how much time a run may simulate";
    keys.key("simulated", simulated, Time::from(MILLISECOND), &mut it.simulated);
    keys.key("memory", "about how much memory a run may take", Size(MEMORY), &mut it.memory);
}

pub(super) fn read_limits(root: &mut Table<'_>, it: &mut Limits) {
    if let Some(mut table) = root.section("limits") {
        limits(&mut Keys::reading(&mut table), it);
        table.finish();
    }
}

/// A run is no longer than its limit.
pub(super) fn check_duration(root: &mut Table<'_>, scenario: &Scenario) {
    let limit = scenario.limits.simulated;
    if scenario.duration <= limit {
        return;
    }
    let (duration, limit) = (show(scenario.duration), show(limit));
    let help = Some(format!("shorten it, or raise the limit: [limits] simulated = \"{duration}\""));
    let message = format!("`duration` is {duration}, longer than `limits.simulated`");
    let label = format!("expected at most {limit}");
    match root.get("duration") {
        Some(value) => value.problem(message, label, help),
        None => root.problem(message + &format!(" ({duration} is the default)"), label, help),
    }
}

pub(super) fn rows(it: Limits) -> Vec<Row> {
    Row::list(|keys| limits(keys, &mut it.clone()))
}

pub(super) fn write_limits(it: Limits) -> String {
    let defaults = Limits::default();
    if it == defaults {
        return String::new();
    }
    format!("\n[limits]\n{}", written(&rows(it), &rows(defaults)))
}
