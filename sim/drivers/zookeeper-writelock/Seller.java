import java.io.IOException;
import java.net.*;
import org.apache.zookeeper.*;
import org.apache.zookeeper.recipes.lock.WriteLock;

/** Sells the stock of a shop under ZooKeeper's WriteLock, until nothing is left. */
class Seller {
    public static void main(String[] arguments) throws Exception {
        ZooKeeper zk = null;
        for (int left = -1; left != 0; Thread.sleep(100)) {
            if (zk == null || !zk.getState().isAlive()) zk = new ZooKeeper(System.getenv("ZOOKEEPER"), 4_000, it -> {});
            var lock = new WriteLock(zk, "/stock", null);
            try {
                for (lock.lock(); !lock.isOwner(); Thread.sleep(10)) {
                    if (!zk.getState().isAlive()) throw new KeeperException.SessionExpiredException();
                }
                System.out.println("fencepost: acquired");
                try {
                    if ((left = Integer.parseInt(shop("GET", "/stock"))) > 0) {
                        Thread.sleep(200); // The work.
                        shop("POST", "/order?left=" + (left - 1));
                    }
                } finally { System.out.println("fencepost: released"); }
                lock.unlock();
            } catch (Exception error) {
                System.out.println(error);
                zk.close(); // The end of the session removes this client's node.
            }
        }
        zk.close();
    }

    static String shop(String method, String path) throws IOException {
        var request = (HttpURLConnection) new URL(System.getenv("SHOP_URL") + path).openConnection();
        request.setRequestMethod(method);
        request.setReadTimeout(30_000);
        return new String(request.getInputStream().readAllBytes());
    }
}
