"""Sells the stock of the shop under a lock. Each argument adds a mistake or a cure."""

import json
import os
import sys
import time
from urllib.error import HTTPError
from urllib.request import urlopen

import redis

has = sys.argv.__contains__
if has("replica"):
    sentinels = [it.split(":") for it in os.environ["SENTINELS"].split(",")]
    client = redis.Sentinel(sentinels).master_for(os.environ["SENTINEL_MASTER"])
else:
    client = redis.Redis.from_url(os.environ["REDIS_URL"])


def say(words):
    print(json.dumps({"message": f"Fencepost: {words}"}) if has("json") else f"...fencepost: {words}")


def shop(path, data=None):
    try:
        return urlopen(os.environ["SHOP_URL"] + path, data).read()
    except HTTPError:
        return b"-1"


def new_lock():
    if has("blpop"):
        import redis_lock

        return redis_lock.Lock(client, "stock", expire=2)
    return client.lock(f"stock:{os.getpid()}" if has("own-key") else "stock", timeout=None if has("no-lease") else 2)


left = None
while left != 0:
    if has("no-lock"):
        left = 0 if shop("/take", b"") == b"-1" else None
        time.sleep(0.3)
        continue
    lock = new_lock()
    lock.acquire()
    if has("replica"):
        client.wait(1, 1000)
        time.sleep(0.2)
    first = int(shop("/stock")) if has("reads-first") else None
    token = f"token={client.incr('token')}" if has("token") or has("token-on-writes") else ""
    say(f"acquired {token}")
    left = int(shop(f"/stock?{token if has('token') else ''}"))
    left = left if first is None else first
    if left > 0 and (not has("looks") or lock.owned()):
        shop("/take" if has("take") else f"/order?left={left - 1}&{token}", b"")
    say("released")
    try:
        lock.release()
    except (redis.RedisError, RuntimeError) as error:
        print(error)
    if has("replica"):
        time.sleep(0.15)
