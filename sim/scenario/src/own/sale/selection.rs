//! The requests of a run that leaves the others out. Each begins when it began in the whole run.

use std::time::Duration;

use fencepost_core::machine::NodeId;

use super::requests::Request;

#[derive(Debug, PartialEq, Eq)]
pub struct Selection {
    kept: Vec<Kept>,
    /// When the last of them begins.
    pub(super) last_begin: Duration,
    /// Whether the sale goes on as usual when these requests and the faults are over.
    pub(super) goes_on: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Kept {
    client: NodeId,
    incarnation: u32,
    pub number: u32,
    /// The age of the client's process. A client cannot read the time of the run.
    pub after: Duration,
}

impl Selection {
    pub fn new(requests: &[Request<'_>], goes_on: bool) -> Self {
        let keep = |&Request { client, incarnation, number, after, .. }: &Request<'_>| Kept {
            client,
            incarnation,
            number,
            after,
        };
        let last_begin = requests.iter().map(|it| it.at.elapsed()).max().unwrap_or_default();
        Self { kept: requests.iter().map(keep).collect(), last_begin, goes_on }
    }

    pub(super) fn of(&self, client: NodeId, incarnation: u32) -> impl Iterator<Item = &Kept> {
        self.kept.iter().filter(move |it| (it.client, it.incarnation) == (client, incarnation))
    }
}
