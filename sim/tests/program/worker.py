"""Sells the stock of a shop under SET NX PX, with Python's standard library alone.

With `token`, it sends fencing tokens. With `keep`, it never gives the lock back. With `brief`, it has a new connection
for each command. `lease=30000` sets the lease in milliseconds, which is a second otherwise.
"""

import os
import socket
import sys
import time
import urllib.error
import urllib.request

host, port = os.environ["REDIS_URL"].removeprefix("redis://").split(":")


def connect():
    return socket.create_connection((host, int(port))).makefile("rwb")


redis = None if "brief" in sys.argv else connect()


def command(*words):
    """Sends a command. Returns the first line of the answer."""
    stream = redis or connect()
    stream.write(b"*%d\r\n" % len(words))
    for word in words:
        word = str(word).encode()
        stream.write(b"$%d\r\n%s\r\n" % (len(word), word))
    stream.flush()
    return stream.readline().decode().strip()


def shop(path, method="GET"):
    request = urllib.request.Request(os.environ["SHOP_URL"] + path, method=method)
    try:
        return urllib.request.urlopen(request).read().decode()
    except urllib.error.HTTPError as refusal:
        return f"{refusal.code}: {refusal.read().decode().strip()}"


RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"
keeps = "keep" in sys.argv
leases = [word.removeprefix("lease=") for word in sys.argv if word.startswith("lease=")]
left = None
while left != 0:
    lease = [] if keeps else ["PX", *(leases or [1000])]
    while command("SET", "lock", os.getpid(), "NX", *lease) != "+OK":
        time.sleep(0.02)
    token = command("INCR", "token").removeprefix(":")
    print("fencepost: acquired" + (f" token={token}" if "token" in sys.argv else ""))
    if keeps:
        time.sleep(1000)
    answer = shop("/stock" + (f"?token={token}" if "token" in sys.argv else ""))
    left = int(answer) if answer.isdigit() else -1
    if left > 0:
        print(shop(f"/order?left={left - 1}" + (f"&token={token}" if "token" in sys.argv else ""), "POST"))
    command("EVAL", RELEASE, 1, "lock", os.getpid())
    # After the release, when another copy may have the lock already.
    print("fencepost: released")
