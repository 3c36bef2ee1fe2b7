//! Finds the settings that the user has given and a run has not tested.
//!
//! For example, the user chooses Sentinel, and the copies take their lock in PostgreSQL. A pass
//! would suggest that the program survives a failover of Redis.

use fencepost_core::note::Note;

use super::findings::{Doubt, doubt};
use crate::log::Log;
use crate::settings::Settings;

pub fn doubts(settings: &Settings, log: &Log) -> Vec<Doubt> {
    let servers = &settings.servers;
    let misplaced = servers.misplaced.iter().map(|it| {
        doubt(format!("A setting was not tested. {it}."), "Change or remove that `--set`.")
    });
    // The replay command of a failure names the default stock, also without the shop.
    let has_stock = settings.names_stock && settings.has_own_stock;
    let stock = (has_stock && !log.observations.shop.is_used).then(|| {
        doubt(
            "`--stock` had no effect, because no copy used the shop.",
            "Remove it. `--setup` fills your own stock.",
        )
    });
    let uses_servers = || {
        log.uses_simulated()
            || log.traffic.exchanges.iter().any(|it| servers.facts.servers.contains(&it.server))
    };
    let backend = (servers.is_chosen && !uses_servers()).then(|| {
        doubt(
            "`--on`, `--release` or `--set` had no effect, because no copy used the simulated servers.",
            "Let the program use these servers, or remove these options.",
        )
    });
    let has_evicted = || log.run.history.notes().any(|it| matches!(it.2, Note::KeyEvicted { .. }));
    let eviction = (servers.can_evict && !has_evicted()).then(|| {
        doubt(
            "The eviction policy had no effect, because Redis never evicted a key.",
            "Let the program fill the memory, lower `maxmemory`, or ask `fencepost check` about eviction.",
        )
    });
    misplaced.chain([stock, backend, eviction].into_iter().flatten()).collect()
}
