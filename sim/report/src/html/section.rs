//! One run as part of a page: the heading, the place for the player, and the list of events.

use std::io;

use crate::parting::Parting;
use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_timeline::describe::Weight;
use fencepost_timeline::evidence::{level_of, untested_by};
use fencepost_timeline::setting::setting;
use fencepost_timeline::text::{requests_line, waits_lines};
use fencepost_timeline::words;
use fencepost_world::SimTime;
use fencepost_world::history::RecordId;
use fencepost_world::judge::Level;
use maud::{Markup, PreEscaped, html};
use serde::Serialize;

use super::claim::claim;
use super::data::{Line, RunData};
use super::part::Part;
use super::picture::{Picture, fencing_in};
use super::{Beside, Shown, legend, prose};

/// The highest number of bytes that a run takes on a page.
const MOST_BYTES: usize = 4_500_000;

/// A run with this number of events is never cut.
const FEW_RECORDS: u32 = 2_000;

/// The data for the script of a section.
#[derive(Serialize)]
pub struct SectionData<'a> {
    runs: Vec<RunData<'a>>,
    pictures: Vec<Picture>,
    parting: Option<Divergence>,
}

/// Where the runs part.
#[derive(Serialize)]
struct Divergence {
    at: SimTime,
    /// A description of the second run's event at that place.
    what: String,
}

impl Divergence {
    fn of(parting: &Parting, second: &RunData<'_>, part: Part) -> Option<Self> {
        let moment = parting.changed.as_ref().or(parting.as_is.as_ref())?;
        let place = part.place(parting.event);
        let said = second.said.iter().find(|line| Some(line.0) == place);
        let what =
            said.map_or_else(|| format!("{} {}", moment.node, moment.did), |line| line.3.clone());
        Some(Self { at: moment.at, what })
    }
}

impl<'a> SectionData<'a> {
    /// Collects the data of one run, and says which part of the run they are about.
    pub fn alone(scenario: &Scenario, outcome: &'a Outcome) -> (Self, Part) {
        let (run, part) = run_data(outcome, Part::of(outcome), claim(outcome));
        (Self::of(run, Picture::of(outcome, scenario.fencing())), part)
    }

    /// Collects the same without what servers say among themselves, which is far less.
    pub fn brief(scenario: &Scenario, outcome: &'a Outcome) -> (Self, Part) {
        let part = Part::of(outcome);
        let picture = Picture::of(outcome, scenario.fencing());
        let steps: Vec<RecordId> = picture.steps.iter().map(|it| it.record).collect();
        let run = RunData::brief(
            outcome,
            part,
            &steps,
            scenario.fencing(),
            claim(outcome),
            summary(outcome),
        );
        (Self::of(run, picture), part)
    }

    fn of(run: RunData<'a>, picture: Picture) -> Self {
        Self { runs: vec![run], pictures: vec![picture], parting: None }
    }

    /// Says which part of a long run these data are about. Returns `None` for a whole run.
    pub fn left_out(&self, part: Part) -> Option<String> {
        let run = self.runs.first().filter(|_| !part.is_whole())?;
        let (about, begin, end) = (part.about, run.begin, run.end);
        let shown = format!(
            "The page shows {begin} to {end}, {about}: {} of {} events.",
            part.len(),
            part.all
        );
        Some(format!("This run is too long for a page. {shown}"))
    }
}

/// The data of a part of a run, or of a smaller one that a page has room for.
fn run_data(outcome: &Outcome, mut part: Part, heading: String) -> (RunData<'_>, Part) {
    loop {
        let data = RunData::new(outcome, part, heading.clone(), summary(outcome));
        let records = part.len();
        let bytes = if records <= FEW_RECORDS { 0 } else { size(&data) };
        if bytes <= MOST_BYTES {
            return (data, part);
        }
        // A little less than its share, since no record is as long as the next one.
        let share = u64::from(records) * MOST_BYTES as u64 / bytes as u64 * 9 / 10;
        part = part.with_most(u32::try_from(share).unwrap_or(records).max(FEW_RECORDS));
    }
}

/// Returns the number of bytes that data take as JSON.
fn size(data: &impl Serialize) -> usize {
    struct Counter(usize);
    impl io::Write for Counter {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0 += bytes.len();
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }
    let mut counter = Counter(0);
    // Data that cannot be written take no room either.
    let _ = serde_json::to_writer(&mut counter, data);
    counter.0
}

/// Returns the section with this number. That of a lesson has no explanation, and hides each step until the reader has seen it.
pub fn section(number: usize, shown: &Shown<'_>, explanation: Option<&str>) -> Markup {
    let Shown { scenario, outcome, beside, .. } = *shown;
    let id = format!("run{number}");
    let (mut data, part) = SectionData::alone(scenario, outcome);
    if let Some(beside) = beside {
        let heading = format!("{}: {}", beside.what, claim(&beside.outcome));
        let same_time = match part.is_whole() {
            true => Part::of(&beside.outcome),
            false => Part::around(&beside.outcome.run.history, part.middle(&outcome.run.history)),
        };
        let (second, second_part) = run_data(&beside.outcome, same_time, heading);
        let parting = beside.parting.as_ref();
        data.parting = parting.and_then(|it| Divergence::of(it, &second, second_part));
        data.runs.push(second);
        let fencing = fencing_in(&beside.outcome, scenario.fencing());
        data.pictures.push(Picture::of(&beside.outcome, fencing));
    }
    html! {
        section class="run" id=(id) aria-label=(scenario.title) data-told[explanation.is_some()] {
            h2 { (scenario.title) }
            p class="setting" { (setting(scenario, outcome.run.seed)) }
            @for warning in scenario.misplaced_settings() { p class="warning" { "Warning: " (prose(&warning)) } }
            @if let Some(notice) = shown.notice { p class="notice" { (prose(notice)) } }
            div class="scenes" {}
            (legend::key())
            div class="player" { noscript { p class="dim" { "The diagram needs JavaScript. The list below does not." } } }
            @if let Some(said) = data.left_out(part) { (left_out(&said, outcome.run.seed, shown.replay)) }
            @if let Some(text) = explanation { pre { (text.trim_end()) } }
            @if !scenario.explain.is_empty() { p { (prose(&scenario.explain)) } }
            (facts(scenario, outcome, shown.replay))
            @if let Some(beside) = beside { (describe_comparison(beside, data.parting.as_ref())) }
            @for (place, run) in data.runs.iter().enumerate() {
                details open[place == 0] {
                    summary { "Step by step" @if place > 0 { ", " (beside.map_or("", |beside| &beside.what)) } }
                    (steps(&format!("{id}-{place}"), run))
                }
            }
            script type="application/json" class="data" { (PreEscaped(embedded(&data))) }
        }
    }
}

/// Returns the picture of a run alone, for a page that is about something else.
pub fn picture(scenario: &Scenario, outcome: &Outcome) -> Markup {
    html! {
        section class="run picture" id="run1" aria-label=(scenario.title) {
            div class="scenes" {}
            (legend::key())
            div class="player" {}
            script type="application/json" class="data" { (PreEscaped(embedded(&SectionData::brief(scenario, outcome).0))) }
        }
    }
}

/// Says which part of a long run the page shows, and how to get the rest.
fn left_out(said: &str, seed: u64, replay: Option<&str>) -> Markup {
    let command = replay.filter(|replay| replay.starts_with("fencepost run "));
    let command =
        command.map_or_else(|| format!("fencepost run SCENARIO --seed {seed}"), str::to_owned);
    html! {
        p class="notice left-out" {
            (said) " This command writes all of them, for "
            a href="https://ui.perfetto.dev" { "ui.perfetto.dev" } ":"
        }
        pre { (command) " --format perfetto --out run.json" }
    }
}

/// JSON that may stand in a script element: there is no `<` in it that could end the element.
fn embedded(data: &impl Serialize) -> String {
    let json = serde_json::to_string(data).unwrap_or_default();
    json.replace('<', "\\u003c").replace('\u{2028}', "\\u2028").replace('\u{2029}', "\\u2029")
}

fn summary(outcome: &Outcome) -> String {
    let history = &outcome.run.history;
    format!(
        "Space-time diagram of {}, {} and {}. {}. The list below the diagram has the most important events.",
        words::count(history.nodes.len() as u64, "node", "nodes"),
        words::count(history.messages().len() as u64, "message", "messages"),
        words::count(outcome.run.faults.len() as u64, "fault", "faults"),
        claim(outcome),
    )
}

fn facts(scenario: &Scenario, outcome: &Outcome, replay: Option<&str>) -> Markup {
    let verdict = &outcome.verdict;
    let fired = outcome.run.faults.iter().filter(|fault| fault.fired).count();
    let level = level_of(scenario, outcome);
    html! {
        ul class="facts" {
            li { "digest " code { (outcome.run.history.digest()) } }
            li { (words::count(outcome.run.faults.len() as u64, "fault", "faults")) ", " (fired) " fired" }
            @if scenario.is_own_sale() {
                li { "requests: " (requests_line(outcome)) }
            } @else {
                li { "stock " (verdict.books.initial) ", left " (verdict.books.remaining) ", sold " (verdict.books.sold) ", refused " (verdict.books.fenced_off) }
            }
            @for (number, line) in waits_lines(outcome).iter().enumerate() {
                li { @if number == 0 { "waits: " } (line) }
            }
        }
        @if let Some(replay) = replay { pre { (replay) } }
        p class="verdict" data-level=(level) {
            @match untested_by(scenario, outcome) {
                Some(untested) => { "? " (level) ": " (untested.in_words()) }
                None if level == Level::Holds => { "✓ " (level) ": " (fencepost_timeline::evidence::no_violation(outcome)) }
                None => { "✖ " (level) ": " (words::kinds(&verdict.kinds())) }
            }
        }
        ul {
            @for kind in verdict.kinds() {
                @if let Some(first) = verdict.first(kind) { li { b { (kind.as_str()) } " at " (first.at) ": " (prose(&first.detail)) } }
            }
            @for unjudged in &verdict.unjudged {
                li class="dim" { (unjudged.kind.as_str()) " is not judged: " (prose(&unjudged.reason)) }
            }
        }
    }
}

fn describe_comparison(beside: &Beside, parting: Option<&Divergence>) -> Markup {
    html! {
        p {
            "The second diagram shows another run, " b { (beside.what) } ": " (claim(&beside.outcome)) "."
            @if let Some(parting) = parting { " The runs first differ at " (parting.at) ": " (parting.what) "." }
        }
        @if let Some(notice) = &beside.notice { p class="notice" { (prose(notice)) } }
        @if let Some(replay) = &beside.replay { pre { (replay) } }
    }
}

fn steps(anchor: &str, run: &RunData<'_>) -> Markup {
    let chosen: Vec<(usize, &Line)> =
        run.said.iter().enumerate().filter(|(_, line)| line.4).collect();
    let left_out = |place: usize| {
        let before = place.checked_sub(1).map_or(0, |before| chosen[before].0 + 1);
        chosen[place].0 - before
    };
    let after = run.said.len() - chosen.last().map_or(0, |(place, _)| place + 1);
    let mut anchored = None;
    html! {
        ol class="steps" data-level=(run.level) {
            @for (place, (_, Line(id, weight, sign, text, _))) in chosen.iter().enumerate() {
                @if left_out(place) > 0 { (gap(left_out(place))) }
                @let is_new = anchored.replace(*id) != Some(*id);
                li class=(class(*weight)) id=[is_new.then(|| format!("{anchor}-{}", id.0))] {
                    a class="moment-link" href={ "#" (anchor) "-" (id.0) } { (run.at[id.0 as usize]) }
                    span { (sign) }
                    span { (text) }
                }
            }
            @if after > 0 { (gap(after)) }
        }
    }
}

fn gap(left_out: usize) -> Markup {
    html! {
        li class="gap" { span {} span { "…" } span { (words::count(left_out as u64, "more step", "more steps")) } }
    }
}

fn class(weight: u8) -> &'static str {
    match weight {
        weight if weight == Weight::Violation as u8 => "violated",
        weight if weight == Weight::Turn as u8 => "turn",
        _ => "",
    }
}
