"""The design of this program, from its arguments: COMMAND key=value…"""

import sys

COMMAND = sys.argv[1]
given = dict(it.split("=") for it in sys.argv[2:])
FORM, ITEMS, LOCK, LOSER, STORE, GATE, FLAW = map(given.get, ["form", "items", "lock", "loser", "store", "gate", "flaw"])
WORK = int(given["work"]) / 1000
STOCK = 1 if ITEMS == "once" else int(given["stock"])

ITEM_COUNT = {"one": 1, "few": 3, "two": 3, "once": 40}[ITEMS]
REQUESTS_OF_COPY = 40
LEASE_MS = 500 if FLAW == "short-lease" else 120_000 if GATE == "deploy" else 10_000
HAS_TOKEN = GATE == "fencing" and FLAW != "no-token"
TIMEOUT = 5 if GATE == "hang" and FLAW != "no-timeout" else None
LOCK_TIMEOUT = None if FLAW == "vote-without-timeout" else 0.1 if GATE == "outage" else 5


def items_of(turn):
    first = turn % ITEM_COUNT
    return sorted([first, (first + 1) % ITEM_COUNT]) if ITEMS == "two" else [first]
