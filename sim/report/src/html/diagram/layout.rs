//! The places of the lanes, the steps and the labels.
//!
//! Each step has a column, and its arrows run straight up or down. A label stands in a gap between
//! two lanes, beside its arrow, and ends before the next arrow or label there. So none can overlap.

use std::ops::Range;

use fencepost_timeline::describe::LATE;
use fencepost_timeline::story::steps::Tone;
use fencepost_world::SimTime;
use fencepost_world::history::RecordId;

use super::bars::{Bar, Kind, Stretch};
use super::{Diagram, Step};
use crate::html::picture::labels;

pub const MARGIN: i32 = 14;
pub const LINE: i32 = 14;
pub const BAR: i32 = 18;
/// The distance between a line and a text beside it.
pub const SPACE: i32 = 7;
/// A wider word may be broken.
const LONGEST_WORD: i32 = 80;
/// The share of the width that half the time of the steps gets, measured as the shares of labels are.
const WAIT: i32 = 100;

pub struct Layout {
    /// The left and the right end of the lanes.
    pub left: i32,
    pub right: i32,
    /// The place of each step, and of each of its arrows.
    pub columns: Vec<i32>,
    pub arrows: Vec<Vec<i32>>,
    /// The top of each lane, and at last the bottom of them all.
    pub tops: Vec<i32>,
    /// The row of each bar within its lane. Faults lie below the lock.
    pub rows: Vec<i32>,
    pub labels: Vec<Label>,
}

pub struct Label {
    pub step: usize,
    /// The lane above it.
    pub gap: usize,
    pub span: Range<i32>,
    pub is_left_of_arrow: bool,
    pub lines: Vec<String>,
    pub top: i32,
}

/// Returns the width of a text of 12 pixels, or a little more.
pub fn width(text: &str) -> i32 {
    let wide = text.chars().filter(|it| !it.is_ascii() && !"‹›…".contains(*it)).count();
    labels::width(text, false) + 6 * wide as i32 + 2
}

/// Breaks a text into at most so many lines of this width. The last one can end with an ellipsis.
pub fn wrap(text: &str, room: i32, most_lines: usize) -> Vec<String> {
    let (mut lines, mut rest) = (Vec::new(), text.trim());
    while !rest.is_empty() && lines.len() < most_lines {
        let is_last = lines.len() + 1 == most_lines;
        if width(rest) <= room {
            lines.push(rest.to_owned());
            break;
        }
        let room = if is_last { room - width("…") } else { room };
        // Half of a name such as `‹1b›` would mislead.
        let is_in_name = |at: &usize| rest[..*at].rfind('‹') > rest[..*at].rfind('›');
        let ends = rest.char_indices().map(|it| it.0).skip(1).filter(|it| !is_in_name(it));
        let Some(most) = ends.take_while(|it| width(&rest[..*it]) <= room).last() else { break };
        let after = |signs: &[char]| rest[..most].rfind(signs).map(|it| it + 1);
        let end = match rest[most..].starts_with(' ') {
            true => Some(most),
            false => after(&[' ']).or_else(|| after(&['/', ':', '.', '(', '-'])),
        };
        // The two halves of a word would read as two words.
        let splits_word =
            end.is_none() && rest[most..].starts_with(|it: char| it.is_ascii_alphabetic());
        if splits_word && !is_last {
            lines.extend(wrap(rest, room, 1));
            break;
        }
        let end = end.unwrap_or(most);
        lines.push(rest[..end].trim_end().to_owned() + if is_last { "…" } else { "" });
        rest = rest[end..].trim_start();
    }
    lines
}

impl Layout {
    /// Gives each label at most so many lines. Spare height moves the lanes apart by at most `padding`.
    pub fn new(
        diagram: &Diagram,
        whole_width: i32,
        height: Range<i32>,
        most_lines: usize,
        padding: i32,
    ) -> Self {
        let names = diagram.lanes.iter().map(|it| (width(&it.name) * 11 / 10).max(width(&it.rank)));
        let left = MARGIN + names.max().unwrap_or_default().max(width("time")) + SPACE;
        let right = whole_width - MARGIN;
        let (columns, arrows) = columns(&diagram.steps, left + 4 * SPACE..right);
        let (tops, rows, labels) = Default::default();
        let mut it = Self { left, right, columns, arrows, tops, rows, labels };
        it.place_labels(diagram, most_lines);
        it.place_lanes(diagram, height.start, 0);
        let spare = (height.end - it.bottom()) / (diagram.lanes.len().max(2) - 1) as i32;
        it.place_lanes(diagram, height.start, spare.clamp(0, padding));
        it
    }

    fn place_labels(&mut self, diagram: &Diagram, most_lines: usize) {
        let all = (0..).zip(&diagram.steps).zip(&self.arrows).flat_map(|((place, step), xs)| {
            step.arrows.iter().zip(xs).map(move |(arrow, x)| (place, arrow, *x))
        });
        let all = Vec::from_iter(all);
        // A mark within one lane has its label below that lane.
        let gaps = |(top, bottom): (usize, usize)| top..bottom.max(top + 1);
        for &(step, arrow, x) in &all {
            let mut choices = Vec::new();
            for gap in gaps(arrow.reach()) {
                let lines =
                    all.iter().filter(|it| gaps(it.1.reach()).contains(&gap)).map(|it| it.2);
                let labels = self.labels.iter().filter(|it| it.gap == gap).map(|it| it.span.end);
                let next =
                    lines.clone().filter(|it| *it > x).min().map_or(self.right, |it| it - SPACE);
                let last = lines
                    .chain(labels)
                    .filter(|it| *it < x)
                    .max()
                    .map_or(self.left, |it| it + 2 * SPACE);
                choices.extend([(gap, x + SPACE..next, false), (gap, last..x - SPACE, true)]);
            }
            let sender = arrow.from.first().copied().unwrap_or_default();
            let label = |(gap, room, is_left_of_arrow): (usize, Range<i32>, bool)| {
                let lines = wrap(&arrow.label, room.end - room.start, most_lines);
                let used = lines.iter().map(|it| width(it)).max().unwrap_or_default();
                let span = if is_left_of_arrow {
                    room.end - used..room.end
                } else {
                    room.start..room.start + used
                };
                Label { step, gap, span, is_left_of_arrow, lines, top: 0 }
            };
            let badness = |it: &Label| {
                let signs =
                    it.lines.iter().flat_map(|it| it.chars()).filter(|it| !" …".contains(*it));
                let distance = (2 * it.gap + 1).abs_diff(2 * sender);
                let words = it.lines.iter().flat_map(|it| it.split(' ')).count();
                (
                    std::cmp::Reverse(signs.count()),
                    words,
                    it.lines.len(),
                    it.is_left_of_arrow,
                    distance,
                )
            };
            self.labels.extend(choices.into_iter().map(label).min_by_key(badness));
        }
    }

    fn place_lanes(&mut self, diagram: &Diagram, mut top: i32, padding: i32) {
        (self.tops, self.rows) = (Vec::new(), vec![0; diagram.bars.len()]);
        for lane in 0..diagram.lanes.len() {
            self.tops.push(top);
            let mut taken: Vec<(i32, Range<i32>)> = Vec::new();
            for (place, bar) in diagram.bars.iter().enumerate().filter(|it| it.1.lane == lane) {
                let span = self.span(diagram, bar.stretch);
                let meets = |row| {
                    taken
                        .iter()
                        .any(|it| it.0 == row && it.1.start < span.end && span.start < it.1.end)
                };
                // The stock of a Redis server has one row, below its lock.
                let is_lease = |it: &Bar| it.lane == lane && it.kind == Kind::Lease;
                let row = match bar.kind {
                    Kind::Fault => (0..).find(|it| !meets(*it)).unwrap_or_default(),
                    Kind::Stock | Kind::Oversold => i32::from(diagram.bars.iter().any(is_lease)),
                    Kind::Hold | Kind::Lease => 0,
                };
                self.rows[place] = row;
                taken.push((row, span));
            }
            top += BAR * (1 + taken.iter().map(|it| it.0).max().unwrap_or_default());
            let padding = if lane + 1 == diagram.lanes.len() { 0 } else { padding };
            let mut lines = i32::from(!diagram.lanes[lane].rank.is_empty());
            for label in self.labels.iter_mut().filter(|it| it.gap == lane) {
                label.top = top + 3 + padding / 2;
                lines = lines.max(label.lines.len() as i32);
            }
            top += lines * LINE + SPACE + padding;
        }
        self.tops.push(top);
    }

    pub fn bottom(&self) -> i32 {
        self.tops.last().copied().unwrap_or_default()
    }

    pub fn middle(&self, lane: usize) -> i32 {
        self.tops[lane] + BAR / 2
    }

    pub fn span(&self, diagram: &Diagram, Stretch { from, to }: Stretch) -> Range<i32> {
        let start = self.x(&diagram.steps, from);
        start..to.map_or(self.right, |it| self.x(&diagram.steps, it)).max(start + 3)
    }

    /// Returns the widest part of a bar that no arrow crosses.
    pub fn free_part(&self, diagram: &Diagram, bar: &Bar) -> Range<i32> {
        let span = self.span(diagram, bar.stretch);
        let arrows =
            diagram.steps.iter().flat_map(|it| &it.arrows).zip(self.arrows.iter().flatten());
        let crossing = arrows.filter(|(it, x)| {
            (it.reach().0..=it.reach().1).contains(&bar.lane) && span.contains(x)
        });
        let ends = Vec::from_iter(
            [span.start].into_iter().chain(crossing.map(|it| *it.1)).chain([span.end]),
        );
        let parts = ends.windows(2).map(|it| it[0] + SPACE..it[1] - SPACE);
        parts.rev().max_by_key(|it| it.end - it.start).unwrap_or(span)
    }

    /// An event between two steps divides their distance as it divides their time.
    fn x(&self, steps: &[Step], (record, at): (RecordId, SimTime)) -> i32 {
        let next = steps.partition_point(|it| it.record < record);
        let column = |place: usize| (self.columns[place], steps[place].at);
        match (next.checked_sub(1).map(column), (next < steps.len()).then(|| column(next))) {
            (_, Some((x, _))) if steps[next].record == record => x,
            (None, Some((x, time))) if time.saturating_since(at) < LATE => x - SPACE,
            (None, _) => self.left,
            (Some((x, time)), None) if at.saturating_since(time) < LATE => x + 2 * SPACE,
            (_, None) => self.right,
            (Some((before, earlier)), Some((after, later))) => {
                let [part, whole] = [at, later].map(|it| it.saturating_since(earlier).as_micros());
                let room = (after - before - 2 * SPACE).max(0);
                let share = (room as u128 * part.min(whole)).checked_div(whole);
                before + SPACE + share.map_or(room / 2, |it| it as i32)
            }
        }
    }
}

/// Shares the width among the steps. Each label first gets the room for its first word, which is its command. The rest goes to
/// long labels, and to the time until the next step.
fn columns(steps: &[Step], room: Range<i32>) -> (Vec<i32>, Vec<Vec<i32>>) {
    let time = |from: &Step, to: &Step| to.at.saturating_since(from.at).as_millis();
    let whole = steps.first().zip(steps.last()).map_or(0, |(first, last)| time(first, last)).max(1);
    let of_label = |label: &str| {
        let word = label.split(' ').next().map_or(0, width).max(width("2 sold"));
        [2 * SPACE + word.min(LONGEST_WORD), width(label).min(3 * LONGEST_WORD) / 2]
    };
    // Each arrow has the width that it needs, and its share of the rest.
    let wishes = |(place, step): (usize, &Step)| {
        let mut all = Vec::from_iter(step.arrows.iter().map(|it| of_label(&it.label)));
        let of_bar = if step.tone == Tone::Fault { width("paused") } else { SPACE };
        let [need, share] = all.pop().unwrap_or([2 * SPACE + of_bar, 3 * SPACE]);
        let wait = steps.get(place + 1).map_or(whole / 3, |next| time(step, next).min(whole));
        all.push([need, share + (2 * WAIT as u128 * wait / whole) as i32]);
        all
    };
    let wishes = Vec::from_iter(steps.iter().enumerate().map(wishes));
    let [needs, shares] =
        [0, 1].map(|part| wishes.iter().flatten().map(|it| it[part]).sum::<i32>().max(1));
    let for_needs = needs.min(room.end - room.start);
    let for_shares = room.end - room.start - for_needs;
    let mut before = [0, 0];
    let mut place = |wish: &[i32; 2]| {
        let x = room.start + for_needs * before[0] / needs + for_shares * before[1] / shares;
        before = [before[0] + wish[0], before[1] + wish[1]];
        x
    };
    let arrows = Vec::from_iter(wishes.iter().map(|it| Vec::from_iter(it.iter().map(&mut place))));
    let own = |(xs, step): (&Vec<i32>, &Step)| xs[..step.arrows.len()].to_vec();
    (arrows.iter().map(|it| it[0]).collect(), arrows.iter().zip(steps).map(own).collect())
}
