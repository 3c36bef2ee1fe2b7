"""Sells a stock in ZooKeeper under a queue of ephemeral znodes, and prints nothing. It needs no library.

    queuer.py fill | books | blind | versioned

Released plans name its requests, so these have to stay as they are. `blind` writes the stock at any version.
"""

import _socket
import os
import sys
import time
from struct import pack, unpack_from

STOCK = 8
CREATE, DELETE, GET_DATA, SET_DATA, GET_CHILDREN, MULTI, CLOSE = 1, 2, 4, 5, 8, 14, -11
SEQUENTIAL, EPHEMERAL = 2, 1
END = -1
task = sys.argv[1]


def sized(data: bytes) -> bytes:
    return pack(">i", len(data)) + data


def new_znode(path: bytes, data: bytes = b"", flags: int = 0) -> bytes:
    return sized(path) + sized(data) + pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone") + pack(">i", flags)


class Session:
    def __init__(self) -> None:
        host, port = os.environ["ZOOKEEPER"].split(",")[0].split(":")
        self.link = _socket.socket()
        self.link.connect((host.encode(), int(port)))
        self.exchange(pack(">iqiq", 0, 0, 4000, 0) + sized(bytes(16)))

    def exchange(self, request: bytes) -> bytes:
        self.link.sendall(sized(request))
        if len(head := self.link.recv(4, _socket.MSG_WAITALL)) < 4:
            raise OSError("closed")
        return self.link.recv(unpack_from(">i", head)[0], _socket.MSG_WAITALL)

    def call(self, kind: int, body: bytes = b"") -> bytes:
        reply = self.exchange(pack(">ii", 1, kind) + body)
        if error := unpack_from(">i", reply, 12)[0]:
            raise OSError(error)
        return reply[16:]

    def children(self, path: bytes) -> list[bytes]:
        """Each name has a letter and ten digits."""
        names = self.call(GET_CHILDREN, sized(path) + b"\0")[4:]
        return sorted(names[at + 4 : at + 15] for at in range(0, len(names), 15))

    def stock(self) -> tuple[int, int]:
        """Returns the stock and its version."""
        reply = self.call(GET_DATA, sized(b"/stock") + b"\0")
        return reply[4], unpack_from(">i", reply, 37)[0]


def sell() -> int:
    session = Session()
    own = session.call(CREATE, new_znode(b"/lock/n", flags=SEQUENTIAL | EPHEMERAL))[4:]
    while not own.endswith(session.children(b"/lock")[0]):
        time.sleep(0.3)
    left, version = session.stock()
    time.sleep(0.2)
    if left:
        write = sized(b"/stock") + sized(bytes([left - 1])) + pack(">i", version if task == "versioned" else -1)
        steps = [(SET_DATA, write), (CREATE, new_znode(b"/orders/n", flags=SEQUENTIAL))]
        # Like a pool of connections, it writes in another session than that of its lock.
        writer = Session()
        writer.call(MULTI, b"".join(pack(">i?i", it, it == END, -1) + body for it, body in [*steps, (END, b"")]))
        writer.call(CLOSE)
    session.call(DELETE, sized(own) + pack(">i", -1))
    session.call(CLOSE)
    return left


if task == "fill":
    for znode in [new_znode(b"/stock", bytes([STOCK])), new_znode(b"/orders"), new_znode(b"/lock")]:
        Session().call(CREATE, znode)
elif task == "books":
    sys.exit(Session().stock()[0] + len(Session().children(b"/orders")) != STOCK)
else:
    while True:
        try:
            if not sell():
                break
        except OSError:
            time.sleep(0.5)
