import java.io.IOException;
import java.net.*;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.*;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Sells the stock of a shop as the leader of Curator's LeaderLatch, until nothing is left. */
class Seller {
    public static void main(String[] arguments) throws Exception {
        var retries = new ExponentialBackoffRetry(1000, 3);
        var client = CuratorFrameworkFactory.newClient(System.getenv("ZOOKEEPER"), 4_000, 15_000, retries);
        client.start();
        var worker = Thread.currentThread();
        var latch = new LeaderLatch(client, "/leader/stock");
        latch.addListener(new LeaderLatchListener() {
            public void isLeader() { System.out.println("fencepost: acquired"); }
            public void notLeader() { System.out.println("fencepost: lost"); worker.interrupt(); }
        });
        latch.start();
        for (int left = -1; left != 0;) {
            try {
                latch.await();
                if ((left = Integer.parseInt(shop("GET", "/stock"))) > 0) {
                    Thread.sleep(1_000); // The work.
                    shop("POST", "/order?left=" + (left - 1));
                }
            } catch (InterruptedException error) { System.out.println(error); }
            catch (IOException error) { java.util.concurrent.locks.LockSupport.parkNanos(1_000_000_000); }
        }
        latch.close(LeaderLatch.CloseMode.NOTIFY_LEADER);
        client.close();
    }

    static String shop(String method, String path) throws IOException {
        var request = (HttpURLConnection) new URL(System.getenv("SHOP_URL") + path).openConnection();
        request.setRequestMethod(method);
        request.setReadTimeout(30_000);
        return new String(request.getInputStream().readAllBytes());
    }
}
