"""One scheduler leads, and extends its lock each 5 s. Broken: it only logs a failed extension. Fixed: it steps down."""
import os
import sys
import time

import psycopg2
import redis

db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True
client = redis.Redis.from_url(os.environ["REDIS_URL"])


def lead(lock: redis.lock.Lock) -> None:
    while True:
        tick = int(time.time() // 5) + 1
        time.sleep(max(0, tick * 5 - time.time()))
        try:
            lock.extend(15, replace_ttl=True)
        except redis.RedisError as error:
            print(repr(error))
            if sys.argv[1] == "fixed":
                return
        db.cursor().execute("INSERT INTO jobs VALUES (%s)", [tick])


while True:
    lock = client.lock("scheduler", timeout=15, sleep=1)
    try:
        lock.acquire()
    except redis.RedisError:
        time.sleep(1)
        continue
    lead(lock)
