//! Runs a program under many seeds, and shrinks the list of faults of the first failure.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use anstyle::Style;
use serde::Serialize;

use super::text::{list, time, written};
use super::{
    Doubt, End, Settings, Time, Trial, TrialError, Trials, Trouble, Workers, is_stopped, replayed,
};
use crate::hunt::wilson;
use crate::judge::{Level, ViolationKind};
use crate::seeds::show_range;
use crate::writing::paint::{label, printable};
use crate::writing::words;

/// The result of many seeds. The keys that the report of `fencepost hunt` has mean the same here.
#[derive(Serialize)]
pub struct Hunt {
    pub title: String,
    pub range: String,
    /// The number of seeds that have run.
    pub seeds: u64,
    pub level: Level,
    pub time: Time,
    pub date: super::Date,
    pub time_reason: Option<String>,
    pub violating_seeds: u64,
    pub violations_by_kind: BTreeMap<ViolationKind, u64>,
    /// The first seed of each kind.
    pub first: BTreeMap<ViolationKind, u64>,
    /// The number of seeds that have not failed, and could not have shown every failure.
    pub not_judged_seeds: u64,
    /// The reasons of the first such seed.
    pub doubts: Vec<Doubt>,
    pub warnings: Vec<String>,
    /// The first seed with a violation that the user does not accept.
    pub failure: Option<Failure>,
    #[serde(skip)]
    length: Duration,
    #[serde(skip)]
    is_whole: bool,
}

#[derive(Serialize)]
pub struct Failure {
    pub seed: u64,
    /// The faults that the failure needs.
    pub faults: Vec<&'static str>,
    pub replays: Option<bool>,
    /// The command that runs it again.
    pub replay: String,
    #[serde(skip)]
    kinds: BTreeSet<ViolationKind>,
    #[serde(skip)]
    second_run: Option<(&'static str, String)>,
}

/// The part of a run that a hunt keeps.
struct Summary {
    seed: u64,
    kinds: BTreeSet<ViolationKind>,
    has_failed: bool,
    doubts: Vec<Doubt>,
    warnings: Vec<String>,
    time: (Time, Option<String>),
    length: Duration,
}

impl Summary {
    /// `None` for a run that the user has broken off.
    fn of(trial: Trial) -> Option<Self> {
        (trial.end != End::Interrupted).then(|| Self {
            seed: trial.scenario.seed,
            kinds: trial.outcome.verdict.kinds(),
            has_failed: trial.has_failed(),
            doubts: trial.doubts,
            warnings: trial.warnings,
            time: (trial.time, trial.time_reason),
            length: trial.length,
        })
    }
}

/// Runs the seeds. `first` is the run of the first one, by `trials`. `replay` writes the command for a seed and its faults.
///
/// # Errors
///
/// Those of [`Trials::run`].
pub fn hunt(
    workers: &Workers<'_>,
    (trials, first): (&Trials, Trial),
    seeds: &Range<u64>,
    replay: &dyn Fn(u64, &[Trouble]) -> String,
) -> Result<Hunt, TrialError> {
    let all = seeds.end - seeds.start;
    let mut hunt = Hunt {
        title: first.scenario.title.clone(),
        range: show_range(seeds),
        seeds: 0,
        level: Level::Holds,
        time: first.time,
        date: first.date,
        time_reason: None,
        violating_seeds: 0,
        violations_by_kind: BTreeMap::new(),
        first: BTreeMap::new(),
        not_judged_seeds: 0,
        doubts: Vec::new(),
        warnings: Vec::new(),
        failure: None,
        length: Duration::ZERO,
        is_whole: false,
    };
    let count = usize::try_from(all - 1).unwrap_or(usize::MAX);
    let others = workers.each(trials, count, &|trials, task| {
        (workers.on_progress)(&format!("seed {} of {all}", task + 2));
        let settings = Settings { seed: seeds.start + 1 + task as u64, ..workers.settings.clone() };
        Ok(Summary::of(trials.run_with(&settings, workers.stop, &mut |_| {})?))
    })?;
    let mut failed = None;
    for run in [Summary::of(first)].into_iter().chain(others).flatten() {
        failed = failed.or(run.has_failed.then(|| (run.seed, run.kinds.clone())));
        hunt.add(run);
    }
    hunt.is_whole = hunt.seeds == all;
    hunt.level = match failed {
        None if hunt.not_judged_seeds == hunt.seeds => Level::NotJudged,
        _ => Level::of(hunt.first.keys().copied()),
    };
    if let Some((seed, kinds)) = failed {
        hunt.failure = Some(shrink(workers, trials, (seed, kinds), replay)?);
    }
    Ok(hunt)
}

/// Leaves out each fault without which the seed fails as badly, and then runs the rest twice.
fn shrink(
    workers: &Workers<'_>,
    trials: &Trials,
    (seed, kinds): (u64, BTreeSet<ViolationKind>),
    replay: &dyn Fn(u64, &[Trouble]) -> String,
) -> Result<Failure, TrialError> {
    (workers.on_progress)(&format!("shrinking the faults of seed {seed}"));
    let run = |troubles: &[Trouble]| {
        let settings = Settings { seed, troubles: troubles.to_vec(), ..workers.settings.clone() };
        trials.run_with(&settings, workers.stop, &mut |_| {})
    };
    let (mut troubles, mut shown) = (workers.settings.troubles.clone(), None);
    for place in (0..troubles.len()).rev().take_while(|_| !is_stopped(workers.stop)) {
        let fewer = [&troubles[..place], &troubles[place + 1..]].concat();
        let trial = run(&fewer)?;
        if trial.has_failed() && trial.level() >= Level::of(kinds.iter().copied()) {
            (troubles, shown) = (fewer, Some(trial));
        }
    }
    let kinds = shown.as_ref().map_or(kinds, |trial| trial.outcome.verdict.kinds());
    let mut shown = match shown {
        _ if trials.takes_real_time() || is_stopped(workers.stop) => None,
        Some(trial) => Some(trial),
        None => Some(run(&troubles)?),
    };
    if let Some(trial) = &mut shown {
        trial.compare_with(&run(&troubles)?);
        // The run of the hunt has failed, so this one differs from it.
        trial.replays = trial.replays.map(|is_same| is_same && trial.has_failed());
    }
    let shown = shown.filter(|_| !is_stopped(workers.stop));
    Ok(Failure {
        seed,
        faults: troubles.iter().map(|trouble| trouble.as_str()).collect(),
        replays: shown.as_ref().and_then(|trial| trial.replays),
        replay: replay(seed, &troubles),
        kinds,
        second_run: shown.as_ref().and_then(replayed),
    })
}

impl Hunt {
    fn add(&mut self, run: Summary) {
        self.seeds += 1;
        self.violating_seeds += u64::from(!run.kinds.is_empty());
        self.length += run.length;
        for kind in run.kinds {
            *self.violations_by_kind.entry(kind).or_default() += 1;
            self.first.entry(kind).or_insert(run.seed);
        }
        if !run.has_failed && !run.doubts.is_empty() {
            self.not_judged_seeds += 1;
            if self.doubts.is_empty() {
                self.doubts = run.doubts;
            }
        }
        if self.warnings.is_empty() {
            self.warnings = run.warnings;
        }
        if run.time.0 == Time::Real {
            (self.time, self.time_reason) = run.time;
        }
    }

    /// Returns the report for a terminal.
    pub fn text(&self, colour: bool, width: usize) -> String {
        written(colour, width, |painter| {
            painter.paragraph("", Style::new().bold(), &self.title)?;
            let run = match self.is_whole {
                true => format!("all {} run", self.seeds),
                false => format!("{} run: interrupted", self.seeds),
            };
            list(painter, "seeds", &[format!("{}, {run}", self.range)])?;
            let head =
                format!("\n{:<18}{:>10}  {:>10}  first seed\n", "violation", "seeds", "rate");
            painter.styled(Style::new().dimmed(), &head)?;
            let kinds = self.violations_by_kind.iter();
            let kinds = kinds.map(|(kind, seeds)| (kind.as_str(), *seeds, self.first.get(kind)));
            for (name, seeds, first) in
                kinds.chain([("any", self.violating_seeds, self.first.values().min())])
            {
                let [rate, ..] = wilson(seeds, self.seeds).percents();
                let first = first.map_or_else(|| "-".to_owned(), u64::to_string);
                painter.plain(&format!("{name:<18}{seeds:>10}  {rate:>10}  {first}\n"))?;
            }
            painter.end_line()?;
            painter.level(self.level)?;
            for doubt in &self.doubts {
                let seeds = words::count(self.not_judged_seeds, "seed", "seeds");
                list(painter, "untested", &[format!("{seeds}. The first: {}", doubt.cause)])?;
                list(painter, "next step", std::slice::from_ref(&doubt.next_step))?;
            }
            painter.warnings(&self.warnings)?;
            list(painter, "time", &[time(self.time, self.time_reason.as_deref())])?;
            list(painter, "date", &[self.date.to_string()])?;
            list(
                painter,
                "total",
                &[format!("{} s of {} time", self.length.as_secs(), self.time)],
            )?;
            let Some(failure) = &self.failure else { return Ok(()) };
            let faults = if failure.faults.is_empty() {
                "no fault".to_owned()
            } else {
                failure.faults.join(", ")
            };
            let kinds = words::kinds(&failure.kinds);
            list(painter, "shrunk", &[format!("seed {} with {faults}: {kinds}", failure.seed)])?;
            if let Some((name, line)) = &failure.second_run {
                list(painter, name, std::slice::from_ref(line))?;
            }
            let replay: String = failure.replay.chars().map(printable).collect();
            painter.plain(&format!("{}{replay}\n", label("replay")))
        })
    }
}
