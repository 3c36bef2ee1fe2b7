import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Named clients with an InterProcessMutex each, for curator_orphan.py: a line in, a line out. */
public final class CuratorOrphan {
    private final CuratorFramework client;
    private final String path;
    private FutureTask<String> attempt;

    private CuratorOrphan(String path, String hosts, int baseMillis, int retries) throws Exception {
        this.path = path;
        client = CuratorFrameworkFactory.builder()
                .connectString(hosts)
                .retryPolicy(new ExponentialBackoffRetry(baseMillis, retries))
                .build();
        client.start();
        client.create().orSetData().forPath(path);
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, CuratorOrphan> clients = new HashMap<>();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("start")) {
                clients.put(words[1], new CuratorOrphan(words[2], words[3], Integer.parseInt(words[4]), Integer.parseInt(words[5])));
                System.out.println("started");
            } else {
                System.out.println(clients.get(words[1]).carryOut(words[0]));
            }
        }
    }

    private String carryOut(String command) throws Exception {
        switch (command) {
            case "acquire":
                attempt = new FutureTask<>(this::acquireAndRelease);
                new Thread(attempt).start();
                return "begun";
            case "result":
                return attempt.get();
            case "nodes":
                return String.valueOf(client.getZookeeperClient().getZooKeeper().getEphemerals().size());
            case "close":
                client.close();
                return "closed";
            default:
                return "what?";
        }
    }

    private String acquireAndRelease() {
        InterProcessMutex mutex = new InterProcessMutex(client, path);
        try {
            if (!mutex.acquire(3, TimeUnit.SECONDS)) {
                return "refused";
            }
            mutex.release();
            return "taken";
        } catch (Exception error) {
            return error.getClass().getSimpleName();
        }
    }
}
