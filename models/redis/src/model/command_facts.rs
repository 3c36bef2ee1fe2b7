//! What a client or a report can tell of a command without running it.

use bytes::Bytes;

use super::commands::{Flags, lookup};

/// Returns the key by which a client of a cluster finds the master for a command.
pub fn first_key(command: &[Bytes]) -> Option<&[u8]> {
    lookup(command)?.keys.keys(command).next()
}

/// Whether a command may change keys. A script is none: only its commands do.
pub fn is_write(command: &[Bytes]) -> bool {
    lookup(command).is_some_and(|row| row.flags.any_of(Flags::WRITE))
}
