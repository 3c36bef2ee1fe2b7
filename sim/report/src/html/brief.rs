//! The choice for a brief chart, which a page can draw anew with each change. The chart shows what the clients and the store
//! say and hear, and the messages that changed something. It leaves out what servers say among themselves, which is most of a
//! run with a group of servers.

use fencepost_timeline::describe::{Sentence, Weight};
use fencepost_timeline::roles::Roles;
use fencepost_world::history::{Event, History, MessageId, Record};

use super::data::Line;
use super::part::Part;

/// Clients that wait can ask thousands of times. A chart shows at most this many of their messages.
const MOST_MESSAGES: usize = 1_500;
/// The same in a busy run, whose holds take time to draw too.
const MOST_BUSY_MESSAGES: usize = 1_000;

/// A run with more sentences is busy: its clients take the lock hundreds of times. Its chart leaves out the quiet
/// sentences, and has only some of the messages of ordinary grants and releases.
const MOST_SENTENCES: usize = 1_000;

/// Messages that stay together if some are left out, so that most requests have their answers.
const TOGETHER: usize = 8;

/// The messages of a chart.
#[derive(Debug)]
pub struct Chosen {
    /// Whether the chart has each message of the run.
    pub messages: Vec<bool>,
    /// Whether clients said more than that.
    pub is_thinned: bool,
}

/// Chooses records and messages of a run.
#[derive(Debug)]
pub struct Choice<'h> {
    history: &'h History,
    /// Whether each node is a client or the store.
    is_party: Vec<bool>,
    /// For each message, the highest weight of the sentences about the notes that it caused.
    weights: Vec<Option<Weight>>,
}

impl<'h> Choice<'h> {
    pub fn new(history: &'h History, roles: &Roles) -> Self {
        let mut is_party = vec![false; history.nodes.len()];
        for node in roles.clients.iter().chain(&roles.store) {
            is_party[usize::from(node.0)] = true;
        }
        Self { history, is_party, weights: vec![None; history.messages().len()] }
    }

    /// Returns whether the chart has the sentences about a record.
    pub fn shows(&mut self, record: &Record, sentences: &[Sentence]) -> bool {
        if sentences.is_empty() {
            return false;
        }
        if matches!(record.event, Event::Noted(_)) {
            if let Some(MessageId(message)) = self.history.brought_by(record) {
                let weight = &mut self.weights[message as usize];
                *weight = sentences.iter().map(|one| one.weight).chain(*weight).max();
            }
            return true;
        }
        let is_party = |node: usize| self.is_party[node];
        let concerns_party = match record.event {
            Event::Delivered(message)
            | Event::Blocked(message)
            | Event::Held(message)
            | Event::Lost { message, .. } => self.is_of_party(message),
            Event::Connecting { peer, .. } => {
                is_party(usize::from(record.node.0)) || is_party(usize::from(peer.0))
            }
            _ => is_party(usize::from(record.node.0)),
        };
        concerns_party || sentences.iter().any(|one| one.weight >= Weight::Turn)
    }

    fn is_of_party(&self, message: MessageId) -> bool {
        let envelope = self.history.message(message);
        [envelope.from, envelope.to].iter().any(|node| self.is_party[usize::from(node.0)])
    }

    /// Chooses the messages, and removes the sentences that a busy run has no room for.
    pub fn finish(self, part: Part, lines: &mut Vec<Line>) -> Chosen {
        let is_busy = lines.len() > MOST_SENTENCES;
        if is_busy {
            lines.retain(|Line(_, weight, .., is_listed)| {
                *is_listed || *weight > Weight::Quiet as u8
            });
        }
        let all = (0..).map(MessageId).zip(self.history.messages());
        let in_part = all.filter(|(_, envelope)| part.place(envelope.sent).is_some());
        let said: Vec<MessageId> =
            in_part.map(|(id, _)| id).filter(|id| self.is_of_party(*id)).collect();
        let groups = said.len().div_ceil(TOGETHER);
        let most = groups.min(if is_busy { MOST_BUSY_MESSAGES } else { MOST_MESSAGES } / TOGETHER);
        let least = Some(if is_busy { Weight::Notable } else { Weight::Quiet });
        let mut messages: Vec<bool> = self.weights.iter().map(|weight| *weight >= least).collect();
        for (place, group) in said.chunks(TOGETHER).enumerate() {
            // Evenly over the whole run.
            if (place + 1) * most / groups > place * most / groups {
                group.iter().for_each(|message| messages[message.0 as usize] = true);
            }
        }
        Chosen { messages, is_thinned: is_busy || most < groups }
    }
}
