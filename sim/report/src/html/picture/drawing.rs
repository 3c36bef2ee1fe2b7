//! Draws all steps as the parts of one SVG. A part that several steps show stands there once.

use fencepost_timeline::words;
use maud::{Markup, html};

use super::boxes::{Content, Frame, Kind};
use super::labels::{self, Area, Canvas};
use super::layout::{Layout, Place, Point, WIDTH, Way};
use super::steps::{Arrow, Fate, Spot, Step};

const MOST_LETTERS: usize = 34;

/// The style sheet has so many colours for clients.
const COLOURS: usize = 6;

/// A badge rises by this much above its box.
const BADGE: i32 = 12;

/// Signs beside the name of a box. They need no colour.
const CROWN: &str = "M6 19l-1-11l5 4l3-6l3 6l5-4l-1 11z";
const PADLOCK: &str = "M6 21v-9h2v-2a5 5 0 0 1 10 0v2h2v9zM10 12h6v-2a3 3 0 0 0-6 0z";
const DISKS: &str = "M7 7a7 2.5 0 0 1 14 0v3q-7 4-14 0zm0 5q7 4 14 0v5q-7 4-14 0z";
const SIGN_WIDTH: i32 = 22;

/// A buyer without a box. The path ends where the next one begins.
const PERSON: &str = "m1 0a6 7 0 0 1 12 0zm6-8a3.5 3.5 0 1 1 .1 0zm7 8";
const PERSON_WIDTH: i32 = 14;

/// Returns the parts from the bottom layer up. Each has the numbers of the steps that show it.
pub fn parts(layout: &Layout, steps: &[Step], frames: &[Frame]) -> Vec<(Vec<usize>, String)> {
    let mut layers: [Vec<(Vec<usize>, String)>; 3] = Default::default();
    for (number, (step, frame)) in steps.iter().zip(frames).enumerate() {
        let mut add = |layer: usize, part: Markup| {
            let (layer, part) = (&mut layers[layer], part.into_string());
            match layer.iter_mut().find(|it| it.1 == part) {
                Some(known) => known.0.push(number),
                None => layer.push((vec![number], part)),
            }
        };
        let mut canvas =
            Canvas { size: (layout.width, layout.height), taken: Vec::new(), ways: Vec::new() };
        if let Some(text) = &layout.left_out {
            add(0, fitted("role", (layout.width / 2, layout.height - 4), layout.width, text));
        }
        if layout.crowd > 0 {
            add(0, crowd(layout));
        }
        if let Some(bracket) = two_holders(layout, frame) {
            add(0, bracket);
        }
        for way in frame.cuts.iter().filter_map(|it| layout.way(it[0], it[1])) {
            let middle = way.until(50).end();
            add(0, html! { g class="broken" { path d=(way.path()) {} (cross(middle)) } });
            canvas.taken.push(Area::around(middle, 6));
            canvas.ways.push(way);
        }
        for (spot, content) in &frame.boxes {
            let Some(place) = layout.place(*spot) else { continue };
            add(1, machine(place, content, look(step, *spot)));
            let Place { left, top, width, height } = place;
            let has_badge = content.trouble.is_some() || content.side.is_some();
            canvas.taken.push(Area([
                left,
                top - if has_badge { BADGE } else { 1 },
                left + width,
                top + height + 1,
            ]));
        }
        let ways = step
            .arrows
            .iter()
            .filter_map(|it| Some((it, travelled(layout.way(it.from, it.to)?, it.fate))));
        let ways: Vec<(&Arrow, Way)> = ways.collect();
        canvas.ways.extend(ways.iter().map(|it| it.1));
        canvas.taken.extend(ways.iter().map(|it| Area::around(it.1.end(), 6)));
        for alike in
            ways.chunk_by(|one, next| (&one.0.label, one.0.fate) == (&next.0.label, next.0.fate))
        {
            add(2, arrows(alike, &mut canvas));
        }
    }
    layers.concat()
}

fn crowd(layout: &Layout) -> Markup {
    let shown = layout.crowd.min((layout.width / PERSON_WIDTH) as usize);
    let left = (layout.width - shown as i32 * PERSON_WIDTH) / 2;
    html! { path class="sign" d={ "M" (left) " " (layout.height - 19) (PERSON.repeat(shown)) } {} }
}

/// Joins the boxes of two clients that both believe that they hold the lock.
fn two_holders(layout: &Layout, frame: &Frame) -> Option<Markup> {
    let y = layout.bracket?;
    let holders = frame.boxes.iter().filter(|it| it.1.is_holder && it.1.is_wrong);
    let mut places = holders.filter_map(|it| layout.place(it.0));
    let (one, other) = (places.next()?, places.next()?);
    let edge = if y < one.top { one.top } else { one.top + one.height };
    let [left, right] = [one, other].map(|it| it.left + it.width / 2);
    let middle = i32::midpoint(left, right);
    Some(html! {
        g class="both" {
            path d={ "M" (left) " " (edge) "V" (y) "H" (right) "V" (edge) } {}
            rect x=(middle - 75) y=(y - 10) width="150" height="20" rx="10" {}
            (fitted("bold", (middle, y + 4), 150, "two holders at once"))
        }
    })
}

/// Returns the class of a box that the step is about.
fn look(step: &Step, spot: Spot) -> Option<&'static str> {
    let refuses = step.arrows.iter().any(|it| it.to == spot && it.fate == Fate::Refused);
    step.about.contains(&spot).then_some(if refuses { "subject refuses" } else { "subject" })
}

fn machine(place: Place, content: &Content, look: Option<&str>) -> Markup {
    let Place { left, top, width, height } = place;
    let Content { name, role, state: [first, second], .. } = content;
    let line = |class: &str, y: i32, text: &str| fitted(class, (width / 2, y), width - 9, text);
    let colour = |owner: Option<usize>| owner.map(|it| format!("held c{}", it % COLOURS));
    let is_one_line = second.is_empty() && !content.is_queue;
    let lower = if content.has_token { 3 } else { 0 };
    let (kind, sign) = match content.kind {
        Kind::Server => ("server".to_owned(), None),
        Kind::Leading => ("leading".to_owned(), Some(CROWN)),
        Kind::Client(place) => {
            (format!("client c{}", place % COLOURS), content.is_holder.then_some(PADLOCK))
        }
        Kind::Store => ("store".to_owned(), Some(DISKS)),
    };
    let sign = sign.filter(|_| labels::width(name, true) + 2 * SIGN_WIDTH <= width);
    html! {
        g.machine.(look.unwrap_or_default()).stopped[content.is_stopped].wrong[content.is_wrong].(kind)
            transform={ "translate(" (left) " " (top) ")" } {
            rect width=(width) height=(height) rx="6" {}
            @if content.kind == Kind::Leading { path class="band" d={ "M0 34V6q0-6 6-6H" (width - 6) "q6 0 6 6V34z" } {} }
            @if let Some(sign) = sign { path class="sign" d=(sign) {} }
            (line("title", 17, name))
            @if content.has_token {
                g class="token" { rect x="3" y="21" width=(width - 6) height="16" rx="4" {} (line("bold", 33, role)) }
            } @else {
                (line("role", 31, role))
            }
            g class=[colour(content.owner)] {
                @if content.owner.is_some() {
                    rect x="3" y="35" width=(width - 6) height=(if content.is_queue { 16 } else { 30 }) rx="4" {}
                }
                (line("state", if is_one_line { 54 } else { 47 } + lower, first))
                @if !content.is_queue { (line("state", 61 + lower, second)) }
            }
            @if content.is_queue { (line("state", 63, second)) }
            @if let Some(gauge) = content.gauge {
                g.gauge.(colour(content.gauge_owner).unwrap_or_default()) transform="translate(4 67)"
                    style={ "--from:" (gauge.from) ";--left:" (gauge.left) } {
                    @for class in ["track", "rest"] { rect class=(class) width=(width - 8) height="5" {} }
                }
            }
            @if let Some((own, all)) = content.votes {
                @let has = if own * 2 > all { "a" } else { "no" };
                (line("bold", 79, &format!("{own} of {all}: {has} majority")))
            }
            (badges(place, content))
        }
    }
}

/// Draws the trouble of a machine at its left corner, and its side of a cut at the right one.
fn badges(Place { left, width, .. }: Place, content: &Content) -> Markup {
    let needed = |text: &str| labels::width(text, true) + 8;
    let trouble = content.trouble.as_deref().map_or(0, needed);
    let side = content.side.map(|letter| {
        let whole = format!("side {letter}");
        if trouble + needed(&whole) < width { whole } else { letter.to_string() }
    });
    let right = side.as_deref().map_or(0, needed);
    // The ways to the first box of a row come from the right, so its side takes a free left corner.
    let corner = if left < width / 2 && trouble == 0 { 0 } else { width - right };
    let badge = |class: &str, left: i32, room: i32, text: &str| {
        html! {
            g class=(class) {
                rect x=(left) y=(-BADGE) width=(room) height="16" rx="4" {}
                (fitted("bold", (left + room / 2, 0), room - 6, text))
            }
        }
    };
    html! {
        @if let Some(text) = &content.trouble { (badge("trouble", 0, trouble.min(width - right), text)) }
        @if let Some(text) = &side {
            (badge(if content.side == Some('A') { "side" } else { "side other" }, corner, right, text))
        }
    }
}

/// Returns the part of its way that a message gets.
fn travelled(way: Way, fate: Fate) -> Way {
    // A long way must not seem to end at a box that it passes.
    let is_long = (way.end().0 - way.0[0].0).abs() > WIDTH * 3 / 4;
    way.until(match fate {
        Fate::Arrives => 100,
        Fate::OnItsWay | Fate::Lost if !is_long => 72,
        Fate::OnItsWay | Fate::Lost | Fate::Refused => 86,
    })
}

/// Draws messages with one label for all.
fn arrows(all: &[(&Arrow, Way)], canvas: &mut Canvas) -> Markup {
    let Arrow { label, fate, .. } = all[0].0;
    let class = match fate {
        Fate::Arrives => "arrow",
        Fate::OnItsWay => "arrow unfinished",
        Fate::Lost => "arrow unfinished failed",
        Fate::Refused => "arrow repelled",
    };
    let ways: Vec<Way> = all.iter().map(|it| it.1).collect();
    let place = canvas.place(&words::cut(label, MOST_LETTERS), &ways);
    html! {
        g class=(class) {
            @for way in ways {
                path d=(way.path()) {}
                @match fate {
                    Fate::Lost | Fate::Refused => (cross(way.end())),
                    Fate::Arrives | Fate::OnItsWay => path class="tip" d=(way.head()) {},
                }
                circle r="5" style={ "offset-path:path('" (way.path()) "')" } {}
            }
            (fitted("bold", place, canvas.size.0, label))
        }
    }
}

fn cross((x, y): Point) -> Markup {
    html! { path class="cross" d={ "M" (x - 5) " " (y - 5) "l10 10m0-10l-10 10" } {} }
}

/// A text that may not fit into its room gets that length.
fn fitted(class: &str, (x, y): Point, room: i32, text: &str) -> Markup {
    let text = words::cut(text, MOST_LETTERS);
    let squeezed = (labels::width(&text, matches!(class, "bold" | "title")) > room).then_some(room);
    html! {
        @if !text.is_empty() {
            text class=(class) x=(x) y=(y) textLength=[squeezed] lengthAdjust=[squeezed.map(|_| "spacingAndGlyphs")] { (text) }
        }
    }
}
