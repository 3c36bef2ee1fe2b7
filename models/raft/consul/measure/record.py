"""Runs the cases of transcripts on a real Consul, and writes its answers into them. `../FIDELITY.md` has the format."""

from __future__ import annotations

import json
import signal
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from agents import CONSUL, Agent, leader_of
from network import Cut, enter_new_network

CASES_AT_ONCE = 6
# `consul lock` adds `.lock` to its prefix.
PREFIX, KEY = "stock", "kv/stock/.lock"
SESSIONS: dict[str, dict[str, object]] = {
    "session": {"TTL": "10s"},
    "session-of-60s": {"TTL": "60s"},
    "session-with-40s-delay": {"TTL": "60s", "LockDelay": "40s"},
    "session-that-deletes": {"TTL": "10s", "Behavior": "delete", "LockDelay": "2s"},
    "session-without-check": {"TTL": "10s", "Checks": []},
}
ERRORS = {"No cluster leader": "no-leader", "invalid session": "invalid-session"}
SIGNALS = {"is-paused": signal.SIGSTOP, "goes-on": signal.SIGCONT}
FAULTS = [*SIGNALS, "is-cut-off", "is-cut-from-servers", "is-back", "hangs", "is-killed", "restarts", "ends"]


@dataclass
class Step:
    at: int
    who: str
    what: str
    answer: str = "nothing"

    def __str__(self) -> str:
        step = f"{self.at:6} {self.who} {self.what}"
        return step if self.what in FAULTS else f"{step:38} => {self.answer}"


class Client:
    """An application with an agent of its own."""

    def __init__(self, agent: Agent, owners: dict[str, str]) -> None:
        self.agent, self.owners = agent, owners
        self.session, self.index = "", "0"
        self.lock: subprocess.Popen[str] | None = None

    def ask(self, what: str) -> str:
        if what.startswith("lock-with-"):
            return self.run_lock(retries=what.split("-")[2])
        if what == "loses":
            return self.read_until("Lock lost", "lost")
        if what in SESSIONS:
            status, text, _ = self.agent.ask("PUT", "session/create", SESSIONS[what])
            if status == 200:
                self.session = json.loads(text)["ID"]
                self.owners[self.session], text = self.agent.name, "ok"
        elif what in ("acquire", "release"):
            status, text, _ = self.agent.ask("PUT", f"{KEY}?{what}={self.session}")
        elif what in ("renew", "destroy"):
            status, text, _ = self.agent.ask("PUT", f"session/{what}/{self.session}")
            text = "ok" if status == 200 else text
        else:
            wait = {"get": "", "watch": f"?index={self.index}", "watch-4s": f"?index={self.index}&wait=4s"}[what]
            status, text, self.index = self.agent.ask("GET", KEY + wait)
            if status == 200:
                entry = json.loads(text)[0]
                text = f"{self.owners.get(entry.get('Session'), 'free')}/{entry['LockIndex']}"
        error = next((name for words, name in ERRORS.items() if words in text), "error")
        return {200: text.strip(), 404: "not-found"}.get(status, error)

    def run_lock(self, retries: str) -> str:
        """`consul lock` is `api.Lock` around a child process. The child `cat` ends with its input."""
        options = [f"-http-addr={self.agent.address}", f"-monitor-retry={retries}", "-verbose", "-pass-stdin"]
        command = [CONSUL, "lock", *options, "-shell=false", PREFIX, "cat"]
        pipe = subprocess.PIPE
        self.lock = subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=subprocess.STDOUT, text=True)
        return self.read_until("Starting handler", "held")

    def read_until(self, words: str, answer: str) -> str:
        assert self.lock and self.lock.stdout
        return answer if any(words in line for line in self.lock.stdout) else "error"

    def kill(self) -> None:
        """Ends the application. Its agent goes on."""
        if self.lock and self.lock.stdin:
            self.lock.kill()
            self.lock.wait()
            self.lock.stdin.close()


def inject(step: Step, agents: list[Agent], client: Client | None) -> None:
    if step.what in SIGNALS:
        for process in [agent.process for agent in agents] + ([client.lock] if client and client.lock else []):
            process.send_signal(SIGNALS[step.what])
    elif client and client.lock and step.what == "hangs":
        client.lock.send_signal(signal.SIGSTOP)
    elif client:
        client.kill()
    else:
        for agent in agents:
            agent.kill()
            if step.what == "restarts":
                agent.start()


def play(steps: list[Step], servers: list[Agent], clients: dict[str, Client]) -> None:
    leader = leader_of(servers)
    groups = {"leader": [leader], "followers": [it for it in servers if it is not leader], "cluster": servers, "case": []}
    groups |= {name: [client.agent] for name, client in clients.items()}
    others = {"is-cut-off": servers + [client.agent for client in clients.values()], "is-cut-from-servers": servers}
    cuts: dict[str, Cut] = {}
    began = time.monotonic()

    def wait_for(step: Step) -> None:
        time.sleep(max(0, began + step.at / 1000 - time.monotonic()))

    def talk(name: str) -> None:
        for step in steps:
            if step.who == name and step.what not in FAULTS:
                wait_for(step)
                answer = clients[name].ask(step.what)
                now = round((time.monotonic() - began) * 1000)
                if now >= steps[-1].at:
                    return
                step.answer = f"{answer} at {now}"

    for name in clients:
        threading.Thread(target=talk, args=[name], daemon=True).start()
    for step in steps:
        if step.what in FAULTS:
            wait_for(step)
            group = groups[step.who]
            if step.what in others:
                cuts[step.who] = Cut([it.host for it in group], [it.host for it in others[step.what] if it not in group])
            elif step.what == "is-back":
                cuts.pop(step.who).end()
            else:
                inject(step, group, clients.get(step.who))


def record(case: str) -> str:
    title, *lines = case.strip("\n").split("\n")
    steps = [Step(int(at), who, what) for at, who, what, *_ in map(str.split, lines)]
    servers: list[Agent] = []
    clients: dict[str, Client] = {}
    owners: dict[str, str] = {}
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        # Each agent runs as a user of its own.
        Path(folder).chmod(0o755)
        try:
            for number in (1, 2, 3):
                servers.append(Agent(Path(folder), f"consul-{number}", 3, servers[0] if servers else None))
            for name in ("a", "b"):
                clients[name] = Client(Agent(Path(folder), name, 0, servers[0]), owners)
            for client in clients.values():
                client.agent.wait_for_members(5)
            play(steps, servers, clients)
        finally:
            for client in clients.values():
                client.kill()
            for agent in servers + [client.agent for client in clients.values()]:
                agent.kill()
    return "\n".join([title, *map(str, steps)])


def main() -> None:
    enter_new_network()
    with ThreadPoolExecutor(CASES_AT_ONCE) as pool:
        files = [(file, pool.map(record, file.read_text().split("\n\n"))) for file in map(Path, sys.argv[1:])]
        for file, cases in files:
            file.write_text("\n\n".join(cases) + "\n")


if __name__ == "__main__":
    main()
