"""Records what real clients and real servers say to each other: python3 record.py [SERVER ...]

It starts its own servers on 127.0.0.1. PATH needs postgres, initdb, mariadbd, mariadb, MySQL's mysqld, redis-server, etcd
and node. Python needs psycopg, asyncpg, pymysql, mysql-connector-python, redis and libmariadb.so.3. NODE_PATH needs mysql2.
A line of a recording has the bytes of one read: `>` from the client, `<` from the server.
"""

import asyncio
import contextlib
import ctypes
import datetime
import decimal
import http.client
import os
import pathlib
import select
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
import uuid

STOCK = "CREATE TABLE stock (id int PRIMARY KEY, n bigint, note text); INSERT INTO stock VALUES (1, 200, NULL)"


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as it:
        return it.getsockname()[1]


@contextlib.contextmanager
def server(create, start, user=None):
    data, port = tempfile.mkdtemp(), free_port()
    if user:
        shutil.chown(data, user)
    how = dict(shell=True, cwd=data, user=user, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    subprocess.run(create.format(data=data), check=True, **how)
    process = subprocess.Popen("exec " + start.format(data=data, port=port, other=free_port()), **how)
    try:
        while socket.socket().connect_ex(("127.0.0.1", port)):
            assert process.poll() is None, start
            time.sleep(0.2)
        time.sleep(2)
        yield port
    finally:
        process.terminate(), process.wait(), shutil.rmtree(data)


@contextlib.contextmanager
def recorded(name, port):
    """Gives a port that passes one connection on to the server."""
    listener, lines = socket.create_server(("127.0.0.1", 0)), []

    def relay():
        with listener.accept()[0] as near, socket.create_connection(("127.0.0.1", port)) as far:
            while data := (side := select.select([near, far], [], [])[0][0]).recv(1 << 16):
                text = "".join(chr(it) if 32 <= it < 127 and it != 37 else f"%{it:02x}" for it in data)
                lines.append(f"{'>' if side is near else '<'} {text[:-1] + '%20' if text[-1] == ' ' else text}\n")
                (far if side is near else near).sendall(data)

    thread = threading.Thread(target=relay, daemon=True)
    thread.start()
    yield listener.getsockname()[1]
    thread.join(5)
    pathlib.Path(__file__).with_name(name + ".bytes").write_text("".join(lines))


def postgres():
    import asyncpg
    import psycopg

    async def with_asyncpg(port):
        db = await asyncpg.connect(host="127.0.0.1", port=port, user="postgres", ssl=False)
        await db.fetch("SELECT id, n FROM stock WHERE id = $1", 1)
        await db.executemany("INSERT INTO stock (id, n, note) VALUES ($1, $2, $3)", [(7, -7, "é"), (8, 8, None)])
        values = True, decimal.Decimal("-12345.0670"), 1.5, uuid.UUID(int=255), datetime.datetime(2024, 2, 29, 1, 2, 3)
        await db.fetch("SELECT $1::bool a, $2::numeric b, $3::float8 c, $4::uuid d, $5::timestamp e", *values)
        async with db.transaction():
            cursor = await db.cursor("SELECT id FROM stock ORDER BY id")
            await cursor.fetch(2), await cursor.fetch(9)
        await db.close()

    start = "postgres -D {data} -p {port} -h 127.0.0.1 -k ''"
    with server("initdb --no-sync -A trust -U postgres -E UTF8 --no-locale -D {data}", start, "nobody" if os.getuid() == 0 else None) as port:
        with recorded("psycopg", port) as at, psycopg.connect(host="127.0.0.1", port=at, user="postgres", autocommit=True) as db:
            db.execute(STOCK)
            db.execute("CREATE ROLE app PASSWORD 'hunter2'")
            db.execute("SELECT pg_try_advisory_lock(%s)", [42])
            with db.transaction():
                db.execute("SELECT n FROM stock WHERE id = %s FOR UPDATE", [1], prepare=True)
                db.execute("UPDATE stock SET n = %s, note = %s WHERE id = %s", [199, "it's", 1])
                with db.cursor().copy("COPY stock (id, n) FROM STDIN") as copy:
                    copy.write_row((2, 5)), copy.write_row((3, 6))
            with contextlib.suppress(psycopg.Error):
                db.execute("SELECT 1; SELECT 1 / 0; DELETE FROM stock")
            with contextlib.suppress(psycopg.Error), db.pipeline():
                for key in 4, 1, 5:
                    db.execute("INSERT INTO stock (id) VALUES (%s)", [key])
            with contextlib.suppress(psycopg.Error):
                db.execute("UPDATE missing SET n = %s", [1])
            db.execute("PREPARE sell (int) AS UPDATE stock SET n = n - 1 WHERE id = $1; EXECUTE sell(1)")
        with recorded("asyncpg", port) as at:
            asyncio.run(with_asyncpg(at))


def with_libmariadb(port):
    """Only this client has MariaDB's bulk command and its cached columns."""
    c, pointer = ctypes.CDLL("libmariadb.so.3"), ctypes.c_void_p
    c.mysql_init.restype = c.mysql_stmt_init.restype = pointer
    c.mysql_error.restype = ctypes.c_char_p
    db = pointer(c.mysql_init(None))
    assert c.mysql_real_connect(db, b"127.0.0.1", b"root", None, b"test", port, None, ctypes.c_ulong(0)), c.mysql_error(db)

    def run(sql, values, is_direct=False):
        statement, array = pointer(c.mysql_stmt_init(db)), (ctypes.c_int * len(values))(*values)
        # MYSQL_BIND has the address of the value at byte 16, and its type at byte 96.
        bind = (ctypes.c_uint64 * 14)()
        bind[2], bind[12] = ctypes.addressof(array), 3
        if is_direct:
            c.mysql_stmt_attr_set(statement, 200, ctypes.byref(ctypes.c_uint(1)))
        else:
            assert not c.mysql_stmt_prepare(statement, sql, ctypes.c_ulong(len(sql)))
        if len(values) > 1:
            c.mysql_stmt_attr_set(statement, 201, ctypes.byref(ctypes.c_uint(len(values))))
        c.mysql_stmt_bind_param(statement, bind)
        assert not (c.mariadb_stmt_execute_direct(statement, sql, ctypes.c_size_t(len(sql))) if is_direct else c.mysql_stmt_execute(statement))
        c.mysql_stmt_store_result(statement), c.mysql_stmt_close(statement)

    run(b"SELECT n, note FROM stock WHERE id = ?", [1])
    run(b"INSERT INTO stock (id) VALUES (?)", [11, 12, 13])
    run(b"DELETE FROM stock WHERE id = ?", [12], is_direct=True)
    c.mysql_close(db)


def mariadb():
    import pymysql

    create = "mariadb-install-db --no-defaults --datadir={data} --auth-root-authentication-method=normal --innodb-log-file-size=8M"
    start = "mariadbd --no-defaults --datadir={data} --user=root --port={port} --bind-address=127.0.0.1 --socket= --innodb-log-file-size=8M"
    with server(create, start) as port:
        with recorded("pymysql", port) as at, tempfile.NamedTemporaryFile("w") as file:
            flags = dict(client_flag=pymysql.constants.CLIENT.MULTI_STATEMENTS, local_infile=True, ssl_disabled=True)
            db = pymysql.connect(host="127.0.0.1", port=at, user="root", database="test", **flags)
            run = db.cursor().execute
            run(STOCK)
            run("CREATE PROCEDURE look() BEGIN SELECT n FROM stock; SELECT 2; END")
            run("SELECT GET_LOCK(%s, 10)", ["item:1"])
            run("CALL look(); SELECT note FROM stock WHERE id = 1")
            run("# one piece\nUPDATE IGNORE stock SET note = \"done; update alice\" WHERE id = 1")
            with contextlib.suppress(pymysql.Error):
                run("INSERT INTO stock (id) VALUES (1); DELETE FROM stock")
            print("2\t5", file=file, flush=True)
            run(f"LOAD DATA LOCAL INFILE '{file.name}' INTO TABLE stock (id, n)")
            db.commit(), db.close()
        with recorded("mariadb-compressed", port) as at:
            sql = f"BEGIN; UPDATE stock SET note = '{'long ' * 30}' WHERE id = 2; SELECT note FROM stock WHERE id = 2; COMMIT"
            subprocess.run(f"mariadb --no-defaults -h127.0.0.1 -P{at} -uroot --skip-ssl --compress test -e".split() + [sql], check=True, capture_output=True)
        with recorded("libmariadb", port) as at:
            with_libmariadb(at)


def mysql():
    import mysql.connector

    options = "mysqld --no-defaults --user=root --datadir={data}/data --innodb-redo-log-capacity=8M --performance-schema=OFF --skip-log-bin"
    with server(options + " --initialize-insecure", options + " --port={port} --bind-address=127.0.0.1 --socket= --mysqlx=OFF") as port:
        with recorded("mysql-connector", port) as at:
            db = mysql.connector.connect(host="127.0.0.1", port=at, user="root", use_pure=True, ssl_disabled=True)
            cursor = db.cursor()
            for sql in ["CREATE DATABASE test", "USE test", "CREATE USER app IDENTIFIED BY 'hunter2'", *STOCK.split(";")]:
                cursor.execute(sql)
            cursor.add_attribute("trace", "abc")
            cursor.execute("UPDATE stock SET n = 199 WHERE id = 1")
            cursor = db.cursor(prepared=True)
            cursor.add_attribute("trace", "abc")
            cursor.execute("SELECT n, note, TIMESTAMP '2024-02-29 01:02:03' t FROM stock WHERE id = %s", [1]), cursor.fetchall()
            db.commit(), db.close()
        with recorded("mysql2-compressed", port) as at:
            subprocess.run(["node", "-e", """(async () => {
                const db = await require('mysql2/promise').createConnection(
                    {host: '127.0.0.1', port: %d, user: 'root', database: 'test', compress: true});
                await db.execute('UPDATE stock SET n = ?, note = ? WHERE id = ?', [198, 'sold', 1]);
                await db.execute('SELECT n FROM stock WHERE id = ?', [1]);
                await db.query('SELECT note FROM stock');
                await db.end();
            })()""" % at], check=True)


def redis():
    import redis

    with server("true", "redis-server --port {port} --bind 127.0.0.1 --requirepass hunter2") as port:
        for version in 2, 3:
            with recorded(f"resp{version}", port) as at:
                db = redis.Redis("127.0.0.1", at, password="hunter2", protocol=version)
                db.flushall(), db.set("lock", "me", nx=True, px=1000), db.set("lock", "you", nx=True), db.getdel("lock")
                db.pipeline().hset("item", "n", 200).hgetall("item").exists("a", "b").execute()
                db.eval("return {1, {2, 3}}", 1, "item", "x")
                with contextlib.suppress(redis.ResponseError):
                    db.incr("item")
                listener = db.pubsub()
                listener.subscribe("a", "b"), listener.unsubscribe(), listener.ping()
                for _ in range(5):
                    listener.get_message(timeout=1)
                db.connection_pool.disconnect()


def etcd():
    start = "etcd --listen-client-urls http://127.0.0.1:{port} --advertise-client-urls http://127.0.0.1:{port} --listen-peer-urls http://127.0.0.1:{other}"
    with server("true", start) as port, recorded("etcd", port) as at:
        client = http.client.HTTPConnection("127.0.0.1", at)
        for request in [
            ("POST", "/v3/lease/grant", '{"TTL": 9, "ID": 7}'),
            ("POST", "/v3/lease/keepalive", iter([b'{"ID"', b": 7}"])),
            ("HEAD", "/version", None),
            ("GET", "/missing/17?token=hunter2", None),
        ]:
            client.request(*request), client.getresponse().read()
        client.close()


for name in sys.argv[1:] or ["postgres", "mariadb", "mysql", "redis", "etcd"]:
    globals()[name]()
