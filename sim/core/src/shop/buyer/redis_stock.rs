//! All that a buyer does differently if Redis has the stock.
//!
//! ```text
//! 1. It reads and deducts in Redis.
//! 2. If Redis is sold out, it may reload the key from the store, and ask once more.
//! 3. After a deduction it goes to the store, which records the order or decides the sale.
//! 4. It comes back to a shop that is sold out, because Redis can offer items again.
//! ```

use std::time::Duration;

use crate::process::Host;
use crate::shop::client::Client;
use crate::shop::protocol::{ShopReply, ShopRequest};
use crate::shop::{Database, Reload, StockPlace};

/// The time between two customers of a shop that is sold out.
pub const NEXT_CUSTOMER: Duration = Duration::from_secs(2);

pub struct InRedis {
    pub host: Host,
    pub redis: Database,
    pub place: StockPlace,
    pub reload: Reload,
    /// The time that the buyer's code takes between two requests.
    pub work: (Duration, Duration),
}

impl InRedis {
    /// Reads or deducts. `None` if Redis or the store has not answered.
    pub async fn ask(&self, request: ShopRequest, store: &mut Client) -> Option<ShopReply> {
        let reply = self.redis.0.ask(request).await?;
        let is_sold_out = matches!(reply, ShopReply::SoldOut | ShopReply::Stock { stock: 0 });
        if is_sold_out && self.reloads(store).await? {
            return self.redis.0.ask(request).await;
        }
        Some(reply)
    }

    /// Returns the request to the store that follows a deduction.
    pub const fn after_deduction(&self, order: u64) -> ShopRequest {
        match self.place {
            StockPlace::RedisAndStore => ShopRequest::Take { order },
            _ => ShopRequest::Record { order },
        }
    }

    /// Refills the key if the shop does that, and returns whether the store had items left.
    async fn reloads(&self, store: &mut Client) -> Option<bool> {
        let is_due = match self.reload {
            Reload::Never => false,
            Reload::WhenMissing => !self.redis.0.has_key().await?,
            Reload::WhenSoldOut => true,
        };
        if !is_due {
            return Some(false);
        }
        let ShopReply::Stock { stock } = store.ask(ShopRequest::Read { token: None }).await? else {
            return None;
        };
        // A key with 0 ends the reloads of a shop that only looks for a missing one.
        if stock > 0 || self.reload == Reload::WhenMissing {
            self.host.work(self.work.0..=self.work.1).await;
            self.redis.0.reload(stock).await?;
        }
        Some(stock > 0)
    }
}
