"""Services that serve several requests at once, in threads or in async tasks. Their gate is `--assume everyday`.

Each flaw does harm with one everyday fault at most. A correct program has the same feature without the flaw.
"""

import itertools
import random
from dataclasses import dataclass, replace

from designs import STUCK, Design, Flaw

# What a service has beside its lock, by kind.
FEATURES = {
    "shared state": ["reentrant", "mutex", "background"],
    "rare paths": ["bundle"],
    "time-outs": ["deadline", "write-timeout"],
    "repeated requests": ["claimed-key", "recorded-key", "nonce", "login", "rate-limit"],
}
CHOICES = {
    "form": ["threads", "tasks"],
    "items": ["one", "few"],
    "lock": ["lease", "watchdog"],
    "loser": ["waits", "refused"],
    "store": ["redis", "redis", "redis", "postgres"],
    "work": [0, 60],
    "customers": [1, 2],
}


@dataclass(frozen=True)
class Service(Design):
    PROGRAM = "service.py"

    form: str = "threads"
    feature: str = "reentrant"
    # Each copy has so many.
    customers: int = 1

    def expected(self) -> Flaw | None:
        return FLAWS.get(self.flaw)

    def is_possible(self) -> bool:
        rules = [
            self.feature not in FEATURES["shared state"] or self.customers > 1,
            # The record of an order is in Redis, and shares a transaction with the stock.
            not self.feature.endswith("-key") or self.store == "redis",
        ]
        return all(rules)


def flaw(feature: str, names: list[str], level: str = "loses-data", **needs: str | int) -> Flaw:
    return Flaw.any_of(names, lambda it: it.feature == feature and needs.items() <= vars(it).items(), level)


FLAWS = {
    # The second request of a process is refused, finds its own name in the lock, works, and releases.
    "owner-is-process": flaw("reentrant", ["failed-acquire", "no-lock", "foreign-release"]),
    # The process counts its holds, so its second request does not ask Redis.
    "shared-hold-count": flaw("reentrant", ["no-lock"]),
    "only-mutex": flaw("mutex", ["no-lock"]),
    "mutex-kept-after-error": flaw("mutex", [], STUCK),
    # Requests for different items keep what they have read in one variable.
    "shared-variable": flaw("mutex", [], items="few"),
    "write-not-awaited": flaw("background", ["release-before-commit", "no-lock"]),
    "rare-no-lock": flaw("bundle", ["no-lock"]),
    "rare-other-lock": flaw("bundle", ["different-locks"]),
    "rare-early-read": flaw("bundle", ["read-before-lock"]),
    "rare-early-release": flaw("bundle", ["release-before-commit"]),
    # Only a bundle waits for a reply while that variable has its stock.
    "rare-shared-variable": flaw("bundle", [], items="few", customers=2, work=0),
    "rare-no-finally": flaw("bundle", ["skipped-release"], STUCK, lock="watchdog"),
    # The release can come before the read or after it.
    "timeout-frees-lock": flaw("deadline", ["release-before-commit", "no-lock"]),
    "timeout-cancels-release": flaw("deadline", ["skipped-release", "endless-renewal"], STUCK, lock="watchdog", form="tasks"),
    # The client gives up on its write and releases. The write arrives all the same.
    "timeout-taken-for-failure": flaw("write-timeout", ["release-before-commit"]),
    "timeout-repeats-write": flaw("write-timeout", ["repeated-write", "release-before-commit"]),
    "key-checked-before-lock": flaw("recorded-key", ["read-before-lock"]),
    "key-recorded-after-release": flaw("recorded-key", ["release-before-commit", "no-transaction"]),
    "key-claimed-in-two-steps": flaw("claimed-key", ["two-step-lock", "read-before-lock"]),
    # The write took effect, and only its answer was lost.
    "key-freed-after-error": flaw("claimed-key", ["repeated-write"]),
}
# The seed `wide` has these, and some outages.
WIDE = [
    Service(work=0, customers=2, flaw="owner-is-process"),
    Service(feature="bundle", flaw="rare-early-release"),
    Service(form="tasks", feature="deadline", flaw="timeout-frees-lock"),
    Service(feature="claimed-key"),
    # The rare endpoint differs only after an error.
    Service(lock="watchdog", feature="bundle", flaw="rare-no-finally"),
    # The rare endpoint sends the usual requests in another order, and random delays miss its few orders.
    Service(form="tasks", items="few", lock="watchdog", loser="refused", store="postgres", work=60, feature="bundle", flaw="rare-early-release"),
    # Another task has to overtake a late reply, so its own messages have to be on time.
    Service(form="tasks", items="few", lock="watchdog", loser="refused", work=0, feature="bundle", customers=2, flaw="rare-shared-variable"),
    # The load itself sends some orders twice. Their refusals show no stuck lock.
    Service(form="tasks", items="few", lock="watchdog", loser="waits", work=0, feature="recorded-key"),
    Service(form="tasks", items="few", lock="watchdog", loser="refused", work=0, feature="recorded-key", customers=2),
    Service(form="tasks", lock="watchdog", loser="refused", work=0, feature="claimed-key", flaw="key-freed-after-error"),
]


def draw(chance: random.Random, number: int) -> Service:
    """The four kinds take turns. Two programs of five are correct."""
    choices = CHOICES | {"feature": list(FEATURES.values())[number % len(FEATURES)]}
    designs = [Service(**dict(zip(choices, it))) for it in itertools.product(*choices.values())]
    designs = [it for it in designs if it.is_possible()]
    if number % 5 in (0, 3):
        return chance.choice(designs)
    name = chance.choice([name for name, it in FLAWS.items() if any(map(it.fits, designs))])
    return replace(chance.choice(list(filter(FLAWS[name].fits, designs))), flaw=name)
