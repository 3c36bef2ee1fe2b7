//! Redisson's scripts.
//!
//! The lock is a hash with one field: the holder, and the number of its entries. Keys and arguments
//! are in Redisson's order.

/// Enters a lock that is free or belongs to this holder, and returns nil. Otherwise it returns the
/// milliseconds left.
///
/// KEYS: the lock. ARGV: the lease in milliseconds, the holder. Source:
/// `RedissonLock.tryLockInnerAsync`.
pub(super) const LOCK: &str = "\
local is_free = redis.call('exists', KEYS[1]) == 0
if is_free or redis.call('hexists', KEYS[1], ARGV[2]) == 1 then
  redis.call('hincrby', KEYS[1], ARGV[2], 1)
  redis.call('pexpire', KEYS[1], ARGV[1])
  return nil
end
return redis.call('pttl', KEYS[1])";

/// Like [`LOCK`], with a token that counts every entry. Returns {-1, token}, or else {milliseconds,
/// -1}.
///
/// KEYS: the lock, the counter. ARGV: as above. Source: `RedissonFencedLock.tryLockInnerAsync`.
pub(super) const LOCK_FENCED: &str = "\
local is_free = redis.call('exists', KEYS[1]) == 0
if is_free or redis.call('hexists', KEYS[1], ARGV[2]) == 1 then
  local token = redis.call('incr', KEYS[2])
  redis.call('hincrby', KEYS[1], ARGV[2], 1)
  redis.call('pexpire', KEYS[1], ARGV[1])
  return {-1, token}
end
return {redis.call('pttl', KEYS[1]), -1}";

/// Leaves the lock once. Returns 1 if it is free now, 0 if the holder has more entries, and nil if
/// it is not the holder. The script keeps its answer for a while under the request's key, so a
/// repeated request does not unlock twice.
///
/// KEYS: the lock, the channel, the request's answer. ARGV: the message, the lease in milliseconds,
/// the holder, the command that publishes, the milliseconds to keep the answer. Source:
/// `RedissonLock.unlockInnerAsync`.
pub(super) const UNLOCK: &str = "\
local answer = redis.call('get', KEYS[3])
if answer ~= false then
  return tonumber(answer)
end
if redis.call('hexists', KEYS[1], ARGV[3]) == 0 then
  return nil
end
if redis.call('hincrby', KEYS[1], ARGV[3], -1) > 0 then
  redis.call('pexpire', KEYS[1], ARGV[2])
  redis.call('set', KEYS[3], 0, 'px', ARGV[5])
  return 0
end
redis.call('del', KEYS[1])
redis.call(ARGV[4], KEYS[2], ARGV[1])
redis.call('set', KEYS[3], 1, 'px', ARGV[5])
return 1";

/// Like [`UNLOCK`] without a message, for a lock whose clients poll.
///
/// KEYS: the lock, the request's answer. ARGV: the lease in milliseconds, the holder, the
/// milliseconds to keep the answer. Source: `RedissonSpinLock.unlockInnerAsync`.
pub(super) const UNLOCK_SPIN: &str = "\
local answer = redis.call('get', KEYS[2])
if answer ~= false then
  return tonumber(answer)
end
if redis.call('hexists', KEYS[1], ARGV[2]) == 0 then
  return nil
end
if redis.call('hincrby', KEYS[1], ARGV[2], -1) > 0 then
  redis.call('pexpire', KEYS[1], ARGV[1])
  redis.call('set', KEYS[2], 0, 'px', ARGV[3])
  return 0
end
redis.call('del', KEYS[1])
redis.call('set', KEYS[2], 1, 'px', ARGV[3])
return 1";

/// The beginning of each script of a fair lock: removes those from the head of the queue whose time is over
/// by the clock of the client that asks.
macro_rules! remove_stale {
    () => {
        "\
while true do
  local first = redis.call('lindex', KEYS[2], 0)
  local timeout = first and redis.call('zscore', KEYS[3], first)
  if not timeout or tonumber(timeout) > tonumber(ARGV[4]) then
    break
  end
  redis.call('zrem', KEYS[3], first)
  redis.call('lpop', KEYS[2])
end
"
    };
}

/// Enters a fair lock, if it is free and no other thread is first in the queue, or if it is this holder's:
/// nothing is answered. Otherwise the thread gets a place at the end of the queue, unless it has one. It is
/// told how long the lock is taken yet, or with its place, how long the thread before it keeps its own.
///
/// KEYS: the lock, the queue, the time-outs. ARGV: the lease in milliseconds, the holder, for how many
/// milliseconds a place lasts, the client's time. Source: `RedissonFairLock.tryLockInnerAsync`.
pub(super) const LOCK_FAIR: &str = concat!(
    remove_stale!(),
    "\
local is_free = redis.call('exists', KEYS[1]) == 0
if is_free and (redis.call('exists', KEYS[2]) == 0 or redis.call('lindex', KEYS[2], 0) == ARGV[2]) then
  redis.call('lpop', KEYS[2])
  redis.call('zrem', KEYS[3], ARGV[2])
  local waiting = redis.call('zrange', KEYS[3], 0, -1)
  for place = 1, #waiting do
    redis.call('zincrby', KEYS[3], -tonumber(ARGV[3]), waiting[place])
  end
  redis.call('hset', KEYS[1], ARGV[2], 1)
  redis.call('pexpire', KEYS[1], ARGV[1])
  return nil
end
if redis.call('hexists', KEYS[1], ARGV[2]) == 1 then
  redis.call('hincrby', KEYS[1], ARGV[2], 1)
  redis.call('pexpire', KEYS[1], ARGV[1])
  return nil
end
if redis.call('zscore', KEYS[3], ARGV[2]) then
  return math.max(0, redis.call('pttl', KEYS[1]))
end
local last = redis.call('lindex', KEYS[2], -1)
local timeout = last and last ~= ARGV[2] and redis.call('zscore', KEYS[3], last)
local left
if timeout then
  left = tonumber(timeout) - tonumber(ARGV[4])
else
  left = redis.call('pttl', KEYS[1])
end
if redis.call('zadd', KEYS[3], left + tonumber(ARGV[3]) + tonumber(ARGV[4]), ARGV[2]) == 1 then
  redis.call('rpush', KEYS[2], ARGV[2])
end
return left"
);

/// Removes a thread from the queue of a fair lock. Those behind it keep their places for less long.
///
/// KEYS: the queue, the time-outs. ARGV: the thread, for how many milliseconds its place was to last.
/// Source: `RedissonFairLock.acquireFailedAsync`.
pub(super) const LEAVE_QUEUE: &str = "\
local queue = redis.call('lrange', KEYS[1], 0, -1)
local place = 1
while place <= #queue and queue[place] ~= ARGV[1] do
  place = place + 1
end
for behind = place + 1, #queue do
  redis.call('zincrby', KEYS[2], -tonumber(ARGV[2]), queue[behind])
end
redis.call('zrem', KEYS[2], ARGV[1])
redis.call('lrem', KEYS[1], 0, ARGV[1])";

/// Leaves a fair lock once, as with an `RLock`, but wakes only the first thread of the queue. A lock that is
/// free counts as left.
///
/// KEYS: the lock, the queue, the time-outs, the channel, the request's answer. ARGV: the message, the lease
/// in milliseconds, the holder, the client's time, the command that publishes, for how many milliseconds the
/// answer is kept. Source: `RedissonFairLock.unlockInnerAsync`.
pub(super) const UNLOCK_FAIR: &str = concat!(
    "\
local answer = redis.call('get', KEYS[5])
if answer ~= false then
  return tonumber(answer)
end
",
    remove_stale!(),
    "\
if redis.call('exists', KEYS[1]) == 1 then
  if redis.call('hexists', KEYS[1], ARGV[3]) == 0 then
    return nil
  end
  if redis.call('hincrby', KEYS[1], ARGV[3], -1) > 0 then
    redis.call('pexpire', KEYS[1], ARGV[2])
    redis.call('set', KEYS[5], 0, 'px', ARGV[6])
    return 0
  end
  redis.call('del', KEYS[1])
end
redis.call('set', KEYS[5], 1, 'px', ARGV[6])
local next = redis.call('lindex', KEYS[2], 0)
if next then
  redis.call(ARGV[5], KEYS[4] .. ':' .. next, ARGV[1])
end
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
