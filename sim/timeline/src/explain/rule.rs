//! Chooses the calls that a report shows. The rule knows no library:
//!
//! * the call behind each step;
//! * the calls of the story's turns that changed the lock, and all that a holder sent;
//! * the calls that were lost or late, and the client's next one;
//! * in a stall, the changes since it began, the calls that repeat, and the last ones of each waiter.

use fencepost_core::lookup::Lookup;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;

use super::calls::Call;
use super::exchanges::Exchange;
use super::{Run, is_late};
use crate::story::focus::Turn;
use crate::story::steps::{Step, Tone};
use crate::world::history::RecordId;

pub struct Chosen<'c, 'r> {
    pub call: &'c Call<'r>,
    /// The place of the step under which it stands. Without one, it stands at its own time.
    pub step: Option<usize>,
    /// Whether it counts only as a part of the cycle of a stall.
    pub needs_cycle: bool,
}

/// The last calls of a waiter show what it waits for.
const LAST_CALLS: usize = 2;

impl<'r> Run<'r> {
    pub fn choose<'c>(&self, calls: &'c [Call<'r>]) -> Vec<Chosen<'c, 'r>> {
        // The first step behind each request. A busy run has a million calls, and few of them have a step.
        let mut steps = Lookup::default();
        for (place, step) in self.steps.iter().enumerate().rev() {
            self.behind(step).into_iter().for_each(|sent| _ = steps.insert(sent.0, place));
        }
        let earlier = self
            .earlier_losses()
            .into_iter()
            .filter_map(|it| self.request_behind(it.remover?, it.record));
        let also = Vec::from_iter(earlier.chain(self.last_calls(calls)));
        let mut follows_hit = vec![false; self.history.nodes.len()];
        let mut chosen = Vec::new();
        for call in calls {
            let (first, is_hit) = (call.first(), self.is_hit(call));
            let step = call.0.iter().filter_map(|it| steps.get(&it.sent.0).copied()).min();
            let step = step.filter(|_| is_hit || !first.is_routine());
            if !self.roles.servers.contains(&first.server) {
                // The steps tell the work at the store. They lack only what was late.
                let end = first.received.or(first.closed.map(|it| it.0)).max(first.arrived);
                if (step.is_some()
                    || self.is_in_turn(first.client, first.sent) && call.place() < self.focus.end)
                    && is_hit
                    && end.is_some_and(|it| is_late(self.history, first.sent, it))
                {
                    chosen.push(Chosen { call, step, needs_cycle: false });
                }
                continue;
            }
            let is_retry = &mut follows_hit[usize::from(first.client.0)];
            let is_news = is_hit || !first.is_routine();
            let is_chosen = step.is_some()
                || call.0.iter().any(|it| also.contains(&it.sent))
                || is_news && self.is_wanted(call, is_hit, *is_retry);
            if is_news && !first.is_push() {
                // A client first has to connect again.
                *is_retry =
                    is_chosen && (is_hit || *is_retry && first.request.text.starts_with("connect"));
            }
            if is_chosen {
                chosen.push(Chosen {
                    call,
                    step: step.or_else(|| self.step_beside(call)),
                    needs_cycle: false,
                });
            } else if self.stall.as_ref().is_some_and(|it| it.since < call.place()) {
                chosen.push(Chosen { call, step: None, needs_cycle: true });
            }
        }
        chosen
    }

    fn last_calls(&self, calls: &[Call<'_>]) -> Vec<RecordId> {
        let Some((stall, violation)) = self.stall.as_ref().zip(self.focus.violation) else {
            return Vec::new();
        };
        let of = |client: &NodeId| {
            let own = calls
                .iter()
                .rev()
                .map(Call::first)
                .filter(|it| it.client == *client && self.roles.servers.contains(&it.server));
            let own = own.filter(|it| !it.is_routine() || it.is_hit());
            Vec::from_iter(own.take(LAST_CALLS).map(|it| it.sent).filter(|it| *it > stall.since))
        };
        violation.nodes.iter().flat_map(of).collect()
    }

    /// Independent servers have a majority so that a client can do without the silent ones.
    pub fn is_hit(&self, call: &Call<'_>) -> bool {
        let is_hit = |it: &&Exchange<'_>| it.is_hit();
        match self.is_majority {
            true => call.0.iter().filter(|it| it.arrived.is_some()).any(is_hit),
            false => call.0.iter().any(is_hit),
        }
    }

    /// Returns the records that sent the requests behind a step.
    fn behind(&self, step: &Step) -> Vec<RecordId> {
        let Some(record) = self.history.record(step.record) else { return Vec::new() };
        let causes = match self.history.note_of(record) {
            Some(Note::Acquired { granted_by, .. }) => {
                [granted_by.map(|it| RecordId(it.0)), record.cause]
            }
            Some(Note::Releasing { .. }) => return self.release(record.node, step.record),
            // Under a lock, this note follows the release.
            Some(Note::SoldOut { .. }) if self.scenario.lock.is_lock() => [None; 2],
            // An expiry can come to light in any request.
            Some(Note::KeyExpired { .. } | Note::KeyEvicted { .. }) | None => [None; 2],
            Some(_) => [record.cause, None],
        };
        let direct = Vec::from_iter(
            causes
                .into_iter()
                .flatten()
                .filter_map(|it| self.exchanges.at(it))
                .flat_map(|it| self.with_its_script(it)),
        );
        if !direct.is_empty() {
            return direct;
        }
        let remover =
            self.facts.losses.iter().find(|it| it.record == step.record).and_then(|it| it.remover);
        Vec::from_iter(remover.or(step.actor).and_then(|it| self.request_behind(it, step.record)))
    }

    /// Returns the records that sent a request and the script that it follows up. A client acts on the last reply,
    /// such as that of `WAIT`, although the script has the news.
    fn with_its_script(&self, last: usize) -> impl Iterator<Item = RecordId> {
        let all = &self.exchanges.all;
        let before = |it: &&Exchange<'r>| {
            let cause = self.history.record(it.sent)?.cause?;
            let earlier = &all[self.exchanges.at(cause)?];
            let follows = earlier.server == it.server && earlier.received == Some(cause);
            (follows && !it.has_changed() && !it.is_push()).then_some(earlier)
        };
        let script =
            std::iter::successors(Some(&all[last]), before).find(|it| !it.script.is_empty());
        script.map(|it| it.sent).into_iter().chain([all[last].sent])
    }

    /// Returns the requests of a release that reach the servers at once. A late one has a line at its own time.
    fn release(&self, client: NodeId, begin: RecordId) -> Vec<RecordId> {
        let mut later = self.history.notes().filter(|it| it.0 > begin && it.1.node == client);
        let end = later.find(|it| matches!(it.2, Note::Released { .. } | Note::Acquiring { .. }));
        let during = begin..end.map_or(RecordId(u32::MAX), |it| it.0);
        let own =
            self.exchanges.all.iter().filter(|it| it.client == client && during.contains(&it.sent));
        own.filter(|it| !it.is_push() && !is_late(self.history, begin, it.place()))
            .map(|it| it.sent)
            .collect()
    }

    fn is_wanted(&self, call: &Call<'_>, is_hit: bool, is_retry: bool) -> bool {
        let (first, place) = (call.first(), call.place());
        let (client, has_changed) = (first.client, call.has_changed());
        if self.stall.is_none() && place > self.focus.end {
            return false;
        }
        if !self.roles.is_client(client) {
            return true;
        }
        let hold = self.holds[..self.holds.partition_point(|it| it.begin < first.sent)]
            .iter()
            .rfind(|it| it.node == client);
        let is_holder = hold.is_some_and(|it| it.stands_at(first.sent));
        if let Some(stall) = &self.stall {
            let is_release = hold.is_some_and(|it| !is_late(self.history, it.end, first.sent));
            let is_news = has_changed || is_holder || first.is_push();
            if is_retry || is_hit && (has_changed || is_release) || place > stall.since && is_news {
                return true;
            }
        }
        let Some(turn) = self.turn(client, first.sent) else {
            return is_hit && has_changed && self.turns.iter().any(|it| it.asked < place);
        };
        // What follows the last grant has not caused it, unless it shows how an earlier holder goes on.
        let last_grant = self.turns.iter().map(|it| it.began.unwrap_or(RecordId(u32::MAX))).max();
        if self.stall.is_none() && last_grant < Some(place) {
            let is_struck = || {
                self.steps.iter().any(|it| it.tone == Tone::Fault && Some(it.record) > last_grant)
            };
            return is_holder
                && !first.is_push()
                && (turn.began < last_grant || self.turns.len() == 1 || is_struck());
        }
        if first.is_push() {
            return is_holder || self.step_beside(call).is_some();
        }
        let is_waiting = turn.began.is_none_or(|it| first.sent < it);
        // A waiter takes the free ones of independent servers, and gives them back.
        let is_poll = self.is_majority && is_waiting && call.0.len() > 1;
        is_holder || is_retry || is_hit && (has_changed || !is_waiting) || has_changed && !is_poll
    }

    /// Returns a step on the way of a waiter to the lock, at about the time of its call and with no fault between.
    fn step_beside(&self, call: &Call<'_>) -> Option<usize> {
        let (first, place) = (call.first(), call.place());
        let turn = self
            .turn(first.client, first.sent)
            .filter(|it| it.began.is_none_or(|it| place < it))?;
        let is_stop = |it: &Step| it.actor == Some(first.client) || it.fault.is_some();
        let next = self.steps.iter().position(|it| it.record >= place && is_stop(it));
        let last = self.steps.iter().rposition(|it| it.record < place && is_stop(it));
        let near = next.into_iter().chain(last).filter(|it| {
            let Step { record, actor, .. } = self.steps[*it];
            actor.is_some()
                && (turn.asked..turn.until).contains(&record)
                && !is_late(self.history, place.min(record), place.max(record))
        });
        near.min_by_key(|it| self.steps[*it].at.elapsed().abs_diff(self.at(place).elapsed()))
    }

    fn turn(&self, client: NodeId, at: RecordId) -> Option<&Turn> {
        self.turns.iter().find(|it| it.client == client && (it.asked..it.until).contains(&at))
    }

    pub fn is_in_turn(&self, client: NodeId, at: RecordId) -> bool {
        self.turn(client, at).is_some()
    }
}
