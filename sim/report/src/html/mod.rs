//! Writes a run as a page for a browser.
//!
//! The page has the steps as lanes over time, a picture that plays, a chart of all messages that you can
//! move and zoom, and a list of the events. It loads nothing from elsewhere. The list has the most important events of the run, for
//! screen readers and for browsers without scripts.
//!
//! The script decides nothing: its data say who holds a lock, who owns it, and what is a violation. Names
//! reach the page only as text. The distance between two events grows with the logarithm of the time
//! between them, so a pause of 15 s and a round trip of 1 ms are both visible.
//!
//! ```text
//! section    one run as part of the page    lanes, spans, marks, books, faults, messages: the script's data
//! data       collects the script's data     part       the part of a long run that a page shows
//! brief      chooses less of them           prose      texts with code in backticks
//! headline   what happens, in plain words   legend     all signs and their meanings
//! picture/   the machines as boxes          tokens     short forms of long tokens
//! claim      the violations, in one line    page/      the stylesheet and the script
//! diagram/   the steps as lanes over time, in SVG and for Mermaid
//! ```

mod beside;
mod books;
mod brief;
mod claim;
mod data;
mod diagram;
mod faults;
mod headline;
mod lanes;
#[cfg(test)]
mod laws;
mod legend;
mod marks;
mod messages;
mod part;
mod picture;
mod prose;
mod section;
mod spans;
#[cfg(test)]
mod tests;

use crate::web;
use fencepost_scenario::fix::Syntax;
use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_timeline::evidence::level_of;
use fencepost_timeline::explain::Explanation;
use maud::{Markup, PreEscaped, html};

pub use self::beside::Beside;
pub use self::claim::claim;
pub use self::diagram::Diagram;
pub use self::headline::headline;
pub use self::picture::{animated, animated_alone};
pub use self::prose::prose;
pub use self::section::picture;
use self::section::section;

const COLOURS: &str = include_str!("page/colours.css");
const STYLE: &str = concat!(
    include_str!("page/colours.css"),
    include_str!("page/page.css"),
    include_str!("page/picture.css"),
    include_str!("page/lanes.css")
);

/// The parts of the page that the lab has too. Both draw a run with the same script.
pub mod drawing {
    pub use super::headline::{
        capitalised, clause, effects, headline, list, short_headline, spaced,
    };
    pub use super::legend::key;
    pub use super::picture::{Picture, Shape, Step, Tone};
    pub use super::section::SectionData;

    /// The style sheets of a picture without its page.
    pub const PICTURE_STYLE: [&str; 3] =
        [super::COLOURS, super::picture::STYLE, super::diagram::STYLE];

    pub const fn style() -> &'static str {
        super::STYLE
    }

    /// Returns the script, without the file that starts the page of a run.
    pub fn script() -> String {
        super::SCRIPT[..super::SCRIPT.len() - 1].concat()
    }
}

/// The script's files, in the order in which they need each other.
const SCRIPT: [&str; 12] = [
    include_str!("page/model.js"),
    include_str!("page/scale.js"),
    include_str!("page/svg.js"),
    include_str!("page/faults.js"),
    include_str!("page/arrows.js"),
    include_str!("page/labels.js"),
    include_str!("page/picture.js"),
    include_str!("page/diagram.js"),
    include_str!("page/overview.js"),
    include_str!("page/moment.js"),
    include_str!("page/player.js"),
    include_str!("page/main.js"),
];

/// A run to show on a page, and the additions to it.
#[derive(Clone, Copy, Debug)]
pub struct Shown<'a> {
    pub scenario: &'a Scenario,
    pub outcome: &'a Outcome,
    /// The shell command that runs this run again.
    pub replay: Option<&'a str>,
    /// A second run, shown with the same time scale.
    pub beside: Option<&'a Beside>,
    /// A sentence that tells the reader what to look at.
    pub notice: Option<&'a str>,
}

impl<'a> Shown<'a> {
    /// Shows a run without additions.
    pub const fn new(scenario: &'a Scenario, outcome: &'a Outcome) -> Self {
        Self { scenario, outcome, replay: None, beside: None, notice: None }
    }
}

/// Returns the page of a run. Below a failure, the same seed plays with a fix.
pub fn page_with_fix(scenario: &Scenario, outcome: &Outcome, replay: Option<&str>) -> String {
    let beside = Beside::of(scenario, outcome);
    page(&Shown { replay, beside: beside.as_ref(), ..Shown::new(scenario, outcome) })
}

/// Returns a page with one run. Its title says what went wrong.
///
/// The page of a long run has only a part of the events, those around the first violation if there is one, and says so. A
/// page takes at most 10 MB.
pub fn page(shown: &Shown<'_>) -> String {
    let explanation = Explanation::of(shown.scenario, shown.outcome);
    let headline =
        headline::headline_without(shown.scenario, shown.outcome, &explanation.bystanders());
    let body = html! {
        h1 data-level=(level_of(shown.scenario, shown.outcome)) { (prose(&headline)) }
        (diagrams(shown.scenario, shown.outcome, &explanation))
        @if let Some(notice) = shown.notice { p class="notice" { (prose(notice)) } }
        (section(1, &Shown { notice: None, ..*shown }, Some(&explanation.text())))
        (legend::legend())
    };
    document(&format!("{} · {}", claim(shown.outcome), shown.scenario.title), &body)
}

/// Returns the diagram of a run with its cause. Below a failure stands the same seed with the recommended fix.
fn diagrams(scenario: &Scenario, outcome: &Outcome, explanation: &Explanation) -> Markup {
    html! {
        figure class="steps-over-time" { (Diagram::explained(scenario, outcome, explanation).without_headline()) }
        @if let Some(why) = explanation.why() { p class="why" { b { "Why. " } (prose(&why)) } }
        @match explanation.advice() {
            Some(Ok(advice)) => {
                h2 class="defence" { "The same seed with " (advice.fix.name()) " " code { (advice.fix.code(Syntax::Options)) } }
                @if advice.has_acted {
                    figure class="steps-over-time" { (Diagram::of(&advice.scenario, &advice.outcome).markup()) }
                }
                p { (advice.sentence()) }
                @if let Some(line) = advice.requirement() { p { (prose(line)) } }
            }
            Some(Err(why)) => p class="notice" { (why) },
            None => {}
        }
    }
}

/// Sections of a longer page: each run with what is shown with it, and one legend for all.
pub fn sections(shown: &[Shown<'_>]) -> Markup {
    html! {
        @for (number, shown) in (1..).zip(shown) { (section(number, shown, None)) }
        (legend::legend())
    }
}

/// The same in a fold, for a page that has several. `number` tells them apart.
pub fn folded_section(number: usize, summary: &str, shown: &Shown<'_>) -> Markup {
    html! { details class="fold" { summary { (summary) } (section(number, shown, None)) (legend::legend()) } }
}

/// A whole page around a body, with the script for its runs.
pub fn document(title: &str, body: &Markup) -> String {
    let script = format!("(() => {{\n\"use strict\";\n{}}})();", SCRIPT.concat());
    web::page(title, STYLE, body, &html! { script { (PreEscaped(script)) } })
}
