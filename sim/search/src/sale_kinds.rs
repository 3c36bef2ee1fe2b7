//! Tells the runs of a user's own sale apart by what their requests have left behind.
//!
//! A request that ends half-way, or that waits for long, can leave something that does harm only minutes later. One long
//! run for each kind of request shows that.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_world::history::{Event, History};
use fencepost_world::sale::events::{self, *};
use fencepost_world::{Role, SimTime};

use crate::sale::name_of;

/// A request that sends nothing for this time has been held up.
const HELD_UP: Duration = Duration::from_secs(1);

/// A kind of request.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Course {
    has_succeeded: bool,
    /// The names of its messages that have arrived.
    arrived: BTreeSet<String>,
    /// The names of the messages that it has sent only after a long time.
    late: BTreeSet<String>,
}

/// Returns each kind of request in a run.
pub fn courses(history: &History) -> BTreeSet<Course> {
    let mut all: Vec<Course> = Vec::new();
    // For each client: the place of its request, and when it last did something.
    let mut current: Vec<Option<(usize, SimTime)>> = vec![None; history.nodes.len()];
    let mut by_message = vec![None; history.messages().len()];
    for record in history.records() {
        let own = &mut current[usize::from(record.node.0)];
        match record.event {
            Event::Sent(id) if history.role(record.node) == Some(Role::Client) => {
                let sent = history.message(id);
                if let (Some((place, last)), Some(_)) = (own, events::of_message(history, sent)) {
                    by_message[id.0 as usize] = Some(*place);
                    if record.at.saturating_since(std::mem::replace(last, record.at)) >= HELD_UP {
                        all[*place].late.insert(name_of(&sent.message));
                    }
                }
            }
            Event::Delivered(id) => {
                if let Some(place) = by_message[id.0 as usize] {
                    all[place].arrived.insert(name_of(&history.message(id).message));
                }
            }
            _ => match (history.note_of(record).and_then(events::of_note), *own) {
                (Some((REQUEST_BEGINS, _)), _) => {
                    *own = Some((all.len(), record.at));
                    all.push(Course::default());
                }
                (Some((REQUEST_SUCCEEDS, _)), Some((place, _))) => all[place].has_succeeded = true,
                _ => {}
            },
        }
    }
    all.into_iter().filter(|it| !it.arrived.is_empty()).collect()
}
