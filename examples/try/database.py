"""Sells the stock in a database of its own: SQLite, or PostgreSQL under `--with postgres`.

    pip install redis 'psycopg[binary]'
    fencepost try --accept overlaps --setup 'python3 database.py setup' --verify 'python3 database.py verify' \\
        -- python3 database.py token

`plain` writes what it has computed, and `looks` asks first whether it still has the lock. Both lose data. `token` checks
a fencing token in the read and in the write, and loses none. `claim` does the same with a token that the database issues.
"""

import os
import secrets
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
    db.execute("CREATE TABLE try_stock (items integer, sold integer, token bigint)")
    db.execute(f"INSERT INTO try_stock VALUES ({STOCK}, 0, 0)")


def verify(db: Any) -> None:
    items, sold = db.execute("SELECT items, sold FROM try_stock").fetchone()
    print(f"{items} left and {sold} sold, of {STOCK}")
    sys.exit(0 if sold > 0 and items + sold == STOCK else 1)


def read_with_token(db: Any, token: int) -> list[tuple[int]]:
    """Returns no row if the database refuses. Redis can give a token twice, and only its first holder changes the row."""
    if db.execute(f"UPDATE try_stock SET token = {token} WHERE token < {token}").rowcount == 0:
        return []
    return db.execute(f"SELECT items FROM try_stock WHERE token = {token}").fetchall()


def claim(db: Any) -> tuple[int, list[tuple[int]]]:
    """Returns a new token and the stock. The token is random, because a failover of the database can repeat a counter."""
    token = secrets.randbits(63)
    db.execute("BEGIN")
    db.execute(f"UPDATE try_stock SET token = {token}")
    [(items,)] = db.execute("SELECT items FROM try_stock").fetchall()
    db.execute("COMMIT")
    return token, [(items,)]


def sell_one(db: Any, client: redis.Redis, way: str) -> bool:
    """Returns whether to go on."""
    lock = client.lock("lock:stock", timeout=LEASE_SECONDS)
    lock.acquire()
    token = 0 if way == "claim" else client.incr("token")
    print("fencepost: acquired")
    if way == "token":
        rows = read_with_token(db, token)
    elif way == "claim":
        token, rows = claim(db)
    else:
        rows = db.execute("SELECT items FROM try_stock").fetchall()
    if rows and rows[0][0] > 0:
        time.sleep(0.2)  # The work between the read and the write.
        if way != "looks" or lock.owned():
            condition = f"WHERE token = {token}" if way in ("token", "claim") else ""
            db.execute(f"UPDATE try_stock SET items = {rows[0][0] - 1}, sold = sold + 1 {condition}")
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
    elif sys.argv[1:] in (["plain"], ["looks"], ["token"], ["claim"]):
        sell(sys.argv[1])
    else:
        sys.exit(__doc__)
