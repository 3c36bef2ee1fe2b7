//! Picks the requests of the load that the proxy passes on. The run without faults says which data each one will touch.

use std::collections::BTreeSet;
use std::time::Duration;

use tracing::debug;

use super::turn::{Pair, Turn};
use crate::log::{AT_ONCE, Job, Played};
use crate::plan::{Expected, Item, Round};
use crate::schedule::view::{Command, LoadRequest};

/// It looks for a pair among so many further requests to each copy.
const LOOK_AHEAD: usize = 64;
/// A probe lets so many requests for other items pass. It repeats a request if the load has none that near.
const MOST_PASSED: usize = 8;
/// A request that has waited for this long on the load's clock is served, since its time-out may be near.
const LONGEST_WAIT: Duration = Duration::from_secs(2);
/// A request without an answer or a step for this long no longer keeps the next one waiting.
const HANGS: Duration = Duration::from_secs(60);
/// HTTP's first status after which a client may ask again.
const REFUSED: u16 = 400;

/// A request that the load has sent or will send.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Slot {
    copy: usize,
    pub number: usize,
}

/// Where the next job on an item comes from.
pub enum Supply {
    Ready(Command),
    /// The load has such a request, behind others.
    Later(Slot),
    Busy,
    None,
}

impl<'t> Turn<'t> {
    fn requests(
        &self,
    ) -> impl DoubleEndedIterator<Item = (usize, &'t LoadRequest)> + Clone + use<'t> {
        self.view.proxy.map_or(&[][..], |it| &it.requests).iter().enumerate()
    }

    fn waiting(&self) -> impl Iterator<Item = (usize, &'t LoadRequest)> + Clone + use<'t> {
        self.requests().filter(|it| it.1.call.is_none())
    }

    pub fn load_clock(&self) -> Duration {
        self.view.proxy.map(|it| it.clock).unwrap_or_default()
    }

    pub fn has_load_ended(&self) -> bool {
        self.view.load.is_none_or(|it| it.ended.is_some()) && self.waiting().next().is_none()
    }

    pub fn is_serving(&self) -> bool {
        self.requests().any(|it| it.1.call.is_some() && !it.1.is_returned)
    }

    pub fn listens(&self, copy: usize) -> bool {
        self.view.proxy.is_none_or(|it| it.listens.get(copy).is_none_or(|it| *it))
    }

    fn is_free(&self, copy: usize) -> bool {
        self.listens(copy) && self.jobs().open_job(copy).is_none()
    }

    /// The threads of a load can send their requests in another order than before.
    fn expected(&self, request: &LoadRequest) -> Option<&'t Expected> {
        let all = &self.plan.workload.requests;
        let in_place = request.number.and_then(|it| all.get(request.copy)?.get(it));
        if self.plan.workload.item_names.is_empty()
            && in_place.is_some_and(|it| it.fingerprint == 0)
        {
            // The run without faults had no proxy, and all its requests were alike.
            return in_place;
        }
        in_place
            .into_iter()
            .chain(all.iter().flatten())
            .find(|it| it.fingerprint == request.fingerprint)
            .or(in_place)
    }

    /// Returns the requests that a copy has yet to serve.
    fn coming(&self, copy: usize) -> impl Iterator<Item = (Slot, &'t Expected)> + use<'t> {
        let waiting = self.waiting().filter(|it| it.1.copy == copy);
        let waiting = Vec::from_iter(waiting.filter_map(|it| it.1.number.zip(self.expected(it.1))));
        let sent = self.requests().filter(|it| it.1.copy == copy && it.1.number.is_some()).count();
        let goes_on = self.view.load.is_some_and(|it| it.ended.is_none());
        let later = self
            .plan
            .workload
            .requests
            .get(copy)
            .filter(|_| goes_on)
            .into_iter()
            .flatten()
            .enumerate()
            .skip(sent);
        waiting.into_iter().chain(later).map(move |(number, it)| (Slot { copy, number }, it))
    }

    fn arrived(&self, slot: Slot) -> Option<usize> {
        Some(
            self.waiting().find(|it| (it.1.copy, it.1.number) == (slot.copy, Some(slot.number)))?.0,
        )
    }

    /// Returns the first two requests that suit a round, and their item.
    pub fn find_requests(&self, round: &Round) -> Option<([Slot; 2], Item)> {
        let (kind, copies) = (self.kind(round), self.fleet(round).copies.clone());

        let mut all = Vec::from_iter(copies.flat_map(|it| self.coming(it).take(LOOK_AHEAD)));
        all.sort_by_key(|it| it.0.number);
        let mut items = BTreeSet::from_iter(all.iter().map(|it| &it.1.item));
        items.retain(|it| self.suits(round, it));
        if items.is_empty() {
            return None;
        }
        if round.is_alone {
            let (slot, request) = all
                .iter()
                .find(|it| it.1.kind == Some(round.kind) && items.contains(&it.1.item))?;
            return Some(([*slot; 2], request.item.clone()));
        }
        let wanted = *kind.rivals.get(round.rival)?;
        // Of two requests for the last piece, the one that comes first does the work.
        let may_work = |it: &Expected| {
            it.kind == Some(round.kind)
                || it.kind.is_none() && kind.sold_out.contains(&it.item) && !it.names.is_empty()
        };
        for (place, later) in all.iter().enumerate() {
            let earlier = all[..place].iter().filter(|it| it.0.copy != later.0.copy);
            let mut pairs = earlier.flat_map(|it| [[it, later], [later, it]]);
            let found = pairs.find(|[victim, rival]| {
                let is_rival = || {
                    victim.1.meets(round.kind, rival.1) == Some(wanted)
                        && (rival.1.kind.is_some() || may_work(rival.1))
                };
                items.contains(&victim.1.item) && may_work(victim.1) && is_rival()
            });
            if let Some([victim, rival]) = found {
                return Some(([victim.0, rival.0], victim.1.item.clone()));
            }
        }
        None
    }

    /// Returns the pair once both requests wait at the proxy.
    pub fn pair_of(&self, [victim, rival]: [Slot; 2], item: Item) -> Option<Pair> {
        let requests = Some([self.arrived(victim)?, self.arrived(rival)?]);
        // The probe asks another copy in any case.
        let other = if victim == rival { usize::from(victim.copy == 0) } else { rival.copy };
        Some(Pair { victim: Some(victim.copy), rivals: vec![other], item, requests })
    }

    /// Serves a request that keeps the load from sending the `wanted` ones, or lets the load's clock run.
    pub fn advance_to(&mut self, wanted: &[Slot]) {
        let missing = Vec::from_iter(wanted.iter().filter(|it| self.arrived(**it).is_none()));
        // A load may wait for all answers before it sends more.
        let patience = (self.plan.workload.fleets[0].period + 2 * AT_ONCE).min(LONGEST_WAIT);
        let longest = |request: &LoadRequest| match request.number {
            number
                if wanted.iter().any(|it| (it.copy, Some(it.number)) == (request.copy, number)) =>
            {
                self.plan.workload.fleets[0].period + LONGEST_WAIT
            }
            _ if missing.iter().any(|it| it.copy == request.copy) => Duration::ZERO,
            _ => patience,
        };
        let overdue = self
            .waiting()
            .find(|it| self.is_free(it.1.copy) && self.load_clock() >= it.1.since + longest(it.1));
        match overdue {
            Some((place, _)) => self.send(Command::Forward(place)),
            None => self.waits.needs_load = true,
        }
    }

    /// Serves the requests in their order, one at a time. Returns whether it has begun one.
    pub fn serve_in_turn(&mut self) -> bool {
        let oldest = self.waiting().next();
        self.waits.needs_load =
            oldest.is_none_or(|it| self.load_clock() < it.1.since + LONGEST_WAIT);
        // A copy that has ended for good refuses its request, as it would without the proxy.
        let can_go = |it: &LoadRequest| {
            self.listens(it.copy) || self.view.alive().all(|copy| copy != it.copy)
        };
        let next = oldest.filter(|it| !self.is_serving() && can_go(it.1));
        next.map(|it| self.send(Command::Forward(it.0))).is_some()
    }

    pub fn send(&mut self, command: Command) {
        debug!(at = %self.now, ?command, "the proxy passes a request on");
        self.commands.push(command);
    }

    fn job_of(&self, request: &LoadRequest) -> Option<&Job> {
        Some(self.jobs().latest(request.copy).find(|it| it.1.call == request.call)?.1)
    }

    fn is_for(&self, request: &LoadRequest, played: &Played) -> bool {
        self.expected(request)
            .is_some_and(|it| is_on_item(it, played, self.plan.list[played.entry].kind))
    }

    /// Gives the load its answers. It keeps a refusal for the item of a round from these copies: the proxy can then ask
    /// again, and the load still gets one answer for one request.
    pub fn return_answers(&mut self, kept: Option<(&Played, &[usize])>) {
        for (place, request) in self.requests().filter(|it| !it.1.is_returned) {
            let Some((call, job)) = request
                .call
                .map(|it| &self.view.traffic.calls[it])
                .and_then(|it| Some((it, self.job_of(request)?)))
            else {
                continue;
            };
            let (answered, last) = (call.answer.map(|it| it.1).or(call.broken), job.last);
            let is_refusal = answered.is_some()
                && call.answer.is_none_or(|it| it.0 >= REFUSED)
                && !job.has_sent_write;
            if job.is_over {
                let is_kept = is_refusal
                    && kept.is_some_and(|it| {
                        it.1.contains(&request.copy) && self.is_for(request, it.0)
                    });
                if !is_kept {
                    self.commands.push(Command::Return(place));
                }
            } else if self.is_past(answered.map_or(last + HANGS, |it| it.max(last) + 2 * AT_ONCE)) {
                self.record.jobs.end(request.copy);
            }
        }
    }

    /// Says how a copy can get another job on the item of a round.
    pub fn supply(&self, copy: usize, played: &Played, may_repeat: bool) -> Supply {
        if !self.is_free(copy) {
            return Supply::Busy;
        }
        let served = self.requests().rev().filter(|it| it.1.call.is_some());
        if let Some((refused, _)) = served.clone().find(|it| it.1.copy == copy && !it.1.is_returned)
        {
            return Supply::Ready(Command::Forward(refused));
        }
        let (kind, most) =
            (self.plan.list[played.entry].kind, if may_repeat { MOST_PASSED } else { LOOK_AHEAD });
        if let Some((slot, _)) =
            self.coming(copy).take(most).find(|it| is_on_item(it.1, played, kind))
        {
            return self
                .arrived(slot)
                .map_or(Supply::Later(slot), |it| Supply::Ready(Command::Forward(it)));
        }
        let mut earlier =
            served.filter(|it| may_repeat && it.1.number.is_some() && self.is_for(it.1, played));
        let own = earlier.clone().find(|it| it.1.copy == copy).or_else(|| earlier.next());
        own.map_or(Supply::None, |it| Supply::Ready(Command::Repeat { request: it.0, copy }))
    }
}

fn is_on_item(request: &Expected, played: &Played, kind: usize) -> bool {
    request.item == played.item && request.kind.map_or(!request.names.is_empty(), |it| it == kind)
}
