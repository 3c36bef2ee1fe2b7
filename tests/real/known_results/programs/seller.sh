#!/bin/sh
# A correct worker that needs only redis-cli and curl.
left=1
while [ "$left" != 0 ]; do
    until [ "$(redis-cli -u "$REDIS_URL" SET lock 1 NX PX 10000)" = OK ]; do sleep 0.3; done
    echo fencepost: acquired
    left=$(curl -s "$SHOP_URL/stock"); sleep 0.2
    [ "$left" = 0 ] || curl -s -d '' "$SHOP_URL/order?left=$((left - 1))"
    echo fencepost: released
    redis-cli -u "$REDIS_URL" DEL lock; sleep 0.4
done
