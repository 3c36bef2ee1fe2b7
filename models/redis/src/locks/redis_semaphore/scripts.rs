//! Scripts with the effect of redis-semaphore's. The test `against_redis::libraries` compares them.
//!
//! A member's score is the client's time of its last grant, in whole milliseconds. A permit is live
//! if its score is later than `lapsed`, which is one lease ago. Each script is a question about the
//! live permits, which writes nothing. Both answers have the same consequences:
//!
//! * Every call deletes the permits that have lapsed. Redis refuses only the first write of a script
//!   for lack of memory, and never a deletion. So a full Redis still grants permits.
//! * After a yes, the client's permit and the set last for one more lease.
//!
//! KEYS: the semaphore. ARGV: the number of permits, the client, the lease, the client's time.

pub(in crate::locks) const SCRIPTS: [(&str, &str); 2] =
    [("redis-semaphore-acquire", ACQUIRE), ("redis-semaphore-refresh", REFRESH)];

macro_rules! grant_if {
    ($question:literal) => {
        concat!(
            "local lease = ARGV[3]\n",
            "local now = ARGV[4]\n",
            "local lapsed = now - lease\n",
            "local answer = ",
            $question,
            "
redis.call('zremrangebyscore', KEYS[1], '-inf', lapsed)
if answer then
  redis.call('zadd', KEYS[1], now, ARGV[2])
  redis.call('pexpire', KEYS[1], lease)
end
return answer and 1 or 0"
        )
    };
}

/// Do the live permits leave room for one more? One of them may be the client's own.
pub(super) const ACQUIRE: &str =
    grant_if!("tonumber(ARGV[1]) > redis.call('zcount', KEYS[1], lapsed + 1, '+inf')");

/// Is the client's own permit live? A missing one counts as lapsed.
pub(super) const REFRESH: &str =
    grant_if!("lapsed < tonumber(redis.call('zscore', KEYS[1], ARGV[2]) or lapsed)");
