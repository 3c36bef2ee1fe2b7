"""Sells the shop's stock under redis-py's lock, but releases the lock before its write."""

import os
import time
from urllib.request import urlopen

import redis

shop = os.environ["SHOP_URL"]
client = redis.Redis.from_url(os.environ["REDIS_URL"])
while True:
    with client.lock("lock:stock", timeout=10):
        left = int(urlopen(f"{shop}/stock").read())
        if left == 0:
            break
        time.sleep(0.2)  # The work.
    urlopen(f"{shop}/order?left={left - 1}", data=b"")  # The mistake.
    time.sleep(0.1)
