//! The random streams of a run. Every purpose and node has a stream of its own, so a fault that is
//! removed or fencing that is switched on leaves all other random numbers as they are.

/// The purpose of a random stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// The latencies of a link.
    Link = 1,
    /// The random numbers of a machine. Each incarnation has another stream.
    Machine = 2,
    /// The uptime of a host when the simulation begins.
    Uptime = 3,
    /// The random faults.
    Faults = 4,
    /// The random numbers of one request in a user's own sale.
    Request = 5,
}

impl Purpose {
    /// Returns the number of the stream for this purpose, item (a link or a node) and variant.
    pub const fn stream(self, item: u64, variant: u32) -> u64 {
        ((self as u64) << 56) | ((item & 0xFF_FFFF) << 32) | variant as u64
    }
}
