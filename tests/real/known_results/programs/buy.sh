#!/bin/sh
# The load: $1 orders (default 70) from each copy.
for u in $FENCEPOST_URLS; do curl -s --rate 5/s "$u/buy?[1-${1:-70}]" & done; wait
