"""Sells the stock of a shop under SET NX PX, with Python's standard library alone.

With `token`, it sends fencing tokens. With `keep`, it never gives the lock back. With `brief`, it has a new connection
for each command. `lease=30000` sets the lease in milliseconds, which is a second otherwise. With `work` it sleeps
before its order, and with `computes=100` it computes there for 100 rounds. With `stamps`, the lease ends by the clocks of the copies.
With `steps`, the third piece from the end takes three steps, and the copy renews its lease after each.
With `sleeps`, a copy that finds the lock taken sleeps for half a second. With `checks`, a copy orders only if it still has the lock.
With `forgets`, the order of the last piece has no token.

A search for margins starts hundreds of copies. So the worker does without `socket` and `urllib`, whose imports would
take most of its time.
"""

import _socket
import os
import sys
import time


def connect(variable):
    host, port = os.environ[variable].partition("://")[2].split(":")
    connection = _socket.socket()
    connection.connect((host, int(port)))
    return open(connection.detach(), "rb")


redis = None if "brief" in sys.argv else connect("REDIS_URL")


def command(*words):
    """Sends a command. Returns the answer, or the text of a bulk string."""
    stream = redis or connect("REDIS_URL")
    words = [str(word).encode() for word in words]
    os.write(stream.fileno(), b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
    line = stream.readline().decode().strip()
    return stream.readline().decode().strip() if line[:1] == "$" and line != "$-1" else line


def shop(path, method="GET"):
    with connect("SHOP_URL") as stream:
        os.write(stream.fileno(), f"{method} {path} HTTP/1.1\r\nHost: shop\r\n\r\n".encode())
        head, _, body = stream.read().decode().partition("\r\n\r\n")
    status = head.split()[1]
    return body if status == "200" else f"{status}: {body.strip()}"


RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"
STEAL = "if tonumber(redis.call('GET', 'until') or 0) < tonumber(ARGV[1]) then redis.call('DEL', 'lock') end"
me = os.getpid()
keeps = "keep" in sys.argv
leases = [word.removeprefix("lease=") for word in sys.argv if word.startswith("lease=")]
rounds = sum(int(word.removeprefix("computes=")) for word in sys.argv if word.startswith("computes="))
left = None
while left != 0:
    lease = [] if keeps or "stamps" in sys.argv else ["PX", *(leases or [1000])]
    while command("SET", "lock", me, "NX", *lease) != "+OK":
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
        for _ in range(rounds):
            sum(range(400_000))
        has_token = "token" in sys.argv and not ("forgets" in sys.argv and left == 1)
        if "checks" not in sys.argv or command("GET", "lock") == str(me):
            print(shop(f"/order?left={left - 1}" + (f"&token={token}" if has_token else ""), "POST"))
    command("EVAL", RELEASE, 1, "lock", me)
    # After the release, when another copy may have the lock already.
    print("fencepost: released")
