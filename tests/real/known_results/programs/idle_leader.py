"""A leader renews its lease for life, and a thread of it sells.

usage: idle_leader.py broken|fixed     In `broken`, an error ends that thread, and the renewals go on.
"""

import os
import sys
import threading
import time
from collections.abc import Callable
from urllib.request import urlopen

import redis

shop = os.environ["SHOP_URL"]
client = redis.Redis.from_url(os.environ["REDIS_URL"], retry=None, socket_timeout=5)
lock = client.lock("leader", timeout=10, sleep=1, thread_local=False)


def sell() -> None:
    while True:
        try:
            client.get("price")
        except redis.ConnectionError:
            if sys.argv[1] == "broken":
                return
        if int(urlopen(f"{shop}/stock").read()) == 0:
            os._exit(0)
        urlopen(f"{shop}/take", data=b"")
        time.sleep(0.5)


def patiently(step: Callable[[], object]) -> object:
    while True:
        try:
            return step()
        except redis.ConnectionError:
            time.sleep(0.1)


patiently(lock.acquire)
print("fencepost: acquired")
threading.Thread(target=sell, daemon=True).start()
while True:
    time.sleep(2)
    patiently(lock.reacquire)
