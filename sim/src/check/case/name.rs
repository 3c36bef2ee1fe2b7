//! The names of the faults that have no size.

/// A fault without a size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CaseName {
    NoFault,
    HolderKilled,
    HolderHostLost,
    ConnectionReset,
    WaiterPaused,
    PlannedFailover,
    MasterDies,
    ReplicaBehind,
    MasterCutOff,
    MasterDiskHangs,
    FollowerBehind,
    ServerKilled,
    ServerPowerLoss,
    LongOutage,
    Eviction,
    AllLimits,
}

impl CaseName {
    pub const ALL: [Self; 16] = [
        Self::NoFault,
        Self::HolderKilled,
        Self::HolderHostLost,
        Self::ConnectionReset,
        Self::WaiterPaused,
        Self::PlannedFailover,
        Self::MasterDies,
        Self::ReplicaBehind,
        Self::MasterCutOff,
        Self::MasterDiskHangs,
        Self::FollowerBehind,
        Self::ServerKilled,
        Self::ServerPowerLoss,
        Self::LongOutage,
        Self::Eviction,
        Self::AllLimits,
    ];

    /// Returns the name in commands, and the case as the subject of a sentence.
    const fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::NoFault => ("no-fault", "ordinary operation"),
            Self::HolderKilled => ("holder-killed", "a killed holder"),
            Self::HolderHostLost => ("holder-host-lost", "the loss of a holder's host"),
            Self::ConnectionReset => ("connection-reset", "a reset of the holder's connection"),
            Self::WaiterPaused => ("waiter-paused", "a waiting client that outlasts its lease"),
            Self::PlannedFailover => ("planned-failover", "a planned failover"),
            Self::MasterDies => ("master-dies", "the master's death"),
            Self::ReplicaBehind => {
                ("master-dies-replica-behind", "a failover to a replica that lags")
            }
            Self::MasterCutOff => ("master-cut-off", "a master that is cut off"),
            Self::MasterDiskHangs => ("master-disk-hangs", "a master whose disk hangs"),
            Self::FollowerBehind => ("follower-behind", "a follower that lags"),
            Self::ServerKilled => ("server-killed", "a killed server"),
            Self::ServerPowerLoss => ("server-power-loss", "a server's power loss"),
            Self::LongOutage => ("long-outage", "an outage that outlasts the lease"),
            Self::Eviction => ("eviction", "a full memory"),
            Self::AllLimits => ("all-limits", "the sum of your limits"),
        }
    }

    pub const fn as_str(self) -> &'static str {
        self.names().0
    }

    pub const fn in_words(self) -> &'static str {
        self.names().1
    }
}
