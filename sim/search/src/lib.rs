//! Tries every fault of one table at every kind of message. The search knows no lock and no
//! product.
//!
//! A run with the same seed is the same until its first fault. So a run without faults, a *base
//! run*, shows the moments at which a fault can begin in later runs.
//!
//! A *margin* is the smallest size of a fault that breaks the lock, such as a pause of 29.8 s. A
//! *case* is a fault with given sizes, such as a restart of the server.
//!
//! ```text
//! subject    the thing under test, and the description of one run
//! table      the faults
//! choice     chooses the base runs
//! base       one of them
//! clients    follows what each client does
//! moments    finds the first and the last message of each kind in a base run
//! spot       one of these moments
//! place      turns a row of the table, a size and a moment into faults
//! attempt    runs these faults with a rival that waits, and with rivals that come later
//! conduct    what the client did in such a run, so that the next run can aim at its write
//! ending     ends a run when nothing more can go wrong
//! memory     remembers what runs have shown, so that a repeat costs no time
//! strategy/  the order of the attempts: for a margin, a case, and the sum of the user's limits
//! search     puts these together
//! anytime    the moments for one fault that a user has written
//! sale       the moments and the faults for a user's own sale
//! words      sizes and results, as an answer has them
//! ```

pub mod anytime;
mod attempt;
mod base;
mod choice;
mod clients;
mod conduct;
mod ending;
mod memory;
mod moments;
mod place;
pub mod sale;
pub mod sale_kinds;
mod search;
mod spot;
mod strategy;
mod subject;
pub mod table;
pub mod words;

pub use self::attempt::{Shown, Sum, Tally};
pub use self::base::Hint;
pub use self::clients::State;
pub use self::memory::Memory;
pub use self::moments::{INSTANT, Kind, Moment, Phase, TASKS_TAKE};
pub use self::place::{ELECTION, Placed, Scene, fault, is_cut, is_of_clock};
pub use self::search::first_loss::{Pace, until_first_loss};
pub use self::search::{Depth, Findings, Limits, OnLoss, search};
pub use self::strategy::case::{Wait, Worst};
pub use self::strategy::margin::{Goal, Smallest, ladder, narrow, tolerance};
pub use self::subject::{Experiment, Facts, Idle, NEVER, Next, Ran, Subject, Workload};

#[cfg(test)]
mod tests;
