import java.io.IOException;
import java.net.*;
import java.time.Duration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** Sells the stock of a shop under Spring Integration's RedisLockRegistry, until nothing is left. */
class Seller {
    public static void main(String[] arguments) throws Exception {
        var place = LettuceConnectionFactory.createRedisConfiguration(System.getenv("REDIS_URL"));
        var connections = new LettuceConnectionFactory(place);
        connections.start();
        var lock = new RedisLockRegistry(connections, "locks", Duration.ofSeconds(5)).obtain("stock");
        for (int left = -1; left != 0; Thread.sleep(100)) try {
            lock.lock();
            System.out.println("fencepost: acquired");
            try {
                if ((left = Integer.parseInt(shop("GET", "/stock"))) == 0) break;
                Thread.sleep(1_000); // The work.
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
