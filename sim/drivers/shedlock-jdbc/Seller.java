import java.io.IOException;
import java.net.*;
import java.time.*;
import com.zaxxer.hikari.HikariDataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;

/** Sells the stock of a shop under ShedLock's JdbcTemplateLockProvider, until nothing is left. */
class Seller {
    public static void main(String[] arguments) throws Exception {
        var pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:postgresql://127.0.0.1/postgres?user=postgres&socketTimeout=10");
        pool.setMaximumPoolSize(1);
        var locks = new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
            .withLockedByValue("" + java.util.UUID.randomUUID()) // The default is the host's name, which copies share.
            .withJdbcTemplate(new org.springframework.jdbc.core.JdbcTemplate(pool)).build());
        for (int left = -1; left != 0; Thread.sleep(100)) try {
            var lock = locks.lock(new LockConfiguration(Instant.now(), "stock", Duration.ofSeconds(5), Duration.ZERO));
            if (lock.isEmpty()) continue;
            System.out.println("fencepost: acquired");
            try {
                if ((left = Integer.parseInt(shop("GET", "/stock"))) == 0) break;
                Thread.sleep(1_000); // The work.
                shop("POST", "/order?left=" + (left - 1));
            } finally {
                System.out.println("fencepost: released");
                lock.get().unlock();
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
