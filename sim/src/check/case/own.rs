//! Runs the cases that a product states itself.

use std::time::Duration;

use fencepost_product::{Conditions, Plan, Watched};

use super::{Blocked, Case, CaseName, with_one_rival};
use crate::check::assume::Assumed;
use crate::check::probe::{Probe, holding, last_until};
use crate::check::question::changed;
use crate::check::runner::Runner;
use crate::check::times;
use crate::scenario::Scenario;

/// Asks the lock's product for the runs of a case. `None` if it has no such case.
pub fn plan(name: CaseName, probe: &Probe, assumed: &Assumed) -> Option<Plan> {
    let scenario = &probe.scenario;
    let backend = scenario.backend.as_ref()?;
    let own = backend.behaviour().cases.iter().find(|it| CaseName::of(it) == name)?;
    (own.plan)(&Watched {
        backend: backend.topology(),
        masters: backend.masters(),
        replaces_after: backend.replaces_after().filter(|_| backend.can_replace_master()),
        stage: scenario.clone().but(|s| s.shop.buyers += 1).stage(),
        holder: &probe.holder,
        master: probe.master.as_ref()?,
        lease: times::lease_in_reach(scenario),
        is_role: scenario.lock.is_role(),
        has_stock: scenario.lock.has_stock(),
        opens: scenario.opens_after(),
        granted: probe.granted,
        rival_waits: probe.granted + (3 * probe.lead()).min(probe.hold / 2),
        writes: probe.write.at,
        limits: assumed.limits,
        holder_may_die: !assumed.never.contains(&CaseName::HolderKilled),
    })
}

/// Returns a scenario under other conditions, or why it cannot have them.
pub fn with(conditions: &Conditions, base: &Scenario) -> Result<Scenario, String> {
    let settings: Vec<String> = conditions.settings.iter().copied().map(str::to_owned).collect();
    let mut base = changed(base, &settings).map_err(|refused| refused.to_string())?;
    base.shop.opens = Some(base.opens_after() + conditions.later);
    base.faults.clone_from(&conditions.faults);
    Ok(base)
}

/// Adds the runs of ordinary operation under other conditions.
pub fn under(
    conditions: &Conditions,
    mut case: Case,
    (base, hold): (&Scenario, Duration),
    runner: &mut Runner<'_>,
) -> Case {
    let base = match with(conditions, base) {
        Ok(base) => base,
        Err(refused) => return case.not_judged(Some(refused)),
    };
    let hold = hold.min(conditions.longest_hold);
    let probe = Probe::new(&base, hold, 0, runner);
    let contention = conditions.contention.iter().zip(0..).map(|(length, seed)| {
        holding(&base, hold).but(|s| {
            s.seed = seed;
            last_until(s, s.opens_after() + 3 * times::every(s) + *length);
        })
    });
    for scenario in probe.iter().flat_map(with_one_rival).chain(contention) {
        let Some(outcome) = runner.run(&scenario) else { break };
        case.add(scenario, &outcome, conditions.detail, Blocked::default());
    }
    let refused =
        probe.is_none().then(|| format!("no client got the lock with {}", case.sentence.0));
    case.not_judged(runner.failure.clone().or(refused))
}
