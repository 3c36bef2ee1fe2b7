//! The words and rows that the text and the page of a check share.

use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_faults::show;
use fencepost_report::html::drawing::spaced;
use fencepost_scenario::scenario::Backend;
use fencepost_search::table::HOLDER_KILLED;
use fencepost_world::judge::Level;

use crate::Assumed;
use crate::answer::report::{CheckReport, Cost, CureReport, GroupReport, LockReport, Tried};
use crate::answer::sentences::in_words;
use crate::search::case::Case;
use crate::search::lost_lock::{LostLock, Outage};
use crate::search::margin::Margin;
use fencepost_subject::times::about;

/// Two margins that differ by less than this part are shown as one.
const ALIKE_WITHIN: u64 = 50;

/// A shorter wait is the ordinary time of a grant.
pub const NOTICED_MS: u64 = 100;

pub const GROUP_COLUMNS: [&str; 3] = ["group", "level", "cause"];
const MARGIN_COLUMNS: [&str; 4] = ["margin", "two holders", "lost data", "your limit"];
pub const CASE_COLUMNS: [&str; 4] = ["case", "level", "blocked", "cause"];
const CURE_COLUMNS: [&str; 6] =
    ["what would help (short search)", "level", "latency", "messages", "blocked", LostLock::NAME];

/// Names the lock and its servers, and says its level in words.
pub fn headline(report: &CheckReport) -> String {
    let is_limited = report.assumed != Assumed::default() && report.level != Level::NotJudged;
    let within = if is_limited { " within your limits" } else { "" };
    let data = if report.lock.is_beside_database { ", with the data in a database" } else { "" };
    format!("{} {}{within}{data}.", subject(report), in_words(report.level))
}

/// Names the lock with its library and its servers.
fn subject(report: &CheckReport) -> String {
    let lock = &report.lock;
    let library = match (&lock.library, &lock.version, &lock.class) {
        _ if lock.is_script => "A script".to_owned(),
        (Some(library), ..) if library == "fencepost" => format!("The recipe {}", lock.recipe),
        (Some(library), Some(version), Some(class)) => format!("{library} {version} ({class})"),
        _ => format!("The {} of \"{}\"", lock.noun(), lock.name),
    };
    if !lock.uses_servers {
        return library;
    }
    let servers = Backend::named(report.servers).and_then(|it| it.in_words());
    let servers = servers.or_else(|| lock.server?.split(' ').next());
    library + &servers.map(|it| format!(" on {it}")).unwrap_or_default()
}

/// Says which lease and which work the answer is about.
pub fn assumptions(report: &CheckReport) -> String {
    let lock = &report.lock;
    let lease = match granted_lease(lock, spaced) {
        _ if !lock.is_lock => String::new(),
        None => "The lock never expires. ".to_owned(),
        Some(lease) if lock.is_renewed => {
            format!("The lease is {lease}, and the holder renews it. ")
        }
        Some(lease) => format!("The lease is {lease}, and nothing renews it. "),
    };
    let mut holds: Vec<u64> =
        report.margins.iter().map(|it| it.hold_ms).chain([lock.hold_ms]).collect();
    holds.order();
    holds.dedup();
    let each = if holds.len() > 1 { " It tries each, and shows the worst result." } else { "" };
    let holds = holds.into_iter().map(about).collect::<Vec<_>>().join(" or ");
    let work = if lock.is_role {
        format!("a leader keeps its role, and works for {holds} on each order")
    } else if !lock.is_lock {
        format!("your work on an order takes {holds}")
    } else {
        format!("your work under the lock takes {holds}")
    };
    let data = lock.data.map(|it| format!(" It assumes that you write your data {it}."));
    let more: String = data.into_iter().chain(eviction(lock).map(|it| format!(" {it}"))).collect();
    format!("{lease}The check assumes that {work}.{each}{more}")
}

/// Names the risk of the user's eviction policy, which the one cause of a group can hide.
pub fn eviction(lock: &LockReport) -> Option<String> {
    lock.evictable.map(|keys| {
        format!("Your `maxmemory-policy` can evict {keys}. That counts, unless you assume `eviction=never`.")
    })
}

/// Says how far the model was compared with the real library. `None` if the lock is no library.
pub fn evidence(lock: &LockReport) -> Option<String> {
    let library = lock.library.as_ref().filter(|it| *it != "fencepost")?;
    Some(match (&lock.run_version, &lock.partly_run) {
        (Some(run), _) => format!("Tests compare the model with the real {library} {run}."),
        (None, Some(client)) => {
            format!("The model was compared with {client} under some of the faults.")
        }
        (None, None) => {
            "The model follows the library's source. The real library was not run on such servers."
                .to_owned()
        }
    })
}

/// Returns the assumptions, the release of the servers and the evidence.
pub fn conditions(report: &CheckReport) -> String {
    let server = report.lock.server.map(|it| format!("The servers are modelled on {it}."));
    let all = [assumptions(report)].into_iter().chain(server).chain(evidence(&report.lock));
    all.collect::<Vec<_>>().join(" ")
}

fn granted_lease(lock: &LockReport, show: fn(Duration) -> String) -> Option<String> {
    let (granted, shown) = (lock.granted_lease_ms?, |millis| show(Duration::from_millis(millis)));
    let asked = lock.lease_ms.filter(|asked| *asked != granted);
    Some(
        shown(granted) + &asked.map(|it| format!(" (asked for {})", shown(it))).unwrap_or_default(),
    )
}

/// Names the lease that the servers grant.
pub fn lease(report: &CheckReport) -> String {
    let Some(lease) = granted_lease(&report.lock, show) else { return "no expiry".to_owned() };
    format!("{lease}, {}renewed", if report.lock.is_renewed { "" } else { "not " })
}

/// Returns the results that differ by hold, each with its name. The worst one stands for similar results.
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

/// Only a check with limits has the last column.
pub fn margin_columns(margins: &[Margin]) -> &'static [&'static str] {
    &MARGIN_COLUMNS
        [..MARGIN_COLUMNS.len() - usize::from(margins.iter().all(|it| it.assumed_ms.is_none()))]
}

/// Returns what the table of margins has no column for, each with the name of its run.
pub fn below_margins(report: &CheckReport) -> Vec<(&'static str, String)> {
    let timeout = report
        .margins
        .iter()
        .find(|it| it.is_store_timeout && it.breaks_from().is_some())
        .map(|it| {
            let size = size(it, it.lost_data_ms.or(it.two_holders_ms));
            (
                it.fault,
                format!("{size} is only the client's time-out for the store, `shop.store_timeout`"),
            )
        });
    let all = report.lost_lock.iter().map(|it| (LostLock::NAME, lost_lock(it)));
    let one = report.lost_lock.iter().filter_map(|it| it.one_server.as_ref()).map(|it| {
        match (it.lost_lock_ms, it.tried_up_to_ms) {
            (Some(size), _) => {
                format!("it loses its lock if one server is away for {}", about(size))
            }
            (None, 0) => "not judged".to_owned(),
            (None, tried) => {
                format!("it keeps its lock if one server is away for up to {}", about(tried))
            }
        }
    });
    timeout.into_iter().chain(all).chain(one.map(|it| (LostLock::OF_ONE_SERVER, it))).collect()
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

/// Says which outage costs a healthy holder its lock.
fn lost_lock(lost: &LostLock) -> String {
    let outage = lost.outage.zip(lost.lost_lock_ms).map(|(outage, size)| match outage {
        Outage::Unreachable => format!("are unreachable for {}", about(size)),
        Outage::Down => format!("are down for {}", about(size)),
    });
    let loses = "a healthy holder loses its lock if the servers";
    match (outage, lost.forgotten_at_restart) {
        (Some(outage), true) => format!("{loses} restart, or {outage}"),
        (Some(outage), false) => format!("{loses} {outage}"),
        (None, true) => format!("not judged, but {loses} restart"),
        (None, false) => "not judged".to_owned(),
    }
}

pub fn blocked(case: &Case) -> String {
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

pub fn group_cells(group: &GroupReport) -> Vec<String> {
    vec![group.name.to_owned(), group.level.to_string(), group.cause.clone().unwrap_or_default()]
}

/// Says how much the search has tried, and what it has left out.
pub fn tried(report: &CheckReport) -> Vec<String> {
    let Tried { base_runs, moments, runs, left_out } = &report.search;
    let tried =
        format!("Tried {moments} moments of {base_runs} runs without faults, in {runs} runs.");
    let left_out = left_out.iter().map(|it| format!("Left out: {it}."));
    (*runs > 0).then_some(tried).into_iter().chain(left_out).collect()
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
            fencepost_timeline::words::count(report.random.runs, "run", "runs")
        )
    });
    found.chain(nothing).collect()
}

/// Returns the head of the table of cures. Only a lock that renews has the last column.
pub fn cure_columns(report: &CheckReport) -> &'static [&'static str] {
    &CURE_COLUMNS[..CURE_COLUMNS.len() - usize::from(report.lost_lock.is_none())]
}

/// Returns the latency, the messages, and how long a crashed holder blocks the lock.
pub fn costs(cost: Cost, cases: &[Case]) -> [String; 3] {
    let tenths = |thousandths: Option<u64>, unit: &str| {
        let tenths = thousandths.map(|it| (it + 50) / 100);
        tenths.map_or_else(|| "–".to_owned(), |it| format!("{}.{}{unit}", it / 10, it % 10))
    };
    let killed =
        cases.iter().filter(|it| it.name == HOLDER_KILLED.name).max_by_key(|it| it.blocked_ms);
    [
        tenths(cost.latency_us, " ms"),
        tenths(cost.messages_per_1000_grants, ""),
        killed.map_or_else(|| "–".to_owned(), blocked),
    ]
}

/// Returns the first row of the table of cures, and a row for each change that helps.
pub fn cure_cells(report: &CheckReport, cure: Option<&CureReport>) -> Vec<String> {
    let (change, level, cost, cases) = match cure {
        Some(cure) => (cure.change.as_str(), cure.level, cure.cost, &cure.cases),
        None => ("as it is", report.level, report.cost.unwrap_or_default(), &report.cases),
    };
    let [latency, messages, blocked] = costs(cost, cases);
    let lost = cure.map_or(&report.lost_lock, |cure| &cure.lost_lock);
    let outage = |it: &LostLock| it.lost_lock_ms.map_or_else(|| "not judged".to_owned(), about);
    let mut cells = vec![
        change.to_owned(),
        level.to_string(),
        latency,
        messages,
        blocked,
        lost.as_ref().map_or_else(|| "–".to_owned(), outage),
    ];
    cells.truncate(cure_columns(report).len());
    cells
}
