// Sells the stock of a shop under redislock, until nothing is left.
package main

import ("context"; "fmt"; "net/http"; "os"; "time")
import "github.com/bsm/redislock"
import "github.com/redis/go-redis/v9"

func main() {
	place, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil { panic(err) }
	locker, ctx := redislock.New(redis.NewClient(place)), context.Background()
	options := &redislock.Options{RetryStrategy: redislock.LinearBackoff(100 * time.Millisecond)}
	for left := -1; left != 0; time.Sleep(100 * time.Millisecond) {
		lock, err := locker.Obtain(ctx, "stock", 5*time.Second, options)
		if err != nil { fmt.Println(err); continue }
		fmt.Println("fencepost: acquired")
		left = sell()
		fmt.Println("fencepost: released")
		lock.Release(ctx)
	}
}

// sell returns the stock that it has read, or -1.
func sell() int {
	shop, url, left := http.Client{Timeout: 30 * time.Second}, os.Getenv("SHOP_URL"), -1
	if answer, err := shop.Get(url + "/stock"); err == nil { fmt.Fscan(answer.Body, &left); answer.Body.Close() }
	if left > 0 {
		time.Sleep(time.Second) // The work.
		if answer, err := shop.Post(fmt.Sprint(url, "/order?left=", left-1), "", nil); err == nil { answer.Body.Close() }
	}
	return left
}
