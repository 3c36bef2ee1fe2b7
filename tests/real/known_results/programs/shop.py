"""A small service. Its stock is in Redis, under a SET NX lock.

usage: shop.py right|early [REDIS_PORT [PASSWORD]]     `early` releases before it writes.
GET /buy orders one piece. GET /books answers 409 if the books are wrong. No library is needed.
"""

import os
import socket
import sys
import time

mode = sys.argv[1]
port = int(sys.argv[2]) if sys.argv[2:] else int(os.environ["REDIS_URL"].rsplit(":", 1)[1].split("/")[0])
UNLOCK = "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) end return 0"
link = None


def redis(*words):
    global link
    if not link:
        link = socket.create_connection(("127.0.0.1", port)).makefile("rw", newline="")
        if sys.argv[3:]:
            redis("AUTH", sys.argv[3])
    link.write(f"*{len(words)}\r\n" + "".join(f"${len(str(w))}\r\n{w}\r\n" for w in words))
    link.flush()
    head = link.readline().strip()
    if head[:1] in ("", "-"):
        raise OSError(head)
    return None if head == "$-1" else link.readline().strip() if head[0] == "$" else head[1:]


def buy():
    me = os.urandom(8).hex()
    while not redis("SET", "lock", me, "NX", "PX", 10000):
        time.sleep(0.1)
    left = int(redis("GET", "left") or 200)
    if mode == "early":
        redis("EVAL", UNLOCK, 1, "lock", me)
    if left:
        redis("EVAL", "redis.call('set',KEYS[1],ARGV[1]) return redis.call('incr',KEYS[2])", 2, "left", "sold", left - 1)
    if mode == "right":
        redis("EVAL", UNLOCK, 1, "lock", me)
    return 200


def books():
    return 200 if int(redis("GET", "left") or 200) + int(redis("GET", "sold") or 0) == 200 else 409


door = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
while True:
    with door.accept()[0] as guest:
        try:
            status = books() if b"/books" in guest.recv(999) else buy()
        except OSError:
            link, status = None, 503
        guest.sendall(b"HTTP/1.0 %d -\r\n\r\n" % status)
