//! Sorts the results of a check into the three groups of faults.

use std::cmp::Reverse;

use fencepost_core::lean::Order as _;
use fencepost_product::Group;
use fencepost_search::table::{ALL_LIMITS, EVERYDAY, KILLED, NO_FAULT};
use fencepost_world::judge::{Level, ViolationKind};

use super::cause::{BRINGS_BACK, result};
use super::report::{CheckReport, GroupReport};
use crate::question::assume::Assumed;
use fencepost_subject::times::millis;

/// A margin, a case or a random run.
pub struct Item {
    /// The name of its run.
    pub name: String,
    pub level: Level,
    pub summary: String,
}

pub fn of(report: &CheckReport) -> Vec<GroupReport> {
    let calm = report.cases.iter().filter(|it| it.name == NO_FAULT.name);
    let worst_calm =
        calm.clone().max_by_key(|it| it.level).filter(|it| it.level > Level::NotJudged);
    let noun = report.lock.noun();
    let fails_alone = if calm.clone().any(|it| it.level == Level::LosesData) {
        Some(format!("the {noun} loses data without any fault"))
    } else {
        let sells_nothing =
            calm.flat_map(|it| &it.kinds).any(|it| *it == ViolationKind::NoProgress);
        sells_nothing.then(|| "the shop sells nothing without any fault".to_owned())
    };
    let group = |group: Group| {
        let (level, cause) = match items(report, group).into_iter().next() {
            _ if fails_alone.is_some() && group != Group::Everyday => {
                (Level::NotJudged, fails_alone.clone())
            }
            // A fault is not to blame for what happens without it.
            Some(worst)
                if group != Group::Everyday
                    && worst_calm.is_some_and(|it| it.level == worst.level) =>
            {
                (worst.level, Some(format!("the {noun} fails in the same way without any fault")))
            }
            Some(worst) if worst.level > Level::NotJudged => (worst.level, Some(worst.summary)),
            _ if report.failure.is_some() => (Level::NotJudged, report.failure.clone()),
            Some(Item { level: Level::Holds, .. }) => (Level::Holds, None),
            Some(_) => (Level::NotJudged, Some(report.why_not_judged())),
            None if report.margins.is_empty() => {
                (Level::NotJudged, Some("one client has no rival".to_owned()))
            }
            None => (Level::NotJudged, Some("your limits leave it out".to_owned())),
        };
        GroupReport { name: group.as_str(), level, cause }
    };
    Group::ALL.map(group).to_vec()
}

/// Returns the worst result of each fault of a group. The worst level comes first, and in it the most ordinary fault.
pub fn items(report: &CheckReport, group: Group) -> Vec<Item> {
    let item = |name: &str, level, summary: &str| Item {
        name: name.to_owned(),
        level,
        summary: summary.to_owned(),
    };
    let mut margins: Vec<_> = report.margins.iter().collect();
    // Margins within a second of each other keep the order of the table.
    margins.order_by_key(|it| {
        (
            it.is_store_timeout,
            it.lost_data_ms
                .filter(|_| it.level == Level::LosesData)
                .or(it.breaks_from())
                .map(|it| (it + 500) / 1_000),
        )
    });
    let mut items: Vec<Item> = Vec::new();
    let fails_alone = format!("the {} fails without any fault", report.lock.noun());
    for it in margins {
        items.extend(match (group, &it.everyday) {
            (Group::Everyday, Some((level, summary))) => Some(item(it.fault, *level, summary)),
            (Group::Everyday, None) if it.tried_up_to_ms < millis(EVERYDAY) => {
                Some(item(it.fault, Level::NotJudged, ""))
            }
            (Group::Everyday, None) => Some(item(it.fault, Level::Holds, "")),
            (Group::LongDelays, _)
                if it.assumed_ms.is_none_or(|limit| limit > millis(EVERYDAY)) =>
            {
                Some(item(
                    it.fault,
                    it.level,
                    if it.summary.is_empty() { &fails_alone } else { &it.summary },
                ))
            }
            _ => None,
        });
    }
    for case in &report.cases {
        // A sum belongs to the outages if one of them takes part in it.
        let is_sum = case.name == ALL_LIMITS.name
            && (case.group != Group::Outages || case.level <= Level::NotJudged);
        if group == if is_sum { delays(&report.assumed) } else { case.group } {
            items.push(item(case.name, case.level, &case.summary));
        } else if group == Group::Everyday && !case.everyday.is_empty() {
            let summary = format!("the sum of the everyday faults {}", result(&case.everyday));
            items.push(item(case.name, Level::of(case.everyday.iter().copied()), &summary));
        }
    }
    for it in report.random.found.iter().filter(|it| it.group == group) {
        items.push(item(
            &format!("random:{}", it.seed),
            it.level,
            &format!("a run with random faults {}", it.result),
        ));
    }
    // No change of the lock repairs a lost write of the stock, so the user has to hear of that first.
    items.order_by_key(|it| {
        let is_ordinary = it.name == NO_FAULT.name || it.name == KILLED.name;
        Reverse((it.level, it.summary.ends_with(BRINGS_BACK), is_ordinary))
    });
    let mut seen = std::collections::BTreeSet::new();
    items.retain(|it| seen.insert(it.name.clone()));
    items
}

/// Returns the group of a run with several delays.
pub fn delays(assumed: &Assumed) -> Group {
    if assumed.has_no_long_delay() { Group::Everyday } else { Group::LongDelays }
}
