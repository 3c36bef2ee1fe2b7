"""Draws a question that `check` passes, with limits close to the printed margins."""

import re
import shlex
from dataclasses import dataclass
from random import Random

from answer import SIZED_FAULTS, Answer
from levels import GOALS, Level
from program import Failed, Program, Refused
from scenario import Table
from times import MS, S, show

# How often each kind of server is drawn.
WEIGHTS = {
    "redis": 6, "redis-sentinel": 3, "redis-cluster": 2, "redis-independent": 4, "zookeeper": 4, "rows": 3,
    "postgresql": 1.5, "mysql": 0.5, "etcd": 1, "consul": 0.7,
}
# The runs of these locks last for hours.
TOO_SLOW = {"laravel-schedule", "solid-queue"}
# These locks renew their lease, so their work may be longer than it.
RENEWED = re.compile(
    r"redisson|kazoo|curator|zookeeper|quartz|dynamodb|etcd|consul|redis-semaphore|redlock\.net|distributedlock|aioredlock"
)
# Few locks pass with their defaults. A row has a pattern for "LOCK on SERVERS", a chance, and settings.
SETTINGS = [
    (r" on redis(-independent)?$", 0.75, ["backend.persistence=aof-always"]),
    (r" on redis-(sentinel|cluster)$", 0.6, ["backend.persistence=aof-always"]),
    (r" on redis-sentinel$", 0.5, ["backend.down_after=5s"]),
    (r"^(redis-py|redislock|stackexchange|symfony|laravel |spring).* on redis-sentinel$", 0.4, ["lock.wait_replicas=1"]),
    (r"^python-redis-lock", 0.6, ["auto_renewal=true"]),
    (r"^redlock-5", 0.5, ["lock.extend=true"]),
    (r"read-write", 1, ["shop.orders=with-stock"]),
    (r"^curator(-read-write|-semaphore)? ", 0.5, ["lock.on_suspended=stops", "lock.on_lost=stops"]),
    (r"^(kazoo|kazoo-read-write|zookeeper-writelock) ", 0.5, ["lock.on_disconnect=gives-up"]),
    (r" on etcd$", 0.6, ["lock.on_lost=stops"]),
    (r"^shedlock", 0.4, ["lock.keep_alive=true"]),
    (r"^shedlock", 0.5, ["job.every=30s", "lock.lock_at_least_for=5s"]),
    (r"^(django-pglock|with-advisory-lock)", 0.6, ["lock.stock_in=database"]),
    (r" on postgresql$", 0.6,
     ["backend.tcp_keepalives_idle=10s", "backend.tcp_keepalives_interval=1s", "backend.tcp_user_timeout=19s"]),
    (r" on mysql$", 0.5, ["backend.wait_timeout=5m"]),
    (r" on redis", 0.2, ["shop.lease_check=before-write"]),
    (r"", 0.3, ["clients=3"]),
    (r"", 0.15, ['network.latency={min="1ms",max="5ms"}']),
]
# The scale of the faults for a lock without a lease.
USUAL_LEASE = 10 * S
# A further try costs one check, and a new question at least two.
TRIES = 3


class NoQuestion(Exception):
    """`check` does not pass the drawn lock."""


@dataclass(frozen=True)
class Question:
    words: list[str]
    work: int
    limits: dict[str, int]
    never: set[str]
    level: Level
    answer: Answer
    scenario: Table


def command(words: list[str]) -> str:
    return "fencepost check " + shlex.join(words)


def ask(program: Program, locks: dict[str, list[str]], rng: Random, on: str | None) -> Question:
    """Does what a user does: sets limits below the margins, and rules out the cases that fail."""
    on = on or rng.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]
    words, work = _draw_lock(locks[on], rng, on)
    # `one` takes one fault close to its margin, `shared` splits the room, and `fenced` accepts overlaps.
    mode = rng.choice(["one", "shared", "shared", "fenced"])
    if mode == "fenced" and on in ("redis-independent", "postgresql", "mysql"):
        mode = "shared"
    accepted, goals, accept = {Level.HOLDS}, list(GOALS), []
    if mode == "fenced":
        words += ["--set", "shop.fencing=reads-and-writes"]
        accepted, goals, accept = {Level.HOLDS, Level.OVERLAPS}, ["lost data"], ["--accept", "overlaps"]

    answer, _ = _check(program, [*words, "--seeds", "1"])
    lease = answer.lease or USUAL_LEASE
    least = {
        fault: min(filter(None, (answer.margins[fault][goal] for goal in goals)), default=None)
        for fault in SIZED_FAULTS
    }
    # A margin far above the lease is no size that a user would name.
    room = {fault: min(least[fault] or lease, lease if fault == "late-write" else 2 * lease) for fault in least}
    shares = _draw_shares(rng, mode, [fault for fault in least if least[fault]])

    never: set[str] = set()
    asked: list[str] = []
    for attempt in range(TRIES):
        never |= {case for case, level in answer.cases.items() if level not in accepted} - {"all-limits", "no-fault"}
        limits = {
            fault: max(1, int(room[fault] * share * 0.6**attempt / (10 * MS))) * 10 * MS
            for fault, share in shares.items()
        }
        assumed = [f"{fault}={show(it)}" for fault, it in limits.items()] + [f"{it}=never" for it in sorted(never)]
        before, asked = asked, words + (["--assume", ",".join(assumed)] if assumed else []) + accept
        if asked == before:
            break
        answer, scenario = _check(program, asked)
        if answer.level is not None and answer.level in accepted:
            return Question(asked, work, limits, never, answer.level, answer, scenario)
    raise NoQuestion(f"it does not pass: {command(asked)}")


def _check(program: Program, words: list[str]) -> tuple[Answer, Table]:
    """Gives up on a lock that no limit can help."""
    try:
        answer, scenario = program.check(words)
    except Refused as why:
        # Some drawn settings do not fit the drawn lock.
        raise NoQuestion(f"{why}: {command(words)}") from why
    except Failed as why:
        raise Failed(f"{why}: {command(words)}") from why
    if not answer.margins:
        raise NoQuestion(f"it is not judged: {command(words)}")
    if answer.cases.get("no-fault", Level.HOLDS) != Level.HOLDS:
        raise NoQuestion(f"it does not hold without a fault: {command(words)}")
    return answer, scenario


def _draw_lock(names: list[str], rng: Random, on: str) -> tuple[list[str], int]:
    """Returns the arguments of `check`, and the work."""
    name = rng.choice([it for it in names if it not in TOO_SLOW])
    lease = rng.choice([10, 15] if on == "consul" else [5, 8, 10, 10, 15, 20, 30]) * S
    part = rng.choice([0.02, 0.1, 0.2, 0.4] + ([0.7, 1.5] if RENEWED.match(name) else []))
    work = round(part * lease / MS) * MS
    settings = [f"work=1ms..{show(work)}"]
    if on not in ("postgresql", "mysql") and name != "terraform-s3":
        settings.append(f"lease={show(lease)}")
    for pattern, chance, more in SETTINGS:
        if re.search(pattern, f"{name} on {on}") and rng.random() < chance:
            settings += more
    return [name, "--on", on] + [word for it in settings for word in ("--set", it)], work


def _draw_shares(rng: Random, mode: str, with_margin: list[str]) -> dict[str, float]:
    """Returns the part of its margin that each fault gets. The sum is below 1, because the faults add up."""
    if mode == "fenced":
        return {fault: 0.85 / len(with_margin) for fault in with_margin}
    if mode == "one":
        large = rng.choice(["pause", "pause", "cut", "cut", "clock", "late-write"])
        return dict.fromkeys(SIZED_FAULTS, 0.01) | {large: 0.88}
    ranges = {"pause": (1, 4), "cut": (1, 4), "clock": (0.2, 1), "late-write": (0.3, 2)}
    weights = {fault: rng.uniform(*it) for fault, it in ranges.items()}
    return {fault: 0.9 * it / sum(weights.values()) for fault, it in weights.items()}
