// Sells the stock of a shop under Consul's Lock, until nothing is left.
package main

import ("fmt"; "net/http"; "os"; "time")
import "github.com/hashicorp/consul/api"

func main() {
	client, err := api.NewClient(api.DefaultConfig()) // It reads CONSUL_HTTP_ADDR.
	if err != nil { panic(err) }
	for left := -1; left != 0; time.Sleep(100 * time.Millisecond) {
		lock, err := client.LockOpts(&api.LockOptions{Key: "stock", SessionTTL: "10s"})
		if err == nil { _, err = lock.Lock(nil) }
		if err != nil { fmt.Println(err); time.Sleep(time.Second); continue }
		fmt.Println("fencepost: acquired")
		left = sell()
		fmt.Println("fencepost: released")
		lock.Unlock()
	}
}

// sell returns the stock that it has read, or -1.
func sell() int {
	shop, url, left := http.Client{Timeout: 30 * time.Second}, os.Getenv("SHOP_URL"), -1
	if answer, err := shop.Get(url + "/stock"); err == nil { fmt.Fscan(answer.Body, &left); answer.Body.Close() }
	if left > 0 {
		time.Sleep(3 * time.Second) // The work.
		if answer, err := shop.Post(fmt.Sprint(url, "/order?left=", left-1), "", nil); err == nil { answer.Body.Close() }
	}
	return left
}
