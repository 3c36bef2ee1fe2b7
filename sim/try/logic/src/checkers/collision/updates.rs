//! Finds two jobs that have read the same value, and have both written afterwards.
//!
//! For example, both get 10 from `GET stock`, and both send `SET stock 9`.
//! The jobs may be threads of one copy, with any connections. Each read then serves one write, and
//! the values tell which: if most writes are 1 below their read, `SET stock 9` rests on a 10.
//! It finds no pair in the data of an HTTP service whose bodies it cannot read.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_core::lean::Order as _;
use fencepost_faults::Action;
use fencepost_protocols::Access;
use fencepost_world::SimTime;

use super::signs::names_token;
use crate::log::{Committed, Exchange, Log};
use crate::plan::{Role, Roles};

/// A write rests on one of so many earlier requests of its copy.
const MOST_EARLIER: usize = 200;

/// A difference between a read and its write is usual if one of so many updates has it.
/// The rough bound leaves room for a few sizes of an order.
const USUAL: usize = 4;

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
    /// Whether the copy has sent the same read for another job before the write.
    pub is_interleaved: bool,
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

    pub fn is(&self, other: &Self) -> bool {
        std::ptr::eq(self.write, other.write)
    }

    /// Whether both have the same statements for the same key or table.
    pub fn is_like(&self, other: &Self) -> bool {
        self.access.place == other.access.place
            && self.read.request.statement == other.read.request.statement
            && self.write.request.statement == other.write.request.statement
    }

    /// Returns the form of its write, and by how much that changes a number which it has read.
    fn change(&self) -> Option<(u64, i64)> {
        let of_redis = |column: &String| {
            let accesses = self.read.request.accesses.iter();
            let mut asked =
                accesses.flat_map(|it| it.columns.iter().map(|(name, _)| (&it.place, name)));
            let place = asked.position(|it| it == (&self.access.place, column))?;
            self.read.reply.as_ref().filter(|it| it.columns.is_empty())?.rows.get(place)?.first()
        };
        let by = self.access.columns.iter().find_map(|(column, written)| {
            let read = value(self.read, column).or_else(|| of_redis(column))?.parse().ok()?;
            written.as_ref()?.parse::<i64>().ok()?.checked_sub(read).filter(|it| *it != 0)
        });
        Some((self.write.request.shape(), by?))
    }

    /// Whether it is of another job than an earlier update. In one copy, each needs its own read.
    fn is_rival_of(&self, earlier: &Self, log: &Log) -> bool {
        let uses = |it: &Self, when: &dyn Fn(SimTime) -> bool| {
            log.traffic
                .exchanges
                .iter()
                .any(|own| own.connection == it.write.connection && when(own.sent))
        };
        // A job may read twice, and send its write again after its connection has broken.
        let is_retry = || {
            !self.write.is_of_shop
                && !uses(earlier, &|at| at > earlier.commit.sent)
                && !uses(self, &|at| at <= earlier.commit.sent)
        };
        self.copy() != earlier.copy()
            || self.is_like(earlier)
                && !std::ptr::eq(self.read, earlier.read)
                && !std::ptr::eq(self.commit, earlier.commit)
                && !is_retry()
    }

    fn reads_several_places(&self) -> bool {
        self.read.request.accesses.len() > 1
    }

    /// Two updates of different columns undo nothing of each other.
    fn may_change_same_data(&self, other: &Self) -> bool {
        let is_whole = |it: &Access| it.is_insert || it.columns.is_empty();
        is_whole(self.access) || is_whole(other.access) || share_column(self.access, other.access)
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
        !self.access.is_insert
            && !self.stores_random_token()
            && (has_all_values || columns.iter().any(is_number_from_read))
    }

    /// Whether it sets only a random fencing token, which no read has decided. A column `tokens` of a rate limiter has
    /// such a name too, but small values.
    fn stores_random_token(&self) -> bool {
        let [(column, Some(value))] = &self.access.columns[..] else { return false };
        names_token(column) && value.parse::<u64>().is_ok_and(|value| value > u32::MAX.into())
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
    /// Whether `--verify` reads other data, and not this.
    pub is_aside: bool,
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

    /// Whether the second write carries a number that differs from the one which its job has read.
    fn writes_result_of_read(&self) -> bool {
        self.second.change().is_some()
    }

    /// Whether the second write changes a value that its job has read, such as `used` from false to
    /// true, in one transaction with a write that `--verify` reads.
    fn guards_verified_write(&self, commits: &[Committed<'_>], log: &Log) -> bool {
        let Update { read, access, commit, .. } = self.second;
        let is_changed = |(column, written): &(String, Option<String>)| {
            value(read, column).zip(written.as_ref()).is_some_and(|(old, new)| old != new)
        };
        access.columns.iter().any(is_changed)
            && commits.iter().any(|it| std::ptr::eq(it.commit, commit) && log.is_verified(it.write))
    }

    /// Whether the two jobs have shared the last item. No later job writes that row, and one that
    /// has got another value from the same statement has written nothing.
    fn has_taken_last_item(&self, updates: &[Update<'_>], log: &Log) -> bool {
        let Update { read, access, .. } = self.second;
        let goes_on = |it: &Update<'_>| {
            it.read.sent > self.ends()
                && it.is_like(&self.second)
                && may_be_same_rows(it.access, access)
        };
        let ends_job = |other: &Exchange| {
            let rows = [other, read].map(|it| it.reply.as_ref().map(|it| &it.rows));
            other.request.statement == read.request.statement
                && other.has_succeeded()
                && rows[0].is_some_and(|it| Some(it) != rows[1])
                && updates.iter().all(|it| !std::ptr::eq(it.read, other))
        };
        !updates.iter().any(goes_on) && log.traffic.exchanges.iter().any(ends_job)
    }
}

/// Returns the pairs in which a write provably rests on the stale read, in the order of their ends.
/// Two writes of `n = n - 1` are none, unless that read has let both jobs take the last item.
pub fn lost_updates(log: &Log) -> Vec<Pair<'_>> {
    let (updates, commits) = (all_updates(log), commits(log));
    let mut all = pairs(log);
    all.retain(|it| it.first.may_change_same_data(&it.second));
    all.retain(|it| match it.is_aside {
        // Each job fills a cache with the same value.
        true => it.writes_result_of_read() || it.guards_verified_write(&commits, log),
        false => it.is_decided_by_client() || it.has_taken_last_item(&updates, log),
    });
    // An order can insert a row beside its update. The update shows the numbers.
    all.order_by_key(|it| (it.ends(), it.is_aside, !it.second.overwrites()));
    all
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
    let roles = log.roles();
    for second in all_updates(log) {
        // The copies fill and drop a cache whatever they do to their files.
        let may_be_cache =
            roles.other_keys.is_on_data(&second.write.request) || second.write.removes_key();
        let is_beside_files =
            may_be_cache && log.host.verifies_file && !log.is_verified(second.write);
        let is_aside = is_beside_files || roles.of(&second.write.request) == Role::SideWrite;
        let earlier = by_place.entry(&second.access.place).or_default();
        all.extend(missed_by(&second, earlier, log).map(|first| Pair { first, second, is_aside }));
        earlier.push(second);
    }
    all
}

/// Returns the updates in the order of their commits.
pub fn all_updates(log: &Log) -> Vec<Update<'_>> {
    let keys = log.lock_keys();
    let roles = log.roles();
    let writes = with_refused(commits(log), log);
    let with = |usual: &[(u64, i64)]| {
        let mut all = Vec::new();
        for write in &writes {
            all.extend(updates(*write, &keys, &roles, usual, &all, log));
        }
        all
    };
    let mut changes = Vec::from_iter(with(&[]).iter().filter_map(Update::change));
    changes.order();
    let usual = changes.chunk_by(|one, next| one.0 == next.0).flat_map(|of_write| {
        of_write
            .chunk_by(PartialEq::eq)
            .filter(|it| it.len() > 1 && USUAL * it.len() >= of_write.len())
            .map(|it| it[0])
    });
    with(&Vec::from_iter(usual))
}

/// Returns a rival's update that this one has not seen. A write without a read has missed none.
fn missed_by<'l>(second: &Update<'l>, earlier: &[Update<'l>], log: &Log) -> Option<Update<'l>> {
    if second.is_blind() {
        return None;
    }
    let seen_until = second.snapshot.map_or(done(second.read), |it| it.sent);
    let unseen = earlier.iter().rev().take_while(|it| it.committed() >= seen_until);
    let rivals = unseen.filter(|it| {
        let may_share_rows = || it.access.is_insert || may_be_same_rows(it.access, second.access);
        may_share_rows() && second.is_rival_of(it, log)
    });
    let mut with_same_read = rivals.clone().filter(|it| it.has_same_read(second));
    let of_same_data = with_same_read.clone().find(|it| it.may_change_same_data(second));
    let undone = || rivals.filter(|it| second.undoes(it)).max_by_key(|it| !it.is_blind());
    of_same_data.or_else(undone).or_else(|| with_same_read.next()).copied()
}

/// Returns the reads on which a write may rest: one of each statement. That is the last one of its
/// job, unless the `usual` changes or the `known` updates show it to be of another thread.
/// Without a read, it returns a blind update for each change that is no insert.
fn updates<'l>(
    Committed { place, write, commit }: Committed<'l>,
    keys: &BTreeSet<&str>,
    roles: &Roles,
    usual: &[(u64, i64)],
    known: &[Update<'l>],
    log: &'l Log,
) -> Vec<Update<'l>> {
    let began = call_began(write, log).unwrap_or_default();
    let has_threads = log.traffic.serves_several(write.copy, [began, write.sent]);
    // Another thread's write may have been given this job's read, and have left its own.
    let beside =
        log.traffic.calls.iter().find(|it| it.copy == write.copy && it.ended() > Some(began));
    let threads_began = beside.map_or(began, |it| it.at.min(began));
    let written = write.request.accesses.iter().filter(|it| {
        it.is_write && (write.request.statement.is_sql() || !keys.contains(&*it.place))
    });
    // Each read has its rank, and the latest read comes first.
    let mut reads = Vec::<([bool; 3], Update<'_>)>::new();
    let mut later = Vec::<&Exchange>::new();
    let (mut is_in_job, mut has_fit) = (true, false);
    let last_job = write_of_earlier_hold(place, roles, log);
    let restarted = last_crash(write, log);
    for (read_place, read) in earlier_of_copy(place, log) {
        // A new process knows no earlier read, and a sale has used up the read before it.
        if Some(read.sent) < restarted || !has_threads && has_counted(read, write) {
            break;
        }
        is_in_job &=
            read.sent >= began && Some(read_place) > last_job && !ends_last_job(read, write);
        let is_in_call = has_threads && read.sent >= threads_began;
        if !is_in_job && !is_in_call && (has_fit || usual.is_empty()) {
            break;
        }
        let is_read =
            |written: &&Access| read.request.accesses.iter().any(|it| is_changed_by(it, written));
        for access in written.clone().filter(|it| read.has_succeeded() && is_read(it)) {
            let is_interleaved = later
                .iter()
                .any(|it| !std::ptr::eq(*it, read) && it.request.text == read.request.text);
            later.push(read);
            let update = Update { read, write, access, commit, snapshot: None, is_interleaved };
            let is_usual = update.change().is_some_and(|it| usual.contains(&it));
            let mut since = known.iter().rev().take_while(|it| it.committed() >= read.sent);
            let is_free = (is_in_job || is_in_call || is_usual)
                && !since.any(|it| std::ptr::eq(it.read, read) && it.is_like(&update));
            has_fit |= is_free && is_usual;
            if is_in_job || is_free {
                let shares_connection = has_threads && read.connection == write.connection;
                let snapshot = snapshot_before(read_place, log);
                reads.push((
                    [is_free && is_usual, is_free, shares_connection],
                    Update { snapshot, ..update },
                ));
            }
        }
    }
    let mut all = Vec::<Update<'_>>::new();
    for (rank, update) in &reads {
        let is_best = || reads.iter().all(|(other, it)| other <= rank || !it.is_like(update));
        if !all.iter().any(|it| it.is_like(update)) && is_best() {
            all.push(*update);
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
            is_interleaved: false,
        }));
    }
    // A new row changes a read of its own table for sure, and a join only if the other table has a
    // partner.
    all.order_by_key(|it| it.access.is_insert && it.reads_several_places());
    all
}

/// Returns when the copy of a write has last crashed before it.
fn last_crash(write: &Exchange, log: &Log) -> Option<SimTime> {
    let name = &log.copies.get(write.copy)?.name;
    let crashes = log.run.faults.iter().filter(|it| {
        matches!(it.fault.action, Action::Crash { .. } | Action::PowerLoss { .. })
            && it.fault.action.nodes().contains(&name.as_str())
    });
    crashes.filter_map(|it| it.began_at).filter(|at| *at < write.sent).max()
}

/// Whether an earlier command has counted the key down that a `SET` then loads anew.
fn has_counted(earlier: &Exchange, write: &Exchange) -> bool {
    let name = |it: &Exchange| it.request.statement.name.to_lowercase();
    write.request.accesses.first().is_some_and(|it| earlier.names(&it.place))
        && name(earlier).starts_with("decr")
        && name(write).starts_with("set")
        && earlier.has_written()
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
    earlier.connection == write.connection
        && earlier.request.statement == write.request.statement
        && (is_insert || may_have_same_row(earlier, write))
}

/// Returns the place of the last write to the same row after which the copy has released a lock and
/// taken one anew. The reads before it were those of an earlier job.
fn write_of_earlier_hold(place: usize, roles: &Roles, log: &Log) -> Option<usize> {
    let write = &log.traffic.exchanges[place];
    let mut earlier = earlier_of_copy(place, log);
    for role in [Role::Take, Role::Release] {
        earlier.find(|(_, it)| roles.of(&it.request) == role)?;
    }
    let (place, _) = earlier.find(|(_, it)| {
        it.connection == write.connection
            && roles.of(&it.request) == Role::Write
            && may_have_same_row(it, write)
    })?;
    Some(place)
}

fn may_have_same_row(one: &Exchange, other: &Exchange) -> bool {
    let accesses = one.request.accesses.first().zip(other.request.accesses.first());
    accesses.is_none_or(|(one, other)| one.place == other.place && may_be_same_rows(one, other))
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

/// A fencing token in a condition changes from job to job, and selects no other row.
pub fn may_be_same_rows(one: &Access, other: &Access) -> bool {
    let is_token =
        |(name, value): &(String, String)| value.parse::<u64>().is_ok() && names_token(name);
    one.filter.iter().filter(|it| !is_token(it)).all(|(column, value)| {
        other.filter.iter().all(|(name, other_value)| name != column || other_value == value)
    })
}
