# After phpnode/YiiRedis#18. The lock's value is its deadline. Every waiter that sees a past deadline goes ahead.
# `fixed` swaps in a new deadline with GETSET, and goes ahead only if the old one had passed.
import os
import sys
import time
from urllib.request import urlopen

import redis

shop, client = os.environ["SHOP_URL"], redis.Redis.from_url(os.environ["REDIS_URL"])
KEY, LEASE, POLL = "lock:stock", 10, 0.5


def is_over(deadline):
    return float(deadline or 0) < time.time()


def take():
    if client.setnx(KEY, time.time() + LEASE):
        return True
    return is_over(client.get(KEY)) and (sys.argv[1] != "fixed" or is_over(client.getset(KEY, time.time() + LEASE)))


left = 1
while left:
    while not take():
        time.sleep(POLL)
    left = int(urlopen(f"{shop}/stock").read())
    if left:
        time.sleep(0.2)  # The work.
        urlopen(f"{shop}/order?left={left - 1}", data=b"")
    client.delete(KEY)
    time.sleep(0.1)  # Until the next request.
