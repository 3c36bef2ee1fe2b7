"""Sells the stock of a shop as the leader of kazoo's election, until nothing is left."""

import os
import time
from urllib.request import urlopen

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

lease, work = 20, 0.2  # Seconds. The lease is the timeout of the session.
left = None


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


def lead() -> None:
    global left
    print("fencepost: acquired")
    try:
        left = int(shop("/stock"))
        if left > 0:
            time.sleep(work)
            shop(f"/order?left={left - 1}", b"")
    finally:
        print("fencepost: released")


zk = KazooClient(os.environ["ZOOKEEPER"], timeout=lease)
zk.start()
while left != 0:
    try:
        zk.Election("/stock").run(lead)
    except (KazooException, OSError) as error:
        print(error)
zk.stop()
