//! Finds the locks of single items that a crash may leave behind, in a run without faults.

use std::collections::{BTreeMap, BTreeSet};
use std::ptr;
use std::time::Duration;

use fencepost_search::Phase;

use crate::lease::{Expiry, LONGEST_LEASE};
use crate::log::{ItemLease, Log};
use crate::plan::{Item, Moment, Use};
use crate::step::{Request, Step};

/// A crash needs its own hold of an item, and one that shows whether the work goes on.
const FEWEST_HOLDS: usize = 2;

/// A lock is given back within so many holds of any request for it.
const MOST_HOLDS_OF_WAIT: u32 = 3;

#[derive(Default)]
pub struct Items {
    /// For each request that takes locks and each place of a name in it, the item that a crash blocks for longest.
    /// One place may name all items together, as the key of a set does.
    pub watched: Vec<Item>,
    /// The moments at which a copy has the lock of such an item.
    pub moments: Vec<Moment>,
    /// A lock that no lease frees in time, and that the run takes too seldom for a crash.
    pub unwatched: Option<String>,
}

impl Items {
    pub fn of(log: &Log) -> Self {
        let mut writes: BTreeMap<&str, Vec<&Step>> = BTreeMap::new();
        let mut senders: BTreeMap<&Request, BTreeSet<usize>> = BTreeMap::new();
        for step in log.steps.iter().filter(|it| it.kind.phase == Phase::Sent) {
            senders.entry(&step.kind.request).or_default().insert(step.copy);
            for mention in step.items.iter().filter(|it| it.is_write) {
                let steps = writes.entry(&mention.name).or_default();
                steps.extend(steps.last().is_none_or(|it| !ptr::eq(*it, step)).then_some(step));
            }
        }
        let mut worst: BTreeMap<_, (Option<Duration>, Item)> = BTreeMap::new();
        // Locks with the same requests are one. The name of a key comes before those of its parts, and has the lease.
        let mut known = BTreeSet::new();
        for (name, steps) in writes {
            let take = &steps[0].kind.request;
            let item = measure(name, take, &steps);
            let requests = steps.iter().map(|it| ptr::from_ref(*it));
            if !is_lock(&item, take, &steps) || !known.insert(Vec::from_iter(requests)) {
                continue;
            }
            let ItemLease { at_take, later } =
                log.lock.leases.get(name).copied().unwrap_or_default();
            let lease = match at_take {
                Expiry::After(lease) if lease <= LONGEST_LEASE => continue,
                Expiry::After(lease) => Some(lease),
                Expiry::Never => Some(Duration::MAX),
                // Each copy has a row of its own, such as its heartbeat. That blocks no other one.
                Expiry::Unknown
                    if steps.iter().all(|it| it.copy == steps[0].copy)
                        && senders[take].len() > 1 =>
                {
                    continue;
                }
                Expiry::Unknown => None,
            };
            let place = (take, steps[0].items.iter().position(|it| it.name == name));
            if worst.get(&place).map(|it| (it.0, it.1.holds)) < Some((lease, item.holds)) {
                worst.insert(place, (lease, Item { later_lease: later, ..item }));
            }
        }
        let mut items = Self::default();
        for ((take, _), (lease, item)) in worst {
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

/// `steps` are the requests that write the item.
fn measure(name: &str, take: &Request, steps: &[&Step]) -> Item {
    let others = || steps.iter().filter(|it| it.kind.request != *take);
    let last =
        steps.last().and_then(|it| it.items.iter().find(|it| it.name == name && it.is_write));
    let item = Item {
        name: name.to_owned(),
        free: last.and_then(|it| it.value.clone()).filter(|_| others().count() == 0),
        has_work: others().any(|it| !it.follows(name)),
        ..Item::default()
    };
    Item { holds: item.holds_in(steps.iter().copied(), take, None), ..item }
}

/// Whether a holder follows each take soon. Two writes of data, such as a sale and a delivery, have no such order.
fn is_lock(item: &Item, take: &Request, steps: &[&Step]) -> bool {
    let (mut asked, mut first) = (BTreeMap::new(), None);
    let (mut longest_hold, mut longest_wait) = (Duration::ZERO, Duration::ZERO);
    for step in steps {
        let since = |at| step.at.saturating_since(at);
        match item.use_of(step, take) {
            Some(Use::Takes) => {
                asked.insert(step.copy, step.at);
                first.get_or_insert(step.at);
            }
            Some(Use::Holds) => {
                longest_hold =
                    longest_hold.max(asked.remove(&step.copy).map(since).unwrap_or_default());
                longest_wait = longest_wait.max(first.take().map(since).unwrap_or_default());
            }
            _ => {}
        }
    }
    item.holds > 0 && longest_wait <= longest_hold * MOST_HOLDS_OF_WAIT
}

/// Returns the moment before each kind of request that follows the take, such as `PEXPIRE` and `DEL`.
fn moments(item: &Item, take: &Request, steps: &[Step]) -> Vec<Moment> {
    let mut own = Vec::from_iter(steps.iter().filter(|it| {
        it.kind.phase == Phase::BeforeSending
            && matches!(item.use_of(it, take), Some(Use::Follows | Use::Holds))
    }));
    own.sort_by_key(|it| it.follows(&item.name));
    let mut seen = BTreeSet::new();
    own.retain(|it| seen.insert(&it.kind.request));
    let moment = |step: &Step| Moment {
        item: Some(item.name.clone()),
        value: item.free.clone(),
        is_after_work: !step.follows(&item.name),
        ..Moment::of(step)
    };
    own.into_iter().map(moment).collect()
}
