//! The models of fencepost: servers as sans-IO state machines, and lock recipes as the `async` Rust
//! that their authors would recognise.
//!
//! No model owns a clock, a socket, a thread or a source of entropy. A [`machine::Machine`]
//! receives inputs and its host's local time, and puts its answers into an outbox. So the same code
//! runs in the simulated world, behind a real port and in a unit test that compares its output. A
//! recipe is a future, and [`process::Process`] turns it into a machine.
//!
//! ```
//! use bytes::Bytes;
//! use fencepost_models::redis::engine::Engine;
//! use fencepost_models::redis::resp::Reply;
//! use fencepost_models::time::Wall;
//!
//! // A Redis without a network, and a day without waiting: whoever asks says what time it is.
//! let mut redis = Engine::default();
//! let lock = ["SET", "lock", "mine", "NX", "PX", "10000"].map(Bytes::from);
//! let at_ms = |ms: u64| Wall::from_nanos(ms * 1_000_000);
//! assert_eq!(redis.execute(&lock, at_ms(0)), Reply::OK);
//! assert_eq!(redis.execute(&lock, at_ms(9_999)), Reply::Nil);
//! assert_eq!(redis.execute(&lock, at_ms(86_400_000)), Reply::OK);
//! ```
//!
//! | module | content |
//! |---|---|
//! | [`machine`], [`message`], [`note`], [`time`], [`random`] | the types that all models use |
//! | [`process`] | runs futures as machines, and gives a recipe its view of the host |
//! | [`redis`] | the Redis server: engine, scripts, keyspace |
//! | [`zookeeper`] | the ZooKeeper ensemble: elections, log, tree, sessions |
//! | [`rows`] | a database with a table whose rows are locks |
//! | [`postgresql`] | PostgreSQL with its own locks, standbys and a pooler |
//! | [`locks`] | the lock recipes |
//! | [`shop`] | the shop that the locks protect |
//! | [`load`] | another client that writes to the lock's Redis |

#[doc(hidden)]
pub mod lean;
pub mod list;
pub mod load;
pub mod locks;
mod lookup;
pub mod machine;
pub mod message;
mod named;
#[cfg(test)]
mod network;
pub mod note;
pub mod payload;
pub mod postgresql;
pub mod process;
pub mod random;
pub mod redis;
pub mod rows;
pub mod shop;
pub mod time;
pub mod zookeeper;

/// What servers write down beside what becomes of a lock ([`note::Note::Event`] and the notes of its kind): a list for each
/// product.
const EVENTS: &[&[&str]] = &[&redis::sentinel::EVENTS, postgresql::event::ALL];
