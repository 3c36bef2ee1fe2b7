"""Sells with a token that Redis checks. For each fifth item, it checks the token itself and then writes. `fixed` removes that path."""

import os
import sys
import time

from redis import Redis, RedisError

SELL = "if redis.call('get', 'token') == ARGV[1] then redis.call('set', 'left', ARGV[2]) redis.call('incr', 'sold') end"
server = Redis.from_url(os.environ["REDIS_URL"])
while True:
    try:
        with server.lock("lock", timeout=3):
            token = server.incr("token")
            left = int(server.get("left") or 200)
            if left <= 170:
                break
            time.sleep(0.2)
            if left % 5 != 2 or "fixed" in sys.argv:
                server.eval(SELL, 0, token, left - 1)
            elif int(server.get("token") or 0) == token:
                server.pipeline().set("left", left - 1).incr("sold").execute()
    except RedisError as error:
        print(error)
    time.sleep(0.1)
