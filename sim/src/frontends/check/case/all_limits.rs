//! Puts all faults together that the user's limits allow. They use up the same lease.

use std::time::Duration;

use fencepost_faults::{Action, Fault, FaultLimits};

use super::{Blocked, Case, CaseName};
use crate::check::probe::{Moment, Probe, fault};
use crate::check::runner::Runner;
use crate::check::times;
use crate::judge::Level;
use crate::scenario::Scenario;

/// The cut and the delay of the write begin this long before the pause ends.
const OVERLAP: Duration = Duration::from_micros(50);

/// Runs the case. `None` if fewer than two faults have a limit above zero.
pub fn all_limits(
    base: &Scenario,
    probe: &Probe,
    limits: FaultLimits,
    runner: &mut Runner<'_>,
) -> Option<Case> {
    let sizes =
        [limits.pause, limits.cut, limits.clock, limits.late_write].map(Option::unwrap_or_default);
    sizes.iter().filter(|size| !size.is_zero()).nth(1)?;
    let renewal = probe.latest_renewal();
    let shorter = renewal.and_then(|renewal| probe.ending_before(base, renewal, runner));
    let moments = renewal
        .map(|it| (probe, it))
        .into_iter()
        .chain(shorter.iter().chain([probe]).map(|it| (it, it.write)));
    let mut case = Case::new(CaseName::AllLimits, probe.hold);
    for scenario in moments.flat_map(|(probe, moment)| scenarios(probe, moment, sizes)) {
        let Some(outcome) = runner.run(&scenario) else { break };
        case.add(scenario, &outcome, "", Blocked::default());
        if case.level == Level::LosesData {
            break;
        }
    }
    Some(case.not_judged(runner.failure.clone()))
}

/// A clock steps, the holder stops, and then its renewal and its write are late.
fn scenarios(
    probe: &Probe,
    moment: Moment,
    [pause, cut, clock, late]: [Duration; 4],
) -> Vec<Scenario> {
    let holder = probe.holder.clone();
    let resumes = (moment.at + pause).saturating_sub(OVERLAP);
    let has_servers = !probe.quorum().is_empty();
    let delays = [
        (moment.at, pause, Action::Pause { node: holder.clone() }),
        (resumes, if has_servers { cut } else { Duration::ZERO }, probe.cut()),
        (resumes, late, probe.late_write()),
    ];
    let delays = delays.into_iter().filter(|(_, length, _)| !length.is_zero());
    let delays: Vec<Fault> =
        delays.map(|(at, length, action)| fault(at, Some(length), action)).collect();

    let ahead = i64::try_from(clock.as_nanos()).unwrap_or(i64::MAX);
    let step = |nodes: Vec<String>, at, by_nanos| -> Vec<Fault> {
        let nodes = nodes.into_iter().filter(|_| by_nanos != 0);
        nodes.map(|node| fault(at, None, Action::ClockJump { node, by_nanos })).collect()
    };
    let mut steps = vec![
        step(probe.clock_servers(), moment.at.saturating_sub(OVERLAP), ahead),
        step(probe.rivals(), Duration::ZERO, ahead),
        step(vec![holder], Duration::ZERO, -ahead),
    ];
    steps.dedup();

    let lease = times::lease_in_reach(&probe.scenario);
    let mut arrivals = vec![(resumes + late).saturating_sub(probe.lead())];
    arrivals.extend(lease.map(|lease| probe.at_expiry(moment, lease.saturating_sub(clock))));
    arrivals.extend(probe.rival_waits().then_some(probe.granted));
    // TCP may wait for as long as the cut has lasted.
    let written = probe.write.at.max(resumes + late + 2 * cut);
    let end = written + probe.tail();
    let run = |steps: &Vec<Fault>, rivals: &Duration| {
        probe.with([steps.clone(), delays.clone()].concat(), (*rivals).max(probe.granted), end)
    };
    steps
        .iter()
        .flat_map(|steps| arrivals.iter().map(|rivals| run(steps, rivals)).collect::<Vec<_>>())
        .collect()
}
