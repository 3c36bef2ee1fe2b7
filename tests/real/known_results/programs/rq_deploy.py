"""An RQ worker that sells under redis-py's lock. RQ ends its job after SIGTERM; the mode `exits` does not.

    python3 rq_deploy.py setup|verify|finishes|exits
"""

import os
import sys
import time

import redis
import rq

STOCK = 30
client = redis.Redis.from_url(os.environ["REDIS_URL"])


def sell():
    with client.lock("lock:stock", timeout=120, sleep=0.5):
        left = int(client.get("stock"))
        time.sleep(0.1)
        client.pipeline().set("stock", left - 1).incr("sold").execute()
    time.sleep(0.5)


class Exits(rq.SimpleWorker):
    def request_stop(self, *_):
        os._exit(0)


if __name__ == "__main__":
    if sys.argv[1] == "setup":
        client.mset({"stock": STOCK, "sold": 0})
        for _ in range(STOCK):
            rq.Queue(connection=client).enqueue("rq_deploy.sell")
    elif sys.argv[1] == "verify":
        assert sum(map(int, client.mget("stock", "sold"))) == STOCK
    else:
        (Exits if sys.argv[1] == "exits" else rq.SimpleWorker)(["default"], connection=client).work()
