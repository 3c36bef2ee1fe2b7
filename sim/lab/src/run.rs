//! Runs a state of the page, and collects what the page shows of it.

use fencepost_faults::FaultKind;
use fencepost_lessons::lessons::class;
use fencepost_lessons::lessons::waste::Waste;
use fencepost_report::html::drawing::{SectionData, short_headline};
use fencepost_report::html::{self, Beside, Shown};
use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_scenario::shell;
use fencepost_timeline::evidence::level_of;
use fencepost_world::judge::Level;
use serde::{Deserialize, Serialize};

use crate::controls::{self, Control, Slider};
use crate::faults::{self, Offer};
use crate::said::{Summary, said};
use crate::state::{Edited, State};
use crate::task::Search;
use crate::{menus, moments, task};

/// The highest number of events of a run on the page: about a second of a slow machine.
const MOST_EVENTS: u64 = 2_000_000;
/// The memory that a run on the page can take, in bytes.
const MOST_MEMORY: u64 = 1 << 30;
/// The highest number of events times nodes: the chart has the state of each node after each event.
const MOST_STATES: u64 = 40_000_000;

/// A new fault can begin at so many moments of the run.
const MOMENTS_TO_ADD: usize = 16;
/// A dragged fault snaps to so many.
const MOMENTS_TO_SNAP: usize = 200;

/// A request to run a state.
#[derive(Debug, Deserialize)]
pub struct Request {
    #[serde(flatten)]
    pub state: State,
    /// The run that the page has shown before.
    before: Option<Summary>,
    /// Whether the chart has everything that happened, which takes long for some runs.
    #[serde(default)]
    every_event: bool,
}

/// The data of a run for the page.
#[derive(Serialize)]
struct Answer<'a> {
    title: &'a str,
    headline: String,
    level: Level,
    /// Whether the run shows a violation.
    is_wrong: bool,
    /// The settings that have no effect or cannot work.
    warnings: Vec<String>,
    said: Option<String>,
    explain: &'a str,
    /// The name for the file that the page saves.
    file: &'a str,
    command: String,
    text: String,
    /// The text of that file.
    saved: String,
    controls: Vec<Control>,
    sliders: Vec<Slider>,
    faults: Vec<faults::Shown>,
    /// Whether the task forbids to change faults.
    keeps_faults: bool,
    offers: Vec<Offer>,
    /// The moments at which a new fault can begin.
    moments: Vec<moments::Shown>,
    task: Option<task::Shown<'a>>,
    lesson: Option<Lesson>,
    summary: Summary,
    /// Says which part of a long run the chart shows.
    left_out: Option<String>,
    data: SectionData<'a>,
}

/// The parts of a lesson besides its tasks.
#[derive(Serialize)]
struct Lesson {
    name: &'static str,
    problem: &'static str,
    /// The locks that the menu has until the reader asks for more.
    locks: Vec<&'static str>,
    /// The refused orders of this run in a sentence. A table for other numbers of buyers follows the last task.
    waste: Option<String>,
    table: Option<String>,
    /// The definition of a token.
    token: Option<&'static str>,
    /// The checks of a token: a sentence and a statement for each.
    checks: Vec<[&'static str; 2]>,
    /// The name of the next lesson.
    next: Option<&'static str>,
}

/// Runs a state. Returns JSON, or a refusal for the user.
pub fn run(request: &Request) -> Result<String, String> {
    let edited = Edited::new(&request.state)?;
    let scenario = &edited.scenario;
    let outcome = outcome(scenario)?;
    let keeps = &task::kept(&edited);
    // Without a change, the text is new.
    let last = request.state.changes.last().map_or("text=", String::as_str);
    // A new task has the same run.
    let before = request.before.as_ref().filter(|_| !last.starts_with("task="));
    let sentence = before.map(|before| {
        let notes = edited.notes.iter().map(|note| format!(" {note}"));
        said(last, &edited, &outcome, before) + &notes.collect::<String>()
    });
    let (data, part) = match request.every_event {
        true => SectionData::alone(scenario, &outcome),
        false => SectionData::brief(scenario, &outcome),
    };
    // A new attempt begins in the run without the last one.
    let without = |number: usize| scenario.clone().but(|s| drop(s.faults.remove(number - 1)));
    let calm = task::replaced(&edited).map(|number| self::outcome(&without(number))).transpose()?;
    let main = menus::faults(&edited);
    // Only a cut has to begin before the grant.
    let has_cut = main.iter().any(|it| it.kind() == FaultKind::Partition);
    let task = task::shown(&edited, &outcome, Search::Later);
    let may_be_over = edited.task == scenario.tasks.len()
        && task.as_ref().is_some_and(|it| it.is_solved || it.needs_search);
    let answer = Answer {
        title: &scenario.title,
        headline: short_headline(scenario, &outcome),
        level: level_of(scenario, &outcome),
        is_wrong: !outcome.verdict.violations.is_empty(),
        warnings: scenario.misplaced_settings(),
        said: sentence,
        explain: &scenario.explain,
        file: &edited.file,
        command: command(&edited),
        text: edited.document.to_string(),
        saved: edited.saved(),
        controls: controls::controls(
            scenario,
            &edited.document,
            keeps,
            task::main_key(&edited).as_deref(),
        ),
        sliders: controls::sliders(scenario, keeps),
        faults: faults::shown(scenario, &outcome),
        keeps_faults: controls::is_kept(keeps, "faults"),
        offers: faults::offers(scenario, &main),
        moments: moments::of(&calm.as_ref().unwrap_or(&outcome).run.history)
            .filter(|moment| moment.own.event != "acquiring" || has_cut && moment.own.nth == 1)
            .take(MOMENTS_TO_ADD)
            .map(|moment| moment.shown())
            .collect(),
        task,
        lesson: request.state.lesson().map(|lesson| Lesson {
            name: lesson.name,
            problem: class::PROBLEM,
            locks: menus::locks(lesson),
            waste: class::counts_waste(lesson).then(|| Waste::of(&outcome).in_words()),
            table: may_be_over.then(|| class::waste(lesson)).flatten(),
            token: class::token(lesson),
            checks: class::checks(lesson).iter().map(|check| [check.what, check.sql]).collect(),
            next: class::next(lesson).map(|next| next.name),
        }),
        summary: Summary::of(&outcome),
        left_out: data.left_out(part),
        data,
    };
    serde_json::to_string(&answer).map_err(|error| error.to_string())
}

/// Returns the current task after the search for a failure of its answer, as JSON.
pub fn search(state: &State) -> Result<String, String> {
    let edited = Edited::new(state)?;
    let task = task::shown(&edited, &outcome(&edited.scenario)?, Search::Now);
    serde_json::to_string(&task).map_err(|error| error.to_string())
}

/// Returns the moments to which the fault with this number snaps, as JSON. They are those of the run without the fault,
/// because a run is the same until its fault begins.
pub fn snaps(state: &State, number: usize) -> Result<String, String> {
    let mut scenario = Edited::new(state)?.scenario;
    let place = number.checked_sub(1).filter(|place| *place < scenario.faults.len());
    let place = place.ok_or_else(|| format!("the scenario has no fault {number}"))?;
    let fault = scenario.faults.remove(place);
    let (clients, names) = (moments::clients(&scenario, &fault), scenario.node_names());
    let named: Vec<&String> =
        names.iter().filter(|name| clients.contains(&name.as_str())).collect();
    let history = outcome(&scenario)?.run.history;
    let all = moments::of(&history).filter(|it| named.is_empty() || named.contains(&&it.client));
    let shown: Vec<_> = all.take(MOMENTS_TO_SNAP).map(|moment| moment.shown()).collect();
    serde_json::to_string(&shown).map_err(|error| error.to_string())
}

/// Returns the static page of a state.
pub fn page(request: &Request) -> Result<String, String> {
    let edited = Edited::new(&request.state)?;
    let outcome = outcome(&edited.scenario)?;
    let (beside, replay) = (Beside::of(&limited(&edited.scenario), &outcome), command(&edited));
    let shown = Shown::new(&edited.scenario, &outcome);
    Ok(html::page(&Shown { replay: Some(&replay), beside: beside.as_ref(), ..shown }))
}

/// Returns the scenario of a state, within the limits of a page.
pub fn limited(scenario: &Scenario) -> Scenario {
    let nodes = scenario.nodes().len().max(1) as u64;
    scenario.clone().but(|s| {
        s.limits.events = s.limits.events.min(MOST_EVENTS).min(MOST_STATES / nodes);
        s.limits.memory = s.limits.memory.min(MOST_MEMORY);
    })
}

/// Runs a scenario only for its verdict. An error is a sentence without its full stop.
pub fn judged(scenario: &Scenario) -> Result<Outcome, String> {
    limited(scenario).run_for_verdict(scenario.seed).map_err(|why| format!("Not judged: {why}"))
}

fn outcome(scenario: &Scenario) -> Result<Outcome, String> {
    let limited = limited(scenario);
    limited.run(scenario.seed).map_err(|failure| {
        let most = limited.limits.events;
        format!("{failure}\nThe lab runs at most {most} events of this scenario. `fencepost run` has the limits of the file.")
    })
}

/// The command that runs the saved file.
fn command(edited: &Edited) -> String {
    // A shell takes a name that begins with `-` for an option.
    let here = if edited.file.starts_with('-') { "./" } else { "" };
    let file = shell::quote(&format!("{here}{}", edited.file));
    format!("fencepost run {file} --seed {}", edited.scenario.seed)
}
