//! The health check `serfHealth`: the servers probe the hosts that have sessions.
//!
//! An agent is a process of its own, so it answers while its application is paused or dead. In the model the
//! host's kernel answers for it: a probe is an attempt to connect, and a refusal is a sign of life.
//!
//! A server that gets no answer asks other clients to probe the host. If that fails too, it suspects the host
//! and tells the other servers. An answer to any of them ends the suspicion.
//! Source: `state.go` of `hashicorp/memberlist`.

use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::{ConnectionId, Context, NodeId, TimerId};
use fencepost_core::time::Mono;

use super::{Command, Server};
use crate::consul::protocol::Packet;
use crate::consul::{INDIRECT_CHECKS, PROBE_INTERVAL, PROBE_TIMEOUT, SUSPICION_MULT};
use crate::raft::FIRST_FREE;

const ROUND: TimerId = TimerId(FIRST_FREE);
const LOOK: TimerId = TimerId(FIRST_FREE + 1);
pub const LAST_TIMER: TimerId = LOOK;

/// The answer to a probe counts until this many later probes are under way.
const MOST_PROBES: usize = 8;

#[derive(Default)]
pub struct Gossip {
    hosts: VecMap<NodeId, Host>,
    /// The connection of each client's last probe.
    clients: VecMap<NodeId, ConnectionId>,
    has_round: bool,
    has_look: bool,
}

#[derive(Default)]
struct Host {
    probes: Vec<ConnectionId>,
    health: Health,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Health {
    #[default]
    Alive,
    Probed(Mono),
    Suspect(Mono),
    Failed,
}

impl Host {
    fn probe(&mut self, node: NodeId, context: &mut Context<'_>) {
        if self.probes.len() == MOST_PROBES {
            context.close(self.probes.remove(0));
        }
        self.probes.push(context.connect(node));
    }

    fn clear(&mut self, context: &mut Context<'_>) {
        self.probes.drain(..).for_each(|probe| context.close(probe));
        self.health = Health::Alive;
    }
}

impl Server {
    /// Each host gets one probe in each interval, from all servers together.
    fn round(&self) -> Duration {
        PROBE_INTERVAL * (1 + self.peers.len() as u32)
    }

    /// Brings the list of the hosts in line with the sessions.
    pub(super) fn watch_hosts(&mut self, context: &mut Context<'_>) {
        let nodes = || {
            self.store
                .sessions
                .values()
                .filter_map(|it| it.checked_node)
                .map(NodeId)
                .filter(|it| *it != self.node)
        };
        self.gossip.hosts.retain(|node, host| {
            let stays = nodes().any(|it| it == *node);
            if !stays {
                host.clear(context);
            }
            stays
        });
        nodes().for_each(|node| _ = self.gossip.hosts.entry(node).or_default());
        if !self.gossip.hosts.is_empty() && !self.gossip.has_round {
            self.gossip.has_round = true;
            context.set_timer(ROUND, self.random.duration(Duration::ZERO..=self.round()));
        }
    }

    pub(super) fn probe(&mut self, timer: TimerId, context: &mut Context<'_>) {
        let now = context.clock.mono;
        let mut silent = Vec::new();
        if timer == ROUND {
            for (node, host) in self.gossip.hosts.iter_mut() {
                host.probe(*node, context);
                if host.health == Health::Alive {
                    host.health = Health::Probed(now);
                } else {
                    silent.push(*node);
                }
            }
            self.probe_indirectly(silent, context);
            self.gossip.has_round = !self.gossip.hosts.is_empty();
            if self.gossip.has_round {
                context.set_timer(ROUND, self.round());
            }
            return self.plan_look(context);
        }
        self.gossip.has_look = false;
        let (mut suspects, mut has_failure) = (Vec::new(), false);
        for (node, host) in self.gossip.hosts.iter_mut() {
            match host.health {
                Health::Probed(at) if now >= at + PROBE_INTERVAL => {
                    host.health = Health::Suspect(now);
                    suspects.push(*node);
                }
                Health::Probed(at) if now >= at + PROBE_TIMEOUT => silent.push(*node),
                Health::Suspect(at) if now >= at + PROBE_INTERVAL * SUSPICION_MULT => {
                    (host.health, has_failure) = (Health::Failed, true);
                }
                Health::Suspect(_) => host.probe(*node, context),
                _ => {}
            }
        }
        self.probe_indirectly(silent, context);
        suspects.into_iter().for_each(|node| self.spread(node, false, context));
        if has_failure {
            self.report_failed_hosts(context);
        }
        self.plan_look(context);
    }

    fn probe_indirectly(&mut self, silent: Vec<NodeId>, context: &mut Context<'_>) {
        for node in silent {
            let others = self.gossip.clients.iter().filter(|(client, _)| **client != node);
            let mut relays: Vec<ConnectionId> = others.map(|(_, connection)| *connection).collect();
            self.random.shuffle(&mut relays);
            for relay in relays.into_iter().take(INDIRECT_CHECKS) {
                context.send(relay, Packet::IndirectPing { node }.into());
            }
        }
    }

    pub(super) fn answer_probe(
        &mut self,
        client: NodeId,
        connection: ConnectionId,
        context: &mut Context<'_>,
    ) {
        self.gossip.clients.insert(client, connection);
        let term = self.raft.leader().map(|_| self.raft.term());
        context.send(connection, Packet::Ack { term }.into());
    }

    fn plan_look(&mut self, context: &mut Context<'_>) {
        let is_open = |host: &Host| matches!(host.health, Health::Probed(_) | Health::Suspect(_));
        if !self.gossip.has_look && self.gossip.hosts.values().any(is_open) {
            self.gossip.has_look = true;
            context.set_timer(LOOK, PROBE_TIMEOUT);
        }
    }

    /// Source: `handleFailedMember` in `agent/consul/leader.go`.
    pub(super) fn report_failed_hosts(&mut self, context: &mut Context<'_>) {
        let failed = self.gossip.hosts.iter().filter(|(_, host)| host.health == Health::Failed);
        for node in failed.map(|(node, _)| node.0).collect::<Vec<_>>() {
            if self.raft.leads() {
                self.propose(0, Command::Fail(node), context);
            }
        }
    }

    pub(super) fn forget_client(&mut self, closed: ConnectionId) {
        self.gossip.clients.retain(|_, connection| *connection != closed);
    }

    /// A server is its own agent, so its refusal is no sign of life.
    pub(super) fn host_refuses(&mut self, probe: ConnectionId, context: &mut Context<'_>) {
        let mut servers = self.peers.iter().filter_map(|it| self.gossip.hosts.get(it));
        if !servers.any(|it| it.probes.contains(&probe)) {
            self.host_answers(probe, context);
        }
    }

    pub(super) fn host_answers(&mut self, probe: ConnectionId, context: &mut Context<'_>) {
        let found = self.gossip.hosts.iter().find(|(_, host)| host.probes.contains(&probe));
        if let Some((&node, _)) = found {
            self.finds_alive(node, context);
        }
    }

    pub(super) fn finds_alive(&mut self, node: NodeId, context: &mut Context<'_>) {
        let Some(host) = self.gossip.hosts.get_mut(&node) else { return };
        let was_suspect = matches!(host.health, Health::Suspect(_) | Health::Failed);
        host.clear(context);
        if was_suspect {
            self.spread(node, true, context);
        }
    }

    pub(super) fn hear_gossip(&mut self, node: NodeId, is_alive: bool, context: &mut Context<'_>) {
        let Some(host) = self.gossip.hosts.get_mut(&node) else { return };
        if is_alive {
            return host.clear(context);
        }
        if matches!(host.health, Health::Alive | Health::Probed(_)) {
            host.health = Health::Suspect(context.clock.mono);
        }
        host.probe(node, context);
        self.plan_look(context);
    }

    fn spread(&mut self, node: NodeId, is_alive: bool, context: &mut Context<'_>) {
        for peer in &self.peers {
            self.raft.tell(*peer, Packet::Gossip { node, is_alive }.into(), context);
        }
    }
}
