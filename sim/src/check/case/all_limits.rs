//! Puts all faults together that the user's limits allow. They use up the same lease.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_faults::{Action, Fault};

use super::slow_holder::with_slow_holder;
use super::{Blocked, Case, CaseName};
use crate::check::assume::Assumed;
use crate::check::margin::Margin;
use crate::check::probe::{Moment, Probe, TRIP, fault};
use crate::check::runner::Runner;
use crate::check::times;
use crate::judge::Level;
use crate::scenario::Scenario;
use crate::world::RETRANSMISSION_TIMEOUT;

/// The cut and the delay of the write begin this long before the pause ends.
pub(super) const OVERLAP: Duration = Duration::from_micros(50);

/// The case tries further seeds until its runs have taken this many events.
const MOST_EVENTS: u64 = 300_000;
const MOST_SEEDS: u64 = 40;

/// Runs the case. `None` if the user's limits allow no two faults together.
pub fn all_limits(
    base: &Scenario,
    probe: &Probe,
    (margins, cases): (&[Margin], &[Case]),
    assumed: &Assumed,
    runner: &mut Runner<'_>,
) -> Option<Case> {
    let sum = sum_of_limits(base, probe, margins, runner);
    if sum.as_ref().is_some_and(|it| it.level == Level::LosesData) {
        return sum;
    }
    let Some(slow) = with_slow_holder(base, probe, (margins, cases), assumed, runner) else {
        return sum;
    };
    sum.filter(|sum| sum.level >= slow.level).or(Some(slow))
}

/// Adds up the faults that have a size. `None` if the user has set no limit, or only one fault has a size and that is no cut.
fn sum_of_limits(
    base: &Scenario,
    probe: &Probe,
    margins: &[Margin],
    runner: &mut Runner<'_>,
) -> Option<Case> {
    let size = |margin: &Margin| match margin.assumed_ms {
        Some(limit) => limit,
        // Such a fault may have any size. If it breaks the lock alone, its margin says so.
        None if margin.level == Level::Holds => margin.tried_up_to_ms,
        None => 0,
    };
    margins.iter().find(|it| it.assumed_ms > Some(0))?;
    let sizes: Vec<Duration> = margins.iter().map(size).map(Duration::from_millis).collect();
    let sizes: [Duration; 4] = sizes.try_into().ok()?;
    // The margin of a cut tries no slow grant, so a cut needs no second fault here.
    let [_, cut, ..] = sizes;
    if cut.is_zero() && sizes.iter().filter(|size| !size.is_zero()).count() < 2 {
        return None;
    }
    let mut case = Case::new(CaseName::AllLimits, probe.hold);
    let waiter = (!probe.renews()).then(|| probe.after_wait(base, runner)).flatten();
    let before = runner.events;
    // Where rivals poll or servers work in ticks, the seed decides when the lock passes on.
    for seed in 0..if probe.rival_waits() { MOST_SEEDS } else { 1 } {
        let Some(probe) = Probe::new(base, probe.hold, seed, runner) else { continue };
        let mut all = all_orders(base, &probe, sizes, runner);
        if let Some(waiter) = waiter.as_ref().and_then(|it| it.again(base, it.hold, seed, runner)) {
            all.extend(all_orders(base, &waiter, sizes, runner));
        }
        for scenario in all {
            let Some(outcome) = runner.run(&scenario) else { break };
            case.add(scenario, &outcome, "", Blocked::default());
            if case.level == Level::LosesData {
                return Some(case);
            }
        }
        if runner.events - before > MOST_EVENTS {
            break;
        }
    }
    Some(case.not_judged(runner.failure.clone()))
}

/// Returns the runs for the holder of one probe.
fn all_orders(
    base: &Scenario,
    probe: &Probe,
    sizes: [Duration; 4],
    runner: &mut Runner<'_>,
) -> Vec<Scenario> {
    let [pause, cut, clock, late] = sizes;

    let renewal = probe.latest_renewal();
    let shorter = renewal.and_then(|renewal| probe.ending_before(base, renewal, runner));
    let probes = || shorter.iter().chain([probe]);
    let moments = renewal.map(|it| (probe, it)).into_iter();
    let moments = moments.chain(probes().map(|it| (it, it.write)));
    let mut all: Vec<_> = moments.flat_map(|(it, at)| scenarios(it, at, sizes, None)).collect();
    for probe in probes().filter(|it| !cut.is_zero() && !it.quorum().is_empty()) {
        let mut writes = BTreeSet::new();
        for (moment, cut) in early_cuts(probe, cut) {
            let usual = probe.write.at;
            let Some(probe) = probe.after_cut(moment, &cut, runner) else { continue };
            if writes.insert(probe.write.at) {
                // A holder that learns of the cut during its pause does not write.
                for pause in BTreeSet::from([Duration::ZERO, pause]) {
                    let sizes = [pause, Duration::ZERO, clock, late];
                    all.extend(scenarios(&probe, probe.write, sizes, Some(cut.clone())));
                }
            }
            // Once a slow grant has reached the holder, a quicker one leaves it more of its lease.
            if matches!(cut.action, Action::Delay { by, .. } if probe.write.at.abs_diff(usual + by) < TRIP)
            {
                break;
            }
        }
    }
    all.extend(with_late_rival(probe, pause, clock));
    all
}

/// Returns the faults of the network that come before the other faults: a cut at a renewal, a cut at the grant, and a
/// grant that is only slow.
fn early_cuts(probe: &Probe, cut: Duration) -> Vec<(Moment, Fault)> {
    let after_grant = Moment { at: probe.granted + TRIP, renewed: probe.granted };
    let at_work = probe.latest_renewal().unwrap_or(after_grant);
    let mut all = vec![(at_work, fault(at_work.at, Some(cut), probe.cut()))];
    let Some(reply) = probe.reply else { return all };
    // A grant that is later than its lease breaks the lock alone.
    let lease = times::lease_in_reach(&probe.scenario).unwrap_or_default();
    let sent = reply.renewed + Duration::from_nanos(1);
    // No shorter cut differs from one that lasts until TCP sends again.
    let shortest = RETRANSMISSION_TIMEOUT.min(cut);
    let mut size = lease.min(cut).max(shortest);
    while size >= shortest {
        let slow = Action::Delay { groups: probe.sides(), by: size };
        all.push((reply, fault(reply.at, Some(size), probe.cut())));
        all.push((reply, fault(sent, Some(probe.granted.saturating_sub(sent)), slow)));
        // A client gives up on a grant that is too late, so a shorter fault can be worse.
        size -= size / 8;
    }
    all
}

/// Lets the other node of a schedule come late to its tick, by its clock and by a pause.
fn with_late_rival(probe: &Probe, pause: Duration, clock: Duration) -> Option<Scenario> {
    probe.scenario.shop.lock_use.job.as_ref().filter(|_| !pause.is_zero() && !clock.is_zero())?;
    let by_nanos = -i64::try_from(clock.as_nanos()).ok()?;
    let due = (probe.due + clock).saturating_sub(TRIP);
    let late = |node: String| {
        let step = fault(Duration::ZERO, None, Action::ClockJump { node: node.clone(), by_nanos });
        [step, fault(due, Some(pause), Action::Pause { node })]
    };
    let faults = probe.rivals().into_iter().flat_map(late).collect();
    Some(probe.with(faults, probe.scenario.opens_after() + TRIP, due + pause + probe.tail()))
}

/// A clock steps, the holder stops, and then its renewal and its write are late. `earlier` comes before all that.
fn scenarios(
    probe: &Probe,
    moment: Moment,
    [pause, cut, clock, late]: [Duration; 4],
    earlier: Option<Fault>,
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
    let delays = delays.map(|(at, length, action)| fault(at, Some(length), action));
    let delays: Vec<Fault> = earlier.into_iter().chain(delays).collect();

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
