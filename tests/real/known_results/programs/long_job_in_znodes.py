"""Sells a stock in ZooKeeper, without lines. A job outlasts its session.

usage: long_job_in_znodes.py setup|verify|blind|versioned [one-znode]
"""

import os
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

STOCK = 40
client = KazooClient(os.environ["ZOOKEEPER"], timeout=10)
client.start(timeout=120)


@contextmanager
def one_znode(path: str) -> Iterator[None]:
    """The lock without a queue. If the znode exists, `create` raises an error."""
    while client.exists(path):
        time.sleep(0.5)
    client.create(path, ephemeral=True)
    yield
    client.delete(path)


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
    lock = one_znode if "one-znode" in sys.argv else client.Lock
    while True:
        try:
            with lock("/lock"):
                sell()
        except KazooException:
            client.restart()
        time.sleep(0.05)
