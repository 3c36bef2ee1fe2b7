"""Sells one piece. It prints nothing and knows nothing of fencepost. The argument picks the way of locking."""

import os
import sys

import dj_database_url
import django
import redis
from django.conf import settings
from django.db import connection, models, transaction

database = dj_database_url.config()
if sys.argv[1].startswith("right_"):
    # Without this, a copy that gets no reply within its transaction keeps its row lock for ever.
    database["OPTIONS"] = {"options": "-c idle_in_transaction_session_timeout=60s"}
settings.configure(DATABASES={"default": database})
django.apps.apps.populate([])
cache = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=None)
lock = cache.lock("stock", timeout=30, sleep=0.5, raise_on_release_error=False)


class Stock(models.Model):
    left, token = models.IntegerField(), models.IntegerField()

    class Meta:
        app_label, db_table = "shop", "stock"


class Order(models.Model):
    class Meta:
        app_label, db_table = "shop", "orders"


def sell(rows=Stock.objects, may=lambda: True):
    stock = rows.get()
    if stock.left > 0 and may():
        stock.left -= 1
        stock.save()
        Order.objects.create()


def sql(text):
    with connection.cursor() as cursor:
        cursor.execute(text)


def release_before_commit():
    with transaction.atomic(), lock:
        sell()


def advisory_before_commit():
    with transaction.atomic():
        sql("select pg_advisory_lock(1)")
        sell()
        sql("select pg_advisory_unlock(1)")


def check_then_act():
    if Stock.objects.get().left > 0:
        with lock, transaction.atomic():
            Stock.objects.update(left=models.F("left") - 1)
            Order.objects.create()


def late_write():
    with lock, transaction.atomic():
        sell(may=lock.owned)


def fenced(on_read):
    with lock:
        token = cache.incr("token")
        mine = Stock.objects.filter(token__lte=token)
        if on_read and not mine.filter(token__lt=token).update(token=token):
            return
        left = Stock.objects.get().left
        with transaction.atomic():
            if left > 0 and mine.update(left=left - 1, token=token):
                Order.objects.create()


def token_on_write_only():
    fenced(False)


def right_token():
    fenced(True)


def right_for_update():
    with transaction.atomic():
        sell(Stock.objects.select_for_update())


def right_xact_lock():
    with transaction.atomic():
        sql("select pg_advisory_xact_lock(1)")
        sell()


globals()[sys.argv[1]]()
