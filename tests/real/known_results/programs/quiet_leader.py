"""A leader without lines. It renews its lock before each order, and steps down if that fails."""

import os
import time
from contextlib import suppress
from urllib.request import urlopen

from redis import Redis, RedisError

shop, server = os.environ["SHOP_URL"], Redis.from_url(os.environ["REDIS_URL"], socket_timeout=2)
left = None
while left != 0:
    with suppress(RedisError), server.lock("leader", timeout=10, blocking=False) as lock:
        while left := int(urlopen(f"{shop}/stock").read()):
            time.sleep(0.5)
            lock.reacquire()
            urlopen(f"{shop}/order?left={left - 1}", b"")
    time.sleep(1)
