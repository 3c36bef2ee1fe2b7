"""Runs the printed SQL through a failover between two real PostgreSQL servers. Two buyers want the last item."""

import contextlib
import re
from concurrent.futures import ThreadPoolExecutor

from fixtures import until
from in_sql import Order, run, set_up
from servers import ERRORS, PostgreSql

COUNTER = {"SET token = :token": "SET token = token + 1", "SELECT items": "SELECT token, items"}


@contextlib.contextmanager
def stalled_replica(code, settings=""):
    """Yields a primary, a replica that gets none of its further commits, and the code of a sale."""
    with PostgreSql() as primary:
        code = set_up(primary.fresh(1), code)
        with PostgreSql(primary) as replica:
            until("the replica", lambda: primary.ask("SELECT count(*) FROM pg_stat_replication"))
            run(replica.connect(autocommit=True), "ALTER SYSTEM SET primary_conninfo = ''; SELECT pg_reload_conf()")
            until("the end of the replication", lambda: not primary.ask("SELECT count(*) FROM pg_stat_replication"))
            run(primary.connect(autocommit=True), f"{settings}; SELECT pg_reload_conf()")
            # The checkpointer tells the other processes that they have to wait for a standby.
            until("the settings", lambda: bool(primary.ask("SHOW synchronous_standby_names")) == bool(settings))
            primary.admin.execute("CHECKPOINT")
            yield primary, replica, code


def fail_over(primary, replica):
    primary.crash()
    assert replica.ask("SELECT pg_promote()")


def orders_after_lost_token(code):
    """The first buyer reads on the old primary, pauses, and writes on the new one."""
    with stalled_replica(code) as (primary, replica, code):
        first = Order(primary.connect(), code, 6)
        fail_over(primary, replica)
        second = Order(replica.connect(), code, 7)
        second.finish()
        first.cursor = replica.connect().cursor()
        first.finish()
        return replica.sold()


def is_confirmed(database, code, token):
    with contextlib.suppress(*ERRORS):
        order = Order(database.connect(), code, token)
        while order.rest:
            order.step()
        return database.sold() == 1
    return False


def confirmations_after_lost_order(code, settings):
    """The first buyer orders on the old primary, and the second one on the new one."""
    with stalled_replica(code, settings) as (primary, replica, code), ThreadPoolExecutor() as threads:
        watcher = primary.connect(autocommit=True)
        first = threads.submit(is_confirmed, primary, code, 6)
        waits = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
        until("the first order", lambda: first.done() or run(watcher, waits))
        fail_over(primary, replica)
        return first.result() + is_confirmed(replica, code, 7)


def failures(sales, claim, about):
    """`sales` has the printed SQL by the name of its fix, and `about` the line with the setting that keeps the orders."""
    (setting,) = re.findall(r"needs synchronous replication \(`(\w+)`\)", about)
    counter = sales[claim]
    for printed, with_counter in COUNTER.items():
        assert printed in counter
        counter = counter.replace(printed, with_counter)
    results = [("a counter in place of the random token: orders after a lost token", orders_after_lost_token(counter), 2)]
    for name, code in sales.items():
        synchronous = f"ALTER SYSTEM SET {setting} = '*'"
        results += [
            (f"{name}: orders after a lost token", orders_after_lost_token(code), 1),
            (f"{name}: confirmations with an asynchronous replica", confirmations_after_lost_order(code, ""), 2),
            (f"{name}: confirmations with {setting}", confirmations_after_lost_order(code, synchronous), 1),
        ]
    for name, found, expected in results:
        line = f"failover: {name}: {found}"
        print(line, flush=True)
        if found != expected:
            yield line
