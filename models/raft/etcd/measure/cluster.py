"""Members of a real etcd cluster on 127.0.0.1, and requests to their JSON gateway."""

from __future__ import annotations

import base64
import http.client
import json
import signal
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from typing import Any

HOST = "127.0.0.1"
Json = dict[str, Any]


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def decoded(text: str) -> str:
    return base64.b64decode(text).decode()


def wait_for(is_true: Callable[[], object], limit: float = 30) -> None:
    end = time.monotonic() + limit
    while not is_true():
        if time.monotonic() > end:
            raise TimeoutError(f"nothing happened within {limit} s")
        time.sleep(0.03)


def free_ports(count: int) -> list[int]:
    sockets = [socket.create_server((HOST, 0)) for _ in range(count)]
    ports = [it.getsockname()[1] for it in sockets]
    for it in sockets:
        it.close()
    return ports


class Proxy:
    """Passes the connections of clients on to a member. During a cut, it holds their bytes back."""

    def __init__(self, port: int) -> None:
        self.listener = socket.create_server((HOST, 0))
        self.port = self.listener.getsockname()[1]
        self.is_open = threading.Event()
        self.is_open.set()
        threading.Thread(target=self.accept, args=(port,), daemon=True).start()

    def accept(self, port: int) -> None:
        while True:
            near, _ = self.listener.accept()
            far = socket.create_connection((HOST, port))
            for ends in ((near, far), (far, near)):
                threading.Thread(target=self.copy, args=ends, daemon=True).start()

    def copy(self, source: socket.socket, target: socket.socket) -> None:
        try:
            while data := source.recv(65536):
                self.is_open.wait()
                target.sendall(data)
        except OSError:
            target.close()


class Member:
    def __init__(self, command: list[str], port: int) -> None:
        self.command, self.port = command, port
        self.start()

    def start(self) -> None:
        self.process = subprocess.Popen(self.command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def pause(self) -> None:
        self.process.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        self.process.send_signal(signal.SIGCONT)

    def ask(self, path: str, request: Json, timeout: float = 20) -> Json:
        """Returns the answer. Of a stream, it returns the first message that is not a mere confirmation."""
        connection = http.client.HTTPConnection(HOST, self.port, timeout=timeout)
        try:
            connection.request("POST", f"/v3/{path}", json.dumps(request))
            response = connection.getresponse()
            while True:
                answer = json.loads(response.readline())
                answer = answer.get("result", answer)
                if not answer.get("created"):
                    return answer
        except (OSError, ValueError, http.client.HTTPException):
            return {"error": "no answer"}
        finally:
            connection.close()

    def leads(self) -> bool:
        status = self.ask("maintenance/status", {}, timeout=0.5)
        return "leader" in status and status["leader"] == status["header"]["member_id"]

    def grant(self, ttl: int) -> str:
        return str(self.ask("lease/grant", {"TTL": ttl})["ID"])

    def leased_key(self, key: str, ttl: int) -> str:
        lease = self.grant(ttl)
        self.ask("kv/put", {"key": encoded(key), "lease": lease})
        return lease

    def renew(self, lease: str) -> int:
        return int(self.ask("lease/keepalive", {"ID": lease}).get("TTL", 0))

    def count(self, prefix: str) -> int:
        """Counts the keys that this member has, without asking the leader."""
        request = {"key": encoded(prefix), "range_end": encoded(prefix + "~"), "serializable": True}
        answer = self.ask("kv/range", request)
        return int(answer.get("count", 0)) if "header" in answer else -1


class Cluster:
    def __init__(self, size: int) -> None:
        self.folder = tempfile.TemporaryDirectory()
        ports = free_ports(2 * size)
        peers = [f"http://{HOST}:{port}" for port in ports[size:]]
        everyone = ",".join(f"m{place}={url}" for place, url in enumerate(peers))
        self.members = []
        for place, (port, peer) in enumerate(zip(ports, peers, strict=False)):
            url = f"http://{HOST}:{port}"
            flags = (
                f"etcd --name m{place} --data-dir {self.folder.name}/m{place} --initial-cluster {everyone} "
                f"--listen-client-urls {url} --advertise-client-urls {url} "
                f"--listen-peer-urls {peer} --initial-advertise-peer-urls {peer}"
            )
            self.members.append(Member(flags.split(), port))

    def __enter__(self) -> Cluster:
        try:
            wait_for(lambda: all(member.count("x") == 0 for member in self.members))
            wait_for(lambda: any(member.leads() for member in self.members))
        except BaseException:
            self.__exit__()
            raise
        self.members.sort(key=lambda member: not member.leads())
        return self

    def __exit__(self, *_: object) -> None:
        for member in self.members:
            member.kill()
        self.folder.cleanup()
