# usage: batch.py hidden|slow ROWS. Both insert so many rows in one batch. `hidden` has a mistake, and `slow` has none.
import asyncio
import os
import socket
import sys
import time

import asyncpg

mode, rows = sys.argv[1], [(it,) for it in range(int(sys.argv[2]))]

server = socket.create_connection(("127.0.0.1", int(os.environ["REDIS_URL"].split(":")[2].split("/")[0])))


def redis(line):
    server.sendall(line.encode() + b"\r\n")
    return server.recv(99) or sys.exit(1)


async def main():
    db, left = await asyncpg.connect(os.environ["DATABASE_URL"], ssl=False), None
    if mode == "hidden":
        await db.executemany("insert into log values($1)", rows)
    while left != 0:
        while redis(f"SET lock {os.environ['FENCEPOST_COPY']} NX PX 10000") != b"+OK\r\n":
            time.sleep(0.13)
        left = await db.fetchval("SELECT n FROM stock")
        time.sleep(0.1)
        if left and mode == "hidden":  # The mistake: two writes without a transaction.
            await db.execute("UPDATE stock SET n = $1", left - 1)
            await db.execute("UPDATE stock SET sold = sold + 1")
        elif left:  # No mistake.
            began = time.time()
            await db.executemany("insert into log values($1)", rows)
            print(f"the batch took {time.time() - began:.2f} s")
            await db.execute("UPDATE stock SET n = $1, sold = sold + 1", left - 1)
        redis("DEL lock")
        time.sleep(0.3)


asyncio.run(main())
