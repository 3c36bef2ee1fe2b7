"""Sells under RedLock, with the package redlock 1.2.0.

broken      the release as it is. An error of one server ends the attempt, although a majority is up.
fixed       An error counts as one missing vote.
no-timeout  the same, but it waits for a silent server without end.
"""

import contextlib
import os
import sys
import time
from urllib.request import urlopen

import redis
import redlock


class Tolerant(redlock.RedLock):
    def acquire_node(self, node):
        try:
            return super().acquire_node(node)
        except redis.RedisError:
            return False

    def release_node(self, node):
        with contextlib.suppress(redis.RedisError):
            super().release_node(node)


mode, shop = sys.argv[1], os.environ["SHOP_URL"]
timeout = None if mode == "no-timeout" else 0.2
servers = [redis.Redis.from_url(it, socket_timeout=timeout) for it in os.environ["REDIS_URLS"].split(",")]
kind = redlock.RedLock if mode == "broken" else Tolerant
while True:
    try:
        with kind("lock:stock", connection_details=servers, ttl=10000):
            left = int(urlopen(f"{shop}/stock").read())
            if left == 0:
                break
            time.sleep(0.2)
            urlopen(f"{shop}/order?left={left - 1}", data=b"")
    except redlock.RedLockError:
        pass
    except redis.RedisError as error:
        print("order failed:", repr(error))
    time.sleep(0.3)
