//! The steps of faults and of their ends.

use fencepost_core::machine::NodeId;
use fencepost_faults::{Action, FaultClass};

use super::super::focus::has_fired;
use super::{Fate, Need, Spot, Teller, Tone, arrow};
use crate::describe::View as _;
use crate::words::{list, spaced, with_size};
use crate::world::FaultOutcome;
use crate::world::history::{Event, FaultId, MessageId, RecordId};

/// A larger side of a cut has only its number in the sentence.
const MOST_NAMES: usize = 8;

impl Teller<'_, '_> {
    pub(super) fn of_fault(&mut self) {
        let (node, state) = (self.record.node, &self.machines.state);
        match self.record.event {
            Event::FaultBegan(fault) if has_fired(self.machines.outcome, fault.0) => {
                self.fault(fault)
            }
            Event::Started { incarnation: 1.. } => self.restart(),
            Event::Held(message) => self.held(message),
            _ if self.id < self.first => {}
            Event::FaultEnded(fault)
                if has_fired(self.machines.outcome, fault.0)
                    && state
                        .action(fault)
                        .is_some_and(|it| it.kind().class() == FaultClass::CutsLinks) =>
            {
                self.add(self.need_of(fault), "the partition is over").about.clear();
            }
            Event::ClockJumped { .. } if self.ends_a_told_fault() => {
                self.add(Need::Detail, &format!("the clock of {} is right again", self.name(node)));
            }
            Event::Blocked(message) => self.late_order(
                message,
                "The partition blocks it, and TCP tries again after longer and longer waits",
            ),
            Event::Waiting(message) => {
                let receiver = self.machines.state.history().message(message).to;
                let paused =
                    if self.keeper(receiver).1 == Spot::Store { "store" } else { "server" };
                self.late_order(message, &format!("It waits in the socket of the paused {paused}"));
            }
            Event::Resumed if self.ends_a_told_fault() => {
                let belief = if self.believes(node) {
                    ", and still believes that it holds the lock"
                } else {
                    ""
                };
                let need = if self.focus.turn(node, self.id).is_some()
                    || self.machines.is_replaced(node)
                {
                    Need::Cause
                } else {
                    Need::Aside
                };
                self.add(need, &format!("{} wakes up{belief}", self.name(node)));
            }
            _ => {}
        }
    }

    /// A fault without an effect has no step, so its end has none.
    fn ends_a_told_fault(&self) -> bool {
        self.faults.iter().any(|it| Some(it.1) == self.fault_behind())
    }

    fn fault(&mut self, id: FaultId) {
        let run = &self.machines.outcome.run;
        let fault = &run.faults[id.0 as usize].fault;
        let text = match (&fault.action, fault.length) {
            // Its message has the step.
            (Action::HoldMessage { .. }, _) => return,
            (Action::Pause { .. }, Some(length)) => {
                format!(
                    "the process of {} pauses for {}",
                    self.name(self.record.node),
                    spaced(length)
                )
            }
            (Action::Partition(groups), length) => {
                let lasting = length.map(|it| format!(" for {}", spaced(it))).unwrap_or_default();
                let side = |names: &[String]| match names.len() {
                    0 => "all other machines".to_owned(),
                    1..=MOST_NAMES => list(names),
                    many => format!("{many} machines"),
                };
                format!(
                    "a partition separates {} (side A) from {} (side B){lasting}",
                    side(&groups.one),
                    side(&groups.other)
                )
            }
            _ => with_size(fault),
        };
        self.faults.push((id, self.id));
        let about = Vec::from_iter(self.sides(id).concat().into_iter().map(|it| self.spot(it)));
        let step = self.add(self.need_of(id), &text);
        (step.tone, step.fault) = (Tone::Fault, Some(id));
        if about.len() <= 3 {
            step.about.extend(about);
        }
    }

    /// A fault is a cause unless it hits only other clients, or its effect is over before the turns.
    fn need_of(&self, id: FaultId) -> Need {
        let run = &self.machines.outcome.run;
        let is_bystander = |node: &NodeId| {
            self.machines.state.roles.is_client(*node)
                && self.focus.turns.iter().all(|it| it.client != *node)
        };
        let first = run.history.record(self.first).map(|it| it.at.elapsed());
        let is_over = run.faults[id.0 as usize].over_at().is_some_and(|it| Some(it) < first);
        let hits_bystanders = self.sides(id).iter().any(|it| it.iter().all(is_bystander));
        if is_over || hits_bystanders { Need::Aside } else { Need::Cause }
    }

    /// Returns the one or two groups of nodes that a fault names.
    fn sides(&self, id: FaultId) -> Vec<Vec<NodeId>> {
        let run = &self.machines.outcome.run;
        let (one, other) = run.faults[id.0 as usize].fault.action.sides();
        let nodes = |side: &[String]| {
            let all = (0..).map(NodeId).zip(&run.history.nodes);
            all.filter(|it| side.contains(it.1)).map(|it| it.0).collect()
        };
        [one, other].into_iter().filter(|it| !it.is_empty()).map(nodes).collect()
    }

    /// Returns the steps so far of the faults whose sides `is_it` accepts.
    pub(super) fn faults_so_far(&self, is_it: &dyn Fn(&[Vec<NodeId>]) -> bool) -> Vec<RecordId> {
        self.faults.iter().filter(|it| is_it(&self.sides(it.0))).map(|it| it.1).collect()
    }

    /// Returns the begin of the fault whose end is the current record or its cause.
    pub(super) fn fault_behind(&self) -> Option<RecordId> {
        let cause = self.record.cause.and_then(|it| self.machines.state.history().record(it));
        let mut records = [self.record].into_iter().chain(cause);
        records.find(|it| matches!(it.event, Event::FaultEnded(_)))?.cause
    }

    /// The last order of a turn leaves its client long before the store gets it.
    fn late_order(&mut self, message: MessageId, why: &str) {
        let history = self.machines.state.history();
        let sent = history.message(message);
        let order =
            self.focus.turn(sent.from, sent.sent).and_then(|it| history.record(it.ordered?));
        let topic = Some(("late order", sent.sent));
        if order.and_then(|it| history.brought_by(it)) != Some(message)
            || self.steps.iter().any(|it| it.topic == topic)
        {
            return;
        }
        let what = sent.message.word();
        let late = arrow(self.spot(sent.from), self.spot(sent.to), &what, Fate::OnItsWay);
        let step =
            self.add(Need::Cause, &format!("{} sends its {what}. {why}", self.name(sent.from)));
        (step.arrows, step.topic) = (vec![late], topic);
    }

    /// A fault holds a message back. It is the last such fault of that link.
    fn held(&mut self, message: MessageId) {
        let (run, now) = (&self.machines.outcome.run, self.record.at);
        let sent = run.history.message(message);
        let (what, from, to) = (sent.message.word(), self.name(sent.from), self.name(sent.to));
        let holds_it = |it: &&FaultOutcome| {
            it.fault.kind().class() == FaultClass::Holds
                && it.fired
                && it.fault.action.nodes() == [from, to]
                && it.began_at <= Some(now)
        };
        let faults = (0..).map(FaultId).zip(&run.faults).filter(|it| holds_it(&it.1));
        let fault = faults.max_by_key(|it| it.1.began_at).map(|it| it.0);
        self.faults.extend(fault.map(|it| (it, self.id)));
        let held = arrow(
            self.spot(sent.from),
            self.spot(sent.to),
            &format!("{what}, delayed"),
            Fate::OnItsWay,
        );
        let need = fault.map_or(Need::Cause, |it| self.need_of(it));
        let step = self.add(need, &format!("the network delays the {what} from {from} to {to}"));
        (step.tone, step.arrows, step.fault) = (Tone::Fault, vec![held], fault);
    }
}
