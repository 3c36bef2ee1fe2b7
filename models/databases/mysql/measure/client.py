"""A client with one connection that it never replaces, or with the connections of a pool."""

from __future__ import annotations

import contextlib
import socket
from pathlib import Path

import pymysql  # type: ignore[import-untyped]
from servers import HOST
from sqlalchemy.pool import QueuePool

STATEMENTS = {
    "lock": "SELECT GET_LOCK('stock', 3600)",
    "try-lock": "SELECT GET_LOCK('stock', 0)",
    "lock-within-400ms": "SELECT GET_LOCK('stock', 0.4)",
    "lock-within-1s": "SELECT GET_LOCK('stock', 1)",
    "lock-within-1500ms": "SELECT GET_LOCK('stock', 1.5)",
    "lock-within-minus-1s": "SELECT GET_LOCK('stock', -1)",
    "other-lock": "SELECT GET_LOCK('other', 3600)",
    "unlock": "SELECT RELEASE_LOCK('stock')",
    "begin": "BEGIN",
    "commit": "COMMIT",
    "rollback": "ROLLBACK",
    "token": "UPDATE tokens SET last = LAST_INSERT_ID(last + 1)",
    "read": "SELECT pieces FROM stock",
    "write-4": "UPDATE stock SET pieces = 4",
    "write-3": "UPDATE stock SET pieces = 3",
    "show-wait-timeout": "SELECT @@wait_timeout",
    "show-keepalive-minutes": "SELECT 1",
    "show-cluster": "SELECT GROUP_CONCAT(variable_value ORDER BY variable_name SEPARATOR '/')"
    " FROM information_schema.global_status WHERE variable_name IN ('wsrep_cluster_size', 'wsrep_cluster_status')",
}
# The driver's own codes for a connection that has ended.
CLOSED = {0, 2003, 2006, 2013}


def connect(ports: list[int], takes_replica: bool = False) -> pymysql.Connection:
    """Takes the first server that answers and is not read-only."""
    for port in ports:
        with contextlib.suppress(pymysql.OperationalError):
            connection = pymysql.connect(host=HOST, port=port, user="buyer", database="shop", autocommit=True, ssl_disabled=True)
            cursor = connection.cursor()
            cursor.execute("SELECT @@read_only")
            if takes_replica or cursor.fetchone() in [(0,), ("OFF",)]:
                return connection
    raise pymysql.OperationalError(2003)


def new_pool(ports: list[int]) -> QueuePool:
    return QueuePool(lambda: connect(ports), max_overflow=0, use_lifo=True)


class Client:
    def __init__(self, ports: list[int], pool: QueuePool | None, takes_replica: bool) -> None:
        self.ports = ports
        self.pool = pool
        self.takes_replica = takes_replica
        self.connection: pymysql.Connection | None = None

    def ask(self, statement: str) -> str:
        try:
            if self.pool:
                with contextlib.closing(self.pool.connect()) as lent:
                    return answer(lent.cursor(), statement)
            self.connection = self.connection or connect(self.ports, self.takes_replica)
            result = answer(self.connection.cursor(), statement)
            return keepalive_minutes(self.connection) if statement == "show-keepalive-minutes" else result
        except pymysql.MySQLError as error:
            return "closed" if error.args[0] in CLOSED else f"error-{error.args[0]}"

    def own_port(self) -> int:
        if not (self.connection and self.connection._sock):
            raise SystemExit("only a client with an open connection of its own can be cut off")
        return int(self.connection._sock.getsockname()[1])

    def kill(self) -> None:
        """Ends the connection without a goodbye, as the kernel does for a killed process."""
        if self.connection and self.connection._sock:
            with contextlib.suppress(OSError):
                self.connection._sock.shutdown(socket.SHUT_RDWR)


def answer(cursor: pymysql.cursors.Cursor, statement: str) -> str:
    cursor.execute(STATEMENTS[statement])
    if row := cursor.fetchone():
        return "NULL" if row[0] is None else str(row[0])
    return str(cursor.lastrowid) if statement == "token" else "ok"


def keepalive_minutes(connection: pymysql.Connection) -> str:
    """Reads the kernel's timer on the server's end of the connection. Timer 2 is that of keepalives."""
    ends = [f"0100007F:{port:04X}" for port in (connection.port, connection._sock.getsockname()[1])]
    for _ in range(1000):
        row = next(row for row in map(str.split, Path("/proc/net/tcp").read_text().splitlines()) if row[1:3] == ends)
        timer, hundredths = (int(part, 16) for part in row[5].split(":"))
        # Timer 1 runs until the client has acknowledged the last answer.
        if timer != 1:
            break
    return str(round(hundredths / 6000)) if timer == 2 else "none"
