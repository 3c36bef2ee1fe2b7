//! Stops the world at each message of a copy, so that a search can begin a fault before it or while it is on its way.

use std::time::Duration;

use fencepost_models::machine::NodeId;
use fencepost_models::message::Message;
use fencepost_search::State;

use super::Harness;
use super::ending::MOST_MEMORY;
use crate::serve::gateway::ClientId;
use crate::trial::beliefs::Beliefs;
use crate::trial::copies::CopyProcess;
use crate::trial::moments::Activity;
use crate::trial::search::active::View;
use crate::trial::servers::statement::Purpose;
use crate::trial::servers::wire::statement;
use crate::trial::shop::HttpRequest;
use crate::trial::steps::{Request, Step};
use crate::world::SimTime;
use crate::world::history::{Event, History, Record};
use crate::world::live::Live;

/// The latency of the copies' links in a search. A fault needs some time in which a message is on its way.
pub const LATENCY: Duration = Duration::from_micros(1);

/// The copies wait for the events within this time after their turn, so that they get their answers as without a search.
const SAME_TURN: Duration = Duration::from_micros(50);

/// The place of a turn of the world among the turns of the copies.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Turn {
    /// The copies have run until a later time. Their new output and requests have to wait until then.
    Before(SimTime),
    #[default]
    Whole,
    /// The copies have not run since the last turn.
    After,
}

/// The requests that wait until a fault has begun, or until their copy's pause is over.
#[derive(Default)]
pub struct Parked {
    pub commands: Vec<(NodeId, Vec<ClientId>)>,
    requests: Vec<HttpRequest>,
    /// The copies that have not run since their pause. Their timers fire before any answer to a parked request comes.
    pub resumed: Vec<usize>,
}

pub fn view<'v>(
    steps: &'v [Step],
    beliefs: &'v Beliefs,
    names: &'v [String],
    copies: &[CopyProcess],
    world: &Live<'_>,
) -> View<'v> {
    let running = (0..copies.len()).filter(|copy| copies[*copy].runs()).collect();
    View {
        steps,
        beliefs,
        copies: names,
        running,
        is_half_full: world.history().memory() > MOST_MEMORY / 2,
    }
}

impl Harness<'_> {
    /// Returns the time of the next turn: that of the next event, or the one until which the copies have run.
    pub(super) fn wait_for_step(&mut self, next: Option<SimTime>) -> Option<SimTime> {
        let has_begun = self.progress.began.is_some() && self.progress.end.is_none();
        let until = match self.progress.turn {
            Turn::Before(until) => until,
            _ if has_begun && next.is_some_and(|at| at <= self.clock.now() + SAME_TURN) => {
                self.progress.turn = Turn::After;
                return next;
            }
            _ => self.wait_until(next)?,
        };
        let earlier = next.filter(|at| has_begun && *at < until);
        self.progress.turn = if earlier.is_some() { Turn::Before(until) } else { Turn::Whole };
        earlier.or(Some(until))
    }

    /// Follows a message from or to a copy.
    pub(super) fn hear_step(&mut self, history: &History, record: &Record, beliefs: &Beliefs) {
        if let Event::Closed(connection) = record.event
            && let Some(active) = self.series.as_mut().and_then(|it| it.active.as_mut())
        {
            active.hear_close(connection, beliefs, history);
        }
        let (Event::Sent(id)
        | Event::Blocked(id)
        | Event::Held(id)
        | Event::Delivered(id)
        | Event::Lost { message: id, .. }) = record.event
        else {
            return;
        };
        let (sent, protocol) = (history.message(id), self.gateway.borrow().protocol);
        match (record.event, beliefs.copy(sent.from), beliefs.copy(sent.to)) {
            (_, None, None) => {}
            (Event::Sent(_), Some(copy), _) => {
                self.steps.sent(
                    copy,
                    Request::of(protocol, &sent.message),
                    sent.connection,
                    history.name(sent.to),
                    beliefs,
                );
                if beliefs.holds(copy)
                    || beliefs.owns(copy)
                    || statement(&sent.message).is_some_and(|it| it.purpose == Purpose::Write)
                {
                    self.progress.bursts.work(copy, record.at);
                }
                if let Some(statement) = statement(&sent.message) {
                    self.observations.jobs.sent(copy, sent.connection, statement, record.at);
                    if statement.purpose > Purpose::Session {
                        self.progress.statements.push((sent.from, statement.name.clone()));
                    }
                }
                if let Some(active) = self.series.as_mut().and_then(|it| it.active.as_mut())
                    && (beliefs.granting.has(sent)
                        || protocol.names_lock(&sent.message, &beliefs.lock()))
                {
                    active.hear_request(sent, beliefs, history);
                }
                if protocol.releases(&sent.message, &beliefs.lock()) {
                    self.steps.release(copy);
                }
            }
            (Event::Sent(_), _, Some(copy)) => {
                self.steps.coming(copy, record.at, sent.connection, beliefs);
                if sent
                    .message
                    .get()
                    .is_some_and(|it| self.observations.jobs.answered(sent.connection, it))
                    && beliefs.infers_jobs
                {
                    self.progress.jobs.push(copy);
                }
                // A copy that is refused may end before the holder prints its line.
                let is_refused =
                    beliefs.state(copy) == State::Waiting && beliefs.is_taken_from(copy);
                self.observations.rivals.extend(is_refused.then_some(copy));
            }
            (event, ..) => self
                .series
                .iter_mut()
                .filter_map(|it| it.active.as_mut())
                .for_each(|it| it.hear(event)),
        }
    }

    /// Gives the series its turn. Returns whether a fault has begun or ended.
    pub(super) fn follow_series(&mut self, activity: &[Activity], world: &mut Live<'_>) -> bool {
        let Some(series) = self.series.as_mut().filter(|_| self.progress.closing.is_none()) else {
            return false;
        };
        let beliefs = self.beliefs.borrow();
        let view =
            view(&self.steps.all, &beliefs, &self.scheduler.targets.copies, &self.copies, world);
        let has_changed = series.turn(activity, &view, world);
        if has_changed {
            let late = series.active.as_ref().and_then(|it| it.late_copy());
            self.hold_back(late, world);
            self.progress.has_new_fault = true;
        }
        has_changed
    }

    /// Returns the requests to the shop that may go out now.
    pub(super) fn admit_requests(
        &mut self,
        new: Vec<HttpRequest>,
        world: &mut Live<'_>,
    ) -> Vec<HttpRequest> {
        if self.series.is_none() {
            return new;
        }
        for http in new {
            let request = Request::of(self.gateway.borrow().protocol, &Message::Shop(http.request));
            self.steps.before(http.copy, request, &self.beliefs.borrow());
            self.progress.parked.requests.push(http);
        }
        self.schedule_faults(world);
        let all = std::mem::take(&mut self.progress.parked.requests).into_iter();
        let (parked, free) = all.partition(|it| self.must_wait(it.copy));
        self.progress.parked.requests = parked;
        free
    }

    /// Returns the connections whose commands may go out now.
    pub(super) fn admit_commands(
        &mut self,
        new: Vec<(NodeId, Vec<ClientId>)>,
        world: &mut Live<'_>,
    ) -> Vec<(NodeId, Vec<ClientId>)> {
        if self.series.is_none() {
            return new;
        }
        for (node, ids) in &new {
            let (mut gateway, beliefs) = (self.gateway.borrow_mut(), self.beliefs.borrow());
            let protocol = gateway.protocol;
            for id in ids {
                if let Some((message, copy)) = gateway.peek(*id).zip(beliefs.copy(*node)) {
                    self.steps.before(copy, Request::of(protocol, message), &beliefs);
                }
            }
        }
        if !new.is_empty() {
            self.follow_series(&[], world);
        }
        let all = std::mem::take(&mut self.progress.parked.commands).into_iter().chain(new);
        let (parked, free) = all.partition(|it| {
            self.beliefs.borrow().copy(it.0).is_some_and(|copy| self.must_wait(copy))
        });
        self.progress.parked.commands = parked;
        free
    }

    /// A copy that stops before a request has not sent it. A new fault begins only when this turn is over.
    fn must_wait(&self, copy: usize) -> bool {
        self.progress.has_new_fault
            || self.observations.is_paused(copy)
            || self.progress.parked.resumed.contains(&copy)
    }
}
