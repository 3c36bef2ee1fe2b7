//! A stock in the lock's own Redis: which scenarios can have one, and how their buyers reach it.

use std::rc::Rc;

use fencepost_core::note::Name;
use fencepost_core::shop::{Commit, Orders, RedisStock};
use fencepost_faults::MASTER;
use fencepost_product::{ConnectStock, Servers, Warning};
use fencepost_redis::locks::redis::RedisLockSettings;
use fencepost_redis::model::client::{ClientSettings, Discovery};
use fencepost_redis::recipes::set_nx::ON_ONE_KEY;
use fencepost_redis::stock::{self, StockSettings};

use super::{Backend, Fencing, Recipe, Reload, Scenario, StockPlace, TokenFrom};

pub(super) const NEEDS_ONE_MASTER: &str = "it needs the backend `redis`, `redis-sentinel` or `redis-cluster`, and a lock on that Redis or none";

pub(super) const NO_SINGLE_COPY: &str =
    "none of several independent servers has the one copy of it";

const NO_STOCK: &str = "has no effect unless the stock is in Redis (`stock_in`)";

/// Where a user whose scenario is refused finds the same loss.
pub(super) const SAME_LOSS: &str = "`fencepost run stock-in-redis-failover` shows how Redis loses a deduction, which no lock prevents";

impl Recipe {
    /// Whether the recipe has no lock, or one on a single Redis master.
    pub(super) fn can_keep_stock_in_redis(&self) -> bool {
        let redis = Backend::Redis(Default::default());
        !matches!(self, Self::Own(_)) && self.fits(Some(&redis))
    }

    /// Whether `wait_replicas` is a setting of the lock itself.
    pub(super) const fn has_wait_replicas(&self) -> bool {
        self.redis().is_some() || matches!(self, Self::RedisPy(_))
    }

    pub(super) fn wait_replicas(&self) -> u32 {
        match self {
            Self::RedisPy(it) => it.wait_replicas,
            _ => self.redis().map_or(0, |it| it.wait_replicas),
        }
    }
}

impl Scenario {
    /// Returns the scenario with its stock in another place. With [`StockPlace::Redis`], the store only records the orders.
    ///
    /// ```
    /// # use fencepost_scenario as fencepost;
    /// use fencepost::faults::{Fault, When, Who};
    /// use fencepost::scenario::{Scenario, StockPlace};
    ///
    /// let dies = Fault::power_loss(Who::Master).at(When::UnreplicatedDeduction);
    /// let sale = Scenario::sentinel().with_stock_in(StockPlace::Redis).with_faults([dies]);
    /// assert!(sale.run(0)?.oversold() > 0);
    /// assert_eq!(sale.with_stock_in(StockPlace::RedisAndStore).run(0)?.oversold(), 0);
    /// # Ok::<(), fencepost::scenario::Failure>(())
    /// ```
    ///
    /// A run fails with [`Failure::StockInRedis`](super::Failure::StockInRedis) unless one Redis master can have the stock.
    #[must_use]
    pub fn with_stock_in(self, place: StockPlace) -> Self {
        self.but(|s| s.shop.stock_in = place)
    }

    /// Returns the scenario with buyers that refill a stock in Redis from the store.
    ///
    /// ```
    /// # use fencepost_scenario as fencepost;
    /// use fencepost::scenario::{Recipe, Reload, Scenario, StockPlace};
    ///
    /// let script = Scenario::default().but(|s| s.lock = Recipe::ConditionalUpdate);
    /// let fixed = script.with_stock_in(StockPlace::RedisAndStore).with_reload(Reload::WhenSoldOut);
    /// assert_eq!(fixed.run(0)?.verdict.books.sold, fixed.shop.stock);
    /// # Ok::<(), fencepost::scenario::Failure>(())
    /// ```
    #[must_use]
    pub fn with_reload(self, reload: Reload) -> Self {
        self.but(|s| s.shop.lock_use.reload = reload)
    }

    /// Whether each order is one script in Redis, without a lock.
    #[doc(hidden)]
    pub fn is_script_in_redis(&self) -> bool {
        self.lock == Recipe::ConditionalUpdate && self.shop.stock_in.is_in_redis()
    }

    /// Returns the stock, if Redis has it.
    #[doc(hidden)]
    pub fn redis_stock(&self) -> Option<RedisStock> {
        let place = self.shop.stock_in;
        place.is_in_redis().then(|| RedisStock {
            key: stock::key(
                self.lock.key(),
                matches!(self.backend, Some(Backend::RedisCluster(_))),
            ),
            initial: self.shop.stock,
            is_filter: place == StockPlace::RedisAndStore,
            reload: self.shop.lock_use.reload,
        })
    }

    /// Returns the Redis key whose master the buyers use: that of the lock, or else that of the stock.
    #[doc(hidden)]
    pub fn key(&self) -> Option<Name> {
        self.lock.key().cloned().or_else(|| Some(self.redis_stock()?.key))
    }

    /// Whether any buyer sends a request to the servers of the backend.
    #[doc(hidden)]
    pub fn uses_servers(&self) -> bool {
        self.lock.is_lock() || self.redis_stock().is_some() || self.is_own_sale()
    }

    /// Whether one of the scenario's own faults hits a server to which no buyer talks.
    #[doc(hidden)]
    pub fn hits_unused_server(&self) -> bool {
        let unused = self.backend.as_ref().filter(|_| !self.uses_servers());
        let unused =
            unused.map(|it| [it.server_names(), it.watcher_names()].concat()).unwrap_or_default();
        let is_unused = |node: &&str| unused.iter().any(|it| it == node || *node == MASTER);
        self.faults.iter().any(|it| it.action.nodes().iter().any(is_unused))
    }

    /// Whether a scenario that differs only in `stock_in` can keep its stock in Redis.
    #[doc(hidden)]
    pub fn has_one_redis_master(&self) -> bool {
        self.lock.can_keep_stock_in_redis()
            && self.backend.as_ref().is_some_and(|it| ON_ONE_KEY.contains(&it.as_str()))
    }

    pub(super) fn why_no_stock_in_redis(&self) -> Option<&'static str> {
        self.redis_stock()?;
        let lock_use = &self.shop.lock_use;
        let why = match () {
            () if matches!(self.lock, Recipe::Own(_)) => {
                "your own lock has no connection to the stock"
            }
            () if self.backend.as_ref().is_some_and(Backend::is_majority) => NO_SINGLE_COPY,
            () if !self.has_one_redis_master() => NEEDS_ONE_MASTER,
            () if self.has_readers() || self.lock.is_read_write() => {
                "readers compare the stock with the orders, which no transaction covers here"
            }
            () if lock_use.token_from != TokenFrom::Lock => {
                "a token or a version of the store does not protect it, so `token_from` has to be `lock`"
            }
            () if self.shop.fencing == Fencing::Strict => {
                "`strict` stands for SQL on a stock in the database, so `fencing` has to be another mode"
            }
            () if self.shop.buyer.orders == Orders::BeforeStock => {
                "its buyers deduct first, so `orders` cannot be `before-stock`"
            }
            () if lock_use.commit != Commit::UnderLock => {
                "Redis takes a write at once, so `commit` cannot be `after-release`"
            }
            () => return None,
        };
        Some(why)
    }

    /// Returns for how many replicas the buyers are told to wait, after a grant or a deduction.
    #[doc(hidden)]
    pub fn wait_replicas(&self) -> u32 {
        self.stock_settings().map_or(self.lock.wait_replicas(), |it| it.wait_replicas)
    }

    /// The buyers' client for the stock has the timeouts of the lock's client, and finds the master in the same way.
    fn stock_settings(&self) -> Option<StockSettings> {
        let usual = RedisLockSettings {
            wait_replicas: self.shop.lock_use.wait_replicas,
            ..Default::default()
        };
        let it = match (&self.lock, self.lock.redis(), self.lock.redisson()) {
            (_, Some(it), _) => it.clone(),
            (_, _, Some(it)) => {
                RedisLockSettings { timeout: it.timeout, discovery: Discovery::Scanning, ..usual }
            }
            (Recipe::RedisPy(it), ..) => it.on_one_key(),
            _ => usual,
        };
        Some(StockSettings {
            key: self.redis_stock()?.key,
            client: ClientSettings {
                timeout: it.timeout,
                discovery: it.discovery,
                checks_role: it.check_role,
            },
            fencing: self.fencing(),
            has_order_ids: self.shop.order_id,
            retries: self.shop.buyer.retries,
            wait_replicas: it.wait_replicas,
            wait_timeout: it.wait_timeout,
            reload: self.shop.lock_use.reload,
        })
    }

    pub(super) fn connect_stock(&self, servers: Option<&Servers>) -> Option<ConnectStock> {
        let (settings, address) =
            (self.stock_settings()?, fencepost_redis::backends::address(servers?));
        Some(Rc::new(move |host| stock::connect(host, &address, &settings)))
    }

    pub(super) fn misplaced_without_redis_stock(&self) -> Vec<Warning> {
        let reloads = self.shop.lock_use.reload != Reload::Never;
        let keys = [("reload", reloads), ("undersell", self.judges_undersell)];
        let misplaced = keys.into_iter().filter(|it| it.1 && !self.shop.stock_in.is_in_redis());
        misplaced.map(|it| Warning::new(it.0, NO_STOCK)).collect()
    }

    pub(super) fn misplaced_wait(&self) -> Option<Warning> {
        let (wanted, backend) = (self.shop.lock_use.wait_replicas, self.backend.as_ref());
        let replicas = u32::from(backend.map_or(0, Backend::replicas));
        let why = match self.redis_stock() {
            _ if wanted == 0 => return None,
            None => NO_STOCK.to_owned(),
            Some(_) if self.lock.has_wait_replicas() => "the lock's own setting counts".to_owned(),
            Some(_) if wanted > replicas => {
                format!("the number of replicas is only {replicas}, so no buyer places an order")
            }
            Some(_) => return None,
        };
        Some(Warning::new("wait_replicas", why))
    }
}
