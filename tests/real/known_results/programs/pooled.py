"""A worker whose renewals share its pool of connections. With `same`, all its holds have one value, as in Redisson."""

import os
import socket
import sys
import threading
import time
from urllib.parse import urlsplit
from urllib.request import urlopen

IF_MINE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(%s) end return 0"
RENEW, RELEASE = IF_MINE % "'pexpire', KEYS[1], 6000", IF_MINE % "'del', KEYS[1]"
server, shop = urlsplit(os.environ["REDIS_URL"]), os.environ["SHOP_URL"]
pool = [(socket.create_connection((server.hostname, server.port), 3), [0]) for _ in range(3)]


def redis(*words):
    """A connection goes back to the pool after a time-out too. The next user skips the late answers."""
    link, unread = pool.pop()
    try:
        link.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(it), it.encode()) for it in words))
        unread[0] += 1
        while unread[0]:
            answers = link.recv(999).split() or sys.exit(1)
            unread[0] -= len(answers)
        return answers[-1]
    finally:
        pool.append((link, unread))


def renew(value, released):
    wait = 2.1
    while not released.wait(wait) or wait == 1.5:
        time.sleep(1.5 if released.is_set() else 0)
        try:
            redis("EVAL", RENEW, "1", "stock", value)
            wait = 2.1
        except OSError:
            wait = 1.5


value, left = os.urandom(8).hex(), None
while left != 0:
    value = value if "same" in sys.argv else os.urandom(8).hex()
    try:
        while redis("SET", "stock", value, "NX", "PX", "6000") != b"+OK":
            time.sleep(0.05)
        print("fencepost: acquired")
        threading.Thread(target=renew, args=(value, released := threading.Event()), daemon=True).start()
        if left := int(urlopen(f"{shop}/stock").read()):
            time.sleep(3)
            urlopen(f"{shop}/order?left={left - 1}", b"")
        print("fencepost: released")
        released.set()
        redis("EVAL", RELEASE, "1", "stock", value)
    except OSError as error:
        print(error)
    time.sleep(0.1)
