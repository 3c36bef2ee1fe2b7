import java.io.IOException;
import java.net.*;
import org.apache.curator.framework.*;
import org.apache.curator.framework.recipes.leader.*;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Sells the stock of a shop as the leader of Curator's LeaderSelector, until nothing is left. */
class Seller {
    public static void main(String[] arguments) throws Exception {
        var retries = new ExponentialBackoffRetry(1000, 3);
        var client = CuratorFrameworkFactory.newClient(System.getenv("ZOOKEEPER"), 4_000, 15_000, retries);
        client.start();
        var soldOut = new java.util.concurrent.CountDownLatch(1);
        var selector = new LeaderSelector(client, "/leader/stock", new LeaderSelectorListenerAdapter() {
            public void takeLeadership(CuratorFramework same) throws InterruptedException {
                System.out.println("fencepost: acquired");
                try {
                    for (int left; soldOut.getCount() > 0;) try {
                        if ((left = Integer.parseInt(shop("GET", "/stock"))) == 0) break;
                        Thread.sleep(1_000); // The work.
                        shop("POST", "/order?left=" + (left - 1));
                    } catch (IOException error) { Thread.sleep(1_000); }
                } finally { System.out.println("fencepost: released"); }
                soldOut.countDown();
            }
        });
        selector.autoRequeue();
        selector.start();
        soldOut.await();
        selector.close();
        client.close();
    }

    static String shop(String method, String path) throws IOException {
        var request = (HttpURLConnection) new URL(System.getenv("SHOP_URL") + path).openConnection();
        request.setRequestMethod(method);
        request.setReadTimeout(30_000);
        return new String(request.getInputStream().readAllBytes());
    }
}
