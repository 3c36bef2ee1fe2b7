//! Answers the form as `fencepost check` answers its arguments.

use std::cell::RefCell;
use std::io;
use std::ops::ControlFlow;

use fencepost_check::{
    Assumed, Check, CheckReport, Choice, NoQuestion, Question, choice_body, page_body,
    with_small_stock,
};
use fencepost_scenario::scenario::{Scenario, render};
use fencepost_scenario::shell;
use serde::{Deserialize, Serialize};

/// The width of refusals in letters.
const WIDTH: usize = 90;

/// The arguments of the command. An empty text stands for an argument that is not given.
#[derive(Deserialize)]
pub struct Request {
    lock: String,
    on: String,
    set: Vec<String>,
    assume: String,
    /// Further locks, each as `NAME` or `NAME@SERVERS`.
    #[serde(default)]
    beside: Vec<String>,
}

#[derive(Serialize)]
struct Answer<'a, R> {
    /// The command that gives the same answer.
    command: &'a str,
    /// Each link in it has a place in `runs` as its address.
    html: String,
    runs: Vec<Run>,
    report: &'a R,
}

/// A scenario file for the lab.
#[derive(Serialize)]
struct Run {
    name: String,
    text: String,
}

/// Returns the answer as JSON, or a refusal. `early` gets the answer for one lock without the recommendation, which takes half of the time.
pub fn answer(
    asked: &Request,
    early: impl FnOnce(&str) -> io::Result<()>,
) -> Result<String, String> {
    let first = if asked.on.is_empty() {
        asked.lock.clone()
    } else {
        format!("{}@{}", asked.lock, asked.on)
    };
    let names = [vec![first], asked.beside.clone()].concat();
    let questions =
        names.iter().map(|name| question(name, asked)).collect::<Result<Vec<_>, _>>()?;
    let assumed: Assumed = asked.assume.parse().map_err(|why| format!("Your limits: {why}"))?;
    let mut words: Vec<String> = match questions.as_slice() {
        [one] => vec![one.asked.clone()],
        _ => names
            .iter()
            .map(|it| shell::quote(it))
            .chain(asked.set.iter().map(|it| shell::set_option(it)))
            .collect(),
    };
    words.extend(
        (!asked.assume.is_empty()).then(|| format!("--assume {}", shell::quote(&asked.assume))),
    );
    let command = format!("fencepost check {}", words.join(" "));
    let page = |report: &CheckReport| shown(&command, report, page_body);
    // The page stops a check by ending its worker.
    let go_on = &mut |_: &_| ControlFlow::Continue(());
    let (mut early, mut reports) = (asked.beside.is_empty().then_some(early), Vec::new());
    for question in questions {
        let check = Check::new(question).assume(assumed.clone()).rates(false);
        let mut report = check.troubles(go_on).map_err(|error| error.to_string())?;
        if let Some(early) = early.take() {
            early(&page(&report)?).map_err(|error| error.to_string())?;
        }
        check.recommend(&mut report, go_on).map_err(|error| error.to_string())?;
        reports.push(report);
    }
    match reports.as_slice() {
        [one] => page(one),
        _ => shown(&command, &Choice::new(names, reports), choice_body),
    }
}

fn question(name: &str, asked: &Request) -> Result<Question, String> {
    let question = Question::typed(name, None, &asked.set).map_err(|error| match error {
        NoQuestion::Invalid(invalid) => render(&invalid, false, WIDTH),
        other => other.to_string(),
    })?;
    refuse_overrides(name, asked, &question).map(|()| question)
}

/// Refuses a further setting that replaces the lease or the work. The form would show a value that the check does not use.
fn refuse_overrides(name: &str, asked: &Request, question: &Question) -> Result<(), String> {
    let is_field = |it: &&String| it.starts_with("lease=") || it.starts_with("work=");
    let fields = asked.set.iter().take(2).filter(is_field);
    let fields_last: Vec<String> = asked.set.iter().chain(fields).cloned().collect();
    let times = |it: &Question| (it.scenario.lock.lease(), it.scenario.shop.lock_use.hold);
    match Question::typed(name, None, &fields_last) {
        Ok(other) if times(&other) != times(question) => {
            Err("A line of More settings sets the lease or the work again. Remove one of the two values.".to_owned())
        }
        _ => Ok(()),
    }
}

type Address<'a> = &'a dyn Fn(&str, &Scenario) -> Option<String>;

fn shown<R: Serialize>(
    command: &str,
    report: &R,
    body: fn(&R, Address<'_>) -> maud::Markup,
) -> Result<String, String> {
    let runs = RefCell::new(Vec::new());
    let address = |name: &str, run: &Scenario| {
        let text =
            with_small_stock(run).but(|s| s.title = format!("{} ({name})", s.title)).to_toml();
        let mut runs = runs.borrow_mut();
        runs.push(Run { name: format!("{name}.toml"), text });
        Some((runs.len() - 1).to_string())
    };
    let html = body(report, &address).into_string();
    let answer = Answer { command, html, runs: runs.into_inner(), report };
    serde_json::to_string(&answer).map_err(|error| error.to_string())
}
