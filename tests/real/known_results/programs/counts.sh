#!/bin/sh
# Fails unless the counts of the items add up to `sold`.
echo "$(redis-cli get accepted) accepted"
counted=$(seq -f count:%g 0 23 | xargs redis-cli mget | awk '{ sum += $1 } END { print sum }')
sold=$(redis-cli get sold)
[ "$counted" = "${sold:-0}" ]
