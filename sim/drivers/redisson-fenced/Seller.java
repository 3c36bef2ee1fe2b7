import java.io.IOException;
import java.net.*;
import org.redisson.Redisson;
import org.redisson.config.Config;

/** Sells the stock of a shop under Redisson's RFencedLock, until nothing is left. */
class Seller {
    public static void main(String[] arguments) throws Exception {
        var config = new Config().setLockWatchdogTimeout(6_000).setNettyThreads(1);
        config.useSingleServer().setAddress(System.getenv("REDIS_URL")).setConnectionMinimumIdleSize(2)
            .setRetryDelay(attempt -> java.time.Duration.ofMillis(1_500));
        var lock = Redisson.create(config).getFencedLock("stock");
        for (int left = -1; left != 0; Thread.sleep(100)) try {
            long token = lock.lockAndGetToken();
            System.out.println("fencepost: acquired token=" + token);
            try {
                if ((left = Integer.parseInt(shop("GET", "/stock"))) == 0) break;
                Thread.sleep(3_000); // The work.
                shop("POST", "/order?left=" + (left - 1));
            } finally {
                System.out.println("fencepost: released");
                lock.unlock();
            }
        } catch (IOException | RuntimeException error) { System.out.println(error); }
        System.exit(0);
    }

    static String shop(String method, String path) throws IOException {
        var request = (HttpURLConnection) new URL(System.getenv("SHOP_URL") + path).openConnection();
        request.setRequestMethod(method);
        request.setReadTimeout(30_000);
        return new String(request.getInputStream().readAllBytes());
    }
}
