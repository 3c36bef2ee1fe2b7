//! Draws a diagram as SVG. Shapes and words say all that the colours do.

use std::ops::Range;

use fencepost_timeline::story::steps::{Fate, Tone};
use maud::{Markup, html};

use super::Diagram;
use super::arrows::Arrow;
use super::bars::{Bar, Kind};
use super::layout::{BAR, LINE, Layout, MARGIN, SPACE, width, wrap};
use crate::html::COLOURS;

pub const STYLE: &str = include_str!("../page/lanes.css");

const SCREEN: (i32, i32) = (1280, 720);
/// A slide enlarges this area, so that the back row can read it.
const SLIDE: (i32, i32) = (840, 390);
const MOST_LABEL_LINES: usize = 6;
/// The sentences of the steps stand in so many columns.
const COLUMNS: usize = 3;
const AXIS: i32 = 40;

const KEY_OF_BARS: [(Kind, &str); 3] = [
    (Kind::Hold, "Filled bar: the client believes that it holds the lock."),
    (Kind::Lease, "Outlined bar: the server has its lock."),
    (Kind::Fault, "Dashed bar: a fault."),
];

impl Diagram {
    /// Returns a file with its own style.
    pub fn svg(&self) -> String {
        let svg = self.whole(&self.headline, &html! { style { (COLOURS) (STYLE) } });
        // XML has no way to write the other control characters.
        let is_illegal =
            |it: char| it.is_control() && it != '\n' || matches!(it, '\u{fffe}' | '\u{ffff}');
        svg.into_string().replace(is_illegal, " ") + "\n"
    }

    /// Returns the same for a page that has `STYLE`.
    pub fn markup(&self) -> Markup {
        self.whole(&self.headline, &html! {})
    }

    /// Returns the same for a page that has the headline already.
    pub fn without_headline(&self) -> Markup {
        self.whole("", &html! {})
    }

    /// Returns only the lanes. The slide has the sentence.
    pub fn for_slide(&self) -> Markup {
        let layout = self.layout(SLIDE.0, 2 * LINE..SLIDE.1 - 2 * LINE, 2, SLIDE.1);
        html! {
            svg class="lanes" role="img" aria-label=(self.headline) viewBox={ "0 0 " (SLIDE.0) " " (layout.bottom() + 2 * LINE) } {
                (self.lanes(&layout)) (self.times(&layout, layout.bottom() + LINE + 2))
            }
        }
    }

    fn whole(&self, headline: &str, style: &Markup) -> Markup {
        let room = SCREEN.0 - 2 * MARGIN;
        // The headline is bold, and has 16 pixels.
        let headline = wrap(headline, room * 2 / 3, 2);
        let top = MARGIN + 20 * headline.len() as i32;
        let (sentences, foot) = self.sentences();
        let layout =
            self.layout(SCREEN.0, top + 3 * LINE..SCREEN.1 - AXIS - foot - MARGIN, 1, LINE);
        let height = layout.bottom() + AXIS + foot + MARGIN;
        // A run with very many lanes is scaled down.
        let shown = (SCREEN.0 * SCREEN.1 / height.max(SCREEN.1), height.min(SCREEN.1));
        html! {
            svg xmlns="http://www.w3.org/2000/svg" class="lanes" role="img" width=(shown.0) height=(shown.1)
                viewBox={ "0 0 " (SCREEN.0) " " (height) } {
                title { (self.headline) }
                (style)
                rect class="ground" width=(SCREEN.0) height=(height) rx="8" {}
                @for (row, line) in (0..).zip(&headline) { text class="headline" x=(MARGIN) y=(MARGIN + 14 + 20 * row) { (line) } }
                @for line in wrap(&self.setting, room, 1) { text class="faint" x=(MARGIN) y=(top + LINE) { (line) } }
                (self.lanes(&layout))
                @for (place, x) in layout.columns.iter().enumerate() { (self.number(place, *x, layout.bottom() + 10)) }
                (self.times(&layout, layout.bottom() + 33))
                g transform={ "translate(0 " (layout.bottom() + AXIS) ")" } { (sentences) }
            }
        }
    }

    /// Gives the labels as many lines as fit into the height, and at least `least_lines`.
    fn layout(&self, width: i32, height: Range<i32>, least_lines: usize, padding: i32) -> Layout {
        let with = |lines| Layout::new(self, width, height.clone(), lines, padding);
        let mut longer = (least_lines + 1..=MOST_LABEL_LINES).rev().map(with);
        longer.find(|it| it.bottom() <= height.end).unwrap_or_else(|| with(least_lines))
    }

    fn lanes(&self, layout: &Layout) -> Markup {
        let (top, bottom) = (layout.tops[0], layout.bottom());
        let arrows = self
            .steps
            .iter()
            .zip(&layout.arrows)
            .flat_map(|(step, xs)| step.arrows.iter().zip(xs).map(move |it| (step.tone, it)));
        html! {
            (self.bands(layout))
            @for x in &layout.columns { path class="guide" d={ "M" (x) " " (top) "V" (bottom) } {} }
            @for (place, lane) in self.lanes.iter().enumerate() {
                @let y = layout.middle(place);
                path class="line" d={ "M" (layout.left) " " (y) "H" (layout.right) } {}
                text class="node" x=(MARGIN) y=(y + 4) { (lane.name) }
                @if !lane.rank.is_empty() { text class="faint" x=(MARGIN) y=(y + 4 + LINE) { (lane.rank) } }
            }
            @for (bar, row) in self.bars.iter().zip(&layout.rows) { (self.bar(layout, bar, *row)) }
            @for (tone, (arrow, x)) in arrows { (draw_arrow(layout, arrow, *x, tone)) }
            @for label in &layout.labels {
                @let x = if label.is_left_of_arrow { label.span.end } else { label.span.start };
                @for (row, line) in (0..).zip(&label.lines) {
                    text.label.(class(self.steps[label.step].tone)).ends[label.is_left_of_arrow] x=(x) y=(label.top + 11 + row * LINE) { (line) }
                }
            }
            path class="time" d={ "M" (layout.left) " " (bottom) "H" (layout.right) "m-7 -4l7 4l-7 4" } {}
        }
    }

    /// Shades the times with two holders, and names the widest.
    fn bands(&self, layout: &Layout) -> Markup {
        const NAME: &str = "two holders";
        let spans = Vec::from_iter(self.overlaps.iter().map(|it| layout.span(self, *it)));
        let top = layout.tops[0] - 4;
        html! {
            @for span in &spans {
                rect class="band" x=(span.start) y=(top) width=(span.end - span.start) height=(layout.bottom() - top) {}
                path class="band-edge" d={ "M" (span.start) " " (top) "H" (span.end) } {}
            }
            @if let Some(widest) = spans.iter().max_by_key(|it| it.end - it.start) {
                text class="band-name" x=(i32::midpoint(widest.start, widest.end).min(layout.right - width(NAME) * 2 / 3)) y=(top - 5) { (NAME) }
            }
        }
    }

    fn bar(&self, layout: &Layout, bar: &Bar, row: i32) -> Markup {
        let (span, free) = (layout.span(self, bar.stretch), layout.free_part(self, bar));
        let top = layout.tops[bar.lane] + row * BAR;
        let class = match bar.kind {
            Kind::Hold => "belief",
            Kind::Lease => "lease",
            Kind::Stock => "stock",
            Kind::Oversold => "stock too-many",
            Kind::Fault => "outage",
        };
        let colour = bar.owner.checked_sub(1).map(|it| format!(" c{}", it % 6)).unwrap_or_default();
        let label = bar.labels.iter().find(|it| width(it) <= free.end - free.start);
        html! {
            g class={ (class) (colour) } {
                title { (bar.labels[0]) }
                rect x=(span.start) y=(top + 1) width=(span.end - span.start) height=(BAR - 2) rx="3" {}
                @if let Some(label) = label { text x=(i32::midpoint(free.start, free.end)) y=(top + 13) { (label) } }
            }
        }
    }

    /// Writes the time of each step that has a new one and room for it.
    fn times(&self, layout: &Layout, y: i32) -> Markup {
        let mut shown: Vec<(i32, String)> = Vec::new();
        for (step, x) in self.steps.iter().zip(&layout.columns) {
            let tenths = step.at.elapsed().as_millis() / 100;
            let text = format!("{}.{} s", tenths / 10, tenths % 10);
            let has_room = |(last, old): &(i32, String)| {
                *old != text && (width(old) + width(&text)) / 2 + 4 < x - last
            };
            if shown.last().is_none_or(has_room) {
                shown.push((*x, text));
            }
        }
        html! {
            text class="faint" x=(MARGIN) y=(y) { "time" }
            @for (x, text) in shown { text class="faint tick" x=(x) y=(y) { (text) } }
        }
    }

    fn number(&self, step: usize, x: i32, y: i32) -> Markup {
        // A violation has corners, so that it differs from a fault in grey too.
        let (tone, side) = (self.steps[step].tone, 2 * SPACE + 4);
        html! {
            g.step.(class(tone)) {
                rect x=(x - side / 2) y=(y - side / 2) width=(side) height=(side) rx=(if tone == Tone::Bad { 0 } else { side / 2 }) {}
                text x=(x) y=(y + 4) { (step + 1) }
            }
        }
    }

    /// Explains the signs that this diagram has.
    pub(super) fn key(&self) -> String {
        let bars = KEY_OF_BARS.iter().filter(|it| self.bars.iter().any(|bar| bar.kind == it.0));
        let has_names =
            self.steps.iter().flat_map(|it| &it.arrows).any(|it| it.label.contains('‹'));
        let names = has_names.then_some("‹1›: a random value or the session of client 1.");
        let signs = bars.map(|it| it.1).chain(names).chain(["Time is not to scale."]);
        Vec::from_iter(signs.map(str::to_owned).chain(self.remarks())).join(" ")
    }

    /// Returns the numbered sentences and the key, with their height.
    fn sentences(&self) -> (Markup, i32) {
        const MOST_LINES: usize = 5;
        let room = (SCREEN.0 - 2 * MARGIN) / COLUMNS as i32;
        let lines =
            Vec::from_iter(self.steps.iter().map(|it| wrap(&it.text, room - 36, MOST_LINES)));
        let height = |lines: &Vec<String>| lines.len() as i32 * LINE + SPACE;
        let even = lines.iter().map(height).sum::<i32>() / COLUMNS as i32;
        let (mut column, mut y, mut above, mut bottom) = (0, 0, 0, 0);
        let mut places = Vec::new();
        for lines in &lines {
            if above + height(lines) / 2 > even * (column + 1)
                && y > 0
                && column + 1 < COLUMNS as i32
            {
                (column, y) = (column + 1, 0);
            }
            places.push((MARGIN + column * room, y + SPACE));
            (y, above) = (y + height(lines), above + height(lines));
            bottom = bottom.max(y + SPACE);
        }
        let key = wrap(&self.key(), SCREEN.0 - 2 * MARGIN, 2);
        let markup = html! {
            @for (step, (lines, (x, y))) in lines.iter().zip(places).enumerate() {
                (self.number(step, x + 9, y + 8))
                @for (row, line) in (0..).zip(lines) { text.(class(self.steps[step].tone)) x=(x + 24) y=(y + 12 + row * LINE) { (line) } }
            }
            @for (row, line) in (1..).zip(&key) { text class="faint" x=(MARGIN) y=(bottom + row * LINE) { (line) } }
        };
        (markup, bottom + key.len() as i32 * LINE)
    }
}

const fn class(tone: Tone) -> &'static str {
    match tone {
        Tone::Plain => "is-plain",
        Tone::Fault => "is-fault",
        Tone::Bad => "is-bad",
        Tone::Good => "is-good",
    }
}

/// A lost message ends in a cross, and a refused one at a bar. A mark has only dots.
fn draw_arrow(layout: &Layout, arrow: &Arrow, x: i32, tone: Tone) -> Markup {
    let (top, bottom) = arrow.reach();
    let sender = arrow.from.first().copied().unwrap_or_default();
    // A message on its way stops short of its receiver.
    let end_at = |lane: usize| {
        let is_short = arrow.fate == Fate::OnItsWay && !arrow.from.contains(&lane);
        layout.middle(lane) + if is_short { (sender.cmp(&lane) as i32) * (BAR / 2 + 2) } else { 0 }
    };
    let tip = |lane: &usize| {
        let back = if *lane < sender { 1 } else { -1 };
        let y = end_at(*lane);
        match arrow.fate {
            Fate::Lost => {
                html! { path class="end" d={ "M" (x - 5) " " (y - 5) "l10 10m0 -10l-10 10" } {} }
            }
            Fate::Refused => html! { path class="end" d={ "M" (x - 7) " " (y) "h14" } {} },
            _ => html! { path class="head" d={ "M" (x) " " (y) "l-4 " (9 * back) "h8z" } {} },
        }
    };
    let end = if top == bottom { layout.tops[top + 1] - SPACE } else { end_at(bottom) };
    html! {
        g.sent.(class(tone)).broken[matches!(arrow.fate, Fate::Lost | Fate::OnItsWay)] {
            path class="shaft" d={ "M" (x) " " (end_at(top)) "V" (end) } {}
            @for lane in &arrow.from { circle cx=(x) cy=(layout.middle(*lane)) r="3" {} }
            @for lane in arrow.to.iter().filter(|it| !arrow.from.contains(it)) { (tip(lane)) }
        }
    }
}
