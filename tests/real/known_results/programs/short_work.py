"""Sells at the shop, with work that is over before Redis has restarted. usage: short_work.py [token] [seldom] [slow-start] [checks]"""

import os
import sys
import time
from urllib.request import urlopen

from redis import Redis, RedisError, Sentinel

shop = os.environ["SHOP_URL"]
if "SENTINELS" in os.environ:
    sentinels = [(host, int(port)) for host, port in (it.split(":") for it in os.environ["SENTINELS"].split(","))]
    server = Sentinel(sentinels, socket_timeout=1).master_for(os.environ["SENTINEL_MASTER"])
else:
    server = Redis.from_url(os.environ["REDIS_URL"], socket_timeout=3)
if "slow-start" in sys.argv:
    time.sleep(2 * int(os.environ["FENCEPOST_COPY"]))
left = None
while left != 0:
    try:
        with server.lock("stock", timeout=10, blocking="seldom" not in sys.argv) as lock:
            count = server.incr("orders")
            token = [f"token={count}"] if "token" in sys.argv else []
            left = int(urlopen("?".join([f"{shop}/stock", *token])).read())
            time.sleep(0.05)
            if left and ("checks" not in sys.argv or lock.owned()):
                urlopen("&".join([f"{shop}/order?left={left - 1}", *token]), b"")
    except (RedisError, OSError) as error:
        print(error)
    time.sleep(4 if "seldom" in sys.argv else 0.3)
