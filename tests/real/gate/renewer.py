"""Sells the stock of the shop under redis-py's lock, which a thread or an asyncio task renews: `threads` or `asyncio`."""

import asyncio
import os
import random
import sys
import threading
import time
from urllib.request import urlopen

import redis
import redis.asyncio

LEASE_SECONDS = 2


def sell():
    left = int(urlopen(os.environ["SHOP_URL"] + "/stock").read())
    time.sleep(0.7 + random.random() / 10)
    if left > 0:
        urlopen(f"{os.environ['SHOP_URL']}/order?left={left - 1}", b"")
    return left


def with_threads():
    client = redis.Redis.from_url(os.environ["REDIS_URL"])

    def renew(lock, done):
        while not done.wait(LEASE_SECONDS / 4):
            try:
                lock.reacquire()
            except redis.RedisError as error:
                return print(error)

    left = None
    while left != 0:
        lock, done = client.lock("stock", timeout=LEASE_SECONDS, thread_local=False), threading.Event()
        lock.acquire()
        print("fencepost: acquired")
        renewer = threading.Thread(target=renew, args=(lock, done))
        renewer.start()
        left = sell()
        done.set()
        renewer.join()
        print("fencepost: released")
        try:
            lock.release()
        except redis.RedisError as error:
            print(error)


async def with_tasks():
    client = redis.asyncio.Redis.from_url(os.environ["REDIS_URL"])

    async def renew(lock):
        while True:
            await asyncio.sleep(LEASE_SECONDS / 4)
            await lock.reacquire()

    left = None
    while left != 0:
        lock = client.lock("stock", timeout=LEASE_SECONDS)
        await lock.acquire()
        print("fencepost: acquired")
        renewer = asyncio.create_task(renew(lock))
        left = await asyncio.to_thread(sell)
        renewer.cancel()
        await asyncio.gather(renewer, return_exceptions=True)
        print("fencepost: released")
        try:
            await lock.release()
        except redis.RedisError as error:
            print(error)


asyncio.run(with_tasks()) if "asyncio" in sys.argv else with_threads()
