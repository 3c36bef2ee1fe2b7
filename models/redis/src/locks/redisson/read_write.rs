//! `RReadWriteLock`: a read lock and a write lock in one hash. The [parent module](super) describes what
//! they have in common with `RLock`.
//!
//! The hash has the field `mode`, which is `read` or `write`, and one field for each holder. Each reader
//! also has a key of its own that expires with its lease, because a hash expires as a whole.
//!
//! * **Readers** can enter a lock in the mode `read` at any time, even if writers wait. So a steady
//!   stream of readers keeps all writers out.
//! * **A reader leaves**: the script gives the hash the longest lease that another reader has left. If
//!   no other reader has any, it removes the hash.
//! * **A reader is paused for longer than its lease** while other readers renew theirs: its own key
//!   expires, and the hash stays. When the reader goes on, its watchdog finds the field in the hash and
//!   takes the lock for alive, but cannot renew a key that is gone. The next reader that leaves removes
//!   the hash.
//! * **Upgrade**: a reader that asks for the write lock waits for all readers, and so for itself.
//! * **Downgrade**: the holder of the write lock can enter the read lock. When it leaves the write lock,
//!   the mode becomes `read`, and no message wakes other readers.
//! * **A writer leaves**: its message wakes a process only if a thread of it already sleeps. A thread
//!   that is still on its way to sleep misses the message, and sleeps for the rest of the lease. The
//!   message of a reader is kept for such a thread.
//!
//! Source: `RedissonReadLock`, `RedissonWriteLock`, `ReadLockTask.buildChunk`, `LockPubSub.onMessage`.

use std::time::Duration;

use bytes::Bytes;
use fencepost_core::released::redis::RedissonLock;

use super::rlock::{Kind, RLock, millis};
use super::scripts::UNLOCK_MESSAGE;
use super::{RedissonSettings, Retries, Subscriptions};
use crate::locks::ReadWrite;
use crate::model::client::{Address, Script, ScriptCall};
use crate::note::Name;
use crate::process::Host;

/// Enters the read lock: nothing is answered. If a writer holds the lock: for how many milliseconds yet.
///
/// KEYS: the lock, the start of the names of the reader's keys. ARGV: the lease in milliseconds, the
/// reader, the same thread as a writer. Source: `RedissonReadLock.tryLockInnerAsync`.
pub(super) const LOCK_READ: &str = "\
local mode = redis.call('hget', KEYS[1], 'mode')
if mode == false then
  redis.call('hset', KEYS[1], 'mode', 'read')
  redis.call('hset', KEYS[1], ARGV[2], 1)
  redis.call('set', KEYS[2] .. ':1', 1)
  redis.call('pexpire', KEYS[2] .. ':1', ARGV[1])
  redis.call('pexpire', KEYS[1], ARGV[1])
  return nil
end
if mode == 'read' or (mode == 'write' and redis.call('hexists', KEYS[1], ARGV[3]) == 1) then
  local entry = redis.call('hincrby', KEYS[1], ARGV[2], 1)
  local key = KEYS[2] .. ':' .. entry
  redis.call('set', key, 1)
  redis.call('pexpire', key, ARGV[1])
  local left = redis.call('pttl', KEYS[1])
  redis.call('pexpire', KEYS[1], math.max(left, ARGV[1]))
  return nil
end
return redis.call('pttl', KEYS[1])";

/// Leaves the read lock once: 1 when the lock is free now, 0 when others hold it, nothing when it is not
/// this reader's.
///
/// KEYS: the lock, the channel, the start of the names of the reader's keys, the start of those of all
/// readers, the request's answer. ARGV: the message, the reader, the command that publishes, for how many
/// milliseconds the answer is kept. Source: `RedissonReadLock.unlockInnerAsync`.
pub(super) const UNLOCK_READ: &str = "\
local answer = redis.call('get', KEYS[5])
if answer ~= false then
  return tonumber(answer)
end
local mode = redis.call('hget', KEYS[1], 'mode')
if mode == false then
  redis.call(ARGV[3], KEYS[2], ARGV[1])
  redis.call('set', KEYS[5], 1, 'px', ARGV[4])
  return nil
end
if redis.call('hexists', KEYS[1], ARGV[2]) == 0 then
  return nil
end
local entries = redis.call('hincrby', KEYS[1], ARGV[2], -1)
if entries == 0 then
  redis.call('hdel', KEYS[1], ARGV[2])
end
redis.call('del', KEYS[3] .. ':' .. (entries + 1))
if redis.call('hlen', KEYS[1]) > 1 then
  local longest = -3
  for _, field in ipairs(redis.call('hkeys', KEYS[1])) do
    entries = tonumber(redis.call('hget', KEYS[1], field))
    if type(entries) == 'number' then
      for entry = entries, 1, -1 do
        local key = KEYS[4] .. ':' .. field .. ':rwlock_timeout:' .. entry
        longest = math.max(redis.call('pttl', key), longest)
      end
    end
  end
  if longest > 0 then
    redis.call('pexpire', KEYS[1], longest)
    redis.call('set', KEYS[5], 0, 'px', ARGV[4])
    return 0
  end
  if mode == 'write' then
    redis.call('set', KEYS[5], 0, 'px', ARGV[4])
    return 0
  end
end
redis.call('del', KEYS[1])
redis.call(ARGV[3], KEYS[2], ARGV[1])
redis.call('set', KEYS[5], 1, 'px', ARGV[4])
return 1";

/// Gives a reader its whole lease again, if its field is there: {1}, or else {0}. Redisson's own does so for
/// many locks and threads at once.
///
/// KEYS: the lock, the start of the names of all readers' keys. ARGV: the lease in milliseconds, the
/// reader. Source: `ReadLockTask.buildChunk`.
pub(super) const RENEW_READ: &str = "\
local entries = redis.call('hget', KEYS[1], ARGV[2])
if entries == false then
  return {0}
end
for entry = entries, 1, -1 do
  redis.call('pexpire', KEYS[2] .. ':' .. ARGV[2] .. ':rwlock_timeout:' .. entry, ARGV[1])
end
redis.call('pexpire', KEYS[1], ARGV[1])
return {1}";

/// Enters the write lock: nothing is answered. If others hold the lock, or if this client reads: for how
/// many milliseconds yet.
///
/// KEYS: the lock. ARGV: the lease in milliseconds, the writer. Source:
/// `RedissonWriteLock.tryLockInnerAsync`.
pub(super) const LOCK_WRITE: &str = "\
local mode = redis.call('hget', KEYS[1], 'mode')
if mode == false then
  redis.call('hset', KEYS[1], 'mode', 'write')
  redis.call('hset', KEYS[1], ARGV[2], 1)
  redis.call('pexpire', KEYS[1], ARGV[1])
  return nil
end
if mode == 'write' and redis.call('hexists', KEYS[1], ARGV[2]) == 1 then
  redis.call('hincrby', KEYS[1], ARGV[2], 1)
  redis.call('pexpire', KEYS[1], redis.call('pttl', KEYS[1]) + ARGV[1])
  return nil
end
return redis.call('pttl', KEYS[1])";

/// Leaves the write lock once: 1 when it is free now, 0 when the writer has to leave it once more, nothing
/// when it is not this writer's. A writer that also reads goes on reading.
///
/// KEYS and ARGV: those of `RLock`. Source: `RedissonWriteLock.unlockInnerAsync`.
pub(super) const UNLOCK_WRITE: &str = "\
local answer = redis.call('get', KEYS[3])
if answer ~= false then
  return tonumber(answer)
end
local mode = redis.call('hget', KEYS[1], 'mode')
if mode == false then
  redis.call(ARGV[4], KEYS[2], ARGV[1])
  redis.call('set', KEYS[3], 1, 'px', ARGV[5])
  return nil
end
if mode ~= 'write' or redis.call('hexists', KEYS[1], ARGV[3]) == 0 then
  return nil
end
if redis.call('hincrby', KEYS[1], ARGV[3], -1) > 0 then
  redis.call('pexpire', KEYS[1], ARGV[2])
  redis.call('set', KEYS[3], 0, 'px', ARGV[5])
  return 0
end
redis.call('hdel', KEYS[1], ARGV[3])
if redis.call('hlen', KEYS[1]) == 1 then
  redis.call('del', KEYS[1])
  redis.call(ARGV[4], KEYS[2], ARGV[1])
else
  redis.call('hset', KEYS[1], 'mode', 'read')
end
redis.call('set', KEYS[3], 1, 'px', ARGV[5])
return 1";

/// The message that a writer publishes when it unlocks. Source: `LockPubSub.READ_UNLOCK_MESSAGE`.
pub(super) const WRITE_UNLOCK_MESSAGE: &str = "1";

pub(in crate::locks) const SCRIPTS: [(&str, &str); 5] = [
    ("redisson-lock-read", LOCK_READ),
    ("redisson-unlock-read", UNLOCK_READ),
    ("redisson-renew-read", RENEW_READ),
    ("redisson-lock-write", LOCK_WRITE),
    ("redisson-unlock-write", UNLOCK_WRITE),
];

impl RLock {
    /// Creates an `RReadWriteLock` on the Redis at `address`. Both locks are those of one Redisson object.
    pub fn read_write(
        host: &Host,
        address: impl Into<Address>,
        settings: &RedissonSettings,
    ) -> ReadWrite<Self> {
        let [read, write] =
            Self::of_one_object(host, address.into(), settings, [Kind::Read, Kind::Write]);
        ReadWrite::new(read, write)
    }
}

impl RedissonLock for RLock {
    fn retrying(self, retries: Retries) -> Self {
        self.retrying(retries)
    }

    fn sharing(self, subscriptions: Subscriptions) -> Self {
        self.sharing(subscriptions)
    }
}

/// The further keys and arguments of the read lock's scripts.
pub(super) struct Reader {
    /// The thread as a reader.
    holder: Bytes,
    /// The same thread as a writer. Source: `RedissonReadLock.getWriteLockName`.
    writer: Bytes,
    /// The start of the names of this reader's keys. Source: `getReadWriteTimeoutNamePrefix`.
    timeouts: Bytes,
    /// The start of the names of all readers' keys. Source: `getKeyPrefix`.
    prefix: Bytes,
}

impl Reader {
    pub(super) fn new(lock: &Name, holder: &Bytes) -> Self {
        let lock = lock.to_string();
        // `RedissonObject.suffixName`.
        let prefix = if lock.contains('{') { lock } else { format!("{{{lock}}}") };
        let after = |word: &str, text: &str| {
            Bytes::from([word.as_bytes(), holder, text.as_bytes()].concat())
        };
        Self {
            holder: holder.clone(),
            writer: after("", ":write"),
            timeouts: after(&format!("{prefix}:"), ":rwlock_timeout"),
            prefix: Bytes::from(prefix),
        }
    }

    pub(super) fn lock(&self, script: &Script, key: &Bytes, lease: Bytes) -> ScriptCall {
        let arguments = [lease, self.holder.clone(), self.writer.clone()];
        script.call([key.clone(), self.timeouts.clone()], arguments)
    }

    pub(super) fn unlock(
        &self,
        script: &Script,
        [key, channel, latch]: [Bytes; 3],
        [publish, answer_kept]: [Bytes; 2],
    ) -> ScriptCall {
        let message = Bytes::from_static(UNLOCK_MESSAGE.as_bytes());
        script.call(
            [key, channel, self.timeouts.clone(), self.prefix.clone(), latch],
            [message, self.holder.clone(), publish, answer_kept],
        )
    }

    pub(super) fn renew(&self, key: &Bytes, lease: Duration) -> ScriptCall {
        let keys = [key.clone(), self.prefix.clone()];
        Script::new(RENEW_READ).call(keys, [millis(lease), self.holder.clone()])
    }
}
