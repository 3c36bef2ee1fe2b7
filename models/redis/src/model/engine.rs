//! The engine takes the arguments of a command and the time, and returns a reply. It has no
//! connections and no timers.
//!
//! ```
//! use bytes::Bytes;
//! use fencepost_redis::model::engine::Engine;
//! use fencepost_redis::model::resp::Reply;
//! use fencepost_core::time::Wall;
//!
//! let mut engine = Engine::default();
//! let set = ["SET", "lock", "mine", "NX", "PX", "10000"].map(Bytes::from);
//! assert_eq!(engine.execute(&set, Wall::from_nanos(0)), Reply::OK);
//! assert_eq!(engine.execute(&set, Wall::from_nanos(0)), Reply::Nil);
//! ```

mod copy;
mod data;
mod members;
mod modify;
mod only_database;
mod waiting;

use std::sync::Arc;

use bytes::Bytes;

pub use self::data::Data;
pub(crate) use self::data::{Access, Lookups};
pub(crate) use self::members::{MemberChange, MemberFate};
pub(crate) use self::only_database::OnlyDatabase;
pub(crate) use self::waiting::{Awaited, Wait};
use super::commands::{self, DataCommand, Handler};
use super::events::EventClasses;
use super::keyspace::{Database, Keyspace};
use super::memory::Memory;
use super::propagation::{Listeners, Passed};
use super::resp::Reply;
use super::script::ScriptCache;
use super::settings::RedisSettings;
use crate::random::Random;
use crate::time::Wall;

/// The size of a sample of keys with an expiry. Source: `ACTIVE_EXPIRE_CYCLE_KEYS_PER_LOOP`.
const KEYS_PER_LOOP: usize = 20;

/// A change to the keyspace.
///
/// The program that drives the engine records it. A change names the key but not its database.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A command has set a key, a part of its value, or its expiry.
    Set {
        key: Bytes,
        /// The value of the key. For a collection, its first fields, elements or IDs, separated by spaces.
        value: Bytes,
        /// The time when the key expires: Unix milliseconds on this server's wall clock.
        expires_at_ms: Option<i64>,
    },
    /// A command has deleted a key.
    Deleted { key: Bytes },
    /// The key's time to live was over, and the server has removed the key.
    Expired { key: Bytes },
    /// The server has removed the key because memory was full.
    Evicted { key: Bytes },
}

impl Change {
    pub(crate) const fn key(&self) -> &Bytes {
        match self {
            Self::Set { key, .. }
            | Self::Deleted { key }
            | Self::Expired { key }
            | Self::Evicted { key } => key,
        }
    }
}

/// A Redis server without its network: the data that one process keeps in memory.
#[derive(Debug, Default)]
pub struct Engine {
    pub(crate) data: Box<Data>,
    pub(crate) scripts: ScriptCache,
    /// The account of memory, if memory has a limit.
    pub(crate) memory: Option<Box<Memory>>,
    /// The limit of memory has changed, so keys may have to go without a command.
    pub(crate) is_eviction_due: bool,
}

impl Engine {
    /// Creates an engine without keys. Commands such as `RANDOMKEY` draw from `random`.
    pub fn new(random: Random) -> Self {
        let mut engine = Self::default();
        engine.data.random = random;
        engine
    }

    /// Carries out one command and returns its reply.
    ///
    /// `wall` is the time of the server's wall clock. Commands that concern a connection return an
    /// error, because there is none.
    pub fn execute(&mut self, arguments: &[Bytes], wall: Wall) -> Reply {
        self.data.set_wall(wall);
        let command = match commands::find(self.data.release, arguments) {
            Ok(command) => command,
            Err(reply) => return reply,
        };
        match command.handler {
            Handler::Data(run) => self.data.call(DataCommand { row: command, run }, arguments),
            Handler::Engine(run) => run(self, arguments),
            Handler::Session(_) => Reply::error("ERR this command needs a connection"),
        }
    }

    /// Takes over what the settings say about keys. Where memory had no limit and gets one, a number is
    /// drawn from `random`.
    pub(crate) fn apply(&mut self, settings: &RedisSettings, random: &mut Random) {
        self.data.tracker.set(settings);
        self.data.events = settings.notify_keyspace_events;
        self.data.hash_limits = settings.hash_limits;
        match &mut self.memory {
            _ if settings.maxmemory_bytes == 0 => {
                self.memory = None;
                self.data.is_out_of_memory = false;
                for used in self.data.keyspace.used() {
                    self.data.keyspace.of_mut(used).ignore_events();
                }
            }
            Some(memory) => memory.set(settings),
            None => self.memory = Some(Box::new(Memory::new(settings, &mut self.data, random))),
        }
    }

    /// Makes room before a command, where memory has a limit; notes whether there is any. Nothing is
    /// evicted while clients are paused. Source: `evict.c`, `isSafeToPerformEvictions`.
    pub(crate) fn make_room(&mut self) {
        if self.memory.is_some() {
            self.data.is_out_of_memory = !self.evict();
        }
    }

    /// Evicts keys until there is room; false when there is none in the end.
    fn evict(&mut self) -> bool {
        let Self { data, memory: Some(memory), .. } = self else {
            return true;
        };
        // A replica has what its master has. Source: `replica-ignore-maxmemory`, on by default.
        let is_constant = data.is_loading || data.is_constant() || data.standing.is_replica;
        let has_room = is_constant || memory.make_room(data);
        data.propagation.end_round();
        has_room
    }

    /// Makes room if the limit of memory is another one since the last time. Source: `evict.c`,
    /// `evictionTimeProc`.
    pub(crate) fn evict_if_due(&mut self, wall: Wall) {
        if std::mem::take(&mut self.is_eviction_due) {
            self.data.set_wall(wall);
            self.evict();
        }
    }

    /// Ends a client's command, script or transaction. Its changes are propagated as one unit.
    pub(crate) fn end_unit(&mut self) {
        if let Some(memory) = &mut self.memory {
            memory.follow(&mut self.data);
        }
        if self.data.propagation.is_on() {
            self.data.propagation.end_unit();
        }
    }

    /// Takes the commands to propagate. There are none before
    /// [`Propagation::set_listeners`](super::propagation::Propagation::set_listeners).
    pub(crate) fn take_propagated(&mut self) -> std::vec::Drain<'_, Passed> {
        self.data.propagation.take()
    }

    /// Sets the time at which the next commands are carried out.
    pub(crate) fn set_wall(&mut self, wall: Wall) {
        self.data.set_wall(wall);
    }

    pub(super) fn has_changes(&self) -> bool {
        !self.data.changes.is_empty() || !self.data.members.is_empty()
    }

    /// Returns the changes since the last call, in order.
    pub fn take_changes(&mut self) -> std::vec::Drain<'_, Change> {
        self.data.members.clear();
        self.data.changes.drain(..)
    }

    /// Carries out the commands of a file, and notes the resulting keys. Returns false at an
    /// unknown command, where Redis stops too.
    ///
    /// Source: `aof.c`, `loadSingleAppendOnlyFile`.
    pub(crate) fn load(&mut self, commands: &[Vec<Bytes>], wall: Wall) -> bool {
        self.data.is_loading = true;
        for arguments in commands {
            if !commands::is_known(arguments) {
                return false;
            }
            // No client gets the reply.
            self.execute(arguments, wall);
        }
        self.data.keyspace.select(Database::default());
        self.data.is_loading = false;
        self.end_unit();
        self.data.changes.clear();
        self.data.note_all();
        true
    }

    /// Drops the loaded keys whose time is over. The replicas hear of it, and the notes leave these keys out.
    pub(crate) fn drop_expired(&mut self) {
        for database in Database::all() {
            self.data.within(database, |data| {
                for key in data.keyspace.keys().cloned().collect::<Vec<_>>() {
                    data.expire_if_due(&key);
                }
            });
        }
        self.data.propagation.end_round();
        self.take_changes();
        self.data.note_all();
    }

    /// All keys, as the commands that set them. Source: `rdb.c`, `rdbSaveRio`, which leaves out nothing,
    /// expired keys included.
    pub(crate) fn copy(&self) -> Vec<Arc<[Bytes]>> {
        copy::commands(&self.data.keyspace)
    }

    /// Replaces all keys by those that the commands set. It notes only the differences, and
    /// publishes no events. Source: `replication.c`, `readSyncBulkPayload`: `emptyData`, `rdbLoad`.
    pub(crate) fn replace_all(&mut self, commands: &[Arc<[Bytes]>], wall: Wall) {
        let before = self.data.all_as_they_are();
        let listeners = self.data.propagation.listeners();
        self.data.propagation.set_listeners(Listeners::default());
        self.data.set_wall(wall);
        Database::all().for_each(|database| self.data.within(database, Data::delete_all));
        self.data.is_loading = true;
        let events = std::mem::replace(&mut self.data.events, EventClasses::NONE);
        for arguments in commands {
            // No client gets the reply.
            self.execute(arguments, wall);
        }
        self.data.keyspace.select(Database::default());
        self.data.is_loading = false;
        self.data.events = events;
        self.data.propagation.set_listeners(listeners);
        self.end_unit();
        self.data.note_difference(&before);
    }

    /// Returns the number of modifications by commands, which `INFO` shows as
    /// `rdb_changes_since_last_save`.
    pub fn dirty(&self) -> u64 {
        self.data.dirty()
    }

    /// Returns how many reads found their key and how many did not.
    ///
    /// `INFO` shows the numbers as `keyspace_hits` and `keyspace_misses`.
    pub fn hits_and_misses(&self) -> [u64; 2] {
        let Lookups { hits, misses } = self.data.lookups;
        [hits, misses]
    }

    /// Returns the number of keys with an expiry. If there are any, the active expiry cycle has
    /// work.
    pub fn volatile_keys(&self) -> usize {
        self.data.keyspace.iter().map(Keyspace::volatile_len).sum()
    }

    pub(crate) fn has_volatile_keys(&self) -> bool {
        self.data.keyspace.used().any(|it| self.data.keyspace.of(it).volatile_len() > 0)
    }

    /// Removes some expired keys that no command has asked for, as `serverCron` does.
    ///
    /// It takes a sample of the keys with an expiry, and another sample for as long as many of the
    /// last one had expired. The model leaves out two things. Redis stops after a quarter of its
    /// time slice, but in the model commands take no time. Redis also waits while its hash table is
    /// nearly empty.
    ///
    /// Source: `expire.c`, `activeExpireCycle`. Redis walks along the buckets of a hash table with
    /// a random seed, which gives a sample in random order.
    pub fn expire_some(&mut self, wall: Wall, random: &mut Random) {
        /// Source: `ACTIVE_EXPIRE_CYCLE_ACCEPTABLE_STALE`.
        const ACCEPTABLE_STALE_PERCENT: usize = 10;
        if !self.expires_actively(wall) {
            return;
        }
        for database in self.data.keyspace.used() {
            // Mostly there are none.
            if self.data.keyspace.of(database).volatile_len() == 0 {
                continue;
            }
            self.data.within(database, |data| {
                while data.keyspace.volatile_len() > 0 {
                    let sample = data.keyspace.sample_volatile(KEYS_PER_LOOP, random);
                    let stale = sample.iter().filter(|key| data.expire_if_due(key)).count();
                    if stale * 100 / sample.len() <= ACCEPTABLE_STALE_PERCENT {
                        return;
                    }
                }
            });
        }
        self.data.propagation.end_round();
    }

    /// The same as so many calls of [`Engine::expire_some`] while no key is due.
    pub(crate) fn sample_in_vain(&mut self, calls: u64, wall: Wall, random: &mut Random) {
        for _ in 0..if self.expires_actively(wall) { calls } else { 0 } {
            for database in self.data.keyspace.used() {
                self.data
                    .within(database, |data| data.keyspace.draw_volatile(KEYS_PER_LOOP, random));
            }
        }
    }

    fn expires_actively(&mut self, wall: Wall) -> bool {
        self.data.set_wall(wall);
        !(self.data.is_active_expiry_off
            || self.data.standing.is_replica
            || self.data.is_constant())
    }

    /// Returns the earliest expiry of any key, in milliseconds since the Unix epoch.
    pub(crate) fn first_expiry_ms(&self) -> Option<i64> {
        let keyspace = &self.data.keyspace;
        keyspace.used().filter_map(|database| keyspace.of(database).first_expiry()).min()
    }
}

#[cfg(test)]
mod tests;
