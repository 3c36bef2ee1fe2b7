"""Stores what each copy of a real program sends and prints under `fencepost try`, and sends it again.

    fencepost try OPTIONS -- python3 requests.py store NAME PROGRAM…
    fencepost try OPTIONS -- python3 requests.py send NAME

NAME-COPY.jsonl has one event in each line: the seconds since the start, its kind, its connection and its data.
It holds no script of a library: `store` writes one of ours in its place, and stops at a script that it does not know.
"""

import json
import os
import re
import select
import socket
import sys
import time
from contextlib import suppress

VARIABLES = ["SHOP_URL", "REDIS_URL", "REDIS_URLS", "ZOOKEEPER"]
PORT = re.compile(r"(?<=127\.0\.0\.1:)\d+")
TAKE = "return redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0"
RELEASE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0"
# Our scripts with the same effect on one key, by the SHA-1 of the library's script.
OWN_SCRIPTS = {
    "e5a322e2634ef59a516e8ea150cb085afafee684": TAKE,  # redlock 4.2.0
    "0f0f23b9048b36752b5be114f357ba083449f908": RELEASE,  # redlock 4.2.0
    "c3f8721cbb97f72bc19e972846bd7aaf91901658": RELEASE,  # redis-py 8.2.1
}
ports = [int(port) for name in VARIABLES for port in PORT.findall(os.environ.get(name, ""))]
began = time.monotonic()


def connect(server):
    link = socket.create_connection(("127.0.0.1", ports[server]))
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return link


def sha1(text: str) -> str:
    import hashlib

    return hashlib.sha1(text.encode("latin-1")).hexdigest()


def with_own_scripts(sent: str) -> str:
    """Replaces the text and the SHA-1 of each library's script in the bulk strings of Redis commands."""

    def replace(bulk: re.Match[str]) -> str:
        word = bulk[1]
        own = sha1(OWN_SCRIPTS[word]) if word in OWN_SCRIPTS else OWN_SCRIPTS.get(sha1(word))
        return f"${len(own)}\r\n{own}\r\n" if own else bulk[0]

    stored = re.sub(r"(?s)\$\d+\r\n(.*?)\r\n", replace, sent)
    for word in stored.split("\r\n"):
        if re.search(r"\b(redis|server)\.p?call\b", word) and word not in OWN_SCRIPTS.values():
            sys.exit(f"OWN_SCRIPTS in requests.py needs a script with the effect of {sha1(word)}")
    return stored


def store(file, program):
    """Stands between the program and its servers."""
    import subprocess

    def note(*event):
        print(json.dumps([round(time.monotonic() - began, 4), *event]), file=file, flush=True)

    # The order of two requests in one instant would depend on the installation.
    time.sleep(0.001 * int(os.environ["FENCEPOST_COPY"]))
    doors = [socket.create_server(("127.0.0.1", 0)) for _ in ports]
    own_ports = (str(it.getsockname()[1]) for it in doors)
    moved = {name: PORT.sub(lambda _: next(own_ports), os.environ[name]) for name in VARIABLES if name in os.environ}
    output = subprocess.Popen(program, env=os.environ | moved | {"PYTHONUNBUFFERED": "1"}, stdout=subprocess.PIPE, bufsize=0).stdout
    links = {}
    while True:
        ready = select.select([output, *doors, *links], [], [])[0][0]
        if ready is output:
            if not (line := output.readline().decode()):
                return
            note("prints", None, line)
            print(line, end="")
        elif ready in doors:
            client, server = ready.accept()[0], connect(doors.index(ready))
            number = server.fileno()
            links |= {client: (server, number, "sends"), server: (client, number, "gets")}
            note("opens", number, doors.index(ready))
        else:
            (other, number, kind), data = links[ready], b""
            with suppress(OSError):
                other.sendall(data := ready.recv(1 << 16))
            note(kind if data else "closes", number, with_own_scripts(data.decode("latin-1")) if kind == "sends" else None)
            for link in [] if data else [ready, other]:
                del links[link]
                link.close()


def send(file):
    links = {}
    for at, kind, number, data in map(json.loads, file):
        if kind != "gets":
            time.sleep(max(0, began + at - time.monotonic()))
        # A server may have closed the connection, as it did for the real program.
        with suppress(ConnectionError):
            if kind == "prints":
                print(data, end="")
            elif kind == "opens":
                links[number] = connect(data)
            elif kind == "sends":
                links[number].sendall(data.encode("latin-1"))
            elif kind == "closes":
                links.pop(number).close()
            elif select.select([links[number]], [], [], max(0, began + at - time.monotonic()) + 0.005)[0]:
                links[number].recv(1 << 16)


command, name, *program = sys.argv[1:]
with open(f"{name}-{os.environ['FENCEPOST_COPY']}.jsonl", "w" if command == "store" else "r") as events:
    store(events, program) if command == "store" else send(events)
