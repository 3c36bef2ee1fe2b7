<?php // Sells the stock of a shop under Laravel's Cache::lock on Redis, until nothing is left.
require 'Illuminate/Cache/autoload.php'; // With Composer: vendor/autoload.php.

use Illuminate\{Cache\RedisStore, Redis\RedisManager};

[$lease, $work] = [5, 1.0]; // Seconds.

function shop(string $path, string $method = 'GET'): string {
    $context = stream_context_create(['http' => ['method' => $method, 'timeout' => 30]]);
    $answer = file_get_contents(getenv('SHOP_URL') . $path, false, $context);
    return $answer !== false ? $answer : throw new RuntimeException('The shop did not answer.');
}

$server = ['url' => getenv('REDIS_URL')];
$left = null;
while ($left !== 0) {
    try {
        // Each order has its own connection, as a request to PHP has.
        $redis = new RedisManager(null, 'phpredis', ['default' => $server]);
        $lock = (new RedisStore($redis))->lock('stock', $lease); // In an application: Cache::lock('stock', $lease).
        $lock->block(60);
        echo "fencepost: acquired\n";
        try {
            $left = (int) shop('/stock');
            if ($left > 0) {
                usleep((int) ($work * 1e6));
                shop('/order?left=' . ($left - 1), 'POST');
            }
        } finally {
            echo "fencepost: released\n";
            $lock->release();
        }
    } catch (Exception $error) {
        echo $error::class, ': ', $error->getMessage(), "\n";
    }
    usleep(100_000);
}
