// After redisson/redisson#3194. In 3.13.6, after one failed renewal this client never renews that lock again.
// So each later hold lapses, on a healthy network. 3.14.0 has the fix. The work is longer than the watchdog's 30 s.
import java.net.*;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.config.Config;

public class Watchdog {
    static String shop(String method, String path) throws Exception {
        var http = (HttpURLConnection) new URL(System.getenv("SHOP_URL") + path).openConnection();
        http.setRequestMethod(method);
        return new String(http.getInputStream().readAllBytes());
    }

    public static void main(String[] args) throws Exception {
        var config = new Config();
        config.setCodec(org.redisson.client.codec.StringCodec.INSTANCE).useSingleServer().setAddress(System.getenv("REDIS_URL"));
        RLock lock = Redisson.create(config).getLock("lock:stock");
        while (true) {
            try {
                lock.lock();
                int left = Integer.parseInt(shop("GET", "/stock"));
                if (left > 0) Thread.sleep(40_000); // The work.
                if (lock.isHeldByCurrentThread()) {
                    if (left > 0) shop("POST", "/order?left=" + (left - 1));
                    lock.unlock();
                } else System.out.println("the lock has lapsed; the work is thrown away");
                if (left == 0) System.exit(0);
            } catch (org.redisson.client.RedisException error) {
                System.out.println(error.getClass().getSimpleName());
            }
            Thread.sleep(1000);
        }
    }
}
