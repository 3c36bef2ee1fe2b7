# usage: long_load.py load|copy. The load takes 110 s, and the mistake shows only at the last piece.
import os
import socket
import sys
import time

mode = sys.argv[1]


def send(port, line):
    connection = socket.create_connection((b"127.0.0.1", int(port)))
    connection.sendall(line + b"\r\n")
    return connection


if mode == "load":
    for _ in range(11):
        [it.recv(9) for it in [send(url.split(":")[2], b"order") for url in os.environ["FENCEPOST_URLS"].split()]]
        time.sleep(10)
elif mode == "copy":
    listener, redis = socket.create_server(("127.0.0.1", int(os.environ["PORT"]))), os.environ["REDIS_URL"].split(":")[2].split("/")[0]
    while True:
        with listener.accept()[0] as client:
            client.recv(99)
            while send(redis, b"SET lock 1 NX PX 10000").recv(9) != b"+OK\r\n":
                time.sleep(0.07)
            left = int(open("stock").read())
            time.sleep(0.1)
            if left >= 0:  # The mistake: it sells one piece too many.
                open("stock", "w").write(str(left - 1))
            send(redis, b"DEL lock").recv(9)
