"""A client of PostgreSQL's simple query protocol. It has no timeouts, retries or keepalives of its own."""

from __future__ import annotations

import contextlib
import socket
import struct

TOKEN = "SELECT nextval('tokens')"
STATEMENTS = {
    "begin": "BEGIN",
    "commit": "COMMIT",
    "rollback": "ROLLBACK",
    "lock": f"{TOKEN} FROM pg_advisory_lock(1)",
    "lock-within-1s": f"SET LOCAL lock_timeout = '1s'; {TOKEN} FROM pg_advisory_lock(1)",
    "try-lock": f"{TOKEN} WHERE pg_try_advisory_lock(1)",
    "xact-lock": f"{TOKEN} FROM pg_advisory_xact_lock(1)",
    "try-xact-lock": f"{TOKEN} WHERE pg_try_advisory_xact_lock(1)",
    "unlock": "SELECT pg_advisory_unlock(1)",
    "for-update": f"{TOKEN} FROM (SELECT FROM stock FOR UPDATE) AS locked",
    "nowait": f"{TOKEN} FROM (SELECT FROM stock FOR UPDATE NOWAIT) AS locked",
    "skip-locked": f"{TOKEN} FROM (SELECT FROM stock FOR UPDATE SKIP LOCKED) AS locked",
    "read": "SELECT pieces FROM stock",
    "write-4": "UPDATE stock SET pieces = 4",
    "write-3": "UPDATE stock SET pieces = 3",
    "show-keepalives": "SELECT string_agg(setting, '/' ORDER BY name) FROM pg_settings WHERE name ~ '^tcp_keepalives'",
}
PROTOCOL_3 = 3 << 16


class Client:
    def __init__(self, address: str, ports: list[int]) -> None:
        self.address = address
        self.ports = ports
        self.socket: socket.socket | None = None
        self.is_on_standby = False

    def ask(self, statement: str) -> str:
        try:
            connection = self.socket or self.connect()
            connection.sendall(b"Q" + sized(STATEMENTS[statement].encode() + b"\0"))
            return self.answer(connection)
        except OSError:
            return "closed"

    def connect(self) -> socket.socket:
        """Takes the first server that is no standby, like `target_session_attrs=primary`."""
        for port in self.ports:
            with contextlib.suppress(OSError):
                self.socket = socket.create_connection(("127.0.0.1", port), source_address=(self.address, 0))
                self.socket.sendall(sized(struct.pack("!I", PROTOCOL_3) + b"user\0postgres\0\0"))
                self.answer(self.socket)
                if not self.is_on_standby:
                    return self.socket
        raise ConnectionError

    def answer(self, connection: socket.socket) -> str:
        value, answer = "no-row", ""
        while True:
            kind, length = struct.unpack("!cI", read(connection, 5))
            body = read(connection, length - 4)
            if kind == b"S" and body.startswith(b"in_hot_standby"):
                self.is_on_standby = body.endswith(b"\0on\0")
            elif kind == b"D":
                value = body[6:].decode()
            elif kind == b"C":
                answer = value if body.startswith(b"SELECT") else body[:-1].decode().split()[0]
            elif kind == b"E":
                fields = {field[:1]: field[1:] for field in body.decode().split("\0")}
                answer = f"error-{fields['C']}"
                if fields["S"] == "FATAL":
                    return answer
            elif kind == b"Z":
                return answer

    def kill(self) -> None:
        """Ends the connection without a goodbye, as the kernel does for a killed process."""
        if self.socket:
            with contextlib.suppress(OSError):
                self.socket.shutdown(socket.SHUT_RDWR)


def sized(body: bytes) -> bytes:
    return struct.pack("!I", len(body) + 4) + body


def read(connection: socket.socket, count: int) -> bytes:
    data = connection.recv(count, socket.MSG_WAITALL)
    if len(data) < count:
        raise ConnectionError
    return data
