//! Sorts the results of a check into the three groups of faults.

use fencepost_product::Group;
use fencepost_search::table::{ALL_LIMITS, EVERYDAY, NO_FAULT};

use super::answer::clause;
use super::assume::Assumed;
use super::cause::result;
use super::report::{CheckReport, GroupReport};
use super::times::millis;
use crate::judge::Level;

/// The level of a margin, a case or a random run. A failure also has its fault and its result in words.
type Item = (Level, Option<(String, &'static str)>);

pub fn of(report: &CheckReport, assumed: &Assumed) -> Vec<GroupReport> {
    let calm = report.cases.iter().filter(|it| it.name == NO_FAULT.name);
    let fails_alone = calm.map(|it| it.level).max() == Some(Level::LosesData);
    let group = |group: Group| {
        let items = items(report, assumed, group);
        let level = items.iter().map(|it| it.0).max().unwrap_or(Level::NotJudged);
        let mut worst: Vec<_> =
            items.iter().filter(|it| it.0 == level).filter_map(|it| it.1.clone()).collect();
        worst.dedup();
        let (level, cause) = match level {
            _ if fails_alone && group != Group::Everyday => {
                (Level::NotJudged, Some("the lock loses data without any fault".to_owned()))
            }
            Level::Holds if report.failure.is_none() => (level, None),
            _ if items.is_empty() && report.failure.is_none() => {
                (level, Some("your limits leave it out".to_owned()))
            }
            Level::Holds | Level::NotJudged => (Level::NotJudged, Some(report.why_not_judged())),
            _ => (level, clause(worst)),
        };
        GroupReport { name: group.as_str(), level, cause }
    };
    Group::ALL.map(group).to_vec()
}

fn items(report: &CheckReport, assumed: &Assumed, group: Group) -> Vec<Item> {
    let mut margins: Vec<_> = report.margins.iter().collect();
    margins.sort_by_key(|it| it.breaks_from());
    let mut items: Vec<Item> = Vec::new();
    // The hold that breaks sooner stands for both.
    for faults in report.margins.chunk_by(|one, next| one.fault == next.fault) {
        let of_margin = |it: &super::Margin| match group {
            Group::Everyday if it.tried_up_to_ms < millis(EVERYDAY) && it.everyday.is_none() => {
                Some((Level::NotJudged, None))
            }
            Group::Everyday => Some(
                it.everyday
                    .clone()
                    .map_or((Level::Holds, None), |(level, words)| (level, Some(words))),
            ),
            Group::LongDelays if it.assumed_ms.is_none_or(|limit| limit > millis(EVERYDAY)) => {
                Some((it.level, it.sentence.clone()))
            }
            _ => None,
        };
        let own =
            margins.iter().filter(|it| it.fault == faults[0].fault).filter_map(|it| of_margin(it));
        items.extend(own.min_by_key(|it| std::cmp::Reverse(it.0)));
    }
    let delays = if assumed.has_no_long_delay() { Group::Everyday } else { Group::LongDelays };
    for case in &report.cases {
        // A sum belongs to the outages if one of them takes part in it.
        let is_sum = case.name == ALL_LIMITS.name
            && (case.group != Group::Outages || case.level <= Level::NotJudged);
        if group == if is_sum { delays } else { case.group } {
            items.push((case.level, Some((case.sentence.0.to_owned(), case.sentence.1))));
        } else if group == Group::Everyday && !case.everyday.is_empty() {
            let words = ("the sum of the everyday faults".to_owned(), result(&case.everyday));
            items.push((Level::of(case.everyday.iter().copied()), Some(words)));
        }
    }
    let random = report.random.found.iter().filter(|it| it.group == group);
    items.extend(
        random.map(|it| (it.level, Some(("a run with random faults".to_owned(), it.result)))),
    );
    items
}
