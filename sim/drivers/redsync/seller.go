// Sells the stock of a shop under redsync's Mutex, until nothing is left.
package main

import ("fmt"; "net/http"; "os"; "strings"; "time")
import "github.com/go-redsync/redsync/v4"
import "github.com/go-redsync/redsync/v4/redis"
import "github.com/go-redsync/redsync/v4/redis/goredis/v9"
import client "github.com/redis/go-redis/v9"

func main() {
	var pools []redis.Pool
	for _, url := range strings.Split(os.Getenv("REDIS_URLS")+os.Getenv("REDIS_URL"), ",") {
		place := client.Options{Addr: strings.TrimPrefix(url, "redis://"), ContextTimeoutEnabled: true}
		pools = append(pools, goredis.NewPool(client.NewClient(&place)))
	}
	rs := redsync.New(pools...)
	mutex := rs.NewMutex("stock", redsync.WithExpiry(5*time.Second))
	for left := -1; left != 0; time.Sleep(100 * time.Millisecond) {
		if err := mutex.Lock(); err != nil { fmt.Println(err); continue }
		fmt.Println("fencepost: acquired")
		left = sell()
		fmt.Println("fencepost: released")
		mutex.Unlock()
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
