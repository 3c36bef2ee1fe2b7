//! What each command of Redis does, and where its keys stand. Source: the flags and key specifications of `COMMAND`.

use crate::effect::{Control, Unchanged};
use crate::statement::Purpose;

/// Which arguments are keys.
#[derive(Clone, Copy)]
pub enum Keys {
    None,
    First,
    Second,
    FirstTwo,
    All,
    /// The last argument is a timeout.
    AllButLast,
    /// Each key has its value after it.
    Pairs,
    /// The argument at this place is the number of keys that follow.
    Counted(usize),
    /// The first half of the arguments after `STREAMS`.
    Streams,
}

/// A command that is not listed counts as a write to its first key.
pub fn look_up(command: &str) -> (Purpose, Keys) {
    use Purpose::{Commit, Read, Session, Write};
    let has = |names: &str| names.contains(command) && names.split(' ').any(|it| it == command);
    match command {
        "get" => (Read, Keys::First),
        "set" => (Write, Keys::First),
        "eval" | "evalsha" | "fcall" | "blmpop" | "bzmpop" => (Write, Keys::Counted(1)),
        "eval_ro" | "evalsha_ro" | "fcall_ro" => (Read, Keys::Counted(1)),
        "del" | "unlink" => (Write, Keys::All),
        "exec" => (Commit, Keys::None),
        "watch" => (Session, Keys::All),
        "lcs" => (Read, Keys::FirstTwo),
        "xread" => (Read, Keys::Streams),
        "xreadgroup" => (Write, Keys::Streams),
        "object" | "memory" | "xinfo" => (Read, Keys::Second),
        "xgroup" | "bitop" => (Write, Keys::Second),
        "mset" | "msetnx" => (Write, Keys::Pairs),
        "lmpop" | "zmpop" => (Write, Keys::Counted(0)),
        "blpop" | "brpop" | "bzpopmin" | "bzpopmax" => (Write, Keys::AllButLast),
        "keys" | "scan" | "dbsize" | "randomkey" => (Read, Keys::None),
        "flushall" | "flushdb" | "swapdb" | "migrate" | "publish" | "spublish" => {
            (Write, Keys::None)
        }
        _ if has("exists mget pfcount sdiff sinter sunion touch") => (Read, Keys::All),
        _ if has("sintercard zdiff zinter zintercard zunion") => (Read, Keys::Counted(0)),
        _ if has("blmove brpoplpush lmove rename renamenx rpoplpush smove") => {
            (Write, Keys::FirstTwo)
        }
        _ if has(READS) || has(READS_OF_MEMCACHED) => (Read, Keys::First),
        _ if has(SESSION) => (Session, Keys::None),
        _ => (Write, Keys::First),
    }
}

pub fn control(command: &str) -> Option<Control> {
    match command {
        "multi" => Some(Control::Begin),
        "exec" => Some(Control::Commit),
        "discard" | "reset" => Some(Control::Rollback),
        _ => None,
    }
}

/// Source: the reply of each command in the reference. `HSET` and `ZADD` answer 0 for a changed value too.
pub fn unchanged(command: &str) -> Unchanged {
    match command {
        "getset" => Unchanged::Unsaid,
        _ if super::is_script(command) => Unchanged::Unsaid,
        _ if COUNT_CHANGES.split(' ').any(|it| it == command) => Unchanged::Zero,
        _ => Unchanged::NoRows,
    }
}

const COUNT_CHANGES: &str = "copy del delex delifeq expire expireat hdel hsetnx lpushx lrem move msetnx persist pexpire \
    pexpireat pfadd renamenx rpushx sadd setnx smove srem unlink xack xdel xtrim zrem zremrangebylex zremrangebyrank \
    zremrangebyscore";

const READS: &str = "bitcount bitfield_ro bitpos dump expiretime geodist geohash geopos georadius_ro \
    georadiusbymember_ro geosearch getbit getrange hexists hexpiretime hget hgetall hkeys hlen hmget hpexpiretime hpttl \
    hrandfield hscan hstrlen httl hvals json.get lindex llen lpos lrange pexpiretime pttl scard sismember smembers \
    smismember sort_ro srandmember sscan strlen substr ttl type xlen xpending xrange xrevrange zcard zcount zlexcount \
    zmscore zrandmember zrange zrangebylex zrangebyscore zrank zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan \
    zscore";

/// Its commands look like the inline ones of Redis.
const READS_OF_MEMCACHED: &str = "gets mg";

/// These change no key.
const SESSION: &str = "acl asking auth bgrewriteaof bgsave client cluster command config debug discard echo failover \
    function hello info lastsave latency lolwut module monitor multi ping psubscribe pubsub punsubscribe quit readonly \
    readwrite replicaof reset role save script select sentinel shutdown slaveof slowlog ssubscribe subscribe sunsubscribe \
    time unsubscribe unwatch wait waitaof";
