//! What the user has said. No run changes it.

use std::time::Duration;

use fencepost_product::Need;
use fencepost_search::Facts;
use fencepost_world::judge::ViolationKind;

#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The nodes of all copies. Those of each worker follow those of the program.
    pub copies: Vec<String>,
    /// The number of copies of each command.
    pub copies_of_each: usize,
    pub servers: Servers,
    /// Whether the number of items in the shop differs from the default.
    pub has_own_stock: bool,
    /// Whether the user has asked for that stock. A saved plan has one in any case.
    pub names_stock: bool,
    /// A run lasts no longer than this.
    pub limit: Duration,
    /// Whether `limit` counts from the first grant, and grows by the time that the faults need.
    pub limit_follows_lease: bool,
    pub max_wait: Option<Duration>,
    /// Whether that is less than the default.
    pub has_short_wait: bool,
    /// Violations of these kinds are no failure.
    pub accept: Vec<ViolationKind>,
    pub has_setup: bool,
    pub has_load: bool,
    pub has_verify: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Servers {
    /// The simulated servers, before any lock is known.
    pub facts: Facts,
    /// The nodes that take the command for a failover. The servers have them in turn.
    pub failover_targets: Vec<String>,
    pub shards: Shards,
    /// How long the simulated servers may need after an outage.
    pub recover_after: Duration,
    /// The real servers beside them.
    pub real: Vec<String>,
    /// Whether a real server takes the place of the simulated one. It shows a grant only if the runner asks it.
    pub has_stand_in: bool,
    /// `None` unless the servers are a simulated Redis.
    pub persistence: Option<Persistence>,
    /// Whether the user has chosen their kind, their release or one of their settings.
    pub is_chosen: bool,
    /// Whether Redis evicts keys when its memory is full.
    pub can_evict: bool,
    /// A sentence about each setting that cannot have an effect.
    pub misplaced: Vec<String>,
}

/// What Redis keeps on its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    None,
    /// It has snapshots only if `--setup` leaves keys in it.
    ByDefault,
    Snapshots,
    AppendOnlyFile,
}

/// The groups of simulated servers that can stand in for each other. Only a cluster has several.
#[derive(Clone, Debug, Default)]
pub struct Shards {
    /// Each begins with its first master.
    pub all: Vec<Vec<String>>,
    /// A shard grants locks while so many of its servers live.
    pub needed: usize,
}

impl Servers {
    /// Returns the server that `master-dies` hits, if `home` has the lock. `None` if the others could not go on without it.
    pub fn next_to_die<'s>(&'s self, home: Option<&'s str>, dead: &[&str]) -> Option<&'s str> {
        let Shards { all, needed } = &self.shards;
        let living = |shard: &'s [String]| {
            shard.iter().map(String::as_str).filter(move |it| !dead.contains(it))
        };
        let own =
            all.iter().find(|shard| home.is_none_or(|home| shard.iter().any(|it| it == home)))?;
        let intact = [own].into_iter().chain(all).find(|it| living(it).count() == it.len());
        let left = Vec::from_iter(living(intact.unwrap_or(own)));
        let master =
            home.filter(|it| left.contains(it) && !self.facts.has(Need::IndependentServers));
        let can_lose_one = left.len() > *needed;
        master.or(left.first().copied()).filter(|_| can_lose_one)
    }
}

impl Settings {
    pub fn accepts(&self, kind: ViolationKind) -> bool {
        self.accept.contains(&kind)
    }
}
