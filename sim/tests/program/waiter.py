"""Sells under a lock on Sentinel, and counts a grant only if a replica has confirmed it."""

import os
import time

import minimal


def master():
    for address in os.environ["SENTINELS"].split(","):
        try:
            connection = minimal.connect(f"redis://{address}", 0.5)
            connection.sendall(f"SENTINEL get-master-addr-by-name {os.environ['SENTINEL_MASTER']}\r\n".encode())
            _, _, host, _, port, _ = connection.recv(4096).decode().split("\r\n")
            return minimal.from_url(f"redis://{host}:{port}", 0.5)
        except OSError:
            pass


RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end"
client, left = None, 1
while left > 0:
    client, owner = client or master(), os.urandom(8).hex()
    try:
        if client and client.command("SET", "lock", owner, "NX", "PX", 10_000):
            # With two replicas, the answer can be 2.
            client.connection.sendall(b"WAIT 1 300\r\n")
            if client.connection.recv(64) in (b":1\r\n", b":2\r\n"):
                print("fencepost: acquired")
                left = int(minimal.shop("GET", "/stock"))
                time.sleep(0.2)
                left and minimal.shop("POST", f"/order?left={left - 1}")
                print("fencepost: released")
            client.eval(RELEASE, 1, "lock", owner)
    except OSError:
        client = None
    time.sleep(0.15)
