//! What a run without faults shows of a program's writes to real servers.
//!
//! A shop that is sold out or stuck survives every fault, and may still write tokens or a log. So an attempt counts only
//! if all writes of an order follow it. The job with the most different writes stands for an order.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_protocols::{Purpose, Statement};
use fencepost_search::Phase;
use fencepost_world::SimTime;
use serde::{Deserialize, Serialize};

use crate::step::{Request, Step};

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Writes {
    /// The writes of an order, and how often the run has each.
    counts: Vec<(Request, usize)>,
    /// Whether one copy has placed several orders.
    #[serde(skip)]
    pub is_repeated: bool,
    /// The number of grants until the last order.
    #[serde(skip)]
    pub grants: u32,
    /// The answers on which the last order rests. Some races do harm only at the last piece.
    #[serde(skip)]
    pub last_reads: Vec<Step>,
}

fn sent<'s>(steps: &'s [Step], request: &'s Request) -> impl Iterator<Item = usize> {
    (0..steps.len()).filter(move |it| {
        steps[*it].kind.phase == Phase::Sent && steps[*it].kind.request == *request
    })
}

impl Writes {
    pub fn of(steps: &[Step]) -> Option<Self> {
        let mut jobs: BTreeMap<(u32, usize), BTreeSet<&Request>> = BTreeMap::new();
        for step in steps.iter().filter(|it| it.is(Phase::Sent, Purpose::Write)) {
            jobs.entry((step.own_grants, step.copy)).or_default().insert(&step.kind.request);
        }
        let order = jobs.into_values().rev().max_by_key(BTreeSet::len)?;
        let places = order
            .iter()
            .map(|it| Vec::from_iter(sent(steps, it)))
            .min_by_key(|it| (it.len(), it[0]))?;
        let (last, earlier) = places.split_last()?;
        let copy = steps[*last].copy;
        let before = earlier.iter().copied().rfind(|it| steps[*it].copy == copy);
        let mut last_reads: Vec<Step> = Vec::new();
        for step in steps[before.unwrap_or(0)..*last]
            .iter()
            .rev()
            .filter(|it| it.copy == copy && it.writes > 0)
        {
            if step.is(Phase::Coming, Purpose::Read)
                && last_reads.iter().all(|it| it.kind != step.kind)
            {
                last_reads.push(step.clone());
            }
        }
        let counts = order.into_iter().map(|it| (it.clone(), sent(steps, it).count())).collect();
        Some(Self {
            counts,
            is_repeated: places.len()
                > BTreeSet::from_iter(places.iter().map(|it| steps[*it].copy)).len(),
            grants: steps[*last].grants,
            last_reads,
        })
    }

    /// Returns the writes of an order.
    pub fn statements(&self) -> Vec<&Statement> {
        self.counts.iter().filter_map(|it| Some(&it.0.statement.as_ref()?.1)).collect()
    }

    /// Whether a run has each of them.
    pub fn are_all_in(&self, steps: &[Step]) -> bool {
        self.counts.iter().all(|it| sent(steps, &it.0).next().is_some())
    }

    /// Begins to follow an attempt. `steps` are those of its run so far.
    pub fn orders(&self, steps: &[Step]) -> Orders {
        let write = |(request, count): &(Request, usize)| {
            (
                request.clone(),
                Write {
                    left: count.saturating_sub(sent(steps, request).count()),
                    ..Write::default()
                },
            )
        };
        Orders(self.counts.iter().map(write).collect())
    }
}

/// The writes of orders during one attempt.
pub struct Orders(BTreeMap<Request, Write>);

#[derive(Default)]
struct Write {
    /// How often the program has yet to send it until it has done as much as without faults.
    left: usize,
    last: SimTime,
    senders: BTreeSet<usize>,
}

impl Orders {
    pub fn follow(&mut self, step: &Step) {
        if let Some(write) =
            self.0.get_mut(&step.kind.request).filter(|_| step.kind.phase == Phase::Sent)
        {
            (write.left, write.last) = (write.left.saturating_sub(1), step.at);
            write.senders.insert(step.copy);
        }
    }

    /// Returns the latest time since which the copies have sent all writes of an order.
    pub fn last(&self) -> SimTime {
        self.0.values().map(|it| it.last).min().unwrap_or_default()
    }

    pub fn has_one_of(&self, copy: usize) -> bool {
        self.0.values().all(|it| it.senders.contains(&copy))
    }

    /// Whether a write has not come since then, although the run without faults has had it several times more.
    pub fn have_stopped(&self, since: SimTime) -> bool {
        self.0.values().any(|it| it.left > 1 && it.last < since)
    }

    /// Whether each write has come since then, or has no work left. A fault may also cost the last one of a rare write,
    /// such as a mail for each item. Then more than a refused request for the lock has to go on.
    pub fn have_gone_on(&self, since: SimTime) -> bool {
        let lost = usize::from(self.0.values().filter(|it| it.last >= since).count() > 2);
        self.0.values().all(|it| it.left <= lost || it.last >= since)
    }
}
