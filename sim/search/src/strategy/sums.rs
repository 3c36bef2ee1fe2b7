//! Puts the faults together that the user's limits allow. They use up the same lease.
//!
//! For example, a cut delays the grant by 10 s, the holder pauses for 10 s before its write, and
//! that write is late by 10 s. Together they use up a lease of 30 s.
//!
//! Only some orders are tried: the pause first, the network first, and a case before or after one
//! delay.

use std::time::Duration;

use fencepost_product::{Act, Row, Target};

use super::case::{Variant, Worst, size_at, variants};
use super::{FIRST_ROUND, Field, LATER_ROUND, REQUIRED_PAIRS, budget, label, whole_millis};
use crate::attempt::{Attempt, Sum};
use crate::base::{Base, mixed, part};
use crate::choice::{Conditions, DRAWN_SEEDS};
use crate::moments::INSTANT;
use crate::place::Placed;
use crate::spot::Spot;
use crate::subject::Experiment;
use crate::table::{ALL_LIMITS, CUT, PAUSE, SERVER_AHEAD};

const SLOW_MESSAGE: Row = Row { act: Act::SlowMessage, ..CUT };

/// The first base run meets a slow message of this many sizes, each an eighth below the last.
/// They reach down to about a third of the longest cut.
const SLOW_SIZES: u32 = 8;

/// Adds the runs in which the faults come in one order or another.
pub fn add_orders(worst: &mut Worst, field: &Field<'_>, sum: Sum) {
    let before = worst.tally.events;
    for (round, pair) in field.pairs.iter().enumerate() {
        let is_over_budget = worst.tally.events - before > budget::ORDERS_OF_SUM;
        if round >= REQUIRED_PAIRS && is_over_budget {
            break;
        }
        worst.tally.pairs = worst.tally.pairs.max(round + 1);
        let extra = if round == FIRST_ROUND { field.extra } else { &[] };
        let bases: Vec<&Base> = pair.iter().chain(extra).chain(field.hinted(&ALL_LIMITS)).collect();
        worst.sweep(field, &field.spots(&PAUSE, bases.iter().copied()), &|attempt| {
            _ = pause_first(attempt, field, sum)
        });
        for row in [&CUT, &SLOW_MESSAGE].into_iter().filter(|_| !sum.cut.is_zero()) {
            let spots = field.spots(row, bases.iter().copied());
            worst.sweep(field, &spots, &|it| _ = network_first(it, field, row, sum.cut, sum));
            let shorter = |attempt: &mut Attempt<'_>| {
                let size = shorter_cut(sum.cut, &attempt.spot);
                network_first(attempt, field, row, size, sum);
            };
            worst.sweep(field, &spots, &shorter);
        }
    }
    add_slow_grants(worst, field, sum);
}

/// Returns a size between a quarter of the cut and the whole. Each spot gets another one.
/// A client gives up on an answer that is too late, so a shorter fault can be worse.
fn shorter_cut(cut: Duration, spot: &Spot<'_>) -> Duration {
    // The part with the number 0 is empty, and would repeat the whole cut.
    cut - part(cut * 3 / 4, spot.number + 1)
}

/// Adds runs in which a message before the work is slow by less than the longest cut.
fn add_slow_grants(worst: &mut Worst, field: &Field<'_>, sum: Sum) {
    let base = if field.is_short { None } else { field.bases().next() };
    let mut before_work = field.spots(&SLOW_MESSAGE, base);
    before_work.retain(|spot| spot.moment.at < spot.base.works_from && !sum.cut.is_zero());
    let mut size = sum.cut;
    for _ in 0..SLOW_SIZES {
        size -= size / 8;
        worst.sweep(field, &before_work, &|attempt| {
            _ = network_first(attempt, field, &SLOW_MESSAGE, size, sum)
        });
    }
}

/// Adds runs with drawn times, each with the longest pause or the longest cut alone.
pub fn add_drawn(worst: &mut Worst, field: &Field<'_>, conditions: &Conditions<'_>, sum: Sum) {
    let enough = worst.tally.events + budget::SUM_AT_DRAWN_TIMES;
    for seed in DRAWN_SEEDS {
        if worst.is_done(field, enough) {
            return;
        }
        // A cut also changes the order of messages, so it gets more of the runs.
        let (row, size) = if seed % 5 == 0 { (&PAUSE, sum.pause) } else { (&CUT, sum.cut) };
        let base = (!size.is_zero()).then(|| conditions.drawn(seed, &mut worst.tally)).flatten();
        worst.sweep(field, &field.spots(row, &base), &|attempt| {
            field.attempt_alone(attempt, row, size);
            label(attempt, &ALL_LIMITS, Duration::ZERO);
        });
    }
}

/// Adds runs with a case and a cut or a pause, in either order. The second fault comes while the
/// clients recover, or while a server is still missing. Only a run with the first fault shows these
/// moments.
pub fn add_case(
    worst: &mut Worst,
    field: &Field<'_>,
    usual: &Conditions<'_>,
    rows: &[Row],
    sum: Sum,
) {
    let enough = worst.tally.events + budget::CASE_WITH_DELAY;
    let mut all = variants(rows);
    // These cases have used up a limit already.
    all.retain(|it| !matches!(it.row.act, Act::Pause | Act::LateWrite));
    for (seed, Variant { row: case, size_place }) in DRAWN_SEEDS.zip(all.into_iter().cycle()) {
        if worst.is_done(field, enough) || (sum.cut + sum.pause).is_zero() {
            return;
        }
        let Some(calm) = usual.drawn(seed, &mut worst.tally) else { return };
        let Some(spot) = field.spots(case, [&calm]).pop() else { continue };
        let size = size_at(&spot, case, size_place, LATER_ROUND).map(whole_millis);
        // A cut also changes the order of messages, so it gets three of four runs.
        let is_cut = !mixed(seed, 0).is_multiple_of(4) && !sum.cut.is_zero();
        let delay = if is_cut { (&CUT, Some(sum.cut)) } else { (&PAUSE, Some(sum.pause)) };
        let at_write = if is_cut { sum } else { Sum { pause: Duration::ZERO, ..sum } };
        let mut both = [(case, size), delay];
        // The delay comes first in a third of the runs.
        // The others aim at the recovery from the case.
        if mixed(seed, 1).is_multiple_of(3) {
            both.reverse();
        }
        let [(first_row, first_size), (second_row, second_size)] = both;
        let fits = |size: Duration| !size.is_zero() && field.allows(&spot, size);
        let both_fit = [first_size, second_size].into_iter().flatten().all(fits);
        let first = spot.place(first_row, first_size).filter(|_| both_fit);
        let Some(Placed { experiment, begins, over, .. }) = first else { continue };
        let Experiment { workload, faults, .. } = &experiment;
        let troubled = Conditions { faults, ..*usual };
        let times = begins..over + workload.work;
        let base = troubled.watch_during(times, *workload, calm.place, &mut worst.tally);
        let base = base.map(|it| Base { moments: it.sample.clone(), ..it });
        worst.sweep(field, &field.spots(second_row, &base), &|attempt| {
            let Some(placed) = attempt.spot.place(second_row, second_size) else { return };
            attempt.with_slow_write(&Placed { over: placed.over.max(over), ..placed }, at_write);
            // A hint would make the search of a cure begin the case twice.
            for run in &mut attempt.runs {
                run.row = *case;
                run.size = size.unwrap_or_default();
            }
        });
    }
}

/// A clock steps and the client stops. Then it is cut off, and its write is late.
fn pause_first(attempt: &mut Attempt<'_>, field: &Field<'_>, sum: Sum) -> Option<()> {
    let spot = attempt.spot;
    let at = attempt.spot.begins(&PAUSE);
    let mut placed = spot.calm();
    // A sum can be harmless where one of its parts is not.
    if !sum.pause.is_zero() && field.allows(&spot, sum.pause) {
        spot.scene().add(&mut placed, &PAUSE, at, Some(sum.pause))?;
        attempt.with_each_rival(&placed);
    }
    let resumes = placed.over.saturating_sub(INSTANT);
    let servers = Row { target: spot.facts.clock_servers(), ..SERVER_AHEAD };
    for (row, at, size) in [(&servers, at, sum.clock), (&CUT, resumes, sum.cut)] {
        let is_clock_step = row.target != Target::Client;
        if !size.is_zero() && (is_clock_step || field.allows(&spot, size)) {
            spot.scene().add(&mut placed, row, at, Some(size));
        }
    }
    match sum.late {
        Duration::ZERO => attempt.with_each_rival(&placed),
        late => attempt.with_slow_write(&placed, Sum { late, ..Sum::default() }),
    };
    label(attempt, &ALL_LIMITS, Duration::ZERO);
    Some(())
}

/// The network delays a message. Then the client's write is slow.
fn network_first(
    attempt: &mut Attempt<'_>,
    field: &Field<'_>,
    row: &Row,
    size: Duration,
    mut sum: Sum,
) -> Option<()> {
    let spot = attempt.spot;
    let size = whole_millis(size);
    let placed =
        spot.place(row, Some(size)).filter(|_| field.allows(&spot, size) && !size.is_zero())?;
    // A client that learns of the cut during its pause does not write.
    let goes_on = attempt.with_slow_write(&placed, sum).is_some();
    let has_both_delays = !sum.pause.is_zero() && !sum.late.is_zero();
    let is_cut_with_both_delays = has_both_delays && row.act == Act::Cut;
    if goes_on && spot.base.is_alone() && is_cut_with_both_delays {
        sum.pause = Duration::ZERO;
        attempt.with_slow_write(&placed, sum);
    }
    label(attempt, &ALL_LIMITS, Duration::ZERO);
    Some(())
}
