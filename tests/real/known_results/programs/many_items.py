"""A worker with a lock for each item. It skips a locked item, and comes back to it after 90 s."""

import itertools
import os
import time
from contextlib import suppress

from redis import Redis, RedisError

server = Redis.from_url(os.environ["REDIS_URL"], socket_timeout=3)
for item in itertools.cycle(range(9)):
    with suppress(RedisError), server.lock(f"item:{item}", timeout=10, blocking=False):
        time.sleep(2)
        with open("sales", "a") as sales:
            print(item, file=sales)
    time.sleep(8)
