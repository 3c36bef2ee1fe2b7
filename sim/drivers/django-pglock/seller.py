"""Sells the stock of a shop under the advisory lock of django-pglock, until nothing is left."""

import os
import time
from urllib.request import urlopen

import dj_database_url
import pglock
from django import conf, db

work = 3  # Seconds.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


def sell() -> int:
    print("fencepost: acquired")
    try:
        if (left := int(shop("/stock"))) > 0:
            time.sleep(work)
            shop(f"/order?left={left - 1}", b"")
        return left
    finally:
        print("fencepost: released")


conf.settings.configure(DATABASES={"default": dj_database_url.config()})  # It reads DATABASE_URL.
left = None
while left != 0:
    try:
        with pglock.advisory("stock"):
            left = sell()
    except (db.Error, OSError) as error:
        print(error)
        db.connection.close()
    time.sleep(0.1)
