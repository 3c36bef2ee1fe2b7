# A service marks the row of an item while it sells a piece. After a crash, the other items still sell.
# `fixed` takes over a mark that is older than a minute.
import os
import socket
import sys

import psycopg

mode, ITEMS, STOCK = sys.argv[1], 4, 100
sql = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True).execute


def buy(item):
    free = "taken IS NULL" + (" OR taken < now() - interval '1 min'" if mode == "fixed" else "")
    if not sql(f"UPDATE item SET taken = now() WHERE id = %s AND ({free})", [item]).rowcount:
        return 429
    sql("UPDATE item SET stock = stock - 1, sold = sold + 1 WHERE id = %s", [item])
    sql("UPDATE item SET taken = NULL WHERE id = %s", [item])
    return 200


if mode == "setup":
    sql(f"CREATE TABLE item AS SELECT id, {STOCK} stock, 0 sold, NULL::timestamptz taken FROM generate_series(0, {ITEMS - 1}) id")
elif mode == "verify":
    sys.exit(sql(f"SELECT 1 FROM item WHERE stock + sold <> {STOCK}").rowcount)
else:
    door = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
    while True:
        with door.accept()[0] as guest:
            if request := guest.recv(999):
                guest.sendall(b"HTTP/1.0 %d -\r\n\r\n" % buy(int(request.split()[1].split(b"?")[1]) % ITEMS))
