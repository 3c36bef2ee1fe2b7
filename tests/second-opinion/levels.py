"""The levels of docs/reference/verdicts.md, and the violations that belong to each."""

from collections.abc import Iterable
from enum import IntEnum


class Level(IntEnum):
    HOLDS = 0
    OVERLAPS = 1
    GETS_STUCK = 2
    LOSES_DATA = 3

    @property
    def word(self) -> str:
        return self.name.lower().replace("_", "-")


BY_WORD = {level.word: level for level in Level}

# The two columns of the table of margins, each with the violations that count for it.
GOALS = {
    "two holders": {"two-holders", "too-many-holders"},
    "lost data": {"oversell", "torn-read", "job-ran-twice"},
}

# `token-regression` is missing, because `check` does not count it for a library without tokens.
VIOLATIONS = (
    dict.fromkeys([*GOALS["two holders"], "stale-write", "foreign-release"], Level.OVERLAPS)
    | dict.fromkeys(["stuck-lock", "deadlock", "no-progress"], Level.GETS_STUCK)
    | dict.fromkeys(GOALS["lost data"], Level.LOSES_DATA)
)


def level_of(violations: Iterable[str], *, counts_stuck: bool = False) -> Level:
    """A short run calls a lock stuck much sooner than `check` does, so that level counts only on request."""
    levels = (VIOLATIONS.get(kind, Level.HOLDS) for kind in violations)
    return max((it for it in levels if counts_stuck or it != Level.GETS_STUCK), default=Level.HOLDS)
