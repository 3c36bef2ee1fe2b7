//! Finds the round that has made a run fail.
//! A failure counts only if the search itself has not caused it.
//!
//! Say that `--verify` fails after 20 rounds, and the log has a lost update in the seventh. That
//! round runs alone. If it passes, a bisection finds how many of the 20 the failure needs.
//!
//! It does not try each subset, so the result may have rounds that the failure does not need.

use std::collections::BTreeSet;

use fencepost_world::judge::{Level, ViolationKind};

use crate::checkers::collision::{is_uneven, pairs};
use crate::checkers::{Probed, VERIFY, probed};
use crate::log::{Exchange, Job, Log, Played, RoundsRecord};
use crate::plan::{Faults, Round, Rounds};
use crate::settings::Settings;
use crate::strategy::runner::{Judged, RunError, Runner, run_unless_stopped};

/// So many rounds are tried alone before a bisection.
const MOST_SUSPECTS: usize = 2;

pub enum Confirmed {
    /// The smallest run that fails.
    Failure(Box<Judged>),
    /// The data is wrong only with the requests that a probe has added.
    OnlyByRepeats,
    /// It fails also without the faults, because workers were held back.
    ByHolding,
    /// The work stops also without the faults.
    ByItself,
}

struct Reruns<'r> {
    runner: &'r dyn Runner,
    failed: &'r Judged,
    rounds: &'r Rounds,
}

pub fn confirm(
    runner: &dyn Runner,
    failed: &Judged,
    rounds: &Rounds,
) -> Result<Confirmed, RunError> {
    let (_, level) = failed.findings.rank();
    let is_stuck = level == Level::GetsStuck;
    // Only a probe needs repeated requests.
    let rounds = &Rounds { repeats_requests: is_stuck, is_hasty: false, ..rounds.clone() };
    let reruns = Reruns { runner, failed, rounds };
    let Some(mut smallest) = reruns.smallest()? else { return Ok(Confirmed::OnlyByRepeats) };
    // One round can come several times in its run.
    if smallest.log.plan.rounds().is_some_and(|it| it.most.is_none()) {
        smallest = reruns.bisect(smallest)?;
    }
    let has_held_long = smallest.log.rounds.longest_hold > rounds.longest_stop;
    if let Some(own) = smallest.log.plan.rounds().filter(|_| is_stuck || has_held_long) {
        let control = reruns.failing(Rounds { is_control: true, ..own.clone() })?;
        if let Some(round) = control.as_ref().and_then(|it| locked_out_in(&it.log))
            && let Some(run) = reruns.failing(Rounds {
                list: vec![round.without_fault()],
                most: None,
                ..own.clone()
            })?
        {
            return Ok(Confirmed::Failure(Box::new(run)));
        }
        // A control that the user has broken off has ruled nothing out.
        if control.is_some() || runner.is_stopped() {
            return Ok(if has_held_long { Confirmed::ByHolding } else { Confirmed::ByItself });
        }
    }
    Ok(Confirmed::Failure(Box::new(smallest)))
}

/// Returns the last round, if one copy of a service has worked in its probe, and a server has refused
/// the same write to the other copy until the end. No end of a sale or a login looks like that.
fn locked_out_in(log: &Log) -> Option<&Round> {
    let (played, rounds) = log.rounds.played.last().zip(log.plan.rounds())?;
    let (round, jobs) = (&rounds.list[played.entry], &log.rounds.jobs);
    let kind = &rounds.workload.kinds[round.kind];
    let (_, served) = jobs.all.iter().enumerate().find(|it| played.is_served_by(*it, kind))?;
    let mut of_unserved = jobs.latest(*played.unserved(jobs, kind).first()?);
    let (_, refused) =
        of_unserved.find(|(_, it)| it.call.is_some() && played.may_be_on_item(it))?;
    let writes = |job: &Job, test: fn(&Exchange) -> bool| {
        let own = job.exchanges.iter().map(|it| &log.traffic.exchanges[*it]).filter(|it| test(it));
        Vec::from_iter(
            own.filter_map(|it| Some((it.request.action(), &it.request.accesses.first()?.place))),
        )
    };
    let granted = writes(served, Exchange::has_written);
    let refusals = writes(refused, Exchange::has_changed_nothing);
    refusals.iter().any(|it| granted.contains(it)).then_some(round)
}

impl Reruns<'_> {
    fn run(&self, rounds: Rounds) -> Result<Option<Judged>, RunError> {
        run_unless_stopped(self.runner, &self.failed.log.plan.with(Faults::InRounds(rounds)))
    }

    fn is_as_bad(&self, run: &Judged) -> bool {
        run.findings.rank() >= self.failed.findings.rank()
    }

    fn failing(&self, rounds: Rounds) -> Result<Option<Judged>, RunError> {
        Ok(self.run(rounds)?.filter(|it| self.is_as_bad(it)))
    }

    /// Plays only these rounds of a run.
    fn only(&self, log: &Log, played: &[Played]) -> Result<Option<Judged>, RunError> {
        let all = &log.plan.rounds().unwrap_or(self.rounds).list;
        let list: Vec<Round> = played.iter().map(|it| all[it.entry].clone()).collect();
        self.failing(Rounds { list, most: None, ..self.rounds.clone() })
    }

    /// Plays each round of the failure again, and returns the first run that fails.
    /// Without repeated requests, the load may not last for all of them in one run.
    fn without_repeats(&self) -> Result<Option<Judged>, RunError> {
        let entries = BTreeSet::from_iter(self.failed.log.rounds.played.iter().map(|it| it.entry));
        let mut left = Vec::from_iter(entries.into_iter().map(|it| self.rounds.list[it].clone()));
        while !left.is_empty() {
            let rounds = Rounds { list: left.clone(), ..self.rounds.clone() };
            let Some(run) = self.run(rounds)? else { break };
            if self.is_as_bad(&run) {
                return Ok(Some(run));
            }
            let RoundsRecord { played, jobs, .. } = &run.log.rounds;
            let met =
                played.iter().filter(|it| it.has_met(&left[it.entry], jobs, &self.rounds.workload));
            // The first round has had the whole load.
            for entry in BTreeSet::from_iter(met.map(|it| it.entry).chain([0])).into_iter().rev() {
                left.remove(entry);
            }
        }
        Ok(None)
    }

    /// Returns a run that ends with the round which has done the harm.
    /// `--verify` judges only the end of a run.
    fn bisect(&self, mut run: Judged) -> Result<Judged, RunError> {
        let mut passes = 0;
        let mut fails = run.log.rounds.played.len();
        while fails > passes + 1 && run.findings.verdict.first(ViolationKind::StuckLock).is_none() {
            let middle = usize::midpoint(passes, fails);
            let same = run.log.plan.rounds().unwrap_or(self.rounds).clone();
            match self.failing(Rounds { most: Some(middle), ..same })? {
                Some(shorter) => {
                    run = shorter;
                    fails = middle;
                }
                None if self.runner.is_stopped() => {
                    run.findings.is_fault_unknown = true;
                    break;
                }
                None => passes = middle,
            }
        }
        Ok(run)
    }

    /// Returns a run that fails with as few rounds as it can find.
    /// `None` if no run has shown the failure without the requests that a probe has added.
    fn smallest(&self) -> Result<Option<Judged>, RunError> {
        let log = &self.failed.log;
        let counts_as_it_is = self.rounds.repeats_requests || !log.rounds.has_extra_work();
        if self.rounds.list.len() == 1 && counts_as_it_is {
            return Ok(Some(self.failed.clone()));
        }
        let suspects = suspects(self.failed, self.runner.settings());
        for &place in &suspects {
            if let Some(run) = self.only(log, &log.rounds.played[place..=place])? {
                return Ok(Some(run));
            }
        }
        let whole =
            if counts_as_it_is { Some(self.failed.clone()) } else { self.without_repeats()? };
        // The user has stopped the search before it could rule out the repeated requests.
        // A suspect in the log then has to do.
        let is_unconfirmed = self.runner.is_stopped() && !suspects.is_empty();
        let Some(whole) = whole else { return Ok(is_unconfirmed.then(|| self.failed.clone())) };
        let run = self.bisect(whole)?;
        let played = &run.log.rounds.played;
        let last = played.len().saturating_sub(1);
        // An earlier round can leave the harm that the last one shows.
        // So the last round runs alone unless it has already, and then the last two run together.
        let firsts = [
            Some(last).filter(|it| !counts_as_it_is || !suspects.contains(it)),
            last.checked_sub(1),
        ];
        for first in firsts.into_iter().flatten() {
            if let Some(run) = self.only(&run.log, &played[first..])? {
                return Ok(Some(run));
            }
        }
        Ok(Some(run))
    }
}

/// Returns the places of the rounds in which the log shows something wrong.
fn suspects(Judged { log, findings }: &Judged, settings: &Settings) -> Vec<usize> {
    let played = &log.rounds.played;
    let (_, level) = findings.rank();
    if let Some(rounds) = log.plan.rounds().filter(|_| level == Level::GetsStuck) {
        let is_stuck = |it| matches!(probed(settings, log, rounds, it), Probed::Stuck(..));
        return Vec::from_iter(played.iter().position(is_stuck));
    }
    let mut violations = findings.verdict.violations.iter();
    let times = match violations.find(|it| it.kind != VERIFY && Level::of([it.kind]) == level) {
        Some(worst) => vec![worst.at],
        None => pairs(log).iter().map(|it| it.ends()).collect(),
    };
    let at_times = times
        .into_iter()
        .filter_map(|at| played.iter().position(|it| it.first_fault_at() <= at && at <= it.ended));
    let mut all =
        Vec::from_iter(at_times.chain((0..played.len()).filter(|it| is_uneven(&played[*it], log))));
    all.dedup();
    all.truncate(MOST_SUSPECTS);
    all
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use fencepost_search::table::PAUSE;

    use super::super::laws::{LEASED, plain, play, settings};
    use super::{Confirmed, Judged, confirm};
    use crate::checkers::check;
    use crate::log::Verification;
    use crate::strategy::Answer;
    use crate::testing::{Scripted, with};

    #[test]
    fn a_stopped_search_does_not_blame_the_last_round() {
        let (mut log, _) = play(plain(LEASED), &[PAUSE], |it| it.repeats_requests = false);
        log.verification = Some(Verification::new(false, String::new(), Vec::new()));
        let failed = Judged { findings: check(&settings(), &log), log };
        let runner = with(Scripted::new(|_, _| crate::testing::log("")), |it| it.stops_after = 0);
        let confirmed = confirm(&runner, &failed, failed.log.plan.rounds().unwrap());
        let Ok(Confirmed::Failure(run)) = confirmed else { panic!("the failure is lost") };
        let causes = Answer::of(Arc::from(run), &settings()).causes;
        assert!(causes[0].starts_with("A run with several faults loses data."), "{causes:?}");
    }
}
