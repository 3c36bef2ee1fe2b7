"""Sells the table `stock` under a lock, and prints the two lines. The argument says where the lock is."""

import os
import sys
import time

import psycopg

database, way = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True), sys.argv[1]
if way == "redis":
    import redis

    lock = redis.Redis.from_url(os.environ["REDIS_URL"]).lock("stock", timeout=10, sleep=0.25)
if way == "keepalives":
    database.execute("SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 2")
    # No probe goes out while an answer waits for its acknowledgement.
    database.execute("SET tcp_user_timeout = 20000")
left = 1
while left > 0:
    lock.acquire() if way == "redis" else database.execute("SELECT pg_advisory_lock(1)")
    print("fencepost: acquired")
    [(left,)] = database.execute('SELECT "left" FROM stock')
    time.sleep(0.2)
    if left > 0:
        database.execute(f'UPDATE stock SET "left" = {left - 1}; INSERT INTO orders DEFAULT VALUES')
    print("fencepost: released")
    lock.release() if way == "redis" else database.execute("SELECT pg_advisory_unlock(1)")
    time.sleep(0.3)
