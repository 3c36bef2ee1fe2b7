//! Chooses the sizes for the case `all-limits`, in which the faults that the user expects come
//! together.
//!
//! For example, a lease of 30 s survives a pause of 20 s, and a write that is late by 20 s. It does
//! not survive both in one hold. The other cases also run again with such a slow client.
//!
//! No case is combined with a clock step or with another case. Only the random faults of `check` do
//! that.

use std::time::Duration;

use fencepost_faults::Action;
use fencepost_product::Row;
use fencepost_world::judge::Level;
use rayon::prelude::*;

use super::{Bases, Depth, Search};
use crate::attempt::Sum;
use crate::choice::Conditions;
use crate::place::{ends_client, fault};
use crate::strategy::case::Worst;
use crate::strategy::clocks::Noticed;
use crate::strategy::margin::Smallest;
use crate::strategy::sums;
use crate::table::{ALL_LIMITS, CUT, EVERYDAY, LATE_WRITE, PAUSE, SERVER_AHEAD};

impl Search<'_> {
    /// Runs the case `all-limits`. `None` if the user has set no limit.
    pub(super) fn sum(
        &self,
        margins: &[(&str, Smallest)],
        clocks: Noticed,
        cases: Vec<(&[Row], &Worst)>,
    ) -> Option<Worst> {
        let has_limit = margins.iter().any(|(name, _)| self.limits.of(name) > Some(Duration::ZERO));
        if !has_limit || self.limits.never.contains(ALL_LIMITS.name) {
            return None;
        }
        let margin =
            |row: &Row| margins.iter().find(|(name, _)| *name == row.name).map(|(_, it)| it);
        // A fault without a limit may have any size. If it breaks the lock alone, its margin says
        // so.
        let any_size =
            |row: &Row| margin(row).filter(|it| it.runs.is_empty()).map(|it| it.tried_up_to);
        let size =
            |row: &Row| self.limits.of(row.name).or_else(|| any_size(row)).unwrap_or_default();
        let clock = size(&SERVER_AHEAD);
        let client_clock = if clocks.of_clients { clock } else { Duration::ZERO };
        let sum = Sum {
            cut: size(&CUT),
            clock: if clocks.of_servers { clock } else { Duration::ZERO },
            pause: size(&PAUSE),
            late: size(&LATE_WRITE),
        };

        // A fault that loses data alone would do so in every case.
        let harmless = |row: &Row| {
            let limit = self.limits.of(row.name)?;
            margin(row)?
                .worst_within(limit)
                .is_none_or(|it| it.level() < Level::GetsStuck)
                .then_some(limit)
        };
        let [pause, late, cut] =
            [PAUSE, LATE_WRITE, CUT].map(|row| harmless(&row).unwrap_or_default());
        let slow = Sum { pause, late, cut, ..Sum::default() };
        let with_slow_write = |(rows, alone): &(&[Row], &Worst)| self.slowed(rows, alone, slow);
        let (mut worst, slowed): (_, Vec<Worst>) = rayon::join(
            || self.orders(sum, client_clock),
            || cases.par_iter().filter_map(with_slow_write).collect(),
        );
        let sizes = [sum.cut, sum.clock, sum.pause, sum.late, clock];
        let has_long_fault = sizes.iter().any(|it| *it > EVERYDAY);
        let fails_with_long_fault = worst.level() > Level::Holds && has_long_fault;
        if self.depth == Depth::Whole && fails_with_long_fault {
            self.add_everyday_sum(&mut worst, sum, client_clock);
        }
        for other in slowed {
            worst.tally.add(&other.tally);
            other.run.into_iter().for_each(|run| worst.keep(run));
        }
        worst.forget_longest_wait();
        worst.stays_blocked = false;
        Some(worst)
    }

    /// Runs the sum again with sizes of at most [`EVERYDAY`].
    fn add_everyday_sum(&self, worst: &mut Worst, sum: Sum, client_clock: Duration) {
        let [cut, clock, pause, late] =
            [sum.cut, sum.clock, sum.pause, sum.late].map(|it| it.min(EVERYDAY));
        let everyday = self.orders(Sum { clock, pause, late, cut }, client_clock.min(EVERYDAY));
        worst.tally.add(&everyday.tally);
        worst.everyday.clone_from(&everyday.run);
        if let Some(run) = everyday.run {
            worst.keep(run);
        }
    }

    /// Runs a case again with a slow client. `None` if that cannot be worse than the case `alone`.
    fn slowed(&self, rows: &[Row], alone: &Worst, slow: Sum) -> Option<Worst> {
        let can_be_worse = alone.run.is_some() && alone.level() < Level::LosesData;
        if !can_be_worse || slow == Sum::default() || ends_client(&rows[0]) {
            return None;
        }
        let mut found = self.case(rows, Some(slow));
        // The case has its own row for what it does alone.
        found.run.take_if(|it| it.level() <= alone.level());
        Some(found)
    }

    /// Runs the sum with right clocks on the clients, and with the rivals' clocks wrong by `clock`
    /// from the start. Tells `on_loss` if it loses data.
    pub(super) fn orders(&self, sum: Sum, clock: Duration) -> Worst {
        let mut worst = Worst::default();
        sums::add_orders(&mut worst, &self.field, sum);
        if self.depth == Depth::Whole {
            sums::add_drawn(&mut worst, &self.field, &self.usual, sum);
        }
        let [first_alone, _] = &self.field.pairs[0];
        let nanos = i64::try_from(clock.as_nanos()).unwrap_or(i64::MAX);
        let without_step = Sum { clock: Duration::ZERO, ..sum };
        for by_nanos in [nanos, -nanos].into_iter().filter(|_| nanos != 0) {
            let step = |node: &String| {
                fault(Duration::ZERO, None, Action::ClockJump { node: node.clone(), by_nanos })
            };
            let faults: Vec<_> = first_alone.rivals.iter().map(step).collect();
            let wrong = Conditions { faults: &faults, ..self.usual };
            if let Some(bases) = Bases::under(&wrong, self.depth.min(Depth::Pair), &mut worst.tally)
            {
                let field = bases.field(self.field.subject, self.limits);
                sums::add_orders(&mut worst, &field, without_step);
            }
        }
        if worst.level() == Level::LosesData {
            (self.on_loss)(None);
        }
        worst
    }
}
