# After candlepin/candlepin#1247. A request reads its customer, locks the pool's row, and then counts the seats in use.
# Under REPEATABLE READ that count comes from the snapshot of the first read. `fixed` uses READ COMMITTED.
# A number after `setup` and `verify` is the size of the pool.
import os
import sys

import pymysql

mode, SEATS = sys.argv[1], int((sys.argv + [200])[2])
if mode == "load":
    os.execlp("sh", "sh", "-c", 'for u in $FENCEPOST_URLS; do curl -s -X POST --rate 5/s "$u/seat?n=[1-80]" & done; wait')


def connect():
    return pymysql.connect(
        host=os.environ["MYSQL_HOST"], port=int(os.environ["MYSQL_TCP_PORT"]), user="root", database="test", ssl_disabled=True
    )


def one(db, text):
    cursor = db.cursor()
    cursor.execute(text)
    return (cursor.fetchone() or [None])[0]


if mode == "setup":
    db = connect()
    for text in [
        "CREATE TABLE customer (id int PRIMARY KEY)",
        "INSERT INTO customer VALUES (1)",
        "CREATE TABLE pool (id int PRIMARY KEY, size int)",
        f"INSERT INTO pool VALUES (1, {SEATS})",
        "CREATE TABLE seat (id serial, pool int)",
        "COMMIT",
    ]:
        one(db, text)
elif mode == "verify":
    used = one(connect(), "SELECT count(*) FROM seat")
    print(used, "seats in use, of", SEATS)
    sys.exit(used > SEATS)
else:
    from http.server import BaseHTTPRequestHandler, HTTPServer

    db = connect()

    class Seats(BaseHTTPRequestHandler):
        def do_POST(self):
            global db
            status = 409
            try:
                db = db or connect()
                if mode == "fixed":
                    one(db, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED")
                one(db, "SELECT id FROM customer WHERE id = 1")
                size = one(db, "SELECT size FROM pool WHERE id = 1 FOR UPDATE")
                if one(db, "SELECT count(*) FROM seat WHERE pool = 1") < size:
                    one(db, "INSERT INTO seat (pool) VALUES (1)")
                    status = 201
                db.commit()
            except pymysql.Error:
                db, status = None, 503
            self.send_response_only(status)
            self.end_headers()

    HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Seats).serve_forever()
