//! Moves a written pause to where it lengthens the hold.
//!
//! A buyer's work is a sleep, and a sleep goes on during a pause. So 15 s of work with a pause of 29 s at their start
//! take 29 s. Work that computes would take 44 s, and so does the sleep if the pause comes at its end.
//!
//! A renewed lease has a second bad moment: it is oldest just before a renewal.

use std::time::Duration;

use fencepost_faults::{Action, Fault, REQUESTER, Start, Trigger};
use fencepost_models::lean::Order as _;
use fencepost_models::note::Note;

use super::duration::whole_seconds;
use super::{Outcome, Scenario};
use crate::judge::{HoldEnd, ViolationKind, holds};
use crate::world::history::{Event, History};
use crate::world::{FaultOutcome, Role, logging};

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
    /// Returns the scenario with its longest work, and with each written pause at the end of the work that it has met
    /// in this run. `None` if that would lengthen no hold.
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
            let after = (end.after - lead).saturating_add(paused_before(ran, in_same_work));
            let fault = &mut later.faults[*place];
            fault.action =
                fault.action.renamed(|_| end.node.as_deref().unwrap_or(REQUESTER).to_owned());
            fault.start = Start::When(Trigger { after, ..end.clone() });
            if self.uses_shop() {
                let is_hold = self.is_hold_after(&end.event);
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

    /// Returns the result of [`Scenario::with_later_pauses`] with each moved pause just before a renewal. `None` if
    /// its run has no renewal in that work.
    #[doc(hidden)]
    pub fn with_pauses_before_renewals(&self, written: &Self, outcome: &Outcome) -> Option<Self> {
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

    /// Returns the first of these two scenarios that oversells.
    pub(super) fn oversells_later(&self, outcome: &Outcome) -> Option<Self> {
        let (later, seed) = (self.with_later_pauses(outcome)?, outcome.run.seed);
        let oversells = |it: &Self| it.shows(seed, ViolationKind::Oversell);
        if oversells(&later) {
            return Some(later);
        }
        let run = logging::muted(true, || later.run(seed)).ok()?;
        later.with_pauses_before_renewals(self, &run).filter(oversells)
    }

    /// Begins a sentence about the result of the moved pauses.
    #[doc(hidden)]
    pub fn moved_since(&self, written: &Self) -> String {
        let moved =
            self.faults.iter().zip(&written.faults).filter(|(later, written)| later != written);
        let starts = Vec::from_iter(moved.map(|it| it.0.start.to_string())).join(", and ");
        format!(
            "the work went on during the pause. With the same pause at a later moment of the longest work ({starts})"
        )
    }

    /// Returns the end of the work in which a pause has begun.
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
        let own = before().filter(|it| history.name(it.1.node) == node);
        let (id, step, note) = own.filter(|it| STEPS.contains(&it.2.kind())).last()?;
        let work = self.work_after(note, history)?;
        let left =
            work.checked_sub(began.saturating_since(step.at)).filter(|it| *it > LEAST_WORK)?;
        let mut meanwhile =
            history.notes().filter(|it| it.1.at > began && it.1.at < began + length);
        // This client writes at once after a rival's read. A later pause can do no more.
        if length >= left && meanwhile.any(|it| matches!(it.2, Note::StockSeen { .. })) {
            return None;
        }
        let is_named = written.action == ran.fault.action;
        let alike = before().filter(|it| it.0 <= id && it.2.kind() == note.kind());
        let nth = alike.filter(|it| !is_named || it.1.node == step.node).count() as u32;
        Some(Trigger {
            node: is_named.then(|| node.clone()),
            event: note.kind().to_owned(),
            nth,
            after: work,
        })
    }

    /// Returns the longest work that follows a note.
    fn work_after(&self, note: &Note, history: &History) -> Option<Duration> {
        if !matches!(
            note,
            Note::Acquired { .. } | Note::StockSeen { .. } | Note::LeaseChecked { .. }
        ) {
            return None;
        }
        if !self.uses_shop() {
            // Only the run knows the user's own work. A pause after the longest hold would miss all others.
            let whole = holds(history).into_iter().filter(|it| it.ended_by == HoldEnd::Released);
            return whole.map(|it| it.until.saturating_since(it.from)).min();
        }
        let hold = self.shop.lock_use.hold.filter(|_| self.is_hold_after(note.kind()));
        Some(hold.unwrap_or(self.shop.buyer.work).1)
    }

    /// The holder of a permit reads no stock.
    fn is_hold_after(&self, event: &str) -> bool {
        event == if self.lock.permits() > 1 { "acquired" } else { "stock-seen" }
    }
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
