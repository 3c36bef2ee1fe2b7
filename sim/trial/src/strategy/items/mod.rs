//! Finds the locks of single items that a crash may leave behind, in a run without faults.
//!
//! A crash hits the item with the longest lease, or else the busiest one. If no release names the item, the next write of
//! a holder shows whether the item goes on.

mod work;

use std::collections::{BTreeMap, BTreeSet};
use std::ptr;
use std::time::Duration;

use fencepost_search::Phase;

use crate::lease::{Expiry, LONGEST_LEASE};
use crate::log::Log;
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

/// A name with the requests that write it.
struct Written<'l> {
    item: Item,
    steps: Vec<&'l Step>,
    /// Whether the copies give it back under this name. Otherwise only their work can show a holder.
    is_lock: bool,
}

impl Written<'_> {
    fn take(&self) -> &Request {
        &self.steps[0].kind.request
    }

    /// Whether the copy of this step has taken the lock before it, and gives it back later.
    fn covers(&self, step: &Step) -> bool {
        let mut own = self.steps.iter().filter(|it| it.copy == step.copy);
        let next = own.find(|it| ptr::from_ref(**it) >= step);
        self.is_lock && next.is_some_and(|it| self.item.use_of(it, self.take()) == Some(Use::Holds))
    }
}

impl Items {
    pub fn of(log: &Log) -> Self {
        let mut senders: BTreeMap<&Request, Vec<usize>> = BTreeMap::new();
        for step in log.steps.iter().filter(|it| it.kind.phase == Phase::Sent) {
            senders.entry(&step.kind.request).or_default().push(step.copy);
        }
        let (all, mut worst) = (written(log), BTreeMap::new());
        for one in &all {
            let (Written { item, steps, is_lock }, senders) = (one, &senders[one.take()]);
            let lease = match log.lock.leases.get(&item.name).copied().unwrap_or_default().at_take {
                Expiry::After(lease) if lease <= LONGEST_LEASE => continue,
                // Without other items, all work would stop. Each attempt looks for that.
                _ if !is_lock && steps.len() >= senders.len() => continue,
                Expiry::After(lease) if *is_lock => Some(lease),
                Expiry::Never if *is_lock => Some(Duration::MAX),
                // Each copy has a row of its own, such as its heartbeat. That blocks no other one.
                _ if steps.iter().all(|it| it.copy == steps[0].copy)
                    && senders.iter().any(|it| *it != steps[0].copy) =>
                {
                    continue;
                }
                _ => None,
            };
            let place = (one.take(), steps[0].items.iter().position(|it| it.name == item.name));
            let rank = (*is_lock, lease, if *is_lock { item.holds } else { steps.len() });
            if worst.get(&place).is_none_or(|it: &(_, _)| it.0 < rank) {
                worst.insert(place, (rank, one));
            }
        }
        let mut items = Self::default();
        for ((_, lease, _), one) in worst.into_values() {
            let Some(item) = watched(one, &all, log) else { continue };
            if item.holds >= FEWEST_HOLDS {
                items.moments.extend(moments(&item, one.take(), &log.steps));
                items.watched.push(item);
            } else if lease.is_some() {
                items.unwatched.get_or_insert(item.name);
            }
        }
        items
    }
}

/// Returns the locks, and the names that only one kind of request writes.
fn written(log: &Log) -> Vec<Written<'_>> {
    let mut writes: BTreeMap<String, Vec<&Step>> = BTreeMap::new();
    for step in log.steps.iter().filter(|it| it.kind.phase == Phase::Sent) {
        let names = BTreeSet::from_iter(step.written_items());
        names.into_iter().for_each(|it| writes.entry(it).or_default().push(step));
    }
    let all = writes.into_iter().map(|(name, steps)| {
        let item = measure(&name, &steps[0].kind.request, &steps);
        Written { is_lock: is_lock(&item, &steps[0].kind.request, &steps), item, steps }
    });
    let (mut all, others): (Vec<_>, Vec<_>) = all.partition(|it| it.is_lock);
    let is_plain = |it: &Written<'_>| it.steps.iter().all(|step| step.kind.request == *it.take());
    all.extend(others.into_iter().filter(is_plain));
    // Names with the same requests are one. The name of a key comes before those of its parts, and has the lease.
    let mut known = BTreeSet::new();
    all.retain(|it| known.insert(Vec::from_iter(it.steps.iter().map(|it| ptr::from_ref(*it)))));
    all
}

/// `None` if it is only a write of data.
fn watched(one: &Written<'_>, all: &[Written<'_>], log: &Log) -> Option<Item> {
    let (mut item, first) = (one.item.clone(), one.steps[0]);
    if !one.is_lock {
        let is_under_lock = all.iter().any(|it| it.covers(first));
        let work = work::work_after(first, &item.name, &log.steps).filter(|_| !is_under_lock)?;
        (item.work, item.free) = (Some(work), None);
        item.holds = item.holds_in(&log.steps, one.take(), None);
    }
    let later = |name: &str| log.lock.leases.get(name)?.later;
    // A part of a key ends with that key.
    let of_key = item.name.rmatch_indices('.').find_map(|it| later(&item.name[..it.0]));
    (item.later_lease, item.shares_lease) = (later(&item.name).or(of_key), of_key.is_some());
    let span = one.steps.last()?.at.saturating_since(first.at);
    Some(Item { every: span / u32::try_from(item.holds).ok()?.max(1), ..item })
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
        work: item.work.clone(),
        is_after_work: !step.follows(&item.name),
        ..Moment::of(step)
    };
    own.into_iter().map(moment).collect()
}
