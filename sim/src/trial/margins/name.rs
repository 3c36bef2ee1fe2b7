//! The cases that `try --margins` runs. They have the names and the words of the table of `check`.

use std::time::Duration;

use fencepost_faults::Action;
use fencepost_product::Row;
use fencepost_search::table::{self, ALL_LIMITS, NO_FAULT};

/// A supervisor starts a server again at once. A machine needs longer.
pub const RESTARTS: [Duration; 2] = [Duration::from_millis(100), Duration::from_secs(5)];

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
    AllLimits,
}

impl CaseName {
    pub const ALL: [(Self, &str); 12] = [
        (Self::NoFault, NO_FAULT.name),
        (Self::HolderKilled, "holder-killed"),
        (Self::HolderHostLost, "holder-host-lost"),
        (Self::ConnectionReset, "connection-reset"),
        (Self::PlannedFailover, "planned-failover"),
        (Self::MasterDies, "master-dies"),
        (Self::ReplicaBehind, "master-dies-replica-behind"),
        (Self::MasterCutOff, "master-cut-off"),
        (Self::ServerKilled, "server-killed"),
        (Self::ServerPowerLoss, "server-power-loss"),
        (Self::LongOutage, "long-outage"),
        (Self::AllLimits, ALL_LIMITS.name),
    ];

    pub const fn as_str(self) -> &'static str {
        Self::ALL[self as usize].1
    }

    pub fn row(self) -> &'static Row {
        let mut rows = table::ROWS.iter().chain([&NO_FAULT, &ALL_LIMITS]);
        rows.find(|row| row.name == self.as_str()).expect("the table keeps its released names")
    }
}

/// Returns the longest outage that counts as a restart, if it is longer than [`RESTARTS`]. A longer one is the case
/// `long-outage`, which the user may rule out.
pub fn longest_restart(lease: Duration) -> Option<Duration> {
    Some(lease - lease / 20).filter(|longest| *longest > RESTARTS[1])
}

pub fn death(is_process: bool, node: &str) -> Action {
    let node = node.to_owned();
    if is_process { Action::Crash { node } } else { Action::PowerLoss { node } }
}
