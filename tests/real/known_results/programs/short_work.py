"""Sells at the shop, with work that is over before Redis has restarted. usage: short_work.py [token]"""

import os
import sys
import time
from urllib.request import urlopen

from redis import Redis, RedisError

shop, server = os.environ["SHOP_URL"], Redis.from_url(os.environ["REDIS_URL"], socket_timeout=3)
left = None
while left != 0:
    try:
        with server.lock("stock", timeout=10):
            count = server.incr("orders")
            token = [f"token={count}"] if "token" in sys.argv else []
            left = int(urlopen("?".join([f"{shop}/stock", *token])).read())
            time.sleep(0.05)
            if left:
                urlopen("&".join([f"{shop}/order?left={left - 1}", *token]), b"")
    except (RedisError, OSError) as error:
        print(error)
    time.sleep(0.3)
