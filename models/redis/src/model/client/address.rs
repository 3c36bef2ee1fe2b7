//! The ways to find a Redis server.

use bytes::Bytes;

use crate::machine::NodeId;
use crate::model::cluster::key_slot;

/// Where a client finds its Redis server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Address {
    /// Always on this node.
    Server(NodeId),
    /// On the node that Sentinels name as the master.
    Sentinels {
        /// The Sentinels, in the order in which the client asks them.
        nodes: Vec<NodeId>,
        /// The name of the master in the Sentinels' configuration.
        master_name: Bytes,
    },
    /// On the node of a cluster that holds the key.
    Cluster {
        /// The nodes that the client asks for the table of slots, in this order.
        nodes: Vec<NodeId>,
    },
}

impl Address {
    /// Returns the name of a related key. In a cluster, a script needs both keys in one slot, so
    /// they share a hash tag. Source: redis.io, "Redis cluster specification", "Hash tags".
    pub(crate) fn beside(&self, key: &str, suffix: &str) -> String {
        let plain = format!("{key}:{suffix}");
        if !matches!(self, Self::Cluster { .. }) {
            return plain;
        }
        // A key with a tag of its own needs none. One whose braces are no tag, and spoil one around it,
        // gets any that lies in its slot.
        let names = [format!("{{{key}}}:{suffix}"), plain.clone()];
        let others = (0_u32..).map(|tag| format!("{{{tag}}}:{key}:{suffix}"));
        let slot = key_slot(key.as_bytes());
        let mut names = names.into_iter().chain(others);
        names.find(|name| key_slot(name.as_bytes()) == slot).unwrap_or(plain)
    }
}

impl From<NodeId> for Address {
    fn from(node: NodeId) -> Self {
        Self::Server(node)
    }
}

/// How a client learns that there is a new master.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Discovery {
    /// The client asks the Sentinels only when it connects, as redis-py does.
    #[default]
    OnConnect,
    /// The client subscribes at every Sentinel, and leaves the old master when a Sentinel announces
    /// a new one, as Jedis does.
    Listening,
    /// The client asks a Sentinel once a second, and leaves the old master when the Sentinel names
    /// a new one, as Redisson does.
    Scanning,
}

impl Discovery {
    /// All variants, with their names in scenario files.
    pub const ALL: [(&'static str, Self); 3] = [
        ("on-connect", Self::OnConnect),
        ("listening", Self::Listening),
        ("scanning", Self::Scanning),
    ];

    /// Returns the name in scenario files.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::OnConnect => "on-connect",
            Self::Listening => "listening",
            Self::Scanning => "scanning",
        }
    }
}
