//! Decides which keys of Redis are locks. `SET NX` alone is no evidence of that.
//!
//! | the copies | the key is |
//! |---|---|
//! | count it, load it from elsewhere, or read it and go on | data, such as a stock or a cache |
//! | take it, and give it back | a lock |
//! | take it, and leave it | a mark, such as an idempotency key. It can refuse a job, and has no holder. |
//!
//! A lock whose release is missing looks like a mark. It still counts if the program has no other
//! lock, and its value names its owner or the copies never get past it. But one key that only
//! expires is a rate limit, unless its taker tries to remove something. If the copies print
//! `fencepost: acquired`, the lock is the key for which they print that.
//!
//! The keys of all items count together, as one [family](family_of_key).

use std::collections::{BTreeMap, BTreeSet};

use fencepost_protocols::{Access, family_of_key};

use super::{Exchange, Log};
use crate::plan::{OtherKeys, Role, Roles};

/// What the copies have done with one family of keys.
#[derive(Default)]
struct Usage<'l> {
    /// The requests with `NX`, and those of them whose value came from a read.
    inserts: usize,
    loaded: usize,
    /// The copies that have sent each value, and those that have tried each key.
    senders: BTreeMap<&'l str, BTreeSet<usize>>,
    askers: BTreeMap<&'l str, BTreeSet<usize>>,
    /// The grants of each key by each server.
    grants: BTreeMap<(&'l str, &'l str), usize>,
    given_back: usize,
    /// How often its taker has then removed a key that no request sets, as a misspelt release does.
    stray_removals: usize,
    /// Whether the copies do more than to insert it with an expiry, and to ask for the time that is left.
    has_other_requests: bool,
    /// Whether a script other than a release names it.
    has_script: bool,
    /// The plain writes that are neither an insert nor a removal: those that count the key up or
    /// down, and those that set it.
    counted: usize,
    overwritten: usize,
    /// All changes by a copy that had not taken the key.
    changed_by_others: usize,
    /// How often a copy has found another one's key: by a read, and by a refusal.
    reads: Finds,
    refusals: Finds,
}

#[derive(Clone, Copy, Default)]
struct Finds {
    all: usize,
    /// Those after which the copy has gone on with its work, and has not asked for that key again.
    passed: usize,
}

/// What one copy has done last.
#[derive(Clone, Copy, Default)]
struct Recent<'l> {
    request: Option<&'l Exchange>,
    /// The key that its last look has not found.
    missed: Option<&'l str>,
    /// The family in which it has found a key, and whether by a refusal.
    found: Option<(u64, bool)>,
    /// The family of its last grant, until it removes a key.
    taken: Option<u64>,
}

impl Usage<'_> {
    fn granted(&self) -> usize {
        self.grants.values().sum()
    }

    /// A fault or the end of the run can keep a holder from its release.
    fn is_given_back(&self) -> bool {
        self.given_back > 0 && 2 * self.given_back >= self.granted()
    }

    fn names_owner(&self) -> bool {
        self.askers.values().any(|it| it.len() > 1) && self.senders.values().all(|it| it.len() == 1)
    }

    fn is_data(&self) -> bool {
        if self.inserts == 0 {
            // A script that deducts a stock looks like one that takes a lock.
            return self.has_script && self.counted + self.overwritten > 0 && !self.is_given_back();
        }
        // A job may also look at a lock, and do something else if that is taken.
        let is_cache = 2 * self.reads.passed > self.reads.all && !self.names_owner();
        self.counted > 0
            || self.changed_by_others > self.granted()
            || 2 * self.loaded > self.inserts
            || is_cache
    }

    fn is_evident_lock(&self) -> bool {
        self.is_given_back() && !self.is_data()
    }

    /// Whether no server has granted more of these keys than the copies could have at once.
    fn is_granted_seldom(&self, copies: usize) -> bool {
        let mut by_server = BTreeMap::<&str, usize>::new();
        for ((_, server), count) in &self.grants {
            *by_server.entry(server).or_default() += count;
        }
        by_server.values().all(|it| *it <= copies)
    }

    fn keeps_copies_out(&self) -> bool {
        let (reads, refusals) = (self.reads, self.refusals);
        2 * (reads.passed + refusals.passed) <= reads.all + refusals.all
    }

    fn may_be_unreleased_lock(&self, copies: usize) -> bool {
        let has_tried_release = 2 * self.stray_removals > self.granted();
        let only_expires = self.askers.len() == 1 && !self.has_other_requests;
        let is_like_lock = self.names_owner() || self.is_granted_seldom(copies);
        self.keeps_copies_out() && (has_tried_release || is_like_lock && !only_expires)
    }
}

impl Log {
    /// Returns the keys that look like locks, and that this run shows to be none.
    pub fn other_keys(&self) -> OtherKeys {
        let (all, copies) = (usages(self), self.copies.len());
        let has_lines = self.observations.lines.has_any;
        let announced = BTreeSet::from_iter(self.lock.keys.iter().map(|it| family_of_key(it)));
        let is_announced = |family: &u64| has_lines && announced.contains(family);
        let has_evident = all.values().any(Usage::is_evident_lock);
        let has_announced =
            all.iter().any(|(it, usage)| is_announced(it) && usage.is_evident_lock());
        let mut found = OtherKeys::default();
        for (family, usage) in &all {
            let is_lock = if is_announced(family) {
                // A copy may fill a cache between its grant and its line.
                let is_reused = usage.grants.values().any(|it| *it > 1);
                match usage.is_data() {
                    true => usage.is_given_back() && !has_evident,
                    false => usage.is_given_back() || is_reused || !has_evident,
                }
            } else if has_lines {
                usage.is_evident_lock() && !has_announced
            } else {
                usage.is_evident_lock()
                    || !has_evident && !usage.is_data() && usage.may_be_unreleased_lock(copies)
            };
            if !is_lock && usage.is_data() {
                found.data.insert(*family);
            } else if !is_lock && usage.inserts > 0 {
                found.marks.insert(*family);
            }
        }
        found
    }
}

fn usages<'l>(log: &'l Log) -> BTreeMap<u64, Usage<'l>> {
    let (exchanges, roles) = (&log.traffic.exchanges, &log.roles());
    // A file that `--verify` does not read is mostly a log, which a waiter writes too.
    let file_writes = log.observations.file_writes.iter().filter(|_| log.host.verifies_file);
    let file_writes = BTreeSet::from_iter(file_writes.copied());
    let mut all = BTreeMap::<u64, Usage<'l>>::new();
    let mut recent = BTreeMap::<usize, Recent<'l>>::new();
    // The copy that has each key on each server.
    let mut takers = BTreeMap::<&str, BTreeMap<&str, usize>>::new();
    let is_work = |it: &&Exchange| {
        !it.request.is_of_connection() && it.request.control.is_none() && it.has_succeeded()
    };
    let sets = exchanges.iter().filter(|it| it.request.may_write() && !it.removes_key());
    let set_families =
        BTreeSet::from_iter(sets.filter_map(key_of).map(|it| family_of_key(&it.place)));
    for exchange in exchanges.iter().filter(is_work) {
        let own = recent.entry(exchange.copy).or_default();
        let access = key_of(exchange);
        let family = access.map(|it| family_of_key(&it.place));
        let has_written_file = own.request.is_some_and(|before| {
            let latest = file_writes.range(..=(exchange.copy, exchange.sent)).next_back();
            latest.is_some_and(|it| *it > (exchange.copy, before.sent))
        });
        if let Some((found, is_refusal)) = own.found.take_if(|_| has_written_file) {
            all.entry(found).or_default().pass(is_refusal);
        }
        // A waiter may block on a list until the holder's release.
        let goes_on = exchange.is_of_shop
            || exchange.request.may_write() && !command(exchange).starts_with('b');
        if let Some((found, is_refusal)) = own.found.take_if(|it| goes_on || Some(it.0) == family)
            && Some(found) != family
        {
            all.entry(found).or_default().pass(is_refusal);
        }
        if let Some(taken) = own.taken.take_if(|_| exchange.removes_key()) {
            let is_stray = family.is_some_and(|it| !set_families.contains(&it));
            all.entry(taken).or_default().stray_removals +=
                usize::from(is_stray && !exchange.has_written());
        }
        if let Some((access, family)) = access.zip(family) {
            let takers = takers.entry(&access.place).or_default();
            all.entry(family).or_default().follow(exchange, access, roles, own, takers);
        }
        own.request = Some(exchange);
    }
    all
}

impl<'l> Usage<'l> {
    const fn pass(&mut self, is_refusal: bool) {
        if is_refusal { &mut self.refusals } else { &mut self.reads }.passed += 1;
    }

    /// `takers` has the copy that has taken this key on each server.
    fn follow(
        &mut self,
        exchange: &'l Exchange,
        access: &'l Access,
        roles: &Roles,
        own: &mut Recent<'l>,
        takers: &mut BTreeMap<&'l str, usize>,
    ) {
        let Exchange { request, copy, server, .. } = exchange;
        let (key, name, role) = (access.place.as_str(), command(exchange), roles.of(request));
        let has_taken = takers.values().any(|it| it == copy);
        let has_missed = own.missed.take_if(|it| *it == key).is_some();
        let value = access.columns.first().map(|(_, value)| value.as_deref());
        let is_insert = access.is_insert && name.starts_with("set");
        self.has_script |= request.is_script() && role != Role::Release;
        self.has_other_requests |= !(is_insert && access.ttl.is_some() || name.ends_with("ttl"));
        if is_insert {
            let value = value.flatten().unwrap_or_default();
            self.inserts += 1;
            self.loaded +=
                usize::from(own.request.is_some_and(|it| loads(it, key, value, has_missed)));
            self.senders.entry(value).or_default().insert(*copy);
            self.askers.entry(key).or_default().insert(*copy);
        }
        if is_insert || request.is_script() && role == Role::Take && self.inserts == 0 {
            if exchange.has_written() {
                *self.grants.entry((key, server)).or_default() += 1;
                takers.insert(server, *copy);
                own.taken = Some(family_of_key(key));
            } else if !has_taken {
                self.refusals.all += 1;
                own.found = Some((family_of_key(key), true));
            }
        } else if !request.may_write() {
            let is_there = exchange.reply.as_ref().is_some_and(|it| it.count > 0);
            if matches!(&*name, "get" | "exists") && is_there && !has_taken {
                self.reads.all += 1;
                own.found = Some((family_of_key(key), false));
            }
            own.missed = (!is_there).then_some(key).or(own.missed);
        } else if exchange.removes_key() || role == Role::Release {
            let is_own = takers.get(server.as_str()) == Some(copy);
            self.given_back += usize::from(is_own);
            if is_own || exchange.has_written() {
                takers.remove(server.as_str());
            }
        } else if exchange.has_written() && !name.contains("expire") {
            self.changed_by_others += usize::from(!has_taken);
            self.counted += usize::from(name.starts_with("incr") || name.starts_with("decr"));
            self.overwritten += usize::from(name == "set");
        }
    }
}

/// Whether the request before an insert has read the value for it. `has_missed` says whether the
/// copy had looked for the key in vain.
fn loads(before: &Exchange, key: &str, value: &str, has_missed: bool) -> bool {
    let request = &before.request;
    let reads_other_data =
        !request.may_write() && !request.accesses.is_empty() && !before.names(key);
    // 1 is also the usual value of a lock without an owner.
    let has_value = value != "1" && before.reply.as_ref().is_some_and(|it| it.rows == [[value]]);
    reads_other_data && (has_missed || has_value)
}

fn key_of(exchange: &Exchange) -> Option<&Access> {
    exchange.request.accesses.first().filter(|_| exchange.is_of_keys())
}

fn command(exchange: &Exchange) -> String {
    exchange.request.statement.name.to_lowercase()
}

#[cfg(test)]
mod tests;
