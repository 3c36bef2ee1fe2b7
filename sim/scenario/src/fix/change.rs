//! One part of a fix, with its setting, its call in Rust and its name.

use fencepost_core::shop::Orders;

use crate::scenario::{Fencing, Recipe, Reload, Scenario, StockPlace, TokenFrom};
use crate::setting::{Unsettable, read_with};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// The database checks the lock's token, with the SQL that fencepost prints.
    LockToken,
    DatabaseToken,
    VersionColumn,
    /// One `UPDATE` takes the place of the lock, the read and the write.
    ConditionalUpdate,
    /// The data moves into the database that has the lock.
    SharedDatabase,
    /// Redis only filters the buyers, and a conditional `UPDATE` decides each sale.
    DecidingDatabase,
    Reload,
    OneTransaction,
    OrderIds,
    /// A setting of the lock library or of its servers, as `--set` takes it. Only `check` proposes these.
    Setting(String),
}

/// The three spellings of a change.
struct Words<'c> {
    setting: &'c str,
    rust: Option<&'static str>,
    name: &'c str,
}

impl Change {
    pub(super) const OF_DATABASE: [Self; 9] = [
        Self::LockToken,
        Self::DatabaseToken,
        Self::VersionColumn,
        Self::ConditionalUpdate,
        Self::SharedDatabase,
        Self::DecidingDatabase,
        Self::Reload,
        Self::OneTransaction,
        Self::OrderIds,
    ];

    pub(super) fn from_setting(setting: &str) -> Self {
        let known = Self::OF_DATABASE.into_iter().find(|change| change.setting() == setting);
        known.unwrap_or_else(|| Self::Setting(setting.to_owned()))
    }

    fn words(&self) -> Words<'_> {
        let (setting, rust, name) = match self {
            Self::LockToken => (
                "shop.fencing=strict",
                ".but(|s| s.shop.fencing = Fencing::Strict)",
                "the lock's fencing token",
            ),
            Self::DatabaseToken => (
                "shop.token_from=store",
                ".with_token(TokenFrom::Store)",
                "a fencing token from the store",
            ),
            Self::VersionColumn => {
                ("shop.token_from=version", ".with_token(TokenFrom::Version)", "a version column")
            }
            Self::ConditionalUpdate => (
                "lock={recipe=\"conditional-update\"}",
                ".but(|s| s.lock = Recipe::ConditionalUpdate)",
                "one conditional update",
            ),
            Self::SharedDatabase => (
                "lock.stock_in=database",
                ".with_stock_in(StockPlace::Database)",
                "the stock in the lock's database",
            ),
            Self::DecidingDatabase => (
                "lock.stock_in=redis-and-store",
                ".with_stock_in(StockPlace::RedisAndStore)",
                "a database that decides each sale",
            ),
            Self::Reload => (
                "shop.reload=when-sold-out",
                ".with_reload(Reload::WhenSoldOut)",
                "a reload of the stock",
            ),
            Self::OneTransaction => (
                "shop.orders=with-stock",
                ".but(|s| s.shop.buyer.orders = Default::default())",
                "one transaction for the stock and the order",
            ),
            Self::OrderIds => {
                ("shop.order_id=true", ".but(|s| s.shop.order_id = true)", "an id for each order")
            }
            Self::Setting(setting) => return Words { setting, rust: None, name: setting },
        };
        Words { setting, rust: Some(rust), name }
    }

    pub(super) fn setting(&self) -> &str {
        self.words().setting
    }

    /// Returns the key of the scenario file that the change sets.
    pub fn key(&self) -> &str {
        self.setting().split('=').next().unwrap_or_default()
    }

    pub(super) fn name(&self) -> &str {
        self.words().name
    }

    /// A setting of a library has no method of its own, so it becomes a comment.
    pub(super) fn rust(&self) -> String {
        let Words { setting, rust, .. } = self.words();
        rust.map_or_else(|| format!("/* {setting} */"), str::to_owned)
    }

    pub(super) const fn relies_on_database(&self) -> bool {
        !matches!(self, Self::Setting(_))
    }

    /// Changes the fields directly where it can, because no file can hold the code of a user's own lock.
    pub(super) fn apply(&self, scenario: Scenario) -> Result<Scenario, Unsettable> {
        Ok(match self {
            Self::LockToken => scenario.but(|s| s.shop.fencing = Fencing::Strict),
            Self::DatabaseToken => scenario.but(|s| s.shop.lock_use.token_from = TokenFrom::Store),
            Self::VersionColumn => {
                scenario.but(|s| s.shop.lock_use.token_from = TokenFrom::Version)
            }
            Self::ConditionalUpdate => scenario.but(|s| {
                (s.lock, s.shop.stock_in) = (Recipe::ConditionalUpdate, StockPlace::Store);
            }),
            Self::SharedDatabase => scenario.with_stock_in(StockPlace::Database),
            Self::DecidingDatabase => scenario.with_stock_in(StockPlace::RedisAndStore),
            Self::Reload => scenario.with_reload(Reload::WhenSoldOut),
            Self::OneTransaction => scenario.but(|s| s.shop.buyer.orders = Orders::WithStock),
            Self::OrderIds => scenario.but(|s| s.shop.order_id = true),
            Self::Setting(setting) => {
                read_with(&scenario.title, &scenario.to_toml(), &[setting.parse()?])?
            }
        })
    }
}
