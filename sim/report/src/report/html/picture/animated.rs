//! Writes pictures as an SVG file that plays without a script, as a README needs it.

use std::collections::BTreeSet;

use fencepost_models::shop::Fencing;
use maud::{Markup, PreEscaped, html};

use super::layout::WIDTH;
use super::steps::Tone;
use super::{Picture, STYLE};
use crate::comparison::fenced;
use crate::report::html::{COLOURS, headline};
use crate::scenario::{Outcome, Scenario};

const SECONDS_FOR_A_STEP: usize = 3;
/// The result stays for so many steps more.
const REST: usize = 2;

const MARGIN: i32 = 14;
const TITLE: i32 = 30;
const LINE: i32 = 17;
const LETTERS_IN_A_LINE: usize = 52;

/// Returns the picture of a run. A failure has the same run with fencing beside it, if its lock has tokens.
pub fn animated(scenario: &Scenario, outcome: &Outcome) -> String {
    let own = Picture::of(outcome, scenario.fencing());
    let pictures = match outcome.verdict.violations.first().and_then(|_| fenced(scenario, outcome))
    {
        Some(cured) => {
            let cured = Picture::of(&cured.outcome, Fencing::ReadsAndWrites);
            vec![("Without fencing tokens", own), ("With fencing tokens", cured)]
        }
        None => vec![(scenario.title.as_str(), own)],
    };
    svg(&headline(scenario, outcome), &pictures)
}

/// Returns the picture of this run alone, and its sentences.
pub fn animated_alone(
    title: &str,
    scenario: &Scenario,
    outcome: &Outcome,
) -> (String, Vec<String>) {
    let picture = Picture::of(outcome, scenario.fencing());
    let sentences = picture.steps.iter().map(|it| it.text.clone()).collect();
    (svg(&headline(scenario, outcome), &[(title, picture)]), sentences)
}

fn svg(headline: &str, pictures: &[(&str, Picture)]) -> String {
    let beats = pictures.iter().map(|it| it.1.steps.len()).max().unwrap_or_default() + REST;
    let mut patterns = BTreeSet::new();
    let drawn: Vec<(Markup, i32)> =
        pictures.iter().map(|it| draw(it.0, &it.1, beats, &mut patterns)).collect();
    let width = (WIDTH + 2 * MARGIN) * drawn.len() as i32;
    let height = drawn.iter().map(|it| it.1).max().unwrap_or_default();
    let rules: String = patterns.into_iter().map(|it| rule(it, beats)).collect();
    let style = format!(
        "{COLOURS}{STYLE}@media (prefers-reduced-motion: no-preference) {{\n\
         .machines .arrow circle {{ animation-iteration-count: infinite; }}\n{rules}}}"
    );
    let svg = html! {
        svg xmlns="http://www.w3.org/2000/svg" class="machines" role="img" width=(width) height=(height)
            viewBox={ "0 0 " (width) " " (height) } {
            title { (headline) }
            style { (style) }
            rect width=(width) height=(height) rx="8" fill="var(--ground)" {}
            @for (place, (picture, _)) in (0..).zip(drawn) {
                g transform={ "translate(" (MARGIN + place * (WIDTH + 2 * MARGIN)) " " (TITLE) ")" } { (picture) }
            }
        }
    };
    // XML has no way to write the other control characters.
    svg.into_string().replace(|it: char| it.is_control() && it != '\n', " ") + "\n"
}

/// Returns a picture with its sentences, and its height. Without motion, it shows its last step.
fn draw(
    title: &str,
    picture: &Picture,
    beats: usize,
    patterns: &mut BTreeSet<u16>,
) -> (Markup, i32) {
    let (mut parts, mut most_lines) = (picture.parts.clone(), 0);
    for (place, step) in picture.steps.iter().enumerate() {
        let text = format!("{}. {}", place + 1, step.text);
        let lines = textwrap::wrap(
            &text,
            textwrap::Options::new(LETTERS_IN_A_LINE)
                .word_splitter(textwrap::WordSplitter::NoHyphenation),
        );
        most_lines = most_lines.max(lines.len() as i32);
        let sentence = html! {
            @for (row, line) in (1..).zip(&lines) {
                text.sentence.bad[step.tone == Tone::Bad].good[step.tone == Tone::Good]
                    x=(WIDTH / 2) y=(picture.height + 4 + row * LINE) { (line) }
            }
        };
        parts.push((1 << place, sentence.into_string()));
    }
    let last = 1 << picture.steps.len().saturating_sub(1);
    for (pattern, _) in &mut parts {
        if *pattern >= last {
            *pattern |= (1 << beats) - last;
        }
        patterns.insert(*pattern);
    }
    let markup = html! {
        text class="heading" x=(WIDTH / 2) y="-8" { (crate::writing::words::cut(title, LETTERS_IN_A_LINE)) }
        @for (pattern, part) in &parts {
            g class={ "at" (pattern) } opacity=(u8::from(*pattern >= last)) { (PreEscaped(part)) } "\n"
        }
    };
    (markup, TITLE + picture.height + most_lines * LINE + MARGIN)
}

/// Returns the animation that shows a part at the steps of a pattern.
fn rule(pattern: u16, beats: usize) -> String {
    let is_on = |beat: usize| pattern >> beat & 1;
    let changes = (0..beats).filter(|beat| *beat == 0 || is_on(*beat) != is_on(beat - 1));
    let frame = |beat: usize| {
        let at = beat * 10_000 / beats;
        format!("{}.{:02}%{{opacity:{}}}", at / 100, at % 100, is_on(beat))
    };
    let (frames, seconds) = (changes.map(frame).collect::<String>(), beats * SECONDS_FOR_A_STEP);
    format!(
        ".at{pattern}{{animation:at{pattern} {seconds}s step-end infinite}}@keyframes at{pattern}{{{frames}}}\n"
    )
}
