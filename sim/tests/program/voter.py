"""Sells under a lock on one Redis, on Sentinel's master, or on a majority of independent servers.

    voter.py fill | books | [own-stock] [one-vote]

Released plans name its requests, so these have to stay as they are.

    own-stock  keeps the stock on the last Redis server and not in the shop, so that `try` plays rounds
    one-vote   takes a single server for a majority
"""

import _socket
import os
import sys
import time

STOCK: int = 20
SALE: str = "redis.call('set', KEYS[1], ARGV[1]) return redis.call('incr', KEYS[2])"
RELEASE: str = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"


def ask(address: str, text: str, timeout: float | None) -> list[str]:
    host, port = address.rpartition("/")[2].split(":")
    link = _socket.socket()
    link.settimeout(timeout)
    link.connect((host.encode(), int(port)))
    link.sendall(text.encode())
    return link.recv(999).decode().split()


def redis(address: str, *words: object) -> list[str]:
    try:
        return ask(address, f"*{len(words)}\r\n" + "".join(f"${len(str(it))}\r\n{it}\r\n" for it in words), 0.2)
    except OSError:
        return []


def shop(request: str) -> str:
    return ask(os.environ["SHOP_URL"], f"{request} HTTP/1.1\r\nHost: shop\r\n\r\n", None)[-1]


def masters() -> list[str]:
    if "SENTINELS" not in os.environ:
        return (os.environ.get("REDIS_URLS") or os.environ["REDIS_URL"]).split(",")
    for sentinel in os.environ["SENTINELS"].split(","):
        if reply := redis(sentinel, "SENTINEL", "get-master-addr-by-name", os.environ["SENTINEL_MASTER"]):
            return [f"{reply[2]}:{reply[4]}"]
    return []


def sell(store: str) -> int | None:
    """Returns the stock before the sale, or None if the store does not reply."""
    is_own = "own-stock" in sys.argv
    stock = "".join(redis(store, "GET", "left")[1:]) if is_own else shop("GET /stock")
    if not stock.isdigit():
        return None
    time.sleep(4)
    if int(stock) and is_own:
        redis(store, "EVAL", SALE, 2, "left", "sold", int(stock) - 1)
    elif int(stock):
        shop(f"POST /order?left={int(stock) - 1}")
    return int(stock)


if "fill" in sys.argv:
    sys.exit(redis(masters()[-1], "MSET", "left", STOCK, "sold", 0) != ["+OK"])
if "books" in sys.argv:
    sys.exit(sum(int(redis(masters()[-1], "GET", key)[-1]) for key in ["left", "sold"]) != STOCK)
time.sleep(int(os.environ["FENCEPOST_COPY"]) / 10)
left: int | None = None
while left != 0:
    servers = masters()
    votes = sum(redis(it, "SET", "lock", os.getpid(), "NX", "EX", 90) == ["+OK"] for it in servers)
    if votes > (0 if "one-vote" in sys.argv else len(servers) // 2):
        left = sell(servers[-1])
    for server in servers if votes else []:
        redis(server, "EVAL", RELEASE, 1, "lock", os.getpid())
    time.sleep(1 + os.urandom(1)[0] / 999)
