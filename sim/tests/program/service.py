"""A service whose stock is in Redis, with its setup, load and verify. It needs no library.

    service.py serve [early|exits] | serve queues | work [early] | sell | import | fill | buy | books | ask | lag | send WORD...

`early` releases the lock before the write, and `exits` keeps one connection and dies with it.
ADDRESS and LOGIN stand for the configuration file of an application.
"""

import os
import socket
import sys
import time

STOCK = 100
SALE = "redis.call('set', KEYS[1], ARGV[1]) return redis.call('incr', KEYS[2])"


def connect(url: str) -> socket.socket:
    host, port = url.split("//")[-1].rsplit(":", 1)
    link = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
    link.connect((host, int(port)))
    return link


KEPT = connect(os.environ["REDIS_URL"]) if "exits" in sys.argv else None


def redis(*command: object) -> str:
    login = [("AUTH", *os.environ["LOGIN"].split())] if "LOGIN" in os.environ else []
    with KEPT.dup() if KEPT else connect(os.environ.get("ADDRESS") or os.environ["REDIS_URL"]) as link:
        for words in [*login, command]:
            link.sendall((f"*{len(words)}\r\n" + "".join(f"${len(str(it))}\r\n{it}\r\n" for it in words)).encode())
            answer = link.recv(999).decode()
            if answer[:1] in "-":
                raise OSError(answer)
    return answer.split()[-1].lstrip("+:")


def sell() -> str:
    while redis("SET", "lock", 1, "NX", "PX", 10000) != "OK":
        time.sleep(0.03)
    left = int(redis("GET", "left"))
    if "early" in sys.argv:
        redis("DEL", "lock")
    time.sleep(0.1)
    if "import" in sys.argv and left == STOCK:
        with connect(os.environ["REDIS_URL"]) as link:
            for _ in range(30_000):
                link.sendall(b"INCR rows\r\n")
                link.recv(99)
    redis("EVAL", SALE, 2, "left", "sold", left - 1)
    if "early" not in sys.argv:
        redis("DEL", "lock")
    return "sold"


def books() -> str:
    left, sold = int(redis("GET", "left")), int(redis("GET", "sold"))
    return f"{sold} sold: {'right' if left + sold == STOCK else 'wrong'}"


def lag() -> int:
    """Returns the most microseconds by which a reply to TIME is older than its request."""
    lags = []
    with connect(os.environ["REDIS_URL"]) as link:
        for _ in range(20):
            sent = time.time_ns() // 1000
            link.sendall(b"TIME\r\n")
            _, _, seconds, _, micros = link.recv(99).split()
            lags.append(sent - int(seconds) * 1_000_000 - int(micros))
    return max(0, *lags)


def get(path: str) -> list[str]:
    """Asks all copies at the same time."""
    links = [connect(url) for url in os.environ["FENCEPOST_URLS"].split()]
    for link in links:
        link.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
    return [link.recv(999).decode().split("\n")[-1] for link in links]


def serve() -> None:
    listener = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
    while True:
        with listener.accept()[0] as guest:
            try:
                if b"/books" in guest.recv(999):
                    answer = books()
                else:
                    answer = redis("RPUSH", "jobs", 1) if "queues" in sys.argv else sell()
            except OSError:
                if KEPT:
                    raise
                answer = "failed"
            guest.sendall(f"HTTP/1.0 200 OK\r\n\r\n{answer}".encode())


task = sys.argv[1]
if task == "serve":
    serve()
elif task == "work":
    while redis("BLPOP", "jobs", 0):
        sell()
elif task in ("sell", "import"):
    sell()
elif task == "fill":
    # A setup that ran twice on the same data would show in the books.
    redis("INCRBY", "left", STOCK)
    redis("SET", "sold", 0)
elif task == "buy":
    for _ in range(3):
        get("/buy")
elif task == "lag":
    print(lag())
elif task == "send":
    print(redis(*sys.argv[2:]))
else:
    result = get("/books")[0] if task == "ask" else books()
    print(result)
    sys.exit(not result.endswith("right"))
