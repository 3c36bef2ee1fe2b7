//! The command table: the name, the arity and the handler of each command.

use bytes::Bytes;

use super::{Command, DataHandler, Flags, Handler, key, unknown_command};
use super::{
    blocking, described, expiry, functions, hashes, keys, lists, scripting, server, sets,
    sorted_sets, streams, strings,
};
use crate::model::Feature;
use crate::model::cluster::KeySpec;
use crate::model::engine::Engine;
use crate::model::resp::Reply;
use crate::model::session::{
    self, SessionHandler, client, cluster, config, debug, following, greeting, info, migrate,
    pubsub, replicas, saving, transaction,
};

const fn row_of(
    name: &'static str,
    full_name: &'static str,
    arity: i32,
    handler: Handler,
    subcommands: &'static [Command],
) -> Command {
    let flags = Flags::of(full_name);
    let (key, keys) = (key(name.as_bytes()), KeySpec::of(full_name));
    Command { key, full_name, arity, flags, keys, handler, subcommands, feature: None }
}

const fn data(name: &'static str, arity: i32, run: DataHandler) -> Command {
    row_of(name, name, arity, Handler::Data(run), &[])
}

const fn engine(
    name: &'static str,
    full_name: &'static str,
    arity: i32,
    run: fn(&mut Engine, &[Bytes]) -> Reply,
) -> Command {
    row_of(name, full_name, arity, Handler::Engine(run), &[])
}

/// A subcommand that works on the data alone.
const fn data_part(
    name: &'static str,
    full_name: &'static str,
    arity: i32,
    run: DataHandler,
) -> Command {
    row_of(name, full_name, arity, Handler::Data(run), &[])
}

/// A command or a subcommand that works on the connection.
pub(crate) const fn session(
    name: &'static str,
    full_name: &'static str,
    arity: i32,
    run: SessionHandler,
) -> Command {
    row_of(name, full_name, arity, Handler::Session(run), &[])
}

/// A command that is nothing without a subcommand.
const fn container(name: &'static str, subcommands: &'static [Command]) -> Command {
    let unknown = Handler::Engine(|_, arguments| unknown_command(arguments));
    row_of(name, name, -2, unknown, subcommands)
}

/// The table, in the order of the names.
pub(crate) static COMMANDS: &[Command] = &[
    data("append", 3, strings::append),
    session("asking", "asking", 1, cluster::asking),
    session("auth", "auth", -2, greeting::auth),
    session("bgsave", "bgsave", -1, saving::bgsave),
    data("blmove", 6, blocking::blmove),
    data("blmpop", -5, blocking::blmpop),
    data("blpop", -3, blocking::blpop),
    data("brpop", -3, blocking::brpop),
    data("brpoplpush", 4, blocking::brpoplpush),
    data("bzpopmax", -3, blocking::bzpopmax),
    data("bzpopmin", -3, blocking::bzpopmin),
    container("client", client::SUBCOMMANDS),
    session("cluster", "cluster", -2, cluster::cluster),
    row_of(
        "command",
        "command",
        -1,
        Handler::Data(described::command),
        &[
            data_part("count", "command|count", 2, greeting::command_count),
            data_part("docs", "command|docs", -2, greeting::command_docs),
            data_part("getkeys", "command|getkeys", -4, described::get_keys),
            data_part("info", "command|info", -2, described::info),
            data_part("list", "command|list", -2, greeting::command_list),
        ],
    ),
    container("config", config::SUBCOMMANDS),
    data("copy", -3, keys::copy),
    data("dbsize", 1, keys::dbsize),
    session("debug", "debug", -2, debug::debug),
    data("decr", 2, strings::decr),
    data("decrby", 3, strings::decrby),
    data("del", -2, keys::del),
    data("delex", -2, strings::delex).with(Feature::Delex),
    data("delifeq", 3, strings::delifeq).with(Feature::Delifeq),
    session("discard", "discard", 1, transaction::discard),
    data("echo", 2, server::echo),
    engine("eval", "eval", -3, scripting::eval),
    engine("eval_ro", "eval_ro", -3, scripting::eval_ro),
    engine("evalsha", "evalsha", -3, scripting::evalsha),
    engine("evalsha_ro", "evalsha_ro", -3, scripting::evalsha_ro),
    session("exec", "exec", 1, transaction::exec),
    data("exists", -2, keys::exists),
    data("expire", -3, expiry::expire),
    data("expireat", -3, expiry::expireat),
    data("expiretime", 2, expiry::expiretime),
    data("flushall", -1, keys::flushall),
    data("flushdb", -1, keys::flushdb),
    container(
        "function",
        &[
            data_part("flush", "function|flush", -2, functions::flush),
            data_part("list", "function|list", -2, functions::list),
        ],
    ),
    data("get", 2, strings::get),
    data("getbit", 3, strings::getbit),
    data("getdel", 2, strings::getdel),
    data("getex", -2, strings::getex),
    data("getrange", 4, strings::getrange),
    data("getset", 3, strings::getset),
    data("hdel", -3, hashes::hdel),
    session("hello", "hello", -1, greeting::hello),
    data("hexists", 3, hashes::hexists),
    data("hget", 3, hashes::hget),
    data("hgetall", 2, hashes::hgetall),
    data("hincrby", 4, hashes::hincrby),
    data("hincrbyfloat", 4, hashes::hincrbyfloat),
    data("hkeys", 2, hashes::hkeys),
    data("hlen", 2, hashes::hlen),
    data("hmget", -3, hashes::hmget),
    data("hmset", -4, hashes::hmset),
    data("hrandfield", -2, hashes::hrandfield),
    data("hscan", -3, keys::hscan),
    data("hset", -4, hashes::hset),
    data("hsetnx", 4, hashes::hsetnx),
    data("hstrlen", 3, hashes::hstrlen),
    data("hvals", 2, hashes::hvals),
    data("incr", 2, strings::incr),
    data("incrby", 3, strings::incrby),
    data("incrbyfloat", 3, strings::incrbyfloat),
    session("info", "info", -1, info::info),
    data("keys", 2, keys::keys),
    session("lastsave", "lastsave", 1, saving::lastsave),
    data("lcs", -3, strings::lcs),
    data("lindex", 3, lists::lindex),
    data("linsert", 5, lists::linsert),
    data("llen", 2, lists::llen),
    data("lmove", 5, lists::lmove),
    data("lmpop", -4, blocking::lmpop),
    data("lpop", -2, lists::lpop),
    data("lpos", -3, lists::lpos),
    data("lpush", -3, lists::lpush),
    data("lpushx", -3, lists::lpushx),
    data("lrange", 4, lists::lrange),
    data("lrem", 4, lists::lrem),
    data("lset", 4, lists::lset),
    data("ltrim", 4, lists::ltrim),
    container(
        "memory",
        &[
            data_part("help", "memory|help", 2, keys::memory_help),
            data_part("usage", "memory|usage", -3, keys::memory_usage),
        ],
    ),
    data("mget", -2, strings::mget),
    session("migrate", "migrate", -6, migrate::migrate),
    data("move", 3, keys::move_to),
    data("mset", -3, strings::mset),
    data("msetnx", -3, strings::msetnx),
    session("multi", "multi", 1, transaction::multi),
    container(
        "object",
        &[
            data_part("encoding", "object|encoding", 3, keys::encoding),
            data_part("freq", "object|freq", 3, keys::freq),
            data_part("help", "object|help", 2, keys::help),
            data_part("idletime", "object|idletime", 3, keys::idletime),
            data_part("refcount", "object|refcount", 3, keys::refcount),
        ],
    ),
    data("persist", 2, expiry::persist),
    data("pexpire", -3, expiry::pexpire),
    data("pexpireat", -3, expiry::pexpireat),
    data("pexpiretime", 2, expiry::pexpiretime),
    data("ping", -1, server::ping),
    data("psetex", 4, strings::psetex),
    session("psubscribe", "psubscribe", -2, pubsub::psubscribe),
    session("psync", "psync", -3, replicas::psync),
    data("pttl", 2, expiry::pttl),
    data("publish", 3, pubsub::publish),
    container(
        "pubsub",
        &[
            data_part("channels", "pubsub|channels", -2, pubsub::channels),
            data_part("numpat", "pubsub|numpat", 2, pubsub::numpat),
            data_part("numsub", "pubsub|numsub", -2, pubsub::numsub),
            data_part("shardchannels", "pubsub|shardchannels", -2, pubsub::shard_channels),
            data_part("shardnumsub", "pubsub|shardnumsub", -2, pubsub::shard_numsub),
        ],
    ),
    session("punsubscribe", "punsubscribe", -1, pubsub::punsubscribe),
    session("quit", "quit", -1, greeting::quit),
    data("randomkey", 1, keys::randomkey),
    session("readonly", "readonly", 1, cluster::readonly),
    session("readwrite", "readwrite", 1, cluster::readwrite),
    data("rename", 3, keys::rename),
    data("renamenx", 3, keys::renamenx),
    session("replconf", "replconf", -1, replicas::replconf),
    session("replicaof", "replicaof", 3, following::replicaof),
    session("reset", "reset", 1, greeting::reset),
    data("restore", -4, keys::restore),
    data("restore-asking", -4, keys::restore),
    session("role", "role", 1, following::role),
    data("rpop", -2, lists::rpop),
    data("rpoplpush", 3, lists::rpoplpush),
    data("rpush", -3, lists::rpush),
    data("rpushx", -3, lists::rpushx),
    data("sadd", -3, sets::sadd),
    session("save", "save", 1, saving::save),
    data("scan", -2, keys::scan),
    data("scard", 2, sets::scard),
    container(
        "script",
        &[
            engine("exists", "script|exists", -3, scripting::exists),
            engine("flush", "script|flush", -2, scripting::flush),
            engine("help", "script|help", 2, scripting::help),
            engine("kill", "script|kill", 2, scripting::kill),
            engine("load", "script|load", 3, scripting::load),
        ],
    ),
    data("sdiff", -2, sets::sdiff),
    data("sdiffstore", -3, sets::sdiffstore),
    data("select", 2, server::select),
    data("set", -3, strings::set),
    data("setbit", 4, strings::setbit),
    data("setex", 4, strings::setex),
    data("setnx", 3, strings::setnx),
    data("setrange", 4, strings::setrange),
    data("sinter", -2, sets::sinter),
    data("sintercard", -3, sets::sintercard),
    data("sinterstore", -3, sets::sinterstore),
    data("sismember", 3, sets::sismember),
    session("slaveof", "slaveof", 3, following::replicaof),
    data("smembers", 2, sets::smembers),
    data("smismember", -3, sets::smismember),
    data("smove", 4, sets::smove),
    data("spop", -2, sets::spop),
    data("spublish", 3, pubsub::spublish),
    data("srandmember", -2, sets::srandmember),
    data("srem", -3, sets::srem),
    data("sscan", -3, keys::sscan),
    session("ssubscribe", "ssubscribe", -2, pubsub::ssubscribe),
    data("strlen", 2, strings::strlen),
    session("subscribe", "subscribe", -2, pubsub::subscribe),
    data("substr", 4, strings::getrange),
    data("sunion", -2, sets::sunion),
    data("sunionstore", -3, sets::sunionstore),
    session("sunsubscribe", "sunsubscribe", -1, pubsub::sunsubscribe),
    data("swapdb", 3, server::swapdb),
    data("time", 1, server::time),
    data("touch", -2, keys::touch),
    data("ttl", 2, expiry::ttl),
    data("type", 2, keys::type_of),
    data("unlink", -2, keys::del),
    session("unsubscribe", "unsubscribe", -1, pubsub::unsubscribe),
    session("unwatch", "unwatch", 1, transaction::unwatch),
    session("wait", "wait", 3, session::wait),
    session("waitaof", "waitaof", 4, session::waitaof).with(Feature::WaitAof),
    session("watch", "watch", -2, transaction::watch),
    data("xack", -4, streams::xack),
    data("xadd", -5, streams::xadd),
    data("xautoclaim", -6, streams::xautoclaim),
    data("xclaim", -6, streams::xclaim),
    data("xdel", -3, streams::xdel),
    container(
        "xgroup",
        &[
            data_part("create", "xgroup|create", -5, streams::create),
            data_part("createconsumer", "xgroup|createconsumer", 5, streams::create_consumer),
            data_part("delconsumer", "xgroup|delconsumer", 5, streams::delete_consumer),
            data_part("destroy", "xgroup|destroy", 4, streams::destroy),
            data_part("help", "xgroup|help", 2, streams::group_help),
            data_part("setid", "xgroup|setid", -5, streams::set_id),
        ],
    ),
    container(
        "xinfo",
        &[
            data_part("consumers", "xinfo|consumers", 4, streams::consumers),
            data_part("groups", "xinfo|groups", 3, streams::groups),
            data_part("help", "xinfo|help", 2, streams::info_help),
            data_part("stream", "xinfo|stream", -3, streams::stream),
        ],
    ),
    data("xlen", 2, streams::xlen),
    data("xpending", -3, streams::xpending),
    data("xrange", -4, streams::xrange),
    data("xread", -4, streams::xread),
    data("xreadgroup", -7, streams::xreadgroup),
    data("xrevrange", -4, streams::xrevrange),
    data("xsetid", -3, streams::xsetid),
    data("xtrim", -4, streams::xtrim),
    data("zadd", -4, sorted_sets::zadd),
    data("zcard", 2, sorted_sets::zcard),
    data("zcount", 4, sorted_sets::zcount),
    data("zincrby", 4, sorted_sets::zincrby),
    data("zlexcount", 4, sorted_sets::zlexcount),
    data("zmscore", -3, sorted_sets::zmscore),
    data("zpopmax", -2, sorted_sets::zpopmax),
    data("zpopmin", -2, sorted_sets::zpopmin),
    data("zrange", -4, sorted_sets::zrange),
    data("zrangebylex", -4, sorted_sets::zrangebylex),
    data("zrangebyscore", -4, sorted_sets::zrangebyscore),
    data("zrank", 3, sorted_sets::zrank),
    data("zrem", -3, sorted_sets::zrem),
    data("zremrangebylex", 4, sorted_sets::zremrangebylex),
    data("zremrangebyrank", 4, sorted_sets::zremrangebyrank),
    data("zremrangebyscore", 4, sorted_sets::zremrangebyscore),
    data("zrevrange", -4, sorted_sets::zrevrange),
    data("zrevrangebylex", -4, sorted_sets::zrevrangebylex),
    data("zrevrangebyscore", -4, sorted_sets::zrevrangebyscore),
    data("zrevrank", 3, sorted_sets::zrevrank),
    data("zscan", -3, keys::zscan),
    data("zscore", 3, sorted_sets::zscore),
];
