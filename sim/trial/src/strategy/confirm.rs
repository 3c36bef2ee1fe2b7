//! Finds the requests that have lost data. The data has to be right before them, and wrong after them.

use fencepost_world::SimTime;
use fencepost_world::judge::ViolationKind::Oversell;

use super::runner::{Judged, Runner, run_unless_stopped};
use crate::check::VERIFY;
use crate::check::collision::{Collision, Pair, commits, pairs};
use crate::log::Log;
use crate::plan::Plan;
use crate::time::{TICK, Time};

pub fn collision(runner: &dyn Runner, Judged { log, findings }: &Judged) -> Option<Collision> {
    let (settings, mut suspects) = (runner.settings(), pairs(log));
    // The shop has judged each order already.
    if let Some(oversell) = findings.verdict.first(Oversell) {
        let pair =
            suspects.into_iter().find(|it| it.second.write.is_of_shop && it.ends() == oversell.at);
        return pair.map(|it| Collision::of_pair(it, settings, log));
    }
    // Only virtual time repeats a run, and only if it begins with the same data.
    let repeats = log.span.time == Time::Virtual && (settings.has_setup || !log.host.leaves_data());
    if findings.verdict.first(VERIFY).is_none() || !repeats {
        return None;
    }
    runner.tell("looking for the requests that have lost data");
    let (replays, mut all) = (Replays { runner, log }, commits(log));
    all.dedup_by_key(|it| it.1.done);
    let times = Vec::from_iter(all.iter().filter_map(|it| it.1.done));
    suspects.retain(|it| !it.second.write.is_of_shop);
    if let Some((place, _)) = replays.first_wrong(&Vec::from_iter(suspects.iter().map(Pair::ends)))
    {
        let first = suspects[place];
        let same = suspects[place..].iter().take_while(|it| it.ends() == first.ends());
        let pair = *same.min_by_key(|it| it.rank()).unwrap_or(&first);
        // A later end would let a copy begin the pair, if its last write has made it seem at work.
        let last = times.iter().rfind(|it| **it < pair.begins()).map(|it| *it + 2 * TICK);
        if replays.is_right_before(last.unwrap_or(pair.begins()).min(pair.begins())) {
            return Some(Collision::of_pair(pair, settings, log));
        }
    }
    if let Some(half) = Collision::of_half_order(settings, log) {
        return Some(half);
    }
    // A command that asks for all orders fails on each beginning of the run.
    if all.is_empty() || !replays.is_right_before(all[0].0.sent) {
        return None;
    }
    replays.first_wrong(&times).and_then(|(place, log)| Collision::of_commits(times[place], &log))
}

/// Repeats the beginning of a run.
struct Replays<'r> {
    runner: &'r dyn Runner,
    log: &'r Log,
}

impl Replays<'_> {
    /// Returns a run in which no further work begins after this time, and whether `--verify` passes it.
    /// An error only leaves the failure without its requests.
    fn passes(&self, at: SimTime) -> Option<(bool, Log)> {
        let plan = Plan { ends_at: Some(at), ..self.log.plan.clone() };
        let log = run_unless_stopped(self.runner, &plan).ok()??.log;
        Some((log.verification.as_ref()?.passed, log))
    }

    fn is_right_before(&self, at: SimTime) -> bool {
        self.passes(SimTime::after(at.elapsed().saturating_sub(2 * TICK))).is_some_and(|it| it.0)
    }

    /// Returns the place of the first of these times after which the data is wrong, with its run. Mostly it is the first or the last.
    fn first_wrong(&self, times: &[SimTime]) -> Option<(usize, Log)> {
        let (mut low, mut high, mut found) = (0, times.len(), None);
        let mut ends = [0, times.len().saturating_sub(1)].into_iter();
        while low < high {
            let middle = ends.next().unwrap_or(usize::midpoint(low, high)).clamp(low, high - 1);
            let (first, after) = (
                times.partition_point(|it| *it < times[middle]),
                times.partition_point(|it| *it <= times[middle]),
            );
            match self.passes(times[middle])? {
                (true, _) => low = after,
                (false, log) => (high, found) = (first, Some((first, log))),
            }
        }
        found
    }
}
