//! The long run of a user's own sale.
//!
//! A usual run ends a few seconds after its last sale. A worker may recover an order much later, and a reservation may
//! expire much later. A run that waits for these costs many times as much, so only some runs are repeated with that time.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::scenario::{Failure, Outcome, Scenario};
use crate::world::sale::events::{self, CHECK_BEGINS, CHECK_FAILS, CHECK_PANICS};

/// It outlasts a reservation of a quarter of an hour, and the job that looks for it each minute.
const LONG: Duration = Duration::from_secs(17 * 60);

impl Scenario {
    /// Returns the scenario that repeats a run of a user's own sale as a long one. `None` if that run is as long.
    #[doc(hidden)]
    pub fn with_longer_sale(&self, outcome: &Outcome) -> Option<Self> {
        let short = self.clone().with_duration_of(outcome).with_plan(outcome.plan.clone());
        let long = short.clone().with_long_sale();
        (self.is_own_sale() && long.duration > short.duration).then_some(long)
    }

    pub(crate) fn with_long_sale(self) -> Self {
        let long = self.opens_after().saturating_add(LONG);
        self.with_fixed_duration(None).but(|s| s.duration = s.duration.max(long))
    }

    /// Returns the scenario with the duration of one of its runs, which may have been a long one.
    pub(crate) fn with_duration_of(self, outcome: &Outcome) -> Self {
        let Some(ran) = &outcome.sale else { return self };
        self.with_fixed_duration(None).but(|s| s.duration = ran.current_duration())
    }

    /// Repeats a run in which a check fails as a long one. Returns the short run if its failures stay, and else the long one.
    ///
    /// So each check runs once in a run, and its own writes change no result.
    pub(in crate::scenario) fn after_recovery(
        &self,
        short: Outcome,
        run: impl Fn(&Self) -> Result<Outcome, Failure>,
    ) -> Result<Outcome, Failure> {
        // Shrinking knows which of its runs need this.
        if !self.is_own_sale() || self.has_selection() {
            return Ok(short);
        }
        let failed = failed_checks(&short);
        let longer = (!failed.is_empty()).then(|| self.with_longer_sale(&short)).flatten();
        let Some(longer) = longer else { return Ok(short) };
        let long = crate::world::logging::muted(true, || run(&longer))?;
        Ok(if failed.is_subset(&failed_checks(&long)) { short } else { long.continuing(&short) })
    }
}

/// Returns the name of each check that fails, and the place of its panic.
fn failed_checks(outcome: &Outcome) -> BTreeSet<(&str, Option<&str>)> {
    let (mut all, mut current) = (BTreeSet::new(), ("", None));
    for (_, _, note) in outcome.run.history.notes() {
        match events::of_note(note) {
            Some((CHECK_BEGINS, name)) => current = (name, None),
            Some((CHECK_PANICS, place)) => current.1 = Some(place),
            Some((CHECK_FAILS, _)) => _ = all.insert(current),
            _ => {}
        }
    }
    all
}
