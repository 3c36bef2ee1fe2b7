"""Workers with a Redis lock and data in PostgreSQL. usage: version_column.py setup|verify|VARIANT

seconds      The version column is `updated_at`, in whole seconds.
version      The control of `seconds`: the version column is a counter.
plain        Only the lock protects the stock.
"""
import os
import random
import sys
import time
from contextlib import suppress

import psycopg2
from wire import RELEASE, Redis

LEASE_MS, STOCK = 3000, 100000
WORK, POLL, REST = (float(os.environ.get(*it)) for it in [("WORK", 0.2), ("POLL", 0.25), ("REST", 0.3)])
database = psycopg2.connect(os.environ["DATABASE_URL"])
database.autocommit = True


def sql(text, *values):
    cursor = database.cursor()
    cursor.execute(text, values)
    return cursor


def seconds():
    seen, pieces = sql("SELECT updated_at, pieces FROM stock WHERE id = 1").fetchone()
    time.sleep(WORK)
    sql("UPDATE stock SET pieces = %s, sold = sold + 1, updated_at = now() WHERE id = 1 AND updated_at = %s", pieces - 1, seen)


def version():
    seen, pieces = sql("SELECT token, pieces FROM stock WHERE id = 1").fetchone()
    time.sleep(WORK)
    sql("UPDATE stock SET pieces = %s, sold = sold + 1, token = token + 1 WHERE id = 1 AND token = %s", pieces - 1, seen)


def plain():
    [pieces] = sql("SELECT pieces FROM stock WHERE id = 1").fetchone()
    time.sleep(WORK)
    sql("UPDATE stock SET pieces = %s, sold = sold + 1 WHERE id = 1", pieces - 1)


def work(job):
    redis = Redis(reconnects_after=float(os.environ.get("RECONNECT", 0)))
    while True:
        me = os.urandom(8).hex()
        with suppress(OSError):
            if redis("SET", "lock", me, "NX", "PX", LEASE_MS):
                job()
                redis("EVAL", RELEASE, 1, "lock", me)
                time.sleep(REST)
        time.sleep(POLL * random.uniform(0.9, 1.1))


name = sys.argv[1]
if name == "setup":
    sql("CREATE TABLE stock (id int PRIMARY KEY, pieces int, sold int, token bigint, updated_at timestamp(0))")
    sql("INSERT INTO stock VALUES (1, %s, 0, 0, now())", STOCK)
elif name == "verify":
    [lost] = sql("SELECT pieces + sold - %s FROM stock", STOCK).fetchone()
    sys.exit(f"lost updates: {lost}" if lost else 0)
else:
    work(globals()[name])
