//! Shows what has kept the data right when the lock did not.
//!
//! For example, copy 1 is paused after its read. Copy 2 gets the lock and sells. Then
//! `UPDATE … AND token = 7` of copy 1 changes 0 rows. Only the requests of the two jobs count, so
//! the fault of the round can be any.

use std::iter::Sum;

use serde::Serialize;

use super::facts::name_connections;
use super::locks::{asked, lock_name, votes};
use super::rows::{Collision, Side, event, faults, remark, with_outages};
use super::signs::Sign;
use super::updates::done;
use crate::log::{Exchange, Job, Log, Played};
use crate::plan::{Role, Roles};
use crate::settings::Settings;

/// A job shows so many requests for its data: enough for a token, a read and two writes.
const MOST_REQUESTS: usize = 4;

/// HTTP's "Conflict" and "Precondition Failed".
const CONFLICTS: [u16; 2] = [409, 412];

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Fencing {
    /// The rounds in which a rival has written the same data in the middle of the job.
    pub overlapped: u64,
    /// Those of them in which the store has then refused a write of one of the two.
    pub refused: u64,
    /// The one of these with the most rows, since its job has got furthest.
    pub example: Option<Collision>,
}

impl Sum for Fencing {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        let rows = |it: &Self| it.example.as_ref().map(|it| it.rows.len());
        all.fold(Self::default(), |sum, next| Self {
            overlapped: sum.overlapped + next.overlapped,
            refused: sum.refused + next.refused,
            example: if rows(&next) > rows(&sum) { next.example } else { sum.example },
        })
    }
}

impl Fencing {
    pub fn of(played: &Played, settings: &Settings, log: &Log) -> Self {
        let jobs = &log.rounds.jobs.all;
        let of_job = |job: &Job| Self::of_overlap(job, played, settings, log);
        let Some(own) = played.job.and_then(|it| of_job(&jobs[it])) else { return Self::default() };
        // The job may take its token after its rival, whose write is then the stale one.
        let in_round = jobs[played.first_job..].iter().take_while(|it| it.began <= played.ended);
        let failed =
            in_round.filter(|it| own.refused == 0 && it.has_sent_write && it.work.is_none());
        failed.filter_map(of_job).find(|it| it.refused > 0).unwrap_or(own)
    }

    fn of_overlap(job: &Job, played: &Played, settings: &Settings, log: &Log) -> Option<Self> {
        let (jobs, roles) = (&log.rounds.jobs.all, log.roles());
        let own = Work::of(job, &roles, log);
        let began = done(own.grant.or(own.requests.first().copied())?);
        let ended = job.work.map_or(job.last, |it| it.at);
        let in_time = jobs[played.first_job..].iter().take_while(|it| it.began <= ended);
        let mut rivals = in_time.filter(|it| it.copy != job.copy && played.may_be_on_item(it));
        let (rival, write) = rivals.find_map(|rival| {
            let mut writes =
                log.traffic.committed_among(rival.exchanges.iter().copied()).into_iter();
            let found = writes.find(|it| {
                (began..=ended).contains(&done(it.commit))
                    && roles.of(&it.write.request) == Role::Write
                    && own.requests.iter().any(|own| share_place(own, it.write))
            });
            Some((rival, found?.write))
        })?;
        let refused = own
            .requests
            .iter()
            .find(|it| done(it) >= done(write) && share_place(it, write) && is_refused(it, &roles));
        let example = refused.map(|refused| {
            let mut first = own.side(refused, refused, log);
            first.1.extend(faults(job.copy, [began, done(refused)], settings, log));
            let second = Work::of(rival, &roles, log).side(write, refused, log);
            let summary = format!(
                "Copy {} worked in the middle of a job of copy {}. The store then refused the write of copy {1}.",
                rival.copy + 1,
                job.copy + 1
            );
            Collision::of_sides(summary, &with_outages(vec![first, second], settings, log), log)
        });
        Some(Self { overlapped: 1, refused: example.is_some().into(), example })
    }
}

/// The last grant of a job before its first write, and its requests for data from then on.
struct Work<'l> {
    grant: Option<&'l Exchange>,
    /// The name of the lock, with its servers if there are several.
    lock: String,
    requests: Vec<&'l Exchange>,
}

impl<'l> Work<'l> {
    fn of(job: &Job, roles: &Roles, log: &'l Log) -> Self {
        let all = job.exchanges.iter().map(|it| &log.traffic.exchanges[*it]);
        let before_write = all.clone().take_while(|it| roles.of(&it.request) != Role::Write);
        let take = before_write.clone().filter(|it| roles.takes_lock(&it.request));
        let grant = take.clone().filter(|it| it.is_granted()).last();
        // A job that only waits for its lock has not begun.
        let since = take.last().map(|last| grant.unwrap_or(last).sent);
        let is_for_data = |it: &&Exchange| {
            matches!(roles.of(&it.request), Role::Read | Role::Write | Role::SideWrite)
                && !it.lacks_script()
                && Some(it.sent) >= since
        };
        let name = grant.and_then(|it| asked(it, Role::Take, roles));
        let mut lock = lock_name(name.as_deref().unwrap_or("the lock"));
        let first_write = all.clone().find(|it| roles.of(&it.request) == Role::Write);
        let at = first_write.map_or(job.last, |it| it.sent);
        let servers = votes(&Vec::from_iter(before_write), at, roles, log);
        if log.lock.facts.servers.len() > 1 && !servers.is_empty() {
            lock = format!("{lock} on {}", servers.join(", "));
        }
        Self { grant, lock, requests: all.filter(is_for_data).collect() }
    }

    /// Returns the rows until the request `last`.
    fn side(&self, about: &'l Exchange, last: &Exchange, log: &Log) -> Side<'l> {
        let shown =
            Vec::from_iter(self.requests.iter().copied().filter(|it| done(it) <= done(last)));
        let latest = &shown[shown.len().saturating_sub(MOST_REQUESTS)..];
        let grant = self.grant.map(|it| remark(done(it), format!("takes {}", self.lock), None));
        let mut rows = Vec::from_iter(grant.into_iter().chain(latest.iter().map(|it| event(it))));
        rows.iter_mut()
            .for_each(|row| row.comes_last = row.request.is_some_and(|it| std::ptr::eq(it, last)));
        name_connections(&mut rows, log);
        (about, rows)
    }
}

fn share_place(one: &Exchange, other: &Exchange) -> bool {
    let places = other.request.data();
    one.request.data().iter().any(|own| places.iter().any(|it| it.place == own.place))
}

/// An error of another server may come from the fault itself, as `READONLY` does.
fn is_refused(write: &Exchange, roles: &Roles) -> bool {
    let status = write.reply.as_ref().and_then(|it| it.status);
    // `SET NX` on a cache or a stock is meant to find its key there.
    let fills = write.request.accesses.iter().any(|it| it.is_insert)
        && roles.other_keys.is_on_data(&write.request);
    roles.of(&write.request) == Role::Write
        && !fills
        && (Sign::RefusedWrite.is_shown_by(write, roles)
            || write.is_of_shop && write.error().is_some()
            || status.is_some_and(|it| CONFLICTS.contains(&it)))
}
