"""Sells the shop's stock under a lock on a real server. The argument picks the lock."""

import contextlib
import json
import os
import sys
import time
from urllib.request import Request, urlopen


def http(url, body=None, method=None):
    with urlopen(Request(url, None if body is None else json.dumps(body).encode(), method=method)) as answer:
        return answer.read()


def sell():
    print("fencepost: acquired")
    left = int(http(os.environ["SHOP_URL"] + "/stock"))
    time.sleep(0.1)
    if left > 0:
        http(os.environ["SHOP_URL"] + f"/order?left={left - 1}", method="POST")
    print("fencepost: released")
    return left


def pool(keeps_connection=""):
    """The lock and its release each borrow a connection, unless one is kept."""
    import psycopg_pool

    connections = psycopg_pool.ConnectionPool(
        os.environ["DATABASE_URL"], min_size=3, open=True, kwargs={"autocommit": True}
    )
    connections.wait()

    def run(sql):
        with contextlib.nullcontext(kept) if kept else connections.connection() as connection:
            return connection.execute(sql).fetchone()[0]

    while True:
        left = None
        with connections.connection() if keeps_connection else contextlib.nullcontext() as kept:
            if run("SELECT pg_try_advisory_lock(7)"):
                left = sell()
                run("SELECT pg_advisory_unlock(7)")
        yield left


def get_lock(wait_timeout):
    import pymysql

    cursor = pymysql.connect(host=os.environ["MYSQL_HOST"], user="root", database="test", ssl_disabled=True).cursor()
    cursor.execute(f"SET wait_timeout = {wait_timeout}")
    while True:
        cursor.execute("SELECT GET_LOCK('stock', 1000)")
        left = sell() if cursor.fetchone()[0] else None
        cursor.execute("SELECT RELEASE_LOCK('stock')")
        yield left


def etcd():
    def call(path, **body):
        return json.loads(http(f"{os.environ['ETCD_ENDPOINTS']}/v3/{path}", body))

    key = "c3RvY2s="
    while True:
        lease = call("lease/grant", TTL=10)["ID"]
        answer = call(
            "kv/txn",
            compare=[{"key": key, "target": "CREATE", "create_revision": 0}],
            success=[{"request_put": {"key": key, "lease": lease}}],
        )
        left = sell() if answer.get("succeeded") else None
        call("lease/revoke", ID=lease)
        yield left


def consul():
    def put(path, **body):
        return json.loads(http(f"http://{os.environ['CONSUL_HTTP_ADDR']}/v1/{path}", body, "PUT"))

    while True:
        session = put("session/create", TTL="10s", LockDelay="0s")["ID"]
        left = sell() if put(f"kv/stock?acquire={session}") else None
        put(f"session/destroy/{session}")
        yield left


for left in globals()[sys.argv[1]](*sys.argv[2:]):
    if left == 0:
        break
    time.sleep(0.4)
