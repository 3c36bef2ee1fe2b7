#!/bin/sh
# twice.sh PATHS LAG: each copy gets the same requests, LAG seconds after the copy before it.
for url in $FENCEPOST_URLS; do
    curl -s -m 20 -X POST --rate 5/s "$url/$1" &
    sleep "$2"
done
wait
