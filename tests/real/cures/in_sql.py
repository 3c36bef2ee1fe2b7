"""Experiments for cures in SQL. Each gets the printed code or `None`, and returns whether the failure shows."""

import contextlib
import ctypes
import re
import secrets
import socket
import struct
import time
from concurrent.futures import ThreadPoolExecutor, wait

from fixtures import until
from places import without_place
from psycopg.conninfo import conninfo_to_dict
from servers import ERRORS

WRITE, ORDER = "UPDATE stock SET items", "INSERT INTO orders (stock_id) VALUES (:id)"
PLAIN = f"SELECT items FROM stock WHERE id = :id; {WRITE} = :items WHERE id = :id; {ORDER}; COMMIT;"
DRAWS_TOKEN = "63 new random bits"
SO_ATTACH_FILTER = 26
DROP_ALL = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))  # The BPF program `return 0`.


def statements(code):
    return [it.strip() for it in re.sub("--.*", "", code).split(";") if it.strip()]


def run(connection, code):
    """Returns the last value that the statements select."""
    cursor, value = connection.cursor(), None
    for text in statements(code):
        cursor.execute(text)
        value = cursor.fetchone()[0] if cursor.description else value
    return value


def execute(cursor, text, values):
    """Returns the number of rows. A read of the stock puts its token, and the items after a sale, into `values`."""
    cursor.execute(re.sub(r":(\w+)", r"%(\1)s", text), values)
    if "FROM stock" in text and cursor.rowcount:
        values.update(zip((it[0] for it in cursor.description), cursor.fetchone()))
        values["items"] -= 1
    return cursor.rowcount


def set_up(database, code):
    """Runs the lines whose comments say `migration`, and returns the others. Each comment then follows its statements."""
    code = re.sub(r"\n(?=WHERE )", " ", code)
    code = re.sub(r"^(--.*:)\n(.*)", r"\2 \1", code, flags=re.M)
    once = re.compile("^.*--.* migration.*\n", re.M)
    run(database.connect(), "".join(once.findall(code)))
    return once.sub("", code)


def steps(code):
    """Returns each statement, and the statement with which its comment tells a buyer to stop if it finds no row.

    Code that does not say where the order's row goes gets it before the write, which is the worst place.
    """
    if ORDER not in code:
        code = code.replace(WRITE, f"{ORDER}; {WRITE}")
    found = []
    for line in code.splitlines():
        comment = line.partition("--")[2]
        ending = ("ROLLBACK" if "ROLLBACK" in comment else "COMMIT") if re.search("(0 rows|no row)[:,] ", comment) else None
        found += [(text, ending if text.startswith(("SELECT", "UPDATE")) else None) for text in statements(line)]
    return found


class Order:
    """Runs statements up to the write of the stock. `finish` runs the rest."""

    def __init__(self, connection, code, token=None):
        self.cursor, self.rest = connection.cursor(), steps(code)
        self.values = {"id": 1, "token": secrets.randbits(63) if DRAWS_TOKEN in code else token}
        while not self.rest[0][0].startswith(WRITE):
            if " stock " in (text := self.step()):
                assert self.cursor.rowcount == 1, f"the store refuses the newest holder: {text}"
        if self.values.get("items", 0) < 0 and "0 items" in code:
            self.rest = [("COMMIT", None)]

    def step(self):
        text, ending = self.rest.pop(0)
        if not execute(self.cursor, text, self.values) and ending:
            self.rest = [(ending, None)]
        return text

    def run_to_commit(self):
        while self.rest[0][0] != "COMMIT":
            self.step()

    def finish(self):
        with contextlib.suppress(*ERRORS):
            while self.rest:
                self.step()


def oversells(database, orders, had=10):
    for order in orders:
        order.finish()
    assert database.sold() > 0, "a cure has to sell"
    return database.sold() + database.left() != had


def race(servers, code, name):
    database = getattr(servers, name).fresh(1)
    code = set_up(database, code or PLAIN)
    return oversells(database, [Order(database.connect(), code) for _ in range(2)], had=1)


def lost_session(servers, code, name):
    database, orders = getattr(servers, name).fresh(), []
    count, _, fence = set_up(database, code).partition("UPDATE stock") if code else ("", "", "")
    for _ in range(2):
        connection = database.connect()
        run(connection, database.lock)
        token = run(connection, count)
        orders.append(Order(database.connect(), "UPDATE stock" + fence if code else PLAIN, token))
        database.end_session(connection)
    return oversells(database, orders)


def own_connection(servers, code, name):
    """The first buyer loses its session. The third one has read the table before the order of the second."""
    database = getattr(servers, name).fresh()
    first, second, third = (database.connect() for _ in range(3))
    run(third, "SELECT items FROM stock")

    def begin(connection):
        run(connection, "" if code else database.lock)
        return Order(connection, code) if code else Order(database.connect(), PLAIN)

    def orders():
        late = begin(first)
        database.end_session(first)
        yield from (begin(second), late)
        if code:
            yield begin(third)

    return oversells(database, orders())


def kept_by_session(servers, code):
    """A pooler gives the release to another session than the one that has the lock."""
    database = servers.postgresql.fresh()
    connection = database.connect()
    begin, end = (code or f"{database.lock}; /* the work */ COMMIT").split("/* the work */")
    run(connection, begin)
    assert not database.ask(database.try_lock)
    run(connection, end)
    run(database.connect(), "SELECT pg_advisory_unlock(42)")
    return not database.ask(database.try_lock)


def stays_taken(database, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if database.ask(database.try_lock):
            return False
        time.sleep(0.2)
    return True


def socket_of(connection):
    return socket.fromfd(connection.fileno(), socket.AF_INET, socket.SOCK_STREAM)


def drop_incoming(connection):
    with socket_of(connection) as own:
        own.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", 1, ctypes.addressof(DROP_ALL)))


def lost_server(servers, code):
    """Whether a client waits on for the lock when no more packets come from the server's host."""
    database = servers.postgresql.fresh()
    run(database.connect(), database.lock)
    connection = database.connect(**conninfo_to_dict(without_place(code or "")))
    backend = connection.info.backend_pid
    with ThreadPoolExecutor() as threads, socket_of(connection) as own:
        request = threads.submit(run, connection, database.lock)
        until("the wait", database.waiting)
        time.sleep(1)  # The server acknowledges the request, so only keepalives can show the loss.
        drop_incoming(connection)
        assert not wait([request], 20).done, "the client gives up too soon"
        if hangs := not wait([request], 15).done:
            own.shutdown(socket.SHUT_RDWR)
    assert isinstance(request.exception(), ERRORS)
    database.ask(f"SELECT pg_terminate_backend({backend}, 10000)")
    return hangs


def silent_host(servers, code):
    database = servers.postgresql.fresh()
    connection = database.connect()
    run(connection, f"{code or ''}\n; ROLLBACK; {database.lock}")
    drop_incoming(connection)
    is_stuck = stays_taken(database, 25)
    database.end_session(connection)
    return is_stuck


def idle_holder(servers, code):
    """The time-out is a hundredth of what the session has, so that the test does not wait for minutes."""
    database = servers.mariadb.fresh()
    run(database.connect(), f"{code or ''}\n; SET SESSION wait_timeout = @@wait_timeout DIV 100; {database.lock}")
    return stays_taken(database, 6)


def unreplicated_commit(servers, code):
    """Whether the server confirms an order that no standby has. `psql` commits each statement."""
    database = servers.postgresql.fresh()
    run(database.connect(autocommit=True), code or "")
    time.sleep(1)  # The server's processes read the new settings.
    with ThreadPoolExecutor() as threads:
        is_confirmed = bool(wait([threads.submit(Order(database.connect(), PLAIN).finish)], 3).done)
        run(database.connect(autocommit=True), "ALTER SYSTEM RESET ALL; SELECT pg_reload_conf()")
    return is_confirmed
