//! The ends of requests for connections.

use fencepost_models::lean::VecMap;
use fencepost_models::machine::{ConnectionId, NodeId};

use crate::world::SimTime;
use crate::world::history::{Event, History};

/// Returns the time at which each request for a connection was granted, refused or given up, or
/// ended with its process.
pub fn answers(history: &History) -> VecMap<ConnectionId, SimTime> {
    let mut open: VecMap<ConnectionId, NodeId> = VecMap::new();
    let mut answers = VecMap::new();
    for record in history.records() {
        match record.event {
            Event::Connecting { connection, .. } => {
                open.insert(connection, record.node);
            }
            Event::Connected(connection)
            | Event::Closed(connection)
            | Event::ConnectionLost { connection, .. }
                if open.get(&connection) == Some(&record.node) =>
            {
                open.remove(&connection);
                answers.insert(connection, record.at);
            }
            Event::Crashed | Event::PowerLost => open.retain(|connection, opener| {
                let goes_on = *opener != record.node;
                if !goes_on {
                    answers.insert(*connection, record.at);
                }
                goes_on
            }),
            _ => {}
        }
    }
    answers
}
