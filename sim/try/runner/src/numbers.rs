//! The fixed ports and names of a run.

pub const MOST_COPIES: u16 = 20;

/// The node from which the user's commands reach the servers of `--on`. No fault hits it.
pub const COMMANDS_NODE: &str = "commands";

/// The port of the shop in virtual time. Those of the servers follow it. They are no default of any product, so that a
/// program which uses a server of the user's own is noticed.
pub const FIRST_FIXED_PORT: u16 = 20_300;

/// The port on which the first copy of a service listens. Those of the others follow it.
const FIRST_COPY_PORT: u16 = 20_401;

/// No real server can have one of these ports.
pub const TAKEN: std::ops::Range<u16> = FIRST_FIXED_PORT..FIRST_COPY_PORT + MOST_COPIES;

pub const fn port_of_copy(copy: u16) -> u16 {
    FIRST_COPY_PORT + copy
}
