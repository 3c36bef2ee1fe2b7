//! The smallest size of a fault that breaks a lock, as a report has it.

use std::time::Duration;

use fencepost_faults::FaultLimits;
use fencepost_search::table::EVERYDAY;
use fencepost_search::{Goal, Shown, Smallest};
use serde::Serialize;

use super::cause;
use super::subject::Simulated;
use super::times::{about, millis};
use crate::judge::Level;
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
    /// The same for the sizes of the group `everyday`, if one of them breaks the lock.
    #[serde(skip)]
    pub(super) everyday: Option<(Level, (String, &'static str))>,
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
            everyday: None,
            run: None,
        }
    }

    /// Fills in what the search has found.
    pub(super) fn with(self, found: &Smallest, subject: &Simulated<'_>) -> Self {
        let limit = self.assumed_ms.map_or(Duration::MAX, Duration::from_millis);
        let within = found.worst_within(limit);
        let shown = within.or_else(|| found.worst_within(Duration::MAX)).or(found.largest.as_ref());
        let sentence = |it: &Shown| {
            (format!("{} {}", it.row.in_words, about(millis(it.size))), cause::result(&it.kinds))
        };
        let least = if found.left_out(limit).is_some() { Level::NotJudged } else { Level::Holds };
        Self {
            two_holders_ms: found.least(Goal::TwoHolders).map(|it| millis(it.size)),
            lost_data_ms: found.least(Goal::LostData).map(|it| millis(it.size)),
            tried_up_to_ms: millis(found.tried_up_to),
            level: within.map_or(least, Shown::level),
            sentence: within.map(sentence),
            everyday: found.worst_within(limit.min(EVERYDAY)).map(|it| (it.level(), sentence(it))),
            run: shown.and_then(|it| subject.scenario(&it.experiment).ok()).map(Box::new),
            ..self
        }
    }

    /// Returns the smallest size that gives two holders or loses data.
    pub(crate) fn breaks_from(&self) -> Option<u64> {
        self.two_holders_ms.into_iter().chain(self.lost_data_ms).min()
    }
}
