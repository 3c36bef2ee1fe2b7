//! The two jobs of the round that is under way: which of them waits, and which request the fault hits.

use std::time::Duration;

use fencepost_search::Phase;
use fencepost_world::SimTime;

use super::fault::Hit;
use super::turn::{Next, Pair, Turn};
use crate::log::Exchange;
use crate::plan::{Round, StepId};
use crate::schedule::view::Command;

pub struct Current {
    pub entry: usize,
    pub pair: Pair,
    pub first_job: usize,
    pub has_rival_begun: bool,
    /// The step before which a slow request waits that was passed on together with the job, and for how long at most.
    pub entry_of_rival: Option<(StepId, Duration)>,
    /// The request before which the job waits while its rival gets the fault, and since when.
    pub holder: Option<(Hit, SimTime)>,
}

impl Current {
    pub fn let_rival_begin(&mut self, turn: &mut Turn<'_>) {
        if !std::mem::replace(&mut self.has_rival_begun, true) && self.entry_of_rival.is_none() {
            self.pair
                .requests
                .into_iter()
                .for_each(|[_, rival]| turn.send(Command::Forward(rival)));
        }
    }

    pub fn hold_rivals(&self, round: &Round, turn: &mut Turn<'_>) {
        if self.pair.victim.is_none() || self.has_rival_begun {
            return;
        }
        match turn.fleet(round).is_service {
            true => _ = self.hold_at_entry(&self.pair.rivals, turn),
            false => _ = turn.hold_workers(round, &self.pair.rivals, Duration::MAX),
        }
    }

    /// Keeps the job before its data until a slow rival is there too. Returns whether it still waits.
    pub fn awaits_slow_rival(&self, turn: &mut Turn<'_>) -> bool {
        let Some((entry, _)) = self.entry_of_rival.as_ref().filter(|_| self.holder.is_none())
        else {
            return false;
        };
        let is_on_way = |rival: &usize| {
            turn.jobs().open_job(*rival).is_some_and(|it| it.steps.iter().all(|it| it.0 != *entry))
        };
        self.pair.rivals.iter().any(is_on_way)
            && !self.hold_at_entry(&self.pair.rivals, turn)
            && self.hold_at_entry(self.pair.victim.as_slice(), turn)
    }

    fn hold_at_entry(&self, copies: &[usize], turn: &mut Turn<'_>) -> bool {
        let Some((entry, longest)) = &self.entry_of_rival else { return false };
        let next =
            turn.next.iter().find(|it| copies.contains(&it.unsent.copy) && it.step == *entry);
        next.is_some_and(|it| turn.hold_back(it.unsent, *longest))
    }

    /// Keeps the job in the middle of its work while its rival gets the fault. Returns whether it still waits.
    pub fn stop_holder(&self, turn: &mut Turn<'_>) -> bool {
        let id = self.holder.as_ref().and_then(|it| it.0.unsent);
        turn.view
            .unsent
            .iter()
            .find(|it| Some(it.id) == id)
            .is_some_and(|it| turn.hold_copy(it, turn.plan.longest_stop))
    }
}

/// Returns the request of one of these copies that is in this phase now, if `is_it` accepts its step.
pub fn find_hit(
    copies: &[usize],
    phase: Phase,
    is_it: &dyn Fn(usize, &StepId) -> bool,
    turn: &Turn<'_>,
) -> Option<Hit> {
    if phase == Phase::BeforeSending {
        let Next { unsent, step, begins_job } = turn
            .next
            .iter()
            .find(|it| copies.contains(&it.unsent.copy) && is_it(it.unsent.copy, &it.step))?;
        let job = turn.jobs().current(unsent.copy).filter(|_| !begins_job);
        return Some(Hit {
            copy: unsent.copy,
            server: unsent.server.clone(),
            request: step.request.clone(),
            unsent: Some(unsent.id),
            connection: None,
            job,
        });
    }
    copies.iter().find_map(|&copy| {
        let job = turn.jobs().open_job(copy)?;
        // A client may ask several servers at once.
        let steps = job.steps.iter().rev().map(|it| (&it.0, &turn.view.traffic.exchanges[it.1]));
        let is_now = |exchange: &Exchange| match phase {
            Phase::Sent => exchange.sent == turn.now && exchange.done.is_none(),
            _ => {
                exchange.is_answered && exchange.done == Some(turn.now) && !exchange.lacks_script()
            }
        };
        let (step, exchange) = steps.filter(|it| is_now(it.1)).find(|it| is_it(copy, it.0))?;
        Some(Hit {
            copy,
            server: exchange.server.clone(),
            request: step.request.clone(),
            unsent: None,
            connection: Some(exchange.connection),
            job: turn.jobs().current(copy),
        })
    })
}
