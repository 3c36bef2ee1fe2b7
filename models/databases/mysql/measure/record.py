#!/usr/bin/env python3
"""Lets MySQL or MariaDB write its answers and times into transcripts.

    python3 models/databases/mysql/measure/record.py PATH-OF-MYSQLD TRANSCRIPT...

Needs PyMySQL and SQLAlchemy. Each case gets new servers. models/databases/mysql/FIDELITY.md describes the transcripts.
A transcript with a cut needs root, iproute2 and iptables. Each of its cases gets a new network namespace.
"""

from __future__ import annotations

import signal
import sys
import tempfile
import threading
import time
from dataclasses import dataclass
from pathlib import Path

from client import STATEMENTS, Client, new_pool
from network import Network
from servers import Program, Servers

HEAD = "Recorded from "
CUT, CUT_ENDS = "is-cut-off", "is-reachable"


@dataclass
class Step:
    at_ms: int
    who: str
    what: str
    answer: str = "nothing"

    def __str__(self) -> str:
        line = f"{self.at_ms:>5} {self.who} {self.what}"
        return f"{line:<31} => {self.answer}" if self.what in STATEMENTS else line


class Case:
    def __init__(self, group: Servers, steps: list[Step], network: Network | None) -> None:
        self.group = group
        self.steps = steps
        self.network = network
        self.cut_ports: dict[str, int] = {}
        ports = [server.port for server in group.all.values()]
        pool = new_pool(ports) if "pool" in group.keys else None
        is_spread = "galera_nodes" in group.keys and group.keys.get("balance") != "first"
        self.clients: dict[str, Client] = {}
        for place, name in enumerate(sorted({step.who for step in steps if step.what in STATEMENTS})):
            takes_replica = name == "on-replica"
            first = 1 if takes_replica else place % len(ports) if is_spread else 0
            self.clients[name] = Client(ports[first:] + ports[:first], pool, takes_replica)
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
        name, what, server = step.who, step.what, self.group.all.get(step.who)
        if (name, what) == ("case", "ends"):
            self.gone.update(self.clients)
        elif name in self.clients and what == "is-killed":
            self.gone.add(name)
            self.clients[name].kill()
        elif self.network and name in self.clients and name not in self.cut_ports and what == CUT:
            self.cut_ports[name] = self.clients[name].own_port()
            self.network.set_cut(self.cut_ports[name], True)
        elif self.network and name in self.cut_ports and what == CUT_ENDS:
            self.network.set_cut(self.cut_ports.pop(name), False)
        elif server and what == "is-killed":
            server.kill()
        elif server and what == "restarts":
            server.kill()
            server.start()
        elif server and what == "is-paused":
            server.process.send_signal(signal.SIGSTOP)
        elif server and what == "is-paused-for-2s":
            server.process.send_signal(signal.SIGSTOP)
            threading.Timer(2, server.process.send_signal, [signal.SIGCONT]).start()
        elif server and what == "is-promoted":
            self.group.promote(server)
        else:
            raise SystemExit(f"`{step}` is neither a fault nor a statement (these are: {', '.join(STATEMENTS)})")

    def run(self) -> None:
        for name in self.clients:
            threading.Thread(target=self.talk, args=[name], daemon=True).start()
        for step in self.steps:
            if step.what not in STATEMENTS:
                self.wait_for(step)
                self.disturb(step)


def record(program: Program, text: str, has_cuts: bool) -> str:
    title, *lines = text.splitlines()
    print(title, flush=True)
    settings = [line for line in lines if " = " in line]
    words = [line.split() for line in lines if line not in settings]
    steps = [Step(int(at), who, what) for at, who, what, *_ in words]
    network = Network() if has_cuts else None
    group = Servers(program, dict(line.replace('"', "").split(" = ") for line in settings))
    try:
        group.start()
        Case(group, steps, network).run()
    finally:
        group.stop()
    return "\n".join([title, *settings, *map(str, steps)])


def main() -> None:
    files = [Path(name) for name in sys.argv[2:]]
    if not files or not all(file.is_file() for file in files):
        raise SystemExit(__doc__)
    # In memory, so that the times say nothing about a disk.
    with tempfile.TemporaryDirectory(prefix="fencepost-measure-", dir="/dev/shm") as name:
        program = Program(sys.argv[1], Path(name))
        for file in files:
            cases = [case for case in file.read_text().strip().split("\n\n") if not case.startswith(HEAD)]
            has_cuts = any(CUT in case.split() for case in cases)
            recorded = [record(program, case, has_cuts) for case in cases]
            file.write_text("\n\n".join([HEAD + program.version, *recorded]) + "\n")


if __name__ == "__main__":
    main()
