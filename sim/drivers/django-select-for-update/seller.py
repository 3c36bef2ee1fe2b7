"""Sells a stock under Django's select_for_update. It needs the tables stock (id, pieces) and orders (id)."""

import time

import dj_database_url
import django
from django.conf import settings
from django.db import Error, connection, models, transaction

work = 3  # Seconds.
settings.configure(DATABASES={"default": dj_database_url.config()})  # It reads DATABASE_URL.
django.setup()


class Stock(models.Model):
    pieces = models.IntegerField()

    class Meta:
        app_label, db_table = "shop", "stock"


left = None
while left != 0:
    try:
        with transaction.atomic():
            stock = Stock.objects.select_for_update().get(id=1)
            print("fencepost: acquired")
            try:
                if (left := stock.pieces) > 0:
                    time.sleep(work)
                    stock.pieces -= 1
                    stock.save()
                    connection.cursor().execute("INSERT INTO orders DEFAULT VALUES")
            finally:
                print("fencepost: released")
    except Error as error:
        print(error)
        connection.close()
    time.sleep(0.1)
