//! The Redis backends: one server, a master with Sentinels, a cluster, and independent masters.

mod cluster;
mod conf;
mod independent;
mod replication;
mod sentinel;
mod single;

use fencepost_models::redis::Release;

pub use self::cluster::{Cluster, RedisCluster};
pub(super) use self::conf::save_key;
pub use self::independent::{Independent, RedisIndependent};
pub use self::sentinel::{RedisSentinel, Sentinel};
pub use self::single::Single;
use super::Version;

/// What a Redis writes down when a lock is somebody's. Keys go all the time.
const GRANTS: &[&str] = &["key-set"];

/// The release that the models follow. Its source and its binary were compared with them.
const PRODUCT: &str = Release::Redis70.product();
const CURRENT: Version = Version::Redis(Release::CURRENT);
