"""Has a lock without a lease, and does not release it after the fourth order."""

import os
import time

from minimal import Client, shop

client, left = Client(os.environ["REDIS_URL"], 5), None
while left != 0:
    lock = client.lock("stock", None)
    lock.acquire()
    print("fencepost: acquired")
    left = int(shop("GET", "/stock"))
    time.sleep(1)
    shop("POST", f"/order?left={left - 1}")
    print("fencepost: released")
    if left != 7:
        lock.release()
    time.sleep(0.1)
