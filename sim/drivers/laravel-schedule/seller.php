<?php // Sells the stock of a shop in a task of Laravel's scheduler with withoutOverlapping, until nothing is left.
require 'Illuminate/Cache/autoload.php'; // With Composer: vendor/autoload.php.
require 'Illuminate/Console/autoload.php';

use Illuminate\{Cache\CacheManager, Console\Scheduling\Schedule, Container\Container, Redis\RedisManager};

function shop(string $path, string $method = 'GET'): string {
    $context = stream_context_create(['http' => ['method' => $method, 'timeout' => 30]]);
    $answer = file_get_contents(getenv('SHOP_URL') . $path, false, $context);
    return $answer !== false ? $answer : throw new RuntimeException('The shop did not answer.');
}

$left = null;
$sell = function () use (&$left): void {
    echo "fencepost: acquired\n";
    try {
        $left = (int) shop('/stock');
        if ($left > 0) {
            sleep(3); // The work.
            shop('/order?left=' . ($left - 1), 'POST');
        }
    } finally {
        echo "fencepost: released\n";
    }
};

register_shutdown_function(fn () => exit()); // Otherwise Laravel 8 deletes the lock at exit, whoever has it.
$app = Container::getInstance();
$app['config'] = ['cache.default' => 'redis', 'cache.prefix' => '', 'cache.stores.redis' => ['driver' => 'redis']];
while ($left !== 0) { // Each round does what one `php artisan schedule:run` does for a task that is due.
    try {
        $app['redis'] = new RedisManager($app, 'phpredis', ['default' => ['url' => getenv('REDIS_URL')]]);
        $app->instance(Illuminate\Contracts\Cache\Factory::class, new CacheManager($app));
        $task = (new Schedule())->call($sell)->name('sell')->withoutOverlapping(1); // A lease of one minute.
        if ($task->filtersPass($app)) $task->run($app);
    } catch (Exception $error) {
        echo $error::class, ': ', $error->getMessage(), "\n";
    }
    sleep(1);
}
