//! The parts of the catalogue that `check` uses, and the drivers of real libraries.

pub mod drivers;
#[cfg(test)]
mod tests;

pub use fencepost_explore::catalogue::{KnownLock, UnknownLock, UsedFor, find, known_locks};
