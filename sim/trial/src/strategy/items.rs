//! Finds the locks of single items that a crash may leave behind, in a run without faults.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_search::Phase;

use crate::lease::{Expiry, LONGEST_LEASE};
use crate::log::Log;
use crate::plan::{Item, Moment};
use crate::step::{Request, Step};

/// A crash needs so many holds of an item: its own, and those that show whether the work goes on.
pub const FEWEST_HOLDS: usize = 3;

#[derive(Default)]
pub struct Items {
    /// For each request that takes locks, the item that a crash blocks for longest.
    pub watched: Vec<Item>,
    /// The moments at which a copy has the lock of such an item.
    pub moments: Vec<Moment>,
    /// A lock that no lease frees in time, and that the run takes too seldom for a crash.
    pub unwatched: Option<String>,
}

impl Items {
    pub fn of(log: &Log) -> Self {
        let mut requests: BTreeMap<&str, Vec<&Step>> = BTreeMap::new();
        for step in log.steps.iter().filter(|it| it.kind.phase == Phase::Sent) {
            step.items.iter().for_each(|it| requests.entry(it).or_default().push(step));
        }
        let mut worst: BTreeMap<&Request, (Option<Duration>, Item)> = BTreeMap::new();
        for (name, steps) in requests {
            let lease = match log.lock.leases.get(name).copied().unwrap_or_default() {
                Expiry::After(lease) if lease <= LONGEST_LEASE => continue,
                Expiry::After(lease) => Some(lease),
                Expiry::Never => Some(Duration::MAX),
                // A row of a single copy, such as its heartbeat, blocks no other one.
                Expiry::Unknown if steps.iter().all(|it| it.copy == steps[0].copy) => continue,
                Expiry::Unknown => None,
            };
            let (take, item) = (&steps[0].kind.request, measure(name, &steps));
            let rank = |lease, item: &Item| (lease, item.holds);
            if worst.get(take).map_or((None, 0), |it| rank(it.0, &it.1)) < rank(lease, &item)
                && item.holds > 0
            {
                worst.insert(take, (lease, item));
            }
        }
        let mut items = Self::default();
        for (take, (lease, item)) in worst {
            if item.holds >= FEWEST_HOLDS {
                items.moments.extend(moments(&item, take, &log.steps));
                items.watched.push(item);
            } else if lease.is_some() {
                items.unwatched.get_or_insert(item.name);
            }
        }
        items
    }
}

/// `steps` are the requests that name the item.
fn measure(name: &str, steps: &[&Step]) -> Item {
    let take = &steps[0].kind.request;
    let has_work = steps.iter().any(|it| it.kind.request != *take && !it.follows_item);
    let item = Item { name: name.to_owned(), has_work, holds: 0 };
    Item { holds: steps.iter().filter(|it| item.shows_holder(it, take)).count(), ..item }
}

/// Returns the moment before each kind of request that follows the take, such as `PEXPIRE` and `DEL`.
fn moments(item: &Item, take: &Request, steps: &[Step]) -> Vec<Moment> {
    let mut own = Vec::from_iter(steps.iter().filter(|it| {
        it.kind.phase == Phase::BeforeSending
            && it.items.contains(&item.name)
            && it.kind.request != *take
    }));
    own.sort_by_key(|it| it.follows_item);
    let mut seen = BTreeSet::new();
    own.retain(|it| seen.insert(&it.kind.request));
    let moment = |step: &Step| Moment {
        item: Some(item.name.clone()),
        is_after_work: !step.follows_item,
        ..Moment::of(step)
    };
    own.into_iter().map(moment).collect()
}
