//! What has happened in each round. It has times and jobs, and no verdict.
//!
//! Say that copy 1 is paused before `SET stock:7`. The jobs have met if copy 2 asks for `lock:7`
//! during that pause, even if it is refused. A job on item 8 does not count, unless the round asks
//! for a rival on another item. A copy has passed the probe once it works on item 7 again.
//!
//! It knows an item only from the requests. So a job that has named none may be on any item.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_world::SimTime;

use super::jobs::{Job, Jobs};
use super::traffic::{Exchange, SERVER_ERROR, Traffic};
use crate::plan::{Fleet, Item, JobKind, Round, Workload};

/// A load logs in again after these statuses of HTTP, and a repeated request does not.
const ASKS_FOR_LOGIN: [u16; 4] = [302, 303, 401, 403];

#[derive(Clone, Debug, Default)]
pub struct RoundsRecord {
    pub jobs: Jobs,
    pub played: Vec<Played>,
    /// The places of the rounds that could not begin, each with the reason.
    pub missed: Vec<(usize, Missed)>,
    /// The longest time for which the run has held a worker back.
    pub longest_hold: Duration,
    /// The calls that a probe has added to those of the load.
    pub repeated_calls: Vec<usize>,
    /// The calls with a request that a copy has got before. The added ones are among them.
    pub resent_calls: Vec<usize>,
    /// The fingerprints of the requests so far, if [`Workload::has_unique_orders`] is set.
    pub used_orders: BTreeSet<u64>,
    /// Whether the service turns a repeated request away, as one with idempotency keys does.
    /// It then gets only fresh requests of the load.
    pub refuses_repeats: bool,
    /// Whether a probe has waited in vain, and has ended the run.
    /// Work may then be half done, so `--verify` may fail.
    pub is_broken_off: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missed {
    /// The jobs have done their work without that step.
    NoStep,
    /// No job of that kind has come.
    NoJob,
}

#[derive(Clone, Debug, Default)]
pub struct Played {
    /// Its place in the plan.
    pub entry: usize,
    /// The copy that the fault has hit, the place of its job, and the name of the request.
    pub copy: usize,
    pub job: Option<usize>,
    pub request: String,
    pub item: Item,
    /// No earlier job has a part in the round.
    pub first_job: usize,
    pub began: SimTime,
    /// How long the first fault has lasted. In an outage, how long the job has waited at its step.
    pub size: Duration,
    /// An outage can begin before the job does.
    pub outage_began: Option<SimTime>,
    pub outage_ended: Option<SimTime>,
    /// Whether an outage has missed the job or its rival, or has brought no new master.
    pub is_void: bool,
    pub lacks_new_master: bool,
    /// Whether the rivals have lost their connections before the job began.
    pub has_reset_rivals: bool,
    /// When the probe began, and when it ended.
    pub healed: Option<SimTime>,
    pub ended: SimTime,
    /// The copies that the probe has asked. If `needs_each` is not set, one of them is enough.
    pub probed: Vec<usize>,
    pub needs_each: bool,
    /// From then on, the copies may have done all the work on the item that they do without faults.
    pub ran_out: Option<SimTime>,
}

impl RoundsRecord {
    pub fn is_resent(&self, job: &Job) -> bool {
        job.call.is_some_and(|it| self.resent_calls.contains(&it))
    }

    /// Whether the last refusal of a copy may be due to the repetition of its request. That is not
    /// so if a fresh request of the round has failed at the same step, with the same status.
    pub fn has_refused_only_repeat(&self, copy: usize, played: &Played, traffic: &Traffic) -> bool {
        let jobs = self.jobs.all[played.first_job..].iter().filter(|it| it.began <= played.ended);
        let status = |job: &Job| Some(traffic.calls[job.call?].answer?.0);
        let last = jobs.clone().rfind(|it| it.copy == copy && it.is_over);
        let Some(last) = last.filter(|it| self.is_resent(it) && status(it).is_some()) else {
            return false;
        };
        let failed_at = |job: &Job| {
            let mut own = job.exchanges.iter().map(|it| &traffic.exchanges[*it].request);
            let request = own.rfind(|it| !job.is_refused || job.takes.contains(&it.shape()))?;
            Some((request.shape(), request.data().into_iter().next().map(|it| it.name)))
        };
        let has_other_cause = match failed_at(last) {
            Some(_) => status(last).is_some_and(|it| !ASKS_FOR_LOGIN.contains(&it)),
            None => status(last) >= Some(SERVER_ERROR),
        };
        let ends_alike = |fresh: &Job| {
            let has_failed = fresh.work.is_none() && status(fresh) == status(last);
            has_other_cause && has_failed && failed_at(fresh) == failed_at(last)
        };
        let of_victim = played.job.and_then(|it| self.jobs.all[it].call);
        !jobs.filter(|it| !self.is_resent(it) && it.call != of_victim).any(ends_alike)
    }

    /// Whether `--verify` may have seen an order that the load has not placed.
    pub fn has_extra_work(&self) -> bool {
        self.jobs.all.iter().any(|job| {
            !job.writes.is_empty() && job.call.is_some_and(|it| self.repeated_calls.contains(&it))
        })
    }
}

impl Played {
    /// Returns when the first fault of the round began.
    pub fn first_fault_at(&self) -> SimTime {
        self.outage_began.unwrap_or(self.began)
    }

    pub fn job_began(&self, jobs: &Jobs) -> SimTime {
        self.job.map_or(self.began, |it| jobs.all[it].began)
    }

    /// Returns when a rival has first come past the lock to the job's data.
    pub fn rival_at_data(&self, jobs: &Jobs, traffic: &Traffic, kind: &JobKind) -> Option<SimTime> {
        let shape = kind.after_grant()?.id.shape;
        let rivals = jobs.all[self.first_job..]
            .iter()
            .filter(|it| it.copy != self.copy && self.may_be_on_item(it));
        let steps = rivals.flat_map(|it| &it.steps).filter(|it| it.id.shape == shape);
        steps.map(|it| traffic.exchanges[it.exchange].sent).filter(|it| *it >= self.began).min()
    }

    /// Whether a rival has got all that it reads before its write, between the beginning of the job and
    /// this time.
    pub fn has_rival_read(
        &self,
        jobs: &Jobs,
        traffic: &Traffic,
        kind: &JobKind,
        until: SimTime,
    ) -> bool {
        let last_read = kind.steps.iter().take_while(|it| it.id != kind.middle().id).last();
        let rivals = jobs.all[self.first_job..].iter().filter(|it| it.copy != self.copy);
        let mut steps = rivals.flat_map(|it| &it.steps);
        steps.any(|step| {
            let Exchange { is_answered, done, .. } = traffic.exchanges[step.exchange];
            let is_in_time = (Some(self.job_began(jobs))..=Some(until)).contains(&done);
            last_read.is_some_and(|it| it.id == step.id) && is_answered && is_in_time
        })
    }

    /// Whether a rival on the job's item has got an answer since the fault, from this server or from any.
    pub fn has_answered_rival(
        &self,
        server: Option<&String>,
        jobs: &Jobs,
        traffic: &Traffic,
    ) -> bool {
        let rivals = jobs.all[self.first_job..]
            .iter()
            .filter(|it| it.copy != self.copy && it.item == self.item);
        let mut exchanges = rivals.flat_map(|it| &it.exchanges).map(|it| &traffic.exchanges[*it]);
        exchanges.any(|it| {
            it.is_answered && it.sent >= self.began && server.is_none_or(|name| *name == it.server)
        })
    }

    /// A job that was refused early has named no item.
    pub fn may_be_on_item(&self, job: &Job) -> bool {
        job.item.is_none() || self.item.is_none() || job.item == self.item
    }

    /// Whether the job at this place shows that its copy can work on the item again.
    pub fn is_served_by(&self, (place, job): (usize, &Job), kind: &JobKind) -> bool {
        let Some(healed) = self.healed.filter(|_| Some(place) != self.job) else { return false };
        // A worker does not come back to an item that is used once.
        let moves_on = job.call.is_none() && kind.count_of(&self.item) < 2;
        let is_on_item = self.may_be_on_item(job) || moves_on;
        let has_worked =
            kind.writes.is_subset(&job.writes) && job.work.is_some_and(|it| it.at >= healed);
        let may_be_sold_out = self.ran_out.is_some_and(|it| it <= job.last) && job.last >= healed;
        is_on_item && (has_worked || may_be_sold_out && has_found_nothing(job, kind))
    }

    /// Whether a job of this copy has asked for the item since the faults, or has no answer yet.
    /// The job that they have hit does not count, since the proxy gives up on it in a long fault.
    pub fn has_asked_again(&self, copy: usize, jobs: &Jobs, traffic: &Traffic) -> bool {
        let mut own = jobs.latest(copy).take_while(|(place, _)| *place >= self.first_job);
        own.any(|(place, job)| {
            let answer = job.call.and_then(|it| traffic.calls[it].answer);
            let is_later = answer.is_none_or(|(_, at)| Some(at) >= self.healed);
            Some(place) != self.job && self.may_be_on_item(job) && is_later
        })
    }

    /// Returns the copies that have not passed the probe.
    pub fn unserved(&self, jobs: &Jobs, kind: &JobKind) -> Vec<usize> {
        let is_served = |copy: &usize| {
            jobs.latest(*copy)
                .take_while(|(place, _)| *place >= self.first_job)
                .any(|it| self.is_served_by(it, kind))
        };
        let left = Vec::from_iter(self.probed.iter().copied().filter(|it| !is_served(it)));
        let is_none_served = left.len() == self.probed.len();
        if self.needs_each || is_none_served { left } else { Vec::new() }
    }

    /// Whether the probe may have failed because the work has run out.
    /// Jobs on several items can use it up earlier than in the run without faults.
    pub fn may_lack_work(&self, jobs: &Jobs, kind: &JobKind, fleet: &Fleet) -> bool {
        let seems_sold_out = |copy: &usize| {
            let mut own = jobs
                .latest(*copy)
                .take_while(|(place, _)| *place >= self.first_job)
                .map(|(_, job)| job);
            own.find(|it| it.is_over && self.may_be_on_item(it))
                .is_some_and(|it| it.work.is_none() && has_found_nothing(it, kind))
        };
        match kind.idle.is_empty() {
            true => self.ran_out.is_some() && !fleet.is_service,
            false => {
                self.probed.iter().any(seems_sold_out)
                    && (self.ran_out.is_none() || !fleet.is_service)
            }
        }
    }

    /// Returns the last job on the item, if each one since the fault was refused.
    pub fn still_refused<'j>(&self, jobs: &'j Jobs, kind: &JobKind) -> Option<&'j Job> {
        let names_item = |job: &Job| job.item.is_some() && job.item == self.item;
        let mut later = jobs.all[self.first_job..]
            .iter()
            .filter(|it| names_item(it) && Some(it.began) > self.healed);
        let are_all_refused = later.clone().all(|it| it.is_refused && !has_found_nothing(it, kind));
        if are_all_refused { later.next_back() } else { None }
    }

    /// Whether a rival has come for the same data in time, while work was left.
    /// Only then does the round count.
    pub fn has_met(&self, round: &Round, jobs: &Jobs, workload: &Workload) -> bool {
        let kind = &workload.kinds[round.kind];
        let fleet = &workload.fleets[kind.fleet];
        // A standby need not send anything while it waits.
        let needs_no_rival = fleet.has_leader || round.is_alone || self.job.is_none();
        // Other rounds show whether the jobs meet at all.
        round.is_early
            || !self.is_void
                && !self.lacks_new_master
                && self.had_work(round, jobs)
                && (needs_no_rival || self.has_rival_come(round, jobs, kind, fleet))
    }

    /// Whether the item may have been sold out before the fault. The job would then have left out its write anyway.
    pub fn may_have_been_sold_out(&self, round: &Round, jobs: &Jobs) -> bool {
        self.ran_out.is_some() && !self.has_seen_work(round, jobs)
    }

    /// Returns the jobs that have done their work on the item during the round.
    fn worked<'j>(&'j self, round: &Round, jobs: &'j Jobs) -> impl Iterator<Item = &'j Job> {
        let is_in_round =
            |job: &Job| job.work.is_some_and(|it| it.at >= self.began) && job.began <= self.ended;
        jobs.done(round.kind).filter(move |it| is_in_round(it) && self.may_be_on_item(it))
    }

    fn has_seen_work(&self, round: &Round, jobs: &Jobs) -> bool {
        self.worked(round, jobs).next().is_some()
            || self.job.is_some_and(|it| jobs.all[it].work.is_some())
    }

    fn had_work(&self, round: &Round, jobs: &Jobs) -> bool {
        // A job that is broken off may be the only one with work to do.
        let is_broken_off =
            !round.is_delay() && self.job.is_none_or(|it| jobs.all[it].work.is_none());
        // A delay can make a client time out after its write has taken effect. Its job then skips its other writes.
        let has_written = self.job.is_some_and(|it| !jobs.all[it].writes.is_empty());
        // The piece was not the last one if a further job has found work after the fault.
        let was_last_piece =
            || self.worked(round, jobs).skip(1).all(|it| Some(it.began) <= self.healed);
        (self.has_seen_work(round, jobs) || is_broken_off || has_written)
            && (!round.is_last_piece || was_last_piece())
    }

    fn has_rival_come(&self, round: &Round, jobs: &Jobs, kind: &JobKind, fleet: &Fleet) -> bool {
        // The fault of a waiter has the item of its rival, the holder.
        let has_other_item = round.hits_waiter.is_none()
            && kind.rivals.get(round.rival).is_some_and(|it| it.has_other_item);
        let until = self.healed.filter(|_| round.is_delay()).unwrap_or(self.ended);
        // Before a worker has its item, it shares only the place from which it gets one.
        let is_before_item =
            kind.steps.iter().take_while(|it| !it.names_item).any(|it| it.id == round.step);
        let is_at_queue = is_before_item
            && !fleet.is_service
            && self.rivals(jobs, !has_other_item, until).next().is_some();
        // All jobs may share a counter of requests.
        // A rival has to get as far as its item, or ask for a lock.
        let is_in_time = |rival: &Job| {
            let named_at = rival.item.as_ref().map(|item| rival.names[item]);
            let has_asked = rival.first_take.is_some_and(|it| it <= until);
            is_before_item
                || has_asked
                || named_at.is_none_or(|it| it <= until)
                || !round.is_delay()
        };
        is_at_queue || self.rivals(jobs, has_other_item, until).any(is_in_time)
    }

    /// Returns the jobs of other copies that have named the same data, no later than `until`.
    /// `has_other_item` selects those on another item, instead of those on the round's item.
    pub fn rivals<'j>(
        &'j self,
        jobs: &'j Jobs,
        has_other_item: bool,
        until: SimTime,
    ) -> impl Iterator<Item = &'j Job> {
        let in_time = jobs.all[self.first_job..].iter().take_while(move |it| it.began <= until);
        in_time.filter(move |rival| {
            let Some(own) = self.job.map(|it| &jobs.all[it]) else { return false };
            let has_same_data =
                rival.names.iter().any(|(name, at)| *at <= until && own.names.contains_key(name));
            let has_same_item = rival.item == self.item
                || self.item.is_none()
                || rival.item.is_none() && rival.work.is_none();
            let is_at_work = !rival.is_over || rival.last >= own.began.min(self.began);
            // A fault can end a job before it has named the data that it shares.
            let may_have_same_data =
                own.work.is_none() && !rival.names.is_empty() && until == self.ended;
            let shares_data = has_same_data || may_have_same_data;
            let has_wanted_item = has_same_item != has_other_item;
            rival.copy != self.copy && is_at_work && shares_data && has_wanted_item
        })
    }
}

/// Whether a job has ended as those do that find their item sold out.
fn has_found_nothing(job: &Job, kind: &JobKind) -> bool {
    let is_like_idle_job = kind
        .idle
        .iter()
        .any(|it| it.path.is_subset(&job.path) && (it.is_refused || !job.is_refused));
    // A service may answer a repeated request in a way that its load never shows.
    let has_got_locks =
        kind.idle.is_empty() && job.call.is_some() && !job.is_refused && !job.exchanges.is_empty();
    job.is_over && (is_like_idle_job || has_got_locks)
}
