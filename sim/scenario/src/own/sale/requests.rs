//! Reads the requests of a user's own sale from its history.

use std::time::Duration;

use fencepost_core::machine::NodeId;

use crate::world::SimTime;
use crate::world::history::{Event, History, RecordId};
use crate::world::sale::events::{self, REQUEST_BEGINS, REQUEST_FAILS, REQUEST_SUCCEEDS};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request<'h> {
    pub client: NodeId,
    /// Its number among the requests of its client.
    pub number: u32,
    pub begin: RecordId,
    pub at: SimTime,
    /// `None` if a crash or the end of the run came first. An error has its text.
    pub end: Option<(RecordId, Result<(), &'h str>)>,
    /// The process of the client that made it, and the age of that process then.
    pub(crate) incarnation: u32,
    pub(crate) after: Duration,
}

impl Request<'_> {
    pub fn has_succeeded(&self) -> bool {
        self.end.is_some_and(|it| it.1.is_ok())
    }

    pub fn error(&self) -> Option<&str> {
        self.end?.1.err()
    }
}

/// Returns all requests in the order in which they began.
pub fn all(history: &History) -> Vec<Request<'_>> {
    let mut all: Vec<Request<'_>> = Vec::new();
    let mut starts = vec![(0, SimTime::ZERO); history.nodes.len()];
    for (id, record) in (0..).map(RecordId).zip(history.records()) {
        let (client, at) = (record.node, record.at);
        let result = match record.event {
            Event::Started { incarnation } => {
                starts[usize::from(client.0)] = (incarnation, at);
                continue;
            }
            Event::Noted(note) => match events::of_note(history.note(note)) {
                Some((REQUEST_BEGINS, number)) => {
                    let (incarnation, started) = starts[usize::from(client.0)];
                    let (number, after) =
                        (number.parse().unwrap_or_default(), at.saturating_since(started));
                    all.push(Request {
                        client,
                        number,
                        begin: id,
                        at,
                        end: None,
                        incarnation,
                        after,
                    });
                    continue;
                }
                Some((REQUEST_SUCCEEDS, _)) => Ok(()),
                Some((REQUEST_FAILS, error)) => Err(error),
                _ => continue,
            },
            _ => continue,
        };
        if let Some(request) = all.iter_mut().rfind(|it| it.client == client) {
            request.end = Some((id, result));
        }
    }
    all
}

/// Returns the record and the detail of each note of an event.
pub fn noted<'h>(
    history: &'h History,
    event: &'static str,
) -> impl Iterator<Item = (RecordId, &'h str)> {
    let all = history.notes().filter_map(|(id, _, note)| Some((id, events::of_note(note)?)));
    all.filter(move |it| it.1.0 == event).map(|(id, (_, detail))| (id, detail))
}
