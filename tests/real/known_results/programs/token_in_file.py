"""Sells a stock in SQLite under a lock in Redis, with a fencing token. It prints no lines.

    lock    Redis issues the token, so a new master can give it out again
    store   the database issues it
    typo    each order fails in the database
"""

import itertools
import os
import sqlite3
import sys
import time

from wire import RELEASE, Redis

TAKE = "if redis.call('SET',KEYS[1],ARGV[1],'NX','PX',5000) then return redis.call('INCR',KEYS[2]) end return 0"
STOCK = 40
mode, db = sys.argv[1], sqlite3.connect("stock.db", timeout=600, isolation_level=None)
db.execute("PRAGMA synchronous = OFF")
if mode == "setup":
    db.executescript(f"DROP TABLE IF EXISTS stock; CREATE TABLE stock AS SELECT {STOCK} AS items, 0 AS sold, 0 AS token")
    sys.exit()
if mode == "verify":
    sys.exit(db.execute("SELECT items + sold FROM stock").fetchone() != (STOCK,))

urls = itertools.cycle(os.environ.get("REDIS_URLS", os.environ.get("REDIS_URL", "")).split(","))
redis = Redis(url=next(urls))


def call(*words):
    """Follows a redirect, and turns to another node after any other error."""
    global redis
    try:
        return redis(*words)
    except OSError as error:
        is_moved = str(error).startswith("b'-MOVED")
        redis = Redis(url="redis://" + str(error).split()[2].rstrip("'") if is_moved else next(urls))
        if is_moved:
            return redis(*words)
        raise


def sell(token):
    if mode == "lock":
        rows = db.execute("UPDATE stock SET token = ? WHERE token <= ? RETURNING token, items", (token, token)).fetchall()
    else:
        rows = db.execute("UPDATE stock SET token = token + 1 RETURNING token, items").fetchall()
    for token, items in rows:
        if items == 0:
            return False
        time.sleep(0.2)
        db.execute("UPDATE stock SET items = ?, sold = sold + 1 WHERE token = ?", (items - 1, token))
    return True


goes_on = True
while goes_on:
    owner = os.urandom(8).hex()
    try:
        if token := call("EVAL", TAKE, 2, "{stock}lock", "{stock}token", owner):
            try:
                if mode == "typo":
                    time.sleep(0.2)
                    db.execute("UPDATE stock SET itmes = 0")
                goes_on = sell(token)
            finally:
                call("EVAL", RELEASE, 1, "{stock}lock", owner)
    except (OSError, sqlite3.Error) as error:
        print(error)
    time.sleep(0.15)
