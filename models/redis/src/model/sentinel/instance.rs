//! The state that a Sentinel keeps of a master, its replicas and other Sentinels.
//!
//! All times are Unix milliseconds on the Sentinel's wall clock, and 0 means never.

use super::answers::Answers;
use super::failover::Failover;
use super::link::Link;
use super::settings::SentinelSettings;
use crate::machine::NodeId;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Master,
    Replica,
}

impl Role {
    /// The word in Redis's replies and events.
    pub(super) const fn as_str(self) -> &'static str {
        match self {
            Self::Master => "master",
            Self::Replica => "slave",
        }
    }
}

/// What an instance says, and since when it has said nothing else.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dated<T> {
    pub(super) value: T,
    pub(super) since_ms: i64,
}

impl<T: PartialEq> Dated<T> {
    pub(super) fn observe(&mut self, value: T, now_ms: i64) {
        if value != self.value {
            *self = Self { value, since_ms: now_ms };
        }
    }
}

/// The progress of a replica in following a new master. Source: `SRI_RECONF_*`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Reconfiguration {
    #[default]
    None,
    /// It was told.
    Sent,
    /// It says that it follows the new one.
    InProgress,
    /// It has the new one's data.
    Done,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Id {
    Master,
    /// The index among the replicas.
    Replica(usize),
    /// The index among the other Sentinels.
    Sentinel(usize),
}

impl Id {
    /// The role that the Sentinel's configuration gives to a server.
    pub(super) const fn configured_role(self) -> Option<Role> {
        match self {
            Self::Master => Some(Role::Master),
            Self::Replica(_) => Some(Role::Replica),
            Self::Sentinel(_) => None,
        }
    }

    pub(super) const fn is_server(self) -> bool {
        matches!(self, Self::Master | Self::Replica(_))
    }
}

/// One instance. Source: `struct sentinelRedisInstance`.
#[derive(Debug)]
pub(super) struct Instance {
    pub(super) node: NodeId,
    /// The run id in a server's `INFO`, or the id of a Sentinel.
    pub(super) run_id: Option<String>,
    pub(super) link: Link,
    /// When a hello was last published on it.
    pub(super) published_ms: i64,
    /// When it last became subjectively down.
    pub(super) down_since_ms: i64,
    pub(super) is_down: bool,
    /// When `INFO` was last answered.
    pub(super) info_ms: i64,
    /// The role that it says it has.
    pub(super) role: Dated<Role>,
    /// That role, together with the master that it names. A master names none.
    pub(super) position: Dated<(Role, Option<NodeId>)>,
    pub(super) replica: ReplicaFacts,
    pub(super) peer: PeerFacts,
}

impl ReplicaFacts {
    /// The failover has nothing more to do with it.
    pub(super) fn is_done(&self) -> bool {
        self.reconfiguration == Reconfiguration::Done || self.is_given_up
    }
}

#[derive(Debug)]
pub(super) struct ReplicaFacts {
    /// The master that it has last reported as a replica.
    pub(super) follows: Option<NodeId>,
    pub(super) is_link_up: bool,
    /// How long its link to the master has been down, by its report.
    pub(super) link_down_ms: i64,
    pub(super) priority: u32,
    pub(super) offset: i64,
    /// It was chosen to be the next master.
    pub(super) is_promoted: bool,
    pub(super) reconfiguration: Reconfiguration,
    pub(super) reconfigured_ms: i64,
    /// It has not followed the new master in time. It gets the command again, and the failover does
    /// not wait for it. Source: `SRI_RECONF_DONE` beside `SRI_RECONF_SENT`.
    pub(super) is_given_up: bool,
}

#[derive(Debug)]
pub(super) struct PeerFacts {
    pub(super) answers: Answers,
    pub(super) hello_ms: i64,
}

impl Instance {
    /// Source: `createSentinelRedisInstance`, `createInstanceLink`.
    pub(super) fn new(node: NodeId, role: Role, now_ms: i64) -> Self {
        Self {
            node,
            run_id: None,
            link: Link::new(now_ms),
            published_ms: now_ms,
            down_since_ms: 0,
            is_down: false,
            info_ms: 0,
            role: Dated { value: role, since_ms: now_ms },
            position: Dated { value: (role, None), since_ms: now_ms },
            replica: ReplicaFacts {
                follows: None,
                is_link_up: false,
                link_down_ms: 0,
                // Source: `SENTINEL_DEFAULT_SLAVE_PRIORITY`.
                priority: 100,
                offset: 0,
                is_promoted: false,
                reconfiguration: Reconfiguration::None,
                is_given_up: false,
                reconfigured_ms: 0,
            },
            peer: PeerFacts { answers: Answers::new(now_ms), hello_ms: now_ms },
        }
    }

    /// It has not been down for so long. Source: `sentinelRedisInstanceNoDownFor`. That a replica is
    /// objectively down does not happen.
    pub(super) const fn has_been_up_for(&self, now_ms: i64, ms: i64) -> bool {
        self.down_since_ms == 0 || now_ms - self.down_since_ms > ms
    }
}

/// A master with its replicas and the other Sentinels.
#[derive(Debug)]
pub(super) struct Group {
    pub(super) master: Instance,
    pub(super) replicas: Vec<Instance>,
    pub(super) sentinels: Vec<Instance>,
    pub(super) is_objectively_down: bool,
    pub(super) objectively_down_since_ms: i64,
    /// The epoch of the failover that made it the master.
    pub(super) config_epoch: u64,
    /// This Sentinel's vote, and the epoch of that vote.
    pub(super) leader: Option<String>,
    pub(super) leader_epoch: u64,
    pub(super) failover: Failover,
}

impl Group {
    pub(super) fn new(settings: &SentinelSettings, now_ms: i64) -> Self {
        Self {
            master: Instance::new(settings.master, Role::Master, now_ms),
            replicas: Vec::new(),
            sentinels: Vec::new(),
            is_objectively_down: false,
            objectively_down_since_ms: 0,
            config_epoch: 0,
            leader: None,
            leader_epoch: 0,
            failover: Failover::default(),
        }
    }

    pub(super) fn get(&self, id: Id) -> &Instance {
        match id {
            Id::Master => &self.master,
            Id::Replica(at) => &self.replicas[at],
            Id::Sentinel(at) => &self.sentinels[at],
        }
    }

    pub(super) fn get_mut(&mut self, id: Id) -> &mut Instance {
        match id {
            Id::Master => &mut self.master,
            Id::Replica(at) => &mut self.replicas[at],
            Id::Sentinel(at) => &mut self.sentinels[at],
        }
    }

    /// All instances, in the order in which they are looked at. Source:
    /// `sentinelHandleDictOfRedisInstances`.
    pub(super) fn ids(&self) -> impl Iterator<Item = Id> + use<> {
        let replicas = (0..self.replicas.len()).map(Id::Replica);
        std::iter::once(Id::Master)
            .chain(replicas)
            .chain((0..self.sentinels.len()).map(Id::Sentinel))
    }

    /// The replica that was chosen to be the next master.
    pub(super) fn promoted(&self) -> Option<usize> {
        self.replicas.iter().position(|replica| replica.replica.is_promoted)
    }

    /// Returns the master to announce. It is the promoted replica as soon as that reports to be a
    /// master. Source: `sentinelGetCurrentMasterAddress`.
    pub(super) fn current_master(&self) -> NodeId {
        let promoted = self.promoted().filter(|_| self.failover.is_decided());
        promoted.map_or(self.master.node, |at| self.replicas[at].node)
    }
}
