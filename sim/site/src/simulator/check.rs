//! Answers the form as `fencepost check` answers its arguments.

use std::cell::RefCell;
use std::io;
use std::ops::ControlFlow;

use fencepost::check::{Assumed, Check, CheckReport, NoQuestion, Question, page_body};
use fencepost::scenario::{Backend, Scenario, render};
use fencepost_report::writing::words::in_shell;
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
}

#[derive(Serialize)]
struct Answer<'a> {
    /// The command that gives the same answer.
    command: &'a str,
    /// Each link in it has a place in `runs` as its address.
    html: String,
    runs: Vec<Run>,
    report: &'a CheckReport,
}

/// A scenario file for the lab.
#[derive(Serialize)]
struct Run {
    name: String,
    text: String,
}

/// Returns the answer as JSON, or a refusal. `early` gets the answer without the cures, which take most of the time.
pub fn answer(
    asked: &Request,
    early: impl FnOnce(&str) -> io::Result<()>,
) -> Result<String, String> {
    let question = Question::about(&asked.lock, servers(&asked.on)?.as_ref(), &asked.set);
    let question = question.map_err(|error| match error {
        NoQuestion::Invalid(invalid) => render(&invalid, false, WIDTH),
        other => other.to_string(),
    })?;
    refuse_overrides(asked, &question)?;
    let assumed: Assumed = asked.assume.parse().map_err(|why| format!("Your limits: {why}"))?;
    let mut command = format!("fencepost check {}", question.asked);
    if !asked.assume.is_empty() {
        command += &format!(" --assume {}", in_shell(&asked.assume));
    }
    let check = Check::new(question).assume(assumed).rates(false);
    // The page stops a check by ending its worker.
    let go_on = &mut |_: &_| ControlFlow::Continue(());
    let mut report = check.troubles(go_on).map_err(|error| error.to_string())?;
    early(&shown(&command, &report)?).map_err(|error| error.to_string())?;
    check.add_cures(&mut report, go_on).map_err(|error| error.to_string())?;
    shown(&command, &report)
}

/// Refuses a further setting that replaces the lease or the work. The form would show a value that the check does not use.
fn refuse_overrides(asked: &Request, question: &Question) -> Result<(), String> {
    let is_field = |it: &&String| it.starts_with("lease=") || it.starts_with("work=");
    let fields = asked.set.iter().take(2).filter(is_field);
    let fields_last: Vec<String> = asked.set.iter().chain(fields).cloned().collect();
    let times = |it: &Question| (it.scenario.lock.lease(), it.scenario.shop.lock_use.hold);
    match Question::about(&asked.lock, servers(&asked.on)?.as_ref(), &fields_last) {
        Ok(other) if times(&other) != times(question) => {
            Err("A line of More settings sets the lease or the work again. Remove one of the two values.".to_owned())
        }
        _ => Ok(()),
    }
}

fn servers(name: &str) -> Result<Option<Backend>, String> {
    match Backend::named(name) {
        None if !name.is_empty() => {
            let known: Vec<&str> = Backend::list().iter().map(Backend::as_str).collect();
            Err(format!("there are no servers `{name}` (there are: {})", known.join(", ")))
        }
        found => Ok(found),
    }
}

fn shown(command: &str, report: &CheckReport) -> Result<String, String> {
    let runs = RefCell::new(Vec::new());
    let address = |name: &str, run: &Scenario| {
        let text = run.clone().but(|s| s.title = format!("{} ({name})", s.title)).to_toml();
        let mut runs = runs.borrow_mut();
        runs.push(Run { name: format!("{name}.toml"), text });
        Some((runs.len() - 1).to_string())
    };
    let html = page_body(report, &address).into_string();
    let answer = Answer { command, html, runs: runs.into_inner(), report };
    serde_json::to_string(&answer).map_err(|error| error.to_string())
}
