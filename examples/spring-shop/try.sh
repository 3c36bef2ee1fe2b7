#!/bin/sh
# Tries two copies of the shop: `./try.sh LOCK OPTION…`. Without arguments, it compares four locks.
if [ $# = 0 ]; then
    for run in 'synchronized none' 'redisson pause' 'curator pause' 'curator-token pause'; do
        echo "${run% *}, --faults ${run#* }"
        "$0" "${run% *}" --faults "${run#* }" --repeat 1 | grep -E '^level|sold and' || exit
    done
    exit
fi
lock=$1 servers=redis
shift
case $lock in curator*) servers=zookeeper ;; esac
exec fencepost try --copies 2 --on "$servers" --with postgres --setup 'psql -f schema.sql' --load ./buy.sh --verify ./books.sh \
    "$@" -- ./shop.sh "--lock=$lock"
