"""More small services, each with one trait of a real application. usage: variants.py NAME [REDIS_PORT]"""

import os
import socket
import sys
import threading
import time

name = sys.argv[1]
port = int(sys.argv[2]) if sys.argv[2:] else int(os.environ["REDIS_URL"].rsplit(":", 1)[1].split("/")[0])

ENTER = "EVAL|if (redis.call('get',KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end"
ENTER += f" redis.call('set',KEYS[1],ARGV[1],'px',30000) return 1|1|lock|{os.urandom(4).hex()}"


def redis(line, port=port):
    with socket.create_connection(("127.0.0.1", port)) as link:
        words = line.split("|")
        link.sendall((f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode())
        answer = link.recv(999).decode().split()
    if not answer:
        raise OSError
    return None if answer[0] == "$-1" else answer[-1].lstrip(":+")


def racy():
    left = int(redis("GET|left") or 200)
    redis(f"SET|left|{left - 1}")
    redis("INCR|sold")
    return 200


def closed():  # It counts each request, as a rate limiter does. The sale opens in 2026, and oversells.
    redis("INCR|requests")
    return racy() if time.gmtime().tm_year >= 2026 else 403


def atomic():  # Correct: one script, no lock.
    redis(
        "EVAL|if redis.call('scard',KEYS[1])<200 then return redis.call('sadd',KEYS[1],ARGV[1]) end return 0|1|buyers|"
        + os.urandom(4).hex()
    )
    return 200


def later():  # The order is booked two minutes later, with a race.
    redis("INCR|accepted")
    threading.Timer(120 - time.time() % 10, racy).start()
    return 202


def say(word):
    if "SAYS" in os.environ:
        print("fencepost:", word)


def coupon():  # One lock for each coupon, with no waiting. It releases too early.
    code = request.split()[1].split(b"?")[1].decode()
    if not redis(f"SET|lock:{code}|1|NX|PX|10000"):
        return 429
    say("acquired")
    used = redis(f"GET|used:{code}")
    say("released")
    redis(f"DEL|lock:{code}")
    if not used and redis(f"INCR|used:{code}") != "1":
        open(os.environ["TWICE"], "a").write(f"coupon {code} was used twice\n")
    return 200


def with_lock_of_item(take):  # One lock for each of two items. Only the second one can be a problem.
    item = int(request.split()[1].split(b"?")[1]) % 2
    if not (redis(f"SET|lock:{item}|1|NX|PX|10000") if item == 0 else take(f"lock:{item}")):
        return 429
    say("acquired")
    redis(f"INCR|sold:{item}")
    say("released")
    redis(f"DEL|lock:{item}")
    return 200


def unleased():
    return with_lock_of_item(lambda key: redis(f"SET|{key}|1|NX"))


def lease_of_a_day():
    return with_lock_of_item(lambda key: redis(f"SET|{key}|1|NX|PX|86400000"))


def late_lease():
    return with_lock_of_item(lambda key: redis(f"SETNX|{key}|1") == "1" and redis(f"PEXPIRE|{key}|10000"))


def unleased_script():
    return with_lock_of_item(lambda key: redis(f"EVAL|return redis.call('set',KEYS[1],1,'nx')|1|{key}"))


def renewed_by_rivals():
    return with_lock_of_item(lambda key: [redis(f"SETNX|{key}|1"), redis(f"PEXPIRE|{key}|10000")][0] == "1")


def script_of_rivals():
    script = "local got = redis.call('setnx',KEYS[1],1) redis.call('pexpire',KEYS[1],10000) return got"
    return with_lock_of_item(lambda key: redis(f"EVAL|{script}|1|{key}") == "1")


def by_commands():  # TAKE and FREE are the commands for the lock of an item. The answer GOT grants it.
    item = int(request.split()[1].split(b"?")[1]) % 2
    take, free = (os.environ[it].format(item) for it in ["TAKE", "FREE"])
    if redis(take) != os.environ.get("GOT", "1"):
        return 429
    redis(f"INCR|sold:{item}")
    redis(free)
    return 200


def tickets():  # A queue for each item. A refused request leaves it too.
    item, ticket = int(request.split()[1].split(b"?")[1]) % 2, os.urandom(4).hex()
    redis(f"RPUSH|queue:{item}|{ticket}")
    is_first = redis(f"LINDEX|queue:{item}|0") == ticket
    for command in [f"INCR|sold:{item}"] * is_first + [f"LREM|queue:{item}|1|{ticket}"]:
        redis(command)
    return 200 if is_first else 429


def freed_by_token():  # The release does not name the item.
    item, token = int(request.split()[1].split(b"?")[1]) % 2, os.urandom(4).hex()
    if redis(f"EVAL|return redis.call('setnx',KEYS[1],1) * redis.call('hset','owners',ARGV[1],KEYS[1])|1|lock:{item}|{token}") != "1":
        return 429
    redis(f"INCR|sold:{item}")
    redis(f"EVAL|return redis.call('del',redis.call('hget','owners',ARGV[1]))|0|{token}")
    return 200


def marked_hash():  # Under a correct lock, one command sets the mark of an item and clears it.
    item = int(request.split()[1].split(b"?")[1]) % 3
    if not redis(f"SET|lock:{item}|1|NX|PX|{os.environ.get('LEASE', 1000)}"):
        return 429
    is_free = "ONLY_SHOWN" in os.environ or redis(f"HGET|item:{item}|state") != "busy"
    for command in ["HSET|item:{}|state|busy", "INCR|sold:{}", "HSET|item:{}|state|free"] * is_free + ["DEL|lock:{}"]:
        redis(command.format(item))
    return 200 if is_free else 409


def leased_script():  # Correct.
    return with_lock_of_item(lambda key: redis(f"EVAL|return redis.call('set',KEYS[1],1,'nx','ex',90)|1|{key}"))


def kept_by_copy():  # A reentrant lock with a watchdog, whose release never comes. Its copy sells on.
    if redis(ENTER) != "1":
        return 429
    if threading.active_count() == 1:
        threading.Thread(target=renew_for_ever, daemon=True).start()
    return racy()


def renew_for_ever():
    while True:
        time.sleep(10)
        redis("PEXPIRE|lock|30000")


def sticky_owner():  # It is not stuck: the same lock ends when its copy gets no requests.
    return racy() if redis(ENTER) == "1" else 429


def token_on_write():  # An old write can land between the rival's read and its write.
    if not redis("SET|lock|1|NX|PX|10000"):
        return 429
    token, left = redis("INCR|fence"), int(redis("GET|left") or 200)
    script = "if tonumber(redis.call('get','mark') or 0) > tonumber(ARGV[1]) then return 0 end"
    script += " redis.call('mset','mark',ARGV[1],KEYS[1],ARGV[2]) return redis.call('incr',KEYS[2])"
    is_sold = redis(f"EVAL|{script}|2|left|sold|{token}|{left - 1}") != "0"
    redis("DEL|lock")
    return 200 if is_sold else 409


def token_of_redis():  # The store is a second Redis, which refuses a token that it has seen.
    if not redis("SET|lock|1|NX|PX|10000"):
        return 429
    script = "if tonumber(redis.call('get',KEYS[1]) or 0) >= tonumber(ARGV[1]) then return 0 end"
    script += " redis.call('set',KEYS[1],ARGV[1]) return redis.call('incr',KEYS[2])"
    is_sold = redis(f"EVAL|{script}|2|mark|sold|{redis('INCR|fence')}", port=7000) != "0"
    redis("DEL|lock")
    return 200 if is_sold else 409


def equal_token():  # That store accepts a token again, so the first two holders of a counter can both write.
    if not redis("SET|lock|1|NX|PX|10000"):
        return 429
    token = redis("INCR|fence")
    check = "EVAL|if tonumber(redis.call('get',KEYS[1]) or 0) > tonumber(ARGV[1]) then return false end"
    left = redis(f"{check} redis.call('set',KEYS[1],ARGV[1]) return redis.call('get',KEYS[2]) or 200|2|mark|left|{token}", port=7000)
    sale = f"{check} redis.call('set',KEYS[2],ARGV[2] - 1) return redis.call('incr',KEYS[3])|3|mark|left|sold|{token}|{left}"
    is_sold = left and redis(sale, port=7000)
    redis("DEL|lock")
    return 200 if is_sold else 409


def cancelled():  # A time-out ends the order, and its release with it.
    if not redis("SET|lock|1|NX|PX|10000"):
        return 429
    began = time.monotonic()
    redis("GET|sold")
    if time.monotonic() > began + 0.4:
        return 504
    redis("INCR|sold")
    redis("DEL|lock")
    return 200


def lonely_gift():  # One early order takes another path, and only much later requests name its data.
    number = int(request.split()[1].split(b"?")[1])
    is_gift = (number, os.environ["FENCEPOST_COPY"]) == (1, "1")
    redis("DECR|left" if is_gift else "INCR|sold" if number < 50 else "GET|left")
    return 200


def count_up(releases_early=False, has_gifts=False):  # The copies come to an item at different times.
    number = int(request.split()[1].split(b"?")[1])
    item = (number + 12 * int(os.environ["FENCEPOST_COPY"])) % 24
    if has_gifts and number % 7 == 0:
        redis(f"INCR|count:{item}")
    elif redis(f"SET|lock:{item}|1|NX|PX|10000"):
        steps = [f"SET|count:{item}|{int(redis(f'GET|count:{item}') or 0) + 1}", f"DEL|lock:{item}"]
        for step in reversed(steps) if releases_early else steps:
            redis(step)
    else:
        return 429
    redis("INCR|sold")
    return 200


def slow_to_its_lock():  # No everyday fault lasts until such a rival has come.
    time.sleep(4)
    return count_up(releases_early=True)


def gift_without_lock():
    return count_up(has_gifts=True)


def two_writes_in_background():
    redis("INCR|accepted")
    threading.Timer(0.1, lambda: [redis("INCR|count:0"), redis("INCR|sold")]).start()
    return 202


if name == "big":  # It reads much while it starts, as a JVM does from a fat jar.
    began, file = time.time(), os.open(__file__, os.O_RDONLY)
    for n in range(200_000):
        os.lseek(file, 0, 0), os.read(file, 1), time.monotonic()
        if n % 20_000 == 0:
            print(n, "reads took", round(time.time() - began), "s")
    name = "atomic"

door = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
while True:
    with door.accept()[0] as guest:
        request = guest.recv(999)
        try:
            status = globals()[name]()
        except OSError:
            status = 503
        guest.sendall(b"HTTP/1.0 %d -\r\n\r\n" % status)
