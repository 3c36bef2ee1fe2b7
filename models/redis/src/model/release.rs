//! The releases of Redis and Valkey.

use super::Feature;
use crate::named::named;

/// A release of Redis or Valkey. [`Feature`] has their differences.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Release {
    #[default]
    Redis70,
    Redis72,
    Redis82,
    Redis84,
    Valkey8,
    Valkey9,
}

named!(Release:
    "redis-7.0" => Redis70, "redis-7.2" => Redis72, "redis-8.2" => Redis82, "redis-8.4" => Redis84,
    "valkey-8" => Valkey8, "valkey-9" => Valkey9
);

impl Release {
    /// The release that new scenarios name.
    pub const CURRENT: Self = Self::Redis84;

    /// Returns the version that a server reports in `HELLO`.
    pub const fn version(self) -> &'static str {
        match self {
            Self::Redis70 => "7.0.15",
            Self::Redis72 => "7.2.11",
            Self::Redis82 => "8.2.3",
            Self::Redis84 => "8.4.0",
            Self::Valkey8 => "8.1.1",
            Self::Valkey9 => "9.1.0",
        }
    }

    /// The name that a server reports in `HELLO`.
    pub(super) const fn server(self) -> &'static str {
        if self.has(Feature::NamesValkey) { "valkey" } else { "redis" }
    }

    /// The version of Redis that `INFO` and scripts see.
    pub(super) const fn redis_version(self) -> &'static str {
        if self.has(Feature::NamesValkey) { "7.2.4" } else { self.version() }
    }

    /// Returns the name in reports.
    pub const fn product(self) -> &'static str {
        match self {
            Self::Redis70 => "Redis 7.0.15",
            Self::Redis72 => "Redis 7.2",
            Self::Redis82 => "Redis 8.2",
            Self::Redis84 => "Redis 8.4",
            Self::Valkey8 => "Valkey 8.1",
            Self::Valkey9 => "Valkey 9.1",
        }
    }
}
