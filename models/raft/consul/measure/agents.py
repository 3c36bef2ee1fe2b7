"""Consul's servers and client agents on loopback addresses. They contact no other host."""

from __future__ import annotations

import itertools
import json
import os
import subprocess
import time
import urllib.error
import urllib.request
from pathlib import Path

from network import Host

CONSUL = os.environ.get("CONSUL", "consul")
# Below the range from which Linux gives ports to outgoing connections.
PORTS = itertools.count(27000)
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Agent:
    """One process of Consul. `servers` is the size of the cluster for a server, and 0 for a client agent."""

    def __init__(self, folder: Path, name: str, servers: int, first: Agent | None) -> None:
        self.name, self.host = name, Host()
        self.ports = {port: next(PORTS) for port in ("http", "server", "serf_lan")}
        self.address = f"127.0.0.1:{self.ports['http']}"
        config = {
            "node_name": name,
            "data_dir": str(folder / name),
            "bind_addr": self.host.address,
            "client_addr": "127.0.0.1",
            "ports": self.ports | {"dns": -1, "serf_wan": -1},
            "disable_update_check": True,
            "server": servers > 0,
            "bootstrap_expect": servers,
            "retry_join": [f"{first.host.address}:{first.ports['serf_lan']}"] if first else [],
            "retry_interval": "1s",
        }
        (folder / name).mkdir()
        os.chown(folder / name, self.host.user, -1)
        self.file = folder / f"{name}.json"
        self.file.write_text(json.dumps(config))
        self.start()

    def start(self) -> None:
        with self.file.with_suffix(".log").open("a") as log:
            command = [CONSUL, "agent", "-config-file", str(self.file)]
            self.process = subprocess.Popen(command, stdout=log, stderr=log, user=self.host.user)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def ask(self, method: str, path: str, body: object = None) -> tuple[int, str, str]:
        """Returns the status, the text and the index of the answer. The status is 0 without an answer."""
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{self.address}/v1/{path}", data, method=method)
        try:
            with OPENER.open(request, timeout=120) as answer:
                return answer.status, answer.read().decode(), answer.headers.get("X-Consul-Index", "0")
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode(), error.headers.get("X-Consul-Index", "0")
        except OSError:
            return 0, "", "0"

    def wait_for_members(self, count: int) -> None:
        for _ in range(180):
            status, text, _ = self.ask("GET", "health/state/passing")
            if status == 200 and len(json.loads(text)) == count:
                return
            time.sleep(0.5)
        raise SystemExit(f"{self.name} has no cluster after 90 s")


def leader_of(servers: list[Agent]) -> Agent:
    address = json.loads(servers[0].ask("GET", "status/leader")[1])
    return next(server for server in servers if address.endswith(f":{server.ports['server']}"))
