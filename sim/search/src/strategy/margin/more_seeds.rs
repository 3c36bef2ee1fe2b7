//! Tries to make a margin smaller on base runs with other seeds and other times.
//!
//! For example, a cut of 20 s has broken the lock. A cut of 18 s may do so too if the renewals have
//! another phase. So new base runs meet nine tenths of the margin, and smaller sizes.
//!
//! Each step has a budget of events, and can end before it comes to a seed that fails.

use std::time::Duration;

use fencepost_product::{Act, Need, Row, Sizes};
use fencepost_world::judge::ViolationKind;

use super::{BUSY_SEEDS, Goal, Lead, MORE_SEEDS, MarginSearch};
use crate::base::{FIRST_CLIENT, part};
use crate::choice::{Conditions, DRAWN_SEEDS, GRANT_SEEDS};
use crate::moments::Kind;
use crate::place::is_of_clock;
use crate::strategy::budget;
use crate::table::EVERYDAY;

impl MarginSearch<'_> {
    pub(super) fn on_new_base_runs(&mut self, rows: &[Row], conditions: &Conditions<'_>) {
        self.among_other_clients(rows, conditions);
        // Pings between servers use up that budget within a few seeds. Short holds give more grants
        // for it.
        let short_work = 2 * EVERYDAY;
        if self.field.subject.facts().failover_race().is_some() && conditions.work > short_work {
            self.among_other_clients(rows, &Conditions { work: short_work, ..*conditions });
        }
        self.under_more_seeds(conditions);
        self.with_drawn_times(rows, conditions);
        self.at_more_grants(rows, conditions);
    }

    /// Returns the larger one of the margins that the search has found so far.
    fn larger_margin(&self) -> Option<Duration> {
        self.goals().iter().filter_map(|goal| self.found.least(*goal)).map(|run| run.size).max()
    }

    /// Tries sizes below the margins on busy clients with other work and other seeds. A message
    /// that comes late does harm only if a certain client has the lock by then. Each smaller margin
    /// renews the budget. Without a margin, the sizes lie above that of a near miss.
    fn among_other_clients(&mut self, rows: &[Row], conditions: &Conditions<'_>) {
        // A stale write can also be harmless beside one rival, and undo the sales of several.
        let is_write_open = self.found.least(Goal::LostData).is_none()
            && self.found.runs.iter().any(|it| it.kinds.contains(&ViolationKind::StaleWrite));
        let needs_others =
            |it: &&Row| it.act == Act::Cut || it.act == Act::LateWrite && is_write_open;
        let Some(row) = rows.first().filter(needs_others) else { return };
        let mut known_runs = self.found.runs.len();
        let mut budget_from = self.found.tally.events;
        for seed in BUSY_SEEDS {
            if self.found.runs.len() > known_runs {
                known_runs = self.found.runs.len();
                budget_from = self.found.tally.events;
            }
            let lost = self.found.least(Goal::LostData).filter(|_| row.act == Act::LateWrite);
            let margin = lost.map(|it| it.size).or(self.larger_margin());
            // Most seeds try a tenth below the margin, where a failure is most likely.
            // Every third seed goes up to a third further down, to find a far smaller one.
            let further = |size| if seed % 3 == 2 { part(size / 3, seed) } else { Duration::ZERO };
            // Three times the size of a near miss reaches beyond TCP's next try.
            let near = self.leads.first().map(|lead| lead.size + part(2 * lead.size, seed));
            let Some(size) = margin.map(|it| it * 9 / 10 - further(it)).or(near) else { return };
            if self.found.tally.events > budget_from + budget::LATE_RELEASES {
                return;
            }
            let busy = conditions.busy(seed, seed);
            let base = conditions.watch(busy, FIRST_CLIENT, &mut self.found.tally);
            let Some(base) = base else { return };
            let mut spots = self.field.spots(row, [&base]);
            let has_failed = |kind: &Kind| self.leads.iter().any(|lead| lead.kind == *kind);
            // A fifth of the other spots is a sample that leaves most of the budget for more seeds.
            spots.retain(|spot| {
                let is_in_sample = spot.number % 5 == 0 && margin.is_some();
                is_in_sample || has_failed(&spot.moment.kind)
            });
            self.try_size(row, &spots, size.min(self.found.tried_up_to));
        }
    }

    /// Renewals and sessions have timers, and margins depend on their phases. Each smaller margin
    /// renews the budget.
    fn with_drawn_times(&mut self, rows: &[Row], conditions: &Conditions<'_>) {
        let facts = self.field.subject.facts();
        let has_timers = facts.has(Need::Renewal) || facts.has_sessions;
        let delay = rows.first().copied().filter(|it| matches!(it.act, Act::Pause | Act::Cut));
        let step = self.leads.first().map(|lead| lead.row).filter(|row| is_of_clock(row.act));
        let Some(row) = &delay.or(step).filter(|_| has_timers) else { return };
        let mut known_margin = None;
        let mut budget_from = self.found.tally.events;
        for seed in DRAWN_SEEDS {
            let margin = self.larger_margin();
            if margin != known_margin {
                known_margin = margin;
                budget_from = self.found.tally.events;
            }
            let enough =
                if row.act == Act::Cut { budget::CUT_AT_DRAWN_TIMES } else { budget::USUAL };
            if self.found.tally.events > budget_from + enough {
                return;
            }
            let Some(base) = conditions.drawn(seed, &mut self.found.tally) else { return };
            let size = match margin {
                // Even seeds stay near the margin. Odd seeds look for one that is far smaller.
                Some(margin) => margin * 9 / 10 - part(margin / 2, seed % 2 * seed),
                // The three factors spread the sizes from one to eight times `EVERYDAY`.
                None => (EVERYDAY + part(EVERYDAY, seed)) * (1 << (seed % 3)),
            };
            self.try_size(row, &self.field.spots(row, [&base]), size);
        }
    }

    /// Tries cuts of about one session at the grant, under more seeds.
    fn at_more_grants(&mut self, rows: &[Row], conditions: &Conditions<'_>) {
        let Some(row) = rows.first().filter(|it| it.act == Act::Cut) else { return };
        let lease = self.field.subject.facts().usual_lease();
        let enough = self.found.tally.events + budget::USUAL;
        for seed in GRANT_SEEDS {
            let open =
                self.goals().iter().map(|goal| self.found.below(*goal)).max().unwrap_or_default();
            // The sizes lie on both sides of the session's end, from 0.75 to 1.75 leases.
            let size = (lease * 3 / 4 + part(lease, seed)).min(open).min(self.found.tried_up_to);
            // Half of a lease is a rough bound for the shortest cut that ends a session.
            if size < lease / 2 || self.found.tally.events > enough {
                return;
            }
            let base = conditions.at_grant(seed, &mut self.found.tally);
            self.try_size(row, &self.field.spots(row, &base), size);
        }
    }

    /// Repeats each lead on base runs like its own, at a size below the margin.
    fn under_more_seeds(&mut self, conditions: &Conditions<'_>) {
        let enough = self.found.tally.events + budget::USUAL;
        for seed in MORE_SEEDS {
            for Lead { row, base, kind, goal, size, has_shown_goal } in self.leads.clone() {
                let below = self.found.below(goal);
                let is_near_miss_above_margin = !has_shown_goal && size > below;
                if self.found.tally.events > enough || is_near_miss_above_margin {
                    continue;
                }
                let Some(base) = conditions.again(&base, seed, &mut self.found.tally) else {
                    continue;
                };
                let mut spots = self.field.spots(&row, [&base]);
                spots.retain(|spot| {
                    spot.moment.kind == kind || has_shown_goal && spot.moment.is_renewal()
                });
                // A moment that breaks the lock by chance can do so at a far smaller size too.
                // Only cuts have the factor 2.
                // Their seeds take the size, a half and a quarter in turns.
                let halves =
                    if has_shown_goal && row.sizes == Sizes::Margin(2) { seed % 3 } else { 0 };
                self.try_size(&row, &spots, size.min(below) / (1 << halves));
            }
        }
    }
}
