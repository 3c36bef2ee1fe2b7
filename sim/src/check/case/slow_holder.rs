//! Runs the cases again, while the holder stops before its write and the write is late. A lock that a case frees does
//! harm only if the holder has not finished by then.

use std::time::Duration;

use fencepost_faults::{Action, Fault};
use fencepost_product::{Conditions, Plan, Variant};

use super::all_limits::OVERLAP;
use super::{Blocked, Case, CaseName, add_variants, own, plan};
use crate::check::assume::Assumed;
use crate::check::margin::{Margin, SizedFault};
use crate::check::probe::{Probe, fault};
use crate::check::runner::Runner;
use crate::judge::Level;
use crate::scenario::Scenario;

/// The user's limits for a pause and for a late write.
#[derive(Clone, Copy)]
struct Slow {
    pause: Duration,
    late: Duration,
}

impl Slow {
    fn within(margins: &[Margin]) -> Self {
        // A fault that loses data alone would do so in every case.
        let size = |kind: SizedFault| {
            let margin =
                margins.iter().find(|it| it.fault == kind.as_str() && it.level < Level::GetsStuck);
            Duration::from_millis(margin.and_then(|it| it.assumed_ms).unwrap_or_default())
        };
        Self { pause: size(SizedFault::Pause), late: size(SizedFault::LateWrite) }
    }

    fn faults(self, probe: &Probe) -> Vec<Fault> {
        let at = probe.write.at;
        let both = [
            fault(at, Some(self.pause), Action::Pause { node: probe.holder.clone() }),
            fault((at + self.pause).saturating_sub(OVERLAP), Some(self.late), probe.late_write()),
        ];
        both.into_iter().filter(|it| it.length != Some(Duration::ZERO)).collect()
    }

    /// Returns when the holder's write reaches the store.
    fn arrival(self, probe: &Probe) -> Duration {
        probe.write.at + self.pause + self.late
    }
}

/// Returns the worst result that no case has alone. `None` if the user's limits allow no slow holder.
pub fn with_slow_holder(
    base: &Scenario,
    probe: &Probe,
    (margins, cases): (&[Margin], &[Case]),
    assumed: &Assumed,
    runner: &mut Runner<'_>,
) -> Option<Case> {
    let slow = Some(Slow::within(margins)).filter(|it| !(it.pause + it.late).is_zero())?;
    let mut worst: Option<Case> = None;
    for name in CaseName::all().into_iter().filter(|name| !name.ends_holder()) {
        let is_open = |it: &&Case| it.name == name.as_str() && it.level < Level::LosesData;
        let Some(alone) = cases.iter().find(is_open) else { continue };
        let detail = format!("{}, while the holder is slow", name.in_words());
        let mut case = Case::new(CaseName::AllLimits, probe.hold);
        match plan(name, probe, assumed) {
            Some(Plan::Faults(all)) => {
                let slowed = |it: Variant| Variant {
                    faults: [it.faults, slow.faults(probe)].concat(),
                    over: it.over.max(slow.arrival(probe)),
                    detail: detail.clone(),
                    is_late: true,
                    ..it
                };
                let all = all.into_iter().filter(|it| it.at <= probe.write.at);
                add_variants(&mut case, all.map(slowed).collect(), (base, probe), runner);
            }
            Some(Plan::Conditions(it)) => add_under(&mut case, (&it, &detail), base, slow, runner),
            Some(Plan::NotJudged(_)) | None => {}
        }
        // The other case has its own row.
        let is_news = case.level == Level::Holds || case.level > alone.level;
        if case.run.is_some() && is_news && worst.as_ref().is_none_or(|it| case.level > it.level) {
            worst = Some(case);
        }
        if worst.as_ref().is_some_and(|it| it.level == Level::LosesData) {
            break;
        }
    }
    worst.map(|it| it.not_judged(runner.failure.clone()))
}

/// Adds runs under other conditions. A rival comes just before the write arrives, or waits from the start.
fn add_under(
    case: &mut Case,
    (conditions, detail): (&Conditions, &str),
    base: &Scenario,
    slow: Slow,
    runner: &mut Runner<'_>,
) {
    // Without a holder under these conditions, the row of the case itself is not judged.
    let Ok(base) = own::with(conditions, base) else { return };
    let hold = Duration::from_millis(case.hold_ms).min(conditions.longest_hold);
    let Some(probe) = Probe::new(&base, hold, 0, runner) else { return };
    let arrival = slow.arrival(&probe);
    for rivals in [arrival.saturating_sub(probe.lead()).max(probe.granted), probe.granted] {
        let scenario = probe.with(slow.faults(&probe), rivals, arrival + probe.tail());
        let Some(outcome) = runner.run(&scenario) else { return };
        case.add(scenario, &outcome, detail, Blocked::default());
    }
}
