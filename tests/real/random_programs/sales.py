"""Flash sales that use `SET NX` for other things than a lock, or that put items back. Their gate is `--assume everyday`.

Redis has the stock, and `store` has the orders. A correct program has the same feature without the flaw.
"""

import itertools
import random
from dataclasses import dataclass, replace

from designs import STUCK, Design, Flaw

BESIDE_LOCK = ["cache", "idempotency-key", "rate-limit"]
FEATURES = [*BESIDE_LOCK, "compensation", "cancellation", "reload"]
CHOICES = {
    "form": ["worker", "worker", "service"],
    "lock": ["lease", "script"],
    "loser": ["waits", "refused"],
    "store": ["redis", "redis", "postgres"],
    "work": [60, 200],
    "stock": [60, 1000],
    "lines": [False, True],
}


@dataclass(frozen=True)
class Sale(Design):
    PROGRAM = "sale.py"

    feature: str = "cache"
    # Whether it prints `acquired` and `released`.
    lines: bool = False

    def expected(self) -> Flaw | None:
        return FLAWS.get(self.flaw)

    def is_possible(self) -> bool:
        return self.lock == "lease" or not self.lines


def of_lock(names: list[str], level: str = "loses-data") -> Flaw:
    return Flaw.any_of(names, lambda it: it.lock == "lease" and it.feature in BESIDE_LOCK, level)


def of_feature(feature: str, shows: str, names: tuple[str, ...] = ()) -> Flaw:
    return Flaw(None, None, lambda it: it.feature == feature, also_true=names, shows=shows)


FLAWS = {
    "early-release": of_lock(["release-before-commit"]),
    "early-read": of_lock(["read-before-lock"]),
    "no-expiry": of_lock(["no-expiry"], STUCK),
    "key-claimed-in-two-steps": of_feature("idempotency-key", "seen:|orders", ("two-step-lock", "read-before-lock", "no-lock")),
    # The order took effect, and only its reply was lost.
    "gives-back-after-any-error": of_feature("compensation", "INCR stock"),
    "undoes-a-lost-deduction": of_feature("compensation", "INCR stock"),
    "cancels-twice": of_feature("cancellation", "INCR stock"),
    # Both bring back the items whose orders are not yet written.
    "overwrites-at-start": of_feature("reload", "SET stock"),
    "drops-and-reloads": of_feature("reload", "SET stock"),
}
# The seed `wide` has these too.
WIDE = [
    Sale(form="worker", lock="script", feature="cache"),
    Sale(form="worker", feature="idempotency-key", lines=True),
    # Without a lock, the key of a request looks like the item.
    Sale(form="worker", lock="script", store="postgres", work=200, stock=60, feature="idempotency-key"),
    Sale(form="worker", feature="cache", flaw="early-release"),
    Sale(form="worker", lock="script", feature="compensation", flaw="gives-back-after-any-error"),
    Sale(form="worker", lock="script", store="postgres", feature="cancellation", flaw="cancels-twice"),
    Sale(form="worker", lock="script", store="postgres", feature="reload", flaw="overwrites-at-start"),
    # Each fourth order reloads, and a round takes four requests.
    Sale(feature="reload", flaw="drops-and-reloads"),
    Sale(form="worker", feature="reload", flaw="drops-and-reloads"),
    # The number of jobs that a round takes depends on which order it begins with.
    Sale(form="worker", loser="refused", feature="reload", flaw="drops-and-reloads"),
    # A job that the end of the run cuts off would lose the item that the warm-up has added.
    Sale(form="worker", loser="refused", feature="reload", flaw="overwrites-at-start", store="redis", work=200, stock=1000),
]


def draw(chance: random.Random, number: int) -> Sale:
    """The features take turns. Two programs of five are correct."""
    designs = [Sale(**dict(zip(CHOICES, it)), feature=FEATURES[number % len(FEATURES)]) for it in itertools.product(*CHOICES.values())]
    designs = [it for it in designs if it.is_possible()]
    if number % 5 in (0, 3):
        return chance.choice(designs)
    name = chance.choice([name for name, it in FLAWS.items() if any(map(it.fits, designs))])
    return replace(chance.choice(list(filter(FLAWS[name].fits, designs))), flaw=name)
