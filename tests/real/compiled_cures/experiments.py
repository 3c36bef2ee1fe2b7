"""Runs the Java for tokens and for a shared lock on real servers. Two buyers have to oversell without the printed code, and not with it."""

import contextlib
import select
import signal
import subprocess

from in_java import QUICK_START, javac
from in_sql import PLAIN, Order, oversells, set_up
from servers import Servers

TOKEN, MOVE = "store checks a fencing token", "ZooKeeper's lock, and store checks its czxid"

# A buyer prints an empty line when it is connected, and its token when it has the lock. It leaves at the end of its input.
BUYER = "public static void main(String[] servers) throws Exception { %s }"
HOLD = "System.out.println();\n%s\nSystem.out.println(token); System.in.read(); connection.close(); System.exit(0);"
REDISSON = """
var config = new Config().setLockWatchdogTimeout(2000); config.useSingleServer().setAddress("redis://" + servers[0]);
var redisson = Redisson.create(config); AutoCloseable connection = () -> redisson.getLock("stock").unlock(); %s"""
CURATOR = """
var client = CuratorFrameworkFactory.newClient(servers[1], 4000, 4000, new org.apache.curator.retry.RetryForever(100));
client.start(); client.blockUntilConnected(); var connection = client; %s"""
READ_WRITE = CURATOR % 'var lock = new InterProcessReadWriteLock(client, "/stock"); %s'
LATCH = CURATOR % 'var latch = new LeaderLatch(client, "/stock"); latch.start(); %s'
SELECTOR = CURATOR % """System.out.println(); new LeaderSelector(client, "/stock", new LeaderSelectorListenerAdapter() {
    public void takeLeadership(CuratorFramework client) throws Exception { %s }
}).start(); Thread.currentThread().join();"""
ZOOKEEPER = CURATOR % """var zk = client.getZookeeperClient().getZooKeeper(); var acl = ZooDefs.Ids.OPEN_ACL_UNSAFE;
client.create().orSetData().forPath("/stock"); %s"""
# The node that remains if the answer to `create` is lost.
LOST_ANSWER = ZOOKEEPER % 'zk.create("/stock/x-" + zk.getSessionId() + "-", null, acl, CreateMode.EPHEMERAL_SEQUENTIAL); %s'
RLOCK = (REDISSON, 'redisson.getLock("stock").lock();')
# The blank declares `lock`.
LOCKER = """
var config = new Config(); config.useSingleServer().setAddress("redis://" + servers[0]); var redisson = Redisson.create(config);
%s
AutoCloseable connection = lock::unlock;""" + HOLD % "lock.lock(); long token = 0;"
MUTEX = "var lock = new java.util.concurrent.locks.ReentrantLock();"
TWO_PROCESSES, SHARED = "jvm --set backend.processes=2", "a lock that the processes share"

# The lock, the cure, the program around the cure, and the program and the code without the cure.
EXPERIMENTS = [
    ("redisson", MOVE, ZOOKEEPER, RLOCK),
    ("redisson", MOVE, LOST_ANSWER, RLOCK),
    ("redisson", "RFencedLock, and store checks its token", REDISSON, RLOCK),
    ("curator", TOKEN, CURATOR, (CURATOR, 'new InterProcessMutex(client, "/stock").acquire();')),
    ("curator-read-write", TOKEN, READ_WRITE, (READ_WRITE, "lock.writeLock().acquire();")),
    ("curator-leaderlatch", TOKEN, LATCH, (LATCH, "latch.await();")),
    ("curator-leaderselector", TOKEN, SELECTOR, (SELECTOR, "")),
]


def speaks(buyer, seconds):
    return bool(select.select([buyer.stdout], [], [], seconds)[0])


def line(buyer):
    assert speaks(buyer, 60), "the buyer is stuck"
    text = buyer.stdout.readline()
    assert text, buyer.stderr.read().decode()
    return text.strip()


def started(stack, command):
    pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
    buyer = stack.enter_context(subprocess.Popen(command, bufsize=0, **pipes))
    stack.callback(buyer.kill)
    line(buyer)
    return buyer


def two_processes(servers, command):
    """The second buyer reads the stock as soon as it has its lock. The first one writes before it releases its own."""
    database, command = servers.postgresql.fresh(), [*command, "{}:{}".format(*servers.redis.address("redis"))]

    def order(buyer):
        line(buyer)
        return Order(database.connect(), PLAIN)

    def orders(stack):
        first = started(stack, command)
        early = order(first)
        second = started(stack, command)
        beside = order(second) if speaks(second, 3) else None
        yield early
        first.communicate(timeout=60)
        yield beside or order(second)
        second.communicate(timeout=60)

    with contextlib.ExitStack() as stack:
        return oversells(database, orders(stack))


def paused_holder(servers, command, sql):
    """The first buyer reads the stock, and is stopped until the second one has the lock."""
    database, zookeeper = servers.postgresql.fresh(), servers.zookeeper
    sql = set_up(database, sql)
    places = ["{}:{}".format(*it) for it in (servers.redis.address("redis"), zookeeper.address(zookeeper.leader()))]
    with contextlib.ExitStack() as stack:

        def order(buyer):
            return Order(database.connect(), sql, int(line(buyer) or line(buyer)))

        first = started(stack, command + places)
        late = order(first)
        second = started(stack, command + places)
        assert not speaks(second, 1), "the second buyer does not wait"
        first.send_signal(signal.SIGSTOP)
        orders = [order(second), late]
        second.communicate(timeout=60)
    return oversells(database, orders)


def wrong(title, fails):
    result = f"{title}: fails without it: {fails[0]}, with it: {fails[1]}"
    print(result, flush=True)
    return [] if fails == [True, False] else [result]


def failures(folder, jars, printed):
    classes, fences = {}, []
    for number, (lock, name, program, (plain_program, plain)) in enumerate(EXPERIMENTS):
        java, comment, sql = printed(lock)[name].partition("-- Run this migration")
        classes[f"Plain{number}"] = BUYER % (plain_program % (HOLD % f"{plain} long token = 0;"))
        classes[f"Cured{number}"] = BUYER % (program % (HOLD % java))
        fences.append(comment + sql)
    classes |= {"Mutex": BUYER % (LOCKER % MUTEX), "Shared": BUYER % (LOCKER % printed(TWO_PROCESSES)[SHARED])}
    assert javac(folder, classes, jars)
    command = ["java", *QUICK_START, "-cp", f"{folder}:{jars}"]
    with Servers() as servers:
        yield from wrong(f"{TWO_PROCESSES}: {SHARED}", [two_processes(servers, [*command, it]) for it in ("Mutex", "Shared")])
        for number, (lock, name, *_) in enumerate(EXPERIMENTS):
            runs = {f"Plain{number}": PLAIN, f"Cured{number}": fences[number]}
            yield from wrong(f"{lock}: {name}", [paused_holder(servers, [*command, it], sql) for it, sql in runs.items()])
