"""Sells the stock of a shop under SET NX PX, with Python's standard library alone.

With `token`, it sends fencing tokens. With `keep`, it never gives the lock back. With `brief`, it has a new connection
for each command. `lease=30000` sets the lease in milliseconds, which is a second otherwise. With `work` it sleeps
before its order, and with `computes` it keeps the CPU busy there. With `stamps`, the lease ends by the clocks of the copies.
With `steps`, the third piece from the end takes three steps, and the copy renews its lease after each.
With `sleeps`, a copy that finds the lock taken sleeps for half a second.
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
    """Sends a command. Returns the answer, or the text of a bulk string."""
    stream = redis or connect()
    stream.write(b"*%d\r\n" % len(words))
    for word in words:
        word = str(word).encode()
        stream.write(b"$%d\r\n%s\r\n" % (len(word), word))
    stream.flush()
    line = stream.readline().decode().strip()
    return stream.readline().decode().strip() if line[:1] == "$" and line != "$-1" else line


def shop(path, method="GET"):
    request = urllib.request.Request(os.environ["SHOP_URL"] + path, method=method)
    try:
        return urllib.request.urlopen(request).read().decode()
    except urllib.error.HTTPError as refusal:
        return f"{refusal.code}: {refusal.read().decode().strip()}"


RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"
STEAL = "if tonumber(redis.call('GET', 'until') or 0) < tonumber(ARGV[1]) then redis.call('DEL', 'lock') end"
keeps = "keep" in sys.argv
leases = [word.removeprefix("lease=") for word in sys.argv if word.startswith("lease=")]
left = None
while left != 0:
    lease = [] if keeps or "stamps" in sys.argv else ["PX", *(leases or [1000])]
    while command("SET", "lock", os.getpid(), "NX", *lease) != "+OK":
        time.sleep(0.5 if "sleeps" in sys.argv else 0.02)
        if "stamps" in sys.argv:
            command("EVAL", STEAL, 0, int(time.time()))
    if "stamps" in sys.argv:
        command("SET", "until", int(time.time()) + 2)
    token = command("INCR", "token").removeprefix(":")
    print("fencepost: acquired" + (f" token={token}" if "token" in sys.argv else ""))
    if keeps:
        time.sleep(1000)
    answer = shop("/stock" + (f"?token={token}" if "token" in sys.argv else ""))
    left = int(answer) if answer.isdigit() else -1
    for step in [0.1, 0.8, 0.1] if "steps" in sys.argv and left == 3 else []:
        time.sleep(step)
        command("PEXPIRE", "lock", 1000)
    if left > 0:
        time.sleep(0.3 if "work" in sys.argv else 0)
        for _ in range(100 if "computes" in sys.argv else 0):
            sum(range(400_000))
        print(shop(f"/order?left={left - 1}" + (f"&token={token}" if "token" in sys.argv else ""), "POST"))
    command("EVAL", RELEASE, 1, "lock", os.getpid())
    # After the release, when another copy may have the lock already.
    print("fencepost: released")
