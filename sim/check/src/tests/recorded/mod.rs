//! Compares `check` with what the real libraries did under the same faults. `drivers/README.md` has the rules and the commands.

mod files;
mod fit;

use std::collections::BTreeMap;

use fencepost_scale::scaled;
use fencepost_search::{Idle, Workload};

use self::files::Row;
use self::fit::{Fit, Tolerance};
use super::*;
use crate::question::catalogue::drivers::Run;

/// The tolerance for a lock without a lease is a tenth of this.
const NO_LEASE_MS: u64 = 10_000;

/// ZooKeeper ends sessions at its ticks. `check` looks for the worst phase of a tick, and `try` meets one by chance.
const TICK_MS: u64 = 2_000;

/// `try` searches a margin up to this size. A pause and a cut end at two leases and `ROUND_MS`, if that is less.
const REACH_MS: u64 = 60_000;
const ROUND_MS: u64 = 10_000;

/// A driver runs in so many copies, and each sleeps for this time between two holds.
const COPIES: u16 = 2;
const REST: Duration = Duration::from_millis(100);

const UNTRIED: &str = "untried";

/// Every run is compared with its stored result. Outside of the nightly run, only one in so many is searched again.
const SAMPLE_STEP: usize = 100;

#[test]
fn the_model_of_each_library_has_the_margins_and_cases_of_the_real_one() {
    match std::env::var("FENCEPOST_RUNS") {
        Ok(only) => compare(&|_, name| only.split(';').any(|prefix| name.starts_with(prefix))),
        Err(_) => compare(&|place, _| place % scaled(SAMPLE_STEP, 1) == 0),
    }
}

/// Searches the models of some runs, which it knows by their place and as `LOCK/RUN`. The others keep their results.
fn compare(is_searched: &(dyn Fn(usize, &str) -> bool + Sync)) {
    let runs = Driver::all().iter().flat_map(|it| it.runs.iter().map(move |run| (it, run)));
    let runs: Vec<(&Driver, &Run, bool)> = runs
        .enumerate()
        .map(|(place, (it, run))| {
            (it, run, is_searched(place, &format!("{}/{}", it.lock, run.name)))
        })
        .collect();
    assert!(runs.iter().any(|it| it.2), "no run has such a name");
    let old = files::rows();
    let (rows, problems): (Vec<_>, Vec<_>) =
        runs.into_par_iter()
            .map(|(driver, run, is_searched)| {
                let (question, is_recorded) = question_of(driver, run);
                let own = old.iter().filter(|it| it.lock == driver.lock && it.run == run.name);
                let mut modelled = Vec::from_iter(own.cloned());
                // A new recording can ask for a second search that the stored row has not had.
                let is_stale = |row: &Row| {
                    if !names(run).contains(&row.result.as_str()) {
                        return false;
                    }
                    let needs_second_search = is_harsher(&question, run, &row.result, &row.model);
                    let had_second_search = !row.as_driver.is_empty();
                    needs_second_search != had_second_search
                };
                if is_searched || modelled.iter().any(is_stale) {
                    modelled = search(&question, run);
                }
                let (rows, mut problems) = judge(driver, &question, run, &modelled);
                problems.extend((!is_recorded).then(|| {
                    "the program or the cure's code has changed: record it again".to_owned()
                }));
                let name = |it| format!("{}/{}: {it}", driver.lock, run.name);
                (rows, problems.iter().map(name).collect::<Vec<_>>())
            })
            .unzip();
    let problems = [problems.concat(), files::write_or_check(&rows.concat())].concat();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// Returns the question of a run, and whether its recording is of today's program.
fn question_of(driver: &Driver, run: &Run) -> (Question, bool) {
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
    (question, sha1_smol::Sha1::from(program + &code).digest().to_string() == run.recorded.sha1)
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

fn names(run: &Run) -> Vec<&str> {
    let margins = run.recorded.margins.iter().map(|it| it.fault.as_str());
    margins.chain(run.recorded.cases.iter().map(|it| it.name.as_str())).collect()
}

/// Returns the results of the model, as rows without a verdict.
fn search(question: &Question, run: &Run) -> Vec<Row> {
    let found = searched(question, &names(run), "");
    assert_eq!(found.holds.len(), 1, "{}: `set` has to name the work", run.name);
    let results = in_words(&found);
    let mut harsher = Vec::from_iter(results.keys().copied());
    harsher.retain(|name| is_harsher(question, run, name, &results[name]));
    let at_most_rest = |it: Idle| Idle { least: it.least.min(REST), most: it.most.min(REST) };
    // `check` also tries shorter holds, longer rests, later rivals and a third client. A driver has none of them.
    let as_driver = |it: Workload| Workload {
        work: found.holds[0],
        rivals_come: it.opens,
        clients: it.clients.min(COPIES),
        idle: Some(it.idle.map_or(Idle::exactly(REST), at_most_rest)),
        ..it
    };
    let mut again = BTreeMap::new();
    if !harsher.is_empty() {
        again = in_words(&searched_with(Some(&as_driver), Depth::Whole, question, &harsher, ""));
        again.retain(|name, _| harsher.contains(name));
    }
    let row = |(name, model): (&str, String)| Row {
        result: name.to_owned(),
        model,
        as_driver: again.remove(name).unwrap_or_default(),
        ..Row::default()
    };
    // `check` tries no case on a lock that fails without a fault.
    let untried = names(run).into_iter().filter(|it| !results.contains_key(it));
    let untried = Vec::from_iter(untried.map(|it| (it, UNTRIED.to_owned())));
    results.into_iter().chain(untried).map(row).collect()
}

/// Such a result of the model gets a second search, with the driver's workload.
fn is_harsher(question: &Question, run: &Run, name: &str, model: &str) -> bool {
    matches!(fit_of(question, run, name, model), Fit::Differs | Fit::OnlyModelFails)
}

fn sizes(two_holders: Option<u64>, lost_data: Option<u64>) -> String {
    let size = |it: Option<u64>| it.map_or_else(|| "none".to_owned(), |it| it.to_string());
    format!("{} {}", size(two_holders), size(lost_data))
}

/// A margin has its sizes for two holders and for lost data. A case has its level, and how long clients were blocked.
fn in_words(found: &Findings) -> BTreeMap<&'static str, String> {
    let margins = found.margins.iter().map(|it| match it.level {
        Level::NotJudged => (it.fault, it.level.to_string()),
        _ => (it.fault, sizes(it.two_holders_ms, it.lost_data_ms)),
    });
    let cases = found.cases.iter().map(|it| (it.name, format!("{} {}", it.level, it.blocked_ms)));
    margins.chain(cases).collect()
}

/// `model` has the words of [`in_words`]. A single word says why the model has no result.
fn fit_of(question: &Question, run: &Run, name: &str, model: &str) -> Fit {
    let Some((first, second)) = model.split_once(' ') else { return Fit::NotJudged };
    if let Some(real) = run.recorded.cases.iter().find(|it| it.name == name) {
        return fit::of_case(fit::level(first), second.parse().expect(model), real);
    }
    let lease = question.scenario.granted_lease().map(millis);
    let below = lease.unwrap_or(NO_LEASE_MS) / 10;
    let is_zookeeper = matches!(question.scenario.backend, Some(Backend::ZooKeeper(_)));
    // `try` measures the lease, which can cost a millisecond.
    let reach =
        lease.filter(|_| ["pause", "cut"].contains(&name)).map(|it| 2 * (it - 1) + ROUND_MS);
    let tolerance = Tolerance {
        below,
        above: below + if is_zookeeper { TICK_MS } else { 0 },
        reach: reach.unwrap_or(REACH_MS).min(REACH_MS),
    };
    let real = run.recorded.margins.iter().find(|it| it.fault == name).expect(name);
    fit::of_margin([first, second].map(|it| it.parse().ok()), real, tolerance)
}

/// Returns a row for each recorded result, and the differences that have no reason.
fn judge(
    driver: &Driver,
    question: &Question,
    run: &Run,
    modelled: &[Row],
) -> (Vec<Row>, Vec<String>) {
    let (mut rows, names) = (Vec::new(), names(run));
    let unknown =
        run.differs.keys().chain(run.unlike.keys()).filter(|it| !names.contains(&it.as_str()));
    let mut problems: Vec<String> = unknown.map(|it| format!("there is no `{it}`")).collect();
    for name in names {
        let Some(row) = modelled.iter().find(|it| it.result == name) else {
            problems.push(format!("the model has no result `{name}`"));
            continue;
        };
        let fit = |model: &str| fit_of(question, run, name, model);
        let agrees_as_driver = !row.as_driver.is_empty() && fit(&row.as_driver) <= Fit::BothFail;
        let (differs, unlike) = (run.differs.contains_key(name), run.unlike.contains_key(name));
        let (verdict, is_right) = match fit(&row.model) {
            Fit::BothHold => ("agrees: both hold", !differs && !unlike),
            Fit::BothFail => (files::BOTH_FAIL, !differs && !unlike),
            Fit::NotJudged => (files::NOT_JUDGED, true),
            Fit::StuckSooner => ("differs: `try` calls a lock stuck sooner", true),
            Fit::ModelIsMilder => ("differs: the model is milder", false),
            _ if differs => ("differs: the library does better", true),
            _ if agrees_as_driver => ("differs: `check` has more workloads", !unlike),
            Fit::Differs => ("differs: the searches are unlike", unlike),
            Fit::OnlyModelFails => ("differs: `try` misses a failure", false),
        };
        let row = Row {
            lock: driver.lock.to_owned(),
            run: run.name.clone(),
            verdict: verdict.to_owned(),
            library: library(run, name),
            ..row.clone()
        };
        if !is_right {
            let reason =
                if differs || unlike { "its reason does not fit" } else { "it has no reason" };
            problems
                .push(format!("`{name}` {verdict}, and {reason}: {} / {}", row.model, row.library));
        }
        rows.push(row);
    }
    (rows, problems)
}

fn library(run: &Run, name: &str) -> String {
    let margin = run.recorded.margins.iter().find(|it| it.fault == name).map(|it| {
        format!("{}, up to {}", sizes(it.two_holders_ms, it.lost_data_ms), it.tried_up_to_ms)
    });
    let case = run.recorded.cases.iter().find(|it| it.name == name);
    margin.or(case.map(|it| format!("{} {}", it.level, it.blocked_ms))).expect(name)
}
