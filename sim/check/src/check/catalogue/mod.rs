//! The parts of the catalogue that `check` uses, and the drivers of real libraries.

pub mod drivers;
#[cfg(test)]
mod tests;

pub use crate::catalogue::{KnownLock, UnknownLock, UsedFor, find, known_locks};
