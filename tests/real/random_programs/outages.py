"""Programs under an outage of the lock's servers. Their stock is in PostgreSQL, which stays up.

A job may be 1 s slower than usual at one step. A design is drawn only if that rule decides its answer.
"""

import itertools
import random
from dataclasses import dataclass, replace

from designs import STUCK, Design, Flaw

# The faults after which a rival can have the lock while the job still works.
LOSES_LOCK = {
    # Redis is back within a second, without its keys.
    "lease": ["restart", "server-killed"],
    # Two masters grant the lock at the same time, or the master is back without its keys.
    "sentinel": ["failover", "planned-failover", "partition", "master-cut-off", "restart"],
    # A holder with three votes of five loses one.
    "redlock": ["restart", "server-killed"],
    # The session ends during LONG_WORK.
    "zookeeper": ["partition"],
}
# The faults under which the servers grant one lock at a time.
KEEPS_LOCK = {
    # The one server keeps its keys.
    "lease": ["partition"],
    # The job is over before the Sentinels have missed the master.
    "sentinel": ["master-dies"],
    # Any two majorities share a server, and none forgets its vote.
    "redlock": ["partition", "master-dies"],
    # Sessions and their nodes outlive a leader.
    "zookeeper": ["master-dies", "restart"],
}
# In ms. Such a program has a session of 4 s, and ZooKeeper ends that at most one tick of 2 s late.
LONG_WORK = 8000
# In ms: the work under a lease of 10 s, and the time between two tries of a rival.
WORKS, RETRIES = [10, 60, 200, 1500, 3000, 7000], [10, 150, 500, 1000, 2000, 5000]
CHOICES = {
    "form": ["service", "service", "worker"],
    "items": ["one", "many"],
    "loser": ["waits", "gives-up", "refused"],
    # With a deadline, the store refuses a write after the end of its lease. That is safe only while the servers grant one lease at a time.
    "fence": ["none", "lock", "store", "deadline"],
    "persistence": ["none", "none", "aof-always"],
}


@dataclass(frozen=True)
class Outage(Design):
    """Its `gate` is the name of a fault."""

    store: str = "postgres"
    # A report would hide the value of an argument with the name `token`.
    fence: str = "none"
    persistence: str = "none"
    # With 0, the program has its usual rests.
    retry: int = 0

    def faults(self) -> list[str]:
        settings = [f"--set=backend.persistence={self.persistence}"] * (self.persistence != "none")
        # By default, Redis saves a snapshot of the counter that the setup leaves.
        settings += ['--set=backend.save=""'] * self.loses_counter()
        return [f"--faults={self.gate}", "--accept=overlaps", *settings]

    def expected(self) -> Flaw | None:
        return FLAWS.get(self.flaw)

    def restarts_redis(self) -> bool:
        return self.lock != "zookeeper" and self.gate in ("restart", "server-killed")

    def loses_lock(self) -> bool:
        return self.gate in LOSES_LOCK[self.lock] and self.persistence == "none"

    def loses_counter(self) -> bool:
        return self.fence == "lock" and self.restarts_redis() and self.persistence == "none"

    def is_possible(self) -> bool:
        rules = [
            self.persistence == "none" or self.restarts_redis() and self.lock != "sentinel",
            # Independent servers share no counter.
            (self.lock, self.fence) != ("redlock", "lock"),
            self.fence != "deadline" or self.gate == "partition" and not self.loses_lock(),
        ]
        return all(rules)

    def is_correct(self) -> bool:
        if self.fence == "none":
            # A partition can also keep a write from the store until the lease is over.
            return not self.loses_lock() and self.gate != "partition"
        return not self.loses_counter()


def needs_token(it: Outage) -> bool:
    return it.fence != "none" and it.loses_lock() and it.is_correct()


def needs_majority(it: Outage) -> bool:
    return (it.lock, it.fence) == ("redlock", "deadline")


FLAWS = {
    "no-token": Flaw.any_of(["lock-lost"], lambda it: it.fence == "none" and it.loses_lock()),
    "token-unused": Flaw.any_of(["unchecked-token"], lambda it: needs_token(it) and (it.fence == "store" or it.lock == "zookeeper")),
    # These two are open for one step only, and no session ends within that second.
    "token-looked-up": Flaw.any_of(["unchecked-token"], lambda it: needs_token(it) and it.fence == "store" and it.lock != "zookeeper"),
    "token-after-read": Flaw.any_of(["lock-lost"], lambda it: needs_token(it) and it.fence == "store" and it.lock != "zookeeper"),
    # Both masters count on from the same number, and the store accepts a token that it has seen.
    "equal-token": Flaw.any_of(["lock-lost"], lambda it: needs_token(it) and (it.lock, it.fence) == ("sentinel", "lock")),
    # The counter begins at 1 again, and the store has seen a million.
    "token-reset": Flaw.any_of([], lambda it: it.loses_counter() and it.lock == "lease", STUCK),
    "majority-of-answers": Flaw.any_of(["failed-acquire"], needs_majority),
    "majority-rounded-down": Flaw.any_of(["failed-acquire"], needs_majority),
    "old-master": Flaw.any_of(
        [], lambda it: (it.lock, it.fence) == ("sentinel", "store") and it.gate in ("failover", "planned-failover", "master-dies"), STUCK
    ),
}
# The seed `wide` has these, and some services.
WIDE = [
    Outage(items="many", gate="restart", flaw="no-token"),
    Outage(lock="sentinel", gate="failover", fence="store"),
    Outage(lock="redlock", gate="partition", fence="deadline", flaw="majority-of-answers"),
    # The probe has to pass many other items before its last request.
    Outage(items="many", lock="redlock", loser="refused", work=200, gate="restart", fence="store"),
    # The run without faults has only ten jobs, and a refused worker comes back to an item after minutes.
    Outage(form="worker", items="many", lock="zookeeper", loser="refused", work=LONG_WORK, gate="partition", flaw="no-token"),
    # The rival asks again only after the job's wait, while the servers settle.
    Outage(form="worker", lock="redlock", loser="refused", work=3000, retry=1000, gate="restart", flaw="no-token"),
    # The rival sleeps for longer than the lease, so the job has to begin shortly before its next try.
    Outage(form="worker", loser="refused", retry=12_000, gate="restart", flaw="no-token"),
    Outage(form="worker", loser="refused", retry=12_000, gate="restart", fence="store"),
    # The work is longer than a job's wait, so the job has to write between the rival's read and its token.
    # The rival's second try comes only after that wait, so the restart has to come earlier.
    Outage(form="worker", work=3000, retry=2000, gate="restart", fence="store", flaw="token-after-read"),
    # The job has to write between the rival's read and its token after a restart of all servers too.
    Outage(form="worker", lock="redlock", loser="refused", work=7000, retry=500, gate="restart", fence="store", flaw="token-after-read"),
    # The load has too few requests for one item to confirm the failure in one run.
    Outage(items="many", lock="redlock", loser="refused", work=7000, gate="partition", fence="deadline", flaw="majority-of-answers"),
]


def draw(chance: random.Random, number: int) -> Outage:
    """The four systems take turns. Two programs of five are correct."""
    lock = list(LOSES_LOCK)[number % len(LOSES_LOCK)]
    choices = CHOICES | {"gate": LOSES_LOCK[lock] + KEEPS_LOCK[lock]}
    designs = [Outage(**dict(zip(choices, it)), lock=lock) for it in itertools.product(*choices.values())]
    designs = [it for it in designs if it.is_possible()]
    flaws = [(name, it.fits) for name, it in FLAWS.items() if any(map(it.fits, designs))]
    name, fits = ("none", Outage.is_correct) if number % 5 in (0, 3) else chance.choice(flaws)
    design = chance.choice(list(filter(fits, designs)))
    # On ZooKeeper, long work comes with a short session, and a waiter sends no pings.
    works, retries = WORKS, RETRIES
    if lock == "zookeeper":
        works, retries = ([LONG_WORK], RETRIES[:4]) if design.loses_lock() else (WORKS[:-1], RETRIES)
    return replace(design, flaw=name, work=chance.choice(works), retry=chance.choice(retries))
