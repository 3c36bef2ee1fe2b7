# After vendurehq/vendure#3708. A scheduled task marks its row as taken. If the worker dies, the task never runs again.
# `fixed` first clears a mark that is older than the period.
import os
import sys
import time

import psycopg

mode, PERIOD = sys.argv[1], 10
db = None


def sql(text, *values):
    global db
    if db is None or db.closed:
        db = psycopg.connect(os.environ["DATABASE_URL"])
        db.autocommit = True
    cursor = db.cursor()
    cursor.execute(text, values or None)
    return cursor


if mode == "setup":
    sql("CREATE TABLE chore (taken timestamptz); INSERT INTO chore VALUES (NULL); CREATE TABLE report (id serial, slot bigint, at timestamptz DEFAULT now())")
elif mode == "verify":
    runs, slots = sql("SELECT count(*), count(DISTINCT slot) FROM report").fetchone()
    print(runs, "runs in", slots, "periods")
    sys.exit(runs != slots)
else:
    while True:
        slot = int(time.time() // PERIOD) + 1
        time.sleep(max(0, slot * PERIOD - time.time()))
        try:
            if mode == "fixed":
                sql("UPDATE chore SET taken = NULL WHERE taken < now() - %s * interval '1 s'", PERIOD)
            if sql("UPDATE chore SET taken = now() WHERE taken IS NULL").rowcount:
                try:
                    time.sleep(4)  # The task.
                    sql("INSERT INTO report (slot) VALUES (%s)", slot)
                finally:
                    sql("UPDATE chore SET taken = NULL")
        except psycopg.Error as error:
            print(error)
