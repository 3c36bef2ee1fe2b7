"""A reentrant lock with a watchdog. With `leaks`, a failed release leaves the watchdog running. With `stops`, it does not."""

import os
import sys
import threading
import time
import uuid
from contextlib import suppress
from urllib.request import urlopen

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

TAKE = """if redis.call('exists', KEYS[1]) == 1 and redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
redis.call('hincrby', KEYS[1], ARGV[1], 1) return redis.call('pexpire', KEYS[1], 9000)"""
RENEW = "if redis.call('hexists', KEYS[1], ARGV[1]) == 1 then return redis.call('pexpire', KEYS[1], 9000) end"
FREE = """if redis.call('hexists', KEYS[1], ARGV[1]) == 1 and redis.call('hincrby', KEYS[1], ARGV[1], -1) == 0 then
return redis.call('del', KEYS[1]) end"""

server = redis.from_url(os.environ["REDIS_URL"], retry=Retry(NoBackoff(), 0))
shop, owner = os.environ["SHOP_URL"], uuid.uuid4().hex


def call(script: str) -> object:
    return server.eval(script, 1, "lock", owner)


def watch(is_over: threading.Event) -> None:
    while not is_over.wait(3):
        with suppress(redis.ConnectionError):
            call(RENEW)


def sell() -> bool:
    while not call(TAKE):
        time.sleep(0.2)
    is_over = threading.Event()
    threading.Thread(target=watch, args=(is_over,), daemon=True).start()
    print("fencepost: acquired", flush=True)
    try:
        if left := int(urlopen(f"{shop}/stock").read()):
            time.sleep(0.3)
            urlopen(f"{shop}/order?left={left - 1}", b"").read()
        return left > 0
    finally:
        print("fencepost: released", flush=True)
        if sys.argv[1] == "stops":
            is_over.set()
        call(FREE)
        is_over.set()


while True:
    try:
        if not sell():
            break
    except (OSError, redis.ConnectionError) as error:
        print(error)
    time.sleep(10)
