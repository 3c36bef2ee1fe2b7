"""A client of the shop, and the part of redis-py that mistakes.py uses. It imports next to nothing."""

import _socket
import os
import threading
import time

RedisError = OSError


def connect(url, timeout):
    host, port = url.partition("://")[2].split(":")
    connection = _socket.socket()
    connection.settimeout(timeout)
    connection.connect((host, int(port)))
    return connection


def shop(method, path):
    connection = connect(os.environ["SHOP_URL"], None)
    connection.sendall(f"{method} {path} HTTP/1.1\r\nHost: shop\r\n\r\n".encode())
    return connection.recv(4096).partition(b"\r\n\r\n")[2]


class Client(threading.local):
    def __init__(self, url, socket_timeout):
        self.place, self.connection = (url, socket_timeout), None

    def command(self, *words):
        """Returns whether the answer is OK or 1. A connection is not used again after an error."""
        connection, self.connection = self.connection or connect(*self.place), None
        connection.sendall((f"*{len(words)}\r\n" + "".join(f"${len(str(it))}\r\n{it}\r\n" for it in words)).encode())
        answer = connection.recv(4096)
        if answer[:1] in (b"", b"-"):
            raise RedisError(answer)
        self.connection = connection
        return answer in (b"+OK\r\n", b":1\r\n")

    def eval(self, *words):
        return self.command("EVAL", *words)

    def lock(self, key, timeout):
        return Lock(self, key, timeout)


class Lock:
    def __init__(self, client, key, timeout):
        self.client, self.key, self.me = client, key, os.urandom(8).hex()
        self.lease = ["PX", 1000 * timeout] if timeout else []

    def acquire(self, blocking_timeout=float("inf")):
        end = time.monotonic() + blocking_timeout
        while not self.client.command("SET", self.key, self.me, "NX", *self.lease):
            if time.monotonic() > end:
                return False
            time.sleep(0.1)
        return True

    def release(self):
        self.client.eval("if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end", 1, self.key, self.me)


from_url = Client
