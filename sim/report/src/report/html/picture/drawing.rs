//! Draws all steps as the parts of one SVG. A part that several steps show stands there once.

use maud::{Markup, html};

use super::boxes::{Content, Frame};
use super::layout::{BOX_HEIGHT, Layout, Place, Point, WIDTH, Way};
use super::steps::{Arrow, Fate, Step};
use crate::writing::words;

/// The width of ten letters in a wide font. A text that may not fit gets a fixed length.
const TEN_LETTERS: i32 = 58;
const MOST_LETTERS: usize = 34;

/// The style sheet has so many colours for clients.
const COLOURS: usize = 6;

/// Returns the parts from the bottom layer up. Each has a bit for every step that shows it.
pub fn parts(layout: &Layout, steps: &[Step], frames: &[Frame]) -> Vec<(u16, String)> {
    let mut layers: [Vec<(u16, String)>; 3] = Default::default();
    for (number, (step, frame)) in steps.iter().zip(frames).enumerate() {
        let mut add = |layer: usize, part: Markup| {
            let (layer, part) = (&mut layers[layer], part.into_string());
            match layer.iter_mut().find(|it| it.1 == part) {
                Some(known) => known.0 |= 1 << number,
                None => layer.push((1 << number, part)),
            }
        };
        if let Some(text) = &layout.left_out {
            add(0, html! { text class="role" x=(WIDTH / 2) y=(layout.height - 4) { (text) } });
        }
        for way in frame.cuts.iter().filter_map(|it| layout.way(it[0], it[1])) {
            add(
                0,
                html! { g class="broken" { path d=(way.path()) {} (cross(way.until(50).end())) } },
            );
        }
        for (spot, content) in &frame.boxes {
            let Some(place) = layout.place(*spot) else { continue };
            add(1, machine(place, content, step.about.contains(spot)));
        }
        let ways = step.arrows.iter().filter_map(|it| Some((it, layout.way(it.from, it.to)?)));
        let ways: Vec<(&Arrow, Way)> = ways.collect();
        for alike in ways.chunk_by(|one, next| one.0.label == next.0.label) {
            add(2, arrows(alike));
        }
    }
    layers.concat()
}

fn machine(place: Place, content: &Content, is_subject: bool) -> Markup {
    let Place { left, top, width } = place;
    let Content { name, role, state: [first, second], .. } = content;
    let line = |class: &str, y: i32, text: &str| fitted(class, (width / 2, y), width - 10, text);
    let colour = content.owner.map(|it| format!("held c{}", it % COLOURS));
    html! {
        g.machine.subject[is_subject].stopped[content.is_stopped].wrong[content.is_wrong]
            transform={ "translate(" (left) " " (top) ")" } {
            rect width=(width) height=(BOX_HEIGHT) rx="6" {}
            (line("title", 17, name))
            (line("role", 30, role))
            g class=[colour.as_ref()] {
                @if colour.is_some() { rect x="3" y="35" width=(width - 6) height="30" rx="4" {} }
                (line("state", if second.is_empty() { 54 } else { 47 }, first))
                (line("state", 61, second))
            }
            @if let Some(trouble) = &content.trouble {
                @let room = (length(trouble) + 10).min(width);
                g class="trouble" {
                    rect y="-11" width=(room) height="16" rx="4" {}
                    (fitted("state", (room / 2, 1), room - 4, trouble))
                }
            }
        }
    }
}

/// Draws messages with the same label, which stands at the middle one.
fn arrows(all: &[(&Arrow, Way)]) -> Markup {
    let (Arrow { label, fate, .. }, middle) = all[all.len() / 2];
    let (class, reach) = match fate {
        Fate::Arrives => ("arrow", 100),
        Fate::OnItsWay => ("arrow unfinished", 72),
        Fate::Lost => ("arrow unfinished failed", 72),
        Fate::Refused => ("arrow repelled", 88),
    };
    let (x, y) = middle.until(45).end();
    let (half, [begin, _, end]) = (length(label) / 2 + 4, middle.0);
    // The label stands beside a steep way, and above a flat one.
    let (x, y) = match (end.0 - begin.0).abs() < 150 && begin.1 != end.1 {
        true => (
            x + (half + 8 + (end.0 - begin.0).abs() / 6) * if x < WIDTH / 2 { -1 } else { 1 },
            y + 4,
        ),
        false => (x, y - 4),
    };
    html! {
        g class=(class) {
            @for way in all.iter().map(|it| it.1.until(reach)) {
                path d=(way.path()) {}
                @match fate {
                    Fate::Lost | Fate::Refused => (cross(way.end())),
                    Fate::Arrives | Fate::OnItsWay => path class="tip" d=(way.head()) {},
                }
                circle r="5" style={ "offset-path:path('" (way.path()) "')" } {}
            }
            (fitted("state", (x.min(WIDTH - half).max(half), y), WIDTH, label))
        }
    }
}

fn cross((x, y): Point) -> Markup {
    html! { path class="cross" d={ "M" (x - 5) " " (y - 5) "l10 10m0-10l-10 10" } {} }
}

fn length(text: &str) -> i32 {
    text.chars().count().min(MOST_LETTERS) as i32 * TEN_LETTERS / 10
}

fn fitted(class: &str, (x, y): Point, room: i32, text: &str) -> Markup {
    let squeezed = (length(text) > room).then_some(room);
    html! {
        @if !text.is_empty() {
            text class=(class) x=(x) y=(y) textLength=[squeezed] lengthAdjust=[squeezed.map(|_| "spacingAndGlyphs")] {
                (words::cut(text, MOST_LETTERS))
            }
        }
    }
}
