"""What the model of a lock sends that `fencepost check` knows by name: a run of its recipe with the keys that the
catalogue has now."""

import dataclasses
import json
import os
import pathlib
import subprocess
import tempfile
import tomllib
from dataclasses import dataclass, field

from fixtures import REPOSITORY

from .asked import Request, asked, forget, in_short, kinds, pauses

# The fencepost that runs models: clients.py says which.
program = os.path.join(REPOSITORY, "target", "debug", "fencepost")
CATALOGUES = sorted(pathlib.Path(REPOSITORY).glob("models/*/catalogue.toml"))
SLEEPS, WAITS = "buyer-1", "buyer-2"
SEEDS = range(10)
# How long a client waits before what it sends then is looked at: shorter than it tries.
HELD_MS = 600
SCENARIO = """
title = "{name}"
duration = "30s"
backend.kind = "{backend}"
shop = {{ stock = 1000000, buyers = 2, fencing = "off", work = "100ms" }}
[lock]
recipe = "{recipe}"
{keys}
"""
# A client sleeps while it has the lock, and ends when it has released what it has lost.
SLEEP = f"""
[[faults]]
kind = "pause"
when = {{ event = "acquired", node = "{SLEEPS}" }}
node = "{SLEEPS}"
for = "10s"
[[faults]]
kind = "crash"
when = {{ event = "released", node = "{SLEEPS}" }}
node = "{SLEEPS}"
"""
# One request is lost when a client releases the lock again: the first time the server gets the script. The greeting on
# a new connection gets through, as it does through the recorder.
SILENCE = f"""
[[faults]]
kind = "hold-message"
when = {{ event = "acquired", node = "{SLEEPS}", nth = 2 }}
from = "{SLEEPS}"
to = "SERVER"
message = "EVALSHA"
for = "1m"
"""
# More than any library sends.
LOST_REQUESTS = 12


@dataclass
class Sent:
    """What clients send: for a free lock, while they wait for one, to release it, and to release what they have lost;
    the times in ms from one try to the next, and until another client has the lock of one that sleeps."""

    take: list[str]
    contend: list[str]
    release: list[str]
    lose: list[str]
    pauses: list[float]
    expire: list[float]


@dataclass
class Turn:
    """A client's way to the lock and back, in ms, and what it sends on it."""

    begun: float
    taken: float = 0.0
    waiting: list[Request] = field(default_factory=list)
    releasing: list[Request] = field(default_factory=list)


def sent(name: str, lease: dict[str, str]) -> Sent:
    """What the model's clients send: the times of some runs, and the rest of one."""
    text = scenario(name, lease, SLEEP)
    runs = [of_run(turns(run(text, seed))) for seed in SEEDS]
    times = {key: [time for one in runs for time in getattr(one, key)] for key in ("pauses", "expire")}
    return dataclasses.replace(runs[0], **times)


def of_run(found: dict[str, list[Turn]]) -> Sent:
    """One client waits for the other's lock. Once that has ended, the lock is free for it each time."""
    [slept] = found[SLEEPS]
    heir = next(turn for turn in found[WAITS] if turn.taken > slept.taken)
    last = found[WAITS][-2]
    return Sent(
        take=asked(last.waiting),
        contend=kinds([request for request in heir.waiting if request.at < slept.taken + HELD_MS]),
        release=asked(last.releasing),
        lose=asked(slept.releasing),
        pauses=pauses(heir.waiting),
        expire=[heir.taken - slept.taken],
    )


def sent_in_silence(name: str, lease: dict[str, str]) -> list[str]:
    """What a client of the model sends to release a lock when its releases are lost."""
    servers = [f"redis-{number}" for number in range(1, 6)] if known(name)["on"] == ["redis-independent"] else ["redis"]
    faults = "".join(SILENCE.replace("SERVER", server) * LOST_REQUESTS for server in servers)
    events = run(scenario(name, lease, faults), SEEDS[0])
    releasing = turns(events)[SLEEPS][1].releasing
    if not any(event["event"] == "held" and event["at_ns"] / 1e6 == releasing[0].at for event in events):
        raise AssertionError(f"the release of the model of {name} was not lost")
    return asked(releasing)


def known(name: str) -> dict:
    """What the catalogue has of a lock."""
    locks = [lock for file in CATALOGUES for lock in tomllib.loads(file.read_text("utf-8"))["lock"]]
    return min((lock for lock in locks if lock["name"] == name), key=lambda lock: lock.get("order", float("inf")))


def scenario(name: str, changed: dict[str, str], faults: str) -> str:
    """A lock with the catalogue's keys, but for some."""
    lock = known(name)
    keys = tomllib.loads(lock["keys"]) | changed
    lines = "\n".join(f"{key} = {json.dumps(value)}" for key, value in keys.items())
    return SCENARIO.format(name=name, backend=lock["on"][0], recipe=lock["recipe"], keys=lines) + faults


def run(text: str, seed: int) -> list[dict]:
    """What happens in a scenario, event by event."""
    with tempfile.NamedTemporaryFile("w", suffix=".toml") as file:
        file.write(text)
        file.flush()
        command = [program, "run", file.name, "--seed", str(seed), "--format", "jsonl"]
        # It ends with 1 when clients hold the lock together, as they may here, and with 4 if the run has no fault.
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1, 4):
        raise RuntimeError(done.stderr)
    told = map(json.loads, done.stdout.splitlines())
    return [event for event in told if "event" in event]


def turns(events: list[dict]) -> dict[str, list[Turn]]:
    """The turns of each client that had the lock."""
    forget()
    found: dict[str, list[Turn]] = {}
    for event in events:
        who, at = event.get("node"), event["at_ns"] / 1e6
        noted = event.get("note", {}).get("kind")
        if noted == "acquiring":
            found.setdefault(who, []).append(Turn(at))
        elif noted == "acquired":
            found[who][-1].taken = at
        elif event["event"] == "sent" and who in found and event["to"] != "store":
            turn = found[who][-1]
            part = turn.releasing if turn.taken else turn.waiting
            part.append(Request(at, event["to"], in_short(words_of(event["content"]))))
    return {who: [turn for turn in theirs if turn.taken] for who, theirs in found.items()}


def words_of(content: list | dict) -> list[str]:
    """A message's words, as the recorder has them."""
    if isinstance(content, list):
        return content
    operation = content.get("request", {}).get("op", "connect")
    if isinstance(operation, str):
        return [operation]
    [(name, details)] = operation.items()
    if name == "create":
        return [name, *(kind for kind in ("ephemeral", "sequential") if details["mode"][kind])]
    return ["watch"] if details.get("watch") else [name.replace("-c", "C")]
