#!/usr/bin/env python3
"""What a real PostgreSQL answers to the statements of ShedLock, and what it loses when it crashes.

    python3 models/databases/rows/measure/postgres.py

Starts a server in a temporary folder, on a socket there and on no port, and stops it at the end. Takes about a minute.
Needs PostgreSQL with `pg_config` in the path, and a user other than root.
"""

import shutil
import subprocess
import tempfile
import time
from pathlib import Path

PROGRAMS = Path(subprocess.check_output(["pg_config", "--bindir"], text=True).strip())
NOW = "timezone('utc', CURRENT_TIMESTAMP)"
TABLE = """CREATE TABLE shedlock(name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP NOT NULL, locked_at TIMESTAMP NOT NULL,
    locked_by VARCHAR(255) NOT NULL, version BIGINT NOT NULL)"""


def take(owner, seconds=1, row="stock"):
    """An UPDATE, as ShedLock's with `usingDbTime()`, and a version."""
    until = f"{NOW} + make_interval(secs => {seconds})"
    return f"""UPDATE shedlock SET lock_until = {until}, locked_at = {NOW}, locked_by = '{owner}',
        version = shedlock.version + 1 WHERE shedlock.name = '{row}' AND shedlock.lock_until <= {NOW}
        RETURNING locked_by, version, extract(epoch FROM lock_until)"""


def insert(owner, seconds=1, row="stock"):
    """The same, where there may be no row."""
    until = f"{NOW} + make_interval(secs => {seconds})"
    update = take(owner, seconds, row).removeprefix("UPDATE shedlock")
    return f"""INSERT INTO shedlock VALUES('{row}', {until}, {NOW}, '{owner}', 1)
        ON CONFLICT (name) DO UPDATE {update}"""


def free(owner):
    return f"""UPDATE shedlock SET lock_until = {NOW} WHERE name = 'stock' AND locked_by = '{owner}'
        RETURNING locked_by, version"""


def keep(owner, at_least):
    """A release, as ShedLock's with `usingDbTime()` and `lockAtLeastFor`. Answers how long the lock lasts from its grant on."""
    until = f"locked_at + make_interval(secs => {at_least})"
    return f"""UPDATE shedlock SET lock_until = CASE WHEN {until} > {NOW} THEN {until} ELSE {NOW} END
        WHERE name = 'stock' AND locked_by = '{owner}' RETURNING extract(epoch FROM lock_until - locked_at)"""


def extend(owner, seconds):
    """Answers how long the lock lasts from now on."""
    return f"""UPDATE shedlock SET lock_until = {NOW} + make_interval(secs => {seconds})
        WHERE name = 'stock' AND locked_by = '{owner}' AND lock_until > {NOW}
        RETURNING extract(epoch FROM lock_until - {NOW})"""


class Server:
    def __init__(self):
        self.folder = tempfile.mkdtemp(prefix="fencepost-measure-")
        self.run("initdb", "-A", "trust")
        self.start()

    def run(self, program, *arguments):
        command = [PROGRAMS / program, "-D", f"{self.folder}/data", *arguments]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)

    def start(self):
        options = f"-c listen_addresses='' -k {self.folder}"
        self.run("pg_ctl", "-l", f"{self.folder}/log", "-w", "-o", options, "start")

    def stop(self, mode):
        self.run("pg_ctl", "-w", "-m", mode, "stop")


class Client:
    def __init__(self, server):
        command = [PROGRAMS / "psql", "-h", server.folder, "-d", "postgres", "-qAtX"]
        self.psql = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def tell(self, statement):
        self.psql.stdin.write(f"{statement};\n\\echo done\n")
        self.psql.stdin.flush()

    def hear(self):
        rows = []
        while (line := self.psql.stdout.readline().strip()) != "done":
            rows.append(line.split("|"))
        return rows

    def ask(self, statement):
        self.tell(statement)
        return self.hear()


def answers(server):
    client = Client(server)
    client.ask(TABLE)

    def show(what, statement):
        rows = client.ask(statement)
        print(f"| {what} | {f'{rows[0][0]}, version {rows[0][1]}' if rows else 'no row'} |")

    print("| statement | changes |\n|---|---|")
    show("`UPDATE` by alice, no row", take("alice"))
    show("`INSERT` by alice", insert("alice"))
    show("`INSERT` by bob, taken", insert("bob"))
    show("`UPDATE` by bob, taken", take("bob"))
    show("release by bob", free("bob"))
    time.sleep(1)
    show("`INSERT` by bob, the lease is over", insert("bob"))
    show("release by bob", free("bob"))
    show("release by bob, again", free("bob"))
    show("`UPDATE` by alice, at once", take("alice"))


def keeps(server):
    time.sleep(1)
    client = Client(server)
    print("\n| statement | the lock lasts |\n|---|---|")

    def show(what, statement):
        rows = client.ask(statement)
        print(f"| {what} | {f'{float(rows[0][0]):.1f} s' if rows else 'no row'} |")

    client.ask(take("alice", 2))
    time.sleep(0.5)
    show("extension by alice for 2 s", extend("alice", 2))
    show("extension by bob", extend("bob", 2))
    show("release by alice after 0.5 s, `lockAtLeastFor` 1 s", keep("alice", 1))
    time.sleep(0.7)
    show("extension by alice, the lock is over", extend("alice", 2))
    client.ask(take("alice", 2))
    time.sleep(1.2)
    show("release by alice after 1.2 s, `lockAtLeastFor` 1 s", keep("alice", 1))


def waits(server):
    time.sleep(1)
    first, second = Client(server), Client(server)
    second.ask("SELECT 1")
    first.ask("BEGIN")
    first.ask(free("alice"))
    asked = time.time()
    second.tell(take("bob", 30))
    time.sleep(1)
    first.ask("COMMIT")
    lease = float(second.hear()[0][2]) - asked
    waited = time.time() - asked
    print(f"\nA statement that waited {waited:.2f} s took the row until {lease:.2f} s after it was sent.\n")


def loses(server):
    print("| crash after the answer, ms | `synchronous_commit = on` | `off` |\n|--:|---|---|")
    for after_ms in (0, 50, 100, 150, 200, 300):
        kept = []
        for mode in ("on", "off"):
            count = 0
            for number in range(4):
                client, row = Client(server), f"{mode}-{after_ms}-{number}"
                client.ask(f"SET synchronous_commit = {mode}")
                client.ask(insert("alice", 30, row))
                time.sleep(after_ms / 1000)
                server.stop("immediate")
                server.start()
                count += len(Client(server).ask(f"SELECT 1 FROM shedlock WHERE name = '{row}'"))
            kept.append(f"{count} of 4 kept")
        print(f"| {after_ms} | {kept[0]} | {kept[1]} |", flush=True)


def main():
    server = Server()
    try:
        answers(server)
        keeps(server)
        waits(server)
        loses(server)
    finally:
        server.stop("fast")
        shutil.rmtree(server.folder)


if __name__ == "__main__":
    main()
