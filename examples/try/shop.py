"""A shop with its stock in PostgreSQL, and its lock on one Redis, Sentinel, RedLock or ZooKeeper.

    pip install psycopg2-binary redis pottery kazoo
    fencepost try --on sentinel --faults failover --accept overlaps --copies 2 --with postgres \\
        --setup 'python3 shop.py setup' --load 'python3 shop.py load' --verify 'python3 shop.py verify' -- python3 shop.py serve

`serve` sells an item for each POST. `work` sells in a loop, and needs no load. Both take --fencing:

    none     Only the lock protects the stock.
    store    PostgreSQL counts the holders, and refuses the write of an earlier one.
    lock     The same with the number of ZooKeeper's node. A counter in Redis could go back.
    late     A mistake: the order gets the store's token after it has read the stock.
"""

import argparse
import os
import secrets
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.request import urlopen

import psycopg2
import shop_locks

STOCK = 1000
ORDERS_OF_CUSTOMER = 40
WORK_SECONDS, REST_SECONDS = 0.2, 0.3


class Database:
    """Each statement commits by itself."""

    connection: psycopg2.extensions.connection | None = None

    def execute(self, statement: str, *values: int | None) -> psycopg2.extensions.cursor:
        if not self.connection or self.connection.closed:
            self.connection = psycopg2.connect(os.environ["DATABASE_URL"])
            self.connection.autocommit = True
        cursor = self.connection.cursor()
        cursor.execute(statement, values)
        return cursor


sql = Database().execute


def sell(lock: shop_locks.Lock) -> bool:
    with lock.hold():
        [items] = sql("SELECT items FROM stock WHERE id = 1").fetchone()
        time.sleep(WORK_SECONDS)
        return items > 0 and sql("UPDATE stock SET items = %s, sold = sold + 1 WHERE id = 1", items - 1).rowcount == 1


def sell_with_store_token(lock: shop_locks.Lock) -> bool:
    with lock.hold():
        token, items = sql("UPDATE stock SET token = %s WHERE id = 1 RETURNING token, items", secrets.randbits(63)).fetchone()
        return finish(token, items)


def finish(token: int, items: int) -> bool:
    """The write changes no row if a later holder has read the stock."""
    time.sleep(WORK_SECONDS)
    write = "UPDATE stock SET items = %s, sold = sold + 1 WHERE id = 1 AND token = %s"
    return items > 0 and sql(write, items - 1, token).rowcount == 1


def sell_with_lock_token(lock: shop_locks.Lock) -> bool:
    with lock.hold() as token:
        claim = sql("UPDATE stock SET token = %s WHERE id = 1 AND token <= %s RETURNING token, items", token, token).fetchone()
        return claim is not None and finish(*claim)


def sell_with_late_token(lock: shop_locks.Lock) -> bool:
    with lock.hold():
        [items] = sql("SELECT items FROM stock WHERE id = 1").fetchone()
        # A holder that loses its lock here gets the newest token for an old stock.
        [token] = sql("UPDATE stock SET token = %s WHERE id = 1 RETURNING token", secrets.randbits(63)).fetchone()
        return finish(token, items)


SALES = {"none": sell, "store": sell_with_store_token, "lock": sell_with_lock_token, "late": sell_with_late_token}


def order(lock: shop_locks.Lock, fencing: str) -> HTTPStatus:
    try:
        return HTTPStatus.OK if SALES[fencing](lock) else HTTPStatus.CONFLICT
    except Exception as error:  # As in a web framework, an error ends only its own request.
        print(repr(error))
        return HTTPStatus.SERVICE_UNAVAILABLE


def serve(lock: shop_locks.Lock, fencing: str) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.send_response(order(lock, fencing))
            self.end_headers()

    HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()


def work(lock: shop_locks.Lock, fencing: str) -> None:
    while True:
        order(lock, fencing)
        time.sleep(REST_SECONDS)


def setup() -> None:
    sql("CREATE TABLE stock (id int PRIMARY KEY, items int, sold int, token bigint)")
    sql("INSERT INTO stock VALUES (1, %s, 0, 0)", STOCK)


def buy_from(url: str) -> None:
    for _ in range(ORDERS_OF_CUSTOMER):
        with suppress(OSError), urlopen(f"{url}/orders", data=b"") as answer:
            answer.read()
        time.sleep(REST_SECONDS)


def load() -> None:
    urls = os.environ["FENCEPOST_URLS"].split()
    with ThreadPoolExecutor(len(urls)) as customers:
        list(customers.map(buy_from, urls))


def verify() -> None:
    items, sold = sql("SELECT items, sold FROM stock WHERE id = 1").fetchone()
    if items + sold != STOCK:
        sys.exit(f"The shop had {STOCK} items. It has sold {sold}, and still has {items}.")


def main() -> None:
    sellers, hooks = {"serve": serve, "work": work}, {"setup": setup, "load": load, "verify": verify}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=[*sellers, *hooks])
    parser.add_argument("--fencing", choices=SALES, default="none")
    options = parser.parse_args()
    if options.fencing == "lock" and "ZOOKEEPER" not in os.environ:
        parser.error("only ZooKeeper's lock has a token: use --fencing store")
    if options.command in hooks:
        hooks[options.command]()
    else:
        sellers[options.command](shop_locks.connect(), options.fencing)


if __name__ == "__main__":
    main()
