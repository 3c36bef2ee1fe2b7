"""Sells the stock of a shop under pottery's Redlock, until nothing is left."""

import os
import time
from urllib.request import urlopen

from pottery import Redlock
from pottery.exceptions import PrimitiveError
from redis import Redis, RedisError

lease, work = 2, 1.3  # Seconds.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


masters = [Redis.from_url(url) for url in os.environ["REDIS_URLS"].split(",")]
left = None
while left != 0:
    try:
        with Redlock(key="stock", masters=masters, auto_release_time=lease):
            print("fencepost: acquired")
            try:
                left = int(shop("/stock"))
                if left > 0:
                    time.sleep(work)
                    shop(f"/order?left={left - 1}", b"")
            finally:
                print("fencepost: released")
    except (PrimitiveError, RedisError, OSError) as error:
        print(error)
    time.sleep(0.1)
