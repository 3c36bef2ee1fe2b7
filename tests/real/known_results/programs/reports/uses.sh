#!/bin/sh
# The tables of services.py. `uses.sh verify` fails if an item was used twice.
if [ "$1" = verify ]; then
    test 0 = "$(psql -Atc 'SELECT count(*) - count(DISTINCT item) FROM uses')"
else
    psql -qc 'CREATE TABLE uses (item int);
        CREATE TABLE items AS SELECT generate_series(1, 500) id, false used;
        CREATE TABLE lines AS SELECT id, id / 2 item FROM items'
fi
