import redis
from django.conf import settings
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.urls import path

from shop.models import Item, Order

cache = redis.Redis.from_url(settings.REDIS_URL)


def buy(request: HttpRequest) -> HttpResponse:
    with transaction.atomic(), cache.lock("stock", timeout=10):
        item = Item.objects.get()
        if item.stock == 0:
            return HttpResponse("sold out\n", status=409)
        item.stock -= 1
        item.save()
        Order.objects.create(item=item)
    return HttpResponse("thank you\n")


urlpatterns = [path("buy", buy)]
