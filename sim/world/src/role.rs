//! The roles of nodes.

/// The role of a node in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Role {
    /// A client of the lock: a buyer, or a process with several buyers.
    Client,
    /// A server that keeps the lock, and is not a replica when the run begins.
    Server,
    /// A replica of such a server when the run begins.
    Replica,
    /// A Sentinel that watches the servers.
    Sentinel,
    /// The store, which keeps the data that the lock protects.
    Store,
    /// Any other node, such as the extra load or an operator.
    Other,
}

impl Role {
    /// Returns the role's name.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Client => "client",
            Self::Server => "server",
            Self::Replica => "replica",
            Self::Sentinel => "sentinel",
            Self::Store => "store",
            Self::Other => "other",
        }
    }
}
