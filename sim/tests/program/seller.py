"""Sells a stock in Redis, as a worker or as a service. It needs no library, and imports little, since it starts often.

    seller.py fill | books | buy [FORM] | hook | work [WAY] | serve [WAY]

Released plans name its requests, so these have to stay as they are. Without a way, the code is correct.

    early       releases before its write          no-expiry   has no lease
    sends-again repeats an order after an error    looks-first takes its lock in two steps
    frees       releases at SIGTERM, and writes    calls       calls HOOK_PATH under its lock, without a time-out
    deletes     works for 3 s. At SIGTERM, it deletes the lock, whoever has it, and exits
    dies        is correct, and has no handler for SIGTERM
    hints       is correct, and sends `103 Early Hints` before each answer
    reenters    lets all threads of the holder's process in. The form `pairs` of `buy` sends two orders to each copy
"""

import _signal  # type: ignore[import-not-found]
import _socket
import _thread
import os
import sys
import time

STOCK = 20
HOOK = "http://127.0.0.1:47313"
SALE = "redis.call('set', KEYS[1], ARGV[1]) return redis.call('incr', KEYS[2])"
RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"
task, way = [*sys.argv, ""][1:3]
is_stopping = False


def send(url: str, text: str) -> _socket.socket:
    link = _socket.socket()
    link.connect((b"127.0.0.1", int(url.rsplit(":", 1)[1])))
    link.sendall(text.encode())
    link.settimeout(2 if url.startswith("redis") else None)
    return link


def redis(*words: object) -> str:
    text = f"*{len(words)}\r\n" + "".join(f"${len(str(it))}\r\n{it}\r\n" for it in words)
    if not (answer := send(os.environ["REDIS_URL"], text).recv(999)):
        raise OSError("closed")
    return answer.decode().split()[-1].lstrip("+:")


def take() -> bool:
    if way == "looks-first":
        return redis("GET", "lock") == "$-1" and redis("SET", "lock", os.getpid(), "EX", 5) == "OK"
    if way == "reenters" and redis("GET", "lock") == str(os.getpid()):
        return True
    lease = [] if way == "no-expiry" else ["EX", 3600 if way == "calls" else os.environ.get("LEASE", 5)]
    return redis("SET", "lock", os.getpid(), "NX", *lease) == "OK"


def release() -> None:
    redis("EVAL", RELEASE, 1, "lock", os.getpid())


def sell() -> int:
    """Returns a status of HTTP."""
    try:
        if not take():
            return 409
        if way == "calls":
            send(HOOK, f"POST {os.environ['HOOK_PATH']} HTTP/1.1\r\n\r\n").recv(999)
        left = int(redis("GET", "left"))
        time.sleep(0.2)
        if way == "deletes":
            time.sleep(3)
        if way == "early":
            release()
        try:
            if left:
                redis("EVAL", SALE, 2, "left", "sold", left - 1)
        except OSError:
            if way == "sends-again":
                redis("EVAL", SALE, 2, "left", "sold", left - 1)
        if way != "early":
            release()
    except OSError:
        return 500
    return 200 if left else 410


def stop(*_: object) -> None:
    global is_stopping
    is_stopping = True
    if way == "frees":
        _thread.start_new_thread(release, ())
    if way == "deletes":
        redis("DEL", "lock")
        os._exit(0)


def answer(guest: int) -> None:
    request = os.read(guest, 999)
    if b"Upgrade" in request:
        os.write(guest, b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n")
        while os.read(guest, 999):
            os.write(guest, b"\x82\x03%d" % sell())
    elif request:
        if way == "hints":
            os.write(guest, b"HTTP/1.1 103 Early Hints\r\n\r\n" * 2)
        os.write(guest, b"HTTP/1.0 %d Done\r\n\r\n" % (200 if task == "hook" else sell()))
    os.close(guest)


def serve(port: str) -> None:
    listener = _socket.socket()
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind((b"127.0.0.1", int(port)))
    listener.listen()
    while True:
        _thread.start_new_thread(answer, listener._accept()[:1])  # type: ignore[attr-defined]


def buy(urls: list[str]) -> None:
    """Orders from all copies at the same time."""
    for link in [send(url, "POST /buy HTTP/1.1\r\n\r\n") for url in urls]:
        while link.recv(999):
            pass


if task == "fill":
    redis("MSET", "left", STOCK, "sold", 0)
elif task == "books":
    sys.exit(int(redis("GET", "left")) + int(redis("GET", "sold")) != STOCK)
elif task == "buy" and way == "websocket":
    links = [send(url, "GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n") for url in os.environ["FENCEPOST_URLS"].split()]
    for link in links * 5:
        link.recv(999)
        link.sendall(b"\x82\x80\0\0\0\0")
        time.sleep(0.3)
elif task == "buy" and way == "pairs":
    for url in os.environ["FENCEPOST_URLS"].split() * 4:
        _thread.start_new_thread(buy, ([url],))
        time.sleep(0.3)
        buy([url])
elif task == "buy":
    for turn in range(STOCK // 2 - 1):
        try:
            buy(sorted(os.environ["FENCEPOST_URLS"].split(), reverse=turn % 2 == 1))
        except OSError:
            time.sleep(1)
elif task == "work":
    if way != "dies":
        _signal.signal(_signal.SIGTERM, stop)
    time.sleep(int(os.environ["FENCEPOST_COPY"]) / 10)
    while not is_stopping and sell() != 410:
        time.sleep((30 if way == "calls" else 1) + os.urandom(1)[0] / 999)
else:
    serve(HOOK.rsplit(":", 1)[1] if task == "hook" else os.environ["PORT"])
