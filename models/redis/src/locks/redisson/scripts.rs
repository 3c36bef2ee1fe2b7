//! Scripts with the effect of Redisson's. The test `against_redis::libraries` compares them.
//!
//! The lock is a hash with one field: the holder, and the number of its entries. Keys and arguments
//! are in Redisson's order.
//!
//! Some writes look needless, such as a depth of 0 just before the lock is deleted. They have two reasons:
//!
//! * A fault can wait for the nth `key-set`. So each script writes each key as often as Redisson does.
//! * Redisson cannot unlock on a Redis that is out of memory. Redis refuses a script only if its first
//!   write could take more memory.

/// Enters a lock that is free or belongs to this holder, and returns nil. Otherwise it returns the
/// milliseconds left.
///
/// KEYS: the lock. ARGV: the lease in milliseconds, the holder. Source:
/// `RedissonLock.tryLockInnerAsync`.
pub(super) const LOCK: &str = "\
local lock = KEYS[1]
local lease = ARGV[1]
local holder = ARGV[2]
local life = redis.call('pttl', lock)
local free = life == -2
local own = not free and redis.call('hexists', lock, holder) == 1
if not (free or own) then
  return life
end
redis.call('hincrby', lock, holder, 1)
redis.call('pexpire', lock, lease)
return nil";

/// Like [`LOCK`], with a token that counts every entry. Returns {-1, token}, or else {milliseconds,
/// -1}.
///
/// KEYS: the lock, the counter. ARGV: as above. Source: `RedissonFencedLock.tryLockInnerAsync`.
pub(super) const LOCK_FENCED: &str = "\
local lock = KEYS[1]
local counter = KEYS[2]
local lease = ARGV[1]
local holder = ARGV[2]
local life = redis.call('pttl', lock)
local free = life == -2
local own = not free and redis.call('hexists', lock, holder) == 1
if not (free or own) then
  return {life, -1}
end
local token = redis.call('incr', counter)
redis.call('hincrby', lock, holder, 1)
redis.call('pexpire', lock, lease)
return {-1, token}";

/// Leaves the lock once. Returns 1 if it is free now, 0 if the holder has more entries, and nil if
/// it is not the holder. The script keeps its answer for a while under the request's key, the
/// receipt. So a repeated request does not unlock twice.
///
/// KEYS: the lock, the channel, the receipt. ARGV: the message, the lease in milliseconds,
/// the holder, the command that publishes, the milliseconds to keep the answer. Source:
/// `RedissonLock.unlockInnerAsync`.
pub(super) const UNLOCK: &str = "\
local lock = KEYS[1]
local channel = KEYS[2]
local receipt = KEYS[3]
local message = ARGV[1]
local lease = ARGV[2]
local holder = ARGV[3]
local publish = ARGV[4]
local keep = ARGV[5]
local recorded = redis.call('get', receipt)
if recorded then
  return tonumber(recorded)
end
local depth = tonumber(redis.call('hget', lock, holder) or 0)
if depth == 0 then
  return nil
end
if depth > 1 then
  redis.call('hset', lock, holder, depth - 1)
  redis.call('pexpire', lock, lease)
  redis.call('psetex', receipt, keep, 0)
  return 0
end
redis.call('hset', lock, holder, 0)
redis.call('del', lock)
redis.call(publish, channel, message)
redis.call('psetex', receipt, keep, 1)
return 1";

/// Like [`UNLOCK`] without a message, for a lock whose clients poll.
///
/// KEYS: the lock, the receipt. ARGV: the lease in milliseconds, the holder, the
/// milliseconds to keep the answer. Source: `RedissonSpinLock.unlockInnerAsync`.
pub(super) const UNLOCK_SPIN: &str = "\
local lock = KEYS[1]
local receipt = KEYS[2]
local lease = ARGV[1]
local holder = ARGV[2]
local keep = ARGV[3]
local recorded = redis.call('get', receipt)
if recorded then
  return tonumber(recorded)
end
local depth = tonumber(redis.call('hget', lock, holder) or 0)
if depth == 0 then
  return nil
end
if depth > 1 then
  redis.call('hset', lock, holder, depth - 1)
  redis.call('pexpire', lock, lease)
  redis.call('psetex', receipt, keep, 0)
  return 0
end
redis.call('hset', lock, holder, 0)
redis.call('del', lock)
redis.call('psetex', receipt, keep, 1)
return 1";

/// Sets `head` to the first waiter of a fair lock. Before that, it removes the waiters at the front whose
/// deadline is over by the clock of the client that asks.
macro_rules! head_of_queue {
    () => {
        "\
local function drop_lapsed_places()
  for _, waiter in ipairs(redis.call('lrange', queue, 0, -1)) do
    local deadline = redis.call('zscore', deadlines, waiter)
    if not deadline or tonumber(deadline) > tonumber(now) then
      return waiter
    end
    redis.call('lpop', queue)
    redis.call('zrem', deadlines, waiter)
  end
end
local head = drop_lapsed_places()
"
    };
}

/// Enters a fair lock, if it is free and no other thread is first in the queue, or if it is this holder's:
/// nothing is answered. Otherwise the thread gets a place at the end of the queue, unless it has one. It is
/// told how long the lock is taken yet, or with its place, how long the thread before it keeps its own.
///
/// A free lock can be taken on a Redis that is out of memory, because `lrem` is the first write.
///
/// KEYS: the lock, the queue, the deadlines. ARGV: the lease in milliseconds, the holder, for how many
/// milliseconds a place lasts, the client's time. Source: `RedissonFairLock.tryLockInnerAsync`.
pub(super) const LOCK_FAIR: &str = concat!(
    "\
local lock = KEYS[1]
local queue = KEYS[2]
local deadlines = KEYS[3]
local lease = ARGV[1]
local holder = ARGV[2]
local patience = ARGV[3]
local now = ARGV[4]
",
    head_of_queue!(),
    "\
local life = redis.call('pttl', lock)
local free = life == -2
local own = not free and redis.call('hexists', lock, holder) == 1
local has_turn = free and (not head or head == holder)
if not (own or has_turn) then
  if redis.call('zscore', deadlines, holder) then
    return math.max(life, 0)
  end
  local tail = head and redis.call('lindex', queue, -1)
  local tail_deadline = tail and redis.call('zscore', deadlines, tail)
  local wait = tail_deadline and tail_deadline - now or life
  redis.call('rpush', queue, holder)
  redis.call('zadd', deadlines, now + wait + patience, holder)
  return wait
end
if has_turn then
  redis.call('lrem', queue, 1, holder)
  for _, waiter in ipairs(redis.call('zrange', deadlines, 0, -1)) do
    if waiter == holder then
      redis.call('zrem', deadlines, waiter)
    else
      redis.call('zincrby', deadlines, -patience, waiter)
    end
  end
end
redis.call('hincrby', lock, holder, 1)
redis.call('pexpire', lock, lease)
return nil"
);

/// Removes a thread from the queue of a fair lock. Those behind it keep their places for less long.
///
/// KEYS: the queue, the deadlines. ARGV: the thread, for how many milliseconds its place was to last.
/// Source: `RedissonFairLock.acquireFailedAsync`.
pub(super) const LEAVE_QUEUE: &str = "\
local queue = KEYS[1]
local deadlines = KEYS[2]
local waiter = ARGV[1]
local patience = ARGV[2]
local place = redis.call('lpos', queue, waiter)
if place then
  for _, follower in ipairs(redis.call('lrange', queue, place + 1, -1)) do
    redis.call('zincrby', deadlines, -patience, follower)
  end
  redis.call('lrem', queue, 0, waiter)
end
redis.call('zrem', deadlines, waiter)
return nil";

/// Leaves a fair lock once, as with an `RLock`, but wakes only the first thread of the queue. A lock that is
/// free counts as left.
///
/// KEYS: the lock, the queue, the deadlines, the channel, the receipt. ARGV: the message, the lease
/// in milliseconds, the holder, the client's time, the command that publishes, for how many milliseconds the
/// answer is kept. Source: `RedissonFairLock.unlockInnerAsync`.
pub(super) const UNLOCK_FAIR: &str = concat!(
    "\
local lock = KEYS[1]
local queue = KEYS[2]
local deadlines = KEYS[3]
local channel_prefix = KEYS[4]
local receipt = KEYS[5]
local message = ARGV[1]
local lease = ARGV[2]
local holder = ARGV[3]
local now = ARGV[4]
local publish = ARGV[5]
local keep = ARGV[6]
local recorded = redis.call('get', receipt)
if recorded then
  return tonumber(recorded)
end
",
    head_of_queue!(),
    "\
local depth = tonumber(redis.call('hget', lock, holder) or 0)
if depth > 1 then
  redis.call('hset', lock, holder, depth - 1)
  redis.call('pexpire', lock, lease)
  redis.call('psetex', receipt, keep, 0)
  return 0
end
if depth == 1 then
  redis.call('hset', lock, holder, 0)
  redis.call('del', lock)
elseif redis.call('exists', lock) == 1 then
  return nil
end
if head then
  redis.call(publish, channel_prefix .. ':' .. head, message)
end
redis.call('psetex', receipt, keep, 1)
return 1"
);

/// Gives a lock its whole lease again, if it is still its holder's: {1}, or else {0}. Redisson's own does so
/// for up to a hundred locks at once; a buyer has one.
///
/// KEYS: the lock. ARGV: the lease in milliseconds, the holder. Source: `LockTask.buildChunk`.
pub(super) const RENEW: &str = "\
if redis.call('hexists', KEYS[1], ARGV[2]) == 1 then
  redis.call('pexpire', KEYS[1], ARGV[1])
  return {1}
end
return {0}";

/// Sets the expiry of a lock for any holder. Returns 1, or 0 if there is no lock.
///
/// KEYS: the lock. ARGV: milliseconds. Source: `RedissonExpirable.expireAsync`.
pub(super) const EXPIRE: &str = "return redis.call('pexpire', KEYS[1], ARGV[1])";

/// The message that says that a lock is free. Source: `LockPubSub.UNLOCK_MESSAGE`.
pub(super) const UNLOCK_MESSAGE: &str = "0";

pub(in crate::locks) const SCRIPTS: [(&str, &str); 9] = [
    ("redisson-lock", LOCK),
    ("redisson-lock-fenced", LOCK_FENCED),
    ("redisson-unlock", UNLOCK),
    ("redisson-renew", RENEW),
    ("redisson-expire", EXPIRE),
    ("redisson-unlock-spin", UNLOCK_SPIN),
    ("redisson-lock-fair", LOCK_FAIR),
    ("redisson-leave-queue", LEAVE_QUEUE),
    ("redisson-unlock-fair", UNLOCK_FAIR),
];
