//! The steps of faults and of their ends.

use fencepost_faults::{Action, FaultClass};
use fencepost_models::machine::NodeId;

use super::super::focus::has_fired;
use super::{Fate, Need, Spot, Teller, Tone, arrow};
use crate::report::describe::View as _;
use crate::report::html::headline::{clause, list, spaced};
use crate::world::history::{Event, FaultId};

/// A larger side of a cut has only its number in the sentence.
const MOST_NAMES: usize = 6;

impl Teller<'_, '_> {
    pub(super) fn of_fault(&mut self) {
        let (node, state) = (self.record.node, &self.machines.state);
        match self.record.event {
            Event::FaultBegan(fault) if has_fired(self.machines.outcome, fault.0) => {
                self.fault(fault)
            }
            Event::Started { incarnation: 1.. } => self.restart(),
            _ if self.id < self.first => {}
            Event::FaultEnded(fault)
                if has_fired(self.machines.outcome, fault.0)
                    && state
                        .action(fault)
                        .is_some_and(|it| it.kind().class() == FaultClass::CutsLinks) =>
            {
                self.add(Need::Aside, "the network cut is over").about.clear();
            }
            Event::Held(message) => {
                let sent = state.history().message(message);
                let (what, from, to) =
                    (sent.message.word(), self.name(sent.from), self.name(sent.to));
                let held = arrow(
                    self.spot(sent.from),
                    self.spot(sent.to),
                    &format!("{what}, delayed"),
                    Fate::OnItsWay,
                );
                let step = self.add(
                    Need::Cause,
                    &format!("the network delays the {what} from {from} to {to}"),
                );
                (step.tone, step.arrows) = (Tone::Fault, vec![held]);
            }
            Event::Resumed if self.focus.turn(node, self.id).is_some() => {
                let belief = if self.believes(node) {
                    ", and still believes that it holds the lock"
                } else {
                    ""
                };
                self.add(Need::Cause, &format!("{} wakes up{belief}", self.name(node)));
            }
            _ => {}
        }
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
                    "the network cuts {} (side A) off from {} (side B){lasting}",
                    side(&groups.one),
                    side(&groups.other)
                )
            }
            _ => clause(fault),
        };
        let hit = fault.action.nodes();
        let nodes = (0..).map(NodeId).zip(&run.history.nodes);
        let hit: Vec<NodeId> =
            nodes.filter(|it| hit.contains(&it.1.as_str())).map(|it| it.0).collect();
        let clients = &self.machines.state.roles.clients;
        let is_bystander = |node: &NodeId| {
            clients.contains(node) && self.focus.turns.iter().all(|it| it.client != *node)
        };
        let began = self
            .focus
            .turns
            .iter()
            .filter_map(|it| run.history.record(it.began?))
            .map(|it| it.at)
            .min();
        let is_over = began
            .zip(fault.length)
            .is_some_and(|(began, length)| began.saturating_since(self.record.at) > length);
        let need = if is_over || hit.iter().all(is_bystander) { Need::Aside } else { Need::Cause };
        let about: Vec<Spot> = hit.into_iter().map(|it| self.spot(it)).collect();
        let step = self.add(need, &text);
        step.tone = Tone::Fault;
        if about.len() <= 3 {
            step.about.extend(about);
        }
    }
}
