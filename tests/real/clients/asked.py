"""What a client asks of its servers for a lock's sake, in a few words: a library and its model may say the same with
other commands."""

import hashlib
import re
from typing import NamedTuple

# What a client asks of its connection, and to have the folder of a lock.
OF_CONNECTIONS = ("HELLO", "CLIENT", "INFO", "PING", "SELECT", "CONNECT")
OF_FOLDERS = (["exists"], ["create"])
# What scripts with these commands do.
TAKING = ("SET", "SET INCR", "EXISTS SET")
TAKING_PERMIT = "ZREMRANGEBYSCORE ZCARD ZADD PEXPIRE"
RELEASING = "GET DEL"
# The model's scripts for a permit, each with the library's script that has the same effect.
SAME_EFFECT = {
    "ZCOUNT ZREMRANGEBYSCORE ZADD PEXPIRE": TAKING_PERMIT,
    "ZSCORE ZREMRANGEBYSCORE ZADD PEXPIRE": "ZREMRANGEBYSCORE ZSCORE ZADD PEXPIRE",
}
# The commands in each script that the servers know, by its hash.
SCRIPTS: dict[str, str] = {}


class Request(NamedTuple):
    """When a request was sent, in ms, to which server, and what it does."""

    at: float
    server: str
    does: str


def forget() -> None:
    """Begins with new servers: a client that names a script is refused, and sends it."""
    SCRIPTS.clear()


def of_one(requests: list[Request]) -> list[Request]:
    """Those for a lock's sake. Of servers that know nothing of each other the first stands for all."""
    return [request for request in requests if request.does and not re.fullmatch("redis-[2-9]", request.server)]


def asked(requests: list[Request]) -> list[str]:
    return [request.does for request in of_one(requests)]


def kinds(requests: list[Request]) -> list[str]:
    """Nothing twice: how often a client tries is up to its pauses."""
    return list(dict.fromkeys(asked(requests)))


def pauses(requests: list[Request]) -> list[float]:
    """The times from one try to the next, in ms."""
    tries = [request.at for request in of_one(requests) if request.does.startswith("take")]
    return [later - earlier for earlier, later in zip(tries, tries[1:])]


def in_short(words: list[str]) -> str:
    """What a request does; nothing if it is beside the lock, or names a script that the server does not know yet."""
    name, *arguments = words
    match name.upper():
        case "EVAL" | "EVALSHA" | "SCRIPT":
            return script_in_short(name.upper(), arguments)
        case "SET":
            pairs = zip(arguments[2:], arguments[3:])
            unit, time = next(pair for pair in pairs if pair[0].upper() in ("PX", "EX"))
            return f"take for {int(time) * (1000 if unit.upper() == 'EX' else 1)} ms"
        case "ZREM":
            return "delete its permit"
        case command if command in OF_CONNECTIONS or words in OF_FOLDERS:
            return ""
        case command:
            # ZooKeeper's have small letters, and no arguments but what kind of node it is.
            return command if name == command else " ".join(words)


def script_in_short(name: str, arguments: list[str]) -> str:
    """What a script does. It is sent itself, or its hash."""
    script = arguments[-1] if name == "SCRIPT" else arguments[0]
    if name != "EVALSHA":
        commands = re.findall(r"""redis\.p?call\(['"](\w+)""", script)
        SCRIPTS[hashlib.sha1(script.encode()).hexdigest()] = " ".join(commands).upper()
    if name == "SCRIPT":
        return ""
    commands = SCRIPTS.get(script if name == "EVALSHA" else hashlib.sha1(script.encode()).hexdigest(), "")
    commands = SAME_EFFECT.get(commands, commands)
    if commands in TAKING:
        return f"take for {arguments[-1]} ms"
    if commands == TAKING_PERMIT:
        # The last argument is the client's time.
        return f"take for {arguments[-2]} ms"
    return "delete if it is its own" if commands == RELEASING else commands
