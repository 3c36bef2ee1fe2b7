//! Tries every lock and every single setting against every task. A teacher should agree with each line of the snapshot.

use std::time::Duration;

use fencepost_faults::show;
use fencepost_faults::toml::{Accepts, Row};
use fencepost_lessons::lessons;
use fencepost_scale::first;
use fencepost_scenario::scenario::{Recipe, Scenario, sections};
use rayon::prelude::*;
use serde_json::json;

use super::edited;
use super::tasks::walk;
use crate::task::Search;
use crate::{run, task};

/// A short, a middle and a long time, and one that is longer than the faults of the lessons.
const TIMES: [Duration; 4] = [
    Duration::from_millis(1),
    Duration::from_secs(1),
    Duration::from_secs(20),
    Duration::from_secs(100),
];

/// All names of a key, and small and large amounts.
fn values(row: &Row) -> Vec<String> {
    let times = || TIMES.into_iter().map(show).collect();
    match &row.accepts {
        Accepts::Switch => vec!["true".to_owned(), "false".to_owned()],
        Accepts::Name(names) => names.iter().map(|name| format!("'{name}'")).collect(),
        Accepts::Number { .. } => [0, 1, 2, 5].map(|number| number.to_string()).to_vec(),
        Accepts::Time { .. } | Accepts::Times => times(),
        Accepts::Size { .. } => vec!["64KiB".to_owned(), "1GiB".to_owned()],
        _ => Vec::new(),
    }
}

/// Every single change of a scenario.
fn changes(scenario: &Scenario) -> Vec<String> {
    let locks = Recipe::list().iter().map(|lock| format!("lock={}", lock.as_str()));
    let servers = scenario.lock.backends().into_iter().map(|it| format!("servers={}", it.as_str()));
    let mut all: Vec<String> = locks.chain(servers).collect();
    for section in sections() {
        let form = match section.path {
            "lock" => Some(scenario.lock.as_str()),
            "backend" => scenario.backend.as_ref().map(|servers| servers.as_str()),
            "" | "shop" | "judge" | "network" => None,
            "load" if scenario.load.is_some() => None,
            _ => continue,
        };
        for row in section.keys.iter().filter(|_| section.form.map(|(_, name)| name) == form) {
            let key = format!("{}.{}", section.path, row.name);
            let key = key.trim_start_matches('.');
            all.extend(values(row).iter().map(|value| format!("{key}={value}")));
        }
    }
    all
}

fn solves(lesson: &str, before: &[&str], change: &str) -> bool {
    let changes = [before, &[change]].concat();
    let Ok(edited) = edited(json!({"from": lesson}), &changes) else { return false };
    // These are most of the changes, and need no run.
    let keeps = &task::current(&edited).unwrap().keeps;
    if edited.began.as_ref() == Some(&edited.scenario) || !task::changed(&edited, keeps).is_empty()
    {
        return false;
    }
    let outcome = run::judged(&edited.scenario);
    outcome.is_ok_and(|outcome| task::shown(&edited, &outcome, Search::Now).unwrap().is_solved)
}

/// One line for each key, with the values that solve the task.
fn accepted(lesson: &str, before: &[&str]) -> String {
    let began = edited(json!({"from": lesson}), before).unwrap();
    let all = changes(&began.scenario);
    let good: Vec<&String> = all.par_iter().filter(|it| solves(lesson, before, it)).collect();
    let good: Vec<(&str, &str)> = good.iter().filter_map(|it| it.split_once('=')).collect();
    let mut lines =
        vec![format!("{lesson} {}: {}", began.task, task::current(&began).unwrap().text)];
    for of_key in good.chunk_by(|one, other| one.0 == other.0) {
        let values: Vec<&str> = of_key.iter().map(|(_, value)| value.trim_matches('\'')).collect();
        lines.push(format!("    {} = {}", of_key[0].0, values.join(", ")));
    }
    if good.is_empty() {
        lines.push("    no single setting".to_owned());
    }
    // The test is slow. With `--nocapture`, it shows each task at once.
    println!("{}", lines.join("\n"));
    lines.join("\n")
}

#[test]
fn only_cures_solve_a_task() {
    for lesson in first(1, lessons::all().map(|it| it.name)) {
        let mut tasks = Vec::new();
        for (before, _) in walk(lesson) {
            tasks.push(accepted(lesson, &before.iter().map(String::as_str).collect::<Vec<_>>()));
        }
        insta::assert_snapshot!(lesson, tasks.join("\n"));
    }
}
