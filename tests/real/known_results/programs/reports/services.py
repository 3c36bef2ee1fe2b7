"""Small services whose items may be used once. The first argument picks one. Needs psycopg2."""
import os
import socket
import sys

import psycopg2

db = psycopg2.connect("")
db.autocommit = True


def sql(text, *values):
    cursor = db.cursor()
    cursor.execute(text, values)
    return cursor.fetchone() if cursor.description else None


def redis(command):
    with socket.create_connection(("127.0.0.1", 6379)) as server:
        words = command.split()
        server.sendall((f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode())
        return server.recv(999).decode().strip()


def quota(n):
    """Wrong: it counts and then inserts, without a lock."""
    if sql("SELECT count(*) FROM uses WHERE item = %s", n)[0] == 0:
        sql("INSERT INTO uses VALUES (%s)", n)


def coupon(n):
    """Wrong: it reads a flag and then sets it, without a lock."""
    sql("BEGIN")
    if not sql("SELECT used FROM items WHERE id = %s", n)[0]:
        sql("INSERT INTO uses VALUES (%s)", n)
        sql("UPDATE items SET used = true WHERE id = %s", n)
    sql("COMMIT")


def late_expiry(n):
    """Wrong: a crash between SETNX and EXPIRE locks the item for ever."""
    if redis(f"SETNX lock:{n} 1") != ":1":
        return 409
    redis(f"EXPIRE lock:{n} 30")
    try:
        quota(n)
    finally:
        redis(f"DEL lock:{n}")


def try_lock(n):
    """Right: one lock for each item. The loser gets 409."""
    if redis(f"SET lock:{n} 1 NX EX 30") != "+OK":
        return 409
    try:
        quota(n)
    finally:
        redis(f"DEL lock:{n}")


def heartbeat(n):
    """As quota. It also reports the machine's load, as the heartbeat of a Celery worker does."""
    redis("SET load %s,%s,%s" % os.getloadavg())
    quota(n)


def joined(n):
    """As coupon. It reads the flag through a join, as an ORM does."""
    sql("BEGIN")
    if not sql("SELECT lines.id, items.used FROM lines JOIN items ON items.id = lines.item WHERE lines.id = %s", 2 * n + int(os.environ["FENCEPOST_COPY"]) - 1)[1]:
        sql("UPDATE items SET used = true WHERE id = %s", n)
        sql("INSERT INTO uses VALUES (%s)", n)
    sql("COMMIT")


listener = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
while True:
    with listener.accept()[0] as client:
        try:
            item = int(client.recv(999).split()[1][1:])
            status = globals()[sys.argv[1]](item) or 200
        except (OSError, IndexError):
            status = 500
        except psycopg2.Error:
            status, db = 500, psycopg2.connect("")
            db.autocommit = True
        try:
            client.sendall(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\nConnection: close\r\n\r\n" % status)
        except OSError:
            pass
