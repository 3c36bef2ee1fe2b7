"""Locks that `fencepost check` knows by name: the library beside its model, which is a recipe with the catalogue's
keys. Each client is a process, so that one can be put to sleep, and has all defaults but the lease."""

import itertools
import statistics
import time
import tomllib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from fixtures import RealRedis, said_by

from . import drivers, model
from .asked import asked, kinds, pauses
from .cases import on, on_ensemble, on_masters, on_redis
from .drivers import places
from .mutex import SESSION_MS, TICK_MS, WAIT_MS
from .recorder import LATE_S, Recorder, now

LEASE_MS = 2000
COMPARED = ("take", "contend", "release", "lose")
# How much later than its model a client may be with its next try: the machine is busy.
LATE_MS = 25


@dataclass(frozen=True)
class Lease:
    """How a lock ends by itself: the key for it, what a client says for `take`, and how exactly its end is known."""

    key: dict[str, str | int]
    take: str
    about_ms: int


OF_KEY = Lease({"ttl": f"{LEASE_MS}ms"}, f"take {LEASE_MS}", 250)
OF_PERMIT = Lease(OF_KEY.key | {"permits": 1}, OF_KEY.take, 250)
OF_SESSION = Lease({"session_timeout": f"{SESSION_MS}ms"}, f"take {WAIT_MS}", TICK_MS // 2)


# The recorded results of python-redis-lock are those of a real Redis.
on_real_redis = on(lambda _binary: RealRedis(["redis"]), lambda: RealRedis(["redis"]))


def library_story(
    servers: Any, name: str, start: Callable, kind: str = "redis", lease: Lease = OF_KEY, apart: tuple[str, ...] = ()
) -> Iterator[tuple[str, Any]]:
    """A library beside its model in `fencepost check`: take, contend, release; a holder sleeps until its lease is over,
    and releases what is another's. Then what the clients have sent, and where their model does something else."""
    expected = model.sent(name, lease.key)
    with Recorder(servers, kind) as near, Recorder(servers, kind) as far:
        with start(name, *places(near, kind)) as one, start(name, *places(far, kind)) as other:
            # Once each, for connections, scripts and the lock's folder.
            for client in (one, other):
                client.ask(lease.take)
                client.ask("release")
            # pottery's goes on after its answer.
            time.sleep(0.2)
            begun = now()
            yield "take", one.ask(lease.take)
            # A RedLock client returns with a majority, which may lack the recorded server.
            deadline = now() + LATE_S
            while not asked(near.between(begun, now())) and now() < deadline:
                time.sleep(0.001)
            taken = now()
            other.tell(lease.take)
            time.sleep(model.HELD_MS / 1000)
            released = now()
            yield "release", one.ask("release")
            yield "contend: gets what is released", other.answer()
            left = now()
            other.stop()
            # Who waits for the second half of a lease alone sees whether its end wakes it.
            time.sleep(LEASE_MS / 2000)
            waits = now()
            one.tell(lease.take)
            yield "expire: another takes it", one.answer()
            over = now()
            other.go_on()
            # Whoever renews its lease hears of it then.
            time.sleep(LEASE_MS / 1000)
            woken = now()
            yield "lose: release", other.ask("release")
    waited = far.between(taken, left)
    seen = model.Sent(
        take=asked(near.between(begun, taken)),
        contend=kinds(waited),
        release=asked(near.between(released, waits)),
        lose=asked(far.between(woken, now())),
        pauses=pauses(waited) + pauses(near.between(waits, over)),
        expire=[over - left],
    )
    for part in COMPARED:
        yield f"{part}: sends", in_a_row(getattr(seen, part))
    found = tuple(differences(seen, expected, lease.about_ms))
    if found != apart:
        raise AssertionError(f"its model does something else for {found}, not for {apart}: {expected} for {seen}")
    yield "its model does something else", found


def differences(seen: model.Sent, expected: model.Sent, about_ms: int) -> Iterator[str]:
    """In which parts a library does not do what its model does."""
    for part in COMPARED:
        if getattr(seen, part) != getattr(expected, part):
            yield part
    if bool(seen.pauses) != bool(expected.pauses) or seen.pauses and not has_pauses(seen.pauses, expected.pauses):
        yield "pauses"
    if not min(expected.expire) - about_ms <= seen.expire[0] <= max(expected.expire) + about_ms:
        yield "expire"


def in_a_row(requests: list[str]) -> str:
    """Requests, and how often each is sent again at once."""
    rows = ((request, len(list(again))) for request, again in itertools.groupby(requests))
    return ", ".join(request if times == 1 else f"{times} times {request}" for request, times in rows)


def has_pauses(seen: list[float], expected: list[float]) -> bool:
    """Whether the pause in the middle is one of the model's, but for a few that are far from the others."""
    first, *_, last = statistics.quantiles(expected, n=10)
    return first - 1 <= statistics.median(seen) <= last + LATE_MS


def silence_story(servers: Any, name: str) -> Iterator[tuple[str, Any]]:
    """A library whose releases are lost: take the lock, release it without an answer; then how often that was sent, and
    whether its model sends it as often."""
    with Recorder(servers, "redis") as recorder, python(name, *places(recorder, "redis"), "--timeout=0.2") as client:
        for step in ("take", "release", "take"):
            yield step, client.ask(f"{step} 60000")
            # pottery's goes on after its answer.
            time.sleep(0.2)
        begun = now()
        recorder.loses = True
        yield "release without an answer", client.ask("release")
        tried = asked(recorder.between(begun, now()))
    yield "release: sends", in_a_row(tried)
    expected = model.sent_in_silence(name, {"timeout": "200ms", "ttl": "60s"})
    yield "as often as its model", same(len(tried), len(expected))


def tries_story(servers: Any, name: str) -> Iterator[tuple[str, Any]]:
    """A library that gives up: take, contend until it has tried as often as it does; then whether this is as often as
    the catalogue says."""
    start = drivers.waiting_node
    with Recorder(servers, "redis") as near, Recorder(servers, "redis") as far:
        with start(name, *places(near, "redis")) as one, start(name, *places(far, "redis")) as other:
            yield "take", one.ask("take 60000")
            yield "contend", other.ask("take 60000")
            # Version 5 answers after a majority, and goes on at the other servers.
            time.sleep(0.2)
            tried = asked(far.between(0, now()))
    yield "contend: sends", ", ".join(dict.fromkeys(tried))
    tries = tomllib.loads(model.known(name)["keys"])["retry_count"] + 1
    yield "as often as in the catalogue", same(tried.count("take for 60000 ms"), tries)


def same(seen: int, expected: int) -> int:
    """A number that the catalogue has too."""
    if seen != expected:
        raise AssertionError(f"{expected} by the catalogue, {seen} in fact")
    return seen


def python(name: str, *hosts: str) -> drivers.Driver:
    return drivers.python("waiting.py", name, *hosts)


def kazoo(_name: str, *hosts: str) -> drivers.Driver:
    return drivers.python("kazoo_driver.py", ",".join(hosts), "/locks/a", str(SESSION_MS))


@on_redis("redis-py", library_story)
def library_redis_py(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from library_story(servers, "redis-py", python)


@on_real_redis("python-redis-lock", library_story)
def library_python_redis_lock(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from library_story(
        servers, "python-redis-lock", python, apart=("take", "contend", "release", "lose", "pauses", "expire")
    )


@on_redis("django-redis", library_story)
def library_django_redis(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from library_story(servers, "django-redis", python)


@on_redis("redis-semaphore with ioredis", library_story)
def library_redis_semaphore_mutex(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from library_story(servers, "redis-semaphore-mutex", drivers.waiting_node, apart=("lose",))


@on_redis("redis-semaphore with ioredis", library_story)
def library_redis_semaphore(servers: Any) -> Iterator[tuple[str, Any]]:
    # Its refresh comes when it wakes up, before the story looks at what it sends.
    yield from library_story(servers, "redis-semaphore", drivers.waiting_node, lease=OF_PERMIT, apart=("lose",))


@on_masters("pottery", library_story)
def library_pottery(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from library_story(servers, "pottery", python)


@on_masters("redlock with ioredis", library_story)
def library_redlock_4(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from library_story(servers, "redlock-4", drivers.waiting_node)


@on_masters("redlock 5 with ioredis", library_story)
def library_redlock_5(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from library_story(servers, "redlock-5", drivers.waiting_node)


@on_ensemble("kazoo", library_story)
def library_kazoo(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from library_story(servers, "kazoo", kazoo, "zk", OF_SESSION, ("lose",))


@on_redis("redis-py", silence_story)
def silence_redis_py(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from silence_story(servers, "redis-py")


@on_real_redis("python-redis-lock", silence_story)
def silence_python_redis_lock(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from silence_story(servers, "python-redis-lock")


@on_redis("django-redis", silence_story)
def silence_django_redis(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from silence_story(servers, "django-redis")


@on_masters("pottery", silence_story)
def silence_pottery(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from silence_story(servers, "pottery")


@on_masters("pottery")
def overtakes_pottery(servers: Any) -> Iterator[tuple[str, Any]]:
    """A release that overtakes: take a lock that one server hears of late, release it at once; then which servers have
    the key still, until it expires."""
    with Recorder(servers, "redis") as recorder, python("pottery", *places(recorder, "redis")) as client:
        recorder.late = "redis-1"
        yield "take", client.ask("take 60000")
        yield "release", client.ask("release")
        time.sleep(2 * LATE_S)
        names = servers.names("redis")
        yield "release: still there", [name for name in names if said_by(servers.address(name), "DBSIZE") == ":1\r\n"]


@on_masters("redlock with ioredis", tries_story)
def tries_redlock_4(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from tries_story(servers, "redlock-4")


@on_masters("redlock 5 with ioredis", tries_story)
def tries_redlock_5(servers: Any) -> Iterator[tuple[str, Any]]:
    yield from tries_story(servers, "redlock-5")
