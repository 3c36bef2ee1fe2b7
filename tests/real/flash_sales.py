"""Stages cells of flash_sales.toml on real Redis and PostgreSQL, with the scripts of the model and the code that `check` prints.

    .ci/with-programs python3 tests/real/flash_sales.py target/release/fencepost

It also stages the reload of the corpus, and a retried deduction. The exit code is 0 if each result equals that of the model.
"""

import json
import re
import subprocess
import sys
import textwrap
import uuid
from pathlib import Path

sys.path.insert(0, str(Path(__file__).with_name("cures")))

import redis  # noqa: E402
import tomllib  # noqa: E402
from fixtures import REPOSITORY, RealRedis, RealSentinel, until  # noqa: E402
from in_sql import ORDER, Order, run, set_up, statements  # noqa: E402
from servers import PostgreSql  # noqa: E402

STOCK, BEFORE, DURING = 20, 6, 5
SALES = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())
SCRIPTS = dict(re.findall(r'const (\w+): &str = "\\\n(.*?)";', Path(REPOSITORY, "models/redis/src/stock/client.rs").read_text(), re.DOTALL))


def fencepost(line):
    return subprocess.run([sys.argv[1], *line.split()], check=False, stdout=subprocess.PIPE, text=True).stdout


def printed(question, fix):
    about = fencepost(f"check {question} --set stock_in=redis --about")
    return textwrap.dedent(re.search(rf"^Fix: {fix}\n((?:  .*\n)+)", about, re.M)[1])


def without_comments(script):
    return re.sub(r"(?m)^--.*\n", "", script).strip()


SALE, RELOAD = re.split("(?=-- app: whenever)", printed("conditional-update", "store decides each sale"))
TAKE = printed("none", "one script in Redis")
TAKE_ONCE, ORDER_ID = re.split("(?=-- Run this migration)", printed("conditional-update --set shop.retries=1", "order ids"))
assert [without_comments(it) for it in (TAKE, TAKE_ONCE)] == [SCRIPTS["TAKE"], SCRIPTS["TAKE_ONCE"]], "`check` prints other scripts"


def execute(connection, text, **values):
    return connection.execute(re.sub(r":(\w+)", r"%(\1)s", text), {"id": 1, **values})


def script(server):
    """Each way to deduct returns whether Redis had an item."""
    return server.eval(TAKE, 1, "stock") >= 0


def lock(server):
    assert server.set("lock:stock", uuid.uuid4().hex, nx=True, px=1500)
    if left := int(server.get("stock") or 0):
        server.set("stock", left - 1)
    server.delete("lock:stock")
    return left > 0


def lock_and_token(server):
    assert server.set("lock:stock", uuid.uuid4().hex, nx=True, px=1500)
    token, keys = server.incr("lock:stock:token"), ("stock", "stock:fence")
    left = server.eval(SCRIPTS["READ_WITH_TOKEN"], 2, *keys, token)
    assert left == 0 or server.eval(SCRIPTS["WRITE_WITH_TOKEN"], 2, *keys, token, left - 1) == b"OK"
    server.delete("lock:stock")
    return left > 0


class Shop:
    """Its two steps are apart, so that a fault can come between them."""

    def __init__(self, database, stock, deduct, decides=False, reloads=False):
        self.database, self.connection = database.fresh(stock), database.connect()
        self.sale = set_up(database, SALE)
        self.stock, self.take, self.decides, self.reloads = stock, deduct, decides, reloads

    def deduct(self, server):
        return self.take(server) or self.reloads and self.reload(server) and self.take(server)

    def reload(self, server):
        read, commit, command = statements(RELOAD)
        # Without the `UPDATE`, only the orders say what is left.
        read = read if self.decides else f"SELECT {self.stock} - count(*) FROM orders"
        (items,) = execute(self.connection, read).fetchone()
        execute(self.connection, commit)
        return items > 0 and server.execute_command(*command.replace(":items", str(items)).split())

    def order(self):
        if self.decides:
            Order(self.connection, self.sale).finish()
        else:
            execute(self.connection, ORDER)
            self.connection.commit()

    def sell(self, server, customers):
        for _ in range(customers):
            if self.deduct(server):
                self.order()

    def sell_out(self, server):
        self.sell(server, 3 * self.stock)
        assert not self.deduct(server), "the shop has not sold out"


class Configured(RealRedis):
    def __init__(self, *options):
        super().__init__(["redis"])
        self.given = options

    def options(self, _name):
        return self.given


class DefaultRedis(RealRedis):
    def __init__(self):
        super().__init__(["redis"])

    def start(self, name):
        self.run(name, ["redis-server", "--port", str(self.places[name][1]), "--bind", "127.0.0.1", "--dir", self.folder])


def opened(servers, name, shop):
    server = redis.Redis(*servers.address(name))
    server.set("stock", shop.stock)
    return server


def on_one_redis(fault):
    def stage(shop):
        with Configured() as servers:
            server = opened(servers, "redis", shop)
            shop.sell(server, BEFORE)
            fault(shop, server)
            shop.sell_out(server)

    return stage


def buyer_pauses(shop, server):
    assert shop.deduct(server)
    shop.sell(server, DURING)
    shop.order()


def buyer_dies(shop, server):
    assert shop.deduct(server)


def crash(*options, saves=False):
    def stage(shop):
        with Configured(*options) as servers:
            server = opened(servers, "redis", shop)
            shop.sell(server, BEFORE)
            if saves:
                server.save()
            shop.sell(server, DURING)
            sell_out_after_crash(shop, servers)

    return stage


def default_server_crashes(shop):
    with DefaultRedis() as servers:
        # A clean restart saves the opening stock, as an hour of waiting would.
        opened(servers, "redis", shop)
        servers.processes["redis"].terminate()
        servers.processes["redis"].wait()
        servers.crashed.add("redis")
        servers.heal()
        shop.sell(redis.Redis(*servers.address("redis")), BEFORE + DURING)
        sell_out_after_crash(shop, servers)


def sell_out_after_crash(shop, servers):
    servers.crash("redis")
    servers.heal()
    shop.sell_out(redis.Redis(*servers.address("redis")))


def with_replicas(count, fault):
    def stage(shop):
        names = [f"redis-{number}" for number in range(1, count + 2)]
        with RealSentinel(names, 1500, 4000) as servers:
            master, replicas = opened(servers, "redis-1", shop), [redis.Redis(*servers.address(it)) for it in names[1:]]
            shop.sell(master, BEFORE)
            until("the replicas have the stock", lambda: master.wait(count, 100) == count)
            # The first two replicas lose their link, and cannot get a new one.
            master.execute_command("ACL SETUSER default -psync -sync")
            for replica in replicas[:2]:
                replica.client_kill_filter(_type="master")
            fault(shop, servers, master, replicas[:2])

    return stage


def master_dies(shop, servers, master, replicas):
    shop.sell(master, DURING)
    servers.crash("redis-1")
    shop.sell_out(until("a promotion", lambda: [it for it in replicas if it.role()[0] == b"master"])[0])


def split_brain(shop, servers, master, replicas):
    """The Sentinels would see both sides, so they stop, and a command promotes the replica."""
    for sentinel in "sentinel-1", "sentinel-2", "sentinel-3":
        servers.crash(sentinel)
    replicas[0].execute_command("REPLICAOF", "NO", "ONE")
    for _ in range(DURING):
        shop.sell(master, 1)
        shop.sell(replicas[0], 1)
    servers.crash("redis-1")
    shop.sell_out(replicas[0])


FIX = "script + `UPDATE` + reload"
SHOPS = {
    "lock": (lock,),
    "lock + token": (lock_and_token,),
    "script": (script,),
    "lock + `UPDATE`": (lock, True),
    "script + `UPDATE`": (script, True),
    FIX: (script, True, True),
}

# Each row of the table, its fault, and the shops that get it beside the fix.
ROWS = {
    "none": (on_one_redis(lambda *_: None), []),
    "a buyer pauses past its lease": (on_one_redis(buyer_pauses), []),
    "the master dies, and its replicas are behind": (with_replicas(2, master_dies), ["lock + token", "script + `UPDATE`"]),
    "split brain": (with_replicas(2, split_brain), ["script"]),
    "split brain, with a replica on each side": (with_replicas(3, split_brain), []),
    "one Redis crashes with its defaults": (default_server_crashes, list(SHOPS)[:-1]),
    "one Redis crashes without persistence": (crash(), ["script + `UPDATE`"]),
    "one Redis crashes after a snapshot": (crash(saves=True), ["script"]),
    "one Redis crashes with an append-only file": (crash("--appendonly", "yes"), []),
    "a buyer dies between Redis and the database": (on_one_redis(buyer_dies), ["script + `UPDATE`"]),
}


def cells(database):
    """Yields the name of each staging, its real result, and the result that the model has."""
    for row in SALES["rows"]:
        stage, columns = ROWS[row["name"]]
        for column in [*columns, FIX]:
            stage(Shop(database, STOCK, *SHOPS[column]))
            yield f"{row['name']}; {column}", database.sold() - STOCK, row["real"][list(SALES["shops"]).index(column)]


def reloads(database):
    """The second buyer reloads the key before the first one has its order."""
    for scenario, decides in ("stock-in-redis-reload", False), ("stock-in-redis-reload-cure", True):
        with Configured() as servers:
            shop = Shop(database, 1, script, decides, reloads=True)
            server = opened(servers, "redis", shop)
            assert shop.deduct(server) and shop.deduct(server)
            shop.order()
            shop.order()
            shop.sell_out(server)
        yield scenario, database.sold() - 1, json.loads(fencepost(f"run {scenario} --format json"))["sold"] - 1


def retries(database):
    """One order sends each request twice. The results are the items that it has taken in Redis, and its rows."""
    with Configured() as servers:
        server = opened(servers, "redis", Shop(database, STOCK, script))
        assert script(server) and script(server)
        yield "a retried script", STOCK - int(server.get("stock")), 2
        server.set("stock", STOCK)
        assert [server.eval(TAKE_ONCE, 2, "stock", "stock:orders", "a") for _ in range(2)] == [STOCK - 1, -2]
        yield "a retried script with an order id", STOCK - int(server.get("stock")), 1
    look, commit, insert, _ = statements(set_up(database, ORDER_ID))
    tries = [database.connect() for _ in range(2)]
    for connection in tries:
        assert not execute(connection, look, order_id="a").fetchall()
        execute(connection, commit)
    for connection in tries:
        try:
            execute(connection, insert, order_id="a")
            run(connection, commit)
        except database.driver.errors.UniqueViolation:
            run(connection, "ROLLBACK")
    assert execute(tries[0], look, order_id="a").fetchall()
    yield "a retried INSERT with an order id", database.sold(), 1


def main():
    verdicts = []
    with PostgreSql() as database:
        for staging in cells, reloads, retries:
            for name, real, expected in staging(database):
                print(f"{name}: {real:+} on real servers, {expected:+} expected", flush=True)
                verdicts.append(real == expected)
    print(f"{verdicts.count(True)} passed, {verdicts.count(False)} failed")
    sys.exit(not all(verdicts))


main()
