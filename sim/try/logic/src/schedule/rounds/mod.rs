//! Plays the rounds of a plan, one after the other.
//!
//! ```text
//!            line up          approach               fault              probe
//! victim     held back        SET lock, GET stock    paused    …        another job on the item
//! rival      held back        held back              SET lock  …        another job on the item
//! ```
//!
//! **The law:** from a fault until the job that it has hit is over, no rival is held back, except
//! to order two requests. Otherwise the scheduler would do the work of the lock. `stages` asserts
//! this until the probe begins. By then, the job has ended, or has overrun its usual length.
//!
//! It follows the traffic, and knows no lock. It judges nothing: `checkers::probe` reads its
//! record. `RUST_LOG=fencepost_try_logic=debug` shows each decision.
//!
//! ```text
//! stages    the order of these stages      turn      what all of them read and decide
//! service   picks requests of the load     workers   holds workers back between two jobs
//! current   the two jobs of a round        detour    lets them meet on an error path
//! fault     makes the faults of a round    probe     asks for the item afterwards
//! outage    makes those of the servers     pace      how often the probe asks
//! ```

mod current;
mod detour;
mod fault;
mod outage;
mod pace;
mod probe;
mod service;
mod stages;
mod turn;
mod workers;

pub use self::stages::InRounds;
pub use self::turn::Waits;
