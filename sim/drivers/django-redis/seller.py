"""Sells the stock of a shop under the lock of Django's cache on Redis, until nothing is left."""

import os
import time
from urllib.request import urlopen

from django.conf import settings
from django.core.cache import cache
from redis import RedisError

lease, work = 2, 1  # Seconds.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


default = {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]}
settings.configure(CACHES={"default": default})
left = None
while left != 0:
    try:
        with cache.lock("stock", timeout=lease):
            print("fencepost: acquired")
            try:
                left = int(shop("/stock"))
                if left > 0:
                    time.sleep(work)
                    shop(f"/order?left={left - 1}", b"")
            finally:
                print("fencepost: released")
    except (RedisError, OSError) as error:
        print(error)
    time.sleep(0.1)
