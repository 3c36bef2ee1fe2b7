//! Faults at fixed times. In virtual time, a run with them equals the run without them up to the first fault.

use fencepost_faults::Fault;

use crate::world::SimTime;

/// The faults of a run that has no scheduler, and the end of that run.
#[derive(Clone, Debug)]
pub struct FixedFaults {
    /// Their times count from the begin of the world.
    pub faults: Vec<Fault>,
    /// When the last fault has had its effect.
    pub over: SimTime,
    /// The run ends at this time, or at the grant that is the [`FixedFaults::GRANTS`]th after `over`.
    pub until: SimTime,
}

impl FixedFaults {
    /// Two holders have then finished their work.
    pub const GRANTS: u64 = 3;

    /// Returns whether a fault hits one of these servers.
    pub fn hits(&self, servers: &[String]) -> bool {
        let mut nodes = self.faults.iter().flat_map(|fault| fault.action.nodes());
        nodes.any(|node| servers.iter().any(|server| server == node))
    }
}
