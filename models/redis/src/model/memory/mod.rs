//! `maxmemory`: the size of keys, and the eviction of keys when memory is full.
//!
//! Before each command Redis checks whether it uses more than `maxmemory`. If so, it evicts keys by
//! its policy until it no longer does. If the policy allows no eviction or no key is left to evict,
//! Redis refuses commands that may need memory.
//!
//! What differs from Redis 7.0.15: Clients and their buffers have no size. A sample of keys does
//! not depend on their place in a hash table. An eviction takes no time, so the model never puts it
//! off (`maxmemory-eviction-tenacity`).
//!
//! ```text
//! weight            the size of one key
//! collections       the size of lists and sorted sets
//! ledger            the size of all keys of a database
//! pool              candidates for eviction
//! ```

mod collections;
mod ledger;
mod pool;
mod weight;

pub(crate) use self::weight::{EMPTY_SERVER_BYTES, listpack_entry_bytes, usage_bytes, used_bytes};

use std::iter;

use bytes::Bytes;
use smallvec::SmallVec;

use self::ledger::Ledger;
use self::pool::{Candidate, Pool};
use self::weight::bytes_besides_keys;
use super::engine::Data;
use super::keyspace::{Database, Keyspace};
use super::settings::{MaxmemoryPolicy, RedisSettings};
use crate::random::Random;

type Sample = SmallVec<[Bytes; 20]>;

/// The memory of a Redis that has a limit.
#[derive(Debug)]
pub(crate) struct Memory {
    limit_bytes: u64,
    policy: MaxmemoryPolicy,
    samples: usize,
    /// One for each database.
    ledgers: [Ledger; Database::COUNT as usize],
    pool: Pool,
    /// The database of the last random eviction: `next_db`.
    last: Database,
    random: Random,
}

impl Memory {
    /// Begins the account of memory, and lets the keyspace record its changes. It draws one number
    /// from `random`.
    pub(crate) fn new(settings: &RedisSettings, data: &mut Data, random: &mut Random) -> Self {
        data.keyspace.iter_mut().for_each(Keyspace::note_events);
        Self {
            limit_bytes: settings.maxmemory_bytes,
            policy: settings.maxmemory_policy,
            samples: settings.maxmemory_samples as usize,
            ledgers: Default::default(),
            pool: Pool::default(),
            last: Database::default(),
            random: Random::new(random.bits(), 0),
        }
    }

    /// Takes over other settings; what is known of the keys stays.
    pub(crate) fn set(&mut self, settings: &RedisSettings) {
        self.limit_bytes = settings.maxmemory_bytes;
        self.policy = settings.maxmemory_policy;
        self.samples = settings.maxmemory_samples as usize;
    }

    pub(crate) fn follow(&mut self, data: &mut Data) {
        for (ledger, keyspace) in self.ledgers.iter_mut().zip(data.keyspace.iter_mut()) {
            ledger.follow(keyspace);
        }
    }

    /// Evicts keys until no more than the limit is taken. False when that cannot be.
    ///
    /// Source: `evict.c`, `performEvictions`.
    pub(crate) fn make_room(&mut self, data: &mut Data) -> bool {
        self.follow(data);
        while self.used_bytes(data) > self.limit_bytes {
            let Some((database, key)) = self.choose(data) else {
                return false;
            };
            debug_assert!(data.keyspace.of(database).contains(&key), "an evicted key exists");
            data.evict(database, &key);
            self.follow(data);
        }
        true
    }

    /// Returns [`used_bytes`] from the ledgers, without a walk through the keys.
    fn used_bytes(&self, data: &Data) -> u64 {
        bytes_besides_keys(&data.keyspace) + self.ledgers.iter().map(Ledger::bytes).sum::<u64>()
    }

    fn choose(&mut self, data: &mut Data) -> Option<Candidate> {
        use MaxmemoryPolicy::{AllKeysRandom, NoEviction, VolatileRandom};
        match self.policy {
            NoEviction => None,
            AllKeysRandom | VolatileRandom => self.choose_any(data),
            // Stale entries can keep a whole sample out of the pool. The first try clears them away.
            _ => self.choose_best(data).or_else(|| self.choose_best(data)),
        }
    }

    /// Any key of the next database that has one.
    fn choose_any(&mut self, data: &mut Data) -> Option<Candidate> {
        let in_turn = iter::successors(Some(self.last.next()), |database| Some(database.next()));
        in_turn
            .take(Database::COUNT.into())
            .find_map(|database| Some((database, self.sample(1, database, data).pop()?)))
            .inspect(|(database, _)| self.last = *database)
    }

    /// The best key of the pool, once it has seen new samples.
    fn choose_best(&mut self, data: &mut Data) -> Option<Candidate> {
        if self.offer_samples(data) == 0 {
            return None;
        }
        let takes_all = self.takes_all();
        self.pool.take_best(|(database, key)| {
            let keyspace = data.keyspace.of(*database);
            if takes_all { keyspace.contains(key) } else { keyspace.expiry(key).is_some() }
        })
    }

    /// Offers the pool a sample of each database. Returns the number of keys in them.
    fn offer_samples(&mut self, data: &mut Data) -> usize {
        let mut offered = 0;
        for database in Database::all() {
            for key in self.sample(self.samples, database, data) {
                self.pool.offer(self.score(database, &key, data), (database, key));
                offered += 1;
            }
        }
        offered
    }

    /// The higher, the better it is that the key goes. Source: `evict.c`, `evictionPoolPopulate`.
    fn score(&self, database: Database, key: &Bytes, data: &Data) -> u64 {
        use MaxmemoryPolicy::VolatileTtl;
        let (keyspace, tracker) = (data.keyspace.of(database), &data.tracker);
        if self.policy == VolatileTtl {
            let at_ms = keyspace.expiry(key).and_then(|at_ms| u64::try_from(at_ms).ok());
            return u64::MAX - at_ms.unwrap_or(0);
        }
        keyspace.usage(key).map_or(0, |usage| match tracker.counts_uses() {
            true => u64::from(u8::MAX - tracker.frequency(usage)),
            false => u64::from(tracker.idle_s(usage)),
        })
    }

    fn sample(&mut self, count: usize, database: Database, data: &mut Data) -> Sample {
        if self.takes_all() {
            self.ledgers[database.place()].sample(count, &mut self.random)
        } else {
            data.keyspace.of_mut(database).sample_volatile(count, &mut self.random)
        }
    }

    fn takes_all(&self) -> bool {
        use MaxmemoryPolicy::{AllKeysLfu, AllKeysLru, AllKeysRandom};
        matches!(self.policy, AllKeysLru | AllKeysLfu | AllKeysRandom)
    }
}

#[cfg(test)]
mod tests;
