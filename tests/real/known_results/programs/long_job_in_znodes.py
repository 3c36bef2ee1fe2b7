"""Sells a stock in ZooKeeper, without lines. A job outlasts its session. usage: long_job_in_znodes.py setup|verify|blind|versioned"""

import os
import sys
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

STOCK = 40
client = KazooClient(os.environ["ZOOKEEPER"], timeout=10)
client.start(timeout=120)


def sell() -> None:
    left, stat = client.get("/stock")
    time.sleep(25)
    order = client.transaction()
    order.set_data("/stock", b"%d" % (int(left) - 1), version=stat.version if sys.argv[1] == "versioned" else -1)
    order.create("/orders/order-", sequence=True)
    order.commit()


if sys.argv[1] == "setup":
    client.create("/stock", b"%d" % STOCK)
    client.create("/orders")
elif sys.argv[1] == "verify":
    sys.exit(int(client.get("/stock")[0]) + len(client.get_children("/orders")) != STOCK)
else:
    while True:
        try:
            with client.Lock("/lock"):
                sell()
        except KazooException:
            client.restart()
        time.sleep(0.05)
