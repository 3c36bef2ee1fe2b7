"""Sends its arguments as statements, forty times. It leaves out the rest of a round after one that changes no row."""

import os
import sys
import time

import psycopg

time.sleep(0.07 * int(os.environ["FENCEPOST_COPY"]))
database = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
for _ in range(40):
    try:
        all(database.execute(it).rowcount for it in sys.argv[1:])
    except psycopg.ProgrammingError as error:
        print(error)
    time.sleep(float(os.environ["BREAK"]))
