"""Sells the stock of a shop under GET_LOCK, until nothing is left."""

import os
import time
from urllib.request import urlopen

import pymysql

work = 3  # Seconds.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


place = {"host": os.environ["MYSQL_HOST"], "user": "root", "ssl_disabled": True}
left = None
while left != 0:
    try:
        connection = pymysql.connect(**place)
        with connection, connection.cursor() as cursor:
            cursor.execute("SET SESSION wait_timeout = 5")
            while left != 0 and cursor.execute("SELECT GET_LOCK('stock', 3600)") and cursor.fetchone() == (1,):
                print("fencepost: acquired")
                try:
                    if (left := int(shop("/stock"))) > 0:
                        time.sleep(work)
                        shop(f"/order?left={left - 1}", b"")
                finally:
                    print("fencepost: released")
                    cursor.execute("SELECT RELEASE_LOCK('stock')")
    except (pymysql.Error, OSError) as error:
        print(error)
    time.sleep(0.1)
