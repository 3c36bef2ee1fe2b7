//! Finds the faults that have stopped a client or held up its requests, and names a fault with its size.
//!
//! A partition counts only if the history has a message that it blocked, and so on. That it was active is no proof.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_faults::{Action, FaultClass};

use super::Run;
use super::exchanges::Exchange;
use crate::describe::joins;
use crate::words::{as_it_struck, spaced};
use crate::world::history::{Envelope, Event, FaultId, RecordId};
use crate::world::{FaultOutcome, SimTime};

/// What one fault has done on the way to a violation.
#[derive(Clone)]
pub struct Link {
    pub fault: FaultId,
    /// It fits after "because".
    pub clause: String,
    /// The clause without its subject, if the fault has held a request up.
    pub effect: Option<String>,
    /// Whether the history proves it to be a cause. Any other link is dropped if the seed fails without its fault too.
    pub is_certain: bool,
    /// Whether it is the likeliest cause. That makes it certain only if the failure needs no other fault.
    pub is_main: bool,
    /// For how long it has kept a client from its work.
    pub lasted: Duration,
    /// Whether it has killed the client, or made a request fail.
    pub is_final: bool,
}

impl Link {
    pub const fn new(fault: FaultId, clause: String, is_certain: bool) -> Self {
        Self {
            fault,
            clause,
            effect: None,
            is_certain,
            is_main: false,
            lasted: Duration::ZERO,
            is_final: false,
        }
    }
}

/// A period of the run, with both ends.
#[derive(Clone, Copy)]
pub struct Span(pub SimTime, pub SimTime);

impl Span {
    pub fn length(self) -> Duration {
        self.1.saturating_since(self.0)
    }

    pub fn within(self, other: Self) -> Option<Self> {
        Some(Self(self.0.max(other.0), self.1.min(other.1))).filter(|it| it.0 <= it.1)
    }
}

/// A fault that has had an effect.
#[derive(Clone, Copy)]
pub struct Struck<'r> {
    pub id: FaultId,
    pub action: &'r Action,
    pub span: Span,
}

impl Struck<'_> {
    pub const fn stops_process(&self) -> bool {
        matches!(
            self.action.kind().class(),
            FaultClass::Stops | FaultClass::Kills | FaultClass::CutsPower
        )
    }
}

impl<'r> Run<'r> {
    pub fn fault(&self, id: FaultId) -> &'r FaultOutcome {
        &self.outcome.run.faults[id.0 as usize]
    }

    /// Returns the faults that were active in a period, without those that the failure does not need.
    pub fn struck(&self, during: Span) -> impl Iterator<Item = Struck<'r>> {
        (0..).map(FaultId).zip(&self.outcome.run.faults).filter_map(move |(id, it)| {
            let began = it.began_at.filter(|_| it.fired && !self.needless.contains(&id))?;
            let end = match it.fault.length {
                _ if it.fault.is_instant() => began,
                Some(length) => began + length,
                None => self.history.end(),
            };
            let span = Span(began, end);
            span.within(during).map(|_| Struck { id, action: &it.fault.action, span })
        })
    }

    pub fn is_on(&self, fault: &Struck<'_>, node: NodeId) -> bool {
        !fault.action.kind().is_of_links() && fault.action.nodes() == [self.name(node)]
    }

    pub fn is_between(&self, fault: &Struck<'_>, one: NodeId, other: NodeId) -> bool {
        let (one, other) = (self.name(one), self.name(other));
        fault.action.kind().is_of_links()
            && (joins(fault.action, one, other) || joins(fault.action, other, one))
    }

    /// Returns the fault whose begin or end has caused a record.
    pub fn fault_behind(&self, record: RecordId) -> Option<FaultId> {
        match self.history.record(self.history.record(record)?.cause?)?.event {
            Event::FaultBegan(it) | Event::FaultEnded(it) => Some(it),
            _ => None,
        }
    }

    /// Names a fault with its size: `a partition of 40 s`. Its time tells it from others of its kind.
    pub fn noun(&self, id: FaultId) -> String {
        let fault = as_it_struck(self.history, self.fault(id));
        let length = fault.length.map(spaced);
        let of = length.as_ref().map_or(" without an end".to_owned(), |it| format!(" of {it}"));
        let lasting = format!(" for {}", length.as_deref().unwrap_or("good"));
        let down = length.map(|it| format!(" (down for {it})")).unwrap_or_default();
        let noun = match &fault.action {
            Action::Pause { node } => format!("a pause of {node}{lasting}"),
            Action::Suspend { node } => format!("a suspension of {node}{lasting}"),
            Action::Crash { node } => format!("a crash of {node}{down}"),
            Action::PowerLoss { node } => format!("a power loss of {node}{down}"),
            Action::EmptyDisk { node } => format!("a crash of {node} with the loss of its disk"),
            Action::Partition(_) => format!("a partition{of}"),
            Action::OneWayPartition(_) => format!("a one-way partition{of}"),
            Action::Delay { by, .. } => format!("a network delay of {}", spaced(*by)),
            Action::HoldMessage { .. } => format!("a message delay{of}"),
            Action::DropConnection(_) => "a broken connection".to_owned(),
            Action::ClockJump { node, by_nanos } => {
                let way = if *by_nanos < 0 { "back" } else { "forward" };
                let step = spaced(Duration::from_nanos(by_nanos.unsigned_abs()));
                format!("a clock jump of {step} {way} on {node}")
            }
            Action::ClockDrift { node, ppm } if ppm % 10_000 == 0 => {
                format!("a clock drift of {:+} % on {node}", ppm / 10_000)
            }
            Action::ClockDrift { node, ppm } => format!("a clock drift of {ppm:+} ppm on {node}"),
            Action::SlowDisk { node, by } => format!("a disk delay of {} on {node}", spaced(*by)),
            Action::Failover { .. } => "a planned failover".to_owned(),
        };
        noun + &self.when(id)
    }

    fn when(&self, id: FaultId) -> String {
        let kind = self.fault(id).fault.kind();
        let alike =
            self.outcome.run.faults.iter().filter(|it| {
                it.fired && it.fault.kind() == kind && it.began_at <= Some(self.until)
            });
        let step = self.steps.iter().find(|it| it.fault == Some(id)).map(|it| it.at);
        let at = step.or(self.fault(id).began_at).filter(|_| alike.count() > 1);
        at.map(|it| format!(" at {it}")).unwrap_or_default()
    }

    /// Returns the pauses and the deaths of a client in a period.
    pub fn stops(&self, client: NodeId, during: Span) -> Vec<Link> {
        let own = self.struck(during).filter(|it| it.stops_process() && self.is_on(it, client));
        let link = |it: Struck<'_>| {
            let (name, when) = (self.name(client), self.when(it.id));
            let length = self.fault(it.id).fault.length;
            let length = length.map_or("good".to_owned(), spaced);
            let clause = match it.action {
                Action::Pause { .. } => format!("{name} paused for {length}{when}"),
                Action::Suspend { .. } => format!("{name} was suspended for {length}{when}"),
                Action::PowerLoss { .. } => format!("{name} lost power{when}"),
                _ => format!("{name} crashed{when}"),
            };
            let is_final = it.action.kind().class() != FaultClass::Stops;
            let lasted = if is_final { during } else { it.span.within(during)? }.length();
            Some(Link { lasted, is_final, ..Link::new(it.id, clause, false) })
        };
        own.filter_map(link).collect()
    }

    /// Returns the faults that have held up some requests of a client, or their replies, in a period.
    pub fn holdups(
        &self,
        client: NodeId,
        during: Span,
        is_wanted: &dyn Fn(&Exchange<'_>) -> bool,
    ) -> Vec<Link> {
        // Each link has the begin of its first holdup, and the length of the one that it names.
        let mut all: Vec<(Link, SimTime, Duration)> = Vec::new();
        let own = self.exchanges.all.iter().filter(|it| it.client == client && !it.is_push());
        for exchange in own.filter(|it| self.at(it.sent) <= during.1 && is_wanted(it)) {
            for (fault, span, what) in self.in_the_way(exchange) {
                let Some(span) = span.within(during) else { continue };
                let verb = match self.fault(fault).fault.kind().class() {
                    FaultClass::Kills | FaultClass::CutsPower | FaultClass::Other => "interrupted",
                    _ => "held up",
                };
                let effect = || Some(format!("{verb} {what}"));
                let clause = || format!("{} {verb} {what}", self.noun(fault));
                let place = all.iter().position(|it| it.0.fault == fault).unwrap_or_else(|| {
                    let link = Link { effect: effect(), ..Link::new(fault, clause(), false) };
                    all.push((link, span.0, span.length()));
                    all.len() - 1
                });
                let (link, since, named) = &mut all[place];
                // The first request stands for its retries, unless a later one has waited far longer.
                if span.length() > 2 * *named + super::LATE {
                    (link.clause, link.effect, *named) = (clause(), effect(), span.length());
                }
                link.lasted = link.lasted.max(span.1.saturating_since(*since));
                link.is_final |= exchange.closed.is_some();
            }
        }
        all.into_iter().map(|it| it.0).collect()
    }

    /// Returns each fault that an exchange has met, with the time that this part of it took, and words for that part.
    fn in_the_way(&self, it: &Exchange<'_>) -> Vec<(FaultId, Span, String)> {
        let [client, server] = [it.client, it.server].map(|it| self.name(it));
        let end = |next: Option<RecordId>| {
            // A dead client waits for nothing.
            let death =
                || self.history.deaths().find(|one| one.1.node == it.client && it.sent < one.0);
            let end = next.or(it.closed.map(|it| it.0)).map(|it| self.at(it));
            end.unwrap_or_else(|| death().map_or(self.until, |it| it.1.at.min(self.until)))
        };
        let request = || {
            let what = match it.message {
                None => "connection".to_owned(),
                Some(message)
                    if !self.is_to_lock(it) && !self.roles.watchers.contains(&it.server) =>
                {
                    message.word().into_owned()
                }
                Some(_) if it.is_ping() => "heartbeat".to_owned(),
                Some(_) => "request".to_owned(),
            };
            format!("the {what} from {client} to {server}")
        };
        let reply = || format!("the reply from {server} to {client}");
        let replied = it.reply.as_ref().map(|it| it.1);
        let mut found = Vec::new();
        let there = Span(self.at(it.sent), end(it.arrived));
        // A connection that breaks ends the part of the exchange that is under way.
        let spares = |fault: &Struck<'_>, next: Option<RecordId>| {
            next.is_some() && matches!(fault.action, Action::DropConnection(_))
        };
        let on_way = Vec::from_iter(self.struck(there).filter(|fault| {
            !spares(fault, it.arrived)
                && self.has_met(fault, [it.client, it.server], self.envelope(it.sent))
        }));
        found.extend(on_way.iter().map(|fault| (fault.id, there, request())));
        if let Some(sent) = self.envelope(it.sent).filter(|_| it.arrived.is_none()) {
            found.extend(self.earlier_break(sent).map(|fault| (fault, there, request())));
        }
        // The state of a server means nothing to a request while a partition keeps the two apart.
        let cuts = on_way.iter().filter(|it| it.action.kind().class() == FaultClass::CutsLinks);
        let reached = cuts.filter(|it| it.span.0 <= there.0).map(|it| it.span.1).max();
        if let Some(rest) = there.within(Span(reached.unwrap_or(there.0), there.1)) {
            let down =
                self.struck(rest).filter(|one| one.stops_process() && self.is_on(one, it.server));
            found.extend(down.map(|fault| (fault.id, rest, request())));
        }
        if let Some(work) = it.arrived.map(|at| Span(self.at(at), end(replied))) {
            let slows = |fault: &Struck<'_>| match fault.action {
                Action::SlowDisk { .. } => {
                    self.is_on(fault, it.server) && work.length() >= super::LATE
                }
                Action::DropConnection(_) => {
                    replied.is_none() && self.is_between(fault, it.client, it.server)
                }
                _ => {
                    fault.stops_process()
                        && self.is_on(fault, it.server)
                        && !work.length().is_zero()
                }
            };
            found.extend(self.struck(work).filter(slows).map(|it| (it.id, work, reply())));
        }
        if let Some(sent) = replied.filter(|_| it.message.is_some()) {
            let (back, ends) = (Span(self.at(sent), end(it.received)), [it.server, it.client]);
            let met = self.struck(back).filter(|fault| {
                !spares(fault, it.received) && self.has_met(fault, ends, self.envelope(sent))
            });
            found.extend(met.map(|it| (it.id, back, reply())));
        }
        let all = found.clone();
        found.retain(|it| {
            !all.iter().any(|other| other.2 == it.2 && self.outlasts(other.0, it.0, it.1.0))
        });
        found
    }

    /// A client notices that an idle connection has broken only when it sends the next request on it.
    fn earlier_break(&self, sent: &Envelope) -> Option<FaultId> {
        let was_open = |at: SimTime| {
            let earlier = self.history.messages().iter();
            let mut earlier = earlier.take_while(|it| self.history.sent_at(it) < at);
            earlier.any(|it| it.connection == sent.connection)
        };
        let mut faults = self.struck(Span(SimTime::ZERO, self.history.sent_at(sent)));
        let fault = faults.find(|it| {
            matches!(it.action, Action::DropConnection(_))
                && self.is_between(it, sent.from, sent.to)
                && was_open(it.span.0)
        });
        fault.map(|it| it.id)
    }

    /// Whether one fault holds a message back until after the time at which a delay would have delivered it.
    fn outlasts(&self, hold: FaultId, delay: FaultId, sent: SimTime) -> bool {
        let hold = self.fault(hold);
        matches!(
            (&hold.fault.action, &self.fault(delay).fault.action),
            (Action::HoldMessage { .. }, Action::Delay { by, .. })
                if hold.over_at().is_none_or(|end| sent.elapsed() + *by <= end)
        )
    }

    /// Whether a fault has blocked, held or slowed any message from one node to another.
    pub fn has_hit_link(&self, fault: &Struck<'_>, ends: [NodeId; 2]) -> bool {
        let mut stopped = self.facts.obstacles.iter().map(|it| self.history.message(it.1));
        matches!(fault.action, Action::Delay { .. }) && self.is_between(fault, ends[0], ends[1])
            || stopped.any(|it| [it.from, it.to] == ends && self.has_met(fault, ends, Some(it)))
    }

    pub fn envelope(&self, sent: RecordId) -> Option<&'r Envelope> {
        match self.history.record(sent)?.event {
            Event::Sent(it) => Some(self.history.message(it)),
            _ => None,
        }
    }

    /// Whether a fault of the network has hit a message, or an earlier one of its connection. A handshake has no record.
    fn has_met(
        &self,
        fault: &Struck<'_>,
        [from, to]: [NodeId; 2],
        sent: Option<&Envelope>,
    ) -> bool {
        let is_noted = |wanted: fn(Event) -> bool| {
            self.facts.obstacles.iter().any(|(record, message)| {
                let other = self.history.message(*message);
                wanted(record.event)
                    && (fault.span.0..=fault.span.1).contains(&record.at)
                    && sent.is_some_and(|it| {
                        (it.connection, it.from) == (other.connection, other.from)
                            && other.sent <= it.sent
                    })
            })
        };
        self.is_between(fault, from, to)
            && match fault.action {
                Action::HoldMessage { .. } => is_noted(|it| matches!(it, Event::Held(_))),
                Action::Delay { .. } => {
                    sent.is_none_or(|it| fault.span.0 <= self.history.sent_at(it))
                }
                Action::DropConnection(_) => true,
                _ => sent.is_none() || is_noted(|it| matches!(it, Event::Blocked(_))),
            }
    }
}
