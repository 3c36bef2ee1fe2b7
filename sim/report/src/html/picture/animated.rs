//! Writes pictures as an SVG file that plays without a script, as a README needs it. It opens on the result.

use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_world::judge::ViolationKind;
use maud::{Markup, PreEscaped, html};

use super::layout::WIDTH;
use super::steps::Tone;
use super::{Picture, STYLE, Shape};
use crate::html::beside::shown_fix;
use crate::html::headline::{capitalised, effect, effects, faults};
use crate::html::{COLOURS, headline};

const SECONDS_FOR_A_BEAT: usize = 3;
/// The result stands for so many beats before the first step.
const OPENING: usize = 2;

const MARGIN: i32 = 6;
const LINE: i32 = 17;
/// The width of ten letters of a bold sentence.
const TEN_LETTERS: i32 = 68;

/// A picture with the lines above it.
struct Panel {
    heading: Vec<(String, Tone)>,
    picture: Picture,
}

/// Returns the picture of a run. A failure has the same seed with the recommended fix beside it.
pub fn animated(scenario: &Scenario, outcome: &Outcome) -> String {
    let Some(fixed) = shown_fix(scenario, outcome) else {
        return animated_alone(&scenario.title, scenario, outcome).0;
    };
    let half = |heading: &str, outcome: &Outcome, fencing| Panel {
        heading: vec![(heading.to_owned(), Tone::Plain), result(outcome)],
        picture: Picture::shaped(outcome, fencing, Shape::Rows(WIDTH / 2)),
    };
    let halves = [
        half("Without the fix", outcome, scenario.fencing()),
        half(&format!("With {}", fixed.fix.name()), &fixed.outcome, fixed.scenario.fencing()),
    ];
    let cause = faults(outcome, &[]).map(|it| format!(": {it}")).unwrap_or_default();
    svg(&headline(scenario, outcome), &format!("{}{cause}", scenario.title), &halves)
}

/// Returns the picture of this run alone, and its sentences.
pub fn animated_alone(
    title: &str,
    scenario: &Scenario,
    outcome: &Outcome,
) -> (String, Vec<String>) {
    let picture = Picture::of(outcome, scenario.fencing());
    let sentences = picture.steps.iter().map(|it| it.text.clone()).collect();
    (svg(&headline(scenario, outcome), title, &[Panel { heading: Vec::new(), picture }]), sentences)
}

fn result(outcome: &Outcome) -> (String, Tone) {
    let verdict = &outcome.verdict;
    let (text, tone) = match effects(verdict).pop() {
        _ if verdict.first(ViolationKind::Oversell).is_some() => {
            (effect(ViolationKind::Oversell, verdict, None), Tone::Bad)
        }
        _ if verdict.books.fenced_off > 0 => ("nothing is sold twice".to_owned(), Tone::Good),
        Some(worst) => (worst, Tone::Bad),
        None => ("nothing goes wrong".to_owned(), Tone::Good),
    };
    (capitalised(&text), tone)
}

/// Narrow panels stand side by side, and wide ones below each other. So the whole is never wider than a phone.
fn svg(headline: &str, title: &str, panels: &[Panel]) -> String {
    let beats = beats(panels);
    let is_row = panels.len() > 1 && panels.iter().all(|it| it.picture.width < WIDTH);
    let width = WIDTH + MARGIN * if is_row { 4 } else { 2 };
    let (title, mut top) = paragraph("heading", title, Tone::Plain, (width - 2 * MARGIN, MARGIN));
    let headings = panels.iter().map(|it| heading(it).1).max().unwrap_or_default();
    let (mut patterns, mut drawn, mut height) = (Vec::new(), Vec::new(), 0);
    for (place, panel) in panels.iter().enumerate() {
        let shown: Vec<usize> = beats.iter().map(|it| it[place]).collect();
        let (picture, own) = draw(&panel.picture, &shown, &mut patterns);
        let left = match is_row {
            true => MARGIN + place as i32 * width / 2,
            false => (width - panel.picture.width) / 2,
        };
        drawn.push(html! {
            g transform={ "translate(" (left) " " (top + MARGIN) ")" } {
                (heading(panel).0)
                g transform={ "translate(0 " (headings) ")" } { (picture) }
            }
        });
        height = height.max(top + headings + own + 3 * MARGIN);
        top = if is_row { top } else { height };
    }
    let rules: String = patterns.iter().enumerate().map(|it| rule(it.0, it.1)).collect();
    let style = format!(
        "{COLOURS}{STYLE}@media (prefers-reduced-motion: no-preference) {{\n\
         .machines .arrow circle, .machines .gauge .rest {{ animation-iteration-count: infinite; }}\n{rules}}}"
    );
    // A wide page shows the picture half as large again.
    let svg = html! {
        svg xmlns="http://www.w3.org/2000/svg" class="machines" role="img" width=(width * 3 / 2) height=(height * 3 / 2)
            viewBox={ "0 0 " (width) " " (height) } {
            title { (headline) }
            style { (style) }
            rect width=(width) height=(height) rx="8" fill="var(--ground)" {}
            g transform={ "translate(" (MARGIN) " 0)" } { (title) }
            @if is_row { path class="divider" d={ "M" (width / 2) " " (top + MARGIN) "V" (height - MARGIN) } {} }
            @for panel in drawn { (panel) }
        }
    };
    // XML has no way to write the other control characters.
    svg.into_string().replace(|it: char| it.is_control() && it != '\n', " ") + "\n"
}

/// Returns the step of each panel for each beat. All panels follow one clock: a panel waits until the time of its next step.
fn beats(panels: &[Panel]) -> Vec<Vec<usize>> {
    let steps = || panels.iter().map(|it| &it.picture.steps);
    let mut beats = vec![steps().map(|it| it.len().saturating_sub(1)).collect(); OPENING];
    let mut done = vec![0; panels.len()];
    while let Some(now) =
        steps().zip(&done).filter_map(|(all, done)| all.get(*done)).map(|it| it.at).min()
    {
        for (all, done) in steps().zip(&mut done) {
            *done += usize::from(all.get(*done).is_some_and(|it| it.at == now));
        }
        beats.push(done.iter().map(|it: &usize| it.saturating_sub(1)).collect());
    }
    beats
}

/// Returns the lines above a picture, and their height.
fn heading(panel: &Panel) -> (Markup, i32) {
    let (mut lines, mut top) = (Vec::new(), 0);
    for (text, tone) in &panel.heading {
        let (line, bottom) = paragraph("heading", text, *tone, (panel.picture.width, top));
        lines.push(line);
        top = bottom;
    }
    (html! { @for line in lines { (line) } }, top + MARGIN)
}

/// Returns a text in centred lines, and the place where they end.
fn paragraph(class: &str, text: &str, tone: Tone, (width, top): (i32, i32)) -> (Markup, i32) {
    let letters = (width * 10 / TEN_LETTERS) as usize;
    let options =
        textwrap::Options::new(letters).word_splitter(textwrap::WordSplitter::NoHyphenation);
    let lines = textwrap::wrap(text, options);
    let markup = html! {
        @for (row, line) in (1..).zip(&lines) {
            text.(class).bad[tone == Tone::Bad].good[tone == Tone::Good] x=(width / 2) y=(top + row * LINE) { (line) }
        }
    };
    (markup, top + lines.len() as i32 * LINE)
}

/// Returns a picture with its sentences, and its height. `shown` has its step for each beat. Without motion, it shows the first beat.
fn draw(picture: &Picture, shown: &[usize], patterns: &mut Vec<Vec<bool>>) -> (Markup, i32) {
    let (mut parts, mut height) = (picture.parts.clone(), picture.height);
    for (place, step) in picture.steps.iter().enumerate() {
        let text = format!("{}. {}", place + 1, step.text);
        let (sentence, bottom) =
            paragraph("sentence", &text, step.tone, (picture.width, picture.height + 2));
        height = height.max(bottom);
        parts.push((vec![place], sentence.into_string()));
    }
    let mut markup = String::new();
    for (steps, part) in parts {
        let pattern = Vec::from_iter(shown.iter().map(|step| steps.contains(step)));
        let known = patterns.iter().position(|it| *it == pattern);
        let (number, opacity) = (known.unwrap_or(patterns.len()), u8::from(pattern[0]));
        patterns.extend(known.is_none().then_some(pattern));
        markup +=
            &html! { g class={ "at" (number) } opacity=(opacity) { (PreEscaped(part)) } "\n" }
                .into_string();
    }
    (PreEscaped(markup), height)
}

/// Returns the animation that shows a part at the beats of a pattern.
fn rule(number: usize, pattern: &[bool]) -> String {
    let (beats, is_on) = (pattern.len(), |beat: usize| u8::from(pattern[beat]));
    let changes = (0..beats).filter(|beat| *beat == 0 || is_on(*beat) != is_on(beat - 1));
    let frame = |beat: usize| {
        let at = beat * 10_000 / beats;
        format!("{}.{:02}%{{opacity:{}}}", at / 100, at % 100, is_on(beat))
    };
    let (frames, seconds) = (changes.map(frame).collect::<String>(), beats * SECONDS_FOR_A_BEAT);
    format!(
        ".at{number}{{animation:at{number} {seconds}s step-end infinite}}@keyframes at{number}{{{frames}}}\n"
    )
}
