//! Chooses plans, and gives them to a [`Runner`].
//!
//! For example, a run without faults shows that a copy releases its lock and then orders.
//! A strategy plans a pause of 1 s before that order. If that run oversells, it tries 0.3 s too.
//! The search aims at the requests of the run without faults, so it can miss a bug on another path.
//!
//! ```text
//! verdict    a plain `try`, `--assume`, and cases    margins   `--margins`
//! plain      adds the outages and `no-answer` to a plain `try`
//! hunt       `--seeds`                               replay    `--plan`
//! answer     the run that a report shows             shrink    makes its plan smaller
//! confirm    the two requests that have lost data    ahead     tasks on spare cores
//! gate       which scheduler makes which fault       rounds/   two jobs that meet, and a probe
//! search     each row of the table within limits     summary   what its results add up to
//! sweep      the rows of one margin or case          progress  counts the planned faults
//! margin     the sizes of one fault                  timers    a pass on a real server
//! runs       makes a list of attempts                results   the result of one
//! sizes, cases, races, near_misses   list attempts   relevance which moments a fault meets
//! measure    the baseline                            moments   its moments
//! seeds      one plan under many seeds
//! late       single late messages, under the load's own concurrency
//! smallest   the worst result of a search, with its least fault
//! before_writes  a named pause or late write once more, after the last check of the lock
//! free_runs  the named faults once more, while no copy is held back
//! lost_lock  the evidence that a pass needs after an outage
//! reading    how to find the holds of a program that prints no lines
//! ```

mod ahead;
mod answer;
mod before_writes;
mod cases;
mod confirm;
mod free_runs;
mod gate;
mod hunt;
mod late;
mod lost_lock;
mod margin;
mod margins;
mod measure;
mod moments;
mod near_misses;
mod plain;
mod progress;
mod races;
mod reading;
mod relevance;
mod replay;
mod results;
mod rounds;
mod runner;
mod runs;
mod search;
mod seeds;
mod shrink;
mod sizes;
mod smallest;
mod summary;
mod sweep;
mod timers;
mod verdict;

pub use self::answer::Answer;
pub use self::confirm::collision;
pub use self::hunt::{Hunt, HuntFailure, hunt};
pub use self::margins::{CaseResult, MarginResult, Margins, margins};
pub use self::measure::baseline;
pub use self::plain::plain;
pub use self::reading::learn_reading;
pub use self::replay::{Measuring, measure_and_replay, replay};
pub use self::runner::{Judged, RunError, Runner, Task, run};
pub use self::seeds::{Seed, Seeds, seeds};
pub use self::summary::GroupResult;
pub use self::verdict::{Scope, after_named, case_names, first_plan, verdict};

#[cfg(test)]
mod tests;
