//! Writes the log. It turns the lines of the copies and the messages of each product into steps and holds.
//!
//! ```text
//! recorder  follows one run         protocol  the lines of the copies
//! lock      who has the lock        znodes    the queue of ZooKeeper
//! steps     requests and answers    commands  whom a Redis command would free
//! faults    what the faults did     traffic   statements with their answers
//! zookeeper its requests as statements
//! work      from a read to its write, if no holder shows
//! files     the uses of files as statements, if no holder shows
//! refusals  a command that the simulated Redis lacks
//! reentries a lock that its copy has failed to free, and takes again
//! ```

mod commands;
pub mod faults;
pub mod files;
pub mod lock;
pub mod protocol;
pub mod recorder;
mod reentries;
pub mod scripts;
mod steps;
pub mod traffic;
pub mod unsupported;
mod work;
mod znodes;
mod zookeeper;
