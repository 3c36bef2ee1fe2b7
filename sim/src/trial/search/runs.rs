//! Runs the attempts of one margin or case, and finds out which attempt each violation belongs to.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use fencepost_product::Group;
use fencepost_search::{Goal, is_of_clock};

use super::active::{Luck, Made};
use super::attempt::{Arrival, Attempt};
use super::habits::Habits;
use super::near_misses;
use super::series::Plan;
use crate::judge::{Level, ViolationKind};
use crate::trial::bounds::LONGEST_LEASE;
use crate::trial::conclusion::VERIFY;
use crate::trial::doubts::doubt;
use crate::trial::steps::whereabouts;
use crate::trial::{Doubt, End, Settings, Time, Trial, TrialError, Trials, Workers, is_stopped};

/// The stock of a run with many attempts.
const LARGE_STOCK: u64 = 1_000_000;

/// A list of attempts ends after so many from which the copies have not recovered. Each costs a whole run.
const MOST_UNSETTLED: usize = 3;

/// So many attempts of a list are repeated with [`Arrival::AtRisk`]. Each starts a process.
const MOST_AT_RISK: usize = 6;

/// A list gets so many attempts with [`Attempt::stalls_after`].
const MOST_STALLS: usize = 24;

/// How a run differs from the one without faults.
#[derive(Clone, Copy)]
struct Setup {
    stock: u64,
    times_rivals: bool,
    shift: usize,
}

/// The result of one attempt.
#[derive(Clone)]
pub struct Tried {
    pub attempt: Attempt,
    /// The size that the fault has reached.
    pub size: Duration,
    pub kinds: BTreeSet<ViolationKind>,
    /// What happened to which copy, and where.
    pub sentence: String,
    /// The first of the worst violations.
    pub detail: Option<String>,
    /// How long the other copies were blocked, and whether they stayed so.
    pub blocked: (Duration, bool),
    pub doubt: Option<Doubt>,
    /// See [`Luck::needs_rival`].
    pub lacked_rival: bool,
    /// The run, if a report may show it.
    pub trial: Option<Arc<Trial>>,
}

impl Tried {
    pub fn level(&self) -> Level {
        let least = if self.doubt.is_some() { Level::NotJudged } else { Level::Holds };
        Level::of(self.kinds.iter().copied()).max(least)
    }

    pub fn shows(&self, goal: Goal) -> bool {
        self.kinds.iter().any(|kind| goal.is_shown_by(*kind))
    }

    pub fn group(&self) -> Group {
        self.attempt.group(self.size)
    }

    pub fn fails(&self, settings: &Settings) -> bool {
        self.kinds.iter().any(|kind| !settings.accept.contains(kind))
    }
}

/// The results of one margin or case.
#[derive(Default)]
pub struct Part {
    pub name: &'static str,
    pub tried: Vec<Tried>,
    /// For a margin, all sizes up to this one were tried.
    pub reach: Duration,
    pub runs: u64,
    /// The warnings about a write outside of a hold and about a lock that stays.
    pub misuses: Vec<String>,
}

/// Runs the program on one thread.
pub struct Runs<'r> {
    pub workers: &'r Workers<'r>,
    pub trials: &'r Trials,
    /// The settings of the run without faults.
    pub settings: &'r Settings,
    pub habits: &'r Arc<Habits>,
    /// Whether the answer has each margin and case. Otherwise one failure is enough, and a report shows its run.
    pub is_whole: bool,
    /// Whether the user's limits allow [`Attempt::stalls_after`].
    pub may_stall: bool,
    pub part: Part,
}

impl Runs<'_> {
    /// Makes the attempts, or as many as the answer needs.
    pub fn make(&mut self, mut left: Vec<Attempt>) -> Result<(), TrialError> {
        let is_known = |it: &Attempt| self.part.tried.iter().any(|tried| tried.attempt == *it);
        left.retain(|it| self.is_whole || !is_known(it));
        let (usual, before) = (self.settings.stock, self.part.tried.len());
        let mut stock = if self.habits.uses_shop && self.settings.verify.is_none() {
            usual.max(LARGE_STOCK)
        } else {
            usual
        };
        // A rival that is stopped for long would lose its session.
        let mut times_rivals = self.habits.has_rare_rivals() && !self.habits.may_have_sessions();
        let (mut shift, mut repeated, mut stalls) = (0, Vec::new(), 0);
        while !left.is_empty() && !is_stopped(self.workers.stop) && !self.is_decided(before) {
            (self.workers.on_progress)(&format!(
                "`{}`, {} faults left",
                self.part.name,
                left.len()
            ));
            let trial = self.run_to_loss(&left, Setup { stock, times_rivals, shift })?;
            if trial.made.is_empty() && times_rivals {
                // The remaining moments need a rival that is awake.
                times_rivals = false;
            } else if trial.made.is_empty()
                && shift + 1 < self.habits.facts.shard.len()
                && left.iter().any(|it| it.needs_copy_at_follower(self.habits))
            {
                shift += 1;
            } else if trial.made.is_empty()
                && !trial.has_failed()
                && stock != usual
                && left.iter().any(|it| it.moment != it.moment.at_first_step())
            {
                // The remaining moments may need a lock that is free, as it is at the start.
                left.iter_mut().for_each(|it| it.moment = it.moment.at_first_step());
            } else if trial.made.is_empty() && !trial.has_failed() && stock != usual {
                // The remaining moments come only when few pieces are left.
                stock = usual;
            } else if trial.made.is_empty() {
                self.part.tried.push(unmade(left.swap_remove(0), trial, self.habits));
                break;
            } else {
                let sharper = self.with_rival_at_risk(&trial, &left);
                let room = if self.may_stall { MOST_STALLS - stalls } else { 0 };
                let stalled = Vec::from_iter(near_misses::stalled(&trial.made, &left).take(room));
                stalls += stalled.len();
                let done = self.take(trial, &left);
                left = left
                    .into_iter()
                    .zip(0..)
                    .filter(|it| !done.contains(&it.1))
                    .map(|it| it.0)
                    .collect();
                left.splice(..0, stalled);
                for attempt in sharper {
                    if repeated.len() < MOST_AT_RISK && !repeated.contains(&attempt) {
                        repeated.push(attempt.clone());
                        left.insert(0, attempt);
                    }
                }
            }
        }
        Ok(())
    }

    /// Returns the attempts that were harmless by luck, each with a rival that comes at the worst time.
    fn with_rival_at_risk(&self, trial: &Trial, attempts: &[Attempt]) -> Vec<Attempt> {
        // The session of a killed rival would keep the lock from the new one.
        let lucky = trial.made.iter().filter(|it| {
            !self.habits.may_have_sessions() && it.luck.is_some_and(Luck::needs_rival)
        });
        lucky
            .filter(|it| attempts[it.attempt].new_rival != Some(Arrival::AtRisk))
            .map(|it| Attempt { new_rival: Some(Arrival::AtRisk), ..attempts[it.attempt].clone() })
            .collect()
    }

    /// Makes one attempt in a run of its own, with the user's stock. Its rivals come as in `like`.
    pub fn alone(
        &mut self,
        attempt: Attempt,
        like: Option<&Trial>,
    ) -> Result<Option<Tried>, TrialError> {
        let (attempts, before) = ([attempt], self.part.tried.len());
        let shift = like.and_then(|it| it.settings.series.as_ref()).map_or(0, |it| it.shift);
        let times_rivals = like.is_some_and(has_timed_rivals);
        let trial =
            self.run(&attempts, None, Setup { stock: self.settings.stock, times_rivals, shift })?;
        self.take(trial, &attempts);
        Ok(self.part.tried.drain(before..).rev().max_by_key(Tried::level))
    }

    fn is_decided(&self, since: usize) -> bool {
        let tried = &self.part.tried[if self.is_whole { since } else { 0 }..];
        let enough = if self.is_whole { Level::LosesData } else { Level::GetsStuck };
        tried.iter().any(|it| it.level() >= enough && it.fails(self.settings))
            || tried
                .iter()
                .filter(|it| it.blocked.1 && (it.doubt.is_some() || it.fails(self.settings)))
                .count()
                >= MOST_UNSETTLED
    }

    fn run(
        &mut self,
        attempts: &[Attempt],
        most: Option<usize>,
        Setup { stock, times_rivals, shift }: Setup,
    ) -> Result<Trial, TrialError> {
        let plan = Plan {
            habits: Some(self.habits.clone()),
            attempts: attempts.to_vec(),
            most,
            times_rivals,
            shift,
            ends_at_loss: self.is_whole,
        };
        let settings = Settings {
            series: Some(plan),
            stock,
            time: Some(Time::Virtual),
            ..self.settings.clone()
        };
        self.part.runs += 1;
        self.trials.run_in(Time::Virtual, &settings, self.workers.stop, &mut |_| {})
    }

    /// `--verify` judges only the end of a run. If it fails, this returns the shortest beginning of the run after which
    /// it fails, so that the last attempt has lost the data.
    fn run_to_loss(&mut self, attempts: &[Attempt], setup: Setup) -> Result<Trial, TrialError> {
        let has_lost = |trial: &Trial| trial.outcome.verdict.first(VERIFY).is_some();
        let mut trial = self.run(attempts, None, setup)?;
        let (mut passes, mut fails) = (0, trial.made.len());
        while has_lost(&trial)
            && fails > passes + 1
            && !trial.made.last().is_some_and(|it| it.has_overlap)
        {
            let middle = usize::midpoint(passes, fails);
            let shorter = self.run(attempts, Some(middle), setup)?;
            if has_lost(&shorter) { (trial, fails) = (shorter, middle) } else { passes = middle }
        }
        Ok(trial)
    }

    /// Keeps the results of a run. Returns the places of the attempts that need no further run.
    fn take(&mut self, trial: Trial, attempts: &[Attempt]) -> BTreeSet<usize> {
        let (trial, mut done) = (Arc::new(trial), BTreeSet::new());
        if self.part.misuses.is_empty() {
            self.part.misuses.clone_from(&trial.misuses);
        }
        for (place, made) in trial.made.iter().enumerate() {
            let mut tried = result(&trial, place, &attempts[made.attempt]);
            let is_repeated = trial.made[place + 1..].iter().any(|it| it.attempt == made.attempt);
            // The pairs use up the work. The single race at their statement shows whether the copies go on.
            let is_unsettled = !made.is_settled && tried.attempt.pairs.is_none();
            let is_open = tried.kinds.is_empty() && (made.luck.is_some() || is_unsettled);
            // The first attempt of a run has all the work, and rivals that have started together.
            let is_first = trial.made[0].attempt == made.attempt;
            let is_spent = made.is_settled && made.luck.is_some_and(|it| it != Luck::Unrivalled);
            let may_clear = is_open && !made.luck.is_some_and(|it| it.is_lasting(self.habits));
            if may_clear && (is_repeated || done.contains(&made.attempt) || !is_first && !is_spent)
            {
                continue;
            }
            done.insert(made.attempt);
            tried.doubt = is_open.then(|| doubt_of(made, &tried.sentence, &trial)).flatten();
            tried.trial = (!self.is_whole && !tried.kinds.is_empty()).then(|| trial.clone());
            let has_lost = tried.level() == Level::LosesData && tried.fails(self.settings);
            self.part.tried.extend((made.has_target || !tried.kinds.is_empty()).then_some(tried));
            // The program may stay broken, and the later faults would get the blame.
            if has_lost {
                break;
            }
        }
        done
    }
}

fn result(trial: &Trial, place: usize, attempt: &Attempt) -> Tried {
    let (made, next) = (&trial.made[place], trial.made.get(place + 1));
    let violations = trial.outcome.verdict.violations.iter();
    let own = violations.filter(|it| {
        (place == 0 || it.at > made.began) && next.is_none_or(|next| it.at <= next.began)
    });
    let (copy, begins) = (trial.steps[made.step].copy, made.began + attempt.moment.delay);
    let past = trial.steps.partition_point(|it| it.at < begins).max(made.step + 1);
    let steps = if attempt.kills_copy() { &trial.steps[..past] } else { &trial.steps[..] };
    // See `sizes::clock_step`.
    let stop = if is_of_clock(attempt.row.act) { attempt.slow.pause } else { Duration::ZERO };
    Tried {
        attempt: attempt.clone(),
        size: made.size + stop,
        kinds: own.clone().map(|it| it.kind).collect(),
        sentence: attempt.sentence(
            copy + 1,
            made.size,
            &whereabouts(steps, copy, past),
            made.was_slow,
        ) + if has_timed_rivals(trial) {
            " The other copies woke up at that moment."
        } else if matches!(attempt.new_rival, Some(Arrival::AtRisk | Arrival::AtFault)) {
            " The other copies started anew meanwhile."
        } else {
            ""
        },
        detail: own.rev().max_by_key(|it| Level::of([it.kind])).map(|it| it.detail.clone()),
        blocked: (made.blocked, !made.is_settled && !made.has_finished),
        doubt: None,
        lacked_rival: made.luck.is_some_and(Luck::needs_rival),
        trial: None,
    }
}

fn has_timed_rivals(trial: &Trial) -> bool {
    trial.settings.series.as_ref().is_some_and(|it| it.times_rivals)
}

fn doubt_of(made: &Made, sentence: &str, trial: &Trial) -> Option<Doubt> {
    let contend = match trial.settings.load {
        Some(_) => {
            "Let the load order from several copies at the same time, several times a second."
        }
        None => "Let the copies ask for the lock more often under test, or raise `--copies`.",
    };
    let (cause, next_step) = match (made.luck, trial.end) {
        (Some(Luck::Unprotected), _) => {
            ("A copy then worked without the lock, and no other copy happened to have it.", contend)
        }
        (Some(Luck::Outdated), _) => (
            "A copy then relied on an answer that was older than its lease, and no other copy happened to have the lock.",
            "Ask `fencepost check`, which tries many more orders of the reconnects.",
        ),
        (Some(Luck::Outlasting), _) => (
            "Such a write can arrive after the lease, and no other copy happened to have the lock.",
            "Give the program a longer lease, or check a fencing token.",
        ),
        (Some(Luck::Overtaken | Luck::Pooled), _) => (
            "Its release was late, and it asks for the lock again with the same value. A late release can free the new grant.",
            "Take a new value for each request and compare it in the release, or check a fencing token. `fencepost check` tries many more orders of the two.",
        ),
        (Some(Luck::Unrivalled), _) => ("No other copy came for the lock meanwhile.", contend),
        _ if made.has_finished => return None,
        (_, End::Limit) => {
            ("The run ended before the copies had got over that.", "Raise `--limit`.")
        }
        (_, End::Full) => (
            "The history was full before the copies had got over that.",
            "Give the program a shorter lease under test.",
        ),
        _ if trial.expiry.enough() > LONGEST_LEASE => {
            let cause = "The copies did not work with the lock after a fault, and no run waits for so long a lease.";
            return Some(doubt(
                cause,
                "Give the program a lease of at most 10 minutes under test.",
            ));
        }
        _ if trial.settings.infers_jobs => (
            "The copies placed no whole order afterwards, so the lock may have stayed.",
            "Give the lock an expiry, of less than 1 minute under test. Let the copies and the load go on after an error, and give them more work.",
        ),
        _ => (
            "The copies did not work with the lock afterwards.",
            "Let each copy ask again after an error, with a timeout for each command. Give the copies more work, and a lease of at most 10 minutes.",
        ),
    };
    Some(doubt(format!("{sentence} {cause}"), next_step))
}

/// Returns the result of a run in which no moment came.
fn unmade(attempt: Attempt, trial: Trial, habits: &Habits) -> Tried {
    let name = attempt.row.name;
    let doubt = match attempt.needs_copy_at_follower(habits) {
        true => doubt(
            format!("The copy was not connected to a follower when `{name}` was due."),
            "Try another `--seed`, or raise `--copies`.",
        ),
        false => doubt(
            format!("A moment for `{name}` from the run without faults did not come again."),
            "Let `--setup` restore the files that the program changes, and let each copy take the lock several times.",
        ),
    };
    Tried {
        size: attempt.size.unwrap_or_default(),
        attempt,
        kinds: trial.outcome.verdict.kinds(),
        sentence: super::NO_FAULT_NEEDED.to_owned(),
        detail: trial.outcome.verdict.violations.first().map(|it| it.detail.clone()),
        blocked: (Duration::ZERO, false),
        doubt: Some(doubt),
        lacked_rival: false,
        trial: Some(Arc::new(trial)),
    }
}
