//! Tells the work of a program from its other writes.
//!
//! The work is what `--verify` reads. A write that the same copy undoes each time is no work
//! either, whatever its form: `SET NX` and `DEL`, `SADD` and `SREM`, or `SET owner = 'me'` and
//! `SET owner = NULL`. The first one takes, and the last one releases.
//!
//! A wrong role can cost a report its mistake.
//! Each write gets its faults and its probe under any role.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_core::lean::Order as _;
use fencepost_protocols::{Access, Purpose};

use super::Log;
use super::traffic::Exchange;
use crate::plan::{Role, Roles};

/// The usual values of a free lock in a row.
const EMPTY: [&str; 4] = ["", "NULL", "0", "false"];

/// Without `NX`, these commands of Redis always succeed.
const PLAIN_SETS: [&str; 4] = ["set", "setex", "psetex", "mset"];

#[derive(Clone, Copy)]
struct Write<'l> {
    action: u64,
    exchange: &'l Exchange,
}

/// The writes of one copy to one key, or to one column of a table.
type Sequence<'l> = Vec<Write<'l>>;

impl Log {
    /// Returns what each write is for. A plan with known kinds of jobs has its roles already.
    pub fn roles(&self) -> Roles {
        if let Some(rounds) = self.plan.rounds().filter(|it| !it.workload.kinds.is_empty()) {
            return rounds.workload.roles.clone();
        }
        let is_write = |it: &&Exchange| {
            it.request.may_write() && it.request.statement.purpose == Purpose::Write
        };
        let writes = self.traffic.exchanges.iter().filter(is_write);
        let writes =
            Vec::from_iter(writes.map(|it| Write { action: it.request.action(), exchange: it }));
        let actions = |test: &dyn Fn(&Exchange) -> bool| {
            BTreeSet::from_iter(writes.iter().filter(|it| test(it.exchange)).map(|it| it.action))
        };
        let effective = actions(&Exchange::has_written);
        let verified = actions(&|it| self.is_verified(it));
        let mut roles = self.lock_roles(&writes, &verified);
        // An order that is first `new` and then `paid` looks undone too.
        let all_look_like_locks = effective.iter().all(|it| roles.contains_key(it));
        if all_look_like_locks {
            roles.retain(|action, _| !verified.contains(action));
        }
        let is_work_known =
            verified.iter().any(|it| effective.contains(it) && !roles.contains_key(it));
        // A stored function may write any table.
        let unnamed = actions(&|it| it.request.accesses.is_empty());
        let refused =
            actions(&|it| it.request.statement.is_sql() && it.done.is_some() && !it.has_written());
        let is_no_work = |action: &&u64| {
            is_work_known && !verified.contains(action) && !unnamed.contains(action)
        };
        for action in writes.iter().map(|it| &it.action).filter(is_no_work) {
            let is_claim = refused.contains(action) && effective.contains(action);
            roles.entry(*action).or_insert(if is_claim { Role::Take } else { Role::SideWrite });
        }
        let mut by_place = BTreeMap::new();
        for Write { action, exchange: write } in
            writes.iter().filter(|it| effective.contains(&it.action))
        {
            let role = match *roles.entry(*action).or_insert(Role::Write) {
                Role::Take | Role::Release => Role::Renewal,
                other => other,
            };
            let known =
                by_place.entry(Roles::place_of(&write.request).unwrap_or_default()).or_insert(role);
            *known = role.max(*known);
        }
        Roles { by_action: roles, by_place, other_keys: self.plan.reading.other_keys.clone() }
    }

    /// Returns the actions that seem to take, renew or release a lock, each with its first role.
    fn lock_roles(&self, writes: &[Write<'_>], verified: &BTreeSet<u64>) -> BTreeMap<u64, Role> {
        let mut roles = BTreeMap::new();
        let may_be_lock = |first: &Exchange| {
            !self.plan.reading.other_keys.is_on_data(&first.request) && self.can_be_refused(first)
        };
        for sequence in sequences(writes).into_iter().filter(|it| may_be_lock(it[0].exchange)) {
            for (action, role) in undone(&sequence, verified) {
                roles.entry(action).or_insert(role);
            }
        }
        roles
    }

    /// Whether a write can tell its copy that another one was first: by its answer, or by a look
    /// just before it. A cache is set and deleted too, but its value is loaded between the look and
    /// the write.
    fn can_be_refused(&self, write: &Exchange) -> bool {
        let Some(access) = written(write) else { return false };
        let command = write.request.statement.name.to_lowercase();
        let says_only_ok = write.reply.as_ref().is_some_and(|it| it.rows == [["OK"]]);
        let always_succeeds = !access.is_insert && PLAIN_SETS.contains(&&*command) && says_only_ok;
        if !always_succeeds {
            return true;
        }
        let before =
            self.traffic.exchanges.iter().rfind(|it| it.copy == write.copy && it.sent < write.sent);
        before.is_some_and(|look| look.request.accesses.iter().any(|it| it.place == access.place))
    }

    /// Whether `--verify` names this key of Redis.
    pub fn verifies_key(&self, key: &str) -> bool {
        let (key, known) = (key.to_lowercase(), &self.host.verify_keys);
        let mut starts = known.iter().filter_map(|it| it.strip_suffix('*'));
        known.contains(&key) || starts.any(|it| key.starts_with(it))
    }

    /// Whether `--verify` names the table or the key of a write.
    pub fn is_verified(&self, write: &Exchange) -> bool {
        let is_read = |access: &Access| match write.is_of_keys() {
            true => self.verifies_key(&access.place),
            false => is_among(&access.place, &self.host.verify_words),
        };
        write.is_of_shop || write.request.accesses.iter().any(|it| it.is_write && is_read(it))
    }
}

/// Whether each word in the name of a table or a path is one of these.
fn is_among(name: &str, words: &BTreeSet<String>) -> bool {
    let name = name.to_lowercase();
    let mut own =
        name.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|it| !it.is_empty());
    own.all(|it| words.contains(it))
}

fn written(write: &Exchange) -> Option<&Access> {
    write.request.accesses.iter().find(|it| it.is_write)
}

fn sequences<'l>(writes: &[Write<'l>]) -> Vec<Sequence<'l>> {
    let mut all = BTreeMap::<_, Sequence<'_>>::new();
    for &Write { action, exchange: write } in writes.iter().filter(|it| it.exchange.has_written()) {
        let Some(access) = written(write) else { continue };
        let is_update =
            write.request.statement.is_sql() && !access.is_insert && !access.columns.is_empty();
        let columns = if is_update {
            Vec::from_iter(access.columns.iter().map(|(name, _)| name.as_str()))
        } else {
            // Any other write counts for the whole key or table.
            vec![""]
        };
        for column in columns {
            all.entry((write.copy, &write.server, &access.place, column))
                .or_default()
                .push(Write { action, exchange: write });
        }
    }
    // A later sequence may begin with the release of a lock that its copy never had.
    let mut all = Vec::from_iter(all.into_values());
    all.order_by_key(|it| it[0].exchange.sent);
    all
}

/// Returns the role of each action in a sequence whose first write is undone again and again, or
/// expires.
fn undone(sequence: &Sequence<'_>, verified: &BTreeSet<u64>) -> Vec<(u64, Role)> {
    let Write { action: take, exchange: first } = sequence[0];
    let others = BTreeSet::from_iter(sequence.iter().map(|it| it.action).filter(|it| *it != take));
    let role = |action: u64| {
        let own =
            Vec::from_iter(sequence.iter().filter(|it| it.action == action).map(|it| it.exchange));
        let takes = sequence.iter().filter(|it| it.action == take).count();
        let turns = sequence.split(|it| it.action == take).filter_map(|it| it.last());
        let ended = turns.clone().filter(|it| it.action == action).count();
        let ends_most_turns = 2 * ended > turns.count();
        // A leader renews many times after one take. The factor 2 is a rough bound.
        // With a much larger one, such a renewal would pass for a release.
        let is_last_of_turn = ends_most_turns && own.len() <= 2 * takes;
        // `--verify` may ask the service, and name no table.
        let may_be_verified =
            verified.contains(&action) || verified.is_empty() && first.request.statement.is_sql();
        if is_last_of_turn && can_undo(first, &own, may_be_verified) {
            Role::Release
        } else {
            Role::Renewal
        }
    };
    let mut roles = Vec::from_iter(others.into_iter().map(|it| (it, role(it))));
    let expires = written(first).is_some_and(|it| it.is_insert && it.ttl.is_some())
        && !verified.contains(&take);
    if !expires && roles.iter().all(|(_, role)| *role != Role::Release) {
        return Vec::new();
    }
    roles.push((take, Role::Take));
    roles
}

/// Whether the `later` writes, which have one action, look like the release of `take`.
/// A debit and a credit also follow each other on one column.
/// But they are what `--verify` reads, and their values differ.
fn can_undo(take: &Exchange, later: &[&Exchange], is_verified: bool) -> bool {
    let (Some(taken), Some(undo)) = (written(take), written(later[0])) else { return false };
    if !take.request.statement.is_sql() {
        let name = later[0].request.statement.name.to_lowercase();
        let removes = ["del", "rem", "unlink"].iter().any(|it| name.contains(it));
        return !is_verified && (removes || later[0].request.is_script());
    }
    // A value that only one write has set is not known to be constant, so it has to look empty.
    let may_mean_free = |value: &str| later.len() > 1 || EMPTY.contains(&value);
    let is_constant =
        undo.columns.iter().all(|(_, value)| value.as_deref().is_some_and(may_mean_free))
            && later.iter().filter_map(|it| written(it)).all(|other| other.columns == undo.columns);
    let has_same_columns =
        undo.columns.iter().all(|(name, _)| taken.columns.iter().any(|(own, _)| own == name));
    // A write of the data needs both signs.
    let looks_like_release =
        if is_verified { has_same_columns && is_constant } else { has_same_columns || is_constant };
    !undo.is_insert && looks_like_release
}
