//! Finds the requests that have lost data, or have left a lock stuck.
//!
//! `--verify` judges only the end of a run. So this module replays the beginning of the run if
//! several pairs of requests are suspects. For example, two copies both read a stock of 10 and
//! write 9. That pair is the cause if `--verify` passes before it and fails after it.
//!
//! A replay needs virtual time, and the same data at the start of each run.
//! This module finds no new failure, and no cause in data that the traffic does not show.

use fencepost_world::SimTime;
use fencepost_world::judge::Verdict;
use fencepost_world::judge::ViolationKind::{LongWait, Oversell, StuckLock};

use super::runner::{Judged, Runner, run_unless_stopped};
use crate::checkers::VERIFY;
use crate::checkers::collision::{Collision, Mistake, Pair, commits, pairs};
use crate::log::Log;
use crate::plan::Plan;
use crate::settings::Settings;
use crate::time::TICK;

/// Returns the requests that have caused an oversale, a failed `--verify` or a stuck lock.
/// `None` if the run has no such failure, or if its cause is not found.
/// Without `may_replay`, it takes the likeliest suspect.
pub fn collision(
    runner: &dyn Runner,
    Judged { log, findings }: &Judged,
    may_replay: bool,
) -> Option<Collision> {
    let settings = runner.settings();
    let mut suspects = pairs(log);
    // The shop has judged each order already.
    if let Some(oversell) = findings.verdict.first(Oversell) {
        let pair =
            suspects.into_iter().find(|it| it.second.write.is_of_shop && it.ends() == oversell.at);
        return pair
            .map(|it| Collision::of_pair(it, settings, log))
            .or_else(|| Collision::of_repeated_write(settings, log));
    }
    if findings.verdict.first(VERIFY).is_none() {
        return stuck_lock(&findings.verdict, settings, log);
    }
    suspects.retain(|it| !it.second.write.is_of_shop);
    // Rounds need no replay: `rounds::confirm` has already ended the run at the harmful round.
    // Late messages have shrunk to the harmful ones.
    if !log.rounds.played.is_empty() || log.plan.late().is_some() || !may_replay {
        return without_replay(&suspects, settings, log);
    }
    if let Some(pair) = only_suspect(&suspects, log) {
        return Some(Collision::of_pair(pair, settings, log));
    }
    if !log.can_be_repeated(settings) {
        return None;
    }
    runner.announce("`--verify` has failed; looking for the two jobs");
    by_replays(runner, &suspects, log)
}

/// Finds the job that has left a lock behind.
fn stuck_lock(verdict: &Verdict, settings: &Settings, log: &Log) -> Option<Collision> {
    let long_wait = verdict.first(LongWait).filter(|_| log.lock.last.is_held());
    let violation = verdict.first(StuckLock).or(long_wait)?;
    let is_stuck = violation.kind == StuckLock;
    let until = if is_stuck { violation.at } else { log.span.closed };
    Collision::of_stuck_lock(until, settings, log)
        .filter(|it| is_stuck || it.mistake == Some(Mistake::NoTimeout))
}

/// Finds the first suspect after which the data is wrong. The last resort is the first such commit.
fn by_replays(runner: &dyn Runner, suspects: &[Pair<'_>], log: &Log) -> Option<Collision> {
    let settings = runner.settings();
    let replays = Replays { runner, log };
    let mut all = commits(log);
    all.dedup_by_key(|it| it.commit.done);
    let commit_times = Vec::from_iter(all.iter().filter_map(|it| it.commit.done));
    if let Some(pair) = replays.first_harmful_pair(suspects, &commit_times) {
        return Some(Collision::of_pair(pair, settings, log));
    }
    if let Some(uneven) = without_replay(&[], settings, log) {
        return Some(uneven);
    }
    if log.plan.rounds().is_some() {
        return None;
    }
    // A command that asks for all orders fails on each beginning of the run.
    let first_write = all.first()?.write;
    if !replays.is_right_before(first_write.sent) {
        return None;
    }
    let (place, replayed) = replays.first_wrong(&commit_times)?;
    Collision::of_commits(commit_times[place], &replayed)
}

/// Returns the first pair that has overwritten or doubled what `--verify` reads, if all such pairs
/// have the same write.
fn only_suspect<'l>(suspects: &[Pair<'l>], log: &Log) -> Option<Pair<'l>> {
    let is_read =
        |(column, _): &(String, _)| log.host.verify_words.contains(&column.to_lowercase());
    let is_verified = |Pair { second, .. }: &&Pair<'_>| {
        let writes_all_columns =
            second.access.is_insert || !second.write.request.statement.is_sql();
        log.is_verified(second.write)
            && (writes_all_columns || second.access.columns.iter().any(is_read))
    };
    let mut all = suspects.iter().filter(is_verified).filter(|it| it.is_decided_by_client());
    let first = all.next()?;
    let fails_on_untouched_data = log.host.untouched.as_ref().is_some_and(|it| !it.passed);
    if fails_on_untouched_data {
        return None;
    }
    all.all(|it| it.second.write.request.statement == first.second.write.request.statement)
        .then_some(*first)
}

/// Returns the likeliest cause that the log shows by itself.
/// The run without its last round has passed, so the cause lies in that round.
fn without_replay(suspects: &[Pair<'_>], settings: &Settings, log: &Log) -> Option<Collision> {
    let played = log.rounds.played.last();
    let (from, until) = played.map_or((SimTime::ZERO, log.span.closed), |it| (it.began, it.ended));
    let best = |all: &mut dyn Iterator<Item = &Pair<'_>>| {
        all.min_by_key(|it| it.rank()).map(|it| Collision::of_pair(*it, settings, log))
    };
    // A round can also bring two workers into step, so that they race later.
    // So the suspects outside of the round count too, after the likelier causes.
    best(&mut suspects.iter().filter(|it| from <= it.ends() && it.begins() <= until))
        .or_else(|| Collision::of_repeated_write(settings, log))
        .or_else(|| Collision::of_unchecked_write(from, log))
        .or_else(|| Collision::of_half_job(played?, settings, log))
        .or_else(|| Collision::of_half_order(settings, log))
        .or_else(|| best(&mut suspects.iter()))
        .or_else(|| Collision::of_round(played?, settings, log))
}

/// Repeats the beginning of a run.
struct Replays<'r> {
    runner: &'r dyn Runner,
    log: &'r Log,
}

struct Replay {
    /// The result of `--verify`.
    has_passed: bool,
    log: Log,
}

impl Replays<'_> {
    /// Returns a run in which no further work begins after this time.
    /// An error only leaves the failure without its requests.
    fn until(&self, at: SimTime) -> Option<Replay> {
        let plan = Plan { ends_at: Some(at), ..self.log.plan.clone() };
        let log = run_unless_stopped(self.runner, &plan).ok()??.log;
        Some(Replay { has_passed: log.verification.as_ref()?.passed, log })
    }

    /// Returns the first suspect after which the data is wrong, if the data is right before it.
    fn first_harmful_pair<'l>(
        &self,
        suspects: &[Pair<'l>],
        commit_times: &[SimTime],
    ) -> Option<Pair<'l>> {
        let (place, _) = self.first_wrong(&Vec::from_iter(suspects.iter().map(Pair::ends)))?;
        let first = suspects[place];
        let with_same_end = suspects[place..].iter().take_while(|it| it.ends() == first.ends());
        let pair = *with_same_end.min_by_key(|it| it.rank()).unwrap_or(&first);
        let begins_at = pair.begins();
        // A later end would let a copy begin the pair, if its last write has made it seem at work.
        // The two ticks are a safety margin after that commit.
        let last_commit_at = commit_times.iter().rfind(|it| **it < begins_at);
        let replay_ends_at = last_commit_at.map_or(begins_at, |it| (*it + 2 * TICK).min(begins_at));
        self.is_right_before(replay_ends_at).then_some(pair)
    }

    fn is_right_before(&self, at: SimTime) -> bool {
        // The world moves in ticks, so the run ends a tick earlier. The second is a safety margin.
        let before = SimTime::after(at.elapsed().saturating_sub(2 * TICK));
        self.until(before).is_some_and(|it| it.has_passed)
    }

    /// Returns the place of the first of these times after which the data is wrong, with its run.
    /// Mostly it is the first or the last.
    fn first_wrong(&self, times: &[SimTime]) -> Option<(usize, Log)> {
        let (mut low, mut high) = (0, times.len());
        let mut found = None;
        let mut ends = [0, times.len().saturating_sub(1)].into_iter();
        while low < high {
            let middle = ends.next().unwrap_or(usize::midpoint(low, high)).clamp(low, high - 1);
            let time = times[middle];
            let replay = self.until(time)?;
            // One replay stands for all places with this time.
            if replay.has_passed {
                low = times.partition_point(|it| *it <= time);
            } else {
                high = times.partition_point(|it| *it < time);
                found = Some((high, replay.log));
            }
        }
        found
    }
}
