#!/bin/sh
# Sells three pieces under a row lock. The fourth order never ends its transaction.
for work in 0.1 0.1 0.1 9999; do
    echo 'BEGIN; SELECT n FROM stock FOR UPDATE;'
    sleep "$work"
    echo 'UPDATE stock SET n = n - 1; COMMIT;'
    sleep 0.2
done | psql
