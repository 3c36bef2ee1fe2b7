//! The scripts of redis-semaphore, word for word.

pub(in crate::locks) const SCRIPTS: [(&str, &str); 2] =
    [("redis-semaphore-acquire", ACQUIRE), ("redis-semaphore-refresh", REFRESH)];

/// Takes a permit if one is free.
///
/// KEYS: the semaphore. ARGV: the number of permits, the client, the time that a permit lasts, the
/// time of the client's clock, both in milliseconds. Source: `semaphore/acquire/lua.js`.
pub(super) const ACQUIRE: &str = "
  local key = KEYS[1]
  local limit = tonumber(ARGV[1])
  local identifier = ARGV[2]
  local lockTimeout = tonumber(ARGV[3])
  local now = tonumber(ARGV[4])
  local expiredTimestamp = now - lockTimeout

  redis.call('zremrangebyscore', key, '-inf', expiredTimestamp)

  if redis.call('zcard', key) < limit then
    redis.call('zadd', key, now, identifier)
    redis.call('pexpire', key, lockTimeout)
    return 1
  else
    return 0
  end";

/// Keeps a permit for longer, if the client still has it.
///
/// KEYS and ARGV as above. Source: `semaphore/refresh/lua.js`.
pub(super) const REFRESH: &str = "
  local key = KEYS[1]
  local limit = tonumber(ARGV[1])
  local identifier = ARGV[2]
  local lockTimeout = tonumber(ARGV[3])
  local now = tonumber(ARGV[4])
  local expiredTimestamp = now - lockTimeout

  redis.call('zremrangebyscore', key, '-inf', expiredTimestamp)

  if redis.call('zscore', key, identifier) then
    redis.call('zadd', key, now, identifier)
    redis.call('pexpire', key, lockTimeout)
    return 1
  else
    return 0
  end";
