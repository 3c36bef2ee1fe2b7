//! Decides which servers may rest in a run of a check, so that their pings cost no time.
//!
//! The whole run, which `--run` shows, must have the same result. Otherwise no server rests.

use std::time::Duration;

use fencepost_models::machine::NodeId;
use fencepost_product::{Behaviour, Request};

use super::probe::behaviour;
use crate::judge::holds;
use crate::scenario::{NetworkSettings, Scenario};
use crate::world::history::{Envelope, Event, History};

/// With a shorter time-out, a server that is well may look down.
const PATIENT: Duration = Duration::from_secs(3);

/// A client that waits for replicas has its answer within this time, since all servers are well before a rest.
const WAITED: Duration = Duration::from_secs(1);

/// Whether the scenario has servers that watch each other, and only a fault can give them work.
pub fn is_steady(scenario: &Scenario) -> bool {
    scenario.backend.as_ref().is_some_and(|backend| {
        backend.replaces_after().is_some_and(|after| after >= PATIENT)
            && backend.behaviour().rest.is_some()
            && scenario.network == NetworkSettings::default()
            && scenario.load.is_none()
            && !scenario.has_own_code()
    })
}

/// Returns the nodes that may rest: the watchers, or the shards of a cluster that do not have the lock.
pub fn watchers(scenario: &Scenario) -> Vec<NodeId> {
    let names = match scenario.backend.as_ref().filter(|_| is_steady(scenario)) {
        Some(backend) if backend.behaviour().other_shards_rest => {
            let (servers, grantors) =
                (backend.server_names(), backend.grantors(scenario.lock.key()));
            // The replicas follow the masters in turn.
            let masters = servers[..backend.masters()].iter().cycle();
            let others =
                servers.iter().zip(masters).filter(|(_, master)| !grantors.contains(master));
            others.map(|(server, _)| server.clone()).collect()
        }
        Some(backend) => backend.watcher_names(),
        None => return Vec::new(),
    };
    let nodes = scenario.node_names().into_iter().zip((0..).map(NodeId));
    nodes.filter(|(name, _)| names.contains(name)).map(|(_, node)| node).collect()
}

/// The effect that the rest may have had on the clients of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Noticed {
    Nothing,
    /// A rival has waited for a replica. The answer may have come a fraction of a millisecond earlier or later.
    RivalShifted,
    /// The first holder has waited for a message between servers, so that the probe's times may be wrong. Or a client has
    /// given a watcher something to do.
    Much,
}

pub fn noticed(scenario: &Scenario, history: &History, watchers: &[NodeId]) -> Noticed {
    let mut timers = history.records().iter().filter(|it| it.event == Event::TimerFired);
    let rested = timers.rfind(|it| watchers.contains(&it.node)).map(|it| it.at).unwrap_or_default();
    if history.notes().any(|(_, it, _)| it.at > rested && watchers.contains(&it.node)) {
        return Noticed::Much;
    }
    let Behaviour { rest: Some(request), is_sharded, .. } = behaviour(scenario) else {
        return Noticed::Much;
    };
    let holder = holds(history).first().map(|hold| hold.node);
    let of_message = |sent: &Envelope| match request(&sent.message) {
        // Shards pass published messages on to each other.
        Request::Subscribes if is_sharded => Noticed::Much,
        Request::WaitsForReplicas if history.sent_at(sent) + WAITED < rested => Noticed::Nothing,
        Request::WaitsForReplicas if Some(sent.from) == holder => Noticed::Much,
        Request::WaitsForReplicas => Noticed::RivalShifted,
        Request::Subscribes | Request::Local => Noticed::Nothing,
    };
    history.messages().iter().map(of_message).max().unwrap_or(Noticed::Nothing)
}
