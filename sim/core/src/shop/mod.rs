//! The shop that the locks protect: a store with a stock, and buyers who order from it.
//!
//! An order reads the stock and writes one less, if any is left. Without a lock, two buyers can
//! read the same stock, and the shop then sells more than it has. Fencing tokens prevent this if
//! the store checks them on reads and on writes, and if the tokens never repeat. A lock's
//! server can forget its counter, so the store can also issue the tokens itself, or check a
//! version that only a write raises ([`TokenFrom`]).
//!
//! Under a lock, buyers order one after the other. Under a role, one of them leads and places all
//! orders ([`leader`]).
//! Some clients only read ([`reader`]): they compare the stock with the number of orders. If both are
//! in one state, an order has changed both of them or neither.
//!
//! Two settings add habits of real shops. Buyers can repeat a request that got no answer, and the
//! orders can be in another store than the stock. Each of them causes errors that no lock and no
//! token prevents. So does a stock in Redis ([`StockPlace`]), which can lose a confirmed write.

pub mod buyer;
mod client;
pub mod conversion;
mod database;
pub mod ids;
pub mod job;
pub mod leader;
mod lock_use;
pub mod orders;
mod peers;
pub mod protocol;
pub mod reader;
mod redis_stock;
mod schedule;
pub mod store;

pub use self::database::{Answered, Database, Statements};
pub use self::lock_use::{Commit, Conversion, LockUse, SecondLock, TokenFrom, WithoutLock};
pub use self::protocol::{Fencing, Orders, ShopReply, ShopRequest};
pub use self::redis_stock::{RedisStock, Reload, StockPlace};
pub use self::schedule::{Schedule, Scheduler};

/// The messages of the shop's servers. An answer of any server is a `reply`.
pub const MESSAGES: &[&str] =
    &["read", "write", "take", "record", "count-orders", "claim", "reply"];
