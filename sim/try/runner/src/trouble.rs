//! The faults that a trial knows, with their names on the command line.

use std::fmt;
use std::str::FromStr;

use fencepost_faults::toml::same_name;
use fencepost_scenario::scenario::Backend;
use fencepost_try_logic::plan::Named;

/// A fault for a copy of the program, or for its servers. It begins while a copy has the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Trouble {
    /// The process stops for a while.
    Pause,
    /// The process is killed, and starts again.
    Crash,
    /// The copy and the servers cannot reach each other. The copy can reach the shop.
    Partition,
    /// All messages between the copy and the servers take longer.
    Delay,
    /// The copy's connections to the servers are reset.
    DropConnection,
    /// The server that has the lock restarts.
    Restart,
    /// A replica takes the place of the master that has the lock.
    Failover,
    /// The copy's order reaches the shop when another copy has worked with the lock.
    LateWrite,
    /// The master that has the lock, or the leader of an ensemble, goes silent for good. Of independent servers, the first
    /// living one does. On a cluster, a further death hits another shard. A death that the servers cannot survive never begins.
    MasterDies,
    /// The same just after a grant, while the replicas are behind.
    MasterDiesReplicaBehind,
    /// The clock of a copy or of the lock server steps, or runs at a wrong rate. It needs virtual time.
    Clock,
}

impl Trouble {
    /// The seven troubles of the first release. The array never grows, because its length is part of its type.
    #[deprecated(note = "lacks every newer trouble: use `Trouble::list`")]
    pub const ALL: [Self; 7] = [
        Self::Pause,
        Self::Crash,
        Self::Partition,
        Self::Delay,
        Self::DropConnection,
        Self::Restart,
        Self::Failover,
    ];

    /// Returns all troubles.
    pub const fn list() -> &'static [Self] {
        &[
            Self::Pause,
            Self::Crash,
            Self::Partition,
            Self::Delay,
            Self::DropConnection,
            Self::Restart,
            Self::Failover,
            Self::LateWrite,
            Self::MasterDies,
            Self::MasterDiesReplicaBehind,
            Self::Clock,
        ]
    }

    pub(crate) const fn named(self) -> Named {
        match self {
            Self::Pause => Named::Pause,
            Self::Crash => Named::Crash,
            Self::Partition => Named::Partition,
            Self::Delay => Named::Delay,
            Self::DropConnection => Named::DropConnection,
            Self::Restart => Named::Restart,
            Self::Failover => Named::Failover,
            Self::LateWrite => Named::LateWrite,
            Self::MasterDies => Named::MasterDies,
            Self::MasterDiesReplicaBehind => Named::MasterDiesReplicaBehind,
            Self::Clock => Named::Clock,
        }
    }

    pub(crate) fn of(named: Named) -> Option<Self> {
        Self::list().iter().copied().find(|it| it.named() == named)
    }

    /// Returns the name, which is that of the kind of fault if it has one.
    pub const fn as_str(self) -> &'static str {
        self.named().name()
    }

    /// Returns the name that `check` has for it, if a search makes it in virtual time.
    #[doc(hidden)]
    pub fn case(self) -> Option<&'static str> {
        self.named().case()
    }

    /// Returns whether these servers can have this trouble.
    pub fn fits(self, backend: &Backend) -> bool {
        match self {
            Self::Failover => !backend.failover_targets().is_empty(),
            Self::MasterDies => {
                backend.can_replace_master()
                    || backend.is_majority() && backend.server_names().len() > 2
            }
            Self::MasterDiesReplicaBehind => backend.replicas() > 0,
            _ => true,
        }
    }
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// The text names no trouble.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is no fault for a program (accepted are {names})", names = names())]
pub struct UnknownTrouble(String);

fn names() -> String {
    Trouble::list().iter().map(|it| it.as_str()).collect::<Vec<_>>().join(", ")
}

impl FromStr for Trouble {
    type Err = UnknownTrouble;

    /// Reads any name of the fault: `cut` means `partition`, and `server-killed` means `restart`.
    fn from_str(text: &str) -> Result<Self, UnknownTrouble> {
        let name = same_name(text.trim(), Self::list().iter().map(|it| it.as_str()));
        let meant = Self::list().iter().copied().find(|it| Some(it.as_str()) == name);
        meant.ok_or_else(|| UnknownTrouble(text.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_read_as_people_type_them() {
        for trouble in Trouble::list().iter().copied() {
            assert_eq!(trouble.as_str().parse(), Ok(trouble));
        }
        assert_eq!("Network_Cut".parse(), Ok(Trouble::Partition));
        assert_eq!("clock-jump".parse(), Ok(Trouble::Clock));
        assert_eq!("server-killed".parse(), Ok(Trouble::Restart));
        let error = "slow-disk".parse::<Trouble>().unwrap_err().to_string();
        assert!(error.contains("slow-disk") && error.contains("drop-connection"), "{error}");
    }
}
