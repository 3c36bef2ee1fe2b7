"""`fencepost try --with` on real servers. Each case has a program and the result that it must get.

    python3 tests/real/databases                      all cases
    python3 tests/real/databases pool etcd            these alone
    python3 tests/real/databases --times 20 replays   the cases whose names begin so

The servers have to be installed, and Python needs examples/django-shop/requirements.txt, psycopg-pool and pymysql.
"""

import argparse
import json
import os
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from functools import partial
from pathlib import Path

HERE = Path(__file__).resolve().parent
REPOSITORY = HERE.parents[2]
GATE = "--assume everyday"


def command(line):
    return [options.fencepost, "try", *shlex.split(line)]


def answer(line, folder=HERE, **variables):
    done = subprocess.run(
        command("--format json " + line), cwd=folder, env=os.environ | variables, capture_output=True, text=True
    )
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


def expect(level, line, says="", folder=HERE):
    done = subprocess.run(command("--repeat 1 " + line), cwd=folder, capture_output=True, text=True)
    told = " ".join(done.stdout.split())
    is_right = (
        f" level {level}:" in told and says in told and done.returncode == {"holds": 0, "not-judged": 4}.get(level, 1)
    )
    assert is_right, done.stdout + done.stderr
    return " ".join([level, *(it for it in done.stdout.splitlines() if it.startswith(("Copy", "No fault", "tried")))])


def stock(pieces):
    tables = f'CREATE TABLE stock AS SELECT 1 id, {pieces} "left", 0 token; CREATE TABLE orders (id serial)'
    books = f'SELECT "left" >= 0 AND "left" + (SELECT count(*) FROM orders) = {pieces} FROM stock'
    return shlex.join(["--with=postgres", f"--setup=psql -c '{tables}'", f"--verify=psql -Atc '{books}' | grep t"])


def django(way, level, says="", limits=""):
    return partial(expect, level, f"{stock(1)} --copies 2 {limits} -- python3 django_worker.py {way}", says)


def statements(level, says, *sql, faults=GATE):
    return partial(expect, level, f"{stock(200)} --copies 2 {faults} -- python3 statements.py {shlex.join(sql)}", says)


def example(level, says="", edit=("", "")):
    """Runs the command of the example's README."""
    with tempfile.TemporaryDirectory() as parent:
        folder = shutil.copytree(REPOSITORY / "examples/django-shop", Path(parent) / "shop")
        lines = (folder / "README.md").read_text().splitlines()
        views = folder / "shop/views.py"
        if level == "holds":
            edit = [next(it[1:] for it in lines if it.startswith(f"{sign}    with")) for sign in "-+"]
        views.write_text(views.read_text().replace(*edit))
        return expect(level, next(it for it in lines if it.startswith("fencepost try")).split(" ", 2)[2], says, folder)


def replays(line):
    runs = [answer(f"--repeat 1 --copies 2 --stock 4 --faults pause {line}") for _ in range(options.times)]
    digests = {it["digest"] for it in runs}
    assert len(digests) == 1, digests
    return f"{len(runs)} of {len(runs)}"


def seeds():
    one, two = (
        answer(f"--with postgres --seeds 4 --jobs {jobs} --faults crash -- python3 seller.py pool kept")
        for jobs in (1, 2)
    )
    assert one == two and one["level"] == "holds", (one, two)


def outside():
    """The listener stands for the user's own database."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        url = f"postgresql://me@127.0.0.1:{listener.getsockname()[1]}/mine"
        line = "--with postgres --faults none -- {} python3 seller.py pool kept"
        assert answer(line.format(""), DATABASE_URL=url)["level"] == "holds"
        done = subprocess.run(command(line.format(f"env DATABASE_URL={url}")), cwd=HERE, capture_output=True, text=True)
        assert done.returncode == 2 and "outside" in done.stderr, done.stderr
        listener.setblocking(False)
        try:
            listener.accept()
        except BlockingIOError:
            return
        raise AssertionError("a copy has reached the user's database")


def leftovers():
    def servers(folder):
        return [it.parent.name for it in Path("/proc").glob("[0-9]*/cwd") if folder in os.path.realpath(it)]

    for sign in (signal.SIGKILL, signal.SIGINT):
        with tempfile.TemporaryDirectory() as folder:
            os.chmod(folder, 0o755)
            line = command(f"--with postgres -- sh -c 'touch {folder}/began; while :; do :; done'")
            with subprocess.Popen(line, env=os.environ | {"TMPDIR": folder}, stdout=subprocess.DEVNULL) as process:
                while not os.path.exists(f"{folder}/began"):
                    assert process.poll() is None
                    time.sleep(0.1)
                pids = servers(folder)
                assert pids and not any("/dev/shm" in Path(f"/proc/{it}/maps").read_text() for it in pids)
                process.send_signal(sign)
            for _ in range(100):
                makers = {it.split()[4] for it in Path("/proc/sysvipc/shm").read_text().splitlines()}
                left = [*servers(folder), *makers.intersection(pids), *Path(folder).glob("fencepost*")]
                time.sleep(0.1 if left else 0)
            assert not left, left


LONG = "everyday: holds"
SALE = 'WITH o AS (INSERT INTO orders DEFAULT VALUES) UPDATE stock SET "left" = {} - 1'
CASES = {
    "statement-races": statements("loses-data", "for its disk", SALE.format('(SELECT "left" FROM stock)')),
    "statement-atomic": statements("holds", "", SALE.format('"left"')),
    "statement-fails": statements("not-judged", '"typo" does not exist', SALE.format("typo")),
    "statement-row-stays": statements(
        "not-judged",
        "may have stayed",
        "UPDATE stock SET token = 1 WHERE token = 0",
        SALE.format('"left"'),
        "UPDATE stock SET token = 0",
        faults="--faults holder-killed",
    ),
    "pool": partial(expect, "gets-stuck", "--with postgres --faults none -- python3 seller.py pool"),
    "pool-kept": partial(expect, "holds", "--with postgres --faults pause,crash -- python3 seller.py pool kept"),
    "mariadb": partial(
        expect, "loses-data", "--with mariadb --faults pause -- python3 seller.py get_lock 30", "stopped for 30"
    ),
    "mariadb-patient": partial(expect, "holds", "--with mariadb --faults pause -- python3 seller.py get_lock 28800"),
    "mysql": partial(
        expect, "loses-data", "--with mysql --faults pause -- python3 seller.py get_lock 30", "stopped for 30"
    ),
    "etcd": partial(expect, "loses-data", "--with etcd --faults pause -- python3 seller.py etcd", "stopped for 10"),
    "consul": partial(
        expect, "loses-data", "--with consul --faults pause -- python3 seller.py consul", "stopped for 20"
    ),
    "worker-advisory": partial(expect, "holds", f"{stock(40)} --faults none -- python3 pg_worker.py advisory"),
    "worker-redis": partial(expect, "loses-data", f"{stock(200)} -- python3 pg_worker.py redis", LONG),
    "host-lost": partial(
        expect, "gets-stuck", f"{stock(40)} --faults holder-host-lost -- python3 pg_worker.py advisory"
    ),
    "host-lost-keepalives": partial(
        expect, "holds", f"{stock(40)} --faults holder-host-lost -- python3 pg_worker.py keepalives"
    ),
    "django-release-before-commit": django(
        "release_before_commit", "loses-data", "after its release and before `COMMIT`", GATE
    ),
    "django-advisory-before-commit": django("advisory_before_commit", "loses-data", "", GATE),
    "django-check-then-act": django("check_then_act", "loses-data", "", GATE),
    "django-late-write": django("late_write", "loses-data", LONG),
    "django-token-on-write-only": django("token_on_write_only", "loses-data", LONG),
    "django-right-for-update": django("right_for_update", "holds"),
    "django-right-xact-lock": django("right_xact_lock", "holds"),
    "django-right-token": django("right_token", "holds"),
    "example": partial(example, "loses-data", "after its release and before `COMMIT`"),
    "example-cured": partial(example, "holds"),
    "replays-postgres": partial(replays, f"{stock(8)} -- python3 pg_worker.py redis"),
    "replays-mariadb": partial(replays, "--with mariadb -- python3 seller.py get_lock 5"),
    "replays-etcd": partial(replays, "--with etcd -- python3 seller.py etcd"),
    "seeds": seeds,
    "outside": outside,
    "leftovers": leftovers,
}

parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("cases", nargs="*", default=list(CASES))
parser.add_argument("--fencepost", default=f"{REPOSITORY}/target/long/fencepost", metavar="FILE")
parser.add_argument("--times", type=int, default=2, metavar="N", help="the runs of each replay")
options = parser.parse_args()
os.environ["PATH"] = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
names = [
    name for it in options.cases for name in ([it] if it in CASES else [n for n in CASES if n.startswith(it)] or [it])
]
failed = 0
for name in names:
    before = sum(os.times()[2:4])
    try:
        word, told = "ok", CASES[name]() or ""
    except AssertionError as error:
        word, told, failed = "WRONG", error, failed + 1
    print(f"{word} {name}, {sum(os.times()[2:4]) - before:.0f} s of CPU time: {told}", flush=True)
print(f"{len(names) - failed} passed, {failed} failed")
sys.exit(failed > 0)
