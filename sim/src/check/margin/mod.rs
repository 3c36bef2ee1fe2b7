//! Finds the smallest size of a fault that breaks a lock.

mod attempt;
mod busy;
mod search;

use std::time::Duration;

use fencepost_faults::FaultLimits;
use serde::Serialize;

use self::search::search;
use super::cause;
use super::probe::Probe;
use super::runner::Runner;
use super::times::{self, millis};
use crate::judge::{Level, ViolationKind};
use crate::scenario::Scenario;

/// The faults that have a size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SizedFault {
    Pause,
    Cut,
    Clock,
    LateWrite,
}

impl SizedFault {
    pub const ALL: [Self; 4] = [Self::Pause, Self::Cut, Self::Clock, Self::LateWrite];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::Cut => "cut",
            Self::Clock => "clock",
            Self::LateWrite => "late-write",
        }
    }

    pub const fn limit_in(self, limits: &mut FaultLimits) -> &mut Option<Duration> {
        match self {
            Self::Pause => &mut limits.pause,
            Self::Cut => &mut limits.cut,
            Self::Clock => &mut limits.clock,
            Self::LateWrite => &mut limits.late_write,
        }
    }
}

/// The smallest sizes of a fault that break a lock, at the worst moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Margin {
    /// `pause`, `cut`, `clock` or `late-write`.
    pub fault: &'static str,
    /// How long a client works under the lock.
    pub hold_ms: u64,
    /// The smallest size that gives two holders, or more holders than permits. `None` if no size does.
    pub two_holders_ms: Option<u64>,
    /// The smallest size that loses data. `None` if no size does.
    pub lost_data_ms: Option<u64>,
    /// The limit of the search.
    pub tried_up_to_ms: u64,
    /// The user's limit for this fault.
    pub assumed_ms: Option<u64>,
    /// The worst result within the user's limit. Without a limit, the worst result at any size.
    pub level: Level,
    /// The smallest fault with that result, and the result, as the two halves of a sentence.
    #[serde(skip)]
    pub(super) sentence: Option<(String, &'static str)>,
    #[serde(skip)]
    pub(super) run: Option<Box<Scenario>>,
}

impl Margin {
    /// Returns the margin of a lock that was not tried under the fault.
    pub(crate) fn untried(kind: SizedFault, hold: Duration, assumed: Option<Duration>) -> Self {
        Self {
            fault: kind.as_str(),
            hold_ms: millis(hold),
            two_holders_ms: None,
            lost_data_ms: None,
            tried_up_to_ms: 0,
            assumed_ms: assumed.map(millis),
            level: Level::NotJudged,
            sentence: None,
            run: None,
        }
    }

    /// Returns the smallest size that gives two holders or loses data.
    pub(crate) fn breaks_from(&self) -> Option<u64> {
        self.two_holders_ms.into_iter().chain(self.lost_data_ms).min()
    }
}

/// The two results that have a margin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Goal {
    TwoHolders,
    LostData,
}

impl Goal {
    pub fn is_shown_by(self, kind: ViolationKind) -> bool {
        match self {
            Self::TwoHolders => cause::is_two_holders(kind),
            Self::LostData => Level::of([kind]) == Level::LosesData,
        }
    }
}

/// Returns the margin of a fault for the holder of a probe.
pub fn margin(
    base: &Scenario,
    probe: &Probe,
    kind: SizedFault,
    assumed: Option<Duration>,
    runner: &mut Runner<'_>,
) -> Margin {
    let own = search(base, probe, kind, (Duration::ZERO, assumed), runner);
    // These faults do not stop the holder, so a rival has to hit its hold. Longer work stands for a rival that does.
    let is_missed =
        matches!(kind, SizedFault::Cut | SizedFault::Clock) && own.lost_data_ms.is_none();
    let most = times::lease_in_reach(base).map_or(Duration::MAX, |lease| lease / 10);
    let hold = Some(most.min(3 * probe.lead())).filter(|hold| is_missed && *hold > probe.hold);
    let longer = hold.and_then(|hold| probe.again(base, hold, probe.scenario.seed, runner));
    // A smaller fault would break the lock only because of that work.
    let smallest = Duration::from_millis(own.two_holders_ms.unwrap_or_default());
    let longer = longer.map(|it| search(base, &it, kind, (smallest, assumed), runner));
    let shown = |it: &Margin| (it.lost_data_ms.is_some(), it.two_holders_ms.is_some());
    match longer.filter(|it| shown(it) > shown(&own) && it.level >= own.level) {
        Some(longer) => {
            let two_holders_ms = own.two_holders_ms.or(longer.two_holders_ms);
            Margin { hold_ms: own.hold_ms, two_holders_ms, ..longer }
        }
        None => own,
    }
}

/// Returns by how much a margin may be too large.
pub fn tolerance(size: Duration) -> Duration {
    (size / 200).max(Duration::from_millis(10))
}

/// Finds the least size that `shows` between a size that the lock survives and one that breaks it.
pub fn narrow(
    survived: Option<Duration>,
    mut broke: Duration,
    mut shows: impl FnMut(Duration) -> bool,
) {
    // The first size is mostly the right one, so the steps down begin small.
    let mut step = tolerance(broke);
    let mut survived = loop {
        let size = broke.saturating_sub(step);
        match survived {
            Some(survived) => break survived,
            None if !shows(size) => break size,
            None => (broke, step) = (size, step * 6),
        }
    };
    while broke - survived > tolerance(broke) {
        let middle = (survived + broke) / 2;
        if shows(middle) { broke = middle } else { survived = middle }
    }
}
