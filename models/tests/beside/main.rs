//! The models beside real servers, which are started for a test and end with it; and beside what those have said before,
//! which needs none. Each module says how it is run.

// What follows is that of the models' own tests, which use all of it, and name these as the crate's own.
use fencepost_models::{machine, message, note, process, random, redis, time, zookeeper};

#[path = "../../src/network/mod.rs"]
#[allow(dead_code, reason = "used by the models' own tests")]
mod network;
#[path = "../../src/redis/real.rs"]
#[allow(dead_code, reason = "used by the models' own tests")]
mod real;
#[path = "../../src/redis/rig.rs"]
#[allow(dead_code, reason = "used by the models' own tests")]
mod rig;

mod against_redis;
mod against_zookeeper;
mod setting;
mod shrink;
mod unmatched;
