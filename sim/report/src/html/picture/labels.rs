//! Measures texts, and finds a free place for the label of an arrow.

use super::layout::{Point, Way};

/// The space above and below the baseline of a label.
const ASCENT: i32 = 11;
const DESCENT: i32 = 3;

/// A rectangle: its left, top, right and bottom.
#[derive(Clone, Copy)]
pub struct Area(pub [i32; 4]);

impl Area {
    pub const fn around((x, y): Point, radius: i32) -> Self {
        Self([x - radius, y - radius, x + radius, y + radius])
    }

    fn shared_with(self, Self(other): Self) -> i32 {
        let along = |axis: usize| {
            (self.0[axis + 2].min(other[axis + 2]) - self.0[axis].max(other[axis])).max(0)
        };
        along(0) * along(1)
    }
}

/// Returns the width of a text in Helvetica of 12 pixels, or a little more.
pub fn width(text: &str, is_bold: bool) -> i32 {
    let tenths = |letter| match letter {
        'i' | 'j' | 'l' | '\'' => 28,
        ' ' | ',' | '.' | ':' | 'f' | 't' => 34,
        '-' | 'r' | '(' | ')' => 41,
        'c' | 'k' | 's' | 'v' | 'x' | 'y' | 'z' => 61,
        'm' | 'w' | 'A'..='Z' => 95,
        '…' => 120,
        _ => 68,
    };
    let plain: i32 = text.chars().map(tenths).sum();
    plain * if is_bold { 11 } else { 10 } / 100
}

/// What a step has drawn so far.
pub struct Canvas {
    pub size: Point,
    /// No label may cover these.
    pub taken: Vec<Area>,
    /// A label covers these only if there is no other place.
    pub ways: Vec<Way>,
}

impl Canvas {
    /// Takes the best place beside these ways for a label. Returns the middle of its baseline.
    pub fn place(&mut self, label: &str, own: &[Way]) -> Point {
        let half = width(label, true) / 2 + 3;
        let area = |(x, y): Point| Area([x - half, y - ASCENT, x + half, y + DESCENT]);
        let dots = self.ways.iter().flat_map(|way| (0..=25).map(|it| way.until(4 * it).end()));
        let dots: Vec<Area> = dots.map(|it| Area::around(it, 2)).collect();
        let mut places = Vec::new();
        for percent in [50, 35, 65, 20, 80] {
            for (x, y) in own.iter().map(|way| way.until(percent).end()) {
                let side = if x < self.size.0 / 2 { -1 } else { 1 };
                let shifts = [
                    (side * (half + 6), 4),
                    (-side * (half + 6), 4),
                    (0, -6),
                    (0, 15),
                    (side * (half + 20), 4),
                    (0, 4),
                    (0, -11),
                ];
                let inside = |(right, down): Point| {
                    ((x + right).min(self.size.0 - half).max(half), (y + down).max(ASCENT))
                };
                places.extend(shifts.map(inside));
            }
        }
        let covered = |place: Point, areas: &[Area]| {
            areas.iter().map(|it| it.shared_with(area(place))).sum::<i32>()
        };
        let best =
            places.into_iter().min_by_key(|it| (covered(*it, &self.taken), covered(*it, &dots)));
        let best = best.unwrap_or_default();
        self.taken.push(area(best));
        best
    }
}
