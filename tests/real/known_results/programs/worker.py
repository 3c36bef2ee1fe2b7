"""A redis-py worker on one Redis or on Sentinel. Its token comes from the lock's server (`lock`) or from the database (`store`)."""

import os
import sqlite3
import sys
import time

import redis

STOCK, way = 60, sys.argv[1]
db = sqlite3.connect("shop.db", timeout=30, isolation_level=None)
if way == "setup":
    db.executescript(f"DROP TABLE IF EXISTS stock; CREATE TABLE stock AS SELECT {STOCK} pieces, 0 sold, 0 token")
    sys.exit()
if way == "verify":
    pieces, sold = db.execute("SELECT pieces, sold FROM stock").fetchone()
    print(pieces, "left,", sold, "sold")
    sys.exit(pieces + sold != STOCK)

if "SENTINELS" in os.environ:
    sentinels = [(host, int(port)) for host, port in (it.split(":") for it in os.environ["SENTINELS"].split(","))]
    client = redis.Sentinel(sentinels, socket_timeout=1).master_for(os.environ["SENTINEL_MASTER"], socket_timeout=1)
else:
    client = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=1)


def claim():
    if way == "store":
        return db.execute("UPDATE stock SET token = token + 1 RETURNING token").fetchall()[0][0]
    token = client.incr("token")
    db.execute("UPDATE stock SET token = ? WHERE token < ?", (token, token))
    return token


row = None
while row != (0,):
    try:
        with client.lock("lock:stock", timeout=10):
            print("fencepost: acquired")
            try:
                token = claim()
                row = db.execute("SELECT pieces FROM stock WHERE token = ?", (token,)).fetchone()
                time.sleep(2)
                if row and row[0]:
                    db.execute("UPDATE stock SET pieces = ?, sold = sold + 1 WHERE token = ?", (row[0] - 1, token))
            finally:
                print("fencepost: released")
    except redis.RedisError as error:
        print(error)
    time.sleep(0.3)
