import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;

/**
 * One client's Curator InterProcessMutex, for clients.py: a line in, a line out.
 *
 * <p>{@code take MS}, {@code release}, {@code holds}, and {@code state}, which is the last that the client was told of
 * its connection. The other commands are for a CuratorCache and for the nodes in it.
 */
public final class CuratorDriver {
    private static volatile ConnectionState state;
    private static final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private static CuratorCache cache;

    public static void main(String[] arguments) throws Exception {
        int sessionMillis = Integer.parseInt(arguments[2]);
        CuratorFramework client =
                CuratorFrameworkFactory.newClient(
                        arguments[0], sessionMillis, 15_000, new ExponentialBackoffRetry(1000, 3));
        // LOST stays to be seen: what comes after it is another session.
        client.getConnectionStateListenable()
                .addListener((unused, now) -> state = state == ConnectionState.LOST ? state : now);
        client.start();
        client.blockUntilConnected();
        InterProcessMutex mutex = new InterProcessMutex(client, arguments[1]);
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String answer;
            try {
                answer = carryOut(client, mutex, line.split(" "));
            } catch (Exception error) {
                answer = error.getClass().getSimpleName();
            }
            System.out.println(answer);
        }
        client.close();
    }

    private static String carryOut(CuratorFramework client, InterProcessMutex mutex, String[] words) throws Exception {
        switch (words[0]) {
            case "take":
                return mutex.acquire(Long.parseLong(words[1]), TimeUnit.MILLISECONDS) ? "taken" : "refused";
            case "release":
                mutex.release();
                return "released";
            case "holds":
                return String.valueOf(mutex.isOwnedByCurrentThread());
            case "state":
                return String.valueOf(state);
            case "cache":
                cache = CuratorCache.build(client, words[1]);
                cache.listenable().addListener((type, old, now) -> events.add(type + " " + (now == null ? old : now).getPath()));
                cache.start();
                return events.take();
            case "event":
                return events.take();
            case "cached":
                byte[] data = cache.get(words[1]).get().getData();
                return data == null ? "null" : '"' + new String(data) + '"';
            case "close":
                cache.close();
                return "closed";
            case "create":
                return client.create().idempotent().forPath(words[1], null);
            case "set":
                client.setData().forPath(words[1], words[2].getBytes());
                return "set";
            case "delete":
                client.delete().forPath(words[1]);
                return "deleted";
            case "ephemerals":
                return String.valueOf(client.getZookeeperClient().getZooKeeper().getEphemerals().size());
            case "below":
                return String.valueOf(client.getZookeeperClient().getZooKeeper().getAllChildrenNumber(words[1]));
            default:
                return "what?";
        }
    }
}
