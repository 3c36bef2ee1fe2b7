//! Skips the polls of a client whose server has refused the same request, and has not changed since.
//!
//! Each poll draws its latencies and its wait, and sets its timers. Neither process sees it.

use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::{InputId, NodeId, Polling};

use super::Skips;
use crate::history::{Envelope, Event, RecordId, payload_bytes};
use crate::network::LinkId;
use crate::queue::Upcoming;
use crate::running::Running;
use crate::time::SimTime;
use crate::timers::Due;

/// The events of one poll at most: its alarm, the request, the answer, and the alarm of its time-out.
const MOST_EVENTS: u64 = 4;

pub(super) struct Poller {
    /// From the client to its server.
    link: LinkId,
    /// Any alarm of the client.
    alarm: Upcoming,
    polling: Polling,
    due: Due,
    /// No answer takes longer.
    round_trip: Duration,
    /// What the request and the answer take in the history.
    bytes: u64,
    /// The server may give another answer from this time on.
    pub ends: SimTime,
}

impl Poller {
    pub fn owns(&self, event: &Upcoming) -> bool {
        *event == self.alarm
    }

    /// Returns the most events in a time, and that time.
    pub const fn rate(&self) -> (u64, Duration) {
        (MOST_EVENTS, self.polling.wait.0)
    }
}

impl Running {
    /// Returns the next poll of a client, if the run may skip polls.
    pub(super) fn poll_of(&self, id: NodeId) -> Option<Polling> {
        let machine = self.nodes[usize::from(id.0)].machine.as_ref();
        machine.filter(|_| self.idle.skips == Skips::TicksAndPolls)?.polling()
    }

    /// Returns the clients whose polls are refused. Under a fixed latency they can poll at the same instant, and keep their order.
    pub(super) fn pollers(&self, now: SimTime) -> Vec<Poller> {
        let nodes = (0..self.nodes.len()).map(|it| NodeId(it as u16));
        let mut all: Vec<Poller> = nodes.filter_map(|node| self.poller(node, now)).collect();
        all.order_by_key(|client| client.due);
        all
    }

    fn poller(&self, id: NodeId, now: SimTime) -> Option<Poller> {
        let (polling, client) = (self.poll_of(id)?, &self.nodes[usize::from(id.0)]);
        let due = client.timers.due_if_only(polling.timer).filter(|_| client.is_undisturbed())?;
        let (_, answer) = self.delivery(RecordId(polling.answer.0))?;
        let (asked, request) = self.delivery(self.kernel.history.record(answer.sent)?.cause?)?;
        // A time-out that comes before the next poll wakes the client, even after an answer.
        let within = polling.timeout.saturating_sub(polling.wait.1) / 2;
        let clear =
            |from| self.network.clear_link(answer.connection, from, self.kernel.now, within);
        let (link, back) = clear(id).zip(clear(answer.from))?;
        let server = Some(&self.nodes[usize::from(link.to.0)]).filter(|it| it.is_undisturbed())?;
        let lasts = server.machine.as_ref()?.refuses_for(asked, server.clock.get().read(now))?;
        Some(Poller {
            link,
            alarm: Upcoming::Alarm { node: id, incarnation: client.incarnation },
            polling,
            due,
            round_trip: self.network.longest(link).saturating_add(self.network.longest(back)),
            bytes: payload_bytes(&request.message) + payload_bytes(&answer.message),
            ends: now + lasts,
        })
    }

    fn delivery(&self, id: RecordId) -> Option<(InputId, &Envelope)> {
        let history = &self.kernel.history;
        let Event::Delivered(message) = history.record(id)?.event else { return None };
        Some((InputId(id.0), history.message(message)))
    }

    /// Skips each poll that has its answer before `end` for certain.
    pub(super) fn skip_polls(&mut self, poller: &Poller, end: SimTime) {
        let Poller { link, polling: Polling { timer, timeout, .. }, mut due, .. } = *poller;
        let Self { kernel, network, nodes, events, .. } = self;
        let client = &mut nodes[usize::from(link.from.0)];
        let (Some(machine), clock) = (&mut client.machine, client.clock.get()) else { return };
        let (timers, back) = (&mut client.timers, LinkId { from: link.to, to: link.from });
        let mut polls = 0;
        while due.0 + poller.round_trip < end {
            // The alarm of an earlier time-out is an event too, and budgets count events.
            *events += 2 + timers.ring_until(due);
            let limit = clock.read(due.0).mono + timeout;
            _ = timers.set(timer, limit, (clock.when(limit, due.0), kernel.queue.reserve()));
            let asked = network.skip_message(link, due.0);
            let answered = network.skip_message(back, asked);
            *events += timers.ring_until((answered, kernel.queue.reserve()));
            let next = machine.skip_poll(clock.read(answered).mono);
            due = (clock.when(next, answered), kernel.queue.reserve());
            _ = timers.set(timer, next, due);
            polls += 1;
        }
        kernel.queue.remove(|_, event| poller.owns(event));
        for &(at, turn) in timers.alarms() {
            kernel.queue.push_in_turn(at, turn, poller.alarm);
        }
        kernel.history.count_skipped(polls, 2 * polls, polls * poller.bytes);
    }
}
