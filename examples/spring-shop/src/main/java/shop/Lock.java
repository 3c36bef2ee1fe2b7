package shop;

import java.time.Duration;
import java.util.function.LongFunction;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.redisson.Redisson;
import org.redisson.config.Config;

interface Lock {
    int LEASE_MS = 6_000;

    /** Does the work under the lock. The work gets a fencing token, or 0 if the lock has none. */
    String around(LongFunction<String> work) throws Exception;

    /** These two lines let fencepost see two holders, and not only wrong books. */
    private static String announced(LongFunction<String> work, long token) {
        System.out.println("fencepost: acquired");
        try {
            return work.apply(token);
        } finally {
            System.out.println("fencepost: released");
        }
    }

    static Lock monitor() {
        return work -> {
            synchronized (Lock.class) {
                return announced(work, 0);
            }
        };
    }

    static Lock redisson() {
        var config = new Config().setLockWatchdogTimeout(LEASE_MS).setNettyThreads(1);
        config.useSingleServer().setAddress(System.getenv("REDIS_URL")).setConnectionMinimumIdleSize(2)
            // With the default, which is random, Redisson's timer ticks several times as often. That slows each run down.
            .setRetryDelay(attempt -> Duration.ofMillis(1_500));
        var lock = Redisson.create(config).getLock("stock");
        return work -> {
            lock.lock();
            try {
                return announced(work, 0);
            } finally {
                lock.unlock();
            }
        };
    }

    static Lock curator() {
        var retries = new ExponentialBackoffRetry(1_000, 3);
        var client = CuratorFrameworkFactory.newClient(System.getenv("ZOOKEEPER"), LEASE_MS, LEASE_MS, retries);
        client.start();
        var lock = new InterProcessMutex(client, "/stock") { String node() { return getLockPath(); } };
        return work -> {
            lock.acquire();
            try {
                // ZooKeeper numbers its transactions, so a later holder has a node with a higher number.
                return announced(work, client.checkExists().forPath(lock.node()).getCzxid());
            } finally {
                lock.release();
            }
        };
    }
}
