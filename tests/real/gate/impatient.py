"""Gives a request up after 250 ms. With the argument `same`, all its holds have one value. With `repeats`, it repeats a release."""

import os
import sys
import time

from minimal import Client, shop

client = Client(os.environ["REDIS_URL"], 0.25)
work = 0.6 if "repeats" in sys.argv else 0.2


def release(lock):
    try:
        lock.release()
    except OSError:
        if "repeats" in sys.argv:
            release(lock)
        raise


lock, left = client.lock("stock", 10), None
while left != 0:
    lock = lock if "same" in sys.argv else client.lock("stock", 10)
    try:
        lock.acquire()
        print("fencepost: acquired")
        if (left := int(shop("GET", "/stock"))) > 0:
            time.sleep(work)
            shop("POST", f"/order?left={left - 1}")
        print("fencepost: released")
        release(lock)
    except OSError as error:
        print(error)
    time.sleep(0.1)
