"""Sells under redis-py's lock on a cluster, and connects anew after each error."""

import os
import time
from urllib.parse import urlsplit
from urllib.request import urlopen

from redis.cluster import ClusterNode, RedisCluster
from redis.exceptions import RedisClusterException, RedisError

shop, places = os.environ["SHOP_URL"], [urlsplit(it) for it in os.environ["REDIS_URLS"].split(",")]
client = left = None
while left != 0:
    try:
        client = client or RedisCluster(startup_nodes=[ClusterNode(it.hostname, it.port) for it in places], socket_timeout=1)
        with client.lock("lock:stock", timeout=5):
            print("fencepost: acquired")
            left = int(urlopen(f"{shop}/stock").read())
            if left > 0:
                time.sleep(0.5)
                urlopen(f"{shop}/order?left={left - 1}", data=b"")
            print("fencepost: released")
    except (RedisError, RedisClusterException) as error:
        print(error)
        client = None
    time.sleep(1.5)
