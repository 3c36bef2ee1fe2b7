//! Edited copies of redis-semaphore's scripts, which `NOTICE` credits: their commands have a forced
//! order. The test `against_redis::libraries` compares them.

pub(in crate::locks) const SCRIPTS: [(&str, &str); 2] =
    [("redis-semaphore-acquire", ACQUIRE), ("redis-semaphore-refresh", REFRESH)];

/// Takes a permit if one is free.
///
/// KEYS: the semaphore. ARGV: the number of permits, the client, the time that a permit lasts, the
/// time of the client's clock, both in milliseconds. Source: `semaphore/acquire/lua.js`.
pub(super) const ACQUIRE: &str = "\
local set = KEYS[1]
local limit = ARGV[1]
local client = ARGV[2]
local lease = ARGV[3]
local now = ARGV[4]
redis.call('zremrangebyscore', set, '-inf', now - lease)
local granted = redis.call('zcard', set) < tonumber(limit)
if not granted then
  return 0
end
redis.call('zadd', set, now, client)
redis.call('pexpire', set, lease)
return 1";

/// Keeps a permit for longer, if the client still has it.
///
/// KEYS and ARGV as above. Source: `semaphore/refresh/lua.js`.
pub(super) const REFRESH: &str = "\
local set = KEYS[1]
local client = ARGV[2]
local lease = ARGV[3]
local now = ARGV[4]
redis.call('zremrangebyscore', set, '-inf', now - lease)
local granted = redis.call('zscore', set, client)
if not granted then
  return 0
end
redis.call('zadd', set, now, client)
redis.call('pexpire', set, lease)
return 1";
