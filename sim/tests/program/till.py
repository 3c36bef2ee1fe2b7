"""Sells without a lock, and keeps its data in SQLite. The arguments choose a use of `SET NX`, and a mistake."""

import os
import sqlite3
import sys
import time

import minimal

STOCK = 30
has = sys.argv.__contains__
client = minimal.from_url(os.environ["REDIS_URL"], 5)
db = sqlite3.connect("shop.db", timeout=60, isolation_level=None)
db.execute("PRAGMA synchronous = off")
db.execute(f"PRAGMA mmap_size = {1_000_000 if has('mmap') else 0}")


def one(query):
    return db.execute(query).fetchall()[0][0]


def next_order():
    """Returns None if the order has to wait."""
    if has("idempotency"):
        done = {order for (order,) in db.execute("SELECT id FROM orders")}
        pending = [it for it in range(2 * STOCK) if it not in done]
        return next((it for it in pending[:4] if client.command("SET", f"seen:{it}", 1, "NX", "EX", 4)), None)
    if has("rate-limit") and not client.command("SET", "rate", 1, "NX", "PX", 50):
        return None
    if has("cache") and not client.command("EXISTS", "price"):
        client.command("SET", "price", 25, "NX", "EX", 3)
    return int.from_bytes(os.urandom(4), "big")


def sell(order):
    left = one("SELECT items FROM stock")
    if left <= 0:
        return
    if not has("no-transaction"):
        db.execute("BEGIN IMMEDIATE")
    if has("repeats") or not one(f"SELECT count(*) FROM orders WHERE id = {order}"):
        change = left - 1 if has("lost-update") else "items - 1" if has("last-item") else "items - 1 WHERE items > 0"
        if db.execute(f"UPDATE stock SET items = {change}").rowcount:
            db.execute(f"INSERT INTO orders VALUES ({order})")
    if db.in_transaction:
        db.execute("COMMIT")


if has("setup"):
    db.executescript(f"""
        PRAGMA journal_mode = {"wal" if has("wal") else "delete"};
        DROP TABLE IF EXISTS stock; CREATE TABLE stock AS SELECT {STOCK} items;
        DROP TABLE IF EXISTS archive; CREATE TABLE archive AS SELECT {STOCK} items;
        DROP TABLE IF EXISTS orders; CREATE TABLE orders (id)""")
elif has("verify") and has("archive"):
    sys.exit(one("SELECT items FROM archive") != STOCK)
elif has("verify"):
    left, sold = one("SELECT items FROM stock"), one("SELECT count(*) FROM orders")
    sys.exit(left < 0 or left + sold != STOCK or sold != one("SELECT count(DISTINCT id) FROM orders"))
else:
    time.sleep(os.urandom(1)[0] / 1000)
    while one("SELECT items FROM stock") > 0:
        try:
            if (order := next_order()) is not None:
                time.sleep(0.1)
                sell(order)
        except OSError as error:
            print(error)
        time.sleep(0.2)
    if has("killed"):
        # The log stays, so that `verify` recovers it and writes the checkpoint.
        os._exit(0)
