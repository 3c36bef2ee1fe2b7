//! Finds out whether any client notices a wrong clock. Most locks never look at one, and need no
//! search for it.
//!
//! For example, a step of Redis's clock lets a key expire, so a rival notes its grant earlier. A
//! step of a client's clock changes no note under a plain `SET NX`.
//!
//! It compares only the kinds and times of the notes, in runs without other faults. It misses a
//! clock that a client reads only after such a fault.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_faults::{Action, Fault};
use fencepost_product::Target;
use fencepost_world::{Role, SimTime};

use super::{Field, REQUIRED_PAIRS};
use crate::attempt::Tally;
use crate::base::Base;
use crate::memory::Kept;
use crate::place::fault;
use crate::subject::Experiment;

/// A step of whole periods would leave the ticks of a job where they are.
const ODD: Duration = Duration::from_millis(777);

/// The clocks whose steps change what the clients do.
#[derive(Clone, Copy)]
pub struct Noticed {
    pub of_clients: bool,
    pub of_servers: bool,
}

impl Noticed {
    pub const fn of(self, target: Target) -> bool {
        match target {
            Target::Master | Target::AllServers => self.of_servers,
            _ => self.of_clients,
        }
    }
}

/// The nodes whose clocks step.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Owners {
    Clients,
    Servers,
}

pub fn noticed(field: &Field<'_>, size: Duration, tally: &mut Tally) -> Noticed {
    Noticed {
        of_clients: are_noticed(field, Owners::Clients, size, tally),
        of_servers: are_noticed(field, Owners::Servers, size, tally),
    }
}

/// Whether the clients do anything else if the clocks of these nodes step at every moment of a base
/// run.
fn are_noticed(field: &Field<'_>, owners: Owners, size: Duration, tally: &mut Tally) -> bool {
    let step = i64::try_from((size + ODD).as_nanos()).unwrap_or(i64::MAX);
    let is_noticed = |base: &Base, tally: &mut Tally| {
        let mut calm = base.calm.experiment.clone();
        calm.workload.rivals_come = calm.workload.rivals_come.min(base.works_from);
        let usual = client_notes(field, &calm, tally)?;
        let own = vec![base.client.clone()];
        let groups = if owners == Owners::Servers {
            vec![field.subject.facts().servers.clone()]
        } else {
            vec![own, base.rivals.clone()]
        };
        // The steps add up, and a clock must not leave its range.
        // The 8 is a safety margin.
        let step = step.min(i64::MAX / 8 / (base.moments.len() as i64 + 1));
        for (nodes, by_nanos) in groups.iter().flat_map(|nodes| [(nodes, step), (nodes, -step)]) {
            let faults = steps_at_each_moment(base, nodes, by_nanos);
            if client_notes(field, &Experiment { faults, ..calm.clone() }, tally)? != usual {
                return Some(true);
            }
        }
        Some(false)
    };
    // A run that fails under so many steps has noticed them.
    let mut own = Tally::default();
    // These pairs have both kinds of busy clients.
    let mut bases = field.pairs.iter().take(REQUIRED_PAIRS).flatten();
    let noticed = bases.any(|base| is_noticed(base, &mut own) != Some(false));
    tally.add(&Tally { failure: None, ..own });
    noticed
}

fn steps_at_each_moment(base: &Base, nodes: &[String], by_nanos: i64) -> Vec<Fault> {
    let mut steps = Vec::new();
    for at in [Duration::ZERO].into_iter().chain(base.moments.iter().map(|it| it.at)) {
        for node in nodes {
            steps.push(fault(at, None, Action::ClockJump { node: node.clone(), by_nanos }));
        }
    }
    steps
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) struct ClientNote {
    at: SimTime,
    client: NodeId,
    kind: &'static str,
}

/// All notes of the clients, with their times.
pub(crate) type Notes = Vec<ClientNote>;

impl Kept for Notes {
    fn bytes(&self) -> usize {
        size_of_val(&self[..])
    }
}

fn client_notes(field: &Field<'_>, experiment: &Experiment, tally: &mut Tally) -> Option<Notes> {
    let subject = field.subject;
    subject.memory().notes.recall(subject, experiment, (), tally, || {
        let ran = subject.replay(experiment)?;
        let is_client = |node| ran.history.role(node) == Some(Role::Client);
        let of_clients = ran.history.notes().filter(|(_, record, _)| is_client(record.node));
        let notes = of_clients
            .map(|(_, record, note)| ClientNote {
                at: record.at,
                client: record.node,
                kind: note.kind(),
            })
            .collect();
        Ok((notes, ran))
    })
}
