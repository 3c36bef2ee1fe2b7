"""Sells the stock of the shop under redis-py's lock, with a lease of 10 s and no token.

The first argument names a mistake. With a second argument `cured`, the same code lacks it. MINIMAL_REDIS=1 takes a small
client in place of redis-py, which starts ten times as fast.
"""

import os
import sys
import threading
import time

from minimal import shop

if os.environ.get("MINIMAL_REDIS"):
    import minimal as redis
else:
    import redis

CURED = "cured" in sys.argv
client = redis.from_url(os.environ["REDIS_URL"], socket_timeout=5)


def say(word):
    os.write(1, f"fencepost: {word}\n".encode())


def read():
    return int(shop("GET", "/stock"))


def order(left):
    if left > 0:
        shop("POST", f"/order?left={left - 1}")


def sell():
    left = read()
    time.sleep(0.2)
    order(left)
    return left


class Held:
    def __init__(self, key="stock", timeout=10):
        self.lock = client.lock(key, timeout=timeout)

    def __enter__(self):
        self.lock.acquire()
        say("acquired")

    def __exit__(self, *_):
        say("released")
        self.lock.release()


def release_before_commit():
    with Held():
        left = read()
        time.sleep(0.23)
        if CURED:
            order(left)
    if not CURED:
        order(left)
    return left


def background_write():
    def write():
        time.sleep(0.003)
        order(left)

    with Held():
        left = read()
        time.sleep(0.23)
        writer = threading.Thread(target=write)
        writer.start()
        if CURED:
            writer.join()
    writer.join()
    return left


def read_before_lock():
    left = read()
    with Held():
        if CURED:
            left = read()
        time.sleep(0.2)
        order(left)
    return left


def wrong_id():
    product, customer = 7, os.getpid()
    with Held(f"stock:{product if CURED else customer}"):
        return sell()


def no_expiry():
    with Held(timeout=10 if CURED else None):
        return sell()


def ignored_acquire():
    held = Held()
    if not held.lock.acquire(blocking_timeout=4) and CURED:
        return None
    say("acquired")
    try:
        return sell()
    finally:
        held.__exit__()


def fail_open():
    held = Held()
    try:
        held.__enter__()
    except redis.RedisError:
        return None if CURED else sell()
    try:
        return sell()
    finally:
        held.__exit__()


def forgotten_release():
    held = Held()
    held.__enter__()
    left = sell()
    say("released")
    # The path of every fourth order returns early.
    if left % 4 != 3 or CURED:
        held.lock.release()
    return left


def one_identity():
    """The lock is reentrant: its owner may enter again."""
    me = f"{os.getpid()}:{threading.current_thread().name if CURED else ''}"
    enter = "local owner = redis.call('GET', KEYS[1]) if owner and owner ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1"
    while not client.eval(enter, 1, "stock", me, 10_000):
        time.sleep(0.25)
    say("acquired")
    try:
        return sell()
    finally:
        say("released")
        client.eval("if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end", 1, "stock", me)


def work():
    left = None
    while left != 0:
        try:
            left = globals()[sys.argv[1].replace("-", "_")]()
        except redis.RedisError as error:
            print(error)
        time.sleep(0.3)


if sys.argv[1] == "one-identity":
    threading.Thread(target=work).start()
work()
