//! Moves a written pause to where it lengthens the hold.
//!
//! A buyer's work is a sleep, and a sleep goes on during a pause. So 15 s of work with a pause of 29 s at their start
//! take 29 s. Work that computes would take 44 s, and so does the sleep if the pause comes at its end.
//!
//! That run shows two more bad moments. A renewed lease is oldest just before a renewal. And a client that checks its
//! lock before it writes is helpless between the check and the write.

use std::time::Duration;

use fencepost_faults::{Action, Fault, HOLDER, REQUESTER, Start, Trigger};
use fencepost_models::lean::Order as _;
use fencepost_models::note::Note;

use super::duration::whole_seconds;
use super::{Outcome, Scenario};
use crate::judge::{HoldEnd, ViolationKind, holds};
use crate::world::history::{Event, History, Record};
use crate::world::{FaultOutcome, Role, SimTime, logging};

/// A moved pause begins this long before the end of the work.
const LEAD: Duration = Duration::from_millis(1);

/// Less work than this is worth no second run. The requests of an order vary by as much from seed to seed.
const LEAST_WORK: Duration = Duration::from_millis(10);

/// The notes with which a client enters the next step of its order.
const STEPS: [&str; 7] = [
    "acquiring",
    "acquired",
    "stock-seen",
    "lease-checked",
    "order-placed",
    "releasing",
    "lock-lost",
];

impl Scenario {
    /// Returns the scenario with its longest work, and with each written pause at the end of the work of the hold
    /// that it has met in this run. `None` if that would lengthen no hold.
    #[doc(hidden)]
    pub fn with_later_pauses(&self, outcome: &Outcome) -> Option<Self> {
        let mut moved: Vec<(usize, Trigger, &FaultOutcome)> = Vec::new();
        for (place, (written, ran)) in self.faults.iter().zip(&outcome.run.faults).enumerate() {
            moved.extend(
                self.end_of_work(written, ran, &outcome.run.history).map(|it| (place, it, ran)),
            );
        }
        if moved.is_empty() {
            return None;
        }
        let mut later = self.clone().with_fixed_duration(None);
        for (place, end, ran) in &moved {
            let in_same_work = moved.iter().filter(|it| it.1 == *end).map(|it| it.2);
            let lead = LEAD.min(ran.fault.length? / 2);
            let after =
                end.after.saturating_sub(lead).saturating_add(paused_before(ran, in_same_work));
            let fault = &mut later.faults[*place];
            if fault.action != ran.fault.action {
                fault.action = fault.action.renamed(|_| REQUESTER.to_owned());
            }
            fault.start = Start::When(Trigger { after, ..end.clone() });
            if self.uses_shop() {
                let is_hold = end.event == self.start_of_work();
                let hold = later.shop.lock_use.hold.as_mut().filter(|_| is_hold);
                *hold.unwrap_or(&mut later.shop.buyer.work) = (end.after, end.after);
            }
        }
        // A claim lets the run go on from the start of the pause.
        let turns = moved.iter().map(|it| self.turn().saturating_mul(it.1.nth)).max()?;
        let began = moved.iter().filter_map(|it| it.2.began_at).max()?;
        later.duration = later.duration.max(whole_seconds(began.elapsed().saturating_add(turns)));
        Some(later)
    }

    /// Returns the variations of a result of [`Scenario::with_later_pauses`] that its run suggests.
    #[doc(hidden)]
    pub fn with_sharper_pauses(&self, written: &Self, outcome: &Outcome) -> [Option<Self>; 2] {
        [self.with_pauses_before_renewals(written, outcome), self.with_pauses_after_check(outcome)]
    }

    /// Moves the pauses after which a client has dropped its write to the last moment before that write.
    fn with_pauses_after_check(&self, outcome: &Outcome) -> Option<Self> {
        let pauses = &outcome.run.faults[..self.faults.len()];
        let drops = |it: &FaultOutcome| self.drops_write(it, &outcome.run.history);
        let first = pauses.iter().filter(|it| drops(it)).min_by_key(|it| it.began_at)?;
        let delayed = |by: Duration| {
            let mut delayed = self.clone();
            for (fault, ran) in delayed.faults.iter_mut().zip(pauses) {
                if let Start::When(it) = &mut fault.start
                    && ran.fault.action == first.fault.action
                {
                    it.after = it.after.saturating_add(by);
                }
            }
            delayed
        };
        // Only a run without these pauses knows when the write leaves.
        let calm = logging::muted(true, || delayed(self.duration).run(outcome.run.seed)).ok()?;
        let wait = next_request(first, &calm.run.history)?.saturating_since(first.began_at?);
        Some(delayed(Duration::from_micros((wait.as_micros() as u64).checked_sub(1)?)))
    }

    /// Whether a client sends the store nothing more for the order in which it was paused.
    fn drops_write(&self, pause: &FaultOutcome, history: &History) -> bool {
        matches!(&pause.fault.action, Action::Pause { node } if !self.is_store(node))
            && self.uses_shop()
            && !self.lock.has_stock()
            && pause.began_at.is_some()
            && !has_sent_write(pause, history)
            && next_request(pause, history).is_none()
    }

    fn is_store(&self, node: &str) -> bool {
        self.nodes().iter().any(|it| it.0 == node && it.1 == Role::Store)
    }

    /// Moves each moved pause to just before a renewal. `None` if the run has no renewal in that work.
    fn with_pauses_before_renewals(&self, written: &Self, outcome: &Outcome) -> Option<Self> {
        let trigger = |place: usize| match &self.faults[place].start {
            Start::When(it) if self.faults[place] != written.faults[place] => Some((place, it)),
            _ => None,
        };
        let moved = Vec::from_iter((0..self.faults.len()).filter_map(trigger));
        let mut sooner = self.clone();
        for (place, end) in &moved {
            let Some(renewal) =
                latest_renewal(&outcome.run.faults[*place], end.after, &outcome.run.history)
            else {
                continue;
            };
            let in_same_work = moved.iter().filter(|(_, it)| {
                (&it.node, &it.event, it.nth) == (&end.node, &end.event, end.nth)
            });
            let first = in_same_work.map(|it| it.1.after).min()?;
            let after = renewal.saturating_sub(LEAD) + (end.after - first);
            sooner.faults[*place].start = Start::When(Trigger { after, ..(*end).clone() });
        }
        (sooner.faults != self.faults).then_some(sooner)
    }

    /// Returns the first of these scenarios that oversells.
    pub(super) fn oversells_later(&self, outcome: &Outcome) -> Option<Self> {
        let (later, seed) = (self.with_later_pauses(outcome)?, outcome.run.seed);
        let oversells = |it: &Self| it.shows(seed, ViolationKind::Oversell);
        if oversells(&later) {
            return Some(later);
        }
        let run = logging::muted(true, || later.run(seed)).ok()?;
        later.with_sharper_pauses(self, &run).into_iter().flatten().find(oversells)
    }

    /// Begins a sentence about the result of the moved pauses.
    #[doc(hidden)]
    pub fn moved_since(&self, written: &Self) -> String {
        let moved =
            self.faults.iter().zip(&written.faults).filter(|(later, written)| later != written);
        let starts = Vec::from_iter(moved.map(|it| it.0.start.to_string())).join(", and ");
        format!(
            "the pause came at a lucky moment. With the same pause at a later moment of the longest work ({starts})"
        )
    }

    /// Returns the end of the work of the hold in which a pause has begun.
    fn end_of_work(
        &self,
        written: &Fault,
        ran: &FaultOutcome,
        history: &History,
    ) -> Option<Trigger> {
        // A suspended machine stops its timers too.
        let Action::Pause { node } = &ran.fault.action else { return None };
        let (began, length) = ran.began_at.zip(ran.fault.length)?;
        let before = || history.notes().take_while(|it| it.1.at <= began);
        // A paused store holds up whoever has the lock.
        let is_store = self.is_store(node);
        let steps = before().filter(|it| STEPS.contains(&it.2.kind()));
        let (id, step, note) = steps
            .filter(|it| match is_store {
                true => !matches!(it.2, Note::Acquiring { .. }),
                false => history.name(it.1.node) == node,
            })
            .last()?;
        let event = match note {
            Note::Acquiring { .. } if awaits_grant(written) => self.start_of_work(),
            Note::Acquired { .. } => self.start_of_work(),
            Note::StockSeen { .. } | Note::LeaseChecked { .. } => note.kind(),
            _ => return None,
        };
        let (work, is_before_work) = (self.work_after(event, history)?, event != note.kind());
        let left = work.saturating_sub(began.saturating_since(step.at));
        let mut meanwhile =
            history.notes().filter(|it| it.1.at > began && it.1.at < began + length);
        // A client that writes at once after a rival's read can do no worse.
        let is_late_enough = left <= LEAST_WORK
            || length >= left && meanwhile.any(|it| matches!(it.2, Note::StockSeen { .. }));
        if !is_before_work && is_late_enough && !self.drops_write(ran, history) {
            return None;
        }
        let is_named = written.action == ran.fault.action && !is_store;
        let alike = before().filter(|it| (is_before_work || it.0 <= id) && it.2.kind() == event);
        let earlier = alike.filter(|it| !is_named || it.1.node == step.node).count() as u32;
        Some(Trigger {
            node: is_named.then(|| node.clone()),
            event: event.to_owned(),
            nth: earlier + u32::from(is_before_work),
            after: work,
        })
    }

    /// Returns the longest work that follows a kind of note.
    fn work_after(&self, event: &str, history: &History) -> Option<Duration> {
        if !self.uses_shop() {
            // Only the run knows the user's own work. A pause after the longest hold would miss all others.
            let whole = holds(history).into_iter().filter(|it| it.ended_by == HoldEnd::Released);
            return whole.map(|it| it.until.saturating_since(it.from)).min();
        }
        let hold = self.shop.lock_use.hold.filter(|_| event == self.start_of_work());
        Some(hold.unwrap_or(self.shop.buyer.work).1)
    }

    /// Returns the note after which a holder works. A user's own worker and the holder of a permit read no stock.
    fn start_of_work(&self) -> &'static str {
        if self.lock.permits() > 1 || !self.uses_shop() { "acquired" } else { "stock-seen" }
    }
}

/// Whether a pause is meant for a client that has the lock on the servers, and not for one that waits for its turn.
fn awaits_grant(pause: &Fault) -> bool {
    let is_at_key = matches!(&pause.start, Start::When(it) if it.event == "key-set");
    pause.action.nodes() == [HOLDER] || is_at_key && pause.action.nodes() == [REQUESTER]
}

fn is_request_to_store(record: &Record, history: &History) -> bool {
    matches!(record.event, Event::Sent(it) if history.role(history.message(it).to) == Some(Role::Store))
}

/// Whether a client has sent the store a request between the start of its last work and its pause.
fn has_sent_write(pause: &FaultOutcome, history: &History) -> bool {
    let nodes = pause.fault.action.nodes();
    let earlier = history.records().iter().rev().skip_while(|it| Some(it.at) > pause.began_at);
    earlier
        .filter(|it| nodes == [history.name(it.node)])
        .take_while(|it| {
            !matches!(history.note_of(it), Some(Note::Acquired { .. } | Note::StockSeen { .. }))
        })
        .any(|it| is_request_to_store(it, history))
}

/// Returns when a paused client next sends the store a request, unless it releases or loses its lock first.
fn next_request(pause: &FaultOutcome, history: &History) -> Option<SimTime> {
    let (began, nodes) = (pause.began_at?, pause.fault.action.nodes());
    let later = history.records().iter().skip_while(|it| it.at < began);
    later
        .filter(|it| nodes == [history.name(it.node)])
        .take_while(|it| {
            !matches!(history.note_of(it), Some(Note::Releasing { .. } | Note::LockLost { .. }))
        })
        .find(|it| is_request_to_store(it, history))
        .map(|it| it.at)
}

/// Returns when the client has ended its longest silence towards the lock's servers, in whole milliseconds of the
/// work that has come before the pause.
fn latest_renewal(pause: &FaultOutcome, work: Duration, history: &History) -> Option<Duration> {
    let (began, nodes) = (pause.began_at?, pause.fault.action.nodes());
    let is_to_server = |event| matches!(event, Event::Sent(it) if history.role(history.message(it).to) != Some(Role::Store));
    let before = history.records().iter().take_while(|it| it.at < began);
    let sent = before.filter(|it| is_to_server(it.event) && nodes == [history.name(it.node)]);
    let times = Vec::from_iter(sent.map(|it| it.at.elapsed()));
    let start = began.elapsed().saturating_sub(work);
    let in_work = times.windows(2).filter(|it| it[1] > start + LEAST_WORK);
    let ends = in_work.max_by_key(|it| it[1] - it[0])?[1];
    Some(Duration::from_millis((ends - start).as_millis() as u64))
}

/// Returns for how long these pauses have stopped the client before one of them. Pauses in the same work add up.
fn paused_before<'f>(
    pause: &FaultOutcome,
    all: impl Iterator<Item = &'f FaultOutcome>,
) -> Duration {
    let until = pause.began_at.unwrap_or_default().elapsed();
    let mut times = Vec::from_iter(
        all.filter_map(|it| Some((it.began_at?.elapsed(), it.over_at()?.min(until)))),
    );
    times.order();
    let (mut sum, mut reached) = (Duration::ZERO, Duration::ZERO);
    for (from, to) in times {
        sum += to.saturating_sub(from.max(reached));
        reached = reached.max(to);
    }
    sum
}
