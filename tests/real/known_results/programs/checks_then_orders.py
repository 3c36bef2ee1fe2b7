"""Checks its lock before each order at the shop. usage: checks_then_orders.py ORDERS_PER_HOLD renews|clock [token] [without=LEFT]

`without=6` leaves out the token of the order that sells the sixth piece from the end.
"""

import os
import sys
import time
from urllib.request import urlopen

from redis import Redis, RedisError

LEASE = 3
orders, check = int(sys.argv[1]), sys.argv[2]
shop = os.environ["SHOP_URL"]
server = Redis.from_url(os.environ["REDIS_URL"])
left = None
while left != 0:
    try:
        with server.lock("stock", timeout=LEASE) as lock:
            deadline = time.monotonic() + LEASE - 1
            token = [f"token={server.incr('token')}"] if "token" in sys.argv else []
            for _ in range(orders):
                left = int(urlopen("?".join([f"{shop}/stock", *token])).read())
                time.sleep(0.2)
                has_lock = lock.reacquire() if check == "renews" else time.monotonic() < deadline
                if not (left and has_lock):
                    break
                sent = [] if f"without={left}" in sys.argv else token
                urlopen("&".join([f"{shop}/order?left={left - 1}", *sent]), b"")
    except (RedisError, OSError) as error:
        print(error)
    time.sleep(0.3)
