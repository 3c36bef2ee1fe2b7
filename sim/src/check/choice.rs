//! Chooses one of several locks that were checked within the same limits.

use serde::Serialize;

use super::margin::Margin;
use super::report::CheckReport;
use super::times::about;
use crate::judge::Level;

/// Several checks, and the lock to take.
#[derive(Clone, Debug, Serialize)]
pub struct Choice {
    /// The locks as the user has named them, in the order of `checks`.
    pub locks: Vec<String>,
    /// `None` if each lock loses data, gets stuck or was not judged, also after its changes.
    take: Option<String>,
    pub(super) why: String,
    pub checks: Vec<CheckReport>,
}

/// What speaks against a lock, the weightiest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// A level that the user accepts is as good as `holds` here.
    level: Level,
    changes: usize,
    /// The groups that do not hold.
    groups: usize,
    /// Whether it has a fifth less room than another lock that is as good so far.
    is_tight: bool,
    latency_us: u64,
}

/// Returns the check of a lock after its changes, and these. A move to another lock does not count for it.
fn at_best(check: &CheckReport) -> (&CheckReport, &[String]) {
    let own = check.recommendation.as_ref().filter(|it| !it.replaces_lock);
    own.map_or((check, &[]), |it| (&it.after, &it.changes))
}

/// Returns the least room between a limit and its margin.
fn room(check: &CheckReport) -> u64 {
    let room = |it: &Margin| {
        it.breaks_from()
            .unwrap_or(it.tried_up_to_ms)
            .saturating_sub(it.assumed_ms.unwrap_or_default())
    };
    at_best(check).0.margins.iter().map(room).min().unwrap_or_default()
}

fn rank(check: &CheckReport) -> Option<Rank> {
    let (best, changes) = at_best(check);
    (best.level <= Level::Overlaps && best.is_all_judged()).then(|| Rank {
        level: best.level.max(check.accepted),
        changes: changes.len(),
        groups: best.groups.iter().filter(|it| it.level > Level::NotJudged).count(),
        is_tight: false,
        latency_us: check.cost.and_then(|it| it.latency_us).unwrap_or(u64::MAX),
    })
}

impl Choice {
    pub fn new(locks: Vec<String>, checks: Vec<CheckReport>) -> Self {
        let mut ranked: Vec<(Rank, usize)> =
            checks.iter().zip(0..).filter_map(|(it, place)| Some((rank(it)?, place))).collect();
        let all = ranked.clone();
        for (rank, place) in &mut ranked {
            let mut equals =
                all.iter().filter(|it| Rank { latency_us: rank.latency_us, ..it.0 } == *rank);
            rank.is_tight = equals.any(|it| room(&checks[*place]) < room(&checks[it.1]) / 5 * 4);
        }
        ranked.sort_unstable();
        let Some(&(first, place)) = ranked.first() else {
            let why = "Take none of these: each one loses data, gets stuck or was not judged, with or without a change.".to_owned();
            return Self { locks, take: None, why, checks };
        };
        let (best, changes) = at_best(&checks[place]);
        let result =
            if best.level == Level::Holds { "holds" } else { "can overlap, and loses no data" };
        let how = if changes.is_empty() { "As it is" } else { "With its change" };
        let next = match ranked.get(1).map(|(rank, place)| (rank, &locks[*place])) {
            None => "No other one was shown to keep the data safe and the lock free".to_owned(),
            Some((next, name)) if next.level > first.level => {
                format!("The next best, {name}, still overlaps")
            }
            Some((next, name)) if next.changes > first.changes => format!(
                "The next best, {name}, needs {} for that",
                if changes.is_empty() { "a change" } else { "more changes" }
            ),
            Some((next, name)) if next.groups > first.groups => {
                format!("The next best, {name}, holds in fewer groups")
            }
            Some((next, name)) if next.is_tight => {
                let [own, other] = [0, 1].map(|it| about(room(&checks[ranked[it].1])));
                format!("It has {own} of room below its margins, and {name} has {other}")
            }
            Some((next, name)) if next.latency_us > first.latency_us => {
                format!("{name} is as safe, and slower")
            }
            Some((_, name)) => format!("{name} is as good"),
        };
        let why = format!("Take {}. {how}, it {result}. {next}.", locks[place]);
        Self { take: Some(locks[place].clone()), why, locks, checks }
    }
}
