//! What a run without faults shows of a program's writes to real servers.
//!
//! A shop that is sold out or stuck survives every fault, and may still write tokens or a log.
//! So an attempt counts only if all writes of an order follow it.
//! The job with the most different writes stands for an order.
//!
//! If that job sends `UPDATE stock` and `INSERT INTO orders`, both have to follow the fault.
//! This module counts the writes that are sent. It does not know whether they have succeeded.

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

/// Returns the places of the steps that send this request.
fn sent<'s>(steps: &'s [Step], request: &'s Request) -> impl Iterator<Item = usize> {
    let sends = move |step: &Step| step.kind.phase == Phase::Sent && step.kind.request == *request;
    (0..steps.len()).filter(move |place| sends(&steps[*place]))
}

/// Returns the writes of the job that has the most different ones.
fn writes_of_order(steps: &[Step]) -> Option<BTreeSet<&Request>> {
    let mut jobs: BTreeMap<(u32, usize), BTreeSet<&Request>> = BTreeMap::new();
    for step in steps.iter().filter(|it| it.is(Phase::Sent, Purpose::Write)) {
        let job = (step.own_grants, step.copy);
        jobs.entry(job).or_default().insert(&step.kind.request);
    }
    // Of equal jobs, the one after the fewest grants wins.
    jobs.into_values().rev().max_by_key(BTreeSet::len)
}

/// Returns a copy's last answer to each kind of read that follows a write. The latest comes first.
fn last_reads(steps: &[Step], copy: usize) -> Vec<Step> {
    let mut reads: Vec<Step> = Vec::new();
    for step in steps.iter().rev().filter(|it| it.copy == copy && it.writes > 0) {
        if step.is(Phase::Coming, Purpose::Read) && reads.iter().all(|it| it.kind != step.kind) {
            reads.push(step.clone());
        }
    }
    reads
}

impl Writes {
    pub fn requests_mut(&mut self) -> impl Iterator<Item = &mut Request> {
        self.counts.iter_mut().map(|(request, _)| request)
    }

    pub fn of(steps: &[Step]) -> Option<Self> {
        let order = writes_of_order(steps)?;
        // The rarest of these writes marks the orders. Of equally rare ones, the earliest does.
        let places = order
            .iter()
            .map(|request| Vec::from_iter(sent(steps, request)))
            .min_by_key(|places| (places.len(), places[0]))?;
        let (&last, earlier) = places.split_last()?;
        let copy = steps[last].copy;
        let previous_order = earlier.iter().copied().rfind(|it| steps[*it].copy == copy);
        let senders = BTreeSet::from_iter(places.iter().map(|it| steps[*it].copy));
        Some(Self {
            counts: order.into_iter().map(|it| (it.clone(), sent(steps, it).count())).collect(),
            is_repeated: places.len() > senders.len(),
            grants: steps[last].grants,
            last_reads: last_reads(&steps[previous_order.unwrap_or(0)..last], copy),
        })
    }

    /// Returns the writes of an order.
    pub fn statements(&self) -> Vec<&Statement> {
        let all = self.counts.iter().filter_map(|(request, _)| request.statement.as_ref());
        all.map(|(_server, statement)| statement).collect()
    }

    pub fn are_to_files(&self) -> bool {
        self.counts.iter().all(|(request, _)| request.is_of_file)
    }

    /// Whether a run has each of them.
    pub fn are_all_in(&self, steps: &[Step]) -> bool {
        self.counts.iter().all(|(request, _)| sent(steps, request).next().is_some())
    }

    /// Begins to follow an attempt. `steps` are those of its run so far.
    pub fn orders(&self, steps: &[Step]) -> Orders {
        let write = |(request, count): &(Request, usize)| {
            let left = count.saturating_sub(sent(steps, request).count());
            (request.clone(), Write { left, ..Write::default() })
        };
        Orders { writes: self.counts.iter().map(write).collect() }
    }
}

/// The writes of orders during one attempt.
pub struct Orders {
    writes: BTreeMap<Request, Write>,
}

#[derive(Default)]
struct Write {
    /// How often the program has yet to send it until it has done as much as without faults.
    left: usize,
    last: SimTime,
    senders: BTreeSet<usize>,
}

impl Orders {
    pub fn follow(&mut self, step: &Step) {
        if step.kind.phase == Phase::Sent
            && let Some(write) = self.writes.get_mut(&step.kind.request)
        {
            write.left = write.left.saturating_sub(1);
            write.last = step.at;
            write.senders.insert(step.copy);
        }
    }

    /// Returns the latest time since which the copies have sent all writes of an order.
    pub fn last(&self) -> SimTime {
        self.writes.values().map(|it| it.last).min().unwrap_or_default()
    }

    /// Whether this copy has sent all writes of an order.
    pub fn has_one_of(&self, copy: usize) -> bool {
        self.writes.values().all(|it| it.senders.contains(&copy))
    }

    /// Whether a write has not come since then, although the run without faults has had it several
    /// times more.
    pub fn have_stopped(&self, since: SimTime) -> bool {
        self.writes.values().any(|it| it.left > 1 && it.last < since)
    }

    /// Whether each write has come since then, or has no work left.
    /// A fault may also cost the last one of a rare write, such as a mail for each item.
    /// Then more than a refused request for the lock has to go on.
    pub fn have_gone_on(&self, since: SimTime) -> bool {
        // A refused job can still send two writes: one to take the lock, and one to free it.
        let does_work = self.writes.values().filter(|it| it.last >= since).count() > 2;
        let may_be_lost = usize::from(does_work);
        self.writes.values().all(|it| it.left <= may_be_lost || it.last >= since)
    }
}
