//! A buyer. It takes the lock, reads the stock, writes one less and releases the lock. It repeats
//! this until the shop is sold out.
//!
//! A buyer keeps nothing on disk. After a crash and a restart it has forgotten its current order.
//! The writes that were done stay done, and the lock stays taken until it expires. The numbers of
//! the new orders differ from all old ones.

pub(super) mod order;
mod redis_stock;
pub(super) mod section;
pub mod two_locks;

use std::time::Duration;

use serde::{Deserialize, Serialize};

use self::order::{Outcome, Shop};
use self::section::{hold, without_lock};
use super::Database;
use super::StockPlace;
use super::lock_use::{LockUse, WithoutLock};
use super::protocol::{Fencing, Orders, ShopRequest};
use crate::locks::{Guarded, Lock};
use crate::machine::NodeId;
use crate::process::Host;

/// The behaviour of the buyers. Each range is for a random time with a uniform distribution, drawn
/// anew each time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BuyerSettings {
    /// The time that the buyer's code takes between two requests.
    pub work: (Duration, Duration),
    /// The time between two orders of a buyer.
    pub browse: (Duration, Duration),
    /// How long a buyer waits for the store's answer.
    pub store_timeout: Duration,
    /// How often a buyer repeats a request that got no answer. It repeats it at once and without a
    /// change.
    pub retries: u32,
    /// When a buyer checks the end of its lease.
    pub lease_check: LeaseCheck,
    /// Where and when the orders are recorded.
    pub orders: Orders,
    /// Whether the code that writes takes the lock again, like a method that is called by another
    /// method with the same lock. This needs a reentrant lock.
    pub reenters: bool,
}

impl Default for BuyerSettings {
    fn default() -> Self {
        Self {
            work: (Duration::from_micros(200), Duration::from_millis(3)),
            browse: (Duration::from_millis(5), Duration::from_millis(50)),
            // PostgreSQL's and MySQL's drivers wait for ever unless told otherwise; a shop's own
            // limit is commonly half a minute (the default of nginx's and HAProxy's users).
            store_timeout: Duration::from_secs(30),
            retries: 0,
            lease_check: LeaseCheck::default(),
            orders: Orders::default(),
            reenters: false,
        }
    }
}

/// When a buyer compares the end of its lease with its own monotonic clock. A lock without a lease
/// passes every check.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LeaseCheck {
    #[default]
    None,
    /// Once, right before the first write. This makes the race less likely but does not prevent it.
    /// A pause can fall between the check and the write, the write can be under way for a long
    /// time, repeated requests are not checked again, and a slow clock makes the lease look longer.
    BeforeWrite,
    /// Right before the first write, and at the end of the lease. At that time the buyer stops its
    /// work and releases the lock. So while its process runs, it never holds the lock for longer
    /// than its lease. A write that was already sent is not stopped.
    Throughout,
}

/// The addresses of the shop's servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShopAddress {
    /// The server of the stock.
    pub store: NodeId,
    /// The server that records the orders. It is the same as `store` if the store keeps the orders
    /// too.
    pub orders: NodeId,
    /// Where the stock is. Outside of the store, the buyer reaches it through a [`Database`].
    pub stock_in: StockPlace,
    /// How the store checks tokens.
    pub fencing: Fencing,
}

/// Buys under a lock until the shop is sold out.
pub async fn buy_under<L: Lock>(host: Host, lock: L, shop: ShopAddress, settings: BuyerSettings) {
    buy_with(host, lock, shop, settings, LockUse::default()).await;
}

/// Buys under a lock until the shop is sold out, with code that uses the lock in its own way.
pub async fn buy_with<L: Lock>(
    host: Host,
    lock: L,
    shop: ShopAddress,
    settings: BuyerSettings,
    lock_use: LockUse,
) {
    let database = lock.database();
    let mut lock = Guarded::new(host.clone(), lock);
    let mut shop = Shop::new(host, shop, settings, &lock_use).through(database);
    loop {
        let order = shop.next_order();
        let outcome = order_under(&mut shop, order, &mut lock, &lock_use, || ()).await;
        if shop.finish(order, outcome) {
            return;
        }
        shop.browse(outcome).await;
    }
}

/// Places one order under the lock, or without it where the buyer's code goes on all the same. `begins` is called
/// when the buyer begins with the order.
pub(super) async fn order_under<L: Lock>(
    shop: &mut Shop,
    order: u64,
    lock: &mut Guarded<L>,
    lock_use: &LockUse,
    begins: impl FnOnce(),
) -> Outcome {
    match lock.acquire_within(lock_use.try_for).await {
        Some(held) => {
            begins();
            let outcome = hold(shop, order, lock, &held).await;
            let outcome = shop.after_release(outcome, lock.release(held).await);
            shop.commit(outcome).await
        }
        None if lock_use.without_lock == WithoutLock::GoesOn => {
            begins();
            let outcome = without_lock(shop, order, lock).await;
            shop.commit(outcome).await
        }
        None => Outcome::NoLock,
    }
}

/// Buys with the store's conditional update and without a lock, until the shop is sold out.
pub async fn buy_conditionally(host: Host, shop: ShopAddress, settings: BuyerSettings) {
    buy_conditionally_with(host, None, shop, settings, LockUse::default()).await;
}

/// The same with a connection to a stock in Redis, if there is one.
pub async fn buy_conditionally_with(
    host: Host,
    redis: Option<Database>,
    shop: ShopAddress,
    settings: BuyerSettings,
    lock_use: LockUse,
) {
    let mut shop = Shop::new(host, shop, settings, &lock_use).through(redis);
    loop {
        let order = shop.next_order();
        let outcome = shop.place(order, ShopRequest::Take { order }).await;
        if shop.finish(order, outcome) {
            return;
        }
        shop.browse(outcome).await;
    }
}

#[cfg(test)]
pub(super) mod tests;
