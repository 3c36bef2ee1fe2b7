//! The search of a test. It stays within the limits, seeks no margin, and ends at the first run
//! that loses data.
//!
//! For example, with pauses of up to 10 s it tries 1 s, 4 s and 10 s at each moment. If 4 s loses
//! data, it does not find out whether 2 s would.
//!
//! It has one pair of base runs, and repeats no near miss. So it can miss a race that `check`
//! finds.

use std::time::Duration;

use fencepost_product::{Need, Row};
use fencepost_world::judge::Level;
use rayon::prelude::*;

use super::{Bases, Depth, Limits, Search};
use crate::attempt::{Sum, Tally};
use crate::choice::Conditions;
use crate::place::ends_client;
use crate::strategy::case::Worst;
use crate::strategy::margin::{SIZE_STRIDE, ladder};
use crate::strategy::{Field, calm};
use crate::subject::Subject;
use crate::table::{self, ALL_LIMITS, CUT, LATE_WRITE, NO_FAULT, PAUSE, SERVER_AHEAD, SPLIT_BRAIN};

/// Most locks fail under a fault of up to this many leases. Longer faults cost more, so they come
/// last.
const SHORT_LEASES: u32 = 4;

/// Searches a lock whose clients work for this time, until `has_failed`. The subject keeps the run
/// that has failed. Only a search that `seeks_stuck` waits until the judge can call a lock stuck.
///
/// # Errors
///
/// Why a part of the search has no verdict.
pub fn until_first_loss(
    subject: &dyn Subject,
    work: Duration,
    limits: &Limits,
    seeks_stuck: bool,
    pace: Pace,
    has_failed: &(dyn Fn() -> bool + Sync),
) -> Result<(), String> {
    let usual =
        Conditions { subject, work, opens: subject.facts().opens, settings: &[], faults: &[] };
    let depth = Depth::Pair;
    let mut tally = Tally::default();
    let Some(bases) = Bases::under(&usual, depth, &mut tally) else {
        return Err(tally.failure.unwrap_or_else(|| "no run without faults has ended".to_owned()));
    };
    if subject.facts().is_lock && !bases.pairs.iter().flatten().any(|base| base.seen.grant) {
        return Err("no client got the lock".to_owned());
    }
    let ends_above = (!seeks_stuck).then_some(Level::GetsStuck);
    let field = Field { ends_above, ..bases.field(subject, limits) };
    let search = Search { field, usual, limits, depth, on_loss: &|_| {} };
    let parts = search.parts();
    let run = |(place, part): (usize, &Part)| {
        let why = (!has_failed()).then(|| search.run(part))?.tally.failure?;
        Some((place, format!("`{}` is not judged: {why}", part.name())))
    };
    let left_out = match pace {
        Pace::InTurn => parts.iter().enumerate().filter_map(run).min(),
        // A bridge hands the parts out in their order, so the likely failures still come first.
        Pace::SideBySide => parts.iter().enumerate().par_bridge().filter_map(run).min(),
    };
    left_out.map_or(Ok(()), |(_, why)| Err(why))
}

/// How a search goes through its parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pace {
    /// The first failure does not depend on the threads. But a thread waits at the end of each batch.
    InTurn,
    /// No thread waits. The runs are the same if none of them fails.
    SideBySide,
}

/// No part needs the result of another one.
enum Part {
    Calm,
    Sized(Row, Duration),
    Case(Vec<Row>, Option<Sum>),
    AllLimits(Sum),
}

impl Part {
    fn name(&self) -> &'static str {
        match self {
            Self::Calm => NO_FAULT.name,
            Self::Sized(row, _) => row.name,
            Self::Case(rows, _) => rows[0].name,
            Self::AllLimits(_) => ALL_LIMITS.name,
        }
    }
}

impl Search<'_> {
    fn parts(&self) -> Vec<Part> {
        let (sized, others): (Vec<Row>, Vec<Row>) =
            self.limits.rows(self.facts()).into_iter().partition(table::has_margin);
        let cases = || others.chunk_by(|one, next| one.name == next.name);
        let sized =
            sized.iter().flat_map(|row| self.sizes(row).into_iter().map(move |size| (*row, size)));
        let (short, long): (Vec<_>, Vec<_>) =
            sized.partition(|(_, size)| *size <= SHORT_LEASES * self.facts().usual_lease());
        let mut parts = vec![Part::Calm];
        parts.extend(short.into_iter().map(|(row, size)| Part::Sized(row, size)));
        parts.extend(cases().map(|rows| Part::Case(rows.to_vec(), None)));
        parts.extend(long.into_iter().map(|(row, size)| Part::Sized(row, size)));

        let [pause, cut, clock, late] = [PAUSE, CUT, SERVER_AHEAD, LATE_WRITE]
            .map(|row| self.limits.of(row.name).unwrap_or_default());
        let slow = Sum { pause, cut, late, ..Sum::default() };
        if slow != Sum::default() {
            parts.push(Part::AllLimits(Sum { clock, ..slow }));
            let with_write = cases().filter(|rows| !ends_client(&rows[0]));
            parts.extend(with_write.map(|rows| Part::Case(rows.to_vec(), Some(slow))));
        }
        parts.extend(
            table::has_split_brain(&others, self.facts())
                .then(|| Part::Case(vec![SPLIT_BRAIN], None)),
        );
        parts
    }

    fn run(&self, part: &Part) -> Worst {
        match part {
            Part::Calm => calm::worst(&self.field, &self.usual),
            Part::Sized(row, size) => self.at_each_moment(row, *size),
            Part::Case(rows, slow) => self.case(rows, *slow),
            Part::AllLimits(sum) => self.orders(*sum, sum.clock),
        }
    }

    /// Returns the sizes that a margin would try on its way up to the limit.
    fn sizes(&self, row: &Row) -> Vec<Duration> {
        let facts = self.facts();
        let most = self.limits.of(row.name).unwrap_or_else(|| self.most(row.name));
        let is_tried = |(place, size): &(usize, Duration)| {
            let is_long = *size > SHORT_LEASES * facts.usual_lease() && *size < most;
            let may_skip = is_long && facts.has(Need::Fencing);
            !may_skip || place % SIZE_STRIDE == 0
        };
        // A client may give up in a longer cut, and then survive it.
        let room = facts.lease.and_then(|lease| lease.checked_sub(self.usual.work));
        let room = room.filter(|room| *row == CUT && *room < most);
        ladder(&[*row], most)
            .into_iter()
            .enumerate()
            .filter(is_tried)
            .map(|(_, size)| size)
            .chain(room)
            .collect()
    }

    fn at_each_moment(&self, row: &Row, size: Duration) -> Worst {
        let field = &self.field;
        let mut worst = Worst::default();
        let spots = field.spots(row, field.bases().chain(field.races));
        worst.sweep(field, &spots, &|it| _ = field.attempt_alone(it, row, size));
        worst
    }
}
