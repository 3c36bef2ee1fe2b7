"""Writes and checks the table of the levels that `check` gives one library of each system, without and with tokens."""

import re
from collections.abc import Iterator

from choice import Choice
from pages import rows, table_problems
from program import Program
from report import ONE_OF_EACH_SYSTEM, SAMPLE, locks

PAGE = "docs/reference/figures.md"
HEAD = """\
| library | no token | the lock's token | the store's token |
|---|---|---|---|
"""
TOKENS = "shop.fencing=reads-and-writes", "shop.token_from=store"
WITHOUT_TOKEN = "loses-data"


def with_token(fencepost: Program, lock: str, setting: str) -> str:
    text = fencepost.run(f"fencepost check {lock} --set {setting}", until=("level: loses-data", "The lease is")).stdout
    if "gives no tokens" in text:
        return "not offered"
    return "not-judged" if "not judged" in text else re.findall(r"^level: (\S+)", text, re.MULTILINE)[0]


def differences_from_report() -> Iterator[str]:
    """Needs no check, so each run compares all rows."""
    shown = {row["library"]: row["no token"] for row in rows(PAGE) if "library" in row}
    for lock in ONE_OF_EACH_SYSTEM:
        row = locks()[lock]
        if (row["everyday"], row["long-delays"], shown.get(f"`{lock}`")) != ("holds", WITHOUT_TOKEN, WITHOUT_TOKEN):
            yield f"{PAGE} and the lock report have to agree that {lock} holds under everyday faults, and loses data under long delays"
        if row["pause"] == "none":
            yield f"README.md says that a long pause breaks all four locks, and {lock} survives it"


def problems(fencepost: Program, choice: Choice) -> Iterator[str]:
    chosen = choice.rows(ONE_OF_EACH_SYSTEM, [], SAMPLE)
    lines = [[f"`{lock}`", WITHOUT_TOKEN, *(with_token(fencepost, lock, it) for it in TOKENS)] for lock in chosen]
    yield from table_problems(PAGE, HEAD, [f"`{it}`" for it in ONE_OF_EACH_SYSTEM], lines, choice.writes)
