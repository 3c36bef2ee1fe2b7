import java.io.IOException;
import java.net.*;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Sells the stock of a shop under Curator's InterProcessSemaphoreV2 with one permit, until nothing is left. */
class Seller {
    public static void main(String[] arguments) throws Exception {
        var retries = new ExponentialBackoffRetry(1000, 3);
        var client = CuratorFrameworkFactory.newClient(System.getenv("ZOOKEEPER"), 4_000, 15_000, retries);
        client.start();
        var semaphore = new InterProcessSemaphoreV2(client, "/lock/stock", 1);
        for (int left = -1; left != 0; Thread.sleep(100)) {
            try {
                var lease = semaphore.acquire();
                System.out.println("fencepost: acquired");
                try {
                    if ((left = Integer.parseInt(shop("GET", "/stock"))) > 0) {
                        Thread.sleep(200); // The work.
                        shop("POST", "/order?left=" + (left - 1));
                    }
                } finally {
                    System.out.println("fencepost: released");
                    semaphore.returnLease(lease);
                }
            } catch (Exception error) { System.out.println(error); }
        }
        client.close();
    }

    static String shop(String method, String path) throws IOException {
        var request = (HttpURLConnection) new URL(System.getenv("SHOP_URL") + path).openConnection();
        request.setRequestMethod(method);
        request.setReadTimeout(30_000);
        return new String(request.getInputStream().readAllBytes());
    }
}
