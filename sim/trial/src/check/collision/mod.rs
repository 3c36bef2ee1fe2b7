//! Finds the two requests that have lost data, and names their mistake.
//!
//! A pair in the log is only a suspect, since correct code has such pairs too. The shop or a replay has to confirm it.
//!
//! ```text
//! updates   a read and the write that rests on it; pairs of them
//! locks     the locks under which they ran
//! mistake   what follows from that               story   both sides, row by row
//! ```

mod locks;
mod mistake;
mod story;
mod updates;

pub use self::mistake::Mistake;
pub use self::story::{Collision, Row};
pub use self::updates::{Pair, commits, pairs};

#[cfg(test)]
mod tests;
