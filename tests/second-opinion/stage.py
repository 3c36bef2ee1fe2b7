"""The nodes and times of a question, and the runs that fit it."""

import copy
import json
from dataclasses import dataclass, replace
from random import Random

from program import Program
from questions import USUAL_LEASE, Question
from scenario import Table
from times import MS, S, nanos, next_second, show, whole_ms


@dataclass(frozen=True)
class Fault:
    """A placed fault. Several of them with one name make up a case or a clock step."""

    name: str  # a margin or a case of docs/reference/check.md
    keys: Table
    at: int
    size: int
    client: str
    event: str


@dataclass(frozen=True)
class Run:
    keys: Table
    hold: int
    window: float  # the first fault begins before this time
    faults: tuple[Fault, ...] = ()

    @property
    def scenario(self) -> Table:
        return self.keys | {"faults": [it.keys | {"at": show(it.at)} for it in self.faults]}

    def without(self, name: str) -> "Run":
        return replace(self, faults=tuple(it for it in self.faults if it.name != name))


class Stage:
    def __init__(self, program: Program, question: Question) -> None:
        self.base = {key: it for key, it in question.scenario.items() if key != "random_faults"}
        self.backend: str = self.base["backend"]["kind"]
        self.work = question.work
        self.lease = question.answer.lease or USUAL_LEASE
        self.every = nanos(self.base["job"].get("every", "60s")) if "job" in self.base else 0

        head, lines = program.trace(self.base | {"duration": "12s"})
        self.clients: list[str] = [it for it in head["nodes"] if it.startswith("buyer")]
        self.watchers: list[str] = [it for it in head["nodes"] if it.startswith("sentinel")]
        others = [*self.clients, *self.watchers, "store", "orders"]
        self.servers: list[str] = [it for it in head["nodes"] if it not in others]
        self.replicas: set[str] = {json.loads(it)["node"] for it in lines if '"kind":"replica-of"' in it}
        # The clients wait until the servers have settled.
        steps = (it for it in lines if '"node":"buyer' in it and '"started"' not in it)
        self.opens: int = next((json.loads(it)["at_ns"] for it in steps), 0)

    def draw_run(self, rng: Random) -> Run:
        """Draws a run without faults. Its work is in the user's range, and any time may pass between orders."""
        keys = copy.deepcopy(self.base)
        hold = self.work if rng.random() < 0.6 else whole_ms(rng.uniform(0, self.work))
        idle = rng.choice([50 * MS, whole_ms(hold), whole_ms(self.lease / 4), whole_ms(self.lease)])
        opens = self.opens + whole_ms(rng.uniform(0, 2 * S))
        keys["shop"].update(hold=show(hold), browse=f"{show(whole_ms(idle / 10))}..{show(idle)}", opens=show(opens))
        if rng.random() < 0.4 and not self.every:
            keys["shop"]["rivals_after"] = show(whole_ms(rng.uniform(0, hold + self.lease)))
        keys["seed"] = rng.randrange(10**6)
        two_turns = 2.2 * (hold + idle / 2)
        return Run(keys, hold, opens + S + 2 * self.every + max(two_turns, rng.choice([0, 1.2]) * self.lease))

    def with_faults(self, run: Run, more: list[Fault]) -> Run:
        """Adds the faults, and lets the run last until their effects are over."""
        faults = (*run.faults, *more)
        # TCP sends again at growing intervals, so a cut can act for twice its length.
        lengths = {it.name: it.size * (2 if it.keys["kind"] == "partition" else 1) for it in faults}
        last = max(it.at for it in faults)
        end = last + sum(lengths.values()) + 2.2 * self.lease + 2 * run.hold + 2 * self.every + 3 * S
        return replace(run, keys=run.keys | {"duration": show(next_second(end))}, faults=faults)

    def duration(self, leases: int) -> str:
        """Returns a duration for faults whose times are not known before the run."""
        return show(next_second(self.opens + leases * self.lease + 3 * self.work + 3 * self.every))
