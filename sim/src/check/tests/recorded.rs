//! Compares `check` with what the real libraries did under the same faults. `drivers/README.md` says how to record them.

use std::collections::BTreeMap;

use fencepost_search::Workload;

use super::*;
use crate::check::catalogue::drivers::Run;

/// The tolerance for a lock without a lease is a tenth of this.
const NO_LEASE_MS: u64 = 10_000;

/// ZooKeeper ends sessions at its ticks. `check` looks for the worst phase of a tick, and `try` meets one by chance.
const TICK_MS: u64 = 2_000;

/// `try` calls a lock stuck after this time, and `check` after ten minutes.
const STUCK_MS: u64 = 60_000;

/// A driver runs in so many copies, and each sleeps for this time between two holds.
const COPIES: u16 = 2;
const REST: Duration = Duration::from_millis(100);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    Agrees,
    /// Both fail in different ways, or the library was not judged. That needs a reason.
    Differs,
    /// Only a difference of the library excuses this, which the lock report prints. Otherwise `try` has missed a failure.
    OnlyModelFails,
    /// No reason excuses this.
    ModelIsMilder,
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_model_of_each_library_has_the_margins_and_cases_of_the_real_one() {
    compare(|_| true);
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn each_recording_is_of_its_program_and_some_are_compared_with_their_models() {
    compare(|place| place % 20 == 0);
}

fn compare(is_searched: fn(usize) -> bool) {
    let runs: Vec<(&Driver, &Run)> =
        Driver::all().iter().flat_map(|it| it.runs.iter().map(move |run| (it, run))).collect();
    let problems: Vec<String> = runs
        .into_par_iter()
        .enumerate()
        .flat_map_iter(|(place, (driver, run))| {
            let problems = problems(driver, run, is_searched(place)).into_iter();
            problems.map(|it| format!("{}, {}: {it}", driver.lock, run.name))
        })
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

fn problems(driver: &Driver, run: &Run, is_searched: bool) -> Vec<String> {
    let mut question = Question::about(driver.lock, run.servers().as_ref(), &run.set).unwrap();
    let mut code = String::new();
    if let Some(change) = &run.cure {
        let cure = cures(&question, &Assumed::default())
            .into_iter()
            .find(|it| it.change == *change)
            .expect(change);
        (question, code) = (cure.question, without_place(&cure.code));
    }
    let edit = |text: String, (old, new): &(String, String)| {
        text.replace(old, &new.replace("{code}", &code))
    };
    let program = run.edits.iter().fold(driver.text.to_owned(), edit);
    if sha1_smol::Sha1::from(program + &code).digest().to_string() != run.recorded.sha1 {
        return vec!["the program or the cure's code has changed: record it again".to_owned()];
    }
    if !is_searched {
        return Vec::new();
    }

    let margins = run.recorded.margins.iter().map(|it| it.fault.as_str());
    let recorded: Vec<&str> =
        margins.chain(run.recorded.cases.iter().map(|it| it.name.as_str())).collect();
    let found = searched(&question, &recorded, "");
    assert_eq!(found.holds.len(), 1, "{}: `set` has to name the work", driver.lock);
    let mut results = fits(&question, &found, run);
    // `check` also tries shorter holds, longer rests, later rivals and a third client. A driver has none of them.
    let is_harsher = |fit| matches!(fit, Fit::Differs | Fit::OnlyModelFails);
    let mut harsher =
        Vec::from_iter(results.iter().filter(|it| is_harsher(it.1.0)).map(|it| *it.0));
    harsher.retain(|it| !run.differs.contains_key(*it));
    if !harsher.is_empty() {
        let as_driver = |it: Workload| Workload {
            work: found.holds[0],
            rivals_come: it.opens,
            clients: it.clients.min(COPIES),
            idle: Some(
                it.idle.map_or((REST, REST), |(least, most)| (least.min(REST), most.min(REST))),
            ),
            ..it
        };
        let alike = searched_with(Some(&as_driver), Depth::Whole, &question, &harsher, "");
        let again = fits(&question, &alike, run).into_iter();
        results.extend(again.filter(|(name, it)| harsher.contains(name) && it.0 == Fit::Agrees));
    }

    let explained: Vec<&str> =
        run.differs.keys().chain(run.unlike.keys()).map(String::as_str).collect();
    let unknown = explained.iter().filter(|name| !results.contains_key(*name));
    let mut problems: Vec<String> = unknown.map(|it| format!("there is no `{it}`")).collect();
    for (name, (fit, shown)) in results {
        match (fit, explained.contains(&name)) {
            (Fit::Agrees, false) | (Fit::Differs, true) => {}
            (Fit::OnlyModelFails, true) if run.differs.contains_key(name) => {}
            (Fit::Agrees, true) => problems.push(format!("`{name}` agrees, and needs no reason")),
            _ => problems.push(format!("`{name}` {fit:?}, model / library: {shown}")),
        }
    }
    problems
}

/// A driver has the code without the comment that says where it goes, as in `tests/real/places.py`.
fn without_place(code: &str) -> String {
    let marks = ["# app: ", "// app: ", "-- app: ", "# quartz.properties"];
    let lines = code.lines().filter_map(|line| match marks.iter().find_map(|it| line.find(it)) {
        Some(0) => None,
        Some(at) => Some(line[..at].trim_end()),
        None => Some(line),
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Returns how each margin and case fits the recording, with both results as a text.
fn fits(question: &Question, found: &Findings, run: &Run) -> BTreeMap<&'static str, (Fit, String)> {
    let lease = question.scenario.granted_lease().map_or(NO_LEASE_MS, millis);
    let is_zookeeper = matches!(question.scenario.backend, Some(Backend::ZooKeeper(_)));
    let tolerance = (lease / 10, lease / 10 + if is_zookeeper { TICK_MS } else { 0 });
    let mut results = BTreeMap::new();
    for model in &found.margins {
        let real = run.recorded.margins.iter().find(|it| it.fault == model.fault).unwrap();
        let shown = format!("{:?}, {:?} / {real:?}", model.two_holders_ms, model.lost_data_ms);
        let sizes =
            [(model.two_holders_ms, real.two_holders_ms), (model.lost_data_ms, real.lost_data_ms)];
        let fits = sizes.map(|sizes| fit(sizes, real.tried_up_to_ms, tolerance));
        let holds = real.tried_up_to_ms > 0 && sizes.iter().all(|it| it.1.is_none());
        let fit = match fits[0].max(fits[1]) {
            // `try` has tried all sizes, and does not vouch for the data since another fault loses it.
            Fit::Differs if fits[0] == Fit::Agrees && sizes[1] == (None, None) => Fit::Agrees,
            Fit::Differs if holds => Fit::OnlyModelFails,
            other => other,
        };
        results.insert(model.fault, (fit, shown));
    }
    for model in &found.cases {
        let real = run.recorded.cases.iter().find(|it| it.name == model.name);
        let blocks_as_long = real.is_some_and(|it| it.blocked_ms <= model.blocked_ms);
        // `try` cannot know whether a program asks again after an error. A driver does, so its lock is stuck.
        let is_stuck = real.is_some_and(|it| it.stays_blocked && it.blocked_ms >= STUCK_MS);
        let judged = [Level::Holds, Level::Overlaps, Level::GetsStuck, Level::LosesData];
        let real = real.and_then(|real| judged.into_iter().find(|it| it.to_string() == real.level));
        let fit = match real {
            _ if is_stuck && model.level == Level::GetsStuck && real < Some(model.level) => {
                Fit::Agrees
            }
            Some(real) if real == model.level => Fit::Agrees,
            Some(Level::GetsStuck) if model.level == Level::Holds && blocks_as_long => Fit::Agrees,
            Some(real) if real > model.level => Fit::ModelIsMilder,
            Some(Level::Holds) if model.level > Level::NotJudged => Fit::OnlyModelFails,
            _ => Fit::Differs,
        };
        results.insert(model.name, (fit, format!("{} / {real:?}", model.level)));
    }
    results
}

/// The library's size may lie `below` and `above` that of the model.
fn fit(sizes: (Option<u64>, Option<u64>), tried_up_to: u64, (below, above): (u64, u64)) -> Fit {
    match sizes {
        (Some(model), Some(real)) if model > real + below => Fit::ModelIsMilder,
        (None, Some(_)) => Fit::ModelIsMilder,
        (Some(model), Some(real)) if real <= model + above => Fit::Agrees,
        (model, None) if tried_up_to > 0 && model.is_none_or(|it| it > tried_up_to) => Fit::Agrees,
        _ => Fit::Differs,
    }
}
