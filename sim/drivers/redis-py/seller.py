"""Sells the stock of a shop under redis-py's lock, until nothing is left."""

import os
import time
from urllib.request import urlopen

import redis

lease, work = 2, 0.2  # Seconds.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


place = redis.connection.parse_url(os.environ["REDIS_URL"])
client = redis.Redis(place["host"], place["port"])
left = None
while left != 0:
    try:
        with client.lock("stock", timeout=lease):
            print("fencepost: acquired")
            try:
                left = int(shop("/stock"))
                if left > 0:
                    time.sleep(work)
                    shop(f"/order?left={left - 1}", b"")
            finally:
                print("fencepost: released")
    except (redis.RedisError, OSError) as error:
        print(error)
    time.sleep(0.1)
