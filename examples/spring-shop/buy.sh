#!/bin/sh
# One customer for each copy of the shop. Each orders 80 times, five times a second.
for url in $FENCEPOST_URLS; do
    curl --silent --request POST --rate 5/s "$url/buy?n=[1-80]" &
done
wait
