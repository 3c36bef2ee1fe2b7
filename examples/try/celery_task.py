"""A Celery task that sells the stock of database.py. Each copy is a worker, and the broker needs a real Redis.

    pip install celery packaging redis
    fencepost try --with redis-server --copies 2 --accept overlaps \\
        --setup 'python3 database.py setup' --verify 'python3 database.py verify' -- python3 celery_task.py token
"""

import os
import sys

import database
import redis
from celery import Celery
from celery.signals import worker_ready

# A paused worker keeps the tasks that it has fetched, so each worker has a queue of its own here.
app = Celery("shop", broker=os.environ["REDIS_URL"])
app.conf.task_default_queue = f"orders-{os.getpid()}"
client = redis.Redis.from_url(os.environ["REDIS_URL"])


@app.task
def order(way: str) -> None:
    if database.sell_one(database.connect(), client, way):
        order.delay(way)


@worker_ready.connect
def first_order(**_: object) -> None:
    order.delay(sys.argv[1])


if __name__ == "__main__":
    app.worker_main(["--quiet", "worker", "--concurrency=1", "--without-mingle", "--without-gossip", "--without-heartbeat"])
