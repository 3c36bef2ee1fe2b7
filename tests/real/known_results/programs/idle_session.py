"""Sells under an advisory lock. PostgreSQL ends its session after 5 s of silence."""

import os
import time
from urllib.request import urlopen

import psycopg

shop, left = os.environ["SHOP_URL"], None
database = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, options="-c idle_session_timeout=5s")
while left != 0:
    database.execute("SELECT pg_advisory_lock(1)")
    print("fencepost: acquired")
    if left := int(urlopen(f"{shop}/stock").read()):
        time.sleep(3)
        urlopen(f"{shop}/order?left={left - 1}", b"")
    print("fencepost: released")
    database.execute("SELECT pg_advisory_unlock(1)")
    time.sleep(0.05)
