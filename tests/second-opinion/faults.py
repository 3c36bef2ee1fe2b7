"""Builds the faults of the margins and of the cases, as docs/reference/check.md defines them."""

from collections.abc import Callable
from dataclasses import replace
from random import Random

from moments import Moment, Moments
from questions import Question
from scenario import Table
from stage import Fault, Stage
from times import MS, US, S, nanos, show, whole_ms

KILLED_LATE_WRITE = "holder-killed-late-write"
# The longest delay of the write in that case.
LATE_BY = S


def sized(stage: Stage, rng: Random, name: str, size: float, moment: Moment) -> list[Fault]:
    size, client = whole_ms(size), moment.client
    length = {"for": show(size)}
    tables: list[Table]
    if name == "pause":
        tables = [{"kind": "pause", "node": client} | length]
    elif name == "cut":
        others = stage.servers + stage.watchers + [it for it in stage.clients if it != client]
        tables = [{"kind": "partition", "between": [client], "and": others} | length]
    elif name == "late-write":
        tables = [{"kind": "hold-message", "from": client, "to": moment.peer} | length]
    else:
        servers = stage.servers if stage.backend == "redis-independent" else [rng.choice(stage.servers)]
        nodes = rng.choice([servers, [rng.choice(stage.clients)]])
        sign = rng.choice(["", "", "-"] if nodes is servers else ["", "-"])
        tables = [{"kind": "clock-jump", "node": it, "by": sign + show(size)} for it in nodes]
    return [Fault(name, it, moment.at, size, client, moment.event) for it in tables]


def case(stage: Stage, question: Question, rng: Random, moments: Moments, moment: Moment) -> list[Fault]:
    """Draws one of the cases that the answer lists and the user has not ruled out."""
    builders = _builders(stage, question, rng, moments.master, moment)
    # A reset can hit every lock, so it counts even if the answer does not list it.
    names = {*question.answer.cases, "connection-reset"} - question.never
    if "holder-killed" in question.never:
        names.discard(KILLED_LATE_WRITE)
    names &= {*builders, KILLED_LATE_WRITE}
    if not names:
        return []
    name = rng.choice(sorted(names))
    if name == KILLED_LATE_WRITE:
        write = moments.draw(rng, moment.client, before_write=True)
        return _killed_with_late_write(stage, question, rng, write) if write else []
    return [Fault(name, it, moment.at, nanos(it.get("for", "")), moment.client, moment.event) for it in builders[name]()]


def _killed_with_late_write(stage: Stage, question: Question, rng: Random, write: Moment) -> list[Fault]:
    most = min(LATE_BY, question.limits.get("late-write", LATE_BY))
    size = most if rng.random() < 0.8 else rng.uniform(0, most)
    late = replace(sized(stage, rng, "late-write", size, write)[0], name=KILLED_LATE_WRITE)
    # The moment is a microsecond before the write, and the client must live until it has sent it.
    at = write.at + 2 * US + int(rng.choice([0, 0, rng.uniform(0, late.size - 2 * US)]))
    return [late, replace(late, keys={"kind": "crash", "node": write.client}, at=at)]


def _builders(
    stage: Stage, question: Question, rng: Random, master: str | None, moment: Moment
) -> dict[str, Callable[[], list[Table]]]:
    """Returns the cases that these servers can have."""
    client, servers = moment.client, stage.servers
    knows_no_master = stage.backend in ("redis-independent", "etcd", "consul") or len(servers) == 1
    server = rng.choice(servers) if knows_no_master else "master"
    restart = show(min(rng.choice([100 * MS, S, 5 * S]), stage.lease // 2))
    # The manual counts 60 s for a lock without a lease. A shorter outage is a restart.
    outage = show((question.answer.lease or 60 * S) * rng.choice([3, 4]) // 2)

    def restarted(kind: str) -> list[Table]:
        nodes = [server]
        if stage.backend == "redis-independent":
            nodes = rng.sample(servers, rng.choice([1, len(servers) // 2 + 1, len(servers)]))
        return [{"kind": kind, "node": it, "for": restart} for it in nodes]

    def cut_off(node: str, leases: float) -> list[Table]:
        others = [it for it in servers + stage.watchers if it != node]
        return [{"kind": "partition", "between": [node], "and": others, "for": show(leases * stage.lease)}]

    # A cluster has further masters, which follow nobody.
    followers = [it for it in servers if it != master and (it in stage.replicas or not stage.replicas)]

    def follower_cut_off() -> list[Table]:
        is_own = moment.server in followers and rng.random() < 0.7
        node = moment.server if moment.server and is_own else rng.choice(followers)
        return cut_off(node, rng.choice([0.5, 1.5, 3, 3]))

    builders: dict[str, Callable[[], list[Table]]] = {
        "holder-killed": lambda: [{"kind": "crash", "node": client}],
        "holder-host-lost": lambda: [{"kind": "power-loss", "node": client}],
        "connection-reset": lambda: [{"kind": "drop-connection", "between": [client], "and": servers}],
        "server-killed": lambda: restarted("crash"),
        "server-power-loss": lambda: restarted("power-loss"),
        "long-outage": lambda: [{"kind": "crash", "node": it, "for": outage} for it in servers],
    }
    if stage.watchers:
        builders["planned-failover"] = lambda: [{"kind": "failover", "node": stage.watchers[0]}]
    if master:
        builders["master-cut-off"] = lambda: cut_off(master, 3)
        if followers:
            builders["follower-cut-off"] = follower_cut_off
        # At some moments the replicas are behind, so this fault is also that case.
        if "master-dies-replica-behind" not in question.never:
            builders["master-dies"] = lambda: [{"kind": "power-loss", "node": master}]
    return builders
