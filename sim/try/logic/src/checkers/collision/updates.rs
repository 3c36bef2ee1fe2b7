//! Finds two copies that have read the same value, and have both written afterwards.
//!
//! For example, both get 10 from `GET stock`, and both send `SET stock 9`.
//! It finds no pair in the data of an HTTP service whose bodies it cannot read.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_protocols::Access;
use fencepost_world::SimTime;

use crate::log::{Committed, Exchange, Log};
use crate::plan::Role;

/// A write rests on one of so many earlier requests of its copy.
const MOST_EARLIER: usize = 200;

/// A read, and a committed write of the same copy to the same data.
#[derive(Clone, Copy, Debug)]
pub struct Update<'l> {
    /// The write itself if the job has not read the data, as with `DECR`.
    pub read: &'l Exchange,
    pub write: &'l Exchange,
    /// The part of the write that changes this data.
    pub access: &'l Access,
    /// The write itself if it is in no transaction.
    pub commit: &'l Exchange,
    /// The first read of the transaction, if that is an earlier one.
    pub snapshot: Option<&'l Exchange>,
}

impl Update<'_> {
    pub const fn copy(&self) -> usize {
        self.write.copy
    }

    pub fn committed(&self) -> SimTime {
        done(self.commit)
    }

    pub fn is_blind(&self) -> bool {
        std::ptr::eq(self.read, self.write)
    }

    fn reads_several_places(&self) -> bool {
        self.read.request.accesses.len() > 1
    }

    fn has_same_read(&self, other: &Self) -> bool {
        let seen = |it: &Self| {
            Some((&it.read.request.text, &it.read.request.secrets, &it.read.reply.as_ref()?.rows))
        };
        seen(self).is_some() && seen(self) == seen(other)
    }

    /// Whether it has missed an update of the same row, although the two reads differ: by a `JOIN`,
    /// a token or their columns.
    fn undoes(&self, earlier: &Self) -> bool {
        let own = self.access;
        let other = earlier.access;
        let are_updates = !own.is_insert && !other.is_insert;
        let is_same_row = are_updates && own.filter == other.filter && share_column(own, other);
        let rests_on_read = self.overwrites() || self.reads_several_places();
        let Some(reply) = &self.read.reply else { return false };
        // Of two requests of one instant, only the values tell which came first.
        let mut written = other.columns.iter().filter_map(|(_, value)| value.as_ref()).peekable();
        let lacks_values = written.peek().is_some()
            && written.all(|it| !reply.rows.iter().any(|row| row.contains(it)));
        let is_early = done(self.read) < earlier.committed()
            || done(self.read) == earlier.committed() && lacks_values;
        is_same_row && rests_on_read && is_early
    }

    /// Whether it sets a value that the program has computed.
    /// The server computes `n = n - 1` from the newest row.
    fn overwrites(&self) -> bool {
        let is_number_from_read = |(column, written): &(String, Option<String>)| {
            let read = value(self.read, column);
            read.zip(written.as_ref())
                .is_some_and(|(old, new)| old != new && new.parse::<i64>().is_ok())
        };
        let columns = &self.access.columns;
        let has_all_values = columns.iter().all(|(_, value)| value.is_some());
        !self.access.is_insert && (has_all_values || columns.iter().any(is_number_from_read))
    }
}

/// Returns the value of a column in the first row that a read has got.
pub fn value<'e>(read: &'e Exchange, column: &str) -> Option<&'e String> {
    let reply = read.reply.as_ref()?;
    reply.rows.first()?.get(reply.columns.iter().position(|it| it.eq_ignore_ascii_case(column))?)
}

/// Returns when a request was done, or else when it was sent.
pub fn done(exchange: &Exchange) -> SimTime {
    exchange.done.unwrap_or(exchange.sent)
}

/// Two updates from the same value. The read of `second` has missed the write of `first`.
#[derive(Clone, Copy, Debug)]
pub struct Pair<'l> {
    pub first: Update<'l>,
    pub second: Update<'l>,
}

/// How well a pair explains lost data. The likeliest cause comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Suspicion {
    /// The second write replaces the result of the first with a value of its own.
    Overwrites,
    /// The second write adds a row, although its read has missed the first write.
    Inserts,
    Other,
    /// The first write rests on no read, so the two copies have not read the same value.
    FollowsBlindWrite,
}

impl Pair<'_> {
    pub fn begins(&self) -> SimTime {
        let [first, second] =
            [self.first, self.second].map(|it| it.snapshot.unwrap_or(it.read).sent);
        first.min(second)
    }

    pub fn ends(&self) -> SimTime {
        self.second.committed()
    }

    /// Whether the second write rests on its read alone.
    pub fn is_decided_by_client(&self) -> bool {
        self.second.overwrites() || self.second.access.is_insert
    }

    /// Of several pairs of the same two requests, the lowest one is the likeliest cause.
    pub fn rank(&self) -> Suspicion {
        let [first, second] = [self.first.access, self.second.access];
        let is_whole = |it: &Access| it.is_insert || it.columns.is_empty();
        // A write of other columns has undone nothing.
        let has_same_target = is_whole(first) || is_whole(second) || share_column(first, second);
        let overwrites_first = self.second.overwrites() && has_same_target;
        match (overwrites_first, second.is_insert) {
            _ if self.first.is_blind() => Suspicion::FollowsBlindWrite,
            (true, _) => Suspicion::Overwrites,
            (_, true) => Suspicion::Inserts,
            _ => Suspicion::Other,
        }
    }
}

/// Returns the writes of data that have taken effect, in the order of their commits.
pub fn commits(log: &Log) -> Vec<Committed<'_>> {
    let mut all = log.traffic.committed();
    let keys = log.lock_keys();
    let roles = log.roles();
    all.retain(|it| {
        let Exchange { request, reply, .. } = it.write;
        // fencepost reads no body of HTTP, so all its reads would seem to have the same value.
        let is_http = reply.as_ref().is_some_and(|it| it.status.is_some());
        let has_role_of_write = || matches!(roles.of(request), Role::Write | Role::SideWrite);
        let changes_data =
            |it: &Access| it.is_write && (request.statement.is_sql() || !keys.contains(&*it.place));
        !is_http && has_role_of_write() && request.accesses.iter().any(changes_data)
    });
    all
}

/// Adds the commands that have changed nothing in a `MULTI` with other writes. Their job could not
/// look at that result in time.
fn with_refused<'l>(writes: Vec<Committed<'l>>, log: &'l Log) -> Vec<Committed<'l>> {
    let exchanges = &log.traffic.exchanges;
    let mut all = Vec::new();
    for batch in writes.chunk_by(|one, next| std::ptr::eq(one.commit, next.commit)) {
        all.extend(batch);
        let commit = batch[0].commit;
        let ends_multi = !commit.request.statement.is_sql() && commit.request.control.is_some();
        if !ends_multi {
            continue;
        }
        let from = exchanges.partition_point(|it| it.sent < commit.sent);
        let together = (from..exchanges.len()).take_while(|it| exchanges[*it].sent == commit.sent);
        let is_refused = |place: &usize| {
            let is_own = exchanges[*place].connection == commit.connection;
            is_own && batch.iter().all(|it| it.place != *place)
        };
        let with_commit = |place| Committed { place, write: &exchanges[place], commit };
        all.extend(together.filter(is_refused).map(with_commit));
    }
    all
}

/// Returns when the oldest request of the load began that a copy was serving at this step.
pub fn call_began(step: &Exchange, log: &Log) -> Option<SimTime> {
    let open = log.traffic.calls.iter().filter(|it| it.spans(step));
    // The next call can begin in the instant in which one ends.
    open.filter(|it| it.ended() != Some(step.sent)).map(|it| it.at).min()
}

/// Returns all pairs in the order of their ends.
pub fn pairs(log: &Log) -> Vec<Pair<'_>> {
    let mut all = Vec::new();
    let mut by_place = BTreeMap::<_, Vec<Update<'_>>>::new();
    let keys = log.lock_keys();
    for Committed { place, commit, .. } in with_refused(commits(log), log) {
        for second in updates(log, &keys, place, commit) {
            let earlier = by_place.entry(&second.access.place).or_default();
            all.extend(missed_by(&second, earlier).map(|first| Pair { first, second }));
            earlier.push(second);
        }
    }
    all
}

/// Returns a rival's update that this one has not seen. A write without a read has missed none.
fn missed_by<'l>(second: &Update<'l>, earlier: &[Update<'l>]) -> Option<Update<'l>> {
    if second.is_blind() {
        return None;
    }
    let seen_until = second.snapshot.map_or(done(second.read), |it| it.sent);
    let unseen = earlier.iter().rev().take_while(|it| it.committed() >= seen_until);
    let rivals = unseen.filter(|it| {
        let may_share_rows = || it.access.is_insert || may_be_same_rows(it.access, second.access);
        it.copy() != second.copy() && may_share_rows()
    });
    let with_same_read = rivals.clone().find(|it| it.has_same_read(second));
    let undone = || rivals.filter(|it| second.undoes(it)).max_by_key(|it| !it.is_blind());
    with_same_read.or_else(undone).copied()
}

/// Returns the reads on which a write may rest: the last one of each statement.
/// Without such a read, it returns a blind update for each change that is no insert.
fn updates<'l>(
    log: &'l Log,
    keys: &BTreeSet<&str>,
    place: usize,
    commit: &'l Exchange,
) -> Vec<Update<'l>> {
    let write = &log.traffic.exchanges[place];
    let mut all = Vec::<Update<'_>>::new();
    let began = call_began(write, log).unwrap_or_default();
    let job = earlier_of_copy(place, log)
        .take_while(|(_, earlier)| earlier.sent >= began && !ends_last_job(earlier, write));
    let written = write.request.accesses.iter().filter(|it| {
        it.is_write && (write.request.statement.is_sql() || !keys.contains(&*it.place))
    });
    for (read_place, read) in job.filter(|(_, it)| it.has_succeeded()) {
        let is_read =
            |written: &&Access| read.request.accesses.iter().any(|it| is_changed_by(it, written));
        for access in written.clone().filter(is_read) {
            let is_known = |it: &Update<'_>| {
                it.access.place == access.place
                    && it.read.request.statement == read.request.statement
            };
            if all.iter().any(is_known) {
                continue;
            }
            let snapshot = snapshot_before(read_place, log);
            all.push(Update { read, write, access, commit, snapshot });
        }
    }
    if all.is_empty() {
        let changes = written.filter(|it| !it.is_insert);
        all.extend(changes.map(|access| Update {
            read: write,
            write,
            access,
            commit,
            snapshot: None,
        }));
    }
    // A new row changes a read of its own table for sure, and a join only if the other table has a
    // partner.
    all.sort_by_key(|it| it.access.is_insert && it.reads_several_places());
    all
}

/// Returns the requests that a copy has sent before its request at `place`, the latest first.
fn earlier_of_copy(place: usize, log: &Log) -> impl Iterator<Item = (usize, &Exchange)> {
    let copy = log.traffic.exchanges[place].copy;
    let earlier = log.traffic.exchanges[..place].iter().enumerate().rev();
    earlier.filter(move |(_, it)| it.copy == copy).take(MOST_EARLIER)
}

/// Returns the earlier request of a read's transaction that has taken its snapshot, if any has.
fn snapshot_before(read_place: usize, log: &Log) -> Option<&Exchange> {
    let read = &log.traffic.exchanges[read_place];
    let is_in_transaction =
        |it: &Exchange| it.reply.as_ref().is_some_and(|reply| reply.is_in_transaction);
    if !is_in_transaction(read) || !takes_snapshot(read) {
        return None;
    }
    let earlier = earlier_of_copy(read_place, log).map(|(_, it)| it);
    let of_connection = earlier.filter(|it| it.connection == read.connection);
    of_connection.take_while(|it| is_in_transaction(it)).filter(|it| takes_snapshot(it)).last()
}

/// The same statement for the same row has ended the last job of this connection.
fn ends_last_job(earlier: &Exchange, write: &Exchange) -> bool {
    let is_insert = write.request.accesses.iter().any(|it| it.is_insert);
    let accesses = earlier.request.accesses.first().zip(write.request.accesses.first());
    let is_same_row = accesses
        .is_none_or(|(one, other)| one.place == other.place && may_be_same_rows(one, other));
    earlier.connection == write.connection
        && earlier.request.statement == write.request.statement
        && (is_insert || is_same_row)
}

/// A read that locks its rows sees the newest ones.
/// PostgreSQL takes its snapshot before it waits for an advisory lock.
fn takes_snapshot(exchange: &Exchange) -> bool {
    exchange.request.accesses.iter().any(|it| !it.is_write && !it.locks_rows)
        || exchange.request.locks.iter().any(|it| it.function.starts_with("pg_"))
}

fn is_changed_by(read: &Access, write: &Access) -> bool {
    let has_all_columns =
        |it: &Access| it.columns.is_empty() || it.columns.iter().any(|(name, _)| name == "*");
    let reads_same_place = !read.is_write && read.place == write.place;
    let has_whole_row = || write.is_insert || has_all_columns(read) || has_all_columns(write);
    let may_share_column = || has_whole_row() || share_column(write, read);
    reads_same_place && may_be_same_rows(read, write) && may_share_column()
}

fn share_column(one: &Access, other: &Access) -> bool {
    one.columns.iter().any(|(name, _)| other.columns.iter().any(|(it, _)| it == name))
}

fn may_be_same_rows(one: &Access, other: &Access) -> bool {
    one.filter.iter().all(|(column, value)| {
        other.filter.iter().all(|(name, other_value)| name != column || other_value == value)
    })
}
