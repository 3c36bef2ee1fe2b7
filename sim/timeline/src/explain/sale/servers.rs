//! The steps of the faults in a user's own sale, and of what the servers do about them.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::{FaultClass, Start, UNREPLICATED_DEDUCTION};

use super::Line;
use super::calls::Call;
use crate::scenario::Outcome;
use crate::story::machines::Rank;
use crate::story::steps::{Need, Spot, Tone};
use crate::story::succession::{choice_in_words, chosen_again};
use crate::words::with_size;
use crate::world::Role;
use crate::world::history::{Event, FaultId, Record, RecordId};

/// Returns the steps after the setup. `shown` are the calls of the story.
pub fn lines(outcome: &Outcome, opens: RecordId, shown: &[&Call]) -> Vec<Line> {
    let history = &outcome.run.history;
    let fired = |id: FaultId| outcome.run.faults.get(id.0 as usize).filter(|it| it.fired);
    // A pause that has met no request has no step, so its end has none.
    let ends_a_fired_fault = |it: &Record| {
        let cause = it.cause.and_then(|it| history.record(it)).map(|it| it.event);
        matches!(cause, Some(Event::FaultEnded(id)) if fired(id).is_some())
    };
    let nodes = (0..history.nodes.len() as u16).map(NodeId);
    let mut masters = Vec::from_iter(nodes.filter(|it| history.role(*it) == Some(Role::Server)));
    let choices = chosen_again(history);
    let (mut lines, mut holding) = (Vec::new(), Vec::new());
    for (id, record) in (0..).map(RecordId).zip(history.records()).skip(opens.0 as usize) {
        let (node, name) = (record.node, history.name(record.node));
        let mut fault = None;
        let text = match (record.event, history.note_of(record)) {
            (Event::FaultBegan(began), _) => {
                let Some(it) = fired(began).map(|it| &it.fault) else { continue };
                // Its message has the step, because earlier ones can still pass.
                if it.kind().class() == FaultClass::Holds {
                    holding.push(began);
                    continue;
                }
                fault = Some(began);
                match &it.start {
                    Start::When(trigger) if trigger.event == UNREPLICATED_DEDUCTION => {
                        format!(
                            "{}, before the master has replicated its last write",
                            with_size(it)
                        )
                    }
                    _ => with_size(it),
                }
            }
            (Event::Held(message), _) => {
                let sent = history.message(message);
                let [from, to] = [sent.from, sent.to].map(|it| history.name(it));
                let holds_it = |it: &FaultId| {
                    fired(*it).is_some_and(|it| it.fault.action.nodes() == [from, to])
                };
                let Some(place) = holding.iter().rposition(holds_it) else { continue };
                fault = Some(holding.remove(place));
                format!("the network delays a message from {from} to {to}")
            }
            (Event::FaultEnded(ended), _)
                if fired(ended)
                    .is_some_and(|it| it.fault.kind().class() == FaultClass::CutsLinks) =>
            {
                "the partition is over".to_owned()
            }
            (Event::Resumed, _) if ends_a_fired_fault(record) => format!("{name} wakes up"),
            (Event::Started { incarnation: 1.. }, _) => format!("{name} starts again"),
            (_, Some(Note::Promoted)) => {
                masters.push(node);
                format!("{name} is promoted to master")
            }
            (_, Some(Note::Sentinel { .. })) => {
                let Some(heir) = choices.get(&id) else { continue };
                choice_in_words(name, history.name(*heir))
            }
            (_, Some(Note::ReplicaOf { master })) if masters.contains(&node) => {
                masters.retain(|it| *it != node);
                format!("the old master {name} becomes a replica of {}", history.name(*master))
            }
            (_, Some(Note::KeyExpired { key } | Note::KeyEvicted { key })) => {
                let key = key.to_string();
                let has_set = |it: &&Call| {
                    let mut words = it.writes.iter().flat_map(|it| it.split(' '));
                    it.server == node && it.record < id && words.any(|it| it == key)
                };
                if !shown.iter().any(has_set) {
                    continue;
                }
                let is_expiry = matches!(history.note_of(record), Some(Note::KeyExpired { .. }));
                format!(
                    "the key {key} {} on {name}",
                    if is_expiry { "expires" } else { "is evicted" }
                )
            }
            (_, Some(note)) if note.kind() == "session-expired" => {
                format!("{name} ends a session that has expired, and deletes its ephemeral znodes")
            }
            (_, Some(note)) if Rank::after(note) == Some(Rank::Leader) => {
                format!("the servers elect {name} as their leader")
            }
            _ => continue,
        };
        let mut line = Line::new(history, id, Need::Cause, &(text + "."));
        let is_store = history.role(node) == Some(Role::Store);
        line.step.about.push(if is_store { Spot::Store } else { Spot::Node(node) });
        line.step.fault = fault;
        lines.push(line.with_tone(if fault.is_some() { Tone::Fault } else { Tone::Plain }));
    }
    lines
}
