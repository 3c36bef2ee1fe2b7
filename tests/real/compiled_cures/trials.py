"""For each printed piece of code: its place in a driver, a fault, and the failure that it cures."""

from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import pairwise

from drivers import DRIVERS


@dataclass
class Trial:
    lock: str
    cure: str
    fault: str  # With `none`, the trouble is in `both`.
    fails: Callable  # Gets the JSON of a run.
    edits: dict  # Each text that the program has once, and what replaces it in the cured run.
    both: dict = field(default_factory=dict)  # Earlier edits, for both runs.
    options: str = ""
    stock: int = 4
    imports: str = ""
    maven: tuple = ()
    moves: str = ""  # More options for the cured run.
    unseen: str = ""  # Why the run without the cure cannot fail.
    once: bool = False  # No search: its pass would show the output of the run without faults, or the cure is only for this moment.


def times(answer, text):
    return sorted(line["at_ms"] for it in answer["copies"] for line in it["output"] if text in line["text"])


def loses_data(answer):
    return answer["level"] == "loses-data"


def two_holders(answer):
    return answer["max_holders"] > 1


def loses_lock(answer):
    return bool(times(answer, "lock lost") or answer["violations"])


def waits_long(answer):
    return len(times(answer, "acquired")) == 1


def waits_out_lag(answer):
    """The replicas lag from the first grant on. `try` ends that after 10 s without a second one."""
    first, second, *_ = times(answer, "acquired")
    return second - first >= 10_000


def runs_twice(answer):
    return any(second - first < 30_000 for first, second in pairwise(times(answer, "acquired")))


def fails_by_own_clock(answer):
    """The last rounds of `clock` hit the database, whose clock the cure trusts."""
    end = min(it["at_ms"] for it in answer["faults"] if it["target"] == "postgres")
    return any(it["at_ms"] < end for it in answer["violations"])


def within(seconds):
    """A pause of `try` lasts until a rival has the lock. So a longer lease can only put the violation off."""
    return lambda answer: any(it["at_ms"] < answer["faults"][0]["at_ms"] + seconds * 1000 for it in answer["violations"])


def after(old, new):
    return {old: f"{old}\n{new}\n"}


def before(old, new):
    return {old: f"{new}\n{old}"}


TOKEN, LOOKS = "store checks a fencing token", "client checks its lease before it writes"

# Java. The shop checks the token in the place of the printed SQL.
FENCE = {'"GET", "/stock"': '"GET", "/stock?token=" + token', "(left - 1)": '(left - 1) + "&token=" + token'}
LOOP, LOCK = "for (int left = -1;", "lock.lock();"
SECOND = 'System.getenv("FENCEPOST_COPY").equals("2")'
LEASE_TIME = "lock.lock(5, TimeUnit.SECONDS);"
SENTINEL = dict(next(it["edits"] for it in DRIVERS["redisson"]["run"] if it["on"] == "sentinel"))
ZOOKEEPER = {"options": "--on zookeeper", "imports": "org.apache.zookeeper.data org.apache.zookeeper.Watcher.Event"}
CURATOR = {"options": "--on zookeeper", "imports": "org.apache.zookeeper.data org.apache.curator.framework.state org.apache.curator.framework.recipes.locks"}
BUILDER = {
    'var client = CuratorFrameworkFactory.newClient(System.getenv("ZOOKEEPER"), 4_000, 15_000, retries);': """
    var builder = CuratorFrameworkFactory.builder().connectString(System.getenv("ZOOKEEPER")).retryPolicy(retries).sessionTimeoutMs(5_000);
    var client = builder.build();"""
}
BUILT = {"builder.build()": "{code}.build()"}
WORKER = before(LOOP, "var worker = Thread.currentThread();") | {"; Thread.sleep(100))": "; Thread.interrupted())", "sleep(200)": "sleep(10_000)"}
# Work that no interrupt stops.
DEAF = {"Thread.sleep(1_000); //": "new CompletableFuture<>().completeOnTimeout(0, 1, TimeUnit.SECONDS).join(); //"}
SELDOM = {"Thread.sleep(100)": "Thread.sleep(2_000)"}
# Spring's proxy reads the annotation. It takes the place of the driver's loop.
ANNOTATION = '@SchedulerLock(name = "job")'
JOB = before(LOOP, """var spring = new AnnotationConfigApplicationContext();
    spring.registerBean(RedisLockProvider.class, () -> locks); spring.register(Job.class); spring.refresh();
    for (; Job.left != 0; Thread.sleep(2_000)) spring.getBean(Job.class).sell();
    System.exit(0);""") | before("static String shop(", """@EnableSchedulerLock(defaultLockAtMostFor = "60s") public static class Job {
    static int left = -1;
    %s public void sell() throws Exception {
        System.out.println("fencepost: acquired");
        if ((left = Integer.parseInt(shop("GET", "/stock"))) > 0) { Thread.sleep(1_000); shop("POST", "/order?left=" + (left - 1)); }
        System.out.println("fencepost: released");
    } }""" % ANNOTATION)
SPRING = {
    "imports": "net.javacrumbs.shedlock.support net.javacrumbs.shedlock.spring.annotation org.springframework.context.annotation",
    "maven": ("net.javacrumbs.shedlock:shedlock-spring:{version}",),
}
SHEDLOCK_TABLE = "CREATE TABLE shedlock (name text PRIMARY KEY, lock_until timestamp, locked_at timestamp, locked_by text)"
QUARTZ = {
    "options": """--with postgres --setup "for jar in {jars}; do unzip -p $jar '*/tables_postgres.sql'; done | psql" """,
    "maven": ("com.mchange:c3p0:0.9.5.5",),
}
# Both nodes have names of their own, and have checked in before the job begins.
NODES = before("var scheduler =", f"""System.setProperty("org.quartz.scheduler.instanceId", System.getenv("FENCEPOST_COPY"));
    if ({SECOND}) Thread.sleep(2_000);""") | {"newTrigger()": "newTrigger().startAt(new Date(System.currentTimeMillis() + 4_000))"}
PROPERTY = before("var scheduler =", 'System.getProperties().load(new java.io.StringReader("{code}".replace("NAME", "db")));')

JAVA = [
    Trial("redisson", "lockWatchdogTimeout of 90s", "pause", within(60), before("var lock =", "{code}")),
    Trial("redisson", "the watchdog in the place of leaseTime", "none", loses_data, {LEASE_TIME: "{code}"}, {LOCK: LEASE_TIME, "3_000": "8_000"}, stock=2),
    Trial("redisson", LOOKS, "pause", loses_data, after("// The work.", "{code}"),
          {LOCK: "long askedAt = System.nanoTime(); var lease = Duration.ofSeconds(5);" + LEASE_TIME, "3_000": "1_000"}),
    Trial("redisson", "RFencedLock, and store checks its token", "pause", loses_data,
          FENCE | {"lock = Redisson.create(config).getLock": "redisson = Redisson.create(config); var lock = redisson.getFencedLock",
                   LOCK: "{code}\nif (token == null) continue;"}),
    Trial("redisson", "checkLockSyncedSlaves off", "master-dies-replica-behind", waits_out_lag, before("var lock =", "{code}"), SENTINEL,
          options="--on sentinel --set backend.down_after=5s", once=True),
    Trial("redisson-fenced", TOKEN, "pause", loses_data, FENCE | {"long token = lock.lockAndGetToken();": "{code}"}),
    # The second copy dies in the queue. Behind it, `lock()` would ask without a break, which takes a minute of CPU time.
    Trial("redisson-fair", "fairLockWaitTimeout of 5s", "none", waits_long, before("var lock =", "{code}"),
          {".setFairLockWaitTimeout(5_000)": "", LOCK: "if (!lock.tryLock()) continue;"}
          | before(LOOP, f"if ({SECOND}) {{ Thread.sleep(1_000); lock.lockAsync(); Thread.sleep(500); System.exit(0); }}"), stock=2),
    Trial("redisson", "ZooKeeper's lock, and store checks its czxid", "pause", loses_data,
          FENCE | {"var config =": "/*", '.getLock("stock");': "*/ ZooKeeper zk = null; var acl = ZooDefs.Ids.OPEN_ACL_UNSAFE;",
                   LOCK: """if (zk == null || !zk.getState().isAlive()) zk = new ZooKeeper(System.getenv("ZOOKEEPER"), 4_000, it -> {});
                       if (zk.exists("/stock", false) == null) zk.create("/stock", null, acl, CreateMode.PERSISTENT);\n{code}""",
                   "lock.unlock()": "zk.delete(node, -1)", "IOException | RuntimeException": "Exception"},
          moves="--on zookeeper", imports="org.apache.zookeeper", maven=("org.apache.zookeeper:zookeeper:3.9.5",)),
    Trial("curator", "holder stops at SUSPENDED", "partition", loses_data, before(LOOP, "{code}"), WORKER, stock=2, **CURATOR),
    Trial("curator", "lease of 15s", "pause", within(10), BUILT, BUILDER, **CURATOR),
    Trial("curator", TOKEN, "pause", loses_data,
          FENCE | {'var lock = new InterProcessMutex(client, "/lock/stock");': "", "lock.acquire();": "{code}"}, **CURATOR),
    Trial("curator-read-write", TOKEN, "pause", loses_data,
          FENCE | {".writeLock()": "", "lock.acquire();": "{code}", "lock.release": "held.release"}, **CURATOR),
    Trial("curator-leaderlatch", TOKEN, "pause", loses_data, FENCE | {"latch.await();": "{code}"}, DEAF, **CURATOR),
    Trial("curator-leaderselector", TOKEN, "pause", loses_data,
          FENCE | {"/leader/stock": "/stock", "throws InterruptedException {": "throws Exception {\n{code}"}, DEAF, **CURATOR),
    Trial("curator-leaderlatch", "leader stops at LOST, not at SUSPENDED", "drop-connection", loses_lock, BUILT,
          BUILDER | {"5_000": "15_000", "println(error)": 'println("lock lost")'}, stock=10, once=True, **CURATOR),
    Trial("zookeeper-writelock", "holder stops when it is disconnected", "partition", loses_data,
          {"it -> {}": "event -> { {code} }"}, WORKER, stock=2, **ZOOKEEPER),
    Trial("zookeeper-writelock", "lease of 40s", "pause", within(35),
          {'new ZooKeeper(System.getenv("ZOOKEEPER"), 4_000,': 'connect(System.getenv("ZOOKEEPER"),'}
          | before("static String shop(", "static ZooKeeper connect(String hosts, Watcher watcher) throws IOException { {code} return zk; }"),
          **ZOOKEEPER),
    Trial("shedlock-redis", "KeepAliveLockProvider", "none", loses_data,
          {"locks = new RedisLockProvider(connections)": "provider = new RedisLockProvider(connections); var locks = {code}"},
          SELDOM | {"ofSeconds(5)": "ofSeconds(30)", "1_000": "40_000"}, "--limit 3m --max-wait 3m", stock=2, **SPRING),
    Trial("shedlock-redis", "lease of 90s", "pause", within(85), {ANNOTATION: "{code}"}, JOB, **SPRING),
    Trial("shedlock-redis", "lease of 180s", "pause", within(175), {ANNOTATION: "{code}"}, JOB, **SPRING),
    # The job is due once a minute, and the second copy is late by 5 s.
    Trial("shedlock-redis", "lockAtLeastFor of 30s", "none", runs_twice, {ANNOTATION: "{code}"},
          JOB | {"2_000": "60_000"} | after("spring.refresh();", f"if ({SECOND}) Thread.sleep(5_000);"), "--limit 90s", stock=2, **SPRING),
    Trial("shedlock-jdbc", "usingDbTime", "clock", fails_by_own_clock,
          {"JdbcTemplateLockProvider.Configuration.builder()": "{code} /*", "(pool)).build()": "*/"}
          | before("var locks =", "var jdbc = new org.springframework.jdbc.core.JdbcTemplate(pool);"),
          options=f"""--with postgres --setup "psql -c '{SHEDLOCK_TABLE}'" """, stock=12),
    Trial("spring-integration-redis", "lease of 180s", "pause", within(175),
          {'lock = new RedisLockRegistry(connections, "locks", Duration.ofSeconds(5))': "connectionFactory = connections; var lock = {code}"}),
    Trial("quartz", "lease of 23s", "pause", within(25), PROPERTY, NODES, **QUARTZ),
    # A restart at other moments still gives two holders, as `check` says.
    Trial("quartz", "HikariCP as the pool", "restart", two_holders, PROPERTY,
          NODES | {'"dataSource.db.provider=hikaricp",': "", "1_000": "40_000"}, stock=1, once=True, **QUARTZ),
]

# Go. A cure returns errors, so `main` and the work become functions that do so. After an error of `run`, the copy starts anew.
GO = {
    "func main() {": """var key, value, fence = "stock", "sold", ""
    var ErrLeaseOver, ErrLockLost, ErrLost = fmt.Errorf("lease over"), fmt.Errorf("lock lost"), fmt.Errorf("lock lost")
    var work = func() error { time.Sleep(time.Second); return nil }
    func main() { for err := run(); err != nil; err = run() { fmt.Println(err); time.Sleep(time.Second) } }
    func run() error {""",
    "}\n\n// sell": "return nil }\n\n// sell",
    "if left > 0 {\n": "if left > 0 {\nif err := work(); err != nil { fmt.Println(err); return -1 } //",
    'url + "/stock"': 'url + "/stock?" + fence',
    "left-1)": 'left-1, "&", fence)',
}
ACQUIRED = 'fmt.Println("fencepost: acquired")'
GO_FENCE = before(ACQUIRED, '{code}\nfence = fmt.Sprint("token=", token)')


def work(code):
    return GO | after(ACQUIRED, f"work = func() error {{ {code}\nreturn nil }}")


def importing(package):
    return after("package main", f'import "{package}"')


MUTEX = 'mutex := rs.NewMutex("stock", redsync.WithExpiry(5*time.Second))'
EXTENDS = {MUTEX: "", "if err := mutex.Lock(); err != nil { fmt.Println(err); continue }": "{code}"}
EXTEND = "if ok, _ := mutex.Extend(); !ok { return ErrLockLost }"
OBTAIN = 'lock, err := locker.Obtain(ctx, "stock", 5*time.Second, options)'
ETCD, CONSUL = "--with {etcd}", "--with consul"
SESSION = "session, err := concurrency.NewSession(client, concurrency.WithTTL(6))"
# The shop gets an order for each write that etcd has taken.
PUT, COMPARES = "_, err := client.Put(ctx, key, value)", "data in etcd, write compares the lock's key"
WRITES = work(f"time.Sleep(time.Second)\n{PUT}\nif err != nil {{ return err }}")
OPTIONS = '&api.LockOptions{Key: "stock", SessionTTL: "10s"}'
WATCHES = work("select { case <-lost: return ErrLockLost; case <-time.After(25 * time.Second): }") | {
    "if err == nil { _, err =": "var lost <-chan struct{}\nif err == nil { lost, err ="
}
# What the leader writes when gossip has missed a node.
SUSPECTED = """node, _ := client.Agent().NodeName()
check := &api.AgentCheck{CheckID: "serfHealth", Name: "Serf Health Status", Status: "%s"}
if _, err := client.Catalog().Register(&api.CatalogRegistration{Node: node, SkipNodeUpdate: true, Check: check}, nil); err != nil { panic(err) }"""

TRIALS = JAVA + [
    Trial("redsync", "lease of 24s", "pause", within(23), {MUTEX: "{code}"}, options="--on independent"),
    Trial("redsync", "Extend, with WithSetNXOnExtend", "none", loses_data, EXTENDS | after("time.Sleep(2 * time.Second)", "{last line}"),
          work("for range 6 { time.Sleep(2 * time.Second) }"), "--on independent", stock=2),
    # The option alone. The second copy comes too late to take the forgotten lock.
    Trial("redsync", "Extend, with WithSetNXOnExtend", "restart", loses_lock, EXTENDS | {EXTEND: "{last line}"},
          work(f"time.Sleep(2 * time.Second)\n{EXTEND}") | before("rs :=", 'if os.Getenv("FENCEPOST_COPY") == "2" { time.Sleep(5 * time.Second) }'),
          once=True),
    Trial("redislock", "lease of 90s", "pause", within(85), {OBTAIN: "{code}"}),
    Trial("redislock", LOOKS, "pause", loses_data, before(OBTAIN, "askedAt, lease := time.Now(), 5*time.Second") | {"// Look.": "{code}"},
          work("time.Sleep(time.Second)\n// Look.")),
    Trial("etcd", "lease of 180s", "pause", within(120), {SESSION: "{code}"}, options=ETCD),
    Trial("etcd", TOKEN, "pause", loses_data, GO_FENCE | importing("go.etcd.io/etcd/api/v3/etcdserverpb"), GO, ETCD),
    Trial("etcd", COMPARES, "pause", loses_data, {PUT: "{code}"}, WRITES, ETCD),
    Trial("etcd", "stop on session.Done()", "partition", loses_data, before("mutex :=", "{code}"),
          work("select { case <-ctx.Done(): return ctx.Err(); case <-time.After(10 * time.Second): }"), ETCD, stock=2),
    Trial("etcd", "client pings the servers", "drop-connection", loses_data,
          {"client, err := clientv3.NewFromURLs": "config := {code}\nconfig.Endpoints = "} | after('","))', "client, err := clientv3.New(config)"),
          options=ETCD, unseen="a ping moves the client from a silent server to another one, and `try` has one node"),
    Trial("concurrency.Election", TOKEN, "pause", loses_data, GO_FENCE, GO, ETCD),
    Trial("concurrency.Election", COMPARES, "pause", loses_data, {PUT: "{code}"}, WRITES, ETCD),
    Trial("consul", "lease of 45s", "pause", within(80), {OPTIONS: "{code}"}, GO, CONSUL),
    Trial("consul", "LockDelay of 60 s", "pause", within(75), {OPTIONS: "{code}"}, GO, CONSUL),
    Trial("consul", "store checks ModifyIndex", "pause", loses_data,
          GO_FENCE | {'"fmt";': '"bytes"; "crypto/rand"; "fmt";', "SessionTTL:": "Value: me, SessionTTL:"}
          | before("lock, err :=", "me := []byte(rand.Text())"), GO | {"Timeout: 30": "Timeout: 60"}, CONSUL),
    Trial("consul", "MonitorRetries of 10", "restart", loses_lock, {OPTIONS: "{code}"}, WATCHES, CONSUL, stock=1, once=True),
    Trial("consul", "a session without serfHealth", "none", loses_lock,
          {f"lock, err := client.LockOpts({OPTIONS})": 'ttl, done := "10s", make(chan struct{})\n{code}'} | after("lock.Unlock()", "close(done)"),
          WATCHES | before("select {", f"{{ {SUSPECTED % 'critical'} }}; {{ {SUSPECTED % 'passing'} }}"), CONSUL, stock=1),
]
