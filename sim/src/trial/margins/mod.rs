//! Answers for a real program as `check` does for a library: the smallest faults that break it, and the cases.
//!
//! A run without faults shows the moments of one hold. Virtual time repeats that run, so each later run can have its
//! fault at an exact moment of that hold.
//!
//! ```text
//! probe    the moments of a hold, and a run with faults at them
//! sizes    the search for a margin
//! cases    the faults without a size
//! text     the answer
//! ```

mod cases;
mod name;
mod probe;
mod sizes;
mod text;

use std::collections::BTreeSet;
use std::time::Duration;

use serde::Serialize;

use self::name::CaseName;
use self::probe::{Probe, Runs};
use super::bounds::Expiry;
use super::{Doubt, Time, Trial, TrialError, Trials, Workers};
use crate::check::parts::{SizedFault, is_two_holders, millis};
use crate::check::{Assumed, Case, Margin};
use crate::judge::{Level, ViolationKind, holds};
use crate::writing::words;

/// A real job mostly takes longer than this. Several cases do harm only to a hold that outlasts them.
const SHORT_HOLD: Duration = Duration::from_millis(100);

/// The answer. `level`, `lock`, `margins`, `cases` and `warnings` have the meaning that they have for `check`.
#[derive(Serialize)]
pub struct Margins {
    pub title: String,
    pub servers: &'static str,
    pub level: Level,
    pub lock: Lock,
    pub margins: Vec<Margin>,
    pub cases: Vec<Case>,
    /// The reasons why the runs could not have shown every failure.
    pub doubts: Vec<Doubt>,
    pub warnings: Vec<String>,
    pub time: Time,
    /// The violations within the user's limits.
    #[serde(skip)]
    pub kinds: BTreeSet<ViolationKind>,
    #[serde(skip)]
    has_limits: bool,
    /// Whether the shop or `--verify` sees lost data.
    #[serde(skip)]
    judges_data: bool,
}

#[derive(Serialize)]
pub struct Lock {
    /// `None` if the lock has no lease, or fencepost cannot see it.
    pub lease_ms: Option<u64>,
    pub hold_ms: u64,
}

/// The result of one margin or case.
#[derive(Default)]
struct Part {
    margin: Option<Margin>,
    case: Option<Case>,
    kinds: BTreeSet<ViolationKind>,
    doubt: Option<Doubt>,
}

/// Finds the margins and runs the cases. `calm` is a run of `trials` without faults, in virtual time.
///
/// # Errors
///
/// Those of [`Trials::run`].
pub fn margins(
    workers: &Workers<'_>,
    (trials, calm): (&Trials, Trial),
    assumed: &Assumed,
) -> Result<Margins, TrialError> {
    let probe = Probe::new(&Runs { workers, trials }, &calm)?;
    let lengths =
        holds(&calm.outcome.run.history).into_iter().map(|it| it.until.saturating_since(it.from));
    let longest = lengths.max().unwrap_or_default();
    let hold = probe
        .as_ref()
        .map(|probe| probe.hold)
        .filter(|_| calm.level() == Level::Holds)
        .unwrap_or(longest);
    let mut case = cases::no_fault(&calm, probe.as_ref(), hold);
    let lease = match calm.expiry {
        Expiry::After(_) => calm.scenario.lock.lease(),
        _ => None,
    };
    let mut answer = Margins {
        title: calm.scenario.title.clone(),
        servers: workers.settings.backend.as_str(),
        level: Level::NotJudged,
        lock: Lock { lease_ms: lease.map(millis), hold_ms: millis(hold) },
        margins: Vec::new(),
        cases: Vec::new(),
        doubts: calm.doubts.clone(),
        warnings: calm.warnings.clone(),
        time: calm.time,
        kinds: BTreeSet::new(),
        has_limits: *assumed != Assumed::default(),
        judges_data: calm.outcome.verdict.books.sold > 0
            || calm.verification.is_some()
            || probe.as_ref().is_some_and(Probe::orders),
    };
    if probe.is_none() && answer.doubts.is_empty() {
        answer.doubts.push(Doubt {
            cause: "No copy held the lock for a measurable time while another one waited.".to_owned(),
            next_step: "Let all copies ask for the lock again and again, and sleep under it for as long as the real work takes.".to_owned(),
        });
    }
    case = case.not_judged(answer.doubts.first().map(|doubt| doubt.cause.clone()));
    // A program that fails without a fault would fail under every fault, and no fault would be the cause.
    let parts = match probe.filter(|_| case.level == Level::Holds) {
        Some(probe) => {
            answer.warn_of(&probe, &calm);
            under_faults(workers, trials, &probe, assumed)?
        }
        None => SizedFault::ALL
            .into_iter()
            .map(|fault| without_fault(fault, &case, hold, assumed))
            .collect(),
    };
    answer.kinds.extend(&case.kinds);
    answer.cases.push(case);
    for mut part in parts {
        answer.margins.extend(part.margin);
        answer.cases.extend(part.case);
        answer.kinds.append(&mut part.kinds);
        answer.doubts.extend(part.doubt);
    }
    answer.doubt_lucky_overlaps();
    answer.doubt_close_limits(calm.computed);
    if longest > hold + (hold / 10).max(SHORT_HOLD / 2) {
        answer.doubts.push(Doubt {
            cause: format!(
                "One of the last holds took {}, and the faults have hit one of {}.",
                words::seconds(longest),
                words::seconds(hold)
            ),
            next_step: "Let the longest work come first, or raise `--stock`.".to_owned(),
        });
    }
    let least = if answer.doubts.is_empty() { Level::Holds } else { Level::NotJudged };
    answer.level = answer.levels().fold(least, Level::max);
    Ok(answer)
}

fn under_faults(
    workers: &Workers<'_>,
    trials: &Trials,
    probe: &Probe,
    assumed: &Assumed,
) -> Result<Vec<Part>, TrialError> {
    let is_wanted =
        |name: &CaseName| *name != CaseName::NoFault && !assumed.never.contains(name.as_str());
    let names: Vec<CaseName> = CaseName::ALL.into_iter().map(|it| it.0).filter(is_wanted).collect();
    workers.each(trials, SizedFault::ALL.len() + names.len(), &|trials, task| {
        let runs = Runs { workers, trials };
        if let Some(fault) = SizedFault::ALL.get(task) {
            (workers.on_progress)(&format!("the margin `{}`", fault.as_str()));
            return sizes::margin(&runs, probe, *fault, assumed.limit(*fault));
        }
        let name = names[task - SizedFault::ALL.len()];
        (workers.on_progress)(&format!("the case `{}`", name.as_str()));
        let case = cases::case(&runs, probe, name, assumed)?;
        let kinds = case.iter().flat_map(|case| case.kinds.clone()).collect();
        Ok(Part { case, kinds, ..Part::default() })
    })
}

/// Returns the margin of a program that fails, or cannot be judged, without any fault.
fn without_fault(fault: SizedFault, calm: &Case, hold: Duration, assumed: &Assumed) -> Part {
    let mut margin = Margin::untried(fault, hold, assumed.limit(fault));
    margin.two_holders_ms = calm.kinds.iter().any(|kind| is_two_holders(*kind)).then_some(0);
    if calm.level == Level::LosesData {
        (margin.lost_data_ms, margin.level) = (Some(0), Level::LosesData);
    }
    Part { margin: Some(margin), ..Part::default() }
}

impl Margins {
    /// Whether every margin and every case has a verdict.
    pub fn is_all_judged(&self) -> bool {
        self.doubts.is_empty() && self.levels().all(|level| level != Level::NotJudged)
    }

    fn levels(&self) -> impl Iterator<Item = Level> {
        self.margins.iter().map(|it| it.level).chain(self.cases.iter().map(|it| it.level))
    }

    /// Whether two holders lose data can depend on a millisecond, at which only a late write can aim.
    fn doubt_lucky_overlaps(&mut self) {
        let Some(lossy) =
            self.margins.iter().find(|it| it.lost_data_ms.is_some()).map(|it| it.fault)
        else {
            return;
        };
        for margin in &mut self.margins {
            if margin.two_holders_ms.is_some() && margin.lost_data_ms.is_none() {
                margin.tried_up_to_ms = 0;
            }
        }
        let margins = self.margins.iter().map(|it| (it.fault, it.level));
        let mut all = margins.chain(self.cases.iter().map(|it| (it.name, it.level)));
        let overlap = all.find(|(_, level)| *level == Level::Overlaps);
        if let Some((name, _)) =
            overlap.filter(|_| self.levels().all(|level| level != Level::LosesData))
        {
            self.doubts.push(Doubt {
                cause: format!("`{name}` gave overlaps and lost no data, but under `{lossy}` overlaps do lose data."),
                next_step: "Check a fencing token in the read and in the write, or do not accept overlaps.".to_owned(),
            });
        }
    }

    /// In real time, the copy's computing uses up a part of each margin.
    fn doubt_close_limits(&mut self, computed: Duration) {
        for margin in
            self.margins.iter_mut().filter(|it| it.level == Level::Holds && computed >= SHORT_HOLD)
        {
            let Some((limit, breaks)) = margin.assumed_ms.zip(margin.breaks_from()) else {
                continue;
            };
            if limit > 0 && limit + millis(computed) >= breaks {
                margin.level = Level::NotJudged;
                self.doubts.push(Doubt {
                    cause: format!("Your limit for `{}` leaves less room than the {} that a copy computes under the lock.", margin.fault, words::seconds(computed)),
                    next_step: "Give the program a longer lease.".to_owned(),
                });
            }
        }
    }

    fn warn_of(&mut self, probe: &Probe, calm: &Trial) {
        let hold = words::seconds(probe.hold);
        let warnings = [
            (
                probe.hold < SHORT_HOLD,
                format!("A copy keeps the lock for only {hold}, and computing takes no virtual time. The results hold for work of that length. Let a copy sleep for as long as its real work takes."),
            ),
            (
                probe.hold >= SHORT_HOLD && calm.computed >= SHORT_HOLD,
                format!("A copy computes for {} under the lock. That takes no virtual time, so its real margins are smaller by as much.", words::seconds(calm.computed)),
            ),
            (
                calm.verification.is_some() && !calm.has_used_shop,
                "fencepost does not see your database, so the faults came at five points of the hold, at its end and after its last commands. They can miss a step that takes less than a fifth of the hold.".to_owned(),
            ),
            (
                !self.judges_data,
                "Nothing judged the data. Sell the stock at `SHOP_URL`, or check your own database with `--setup` and `--verify`.".to_owned(),
            ),
        ];
        self.warnings
            .extend(warnings.into_iter().filter(|(is_so, _)| *is_so).map(|(_, text)| text));
    }
}
