"""Sells the stock of a shop under the lock of RQ's scheduler, until nothing is left."""

import os
import time
from urllib.request import urlopen

from redis import Redis, RedisError
from rq.scheduler import RQScheduler

beats = 5  # The work takes this many heartbeats of 1 s, and half of one more. The lease is 61 s.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


scheduler = RQScheduler(["stock"], Redis.from_url(os.environ["REDIS_URL"]))
left = None
while left != 0:
    try:
        if scheduler.acquire_locks():
            print("fencepost: acquired")
            try:
                left = int(shop("/stock"))
                for _ in range(beats):  # As in RQScheduler.work(), one thread works and renews.
                    if scheduler.acquired_locks:
                        time.sleep(scheduler.interval)
                        scheduler.heartbeat()
                if left > 0 and scheduler.acquired_locks:
                    time.sleep(scheduler.interval / 2)
                    shop(f"/order?left={left - 1}", b"")
            finally:
                print("fencepost: released")
                scheduler.release_locks()
    except (RedisError, OSError) as error:
        print(error)
    time.sleep(1)  # RQ itself waits for minutes.
