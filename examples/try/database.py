"""Sells the stock in a database of its own: SQLite, or PostgreSQL if DATABASE_URL is set.

    pip install redis 'psycopg[binary]'
    fencepost try --accept overlaps --setup 'python3 database.py setup' --verify 'python3 database.py verify' \\
        -- python3 database.py token

`plain` writes what it has computed, and `looks` asks first whether it still has the lock. Both lose data. `token` checks
a fencing token in the read and in the write, and loses none.
"""

import os
import sqlite3
import sys
import time
from typing import Any

import redis

STOCK = 30
LEASE_SECONDS = int(os.environ.get("LEASE_SECONDS", 10))


def connect() -> Any:
    if "DATABASE_URL" not in os.environ:
        return sqlite3.connect("shop.db", timeout=30, isolation_level=None)
    import psycopg

    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def setup(db: Any) -> None:
    db.execute("DROP TABLE IF EXISTS try_stock")
    db.execute("CREATE TABLE try_stock (pieces integer, sold integer, token bigint)")
    db.execute(f"INSERT INTO try_stock VALUES ({STOCK}, 0, 0)")


def verify(db: Any) -> None:
    pieces, sold = db.execute("SELECT pieces, sold FROM try_stock").fetchone()
    print(f"{pieces} left and {sold} sold, of {STOCK}")
    sys.exit(0 if sold > 0 and pieces + sold == STOCK else 1)


def sell_one(db: Any, client: redis.Redis, way: str) -> bool:
    """Returns whether to go on."""
    lock = client.lock("lock:stock", timeout=LEASE_SECONDS)
    lock.acquire()
    token = client.incr("token")
    print("fencepost: acquired")
    if way == "token":
        rows = db.execute(f"UPDATE try_stock SET token = {token} WHERE token <= {token} RETURNING pieces").fetchall()
    else:
        rows = db.execute("SELECT pieces FROM try_stock").fetchall()
    if rows and rows[0][0] > 0:
        time.sleep(0.2)  # The work between the read and the write.
        if way != "looks" or lock.owned():
            condition = f"WHERE token = {token}" if way == "token" else ""
            db.execute(f"UPDATE try_stock SET pieces = {rows[0][0] - 1}, sold = sold + 1 {condition}")
    print("fencepost: released")
    try:
        lock.release()
    except redis.exceptions.LockError as error:
        print(error)
    return not rows or rows[0][0] > 0


def sell(way: str) -> None:
    db, client = connect(), redis.Redis.from_url(os.environ["REDIS_URL"])
    while sell_one(db, client, way):
        pass


if __name__ == "__main__":
    if sys.argv[1:] == ["setup"]:
        setup(connect())
    elif sys.argv[1:] == ["verify"]:
        verify(connect())
    elif sys.argv[1:] in (["plain"], ["looks"], ["token"]):
        sell(sys.argv[1])
    else:
        sys.exit(__doc__)
