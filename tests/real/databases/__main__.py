"""`fencepost try --with` on real servers. Each case has a program and the result that it must get.

    python3 tests/real/databases                      all cases
    python3 tests/real/databases pool etcd            these alone
    python3 tests/real/databases --times 20 replays   the cases whose names begin so

The servers have to be installed, and Python needs examples/django-shop/requirements.txt, psycopg-pool, pymysql, sqlalchemy
and django-oscar[sorl-thumbnail].
"""

import argparse
import contextlib
import json
import os
import re
import select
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
sys.path.append(str(REPOSITORY / "tests/manual"))
from choice import read_part  # noqa: E402
from commands import first_missing  # noqa: E402
from pages import blocks  # noqa: E402

SERVICE = shlex.quote(str(REPOSITORY / "sim/tests/program/service.py"))
GATE = "--assume everyday"
ALONE = "--copies 1 --faults none --"
HOLD = "echo fencepost: acquired; echo fencepost: released"


def command(line):
    return [options.fencepost, "try", *shlex.split(line)]


def answer(line, folder=HERE, **variables):
    done = subprocess.run(
        command("--format json " + line), cwd=folder, env=os.environ | variables, capture_output=True, text=True
    )
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


def expect(level, line, says="", folder=HERE, quoted=()):
    done = subprocess.run(command("--repeat 1 " + line), cwd=folder, capture_output=True, text=True)
    told = " ".join(done.stdout.split())
    is_right = (
        f" level {level}:" in told and says in told and done.returncode == {"holds": 0, "not-judged": 4}.get(level, 1)
    )
    assert is_right, done.stdout + done.stderr
    missing = first_missing(quoted, done.stdout)
    assert missing is None, f"the report lacks: {missing}\n{done.stdout}"
    return " ".join([level, *(it for it in done.stdout.splitlines() if it.startswith(("Copy", "No fault", "tried")))])


def stock(pieces, more=""):
    tables = f'CREATE TABLE stock AS SELECT 1 id, {pieces} "left", 0 token; CREATE TABLE orders (id serial); {more}'
    books = f'SELECT "left" >= 0 AND "left" + (SELECT count(*) FROM orders) = {pieces} FROM stock'
    return shlex.join(["--with=postgres", f"--setup=psql -c '{tables}'", f"--verify=psql -Atc '{books}' | grep t"])


def django(way, level, says="", limits=""):
    return partial(expect, level, f"{stock(1)} --copies 2 {limits} -- python3 django_worker.py {way}", says)


def statements(level, says, *sql, faults=GATE, more="", rests=0.3):
    line = f"{stock(200, more)} --copies 2 {faults} -- env BREAK={rests} python3 statements.py {shlex.join(sql)}"
    return partial(expect, level, line, says)


def hidden(level, says, pieces):
    """Nothing in the text of the first statement says that it writes."""
    more = f"""CREATE FUNCTION sell() RETURNS int LANGUAGE sql AS $$ {SALE.format(pieces)} RETURNING 1 $$;
        CREATE VIEW sale AS SELECT sell(); CREATE TABLE log (id serial)"""
    return statements(level, says, "SELECT * FROM sale", "INSERT INTO log DEFAULT VALUES", more=more)


def procedure(level, ending):
    """The procedure takes and releases its lock inside the server."""
    sql = f"""CREATE TABLE stock SELECT 60 pieces, 0 sold // CREATE PROCEDURE sell() BEGIN
        START TRANSACTION; DO GET_LOCK('stock', 100); SELECT pieces INTO @left FROM stock;
        UPDATE stock SET pieces = @left - 1, sold = sold + 1; {ending}; END"""
    client = "mariadb --no-defaults --host=127.0.0.1 --user=root --skip-ssl --force test"
    setup = f"{client} --delimiter=// -e {shlex.quote(sql)}"
    verify = f"{client} -Ne 'SELECT pieces + sold FROM stock' | grep -x 60"
    worker = f"(sleep 0.0$FENCEPOST_COPY; for _ in $(seq 30); do echo 'CALL sell();'; sleep 0.3; done) | {client} --reconnect"
    line = shlex.join(["--with=mariadb", f"--setup={setup}", f"--verify={verify}", "--", "sh", "-c", worker])
    return partial(expect, level, f"--copies 2 {GATE} {line}")


def example(level, says="", edit=("", "")):
    """Runs the Django shop's command in docs/try.md, and compares the report that it quotes."""
    with tempfile.TemporaryDirectory() as parent:
        folder = shutil.copytree(REPOSITORY / "examples/django-shop", Path(parent) / "shop")
        lines = (REPOSITORY / "docs/try.md").read_text().splitlines()
        views = folder / "shop/views.py"
        line, report, _ = blocks("docs/try.md", "text")
        # The copy that comes first, and so the stock, depends on the installation.
        report = re.sub(r"(?<=opy )\d|\d{3}", "…", report)
        if level == "holds":
            report = ""
            edit = [next(it[1:] for it in lines if it.startswith(f"{sign}    with")) for sign in "-+"]
        views.write_text(views.read_text().replace(*edit))
        return expect(level, line.split(" ", 2)[2], says, folder, report.splitlines())


def orm(level, faults, edit=("", ""), *words):
    """Runs the form of docs/reference/fencing.md. An edit takes one of its conditions out."""
    code = (REPOSITORY / "examples/try/orm_token.py").read_text()
    assert edit[0] in code
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "shop.py").write_text(code.replace(*edit))
        hooks = "--setup 'python3 shop.py setup' --verify 'python3 shop.py verify'"
        line = f"--with postgres --copies 2 --faults {faults} --accept overlaps {hooks} -- python3 shop.py sell"
        return expect(level, line, *words, folder=folder)


def configuration():
    """The application keeps its driver, its user and its database."""
    own = "postgresql+psycopg://app:made-up@127.0.0.1:1/shop?sslmode=require"
    ask = """psql "$(echo $DATABASE_URL | sed s/+psycopg//)" -Atc 'SELECT user, current_database()'"""
    verify = shlex.quote(f"--verify=echo ${{DATABASE_URL%%:*}}.; {ask}")
    for files, variable, expected in [
        ({}, own, ["postgresql+psycopg.", "app|shop"]),
        ({".env": f'export DATABASE_URL="{own}"\r\n'}, "", ["postgresql+psycopg.", "app|shop"]),
        ({"config/database.yml": "# DATABASE_URL overrides this file."}, "", [".", "postgres|postgres"]),
    ]:
        with tempfile.TemporaryDirectory() as folder:
            for name, text in files.items():
                Path(folder, name).parent.mkdir(exist_ok=True)
                Path(folder, name).write_text(text)
            report = answer(f"--with postgres {verify} {ALONE} sh -c '{HOLD}'", folder, DATABASE_URL=variable)
        assert report["verification"]["output"] == expected, report["verification"]


def secret_columns():
    """The copies save a password and a token together with the credits, as an ORM does."""
    read = "SELECT password, api_token, credits FROM users \\gset"
    write = "UPDATE users SET password = :'password', api_token = :'api_token', credits = 49, spent = spent + 1;"
    hooks = [
        "--setup=psql -c \"CREATE TABLE users AS SELECT '$M-1' password, '$M-2' api_token, 50 credits, 0 spent\"",
        "--verify=psql -Atc 'TABLE users'; psql -Atc 'SELECT credits + spent FROM users' | grep 50",
    ]
    copy = shlex.join(["printf", "%s\\n", read, "SELECT pg_sleep(1);", write]) + " | psql"
    report = answer(f"--with postgres --copies 2 --faults none {shlex.join([*hooks, '--', 'sh', '-c', copy])}", M="made-up")
    rows = [it["text"] for it in report["collision"]["rows"]]
    assert "UPDATE users SET credits = 49, …" in rows and "made-up" not in json.dumps(report), report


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


def one_date():
    """A lease that the setup has written ends in the run."""
    setup = "psql -c 'CREATE TABLE lease AS SELECT now() since'"
    verify = "psql -Atc 'SELECT extract(epoch FROM now() - since) BETWEEN 20 AND 60 FROM lease' | grep t"
    line = shlex.join(["--with=postgres", f"--setup={setup}", f"--verify={verify}"])
    expect("not-judged", f"{line} {ALONE} sh -c 'sleep 20; {HOLD}'", "verify passed")


def environment():
    """The run of a Go server changes with its environment."""
    line = "--repeat 1 --copies 2 --stock 4 --faults pause --with etcd -- env -u PADDING python3 seller.py etcd"
    assert answer(line)["digest"] == answer(line, PADDING="x" * 3000, ETCD_NAME="other")["digest"]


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


def own_servers():
    """The user has exported the variables of own servers. Each process of the run uses them, and counts itself in both."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = str(listener.getsockname()[1])
        own = {"REDIS_URL": f"redis://127.0.0.1:{port}", "DATABASE_URL": f"postgresql://me@127.0.0.1:{port}/mine"}
        count = "redis-cli --raw -u $REDIS_URL INCR n; psql $DATABASE_URL -qAtc 'UPDATE t SET n = n + 1 RETURNING n'"
        hooks = [f"--setup=psql -c 'CREATE TABLE t AS SELECT 0 n' && {count}", f"--load={count}", f"--verify={count}"]
        copy = shlex.quote(f"{count}; {HOLD}; exec python3 -S {SERVICE} serve")
        line = f"--with postgres,redis-server {shlex.join(hooks)} {ALONE} sh -c {copy}"
        report = answer(line, PGHOST="127.0.0.1", PGPORT=port, **own)
        assert report["verification"]["output"] == ["4", "4"], report["verification"]
        assert not select.select([listener], [], [], 0)[0], "a process has reached the user's server"


def logins(server, setup, client, verify):
    """The copy has a user, a password, a database and a port that nobody has told the server."""
    hooks = [f"--setup={setup} 'CREATE TABLE t (s text)'", f"--verify={verify} 'SELECT s FROM t'"]
    copy = shlex.quote(f"""{client} "INSERT INTO t VALUES ('订单')" && {HOLD}""")
    with tempfile.TemporaryDirectory(" with a blank") as folder:
        os.chmod(folder, 0o755)
        report = answer(f"--with {server} {shlex.join(hooks)} {ALONE} sh -c {copy}", TMPDIR=folder)
    assert report["verification"]["output"] == ["订单"] and "made-up" not in json.dumps(report), report


def careless_setup():
    """The setup succeeds although a login has failed. It creates the other database itself, and only if that is missing."""
    own = "psql own -c '' || { createdb own && psql own -c 'CREATE TABLE t AS SELECT 1'; }"
    setup = f"--setup={own}; psql shop -c 'CREATE TABLE t AS SELECT 2'; true"
    verify = "--verify=psql own -Atc 'TABLE t'; psql -Atc 'TABLE t'"
    report = answer(f"--with postgres {shlex.join([setup, verify])} {ALONE} sh -c '{HOLD}'")
    assert report["verification"]["output"] == ["1", "2"], report["verification"]


def socket_file():
    """The listener stands for the Unix socket of the user's own database."""
    with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX) as listener:
        listener.bind(f"{folder}/.s.PGSQL.5432")
        listener.listen()
        psql = f"psql -h {folder} -Atc"
        hooks = [f"--setup={psql} 'CREATE TABLE t (n int)'", "--verify=psql -h /nowhere -Atc 'TABLE t'"]
        copy = shlex.quote(f"{psql} 'INSERT INTO t VALUES (7)' && {HOLD}")
        line = f"--with postgres {shlex.join(hooks)} {ALONE} sh -c {copy}"
        assert answer(line)["verification"]["output"] == ["7"]
        assert not select.select([listener], [], [], 0)[0], "a process has reached the user's server"


def batch():
    """The server reads its clock for each row, and never waits meanwhile."""
    rows = "CREATE TABLE t AS SELECT clock_timestamp() at, gen_random_uuid() FROM generate_series(1, 30000)"
    verify = "--verify=psql -Atc 'SELECT extract(epoch FROM max(at) - min(at)) FROM t'"
    report = answer(f"--with postgres {shlex.quote(verify)} {ALONE} sh -c 'psql -c \"{rows}\"; {HOLD}'")
    assert float(report["verification"]["output"][0]) < 1, report["verification"]


def round_trips():
    """Each row has a statement of its own, and waits for the answer."""
    insert = "yes 'INSERT INTO t VALUES (clock_timestamp());' | head -30000 | psql -1q"
    hooks = [
        "--setup=psql -c 'CREATE TABLE t (at timestamptz)'",
        "--verify=psql -AtF ' ' -c 'SELECT count(*), extract(epoch FROM max(at) - min(at)) FROM t'",
    ]
    report = answer(f"--with postgres {shlex.join(hooks)} {ALONE} sh -c {shlex.quote(f'{insert}; {HOLD}')}")
    rows, seconds = report["verification"]["output"][0].split()
    assert rows == "30000" and float(seconds) < 5, report["verification"]
    return f"{float(seconds):.1f} s"


def interrupted():
    """Ctrl-C comes while `initdb` has shared memory."""

    def shared(pid):
        with contextlib.suppress(OSError):
            yield from re.findall(r"/dev/shm/\S+", Path(f"/proc/{pid}/maps").read_text())
        for child in subprocess.getoutput(f"ps -o pid= --ppid {pid}").split():
            yield from shared(child)

    with subprocess.Popen(command("--with postgres -- true")) as process:
        while not (files := set(shared(process.pid))):
            assert process.poll() is None
        process.send_signal(signal.SIGINT)
    assert not any(map(os.path.exists, files)), files


def oscar():
    """Two guests check out at the same time, and both get the last piece."""
    pages = [
        "-d quantity=1 $url/basket/add/1/",
        "-d 'username=a@example.com&options=anonymous' $url/checkout/",
        "$url/checkout/shipping-method/",
        "-d action=place_order $url/checkout/preview/",
    ]
    guest = " --next ".join(f"-s -o /dev/null -b /dev/null {page}" for page in pages)
    hooks = [
        "--setup=python3 oscar_site.py setup",
        f"--load=for url in $FENCEPOST_URLS; do curl {guest} & done; wait",
        "--verify=sold=$(psql -Atc 'SELECT count(*) FROM order_line'); echo $sold sold; [ $sold -le 1 ]",
    ]
    report = answer(f"--with postgres --copies 2 --faults none {shlex.join(hooks)} -- python3 oscar_site.py")
    found = report["level"], report["verification"]["output"], report["replays"]
    assert found == ("loses-data", ["2 sold"], True), (found, report["copies"])
    # Both guests send a relative `UPDATE`, which proves no lost update. So the report has their writes, and names no cause.
    collision = report["collision"]
    assert (collision["summary"], collision["mistake"], collision["fix"]) == ("", None, None), collision
    assert collision["sides"] == [f"copy {it}: POST /checkout/preview/" for it in (1, 2)], collision


def leftovers():
    def servers(folder):
        pids = []
        for pid in filter(str.isdigit, os.listdir("/proc")):
            # Any process of the machine can end meanwhile.
            with contextlib.suppress(OSError):
                if folder in os.readlink(f"/proc/{pid}/cwd"):
                    pids.append(pid)
        return pids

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


CLOCK = "--assume everyday,clock=9s,pause=0s,cut=0s,late-write=0s,holder-*=never,connection-reset=never"
LONG = "everyday: holds"
SALE = 'WITH o AS (INSERT INTO orders DEFAULT VALUES) UPDATE stock SET "left" = {} - 1'
LAST_PIECE = """WITH s AS (UPDATE stock SET "left" = "left" - 1 WHERE (SELECT "left" FROM stock) > 0 RETURNING 1)
    INSERT INTO orders SELECT * FROM s"""
FEW_LEFT = 'UPDATE stock SET "left" = {0}; INSERT INTO orders SELECT generate_series(1, 200 - {0})'
MARIADB = "mariadb --no-defaults --host=127.0.0.1 --port=3307 --skip-ssl --default-character-set=utf8mb4 -BN {} -e"
MYSQL = "mysql --no-defaults --host=127.0.0.1 --port=3307 --default-character-set=utf8mb4 -BN {} -e"
CASES = {
    "statement-races": statements("loses-data", "", SALE.format('(SELECT "left" FROM stock)')),
    "statement-atomic": statements("holds", "", SALE.format('"left"')),
    "statement-hidden-races": hidden("loses-data", "FROM sale", '(SELECT "left" FROM stock)'),
    "statement-hidden-atomic": hidden("holds", "", '"left"'),
    "statement-unsynced": statements(
        "loses-data",
        "at the same time as another copy",
        SALE.format('(SELECT "left" FROM stock)'),
        more="ALTER USER postgres SET synchronous_commit = off",
    ),
    "statement-last-piece": statements("loses-data", "at the same time as another copy", LAST_PIECE, more=FEW_LEFT.format(20)),
    # No answer shows which piece is the last one.
    "statement-hidden-last-piece": statements(
        "loses-data",
        "",
        "SELECT sell()",
        more=f"{FEW_LEFT.format(60)}; CREATE FUNCTION sell() RETURNS void LANGUAGE sql AS $$ {LAST_PIECE} $$",
    ),
    "statement-quick-worker": statements("loses-data", "", LAST_PIECE, more=FEW_LEFT.format(50), rests=0.004),
    "statement-fails": statements("not-judged", '"typo" does not exist', SALE.format("typo")),
    "statement-row-stays": statements(
        "not-judged",
        "whether the copies get over that",
        "UPDATE stock SET token = 1 WHERE token = 0",
        SALE.format('"left"'),
        "UPDATE stock SET token = 0",
        faults="--faults holder-killed",
    ),
    "procedure-early-release": procedure("loses-data", "DO RELEASE_LOCK('stock'); COMMIT"),
    "procedure-cured": procedure("holds", "COMMIT; DO RELEASE_LOCK('stock')"),
    "pool": partial(expect, "gets-stuck", "--with postgres --faults none -- python3 seller.py pool"),
    "pool-kept": partial(expect, "holds", "--with postgres --faults pause,crash -- python3 seller.py pool kept"),
    "mariadb": partial(
        expect, "loses-data", "--with mariadb --faults pause -- python3 seller.py get_lock 30", "stopped for 30"
    ),
    "mariadb-patient": partial(expect, "holds", "--with mariadb --faults pause -- python3 seller.py get_lock 28800"),
    "mysql": partial(
        expect, "loses-data", "--with mysql --faults pause -- python3 seller.py get_lock 30", "stopped for 30"
    ),
    "clock-beyond-timeout": partial(
        expect,
        "holds",
        f"--with mariadb --copies 2 {CLOCK} -- python3 seller.py get_lock 5",
    ),
    "etcd": partial(expect, "loses-data", "--with etcd --faults pause -- python3 seller.py etcd", "stopped for 10"),
    "consul": partial(
        expect, "loses-data", "--with consul --faults pause -- python3 seller.py consul", "stopped for 20"
    ),
    # conda-forge's Consul is built with Go 1.13. Its sessions follow the monotonic clock.
    "consul-clock": partial(
        expect, "holds", f"--with consul --copies 2 {CLOCK.replace('9s', '60s')} -- python3 seller.py consul"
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
    "orm-token": partial(orm, "holds", "pause"),
    "orm-unchecked": partial(orm, "loses-data", "pause", (", Stock.token == token", ""), "does not compare the token"),
    "orm-loaded-object": partial(orm, "loses-data", "none", ("write(stock.id, token, items)", "write(stock.id, token, stock.items)")),
    "configuration": configuration,
    "secret-columns": secret_columns,
    "rolled-back": statements("not-judged", "took effect", "BEGIN", SALE.format('"left"'), "ROLLBACK"),
    "seeds": seeds,
    "one-date": one_date,
    "environment": environment,
    "logins-postgres": partial(logins, "pg:5435", "psql -c", "psql postgresql://app:made-up@localhost:5435/shop -c", "psql -Atc"),
    "logins-mariadb": partial(
        logins,
        "mariadb:3307",
        MARIADB.format("-uroot -pmade-up test"),
        MARIADB.format("-uapp -pmade-up shop --init-command='USE test'"),
        MARIADB.format("-uroot test"),
    ),
    "logins-mysql": partial(
        logins,
        "mysql:3307",
        MARIADB.format("-uroot -pmade-up test"),
        MYSQL.format("-uapp -pmade-up shop --init-command='USE test'"),
        MYSQL.format("-uroot test"),
    ),
    "logins-careless-setup": careless_setup,
    "socket-file": socket_file,
    "batch": batch,
    "batch-round-trips": round_trips,
    "interrupted": interrupted,
    "oscar": oscar,
    "outside": outside,
    "own-servers": own_servers,
    "leftovers": leftovers,
}

parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("cases", nargs="*", default=list(CASES))
parser.add_argument("--fencepost", default=f"{REPOSITORY}/target/release/fencepost", metavar="FILE")
parser.add_argument("--part", type=read_part, default=slice(None), metavar="K/N", help="runs the Kth of N parts of the cases")
parser.add_argument("--times", type=int, default=2, metavar="N", help="the runs of each replay")
parser.add_argument("--levels", action="store_true", help="prints the level that each program must get, for tests/real/known_results")
options = parser.parse_args()
if options.levels:
    levels = {name: it.args[0] for name, it in CASES.items() if getattr(it, "func", None) in (expect, example)}
    print(json.dumps(levels | {"oscar": "loses-data"}))
    sys.exit()
os.environ["PATH"] = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
names = [
    name for it in options.cases for name in ([it] if it in CASES else [n for n in CASES if n.startswith(it)] or [it])
]
failed = 0
names = names[options.part]
for name in names:
    before = sum(os.times()[2:4])
    try:
        word, told = "ok", CASES[name]() or ""
    except AssertionError as error:
        word, told, failed = "WRONG", error, failed + 1
    print(f"{word} {name}, {sum(os.times()[2:4]) - before:.0f} s of CPU time: {told}", flush=True)
print(f"{len(names) - failed} passed, {failed} failed")
sys.exit(failed > 0)
