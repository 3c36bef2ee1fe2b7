//! The releases of Redis and Valkey.

use crate::named::named;

/// A release of Redis or Valkey.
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

    /// Returns the name in reports.
    pub const fn product(self) -> &'static str {
        match self {
            Self::Redis70 => "Redis 7.0.15",
            Self::Redis72 => "Redis 7.2",
            Self::Redis82 => "Redis 8.2",
            Self::Redis84 => "Redis 8.4",
            Self::Valkey8 => "Valkey 8",
            Self::Valkey9 => "Valkey 9",
        }
    }
}
