"""Sells the stock of a shop under kazoo's lock, until nothing is left."""

import os
import time
from urllib.request import urlopen

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

lease, work = 20, 0.2  # Seconds. The lease is the timeout of the session.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


hosts = os.environ["ZOOKEEPER"]
zk = KazooClient(hosts, timeout=lease)
zk.start()
left = None
while left != 0:
    try:
        with zk.Lock("/stock"):
            print("fencepost: acquired")
            try:
                left = int(shop("/stock"))
                if left > 0:
                    time.sleep(work)
                    shop(f"/order?left={left - 1}", b"")
            finally:
                print("fencepost: released")
    except (KazooException, OSError) as error:
        print(error)
    time.sleep(0.1)
zk.stop()
