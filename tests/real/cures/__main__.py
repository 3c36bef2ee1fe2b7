"""Runs each cure that `check` prints in SQL or Python on real servers, with the defaults of the drivers.

    python3 tests/real/cures target/release/fencepost [PART OF A NAME]

The failure has to show without the printed code, and not with it. All servers are on 127.0.0.1.
The SQL that protects the stock also runs in every order of its statements, and so does the check-and-set of `demo redlock`.
The name `every order` selects only that. `last item` selects each sale in SQL that `check`, `demo`, the slides and the manual show.
`failover` selects the printed sales in a failover between two PostgreSQL servers.
"""

import multiprocessing
import re
import subprocess
import sys
import textwrap
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

import failover  # noqa: E402
import in_python  # noqa: E402
import in_sql  # noqa: E402
import interleavings  # noqa: E402
import last_item  # noqa: E402
from places import unplaced  # noqa: E402
from servers import Servers  # noqa: E402

TOKEN, ZOOKEEPER = "store checks a fencing token", "ZooKeeper's lock, and store checks its czxid"
OWN_CONNECTION, ONE_CONNECTION = "data on the lock's own connection", "one connection from lock to release"
WAIT, NO_LOCK = "a replica confirms each grant (WAIT)", "no lock: store checks and writes in one step"
CLAIM, ONE_TRANSACTION = "store issues a fencing token", "lock and data in one transaction"
VERSION = "store checks a version column"
REDIS_PY, ROW_LOCK = "redis-py --set timeout=1", "django-select-for-update --set stock_in=store"
LATE_COMMIT = REDIS_PY + " --set shop.commit=after-release"

# The arguments of `check`, the cure, its experiment, and the further arguments of that.
EXPERIMENTS = [
    (REDIS_PY, TOKEN, in_python.paused_holder, "redis-py", "postgresql"),
    (REDIS_PY, TOKEN, in_python.paused_holder, "redis-py", "mariadb"),
    (REDIS_PY, CLAIM, in_python.paused_holder, "redis-py", "postgresql"),
    (REDIS_PY, CLAIM, in_python.paused_holder, "redis-py", "mariadb"),
    (REDIS_PY, VERSION, in_python.paused_holder, "redis-py", "postgresql"),
    (REDIS_PY, VERSION, in_python.paused_holder, "redis-py", "mariadb"),
    ("python-redis-lock --set expire=1", TOKEN, in_python.paused_holder, "python-redis-lock", "postgresql"),
    ("kazoo", TOKEN, in_python.paused_holder, "kazoo", "mariadb"),
    (REDIS_PY, ZOOKEEPER, in_python.paused_holder, "zookeeper", "postgresql"),
    (LATE_COMMIT, "commit, then release", in_python.late_commit, "postgresql"),
    (LATE_COMMIT, "commit, then release", in_python.late_commit, "mariadb"),
    (REDIS_PY, "lease of 3s", in_python.long_work),
    (REDIS_PY, "client checks its lease before it writes", in_python.late_write),
    (REDIS_PY, "Redis syncs each write to disk", in_python.restart),
    ("python-redis-lock --set expire=1", "auto_renewal", in_python.no_renewal),
    (REDIS_PY + " --on sentinel", WAIT, in_python.stopped_replica, False),
    (REDIS_PY + " --on cluster", WAIT, in_python.stopped_replica, True),
    ("kazoo", "holder stops when it is disconnected", in_python.unnoticed_loss),
    ("kazoo-election", "holder stops at SUSPENDED", in_python.unnoticed_loss),
    ("kazoo", "a reconnect at least every second", in_python.slow_reconnect),
    ("django-pglock", "side_effect=pglock.Raise", in_python.ignored_failure),
    ("GET_LOCK --set pool=true", ONE_CONNECTION, in_python.pool, "mariadb"),
    ("django-pglock --set pool=true", ONE_CONNECTION, in_python.pool, "postgresql"),
    ("django-pglock", TOKEN, in_sql.lost_session, "postgresql"),
    ("GET_LOCK", "store checks a token from a counter", in_sql.lost_session, "mariadb"),
    ("django-pglock", OWN_CONNECTION, in_sql.own_connection, "postgresql"),
    (ROW_LOCK, ONE_TRANSACTION, in_sql.own_connection, "postgresql"),
    ("GET_LOCK", "data on the connection of GET_LOCK", in_sql.own_connection, "mariadb"),
    ("django-pglock", NO_LOCK, in_sql.race, "postgresql"),
    ("GET_LOCK", NO_LOCK, in_sql.race, "mariadb"),
    ("django-pglock", "pg_advisory_xact_lock", in_sql.kept_by_session),
    ("django-pglock", "keepalives after 10s, then each second", in_sql.silent_host),
    (ROW_LOCK, "client time-out of 30s", in_sql.lost_server),
    ("GET_LOCK", "read_timeout of 10 s", in_python.silent_server),
    ("GET_LOCK", "wait_timeout of 5 min", in_sql.idle_holder),
    ("django-pglock --set replicas=1", "commits wait for a standby", in_sql.unreplicated_commit),
]

# The arguments of `check`, the cure, its cases, and its guards.
EVERY_ORDER = [
    (REDIS_PY, TOKEN, *interleavings.FENCE),
    (REDIS_PY, CLAIM, *interleavings.CLAIM),
    (REDIS_PY, VERSION, *interleavings.VERSION),
    (REDIS_PY, NO_LOCK, *interleavings.ONE_STATEMENT),
    (ROW_LOCK, ONE_TRANSACTION, *interleavings.ROW_LOCK),
]


def about(question):
    command = [sys.argv[1], "check", *question.split(), "--about"]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def printed(question):
    """Returns the code of each cure."""
    return {name: textwrap.dedent(code) for name, code in re.findall(r"^Fix: (.*)\n((?:  .*\n)+)", about(question), re.M)}


def only_sql(code):
    """The experiments have their own tokens, in the place of the Python before the SQL."""
    return re.sub(r"(?s)\A.*?(?=-- Run this migration)", "", code)


def lesson():
    """Returns the lesson that has the store's token and check-and-set."""
    return subprocess.run([sys.argv[1], "demo", "redlock"], check=True, stdout=subprocess.PIPE, text=True).stdout


def check_and_set() -> str:
    """Returns antirez's form as the lesson prints it, with its column."""
    (code,) = re.findall(r"^This is antirez's check-and-set[^:]*:\n((?:    .*\n)+)", lesson(), re.M)
    return "ALTER TABLE stock ADD token varchar(40); COMMIT; -- the migration\n" + textwrap.dedent(code)


def is_chosen(name):
    return all(part in name for part in sys.argv[2:])


def in_every_order(store):
    wrong = []
    with Servers() as servers:
        for question, name, cases, guards in EVERY_ORDER:
            if is_chosen(title := f"every order on {store}: {name}"):
                sql = only_sql(printed(question)[name])
                wrong += interleavings.failures(getattr(servers, store), title, sql, cases, guards)
        if is_chosen(title := f"every order on {store}: check-and-set"):
            wrong += interleavings.failures(getattr(servers, store), title, check_and_set(), *interleavings.CHECK_AND_SET)
    return wrong


def main():
    cures = {question: printed(question) for question, *_ in EXPERIMENTS}
    offered = {name for each in cures.values() for name in each if not name.startswith("lease of")}
    wrong = [f"no experiment: {name}" for name in offered - {it[1] for it in EXPERIMENTS}]
    wrong += [f"no comment says where this goes: {it}" for it in unplaced()]
    with ProcessPoolExecutor(2, multiprocessing.get_context("fork")) as processes:
        wrong += sum(processes.map(in_every_order, ["postgresql", "mariadb"]), [])
    if is_chosen("failover"):
        sales = {name: only_sql(cures[REDIS_PY][name]) for name in (CLAIM, TOKEN, VERSION, NO_LOCK)}
        wrong += failover.failures(sales, CLAIM, about(REDIS_PY))
    with Servers() as servers:
        if is_chosen("last item"):
            fixes = [*cures[REDIS_PY].values(), *printed(REDIS_PY + " --set stock_in=redis").values()]
            # flash_sales.py runs the reload.
            fixes = [it.partition("-- app: whenever")[0] for it in fixes]
            wrong += last_item.failures(servers, fixes, lesson())
        for question, name, experiment, *more in EXPERIMENTS:
            if is_chosen(name):
                fails = [experiment(servers, code, *more) for code in (None, cures[question][name])]
                line = f"{question}: {name} {more}: fails without it: {fails[0]}, with it: {fails[1]}"
                print(line, flush=True)
                wrong += [] if fails == [True, False] else [line]
    sys.exit("\n".join(["wrong:", *wrong]) if wrong else 0)


main()
