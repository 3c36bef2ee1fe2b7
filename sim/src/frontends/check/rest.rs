//! Decides which servers may rest in a run of a check, so that their pings cost no time.
//!
//! The clients must do the same as in the whole run, which `--run` shows. Otherwise no server rests.

use std::time::Duration;

use fencepost_models::machine::NodeId;
use fencepost_models::message::Message;

use crate::scenario::{Backend, NetworkSettings, Scenario};
use crate::world::Role;
use crate::world::history::{Event, History};

/// With a shorter time-out, a server that is well may look down.
const PATIENT: Duration = Duration::from_secs(3);

/// Whether the scenario has Redis servers that watch each other, and only a fault can give them work.
pub fn is_steady(scenario: &Scenario) -> bool {
    scenario.backend.as_ref().is_some_and(|backend| {
        backend.replaces_after().is_some_and(|after| after >= PATIENT)
            && backend.redis().is_some_and(|redis| redis.timeout_s == 0)
            && scenario.network == NetworkSettings::default()
            && scenario.load.is_none()
            && !scenario.has_own_code()
    })
}

/// Returns the nodes that may rest: the Sentinels, or the shards of a cluster that do not have the lock.
pub fn watchers(scenario: &Scenario) -> Vec<NodeId> {
    let names = match scenario.backend.as_ref().filter(|_| is_steady(scenario)) {
        // With more replicas, one may move to the lock's shard.
        Some(backend @ Backend::RedisCluster(cluster))
            if cluster.replicas <= 1 && cluster.moves_slot_after.is_none() =>
        {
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

/// Whether a client could have noticed the rest. It has waited for a message between servers, or has given a watcher
/// something to do.
pub fn is_noticed(history: &History, watchers: &[NodeId]) -> bool {
    // The nodes of a cluster tell each other what is published.
    let is_cluster = watchers.iter().any(|node| history.role(*node) != Some(Role::Sentinel));
    let waits = |command: &[u8]| match command {
        b"WAIT" | b"WAITAOF" => true,
        b"SUBSCRIBE" | b"PSUBSCRIBE" | b"SSUBSCRIBE" => is_cluster,
        _ => false,
    };
    let has_waited = history.messages().iter().any(|sent| match &sent.message {
        Message::Redis(words) => words.first().is_some_and(|command| waits(command)),
        _ => false,
    });
    let mut timers = history.records().iter().filter(|it| it.event == Event::TimerFired);
    let rested = timers.rfind(|it| watchers.contains(&it.node)).map(|it| it.at).unwrap_or_default();
    has_waited || history.notes().any(|(_, it, _)| it.at > rested && watchers.contains(&it.node))
}
