"""Broken and cured programs under `fencepost try`, and the commands of docs/ci.md. `.ci/with-programs` installs what they need.

    python3 tests/real/try_examples.py --times 10      each program ten times, several at once
    python3 tests/real/try_examples.py --only curator  those with that in their name alone

Everything is on 127.0.0.1. The exit code is 0 if every run gave the expected level, in virtual and in real time.
"""

import argparse
import contextlib
import glob
import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

from clients.drivers import CURATOR, jars
from fixtures import REPOSITORY


EXAMPLES = f"{REPOSITORY}/examples/try"
SELLER = f"python3 {REPOSITORY}/tests/real/gate/seller.py"
BOOKKEEPER = f"python3 {REPOSITORY}/tests/real/gate/bookkeeper.py"
ACCEPT = "--accept overlaps"
OWN = f"{ACCEPT} --setup 'python3 database.py setup' --verify 'python3 database.py verify'"
CELERY = f"--with redis-server --copies 2 {OWN} -- python3 celery_task.py"
IMPATIENT = f"--copies 2 --assume everyday -- python3 -B -S {REPOSITORY}/tests/real/gate/impatient.py"
LOST, CURED, OPEN = (1, "loses-data"), (0, "overlaps"), (4, "not-judged")

# The name, the arguments of `try`, and the exit code with the level. The longest come first.
CASES = [
    ("master dies", f"{ACCEPT} --on sentinel --faults master-dies -- python3 redis_py.py --token", (0, "holds", "overlaps")),
    ("master dies, replica behind", "--on sentinel --faults master-dies-replica-behind -- python3 redis_py.py --token", (1, "overlaps")),
    ("celery: broken", f"{CELERY} looks", LOST),
    ("celery: cured", f"{CELERY} token", CURED),
    ("curator", f"{ACCEPT} --on zookeeper --copies 2 --faults pause -- java -Xmx128m -XX:TieredStopAtLevel=1 CuratorWorker", LOST),
    ("search: curator recovers between resets", "--on zookeeper --copies 2 --faults connection-reset -- java -Xmx128m -XX:TieredStopAtLevel=1 Seller", (0, "holds")),
    ("search: a replica frees the lock late", f"--on sentinel --copies 2 --faults holder-killed -- {SELLER} replica", (0, "holds")),
    ("search: a new rival finds the new master", "--on sentinel --copies 2 --faults planned-failover -- python3 redis_py.py", LOST),
    ("search: a late release with the same value", f"{IMPATIENT} same", OPEN),
    ("search: a rival comes after a late release", f"{IMPATIENT} same repeats", LOST),
    ("search: a late release with a new value", IMPATIENT, (0, "holds")),
    ("gate: plain", f"{ACCEPT} -- {SELLER}", LOST),
    ("gate: looks before it writes", f"{ACCEPT} -- {SELLER} looks", LOST),
    ("gate: token on writes alone", f"{ACCEPT} -- {SELLER} token-on-writes", LOST),
    ("gate: behind timeout", f"{ACCEPT} --faults pause -- sh -c 'timeout 100 {SELLER} json; true'", LOST),
    ("gate: python-redis-lock", f"{ACCEPT} -- {SELLER} blpop", LOST),
    ("gate: SQLite, plain", f"{OWN} -- python3 database.py plain", LOST),
    ("gate: SQLite, looks", f"{OWN} -- python3 database.py looks", LOST),
    ("gate: SQLite, token on writes alone", f"{OWN} -- {BOOKKEEPER} token-on-writes", LOST),
    ("gate: SQLite, early write", f"{OWN} -- {BOOKKEEPER} early", LOST),
    ("gate: SQLite, two writes", f"{OWN} --faults crash -- {BOOKKEEPER} split", LOST),
    ("gate: reads before it says acquired", f"{ACCEPT} -- {SELLER} reads-first", LOST),
    ("gate: token after the read", f"{ACCEPT} --faults late-write -- {SELLER} token reads-first", LOST),
    ("gate: SQLite, one write", f"{OWN} --faults crash -- {BOOKKEEPER}", (0, "holds")),
    ("gate: token", f"{ACCEPT} -- {SELLER} token", CURED),
    ("gate: conditional order", f"{ACCEPT} -- {SELLER} take", CURED),
    ("gate: conditional order, no lock", f"--stock 100 -- {SELLER} no-lock", (0, "holds")),
    ("gate: token, behind setsid", f"{ACCEPT} -- setsid {SELLER} token json", CURED),
    ("gate: token, python-redis-lock", f"{ACCEPT} -- {SELLER} blpop token", CURED),
    ("gate: SQLite, token", f"{OWN} -- python3 database.py token", CURED),
    ("gate: SQLite, claim", f"{OWN} -- python3 database.py claim", CURED),
    ("gate: nothing judges the data", f"{ACCEPT} --setup 'python3 database.py setup' -- python3 database.py plain", OPEN),
    ("gate: no grant after a crash", f"--faults crash --limit 8s -- {SELLER} no-lease", OPEN),
    ("single try: sold out before the failover", f"{ACCEPT} --on sentinel --faults failover -- python3 redis_py.py", OPEN),
    ("single try: token after the read", f"{ACCEPT} --faults late-write -- {SELLER} token reads-first", OPEN),
    ("gate: stuck after some holds", f"--faults none -- python3 -B -S {REPOSITORY}/tests/real/gate/forgetful.py", (1, "gets-stuck")),
    ("gate: different keys", f"--faults none -- {SELLER} own-key take", OPEN),
    ("postgresql: broken", f"{OWN} -- python3 database.py looks", LOST),
    ("postgresql: claim", f"{OWN} -- python3 database.py claim", CURED),
    ("postgresql: cured", f"{OWN} -- python3 database.py token", CURED),
    ("redis-py on Sentinel", "--on sentinel --faults pause,failover -- python3 redis_py.py", LOST),
    ("redlock with a token", f"{ACCEPT} -- node redlock.js --token", CURED),
    ("redlock on five", "--on independent -- node redlock.js", LOST),
    ("redis-cli", "-- sh redis_cli.sh", LOST),
    ("new --program", "-- python3 seller.py", LOST),
    ("docs/ci.md", "", None),
]


@contextlib.contextmanager
def postgresql():
    """Runs a server, and yields its address."""
    programs = os.path.dirname(max(glob.glob("/usr/lib/postgresql/*/bin/initdb")))
    user = "postgres" if os.geteuid() == 0 else None
    with tempfile.TemporaryDirectory() as folder:
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        if user:
            shutil.chown(folder, user)

        def run(program, *words):
            subprocess.run([f"{programs}/{program}", "-D", "data", *words], cwd=folder, user=user, check=True, stdout=subprocess.DEVNULL)

        run("initdb", "--no-sync", "--auth=trust", "--username=shop")
        run("pg_ctl", "start", "-l", "log", "-o", f"-h 127.0.0.1 -p {port} -k {folder} -F")
        try:
            yield f"postgresql://shop@127.0.0.1:{port}/postgres"
        finally:
            run("pg_ctl", "stop", "-m", "immediate")


def carry_out(fencepost, time, name, arguments, expected):
    """Returns what is wrong with the result, or nothing."""
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as servers:
        shutil.copytree(EXAMPLES, folder, dirs_exist_ok=True)
        path = os.pathsep.join([os.path.dirname(fencepost), os.path.dirname(sys.executable), os.environ["PATH"]])
        environment = {**os.environ, "PATH": path}
        environment.pop("DATABASE_URL", None)

        def run(*words):
            return subprocess.run(words, cwd=folder, env=environment, capture_output=True, text=True, timeout=1200)

        if expected is None:
            with open(f"{REPOSITORY}/{name}") as page:
                commands = re.findall(r"^ +- run: (fencepost .*)$", page.read(), re.MULTILINE)
            failed = [done for done in (run("sh", "-c", command) for command in commands) if done.returncode]
            return f"{len(commands)} commands; failed: {failed}" if failed or not commands else ""
        # Each round of a fault takes one lease.
        environment["LEASE_SECONDS"] = "2"
        if name.startswith("postgresql"):
            environment["DATABASE_URL"] = servers.enter_context(postgresql())
            # Only real time may use a server outside the run.
            time = "real"
        if name == "new --program":
            run(fencepost, "new", "--program", "redis-py").check_returncode()
        if "curator" in name:
            environment["CLASSPATH"] = f".:{jars(*CURATOR)}"
            run("javac", "-d", ".", "CuratorWorker.java", f"{REPOSITORY}/sim/drivers/curator/Seller.java").check_returncode()
        # pairs.py and the workflow have the everyday faults, which would take most of the time here.
        if not re.search("--faults|--assume", arguments) and name != "gate: token":
            arguments = f"--faults pause,late-write {arguments}"
        done = run(fencepost, "try", "--time", time, "--repeat", "1", "--format", "json", *shlex.split(arguments))
    report = json.loads(done.stdout or "{}")
    used = "real" if time == "real" else "virtual"
    if done.returncode == expected[0] and report.get("level") in expected[1:] and report["time"] == used:
        return ""
    return f"exit code {done.returncode}: {done.stderr}{[report.get(key) for key in ('level', 'time_reason', 'doubts', 'warnings', 'faults')]}"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--fencepost", default=f"{REPOSITORY}/target/debug/fencepost", metavar="FILE")
    parser.add_argument("--only", default="", metavar="NAME")
    parser.add_argument("--time", choices=["auto", "real"], help="the default is both")
    parser.add_argument("--times", type=int, default=1, metavar="N")
    parser.add_argument("--at-once", type=int, default=6, metavar="N")
    options = parser.parse_args()

    def passes(case):
        problem = carry_out(os.path.abspath(options.fencepost), *case)
        print(f"{case[1]}, --time {case[0]}: {problem or 'as expected'}", flush=True)
        return not problem

    cases = [(time, *case) for time in ("real", "auto") if options.time in (None, time) for case in CASES if options.only in case[0]]
    # The workflow has its own options, and PostgreSQL needs real time anyway.
    cases = [case for case in cases if case[0] == "auto" or options.time or not case[1].startswith(("docs/", "postgresql"))]
    # Real time has no search, and its faults come after `fencepost: acquired`. So they miss a read before that line.
    cases = [case for case in cases if case[0] == "auto" or not case[1].startswith(("search", "gate: token after the read"))]
    cases = [case for case in cases if case[0] == "real" or not case[1].startswith("single try")]
    with ThreadPoolExecutor(options.at_once) as pool:
        results = list(pool.map(passes, cases * options.times))
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if results and all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
