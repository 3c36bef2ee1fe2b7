package shop;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class Shop {
    private final String way;
    private final Stock stock;
    private final Lock lock;

    Shop(@Value("${lock}") String way, Stock stock) {
        this.way = way;
        this.stock = stock;
        this.lock = switch (way) {
            case "synchronized" -> Lock.monitor();
            case "redisson", "redisson-in-transaction" -> Lock.redisson();
            case "curator", "curator-token" -> Lock.curator();
            default -> throw new IllegalArgumentException(
                "--lock takes synchronized, redisson, redisson-in-transaction, curator or curator-token, not " + way);
        };
    }

    @PostMapping("/buy")
    String buy() throws Exception {
        return switch (way) {
            case "redisson-in-transaction" -> stock.lockAndSell(lock);
            case "curator-token" -> lock.around(token -> stock.claim(token) ? stock.sellFenced(token) : "try again\n");
            default -> lock.around(token -> stock.sell());
        };
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }
}
