//! What the user has said. No run changes it.

use std::time::Duration;

use fencepost_search::Facts;
use fencepost_world::judge::ViolationKind;

#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The nodes of all copies. Those of each worker follow those of the program.
    pub copies: Vec<String>,
    /// The number of copies of each command.
    pub copies_of_each: usize,
    pub servers: Servers,
    /// Whether the number of pieces in the shop differs from the default.
    pub has_own_stock: bool,
    /// A run lasts no longer than this.
    pub limit: Duration,
    /// Whether `limit` counts from the first grant, and grows by the time that the faults need.
    pub limit_follows_lease: bool,
    pub max_wait: Option<Duration>,
    /// Violations of these kinds are no failure.
    pub accept: Vec<ViolationKind>,
    pub has_setup: bool,
    pub has_load: bool,
    pub has_verify: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Servers {
    /// The simulated servers, before any lock is known.
    pub facts: Facts,
    /// The nodes that take the command for a failover. The servers have them in turn.
    pub failover_targets: Vec<String>,
    /// How long the simulated servers may need after an outage.
    pub recover_after: Duration,
    /// The real servers beside them.
    pub real: Vec<String>,
    /// Whether a real server takes the place of the simulated one. It shows a grant only if the runner asks it.
    pub has_stand_in: bool,
}

impl Settings {
    pub fn accepts(&self, kind: ViolationKind) -> bool {
        self.accept.contains(&kind)
    }
}
