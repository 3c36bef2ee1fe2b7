"""A counter whose own protocol has the words `GET` and `SET` of Redis.

    counter.py server [bare] | verify | locked | unlocked

With `bare`, the server's answers have no line break.
"""

import os
import socket
import sys
import time

PORT = 47311
mode = sys.argv[1]


def ask(port: int, line: str) -> str:
    with socket.create_connection(("127.0.0.1", port)) as link:
        link.sendall(line.encode() + b"\r\n")
        return link.recv(99).decode().strip()


if mode == "server":
    count, listener = "0", socket.create_server(("127.0.0.1", PORT))
    while True:
        with listener.accept()[0] as guest:
            words = guest.recv(99).decode().split()
            count = words[1] if words[:1] == ["SET"] else count
            guest.sendall(count.encode() + (b"" if "bare" in sys.argv else b"\r\n"))
if mode == "verify":
    sys.exit(ask(PORT, "GET") != "8")
redis = int(os.environ["REDIS_URL"].split(":")[2].split("/")[0])
for _ in range(4):
    while ask(redis, "SET lock mine NX PX 10000") != "+OK" and mode == "locked":
        time.sleep(0.07)
    seen = int(ask(PORT, "GET"))
    time.sleep(0.1)
    ask(PORT, f"SET {seen + 1}")
    ask(redis, "DEL lock")
    time.sleep(0.1)
