#!/usr/bin/env python3
"""Lets PostgreSQL 15 and PgBouncer write their answers and times into transcripts.

    sudo python3 models/databases/postgresql/measure/record.py tests/transcripts/postgresql/*.txt

Needs Debian's packages postgresql-15, pgbouncer and iproute2. Each case gets new servers and a new network namespace, and
packets are dropped only there. models/databases/postgresql/FIDELITY.md describes the transcripts.
"""

from __future__ import annotations

import sys
import tempfile
import threading
import time
from dataclasses import dataclass
from pathlib import Path

import servers
from client import STATEMENTS, Client
from servers import PRIMARY, STANDBY, Servers


@dataclass
class Step:
    at_ms: int
    who: str
    what: str
    answer: str = "nothing"

    def __str__(self) -> str:
        line = f"{self.at_ms:>5} {self.who} {self.what}"
        return f"{line:<24} => {self.answer}" if self.what in STATEMENTS else line


class Case:
    def __init__(self, group: Servers, steps: list[Step]) -> None:
        self.group = group
        self.steps = steps
        names = sorted({step.who for step in steps if step.what in STATEMENTS})
        self.clients = {name: Client(f"127.0.0.{10 + place}", group.ports) for place, name in enumerate(names)}
        self.gone: set[str] = set()
        self.began = time.monotonic()

    def wait_for(self, step: Step) -> None:
        time.sleep(max(0, self.began + step.at_ms / 1000 - time.monotonic()))

    def talk(self, name: str) -> None:
        for step in self.steps:
            if step.who == name and step.what in STATEMENTS:
                self.wait_for(step)
                answer = self.clients[name].ask(step.what)
                if name not in self.gone:
                    step.answer = f"{answer} at {round((time.monotonic() - self.began) * 1000)}"

    def disturb(self, step: Step) -> None:
        name, what = step.who, step.what
        if (name, what) == ("case", "ends"):
            self.gone.update(self.clients)
            for client in self.clients.values():
                client.kill()
        elif (name, what) == ("postgres-1", "is-killed"):
            self.group.control(PRIMARY, "-m", "immediate", "stop")
        elif (name, what) == ("postgres-1", "restarts"):
            self.group.control(PRIMARY, "-m", "immediate", "restart")
        elif (name, what) == ("postgres-2", "is-promoted"):
            self.group.control(STANDBY, "promote")
        elif (name, what) == ("postgres-2", "is-cut-off"):
            servers.drop_packets_from(servers.REPLICATION)
        elif (name, what) == ("pooler", "restarts"):
            self.group.stop_pooler()
            self.group.start_pooler()
        elif what == "is-killed":
            self.gone.add(name)
            self.clients[name].kill()
        elif what == "goes-silent":
            self.gone.add(name)
            servers.drop_packets_from(self.clients[name].address)
        elif what == "is-cut-off-for-2s":
            servers.drop_packets_from(self.clients[name].address)
            time.sleep(2)
            servers.pass_packets_from(self.clients[name].address)
        else:
            raise SystemExit(f"`{step}` is neither a fault nor a statement (these are: {', '.join(STATEMENTS)})")

    def run(self) -> None:
        threads = [threading.Thread(target=self.talk, args=[name], daemon=True) for name in self.clients]
        for thread in threads:
            thread.start()
        for step in self.steps:
            if step.what not in STATEMENTS:
                self.wait_for(step)
                self.disturb(step)
        for thread in threads:
            thread.join(timeout=5)


def record(folder: Path, text: str) -> str:
    title, *lines = text.splitlines()
    print(title, flush=True)
    settings = [line for line in lines if " = " in line]
    words = [line.split() for line in lines if line not in settings]
    steps = [Step(int(at), who, what) for at, who, what, *_ in words]
    servers.enter_new_network()
    group = Servers(folder, dict(line.replace('"', "").split(" = ") for line in settings))
    try:
        group.start()
        Case(group, steps).run()
    finally:
        group.stop()
    return "\n".join([title, *settings, *map(str, steps)])


def main() -> None:
    files = [Path(name) for name in sys.argv[1:]]
    if not files or not all(file.is_file() for file in files):
        raise SystemExit(__doc__)
    # In memory, so that the times say nothing about a disk.
    with tempfile.TemporaryDirectory(prefix="fencepost-measure-", dir="/dev/shm") as name:
        servers.make_template(Path(name))
        for file in files:
            cases = [record(Path(name), case) for case in file.read_text().strip().split("\n\n")]
            file.write_text("\n\n".join(cases) + "\n")


if __name__ == "__main__":
    main()
