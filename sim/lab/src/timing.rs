//! The same cure with another timing. A long poll interval or a long lease can hide a violation from one scenario, and
//! prevents nothing.

use std::time::Duration;

use fencepost_faults::Action;
use fencepost_faults::toml::Accepts;
use fencepost_report::html::drawing::spaced;
use fencepost_scenario::scenario::Scenario;
use toml_edit::DocumentMut;

use crate::controls::SECTIONS;
use crate::run::limited;

/// The sections whose times cure nothing. A time of the servers can: a server that stays down for a lease, for example.
const PACE: [&str; 4] = ["lock", "shop", "network", "judge"];

/// A fault grows by at least this time.
const LEAST_GROWTH: Duration = Duration::from_secs(30);

/// A slow buyer takes this part of the lease for each of its three steps, and so ends its turn in time.
pub const STEPS_IN_A_LEASE: u32 = 5;

/// Returns variants of a scenario, each with the beginning of a sentence about it. `began` is the scenario at the
/// beginning of the task.
pub fn others(began: &Scenario, scenario: &Scenario) -> Vec<(String, Scenario)> {
    let all = [longer_faults(scenario), first_times(began, scenario), slow_work(scenario)];
    all.into_iter().flatten().filter(|(_, other)| other != scenario).collect()
}

fn longer_faults(scenario: &Scenario) -> Option<(String, Scenario)> {
    let lease = scenario.granted_lease().max(scenario.lock.lease()).unwrap_or_default();
    let more = lease.saturating_mul(2).max(LEAST_GROWTH);
    let jump = i64::try_from(more.as_nanos()).ok()?;
    let mut longer = scenario.clone();
    for fault in &mut longer.faults {
        match &mut fault.action {
            Action::ClockJump { by_nanos, .. } => {
                *by_nanos = by_nanos.saturating_add(jump * by_nanos.signum());
            }
            _ => fault.length = fault.length.map(|length| length.saturating_add(more)),
        }
    }
    longer.duration = longer.duration.saturating_add(more);
    let what = format!("If each fault is {} longer", spaced(more));
    (longer.faults != scenario.faults).then_some((what, longer))
}

fn first_times(began: &Scenario, scenario: &Scenario) -> Option<(String, Scenario)> {
    let first: DocumentMut = began.to_toml().parse().ok()?;
    let mut document: DocumentMut = scenario.to_toml().parse().ok()?;
    // Another lock has other times.
    let is_same_lock = began.lock.as_str() == scenario.lock.as_str();
    let sections = SECTIONS.iter().filter(|it| PACE.contains(&it.path));
    for section in sections.filter(|it| it.path != "lock" || is_same_lock) {
        let Some(table) = document.get_mut(section.path).and_then(|it| it.as_table_like_mut())
        else {
            continue;
        };
        for row in &section.keys {
            if matches!(row.accepts, Accepts::Time { .. } | Accepts::Times) {
                match first.get(section.path).and_then(|it| it.get(row.name)) {
                    Some(time) => table.insert(row.name, time.clone()),
                    None => table.remove(row.name),
                };
            }
        }
    }
    let mut other = limited(&Scenario::from_toml("", &document.to_string()).ok()?);
    other.duration = other.duration.max(began.duration);
    Some(("With the times from the beginning of the task".to_owned(), other))
}

fn slow_work(scenario: &Scenario) -> Option<(String, Scenario)> {
    let step = scenario.granted_lease()? / STEPS_IN_A_LEASE;
    let slow = scenario.clone().but(|s| s.shop.buyer.work = (step, step));
    let what = format!("If each step of a buyer takes {}", spaced(step));
    (step > scenario.shop.buyer.work.1).then_some((what, slow))
}
