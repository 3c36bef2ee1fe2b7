//! The clients in the gossip pool, and how they probe. Source: `probeNode` in `state.go` and
//! `handleIndirectPing` in `net.go` of `hashicorp/memberlist` 0.2.2.
//!
//! A member that gets no answer asks others to probe for it. So a host is alive as long as some member
//! reaches it. These indirect probes happen only after a silence, and add no idle traffic.
//!
//! A simulated client accepts no connections. So a server asks a client on the connection of that client's
//! probes. One client cannot ask another. It counts the other's answered probes, if it reaches its host.

use std::cell::RefCell;
use std::pin::pin;
use std::rc::Rc;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_core::process::{Connection, Host};

use super::agent::Agent;
use super::protocol::Packet;
use super::{INDIRECT_CHECKS, PROBE_INTERVAL, PROBE_TIMEOUT, SUSPICION_MULT};

/// A server, as all clients of a run share it.
pub struct Member {
    pub node: NodeId,
    /// How many probes of each client it has answered.
    answers: RefCell<VecMap<NodeId, u64>>,
}

pub type Members = Vec<Rc<Member>>;

impl Member {
    pub fn new(node: NodeId) -> Rc<Self> {
        Rc::new(Self { node, answers: RefCell::default() })
    }

    /// Probes the server for ever. It has this place among `count` servers, of which an agent probes one in each interval.
    pub async fn watch(self: Rc<Self>, host: Host, place: usize, count: usize, agent: Rc<Agent>) {
        let (patience, round) =
            (PROBE_INTERVAL * (1 + SUSPICION_MULT), PROBE_INTERVAL * count as u32);
        let (mut open, mut is_suspect, mut has_failed) = (None, false, false);
        host.sleep(PROBE_INTERVAL * (1 + place as u32)).await;
        loop {
            let deadline = host.mono() + patience;
            let left = || deadline.saturating_since(host.mono());
            let (mut relays, mut is_silent) = (Vec::new(), false);
            let answer = {
                let mut probe = pin!(self.probe(&host, open.take()));
                if let Ok(answer) = host.timeout(PROBE_TIMEOUT, &mut probe).await {
                    answer
                } else {
                    if !has_failed {
                        relays = self.relays(&host);
                    }
                    let answer = host.timeout(left(), probe).await;
                    is_silent = answer.is_err();
                    answer.ok().flatten()
                }
            };
            let term;
            (open, term) = answer.unzip();
            let is_due = open.is_none() && (is_silent || is_suspect);
            has_failed = is_due && !self.answers_one_of(&host, relays).await;
            agent.hear_gossip(place, has_failed, term.flatten());
            is_suspect = open.is_none();
            let next = if is_suspect { deadline } else { host.mono() + round };
            if let Some(connection) = &open
                && host.timeout(round, listen(&host, connection)).await.is_err()
            {
                continue;
            }
            host.sleep(next.saturating_since(host.mono())).await;
        }
    }

    /// Returns the connection and the term if the server has answered.
    async fn probe(
        &self,
        host: &Host,
        open: Option<Rc<Connection>>,
    ) -> Option<(Rc<Connection>, Option<u64>)> {
        let connection = match open {
            Some(connection) => connection,
            None => Rc::new(host.connect(self.node).await.ok()?),
        };
        connection.send(Packet::Probe { from: host.node() }.into());
        let term = listen(host, &connection).await?;
        *self.answers.borrow_mut().entry(host.node()).or_default() += 1;
        Some((connection, term))
    }

    /// Chooses other clients, each with the number of its answered probes so far.
    fn relays(&self, host: &Host) -> Vec<(NodeId, u64)> {
        let mut relays: Vec<_> =
            self.answers.borrow().iter().map(|(node, count)| (*node, *count)).collect();
        relays.retain(|(node, _)| *node != host.node());
        host.random(|random| random.shuffle(&mut relays));
        relays.truncate(INDIRECT_CHECKS);
        relays
    }

    /// Returns whether the server has meanwhile answered a client that this host reaches.
    async fn answers_one_of(&self, host: &Host, relays: Vec<(NodeId, u64)>) -> bool {
        for (relay, before) in relays {
            let has_news = self.answers.borrow().get(&relay) > Some(&before);
            if has_news && reaches(host, relay).await {
                return true;
            }
        }
        false
    }
}

/// Probes clients for the server until its answer comes with a term. Returns `None` if the connection ends first.
async fn listen(host: &Host, connection: &Rc<Connection>) -> Option<Option<u64>> {
    loop {
        match *connection.receive().await.ok()?.get()? {
            Packet::Ack { term } => return Some(term),
            Packet::IndirectPing { node } => {
                let (own, connection) = (host.clone(), Rc::clone(connection));
                host.spawn_daemon(async move {
                    if reaches(&own, node).await {
                        connection.send(Packet::IndirectAck { node }.into());
                    }
                });
            }
            _ => {}
        }
    }
}

/// A client's kernel answers for its agent, so a refusal is a sign of life.
async fn reaches(host: &Host, client: NodeId) -> bool {
    host.timeout(PROBE_TIMEOUT, host.connect(client)).await.is_ok()
}
