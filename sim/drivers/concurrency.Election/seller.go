// Sells the stock of a shop as the leader of etcd's Election, until nothing is left.
package main

import ("context"; "fmt"; "net/http"; "os"; "strings"; "time")
import "go.etcd.io/etcd/client/v3"
import "go.etcd.io/etcd/client/v3/concurrency"

func main() {
	client, err := clientv3.NewFromURLs(strings.Split(os.Getenv("ETCD_ENDPOINTS"), ","))
	if err != nil { panic(err) }
	ctx := context.Background()
	for left := -1; left != 0; time.Sleep(100 * time.Millisecond) {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(6))
		if err != nil { fmt.Println(err); continue }
		election := concurrency.NewElection(session, "/stock")
		if err := election.Campaign(ctx, "seller"); err != nil { fmt.Println(err); session.Close(); continue }
		fmt.Println("fencepost: acquired")
		for left != 0 { if left = sell(); left < 0 { time.Sleep(time.Second) } }
		fmt.Println("fencepost: released")
		election.Resign(ctx)
		session.Close()
	}
}

// sell returns the stock that it has read, or -1.
func sell() int {
	shop, url, left := http.Client{Timeout: 30 * time.Second}, os.Getenv("SHOP_URL"), -1
	if answer, err := shop.Get(url + "/stock"); err == nil { fmt.Fscan(answer.Body, &left); answer.Body.Close() }
	if left > 0 {
		time.Sleep(time.Second) // The work.
		answer, err := shop.Post(fmt.Sprint(url, "/order?left=", left-1), "", nil)
		if err != nil { return -1 }
		answer.Body.Close()
	}
	return left
}
