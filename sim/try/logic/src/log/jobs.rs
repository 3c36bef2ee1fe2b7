//! Divides the traffic into jobs, and says which of them have done their work.
//!
//! A worker sends `SET lock NX`, `GET stock`, `SET stock` and `DEL lock`. That is one job with four
//! steps. It has worked once `SET stock` has taken effect, and the next `SET lock NX` begins a new
//! job. The job of a service begins with a request of the load.
//!
//! It sees no threads.
//! So it needs a copy to work on one job at a time, which the rounds arrange for a service.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_protocols::Request;
use fencepost_world::SimTime;

use super::traffic::{Call, Exchange, Traffic};
use crate::plan::{Item, Role, StepId, Workload};

/// A copy that sends its next request within this time has not rested.
pub const AT_ONCE: Duration = Duration::from_millis(5);

/// An answer has reached its copy after this time, and is decoded then.
const LINK: Duration = Duration::from_micros(10);
/// A server has carried out a request without an answer after this time.
const UNANSWERED: Duration = Duration::from_secs(1);

#[derive(Clone, Debug, Default)]
pub struct Job {
    pub copy: usize,
    /// The place of its request among the calls.
    pub call: Option<usize>,
    pub began: SimTime,
    /// The time of its last request or answer.
    pub last: SimTime,
    pub is_over: bool,
    /// The places of its exchanges.
    pub exchanges: Vec<usize>,
    /// A request that the job repeats at once is one step.
    pub steps: Vec<SentStep>,
    /// The data that it has named, each with the first time.
    pub names: BTreeMap<String, SimTime>,
    pub item: Item,
    /// The shapes of its reads, and of the locks that it has got.
    pub path: BTreeSet<u64>,
    /// The shapes of its committed writes of data, and of its requests for locks.
    pub writes: BTreeSet<u64>,
    pub takes: BTreeSet<u64>,
    pub has_sent_write: bool,
    pub first_take: Option<SimTime>,
    /// Whether its last request for a lock has not got it.
    pub is_refused: bool,
    /// `None` until all writes of a kind of job have taken effect.
    pub work: Option<Work>,
    /// The locks that it has got and not released.
    pub locks: usize,
}

#[derive(Clone, Debug)]
pub struct SentStep {
    pub id: StepId,
    /// The place of its first exchange.
    pub exchange: usize,
}

/// What a request would be if its copy sent it now.
pub struct NextStep {
    pub step: StepId,
    pub begins_job: bool,
}

#[derive(Clone, Copy, Debug)]
pub struct Work {
    /// The place of the job's kind in the workload.
    pub kind: usize,
    /// When the last write of that kind took effect.
    pub at: SimTime,
}

impl Job {
    pub(crate) fn has_step(&self, step: &StepId) -> bool {
        self.steps.iter().any(|it| it.id == *step)
    }

    /// Returns the place of the kind with the most writes, of those whose writes the job has made.
    fn completed_kind(&self, workload: &Workload) -> Option<usize> {
        let fleet = workload.fleet_of(self.copy);
        let kinds = workload.kinds.iter().enumerate();
        let complete =
            kinds.filter(|(_, it)| it.fleet == fleet && it.writes.is_subset(&self.writes));
        // The first of equal kinds wins. It is the most frequent one.
        let (place, _) =
            complete.rev().max_by_key(|(_, it)| (it.writes.len(), it.takes == self.takes))?;
        Some(place)
    }
}

#[derive(Clone, Debug, Default)]
pub struct Jobs {
    pub all: Vec<Job>,
    /// The places of the jobs of each copy.
    of_copies: BTreeMap<usize, Vec<usize>>,
    /// The places of the jobs that have done their work.
    pub worked: Vec<usize>,
    /// The exchanges whose result is still to come, each with its job.
    open: BTreeMap<usize, usize>,
    exchanges_seen: usize,
    calls_seen: usize,
}

impl Jobs {
    /// Returns the place of the last job of a copy.
    pub fn current(&self, copy: usize) -> Option<usize> {
        self.of_copies.get(&copy)?.last().copied()
    }

    /// Returns the jobs of a copy, the latest first.
    pub fn latest(&self, copy: usize) -> impl Iterator<Item = (usize, &Job)> {
        self.of_copies.get(&copy).into_iter().flatten().rev().map(|it| (*it, &self.all[*it]))
    }

    pub fn open_job(&self, copy: usize) -> Option<&Job> {
        Some(&self.all[self.current(copy)?]).filter(|it| !it.is_over)
    }

    /// Returns the jobs of a kind that have done their work.
    pub fn done(&self, kind: usize) -> impl Iterator<Item = &Job> + Clone {
        self.worked
            .iter()
            .map(|place| &self.all[*place])
            .filter(move |job| job.work.is_some_and(|work| work.kind == kind))
    }

    /// The process of a copy has ended, or nobody waits for its job any longer.
    pub fn end(&mut self, copy: usize) {
        if let Some(place) = self.current(copy) {
            self.all[place].is_over = true;
        }
    }

    /// Reads what is new in the traffic.
    pub fn follow(&mut self, traffic: &Traffic, workload: &Workload, now: SimTime) {
        while let Some(next) = traffic.exchanges.get(self.exchanges_seen) {
            self.advance(traffic, workload, next.sent);
            if !next.request.is_of_connection() {
                self.add(traffic, workload, self.exchanges_seen);
            }
            self.exchanges_seen += 1;
        }
        self.advance(traffic, workload, now);
    }

    /// Returns the step that a request would be if the copy sent it now, and whether a new job
    /// would begin with it.
    pub fn next_step(
        &self,
        copy: usize,
        request: &Request,
        server: &str,
        traffic: &Traffic,
        workload: &Workload,
        now: SimTime,
    ) -> NextStep {
        let shape = request.shape();
        let fleet = &workload.fleets[workload.fleet_of(copy)];
        let id = |nth| StepId { request: request.statement.name.clone(), shape, nth };
        let first_of_shape = |begins_job| NextStep { step: id(0), begins_job };
        let is_opening = fleet.opening == Some(shape);
        let Some(job) = self.open_job(copy) else { return first_of_shape(is_opening) };
        let Some(last) = job.steps.last().map(|it| &traffic.exchanges[it.exchange]) else {
            let begins_job = false;
            return first_of_shape(begins_job);
        };
        let is_retry = last.request.shape() == shape
            && last.server == server
            && (last.request.text == request.text || job.is_refused);
        let has_rested = now > job.last + AT_ONCE;
        let has_failed = || job.exchanges.iter().any(|it| traffic.exchanges[*it].reply.is_none());
        let is_in_transaction = last.reply.as_ref().is_some_and(|it| it.is_in_transaction)
            && last.request.statement.is_sql();
        // A turn can send its first request again, as `BEGIN` or for a second lock.
        let has_committed = !job.writes.is_empty();
        let is_turn_over = if job.locks > 0 || is_in_transaction {
            let restarts_after_error = || is_opening && has_rested && has_failed();
            has_committed && request.control.is_none() || restarts_after_error()
        } else {
            has_committed || has_rested || is_retry && job.is_refused
        };
        // After `NOSCRIPT`, the same job sends its request again.
        let begins_job = is_opening && is_turn_over && !last.lacks_script();
        if begins_job {
            return first_of_shape(begins_job);
        }
        let earlier = job.steps.iter().rfind(|it| it.id.shape == shape);
        let nth = match earlier {
            None => 0,
            Some(step) if is_retry => step.id.nth,
            Some(step) => step.id.nth + 1,
        };
        NextStep { step: id(nth), begins_job: false }
    }

    /// Ends the last job of a copy, and begins its next one.
    fn begin(&mut self, copy: usize, call: Option<usize>, at: SimTime) {
        self.end(copy);
        self.of_copies.entry(copy).or_default().push(self.all.len());
        self.all.push(Job { copy, call, began: at, last: at, ..Job::default() });
    }

    /// Follows the answers and the calls before `now`.
    fn advance(&mut self, traffic: &Traffic, workload: &Workload, now: SimTime) {
        // A server does not answer the last request of a copy that has crashed.
        let is_settled = |&(exchange, job): &(usize, usize)| {
            let Exchange { is_answered, done, .. } = traffic.exchanges[exchange];
            let wait =
                if is_answered { Some(LINK) } else { self.all[job].is_over.then_some(UNANSWERED) };
            done.zip(wait).is_some_and(|(at, wait)| at + wait < now)
        };
        let open = self.open.iter().map(|(exchange, job)| (*exchange, *job));
        let settled = Vec::from_iter(open.filter(is_settled));
        for (exchange, job) in settled {
            self.open.remove(&exchange);
            self.settle(traffic, workload, exchange, job);
        }
        while let Some(call) = traffic.calls.get(self.calls_seen).filter(|it| it.at <= now) {
            self.begin(call.copy, Some(self.calls_seen), call.at);
            self.calls_seen += 1;
        }
        // A service may commit or release just after its answer.
        for place in self.of_copies.values().filter_map(|it| it.last()) {
            let job = &mut self.all[*place];
            let ended = job.call.map(|it| &traffic.calls[it]).and_then(Call::ended);
            job.is_over |= ended.is_some_and(|at| now > at.max(job.last) + AT_ONCE);
        }
    }

    /// Adds the exchange at `place` to the open job of its copy, or begins a job with it.
    fn add(&mut self, traffic: &Traffic, workload: &Workload, place: usize) {
        let exchange @ Exchange { copy, request, sent, .. } = &traffic.exchanges[place];
        let last = self
            .open_job(*copy)
            .and_then(|job| job.exchanges.last())
            .map(|last| &traffic.exchanges[*last]);
        let is_in_batch =
            last.is_some_and(|it| (it.connection, it.sent) == (exchange.connection, *sent));
        let NextStep { step, begins_job } =
            self.next_step(*copy, request, &exchange.server, traffic, workload, *sent);
        if begins_job && !is_in_batch {
            self.begin(*copy, None, *sent);
        }
        let Some(job_place) = self.current(*copy).filter(|it| !self.all[*it].is_over) else {
            return;
        };
        let job = &mut self.all[job_place];
        let role = workload.roles.of(request);
        let shape = step.shape;
        if !is_in_batch {
            job.steps.pop_if(|it| it.id == step);
            job.steps.push(SentStep { id: step, exchange: place });
        }
        job.exchanges.push(place);
        self.open.insert(place, job_place);
        job.last = *sent;
        match role {
            // It may come from the watchdog of an earlier job.
            Role::Renewal => return,
            Role::Take => {
                // The request counts as refused until `settle` sees its grant.
                job.is_refused = true;
                job.takes.insert(shape);
                job.first_take.get_or_insert(*sent);
            }
            Role::Release => job.locks = job.locks.saturating_sub(1),
            Role::Write => job.has_sent_write = true,
            _ => {}
        }
        for (position, datum) in request.data().into_iter().enumerate() {
            if workload.item_names.get(&shape) == Some(&position) {
                job.item.get_or_insert_with(|| datum.name.clone());
            }
            job.names.entry(datum.name).or_insert(*sent);
        }
    }

    /// Notes the result of the exchange at `place` in its job: a lock, a read or finished work.
    fn settle(&mut self, traffic: &Traffic, workload: &Workload, place: usize, job_place: usize) {
        let exchange @ Exchange { request, reply, .. } = &traffic.exchanges[place];
        let job = &mut self.all[job_place];
        let role = workload.roles.of(request);
        job.last = job.last.max(exchange.done.unwrap_or_default());
        if role == Role::Take && exchange.is_granted() {
            job.locks += usize::from(!exchange.ends_with_transaction());
            job.is_refused = false;
            job.path.insert(request.shape());
        } else if role == Role::Read && exchange.has_succeeded() {
            job.path.insert(request.shape());
        }
        // Most writes of a large batch are in its transaction.
        let is_uncommitted =
            reply.as_ref().is_some_and(|it| it.is_in_transaction) && request.control.is_none();
        let commits_nothing_new =
            !job.has_sent_write || is_uncommitted || job.writes.contains(&request.shape());
        if commits_nothing_new {
            return;
        }
        let settled = job.exchanges.iter().copied().filter(|it| !self.open.contains_key(it));
        let committed = traffic.committed_among(settled).into_iter().map(|it| &it.write.request);
        job.writes = committed
            .filter(|it| workload.roles.of(it) == Role::Write)
            .map(Request::shape)
            .collect();
        let Some(kind) = job.completed_kind(workload) else { return };
        if job.work.is_none() {
            self.worked.push(job_place);
        }
        // A further write can turn the job into one of another kind.
        if job.work.is_none_or(|it| it.kind != kind) {
            job.work = Some(Work { kind, at: job.last });
        }
    }
}
