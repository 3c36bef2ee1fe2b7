//! The keys and the leases. Each server builds them from the log.

use fencepost_core::lean::VecMap;

use super::protocol::{Change, Found, KeyValue, Operation, Outcome, Query, Reply, Txn};

/// The key of the shop's stock, and the prefix of its orders.
pub const STOCK: &str = "stock";
pub const ORDERS: &str = "orders/";

pub struct Store {
    pub revision: u64,
    pub compacted: u64,
    /// The keys without a lease.
    plain: VecMap<String, KeyValue>,
    /// The keys with a lease, in the order of their creation. They are the queue of the lock.
    pub leased: Vec<KeyValue>,
    /// The TTL of each lease, in seconds.
    pub leases: VecMap<u64, u64>,
    /// The deletions since the last compaction, with their revisions.
    deletions: Vec<(u64, String)>,
}

impl Store {
    pub fn new(stock: Option<u64>) -> Self {
        let mut store = Self {
            revision: 1,
            compacted: 0,
            plain: VecMap::new(),
            leased: Vec::new(),
            leases: VecMap::new(),
            deletions: Vec::new(),
        };
        if let Some(stock) = stock {
            store.put(STOCK, stock, None, 1);
        }
        store
    }

    /// Applies a change. A new lease gets the number `id`.
    pub fn apply(&mut self, id: u64, change: &Change) -> Reply {
        match *change {
            Change::Grant { ttl } => {
                self.leases.insert(id, ttl);
                return Reply::Lease { id, ttl };
            }
            Change::Revoke { lease } => {
                if self.leases.remove(&lease).is_none() {
                    return Reply::LeaseNotFound;
                }
                let keys = self.leased.iter().filter(|it| it.lease == Some(lease));
                let then = keys.map(|it| Operation::Delete(it.key.clone())).collect();
                return self.transact(&Txn { then, ..Txn::default() });
            }
            Change::Txn(ref txn) => return self.transact(txn),
            Change::Compact { revision } if revision <= self.compacted => return Reply::Compacted,
            Change::Compact { revision } => {
                self.compacted = revision;
                self.deletions.retain(|(at, _)| *at >= revision);
            }
            Change::Publish => {}
        }
        Reply::Done(self.outcome())
    }

    fn outcome(&self) -> Outcome {
        Outcome { revision: self.revision, succeeded: true, ..Outcome::default() }
    }

    /// All changes of a transaction have one revision. A transaction without a change has no new one.
    fn transact(&mut self, txn: &Txn) -> Reply {
        let created = |key| self.get(key).map_or(0, |it| it.created);
        let succeeded = txn.compare.as_ref().is_none_or(|(key, wanted)| created(key) == *wanted);
        let operations = if succeeded { &txn.then } else { &txn.otherwise };
        let lacks_lease = |it: &Operation| match it {
            Operation::Put { lease: Some(lease), .. } => !self.leases.contains_key(lease),
            _ => false,
        };
        if operations.iter().any(lacks_lease) {
            return Reply::LeaseNotFound;
        }
        let (next, mut outcome) = (self.revision + 1, Outcome { succeeded, ..self.outcome() });
        for operation in operations {
            match operation {
                Operation::Get(query) => outcome.found.push(self.find(query)),
                Operation::Put { key, value, lease } => {
                    self.put(key, *value, *lease, next);
                    outcome.revision = next;
                }
                Operation::Delete(key) if self.remove(key).is_some() => {
                    self.deletions.push((next, key.clone()));
                    (outcome.revision, outcome.deleted) = (next, outcome.deleted + 1);
                }
                Operation::Delete(_) => {}
            }
        }
        self.revision = outcome.revision;
        debug_assert!(
            self.leased.iter().all(|it| it.lease.is_some_and(|it| self.leases.contains_key(&it))),
            "no key outlives its lease"
        );
        Reply::Done(outcome)
    }

    fn put(&mut self, key: &str, value: u64, lease: Option<u64>, revision: u64) {
        let created = self.remove(key).map_or(revision, |old| old.created);
        let entry = KeyValue { key: key.to_owned(), value, created, lease };
        if lease.is_some() {
            self.leased.insert(self.leased.partition_point(|it| it.created <= created), entry);
        } else {
            self.plain.insert(key.to_owned(), entry);
        }
    }

    fn remove(&mut self, key: &str) -> Option<KeyValue> {
        let place = self.leased.iter().position(|it| it.key == key);
        place.map(|place| self.leased.remove(place)).or_else(|| self.plain.remove(key))
    }

    pub fn get(&self, key: &str) -> Option<&KeyValue> {
        self.leased.iter().find(|it| it.key == key).or_else(|| self.plain.get(key))
    }

    fn find(&self, query: &Query) -> Found {
        let (prefix, before) = match query {
            Query::Key(key) => {
                let first = self.get(key).cloned();
                return Found { count: first.is_some().into(), first };
            }
            Query::First(prefix) => (prefix, None),
            Query::LastBefore(prefix, revision) => (prefix, Some(*revision)),
        };
        let all = self.leased.iter().chain(self.plain.values());
        let all = all.filter(|it| it.key.starts_with(prefix));
        let first = match before {
            None => all.clone().min_by_key(|it| it.created),
            Some(end) => all.clone().filter(|it| it.created < end).max_by_key(|it| it.created),
        };
        Found { first: first.cloned(), count: all.count() as u64 }
    }

    pub fn range(&self, query: &Query) -> Reply {
        Reply::Done(Outcome { found: vec![self.find(query)], ..self.outcome() })
    }

    /// Returns the first deletion of a key at or after a revision.
    pub fn deletion(&self, key: &str, from: u64) -> Option<Reply> {
        let later = &self.deletions[self.deletions.partition_point(|(at, _)| *at < from)..];
        let found = later.iter().find(|(_, deleted)| deleted == key);
        found.map(|(revision, _)| Reply::Deleted { revision: *revision })
    }
}
