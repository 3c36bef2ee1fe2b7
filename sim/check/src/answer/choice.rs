//! Chooses one of several locks that were checked within the same limits.

use fencepost_core::lean::Order as _;
use fencepost_world::judge::Level;
use serde::Serialize;

use super::report::CheckReport;
use super::sentences::in_words;
use crate::search::margin::Margin;
use fencepost_subject::times::about;

/// Several checks, and the lock to take.
#[derive(Clone, Debug, Serialize)]
pub struct Choice {
    /// The locks as the user has named them, in the order of `checks`.
    pub locks: Vec<String>,
    /// `None` if each lock loses data, gets stuck or was not judged, also after its changes.
    take: Option<String>,
    why: String,
    /// The paragraphs of `why`. The first one is the decision.
    #[serde(skip)]
    pub(crate) reasons: Vec<String>,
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
        ranked.order();
        let Some(&(first, place)) = ranked.first() else {
            let none = "Take none of these: each one loses data, gets stuck or was not judged, with or without a change.".to_owned();
            let each = locks.iter().zip(&checks).filter_map(|(name, it)| weakness(name, it));
            let reasons = Vec::from_iter([none].into_iter().chain(each));
            return Self { locks, take: None, why: reasons.join(" "), reasons, checks };
        };
        let (best, changes) = at_best(&checks[place]);
        let how = if changes.is_empty() { "" } else { " with its fix" };
        let result = if best.level == Level::Holds {
            "holds"
        } else {
            "loses no data, although two clients can act at once"
        };
        let mut reasons = vec![format!("Take {}{how}: it {result}.", locks[place])];
        for (other, (name, check)) in locks.iter().zip(&checks).enumerate() {
            let rank = ranked.iter().find(|it| it.1 == other && other != place).map(|it| it.0);
            let equal = rank.filter(|it| it.level == first.level && it.changes == first.changes);
            let behind = equal.map(|rank| match rank {
                _ if rank.groups > first.groups => {
                    format!("{name} holds under fewer kinds of faults.")
                }
                _ if rank.is_tight => format!(
                    "{name} has only {} to spare before a fault breaks it, and {} has {}.",
                    about(room(check)),
                    locks[place],
                    about(room(&checks[place]))
                ),
                _ if rank.latency_us > first.latency_us => {
                    format!("{name} is as safe, but slower.")
                }
                _ => format!("{name} is as good."),
            });
            let sentences = Vec::from_iter(weakness(name, check).into_iter().chain(behind));
            reasons.extend((!sentences.is_empty()).then(|| sentences.join(" ")));
        }
        Self { take: Some(locks[place].clone()), why: reasons.join(" "), reasons, locks, checks }
    }
}

/// Says why a lock does not hold as it is, and what its fix achieves.
fn weakness(name: &str, check: &CheckReport) -> Option<String> {
    let cause = match check.level {
        Level::Holds => return None,
        Level::NotJudged => Some(check.why_not_judged()),
        _ => check.worst_cause().map(str::to_owned),
    };
    let cause = cause.map(|it| format!(": {it}")).unwrap_or_default();
    let fix = match &check.recommendation {
        Some(it) => {
            let steps = Vec::from_iter(it.parts.iter().map(|it| it.instruction.as_str()));
            let data = if it.level == Level::Overlaps { "loses no data, but " } else { "" };
            format!(
                " The fix is to {}. Then it {data}{}.",
                steps.join(", and to "),
                in_words(it.level)
            )
        }
        None if check.level != Level::NotJudged && !check.is_all_judged() => {
            " Some faults were not judged.".to_owned()
        }
        None if check.is_advised => " The check has found no fix for that.".to_owned(),
        None => String::new(),
    };
    let lacks: String = check.over_budget.iter().flat_map(|it| [" ", it]).collect();
    Some(format!("{name} {}{cause}.{fix}{lacks}", in_words(check.level)))
}
