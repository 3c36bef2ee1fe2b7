//! The names of the faults that have no size.

use std::collections::BTreeSet;

use fencepost_product::OwnCase;

use crate::scenario::Backend;

/// A fault without a size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CaseName {
    NoFault,
    HolderKilled,
    HolderHostLost,
    ConnectionReset,
    PlannedFailover,
    MasterDies,
    ReplicaBehind,
    MasterCutOff,
    ServerKilled,
    ServerPowerLoss,
    LongOutage,
    /// The name and the words of a product's own case.
    Own(&'static str, &'static str),
    AllLimits,
}

impl CaseName {
    /// The cases that belong to no product.
    pub const GENERAL: [Self; 12] = [
        Self::NoFault,
        Self::HolderKilled,
        Self::HolderHostLost,
        Self::ConnectionReset,
        Self::PlannedFailover,
        Self::MasterDies,
        Self::ReplicaBehind,
        Self::MasterCutOff,
        Self::ServerKilled,
        Self::ServerPowerLoss,
        Self::LongOutage,
        Self::AllLimits,
    ];

    /// Returns the cases of all products, in the order of an answer.
    pub fn all() -> Vec<Self> {
        let own = Backend::list().iter().flat_map(|backend| backend.behaviour().cases);
        BTreeSet::from_iter(own.map(Self::of).chain(Self::GENERAL)).into_iter().collect()
    }

    pub const fn of(own: &OwnCase) -> Self {
        Self::Own(own.name, own.in_words)
    }

    /// Whether the holder dies.
    pub(super) const fn ends_holder(self) -> bool {
        matches!(self, Self::HolderKilled | Self::HolderHostLost)
    }

    /// Returns the name in commands, and the case as the subject of a sentence.
    const fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::NoFault => ("no-fault", "ordinary operation"),
            Self::HolderKilled => ("holder-killed", "a killed holder"),
            Self::HolderHostLost => ("holder-host-lost", "the loss of a holder's host"),
            Self::ConnectionReset => ("connection-reset", "a reset of the holder's connection"),
            Self::PlannedFailover => ("planned-failover", "a planned failover"),
            Self::MasterDies => ("master-dies", "the master's death"),
            Self::ReplicaBehind => {
                ("master-dies-replica-behind", "a failover to a replica that lags")
            }
            Self::MasterCutOff => ("master-cut-off", "a master that is cut off"),
            Self::ServerKilled => ("server-killed", "a killed server"),
            Self::ServerPowerLoss => ("server-power-loss", "a server's power loss"),
            Self::LongOutage => ("long-outage", "an outage that outlasts the lease"),
            Self::Own(name, in_words) => (name, in_words),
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
