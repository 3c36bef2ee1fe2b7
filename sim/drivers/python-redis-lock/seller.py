"""Sells the stock of a shop under python-redis-lock, until nothing is left."""

import os
import time
from urllib.request import urlopen

import redis
import redis_lock

expire, work = 2, 0.2  # Seconds.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


place = redis.connection.parse_url(os.environ["REDIS_URL"])
conn = redis.Redis(place["host"], place["port"])
left = None
while left != 0:
    try:
        with redis_lock.Lock(conn, "stock", expire=expire):
            print("fencepost: acquired")
            try:
                left = int(shop("/stock"))
                if left > 0:
                    time.sleep(work)
                    shop(f"/order?left={left - 1}", b"")
            finally:
                print("fencepost: released")
    except (redis.RedisError, redis_lock.NotAcquired, redis_lock.AlreadyAcquired, OSError) as error:
        print(error)
    time.sleep(0.1)
