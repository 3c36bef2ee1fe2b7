"""Writes `src/model/commands/real_names.txt`: the names that real servers know.

    python3 models/redis/measure/real_names.py REDIS_7_0 REDIS_7_2 REDIS_8 VALKEY

Each argument is a `redis-server` or a `valkey-server`. conda-forge has all but the first, which is Debian's. The script
starts each one on a socket in a temporary folder, and asks it with `redis-cli`.
"""

import json
import subprocess
import sys
import tempfile
import textwrap
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

FILE = Path(__file__).resolve().parents[1] / "src" / "model" / "commands" / "real_names.txt"
SERVERS = ("7.0", "7.2", "8", "valkey")
HEAD = """\
# Written by `models/redis/measure/real_names.py`, from `COMMAND DOCS` and `CONFIG GET *` of {versions}.
# Each line begins with the servers that know its names. `a|b` is a subcommand. `a:b` is an option that Redis 7.0 does
# not have, or a parameter of `CONFIG SET`.
"""


@contextmanager
def started(program: str, *options: str) -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as folder:
        socket, config = Path(folder) / "socket", Path(folder) / "conf"
        config.write_text(f"port 0\nunixsocket {socket}\ndir {folder}\n")
        with subprocess.Popen([program, config, *options], stdout=subprocess.DEVNULL) as server:
            try:
                while not socket.exists():
                    if server.poll() is not None:
                        sys.exit(f"{program} has ended with {server.returncode}")
                    time.sleep(0.05)
                yield socket
            finally:
                server.kill()


def ask(socket: Path, *command: str) -> Any:
    asked = subprocess.run(["redis-cli", "-s", socket, "--json", *command], capture_output=True, check=True)
    return json.loads(asked.stdout)


def commands(docs: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    for name, doc in docs.items():
        yield name.lower(), doc
        yield from commands(doc.get("subcommands", {}))


def tokens(doc: dict[str, Any]) -> Iterator[str]:
    for argument in doc.get("arguments", []):
        if argument.get("token", "").strip('"'):
            yield argument["token"].lower()
        yield from tokens(argument)


def main() -> None:
    if len(sys.argv) != 1 + len(SERVERS):
        sys.exit(__doc__)
    known: dict[str, list[str]] = {}
    oldest: dict[str, set[str]] = {}
    versions = []
    for server, program in zip(SERVERS, sys.argv[1:], strict=True):
        with started(program) as socket:
            options = {name: set(tokens(doc)) for name, doc in commands(ask(socket, "COMMAND", "DOCS"))}
            names = {*options, *(f"config|set:{name}" for name in ask(socket, "CONFIG", "GET", "*"))}
            hello = ask(socket, "HELLO", "3")
        versions.append(f"{hello['server']} {hello['version']}")
        oldest = oldest or options
        names |= {f"{name}:{it}" for name in options.keys() & oldest.keys() for it in options[name] - oldest[name]}
        for name in names:
            known.setdefault(name, []).append(server)
    with started(sys.argv[1], "--sentinel") as socket:
        for name, _ in commands(ask(socket, "COMMAND", "DOCS")):
            known.setdefault(name, []).append("sentinel")
    lines = []
    for servers in sorted({",".join(it) for it in known.values()}):
        text = " ".join(sorted(name for name, it in known.items() if ",".join(it) == servers))
        lines += [f"{servers} {line}\n" for line in textwrap.wrap(text, 90, break_on_hyphens=False)]
    FILE.write_text(HEAD.format(versions=", ".join(versions)) + "".join(lines))


if __name__ == "__main__":
    main()
