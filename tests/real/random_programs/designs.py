"""The designs of the drawn programs, and the right answer for each."""

import random
import shlex
from collections.abc import Callable
from dataclasses import asdict, dataclass, replace

GATES = {
    "everyday": "--assume everyday",
    "fencing": "--faults pause,late-write --accept overlaps",
    "deploy": "--faults sigterm",
    "hang": "--faults no-answer",
    "outage": "--faults server-down",
}
CHOICES = {
    "form": ["service", "service", "worker", "consumer", "cron", "leader"],
    "items": ["one", "few", "once", "two"],
    "lock": ["lease", "watchdog", "lease-row", "row", "advisory", "zookeeper", "redlock", "version", "script"],
    "loser": ["waits", "gives-up", "refused"],
    "store": ["redis", "postgres", "mariadb"],
    "work": [0, 60, 200],
    "stock": [15, 1000],
    "copies": [2, 2, 3],
}
SERVICES = ("service", "threads", "tasks")
IN_DATABASE = ("lease-row", "row", "advisory")
LEASES = ("lease", "watchdog", "lease-row", "redlock")
# A job takes these and releases them with requests of their own.
NAMED = (*LEASES, "advisory", "zookeeper")


@dataclass(frozen=True)
class Design:
    PROGRAM = "shop.py"

    form: str = "service"
    items: str = "one"
    lock: str = "lease"
    loser: str = "waits"
    store: str = "redis"
    work: int = 60
    stock: int = 1000
    copies: int = 2
    gate: str = "everyday"
    flaw: str = "none"

    def __str__(self):
        return " ".join(f"{key}={value}" for key, value in asdict(self).items())

    def is_possible(self):
        rules = [
            self.store != "redis" or self.lock not in (*IN_DATABASE, "zookeeper"),
            self.lock != "script" or self.store == "redis",
            # The queue is in Redis.
            self.form != "consumer" or self.lock != "zookeeper",
            self.form != "leader" or self.lock in ("lease", "lease-row", "advisory") and self.items != "once",
            # A job that waits for its second lock would outlast the first one.
            self.items != "two" or self.loser != "waits" or self.lock in ("row", "advisory", "version", "script"),
            self.gate != "fencing" or self.lock in (*LEASES, "zookeeper"),
            self.gate != "deploy" or self.locks("lease", "watchdog"),
            self.gate != "hang" or self.locks("watchdog"),
            self.gate != "outage" or self.locks("redlock"),
        ]
        return all(rules)

    def locks(self, *kinds):
        """Whether each job takes a lock of one of these kinds."""
        return self.form != "leader" and self.lock in kinds

    def returns(self):
        """Whether a job asks for an item again after its work has failed."""
        return (self.form, self.items) != ("cron", "once")

    def expected(self) -> "Flaw | None":
        return FLAWS.get(self.flaw)

    def faults(self) -> list[str]:
        return GATES[self.gate].split()

    def arguments(self):
        servers = {"zookeeper": ["--on=zookeeper"], "redlock": ["--on=independent"], "sentinel": ["--on=sentinel"]}.get(self.lock, [])
        servers += [f"--with={self.store}"] * (self.store != "redis")
        hooks = [f"--{it}=python3 -S {self.PROGRAM} {it} {self}" for it in ["setup", "verify"] + ["load"] * (self.form in SERVICES)]
        return [*self.faults(), f"--copies={self.copies}", *servers, *hooks, "--", *shlex.split(f"python3 -S {self.PROGRAM} run {self}")]

    def fixed(self, fix):
        """Follows a printed fix. The program has one place for each flaw, and only the right advice leads there."""
        return replace(self, flaw="none") if FLAWS[self.flaw].cure in fix else self


@dataclass
class Flaw:
    # The name that the report has to give, and the words of the fix that takes this flaw out.
    mistake: str | None
    cure: str | None
    # Whether it does harm in a design.
    fits: Callable[[Design], bool]
    level: str = "loses-data"
    gate: str = "everyday"
    also_true: tuple[str, ...] = ()
    # A regular expression for a request that the report has to show.
    shows: str = ""

    @classmethod
    def any_of(cls, names: list[str], fits: Callable[..., bool], level: str = "loses-data") -> "Flaw":
        """A flaw whose report needs no name, and may have one of these."""
        return cls(None, None, fits, level, also_true=tuple(names))


STUCK = "gets-stuck"
FLAWS = {
    "no-lock": Flaw("no-lock", "take one lock", lambda it: it.locks("lease")),
    "lock-of-copy": Flaw("different-locks", "name the lock after the data", lambda it: it.locks(*NAMED)),
    "one-of-two-locks": Flaw("different-locks", "lock each", lambda it: it.locks(*NAMED) and it.items == "two" and it.form != "cron"),
    "early-read": Flaw("read-before-lock", "take the lock, then read", lambda it: it.locks(*NAMED, "row")),
    # Only the last piece is sold twice, so the jobs have to get there.
    "early-check": Flaw(
        "read-before-lock", "take the lock, then read", lambda it: it.locks(*NAMED, "row") and it.stock == 15 and it.form != "cron"
    ),
    "early-release": Flaw("release-before-commit", "commit, then release", lambda it: it.locks(*NAMED)),
    "old-snapshot": Flaw("old-snapshot", "before BEGIN", lambda it: it.locks("lease", "watchdog", "advisory") and it.store == "mariadb"),
    "no-transaction": Flaw("no-transaction", "writes of an order into one transaction", lambda it: it.lock in NAMED),
    "autocommit": Flaw("lock-outside-transaction", "the lock, the read and the write into one transaction", lambda it: it.locks("row")),
    "look-then-take": Flaw("two-step-lock", "one conditional", lambda it: it.locks("lease", "lease-row")),
    "ignored-refusal": Flaw("failed-acquire", "only if acquire", lambda it: it.locks(*NAMED) and it.loser != "waits"),
    # All jobs of one minute take the same two locks, so the other lock still keeps them apart.
    "fail-open": Flaw(
        "failed-acquire", "only if acquire", lambda it: it.lock in NAMED and it.lock != "redlock" and (it.form, it.items) != ("cron", "two")
    ),
    "loser-releases": Flaw(
        "foreign-release",
        "release only",
        lambda it: it.locks("lease", "lease-row") and it.loser == "refused" and it.items == "one" and it.form != "cron",
    ),
    "deletes-old-lock": Flaw("foreign-release", "release only", lambda it: it.locks("lease") and it.items == "one"),
    "retry-after-release": Flaw("no-lock", "also in a retry", lambda it: it.locks(*NAMED)),
    "blind-retry": Flaw("repeated-write", "not send a write again", lambda it: it.lock in LEASES),
    "ignored-conflict": Flaw("unchecked-write", "roll back", lambda it: it.lock == "version" and it.store != "redis"),
    # The stock of the minute's item is the record that its work is done.
    "no-record": Flaw("repeated-job", "skip a period", lambda it: it.locks(*NAMED) and not it.returns() and it.loser == "refused"),
    "short-lease": Flaw("lock-lost", "longer", lambda it: it.locks("lease", "redlock") and it.loser == "waits"),
    "no-expiry": Flaw("no-expiry", "give the lock an expiry", lambda it: it.locks("lease", "lease-row", "redlock") and it.returns(), STUCK),
    "late-expiry": Flaw("two-step-lock", "in the command that takes", lambda it: it.locks("lease") and it.returns(), STUCK),
    "skipped-release": Flaw("skipped-release", "`finally`", lambda it: it.locks("watchdog") and it.returns(), STUCK),
    "watchdog-outlives": Flaw("endless-renewal", "stop the renewals", lambda it: it.locks("watchdog") and it.returns(), STUCK),
    "no-token": Flaw("lock-lost", "fencing token", Design.returns, gate="fencing"),
    "token-unused": Flaw("unchecked-token", "token in the write", Design.returns, gate="fencing"),
    "token-looked-up": Flaw("unchecked-token", "token in the write", Design.returns, gate="fencing"),
    "release-at-sigterm": Flaw("release-before-commit", "let the job finish", lambda it: it.form != "cron" or it.loser == "waits", gate="deploy"),
    "exit-at-sigterm": Flaw("skipped-release", "before the exit", lambda it: it.form != "cron", STUCK, "deploy"),
    "no-timeout": Flaw("no-timeout", "a time-out", Design.returns, STUCK, "hang"),
    # It uses only the first server, which is spared if it has the stock or the queue.
    "first-answer-wins": Flaw("failed-acquire", "only if a majority", lambda it: it.store != "redis" and it.form != "consumer", gate="outage"),
    "error-ends-vote": Flaw("needs-all-servers", "one missing vote", Design.returns, STUCK, "outage"),
    "vote-without-timeout": Flaw("needs-all-servers", "a short time-out", Design.returns, STUCK, "outage"),
}


# The seed `hard` has these programs. Each needs a rule that few others need.
HARD = [
    Design("cron", "one", "lease", "gives-up", "mariadb", 200, 1000, 3, "everyday", "no-lock"),
    Design("cron", "once", "version", "waits", "redis", 60, 1000, 2, "everyday"),
    Design("cron", "few", "redlock", "refused", "mariadb", 0, 15, 2, "outage"),
    Design("cron", "two", "watchdog", "refused", "mariadb", 200, 1000, 2, "hang"),
    Design("worker", "two", "lease", "gives-up", "redis", 200, 1000, 3, "everyday", "fail-open"),
    Design("worker", "one", "redlock", "refused", "postgres", 200, 15, 2, "outage", "first-answer-wins"),
    Design("worker", "two", "watchdog", "refused", "postgres", 200, 1000, 2, "deploy", "release-at-sigterm"),
    Design("consumer", "once", "lease", "waits", "redis", 0, 15, 2, "deploy", "exit-at-sigterm"),
    Design("worker", "two", "advisory", "refused", "postgres", 200, 15, 3, "everyday"),
    Design("cron", "once", "lease", "gives-up", "redis", 0, 15, 3, "everyday", "fail-open"),
    Design("cron", "once", "advisory", "refused", "postgres", 0, 15, 2, "everyday", "retry-after-release"),
    Design("worker", "once", "watchdog", "gives-up", "redis", 0, 1000, 2, "everyday", "skipped-release"),
    Design("worker", "once", "watchdog", "gives-up", "redis", 60, 1000, 2, "everyday", "watchdog-outlives"),
    Design("cron", "few", "lease", "refused", "redis", 60, 15, 2, "deploy"),
    Design("worker", "two", "lease", "gives-up", "redis", 60, 15, 3, "deploy", "exit-at-sigterm"),
    Design("cron", "one", "lease", "refused", "redis", 3000, 1000, 2, "everyday", "fail-open"),
    Design("service", "one", "lease", "refused", "mariadb", 60, 15, 3, "everyday", "loser-releases"),
    Design("service", "two", "watchdog", "refused", "redis", 0, 15, 3, "everyday", "early-check"),
    Design("worker", "once", "watchdog", "waits", "mariadb", 60, 15, 3, "everyday", "watchdog-outlives"),
    Design("consumer", "two", "lease-row", "refused", "postgres", 0, 15, 2, "everyday", "retry-after-release"),
]
# The seed `correct` has one program of each form.
CORRECT = [
    Design("service", "few", "lease", "waits", "redis"),
    Design("worker", "one", "row", "waits", "postgres"),
    Design("consumer", "few", "version", "refused", "redis"),
    Design("cron", "one", "watchdog", "refused", "redis"),
    Design("leader", "one", "advisory", "refused", "mariadb"),
]


def draw(chance: random.Random, number: int) -> Design:
    """Each third program is correct."""
    name, flaw = chance.choice(list(FLAWS.items()))
    is_correct = number % 3 == 0
    while True:
        design = Design(**{key: chance.choice(values) for key, values in CHOICES.items()}, gate=flaw.gate)
        if design.is_possible() and (is_correct or flaw.fits(design)):
            return design if is_correct else replace(design, flaw=name)
