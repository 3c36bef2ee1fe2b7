//! The releases of ZooKeeper.

use crate::named::named;

/// A release of ZooKeeper: of its servers and of its Java client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Release {
    #[default]
    ZooKeeper38,
    ZooKeeper39,
}

named!(Release: "zookeeper-3.8" => ZooKeeper38, "zookeeper-3.9" => ZooKeeper39);

impl Release {
    /// The release that new scenarios name.
    pub const CURRENT: Self = Self::ZooKeeper39;

    /// Returns the name in reports.
    pub const fn product(self) -> &'static str {
        match self {
            Self::ZooKeeper38 => "ZooKeeper 3.8.0",
            Self::ZooKeeper39 => "ZooKeeper 3.9",
        }
    }
}
