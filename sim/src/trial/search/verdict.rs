//! The answer of a plain `try` and of `try --assume`: the level of each group, and the smallest run that shows the worst one.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::Group;
use fencepost_search::table::{self, ALL_LIMITS, EVERYDAY, PAUSE};
use fencepost_search::{Limits, Sum};

use super::attempt::{Attempt, Until};
use super::runs::Tried;
use super::{Search, sizes};
use crate::check::parts::result;
use crate::check::{Assumed, GroupReport};
use crate::judge::Level;
use crate::trial::bounds::{Expiry, LONGEST_LEASE};
use crate::trial::doubts::doubt;
use crate::trial::{Settings, Time, Trial, TrialError, Trials, Workers};

/// A failure is shown with this size if that is enough.
const SMALL: Duration = Duration::from_millis(300);

/// So many failures of one run are tried alone. A program with a race can fail in an attempt that is not the cause.
const MOST_SUSPECTS: usize = 4;

/// The faults that a search tries. The faults of [`Settings::troubles`] follow.
pub enum Scope {
    /// Each fault of the group `everyday` alone.
    Plain,
    Within(Assumed),
    Cases(Vec<&'static str>),
}

/// Returns the names of the cases that a program can meet.
pub fn case_names() -> Vec<&'static str> {
    let mut names: Vec<&str> =
        table::ROWS.iter().filter(|row| !table::has_margin(row)).map(|row| row.name).collect();
    names.dedup();
    names
}

impl Scope {
    fn limits(&self) -> Limits {
        let mut limits = match self {
            Self::Within(assumed) => return assumed.for_search(),
            _ => Assumed::everyday().for_search(),
        };
        if let Self::Cases(names) = self {
            limits.never.extend(table::ROWS.iter().map(|row| row.name));
            // The limits rule out a case together with the one that is a part of it.
            let has_kill = names.contains(&table::KILLED_LATE_WRITE.name);
            limits.never.retain(|name| {
                !(names.contains(name) || has_kill && *name == table::HOLDER_KILLED.name)
            });
        }
        limits.never.insert(ALL_LIMITS.name);
        limits
    }
}

/// Returns the run that shows the worst result, with the results of the others. `calm` is a run of `trials` without faults.
///
/// # Errors
///
/// Those of [`Trials::run`].
pub fn verdict(
    workers: &Workers<'_>,
    trials: &Trials,
    calm: &Trial,
    scope: &Scope,
) -> Result<Trial, TrialError> {
    let search = Search::run(workers, trials, calm, scope.limits(), None)?;
    let (mut groups, mut doubts) = (search.groups(), search.doubts());
    let is_plain = matches!(scope, Scope::Plain);
    // The runs that a report could show, from the least fault to the largest.
    let mut runs = vec![calm.clone()];
    for group in Group::ALL {
        runs.extend(search.shrink(search.within().filter(|it| it.group() == group).collect())?);
    }
    if !workers.settings.troubles.is_empty() && rank(calm) != (true, Level::LosesData) {
        let long = search.scheduled(is_plain)?;
        // In real time, a plain `try` stands on these faults alone. The group `everyday` says so.
        if is_plain && calm.time == Time::Real {
            doubts.clear();
        }
        doubts.retain(|it| !long.doubts.contains(it));
        doubts.splice(0..0, long.doubts.clone());
        groups[Group::LongDelays as usize] = long_delays(&long);
        runs.push(long);
    }
    match scope {
        Scope::Plain => {
            groups[Group::Outages as usize].cause = Some("`--margins` tries them".to_owned())
        }
        Scope::Within(_) => {}
        Scope::Cases(names) => {
            groups.clear();
            let untried = names.iter().filter(|name| {
                search.obstacle.is_none() && search.within().all(|it| it.attempt.row.name != **name)
            });
            doubts.extend(untried.map(|name| {
                doubt(
                    format!("`{name}` cannot happen to this program on these servers."),
                    "Leave it out of `--faults`, or choose other servers with `--on`.",
                )
            }));
        }
    }

    let worst = runs.iter().map(rank).max();
    let least = runs
        .iter()
        .find(|it| it.has_failed() && Some(rank(it)) != worst)
        .map(|it| it.causes.clone());
    let is_worst = |it: &Trial| Some(rank(it)) == worst;
    let place = if runs.iter().any(Trial::has_failed) {
        runs.iter().position(is_worst)
    } else {
        runs.iter().rposition(is_worst)
    };
    let least = least.filter(|_| runs.iter().position(Trial::has_failed) < place);
    let mut shown = runs.swap_remove(place.unwrap_or_default());
    shown.causes.splice(0..0, least.unwrap_or_default());
    if !shown.has_failed() {
        shown.doubts = doubts;
    }
    let mut more = search.warnings();
    more.retain(|it| {
        !shown.warnings.contains(it) && (shown.misuses.is_empty() || !search.is_misuse(it))
    });
    shown.warnings.append(&mut more);
    (shown.groups, shown.extent) = (groups, (!search.parts.is_empty()).then(|| search.extent()));
    Ok(shown)
}

fn rank(trial: &Trial) -> (bool, Level) {
    (trial.has_failed(), Level::of(trial.outcome.verdict.kinds()))
}

fn long_delays(trial: &Trial) -> GroupReport {
    let cause = match trial.level() {
        Level::Holds => None,
        Level::NotJudged => trial.doubts.first().map(|it| it.cause.clone()),
        _ => Some(format!(
            "a pause or a late write that lasts until another copy has the lock {}",
            result(&Vec::from_iter(trial.outcome.verdict.kinds()))
        )),
    };
    GroupReport { name: Group::LongDelays.as_str(), level: trial.level(), cause }
}

impl Search<'_> {
    fn is_misuse(&self, warning: &String) -> bool {
        self.calm.misuses.contains(warning)
            || self.parts.iter().any(|it| it.misuses.contains(warning))
    }

    /// Runs the faults of [`Settings::troubles`]. A plain `try` also pauses a copy just before its order, after each
    /// look at its lock, and shows a failure with one fault if that is enough.
    fn scheduled(&self, is_plain: bool) -> Result<Trial, TrialError> {
        let Workers { settings, stop, on_progress, .. } = self.workers;
        let run = |troubles: &[_]| {
            let settings = Settings {
                troubles: troubles.to_vec(),
                infers_holds: self.calm.settings.infers_holds,
                infers_jobs: self.calm.settings.infers_jobs,
                probes_leases: self.calm.settings.probes_leases,
                hidden_writes: self.calm.settings.hidden_writes.clone(),
                ..(*settings).clone()
            };
            self.trials.run_with(&settings, stop, &mut |status| on_progress(status))
        };
        if is_plain && self.habits.writes.is_some() && self.obstacle.is_none() {
            return self.long_pauses();
        }
        let all = run(&settings.troubles)?;
        if !is_plain || all.time == Time::Real || self.is_decided(Group::Everyday) {
            return Ok(all);
        }
        if let Expiry::After(lease) = self.habits.expiry
            && lease <= LONGEST_LEASE
            && rank(&all).1 < Level::LosesData
            && self.obstacle.is_none()
            && self.habits.uses_shop
        {
            let mut runs = self.runs(PAUSE.name);
            runs.make(sizes::until_rival(
                &PAUSE,
                sizes::reach(&PAUSE, &self.habits),
                &self.habits,
            ))?;
            let worse = runs
                .part
                .tried
                .iter()
                .filter(|it| it.fails(settings) && (true, it.level()) > rank(&all));
            if let Some(worse) = self.shrink(worse.collect())? {
                return Ok(worse);
            }
        }
        for trouble in settings.troubles.iter().filter(|_| all.has_failed()) {
            let alone = run(&[*trouble])?;
            if rank(&alone) == rank(&all) {
                return Ok(alone);
            }
        }
        Ok(all)
    }

    /// Stops a copy before each write to a real server, until a rival has worked.
    fn long_pauses(&self) -> Result<Trial, TrialError> {
        let most = match self.habits.expiry {
            Expiry::Unknown => LONGEST_LEASE,
            _ => sizes::reach(&PAUSE, &self.habits),
        };
        let mut runs = self.runs(PAUSE.name);
        runs.make(sizes::until_rival(&PAUSE, most, &self.habits))?;
        let doubts = runs.part.tried.iter().find_map(|it| it.doubt.clone()).into_iter().collect();
        Ok(self
            .shrink(runs.part.tried.iter().collect())?
            .unwrap_or_else(|| Trial { doubts, ..self.calm.clone() }))
    }

    /// Returns a run with the worst of these results, and with as little of a fault as that needs.
    fn shrink(&self, mut all: Vec<&Tried>) -> Result<Option<Trial>, TrialError> {
        all.retain(|it| !it.kinds.is_empty());
        let Some(worst) = self.worst(all.iter().copied()) else { return Ok(None) };
        (self.workers.on_progress)("shrinking the failure");
        let (mut runs, settings) = (self.runs(worst.attempt.row.name), &self.calm.settings);
        let is_as_bad = |it: &Tried| it.level() == worst.level() && it.fails(settings);
        all.retain(|it| is_as_bad(it));
        all.sort_by_key(|it| (it.size, !it.attempt.moment.is_before_write()));
        let mut alone = None;
        for Tried { attempt, size, trial, .. } in all.into_iter().take(MOST_SUSPECTS) {
            let is_single = attempt.cut.is_zero()
                && attempt.slow == Sum::default()
                && attempt.until == Until::Size;
            let may_be_smaller =
                is_single && table::has_margin(&attempt.row) && SMALL < *size && *size <= EVERYDAY;
            for size in may_be_smaller.then_some(Some(SMALL)).into_iter().chain([attempt.size]) {
                if alone.is_none() {
                    alone = runs
                        .alone(Attempt { size, ..attempt.clone() }, trial.as_deref())?
                        .filter(is_as_bad);
                }
            }
        }
        let (is_alone, tried) = (alone.is_some(), alone.unwrap_or_else(|| worst.clone()));
        let Some(mut trial) = tried.trial.map(Arc::unwrap_or_clone) else { return Ok(None) };
        let result = result(&Vec::from_iter(tried.kinds));
        trial.causes = vec![match is_alone || trial.made.len() <= 1 {
            true => format!("{} That {result}.", tried.sentence),
            false => format!(
                "{} That {result}, in a run with {} faults.",
                tried.sentence,
                trial.made.len()
            ),
        }];
        trial.doubts.clear();
        Ok(Some(trial))
    }
}
