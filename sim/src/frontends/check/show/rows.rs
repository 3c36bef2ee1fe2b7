//! The words and rows that the text and the page of a check share.

use std::time::Duration;

use fencepost_faults::show;

use crate::check::case::{Case, CaseName};
use crate::check::margin::Margin;
use crate::check::report::{CheckReport, CureReport};
use crate::check::times::about;
use crate::judge::Level;

/// Two margins that differ by less than this part are shown as one.
const ALIKE_WITHIN: u64 = 50;

/// A cure moves a margin if it makes it this many times as large.
const MOVED_BY: u64 = 2;

/// A longer list of repairs is shown as "all", with its exceptions.
const MOST_REPAIRS: usize = 3;

/// A shorter wait is the ordinary time of a grant.
const NOTICED_MS: u64 = 100;

pub const MARGIN_COLUMNS: [&str; 4] = ["margin", "two holders", "lost data", "your limit"];
pub const CASE_COLUMNS: [&str; 4] = ["case", "level", "blocked", "cause"];
pub const CURE_COLUMNS: [&str; 5] = ["what would help", "level", "latency", "messages", "blocked"];

/// Names the lock with its library, its servers, its lease and its holds.
pub fn title(report: &CheckReport) -> String {
    let lock = &report.lock;
    let library = match (&lock.library, &lock.version, &lock.class) {
        (Some(library), ..) if library == "fencepost" => format!("The recipe {}", lock.recipe),
        (Some(library), Some(version), Some(class)) => format!("{library} {version}, {class}"),
        _ => lock.name.clone(),
    };
    let server = lock.server.map(|server| format!(" ({server})")).unwrap_or_default();
    let mut holds: Vec<u64> = report.margins.iter().map(|it| it.hold_ms).collect();
    holds.sort_unstable();
    holds.dedup();
    let holds = holds.into_iter().map(about).collect::<Vec<_>>().join(" and ");
    let work = if lock.is_role { "a role for life, with orders of" } else { "work of" };
    format!("{library}, on {}{server}, {}; {work} {holds}", report.servers, lease(report))
}

/// Names the lease that the servers grant.
pub fn lease(report: &CheckReport) -> String {
    let (lock, shown) = (&report.lock, |millis| show(Duration::from_millis(millis)));
    let Some(granted) = lock.granted_lease_ms else { return "no expiry".to_owned() };
    let asked = lock.lease_ms.filter(|asked| *asked != granted);
    let asked = asked.map(|asked| format!(" (asked for {})", shown(asked))).unwrap_or_default();
    format!("lease {}{asked}, {}renewed", shown(granted), if lock.is_renewed { "" } else { "not " })
}

/// Returns the results that differ by hold, each with its name. Of results that are alike, the worst one stands.
fn by_hold<'r, T>(
    all: &'r [T],
    name: impl Fn(&T) -> (&'static str, u64),
    alike: impl Fn(&'r [T]) -> Option<&'r T>,
) -> Vec<(String, &'r T)> {
    let rows = |group: &'r [T]| match alike(group) {
        Some(worst) => vec![(name(worst).0.to_owned(), worst)],
        None => group
            .iter()
            .map(|it| (format!("{}, {} work", name(it).0, about(name(it).1)), it))
            .collect(),
    };
    all.chunk_by(|one, next| name(one).0 == name(next).0).flat_map(rows).collect()
}

pub fn margins(report: &CheckReport) -> Vec<(String, &Margin)> {
    let near = |one: Option<u64>, other: Option<u64>| match one.zip(other) {
        Some((one, other)) => one.abs_diff(other) <= one.max(other) / ALIKE_WITHIN,
        None => one == other,
    };
    by_hold(
        &report.margins,
        |it| (it.fault, it.hold_ms),
        |group| {
            let least = group.iter().min_by_key(|it| it.breaks_from())?;
            let is_alike = |it: &Margin| {
                it.level == least.level
                    && near(it.two_holders_ms, least.two_holders_ms)
                    && near(it.lost_data_ms, least.lost_data_ms)
            };
            group.iter().all(is_alike).then_some(least)
        },
    )
}

pub fn cases(report: &CheckReport) -> Vec<(String, &Case)> {
    by_hold(
        &report.cases,
        |it| (it.name, it.hold_ms),
        |group| {
            let longest = group.iter().max_by_key(|it| it.blocked_ms)?;
            group.iter().all(|it| it.level == longest.level).then_some(longest)
        },
    )
}

/// Returns a margin's size. Where the search found none, the cell names its limit.
pub fn size(margin: &Margin, size: Option<u64>) -> String {
    match (size, margin.tried_up_to_ms) {
        (Some(0), _) => "without a fault".to_owned(),
        (Some(size), _) => about(size),
        (None, 0) => "not judged".to_owned(),
        (None, limit) => format!("none up to {}", about(limit)),
    }
}

pub fn margin_cells(name: &str, margin: &Margin) -> Vec<String> {
    let limit = margin.assumed_ms.map(|assumed| {
        let room = match (margin.level, margin.breaks_from()) {
            (Level::Holds, Some(breaks)) => {
                format!("{} to spare", about(breaks.saturating_sub(assumed)))
            }
            (level, _) => level.to_string(),
        };
        format!("{}: {room}", about(assumed))
    });
    let sizes = [margin.two_holders_ms, margin.lost_data_ms].map(|it| size(margin, it));
    [name.to_owned()].into_iter().chain(sizes).chain([limit.unwrap_or_default()]).collect()
}

fn blocked(case: &Case) -> String {
    match (case.blocked_ms, case.stays_blocked) {
        (0..NOTICED_MS, _) => "–".to_owned(),
        (time, true) => format!("over {}", about(time)),
        (time, false) => about(time),
    }
}

pub fn case_cells(name: &str, case: &Case) -> Vec<String> {
    vec![
        name.to_owned(),
        case.level.to_string(),
        blocked(case),
        case.cause.clone().unwrap_or_default(),
    ]
}

/// Returns one sentence for the cases that hold.
pub fn held(cases: &[(String, &Case)]) -> Option<String> {
    let one = |(name, case): &(String, &Case)| {
        let name = name.replace(", ", " with ");
        if case.blocked_ms < NOTICED_MS { name } else { format!("{name} ({})", blocked(case)) }
    };
    let all: Vec<String> = cases.iter().map(one).collect();
    (!all.is_empty()).then(|| format!("These cases hold (blocked for): {}.", all.join(", ")))
}

/// Returns a line for each find of the random faults, or one that says that there is none.
pub fn random(report: &CheckReport) -> Vec<String> {
    let found = report
        .random
        .found
        .iter()
        .map(|it| format!("random:{}, {}: {}.", it.seed, it.level, it.cause));
    let nothing = (report.random.found.is_empty() && report.random.runs > 0).then(|| {
        format!(
            "Random faults found nothing new in {}.",
            crate::writing::words::count(report.random.runs, "run", "runs")
        )
    });
    found.chain(nothing).collect()
}

/// What a change does to a lock.
pub struct Effect<'r> {
    pub cure: &'r CureReport,
    pub repairs: Vec<String>,
    pub remains: Vec<String>,
}

/// The name of each margin and case with its worst level, and the size from which a margin breaks.
fn results(margins: &[Margin], cases: &[Case]) -> Vec<(&'static str, Level, Option<u64>)> {
    let margins = margins.chunk_by(|one, next| one.fault == next.fault).filter_map(|group| {
        let level = group.iter().map(|it| it.level).max()?;
        Some((group.first()?.fault, level, group.iter().filter_map(Margin::breaks_from).min()))
    });
    let cases = cases.chunk_by(|one, next| one.name == next.name);
    margins
        .chain(cases.filter_map(|group| {
            Some((group.first()?.name, group.iter().map(|it| it.level).max()?, None))
        }))
        .collect()
}

pub fn effect<'r>(report: &CheckReport, cure: &'r CureReport) -> Effect<'r> {
    let (before, after) =
        (results(&report.margins, &report.cases), results(&cure.margins, &cure.cases));
    let (mut repairs, mut remains) = (Vec::new(), Vec::new());
    let fails_alone = |all: &[(&str, Level, _)]| {
        all.contains(&(CaseName::NoFault.as_str(), Level::LosesData, None))
    };
    let is_idle =
        |it: &(&str, Level, _)| it.0 == CaseName::NoFault.as_str() && it.1 == Level::NotJudged;
    for (name, was, broke) in
        before.iter().copied().filter(|it| it.1 > Level::NotJudged || is_idle(it))
    {
        // Other servers do not have every case.
        let (_, is, breaks) =
            after.iter().copied().find(|it| it.0 == name).unwrap_or((name, Level::Holds, None));
        match broke.zip(breaks) {
            _ if fails_alone(&after) || is == Level::NotJudged => {}
            _ if is == Level::Holds => repairs.push(name.to_owned()),
            _ if is < was => repairs.push(format!("{name} in part")),
            Some((broke, breaks)) if broke > 0 && breaks >= MOVED_BY * broke => {
                repairs.push(format!("{name} up to {}", about(breaks)));
            }
            _ => {}
        }
    }
    if fails_alone(&after) {
        remains.push(CaseName::NoFault.as_str().to_owned());
    } else {
        let worst = after.iter().filter(|it| it.1 == cure.level && it.1 > Level::Holds);
        remains.extend(worst.map(|it| it.0.to_owned()));
    }
    if remains.is_empty() && cure.level > Level::Holds {
        remains.push("random faults".to_owned());
    }
    Effect { cure, repairs, remains }
}

impl Effect<'_> {
    pub const fn helps(&self) -> bool {
        self.cure.finishes_work && !self.repairs.is_empty()
    }

    /// Says what the change repairs, what remains at its level, and its catch.
    pub fn sentences(&self) -> String {
        let (level, catch) = (self.cure.level, &self.cure.catch);
        let (repairs, remains) = (self.repairs.join(", "), self.remains.join(", "));
        match level {
            Level::Holds => format!("Repairs all. {catch}"),
            // No result lies between this level and `holds`, so the list of the rest is complete.
            Level::Overlaps if self.repairs.len() > MOST_REPAIRS && self.is_all_judged() => {
                format!("Repairs all, but {remains} can give overlaps. {catch}")
            }
            _ => format!("Repairs: {repairs}. Remains as {level}: {remains}. {catch}"),
        }
    }

    fn is_all_judged(&self) -> bool {
        results(&self.cure.margins, &self.cure.cases).iter().all(|it| it.1 != Level::NotJudged)
    }
}

/// Says which changes are no cure.
pub fn useless(effects: &[Effect<'_>]) -> Vec<String> {
    let line = |what: &str, is_it: fn(&CureReport) -> bool| {
        let useless = effects.iter().filter(|it| !it.helps() && is_it(it.cure));
        let names: Vec<&str> = useless.map(|it| it.cure.change.as_str()).collect();
        (!names.is_empty()).then(|| format!("{what}: {}.", names.join("; ")))
    };
    let lines = [
        line("These repair nothing", |it| it.finishes_work && it.level != Level::NotJudged),
        line("Not judged", |it| it.finishes_work && it.level == Level::NotJudged),
        line("No cure, since no order is finished", |it| !it.finishes_work),
    ];
    lines.into_iter().flatten().collect()
}

/// Returns the first row of the table of cures, and a row for each change that helps.
pub fn cure_cells(report: &CheckReport, cure: Option<&CureReport>) -> Vec<String> {
    let (change, level, cost, cases) = match cure {
        Some(cure) => (cure.change.as_str(), cure.level, cure.cost, &cure.cases),
        None => ("as it is", report.level, report.cost.unwrap_or_default(), &report.cases),
    };
    let tenths = |thousandths: Option<u64>, unit: &str| {
        let tenths = thousandths.map(|it| (it + 50) / 100);
        tenths.map_or_else(|| "–".to_owned(), |it| format!("{}.{}{unit}", it / 10, it % 10))
    };
    let killed = cases
        .iter()
        .filter(|it| it.name == CaseName::HolderKilled.as_str())
        .max_by_key(|it| it.blocked_ms);
    vec![
        change.to_owned(),
        level.to_string(),
        tenths(cost.latency_us, " ms"),
        tenths(cost.messages_per_1000_grants, ""),
        killed.map_or_else(|| "–".to_owned(), blocked),
    ]
}
