//! Reads from a run what the client did under the faults. The next run of an attempt aims at these
//! times.
//!
//! For example, a holder learns after 20 s of its 60 s of work that it has lost the lock, and does
//! not write. That run loses no data. So this module proposes a run whose work ends just before
//! then.
//!
//! It follows only the client's first hold that has not ended before the faults begin.

use std::time::Duration;

use fencepost_core::message::Message;
use fencepost_core::note::Note;
use fencepost_core::shop::ShopRequest;
use fencepost_faults::Action;
use fencepost_world::Role;
use fencepost_world::history::{Envelope, Event, History};
use fencepost_world::judge::{Hold, HoldEnd, holds};

use crate::base::JUST_BEFORE;
use crate::moments::{INSTANT, time};
use crate::place::{Placed, fault};
use crate::spot::Spot;
use crate::subject::Experiment;

/// What the client of the spot did under the faults.
#[derive(Clone)]
pub struct Conduct {
    pub write: Option<Write>,
    /// Whether no other client got the lock before its hold had ended.
    pub was_unrivalled: bool,
    /// If a write has arrived after its hold and just before the next grant, the same run in which
    /// that write takes as long as the slowest message before the fault.
    pub with_slowest_write: Option<Experiment>,
    /// Whether a session has ended after an outage and its next grant. It may have had the lock by
    /// that session.
    pub races_session: bool,
    pub straggler: Option<Straggler>,
    /// When its hold ended.
    pub left_at: Option<Duration>,
    /// If it has stopped without a write, the same run with work that ends just before that.
    pub with_shorter_work: Option<Experiment>,
    /// The time from the grant of a rival until its own, if that rival came after the fault and has
    /// left before.
    pub rival_is_early_by: Option<Duration>,
}

/// A write of the client that has reached its store.
#[derive(Clone)]
pub struct Write {
    pub sent: Duration,
    pub arrived: Duration,
    pub store: String,
}

/// A message that the client had given up, and that has arrived after its release.
#[derive(Clone, Copy)]
pub struct Straggler {
    /// When the client had finished its release.
    pub released: Duration,
    pub arrived: Duration,
}

impl Spot<'_> {
    /// Reads what the client did in its first hold that has not ended before the faults.
    /// `before_faults` repeats the run until its faults begin, with all its messages.
    pub fn conduct(
        &self,
        placed: &Placed,
        history: &History,
        before_faults: &dyn Fn() -> Option<History>,
    ) -> Conduct {
        let all_holds = holds(history);
        let own_index = all_holds.iter().position(|it| {
            history.name(it.node) == self.base.client && time(it.until) >= placed.begins
        });
        let own_hold = own_index.map(|index| &all_holds[index]);
        let next_hold = own_index.and_then(|index| all_holds.get(index + 1));
        let holds_up_to_own = &all_holds[..own_index.map_or(0, |index| index + 1)];
        let granted_at = own_hold.map(|it| time(it.from)).unwrap_or_default();
        let left_at = own_hold.filter(|it| it.ended_by != HoldEnd::Open).map(|it| time(it.until));

        let writes = self.writes(history);
        let with_slowest_write = self.racing_write(&writes, left_at, next_hold).and_then(|write| {
            // The slowest message may be a heartbeat or a poll.
            let whole = if history.lacks_messages() { Some(before_faults()?) } else { None };
            self.slowed(placed, whole.as_ref().unwrap_or(history), write.sent, &write.store)
        });
        let write = self.write_of_hold(writes, granted_at.max(placed.begins), left_at);
        let has_stopped = left_at.is_some() && write.is_none() && !self.facts.is_role;
        let with_shorter_work =
            if has_stopped { self.shortened(placed, history, holds_up_to_own) } else { None };

        let is_granted_after_outage = placed.back.is_some() && granted_at > placed.begins;
        Conduct {
            races_session: is_granted_after_outage && session_expires_after(history, granted_at),
            straggler: self.straggler(placed, history),
            write,
            with_slowest_write,
            was_unrivalled: own_hold.is_some_and(|own| is_unrivalled(own, &all_holds)),
            left_at,
            with_shorter_work,
            rival_is_early_by: rival_is_early_by(placed, holds_up_to_own),
        }
    }

    /// Returns the first write that has arrived after the client's hold and just before the next.
    fn racing_write<'w>(
        &self,
        writes: &'w [Write],
        left_at: Option<Duration>,
        next_hold: Option<&Hold>,
    ) -> Option<&'w Write> {
        let left_at = left_at?;
        let next_grant_at = time(next_hold?.from);
        let is_racing =
            |at: Duration| left_at < at && (at..at + self.base.lead).contains(&next_grant_at);
        writes.iter().find(|it| is_racing(it.arrived))
    }

    /// Returns the write that the next run aims at. `None` if none of them was sent between
    /// `earliest_at` and one lead after the hold.
    fn write_of_hold(
        &self,
        writes: Vec<Write>,
        earliest_at: Duration,
        left_at: Option<Duration>,
    ) -> Option<Write> {
        let mut in_hold = writes.into_iter().filter(|write| {
            write.sent >= earliest_at && left_at.is_none_or(|at| write.sent <= at + self.base.lead)
        });
        // The last write of a leader before it stops is the latest one.
        if self.facts.is_role && left_at.is_some() { in_hold.next_back() } else { in_hold.next() }
    }

    /// Returns all writes of the client that have arrived.
    fn writes(&self, history: &History) -> Vec<Write> {
        let client = history.nodes.iter().position(|it| *it == self.base.client);
        let mut all = Vec::new();
        for record in history.records() {
            if let Event::Delivered(id) = record.event
                && let message = history.message(id)
                && Some(usize::from(message.from.0)) == client
                && is_write(history, &message.message)
            {
                let store = history.name(message.to).to_owned();
                let sent = time(history.sent_at(message));
                all.push(Write { sent, arrived: time(record.at), store });
            }
        }
        all
    }

    /// Returns the last message that the client's first release since the faults has overtaken.
    /// Only messages from before the end of the faults count.
    fn straggler(&self, placed: &Placed, history: &History) -> Option<Straggler> {
        let (release_id, release, _) = history.notes().find(|(_, record, note)| {
            matches!(note, Note::Released { .. })
                && time(record.at) > placed.begins
                && history.name(record.node) == self.base.client
        })?;
        let is_old = |it: &Envelope| {
            it.from == release.node
                && it.sent < release_id
                && time(history.sent_at(it)) < placed.over
        };
        let mut later = history.records()[release_id.0 as usize..].iter();
        let last = later
            .rfind(|it| matches!(it.event, Event::Delivered(id) if is_old(history.message(id))))?;
        Some(Straggler { released: time(release.at), arrived: time(last.at) })
    }

    /// See [`Conduct::with_slowest_write`].
    fn slowed(
        &self,
        placed: &Placed,
        history: &History,
        sent: Duration,
        store: &str,
    ) -> Option<Experiment> {
        let from = self.base.client.clone();
        let to = store.to_owned();
        let before = history.records().iter().take_while(|it| time(it.at) < placed.begins);
        let latencies = before.filter_map(|record| {
            let Event::Delivered(id) = record.event else { return None };
            Some(record.at.saturating_since(history.sent_at(history.message(id))))
        });
        let slowest = latencies.filter(|it| *it < self.base.lead).max()?;
        let mut slowed = placed.experiment.clone();
        let action = Action::HoldMessage { from, to, message: None };
        slowed.faults.push(fault(sent - INSTANT, Some(slowest), action));
        Some(slowed)
    }

    /// Returns the run in which the work ends just before the last of these holds has ended.
    fn shortened(&self, placed: &Placed, history: &History, holds: &[Hold]) -> Option<Experiment> {
        let base = self.base;
        let (own, earlier) = holds.split_last()?;
        let reads_within = base.works_from.saturating_sub(*base.grants.first()?);
        // The work ends one `JUST_BEFORE` early. The second one is a safety margin.
        let work =
            own.until.saturating_since(own.from).checked_sub(reads_within + 2 * JUST_BEFORE)?;
        let saved = placed.experiment.workload.work.checked_sub(work)?;
        let mut shorter = placed.experiment.clone();
        shorter.workload.work = work;
        // All clients have the same work. The earlier holders wait for their writes instead, so
        // that they leave on time.
        for hold in earlier {
            let is_holders_write = |it: &&Envelope| {
                it.from == hold.node
                    && history.sent_at(it) > hold.from
                    && is_write(history, &it.message)
            };
            let write = history
                .messages()
                .iter()
                .find(is_holders_write)
                .filter(|it| history.sent_at(it) <= hold.until)?;
            let would_time_out = saved + base.lead > self.facts.store_timeout;
            if would_time_out || history.role(write.to) != Some(Role::Store) {
                return None;
            }
            let [from, to] = [write.from, write.to].map(|node| history.name(node).to_owned());
            let begins = time(history.sent_at(write)).checked_sub(saved + JUST_BEFORE)?;
            let action = Action::HoldMessage { from, to, message: None };
            shorter.faults.push(fault(begins, Some(saved + JUST_BEFORE), action));
        }
        Some(shorter)
    }
}

/// See [`Conduct::was_unrivalled`].
fn is_unrivalled(own: &Hold, holds: &[Hold]) -> bool {
    holds.iter().all(|it| it.node == own.node || it.from >= own.until)
}

/// See [`Conduct::rival_is_early_by`]. The last of the holds is the client's own.
fn rival_is_early_by(placed: &Placed, holds: &[Hold]) -> Option<Duration> {
    let [.., rival, own] = holds else { return None };
    let is_early = time(rival.from) > placed.begins && rival.until <= own.from;
    is_early.then(|| own.from.saturating_since(rival.from))
}

fn session_expires_after(history: &History, from: Duration) -> bool {
    history.notes().any(|(_, record, note)| {
        matches!(note, Note::ZooKeeper { event: "session-expired", .. }) && time(record.at) > from
    })
}

fn is_write(history: &History, message: &Message) -> bool {
    !matches!(history.shop_request(message), None | Some(ShopRequest::Read { .. }))
}
