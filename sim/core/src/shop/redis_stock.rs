//! A stock that is a key of the lock's own Redis, and the commands with which buyers use it.
//!
//! | request | command |
//! |---|---|
//! | read | `GET stock` |
//! | write | `SET stock 4` |
//! | read with a token | a script with the keys `stock` and `stock:fence`, and the token |
//! | write with a token | the same, with the new stock after the token |
//! | take | a script with the keys `stock` and `stock:orders`, and the number of the order |
//! | reload | `SET stock 4 KEEPTTL`, or `EXISTS stock` and `SET stock 4 NX` |

use bytes::Bytes;

use super::protocol::ShopRequest;
use crate::message::Message;
use crate::named::named;
use crate::note::Name;

/// Where a shop keeps its stock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum StockPlace {
    /// In the store, which loses no commit.
    #[default]
    Store,
    /// In a key of the lock's own Redis, with the orders in the store. A failover or a restart can bring sold items back, and no token prevents that.
    Redis,
    /// In both. Redis filters the buyers, and a conditional `UPDATE` in the store decides each sale.
    RedisAndStore,
    /// In the lock's own PostgreSQL, MySQL or etcd. The buyer reads and writes it through the client of its lock.
    Database,
}

impl StockPlace {
    /// The places beside a lock on Redis, with their names in scenario files.
    #[doc(hidden)]
    pub const BESIDE_REDIS: &[(&str, Self)] =
        &[("store", Self::Store), ("redis", Self::Redis), ("redis-and-store", Self::RedisAndStore)];
    /// The same beside a lock in a database.
    #[doc(hidden)]
    pub const BESIDE_DATABASE: &[(&str, Self)] =
        &[("store", Self::Store), ("database", Self::Database)];

    /// Whether Redis has the stock, or a copy of it.
    pub const fn is_in_redis(self) -> bool {
        matches!(self, Self::Redis | Self::RedisAndStore)
    }
}

/// When a buyer refills a stock in Redis. It reads what the store has left, and then sets the key.
///
/// The store knows nothing of the orders that are under way. So a reload can offer their items again, and only
/// [`StockPlace::RedisAndStore`] makes it safe.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reload {
    /// A missing key means sold out.
    #[default]
    Never,
    /// When Redis does not have the key. The buyer sets it with `NX`.
    WhenMissing,
    /// When Redis does not have the key, or has no item left.
    WhenSoldOut,
}

named!(Reload: "never" => Never, "when-missing" => WhenMissing, "when-sold-out" => WhenSoldOut);

impl Reload {
    /// Returns the option of the `SET` that refills the key.
    #[doc(hidden)]
    pub const fn option_of_set(self) -> &'static str {
        match self {
            Self::WhenMissing => "NX",
            Self::Never | Self::WhenSoldOut => "KEEPTTL",
        }
    }
}

/// The stock of a run that keeps it in Redis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RedisStock {
    pub key: Name,
    /// The number of items when the run begins.
    pub initial: u64,
    /// Whether the store has a stock too, and decides each sale.
    pub is_filter: bool,
    pub reload: Reload,
}

impl RedisStock {
    /// The end of the name of the key with the highest token.
    pub const FENCE: &'static str = "fence";
    /// The order of a `SET`, which names none.
    pub const NO_ORDER: u64 = 0;

    /// Returns the stock that a buyer sets with this message, if it is a reload.
    pub fn reloaded_by(&self, message: &Message) -> Option<u64> {
        let Message::Redis(words) = message else { return None };
        let [name, key, stock, option] = &words[..] else { return None };
        let is_reload =
            name == "SET" && key == self.key.as_bytes() && option == self.reload.option_of_set();
        number(stock).filter(|_| is_reload)
    }

    /// Returns what a buyer asks of the stock with this message.
    pub fn request(&self, message: &Message) -> Option<ShopRequest> {
        let Message::Redis(words) = message else { return None };
        let (key, order) = (self.key.as_bytes(), Self::NO_ORDER);
        Some(match &words[..] {
            [name, own] if name == "GET" && own == key => ShopRequest::Read { token: None },
            [name, own, stock] if name == "SET" && own == key => {
                ShopRequest::Write { order, stock: number(stock)?, token: None }
            }
            [name, _, _, own, other, arguments @ ..] if name.starts_with(b"EVAL") && own == key => {
                match (other.ends_with(Self::FENCE.as_bytes()), arguments) {
                    (true, [token]) => ShopRequest::Read { token: number(token) },
                    (true, [token, stock]) => {
                        ShopRequest::Write { order, stock: number(stock)?, token: number(token) }
                    }
                    (false, [order]) => ShopRequest::Take { order: number(order)? },
                    _ => return None,
                }
            }
            _ => return None,
        })
    }
}

fn number(word: &Bytes) -> Option<u64> {
    std::str::from_utf8(word).ok()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_set_of_the_stock_with_the_option_of_the_reload_is_one() {
        let (key, reload) = (Name::from("stock"), Reload::WhenMissing);
        let stock = RedisStock { key, initial: 9, is_filter: false, reload };
        let reloaded_by = |command: &'static str| {
            stock.reloaded_by(&Message::Redis(command.split(' ').map(Bytes::from).collect()))
        };
        assert_eq!(reloaded_by("SET stock 4 NX"), Some(4));
        for other in ["SET lock 4 NX", "SET stock 4 XX", "EXPIRE stock 4 NX", "SET stock 4"] {
            assert_eq!(reloaded_by(other), None, "{other}");
        }
    }
}
