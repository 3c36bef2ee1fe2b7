//! Makes the runs of a check: the faults of the table, outages, random faults and rates.

pub mod budget;
pub mod case;
pub mod findings;
#[doc(hidden)]
pub mod first_failure;
pub mod lost_lock;
pub mod margin;
mod one_run;
pub mod probe;
pub mod random;
pub mod rates;
pub mod rest;
pub mod runner;
pub mod subject;
