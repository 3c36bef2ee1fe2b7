//! The models of fencepost under their released paths, and ShedLock, which works on two products.
//! A new product needs no line here.
//!
//! ```
//! use bytes::Bytes;
//! use fencepost_models::redis::engine::Engine;
//! use fencepost_models::redis::resp::Reply;
//! use fencepost_models::time::Wall;
//!
//! // A Redis without a network, and a day without waiting: the caller gives the time.
//! let mut redis = Engine::default();
//! let lock = ["SET", "lock", "mine", "NX", "PX", "10000"].map(Bytes::from);
//! let at_ms = |ms: u64| Wall::from_nanos(ms * 1_000_000);
//! assert_eq!(redis.execute(&lock, at_ms(0)), Reply::OK);
//! assert_eq!(redis.execute(&lock, at_ms(9_999)), Reply::Nil);
//! assert_eq!(redis.execute(&lock, at_ms(86_400_000)), Reply::OK);
//! ```

pub use fencepost_core::{lean, list, machine, note, payload, process, random, shop, time};
pub use fencepost_databases::{postgresql, rows};
pub use fencepost_redis::{load, model as redis};
pub use fencepost_zookeeper::model as zookeeper;

/// The locks, written like the original libraries. A lock implements [`locks::Lock`].
pub mod locks {
    pub mod shedlock;

    pub use fencepost_core::locks::*;
    pub use fencepost_databases::locks::{lease_row, postgresql, rows};
    pub use fencepost_redis::locks::{
        laravel_schedule, lock_registry, redis, redis_semaphore, redisson, redlock, scripts,
    };
    pub use fencepost_zookeeper::locks::{curator, zookeeper};
}

/// The messages that travel over connections.
pub mod message {
    pub use fencepost_core::message::*;

    /// The names that messages can have.
    pub mod names {
        /// Returns the names of the messages between Redis servers, Sentinels and their clients.
        pub fn of_redis() -> impl Iterator<Item = &'static str> {
            (fencepost_redis::PRODUCT.messages)().into_iter()
        }

        /// Returns the names of the messages between ZooKeeper servers and their clients.
        pub fn of_zookeeper() -> impl Iterator<Item = &'static str> {
            (fencepost_zookeeper::PRODUCT.messages)().into_iter()
        }

        /// Returns the names of the messages of the shop, and of the products that this crate re-exports.
        ///
        /// ```
        /// use fencepost_models::message::names;
        ///
        /// assert!(names::all().any(|name| name == "evalsha"));
        /// assert!(names::all().all(|name| name != "foo"));
        /// ```
        pub fn all() -> impl Iterator<Item = &'static str> {
            let shop = crate::shop::MESSAGES.iter().copied();
            shop.chain((fencepost_databases::PRODUCT.messages)())
                .chain(of_redis())
                .chain(of_zookeeper())
        }
    }
}
