// Sells the stock of a shop under SET NX PX, with Go's standard library alone, until nothing is left.
//
//	CGO_ENABLED=0 go build set_nx.go
//	fencepost try -- ./set_nx
package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

const leaseMillis = 2000

// The lock goes only if it is still this client's.
const release = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// shop asks the shop, and returns its answer.
func shop(method, path string) string {
	answer := must(http.DefaultClient.Do(must(http.NewRequest(method, os.Getenv("SHOP_URL")+path, nil))))
	defer answer.Body.Close()
	return string(must(io.ReadAll(answer.Body)))
}

func main() {
	connection := must(net.Dial("tcp", strings.TrimPrefix(os.Getenv("REDIS_URL"), "redis://")))
	answers := bufio.NewReader(connection)
	redis := func(words ...string) string {
		command := fmt.Sprintf("*%d\r\n", len(words))
		for _, word := range words {
			command += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
		}
		must(io.WriteString(connection, command))
		return strings.TrimSpace(must(answers.ReadString('\n')))
	}
	me := fmt.Sprint(os.Getpid(), "-", rand.Int63())
	for left := -1; left != 0; {
		for redis("SET", "lock:stock", me, "NX", "PX", strconv.Itoa(leaseMillis)) != "+OK" {
			time.Sleep(100 * time.Millisecond)
		}
		fmt.Println("fencepost: acquired")
		if left = must(strconv.Atoi(shop("GET", "/stock"))); left > 0 {
			shop("POST", fmt.Sprint("/order?left=", left-1))
		}
		fmt.Println("fencepost: released")
		redis("EVAL", release, "1", "lock:stock", me)
	}
}
