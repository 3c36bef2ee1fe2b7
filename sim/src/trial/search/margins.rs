//! Answers for a real program as `check` does for a library: the smallest faults that break it, and the cases.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_search::Goal;
use fencepost_search::table::{self, ALL_LIMITS, NO_FAULT};
use serde::Serialize;

use super::runs::{Part, Tried};
use super::{NOTICED, Search};
use crate::check::parts::{SizedFault, is_two_holders, millis, result};
use crate::check::{Assumed, Case, GroupReport, Margin};
use crate::judge::{Level, ViolationKind};
use crate::trial::{Date, Doubt, Time, Trial, TrialError, Trials, Workers};
use crate::writing::words;

/// A real job mostly takes longer than this. Several cases do harm only to a hold that outlasts them.
const SHORT_HOLD: Duration = Duration::from_millis(100);

/// The answer. `level`, `lock`, `groups`, `margins`, `cases` and `warnings` have the meaning that they have for `check`.
#[derive(Serialize)]
pub struct Margins {
    pub title: String,
    pub servers: &'static str,
    pub level: Level,
    pub lock: Lock,
    pub groups: Vec<GroupReport>,
    pub margins: Vec<Margin>,
    pub cases: Vec<Case>,
    /// The reasons why the runs could not have shown every failure.
    pub doubts: Vec<Doubt>,
    pub warnings: Vec<String>,
    pub time: Time,
    pub date: Date,
    /// The violations within the user's limits.
    #[serde(skip)]
    pub kinds: BTreeSet<ViolationKind>,
    #[serde(skip)]
    pub(super) has_limits: bool,
    /// Whether the shop or `--verify` sees lost data.
    #[serde(skip)]
    pub(super) judges_data: bool,
    /// The worst fault within the limits, and its moment.
    #[serde(skip)]
    pub(super) sentence: Option<String>,
    #[serde(skip)]
    pub(super) extent: String,
}

#[derive(Serialize)]
pub struct Lock {
    /// `None` if the lock has no lease, or fencepost cannot see it.
    pub lease_ms: Option<u64>,
    pub hold_ms: u64,
}

/// Finds the margins and runs the cases. `calm` is a run of `trials` without faults, in virtual time.
/// If `only` has names, the other margins and cases are not tried.
///
/// # Errors
///
/// Those of [`Trials::run`].
pub fn margins(
    workers: &Workers<'_>,
    trials: &Trials,
    calm: &Trial,
    assumed: &Assumed,
    only: &[String],
) -> Result<Margins, TrialError> {
    let search = Search::run(workers, trials, calm, assumed.for_search(), Some(only))?;
    let first = search.without_fault();
    let margins = SizedFault::ALL.map(|fault| search.margin(fault, &first)).to_vec();
    let cases =
        [first].into_iter().chain(search.parts.iter().filter_map(|it| search.case(it))).collect();
    let mut kinds = calm.outcome.verdict.kinds();
    kinds.extend(search.within().flat_map(|it| &it.kinds));
    let mut worst = search.parts.iter().filter_map(|part| search.worst(search.within_of(part)));
    let first_worst =
        worst.find(|it| !it.kinds.is_empty() && it.level() == Level::of(kinds.iter().copied()));
    let doubts = search.doubts();
    let least = if doubts.is_empty() { Level::Holds } else { Level::NotJudged };
    Ok(Margins {
        title: calm.scenario.title.clone(),
        servers: workers.settings.backend.as_str(),
        level: Level::of(kinds.iter().copied()).max(least),
        lock: Lock {
            lease_ms: calm.scenario.lock.lease().map(millis),
            hold_ms: millis(search.habits.hold),
        },
        groups: search.groups(),
        margins,
        cases,
        doubts,
        warnings: search.warnings().into_iter().chain(search.warnings_of_margins()).collect(),
        time: calm.time,
        date: calm.date,
        kinds,
        has_limits: *assumed != Assumed::default(),
        judges_data: calm.is_data_judged(),
        sentence: first_worst.map(|it| it.sentence.clone()),
        extent: search.extent(),
    })
}

impl Search<'_> {
    fn without_fault(&self) -> Case {
        let (mut case, verdict) =
            (Case::new(&NO_FAULT, self.habits.hold), &self.calm.outcome.verdict);
        case.kinds.extend(verdict.kinds());
        (case.level, case.sentence.1) = (Level::of(verdict.kinds()), result(&case.kinds));
        case.cause = verdict
            .violations
            .iter()
            .find(|it| Level::of([it.kind]) == case.level)
            .map(|it| it.detail.clone());
        case.not_judged(self.obstacle.as_ref().map(|it| it.cause.clone()))
    }

    fn margin(&self, fault: SizedFault, calm: &Case) -> Margin {
        let mut margin = Margin::untried(fault, self.habits.hold, self.limits.of(fault.as_str()));
        let Some(part) =
            self.parts.iter().find(|it| it.name == fault.as_str() && !it.tried.is_empty())
        else {
            margin.two_holders_ms =
                calm.kinds.iter().any(|kind| is_two_holders(*kind)).then_some(0);
            if calm.level == Level::LosesData {
                (margin.lost_data_ms, margin.level) = (Some(0), Level::LosesData);
            }
            return margin;
        };
        margin.two_holders_ms = part.least(Goal::TwoHolders).map(|it| millis(it.size));
        margin.lost_data_ms = part.least(Goal::LostData).map(|it| millis(it.size));
        margin.level = self.within_of(part).map(Tried::level).max().unwrap_or(Level::Holds);
        // "None up to" ends below the first size that may have had luck.
        let lucky = part
            .tried
            .iter()
            .filter(|it| it.doubt.is_some() && margin.two_holders_ms.is_none())
            .map(|it| it.size)
            .min();
        let below = |lucky| {
            part.tried
                .iter()
                .map(|it| it.size)
                .filter(|size| *size < lucky)
                .max()
                .unwrap_or_default()
        };
        margin.tried_up_to_ms = millis(lucky.map_or(part.reach, below));
        let has_loss =
            self.parts.iter().any(|it| !it.reach.is_zero() && it.least(Goal::LostData).is_some());
        if margin.two_holders_ms.is_some() && margin.lost_data_ms.is_none() && has_loss
            || self.calm.settings.infers_holds && margin.lost_data_ms.is_some()
        {
            margin.tried_up_to_ms = 0;
        }
        margin
    }

    /// `None` for a margin, and for a case that has no target.
    fn case(&self, part: &Part) -> Option<Case> {
        let worst = self.worst(part.tried.iter())?;
        let row = if part.name == ALL_LIMITS.name { &ALL_LIMITS } else { &worst.attempt.row };
        let mut case = (!table::has_margin(row)).then(|| Case::new(row, self.habits.hold))?;
        case.kinds.extend(&worst.kinds);
        (case.level, case.sentence.1) = (worst.level(), result(&case.kinds));
        case.cause = match (&worst.detail, &worst.doubt) {
            (Some(detail), _) => {
                Some(format!("{}: {detail}", worst.sentence.trim_end_matches('.')))
            }
            (_, doubt) => doubt.as_ref().map(|it| it.cause.clone()),
        };
        let (blocked, stays) = part.tried.iter().map(|it| it.blocked).max()?;
        (case.blocked_ms, case.stays_blocked) = (millis(blocked), stays);
        Some(case)
    }

    fn warnings_of_margins(&self) -> Option<String> {
        let (hold, computed) = (self.habits.hold, self.calm.computed);
        if self.parts.is_empty() {
            None
        } else if hold < SHORT_HOLD {
            Some(format!(
                "A copy keeps the lock for only {}, and computing takes no virtual time. The results hold for work of that length. Let a copy sleep for as long as its real work takes.",
                words::seconds(hold)
            ))
        } else {
            (computed >= NOTICED).then(|| format!("A copy computes for {} under the lock. That takes no virtual time, so its real margins are smaller by as much.", words::seconds(computed)))
        }
    }
}
