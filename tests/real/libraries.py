"""Measures on real Redis servers what models/redis/FIDELITY.md says about node-redlock and redis-py.

    python3 tests/real/libraries.py node-redlock    needs `npm install` in tests/real/node, or NODE_PATH
    python3 tests/real/libraries.py redis-py        the release that this Python imports, 5 to 8

It starts `redis-server` from the path, on 127.0.0.1. tests/claims/libraries.rs demands the same of the recipes.
Exit codes: 0 every value is as expected; 1 one is not.
"""

from __future__ import annotations

import argparse
import json
import socket
import socketserver
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import redis
from fixtures import RealRedis

# What was measured, its value, and the expected value or range.
Result = tuple[str, object, object]

# Times are milliseconds. None means that nothing happens in ten seconds.
NODE_CASES: list[tuple[str, int, object]] = [
    ("validity-after-wait", 4, range(900, 989)),
    ("validity-after-wait", 5, range(-650, -480)),
    ("keys-after-failed-extension", 4, 0),
    ("keys-after-failed-extension", 5, 2),
    ("try-with-tie", 4, range(500)),
    ("try-with-tie", 5, None),
    ("try-with-one-hung", 4, None),
    ("try-with-one-hung", 5, range(500)),
    ("try-with-three-hung", 5, None),
    ("abort-with-three-empty", 5, range(500, 2600)),
    ("abort-with-three-hung", 5, None),
    ("abort-with-three-killed", 5, None),
]


def node_redlock() -> Iterator[Result]:
    script = str(Path(__file__).parent / "node" / "releases.js")
    names = [f"redis-{number}" for number in range(1, 6)]
    for case, version, expected in NODE_CASES:
        with RealRedis(names) as servers:
            places = [f"{servers.address(name)[1]}:{servers.processes[name].pid}" for name in names]
            said = subprocess.check_output(["node", script, case, str(version), *places], timeout=60)
        yield f"redlock {version}: {case}", json.loads(said), expected


class Proxy(socketserver.ThreadingTCPServer):
    """Closes the connection in the place of the answer, for the next `losses` commands about the lock."""

    daemon_threads = True

    def __init__(self, target: tuple[str, int]) -> None:
        super().__init__(("127.0.0.1", 0), Relay)
        self.target = target
        self.losses = 0

    def losing(self, losses: int, call: Callable[[], object]) -> object:
        """Returns the result of the call, or the name of its exception."""
        self.losses = losses
        try:
            return call()
        except redis.RedisError as error:
            return type(error).__name__


class Relay(socketserver.BaseRequestHandler):
    server: Proxy

    def handle(self) -> None:
        with socket.create_connection(self.server.target) as target:
            while request := self.request.recv(65536):
                target.sendall(request)
                answer = target.recv(65536)
                if self.server.losses and b"lock:stock" in request and not answer.startswith(b"-NOSCRIPT"):
                    self.server.losses -= 1
                    return
                self.request.sendall(answer)


def redis_py() -> Iterator[Result]:
    sends = {"5": 1, "6": 4, "7": 4}.get(redis.__version__.split(".")[0], 11)
    again, error = sends > 1, "ConnectionError"
    print("redis-py", redis.__version__)
    with RealRedis(["redis"]) as servers, Proxy(servers.address("redis")) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        port = proxy.server_address[1]
        lock = redis.Redis("127.0.0.1", port, protocol=2).lock("lock:stock", timeout=10, blocking=False)

        def ask(command: str) -> int:
            return int(servers.ask("redis", f"{command} lock:stock")[1:])

        yield "acquire, answer lost", proxy.losing(1, lock.acquire), False if again else error
        yield "keys after it", ask("DEL"), 1
        lock.acquire()
        before = ask("PEXPIRETIME")
        yield "extend(10), answer lost", proxy.losing(1, lambda: lock.extend(10)), True if again else error
        yield "seconds added", round((ask("PEXPIRETIME") - before) / 1000), 20 if again else 10
        yield "release, answer lost", proxy.losing(1, lock.release), "LockNotOwnedError" if again else error
        yield "keys after it", ask("DEL"), 0
        proxy.losing(20, lock.acquire)
        yield "commands sent, all answers lost", 20 - proxy.losses, sends
        pooled = redis.Redis.from_url(f"redis://127.0.0.1:{port}", protocol=2)
        proxy.losing(20, pooled.lock("lock:stock", blocking=False).acquire)
        yield "the same with from_url", 20 - proxy.losses, 1
        proxy.shutdown()


def main() -> int:
    libraries = {"node-redlock": node_redlock, "redis-py": redis_py}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("library", choices=libraries)
    has_failed = False
    for what, value, expected in libraries[parser.parse_args().library]():
        is_right = value in expected if isinstance(expected, range) else value == expected
        print(f"{what}: {value}" + ("" if is_right else f", expected {expected}"), flush=True)
        has_failed |= not is_right
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
