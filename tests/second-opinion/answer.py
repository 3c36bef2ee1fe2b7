"""Reads the text that `fencepost check` prints. The JSON would come only after the cures, which take long."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

from levels import BY_WORD, GOALS, Level
from times import nanos

SIZED_FAULTS = ["pause", "cut", "clock", "late-write"]

# The heads have two spaces between their cells, so a wrapped sentence cannot look like one.
MARGIN_HEAD = re.compile(r"^margin {2,}two holders", re.MULTILINE)
CASE_HEAD = re.compile(r"^level {2,}cases", re.MULTILINE)
AFTER_CASES = re.compile(r"Random faults found|random:\d+, |what would help")
LEVEL_WORD = "|".join([*BY_WORD, "not-judged"])
SENTENCES = {
    "Not judged": "not-judged",
    "The lock holds": "holds",
    "No data is lost": "overlaps",
    # The sentence does not name its level. No question is accepted at either of the two that it can mean.
    "Not safe": "loses-data",
}


class Unreadable(Exception):
    """The text has a form that this module does not know."""


@dataclass(frozen=True)
class Answer:
    level: Level | None  # `None` if the lock, a margin or a case was not judged
    lease: int | None
    margins: dict[str, dict[str, int | None]]  # by fault, then by goal
    cases: dict[str, Level | None]


def until_cures(lines: Iterable[str]) -> str:
    """Stops at the first line about the random faults. A further line may come only after the cures."""
    text = ""
    for line in lines:
        if AFTER_CASES.match(line) and CASE_HEAD.search(text):
            break
        text += line
    return text


def parse(text: str) -> Answer:
    margin_head, case_head = MARGIN_HEAD.search(text), CASE_HEAD.search(text)
    head = text[: margin_head.start()] if margin_head else text
    level = _level(head)
    if not margin_head or not case_head:
        if level is None:
            return Answer(None, None, {}, {})
        raise Unreadable("the answer lacks the table of margins or of cases")
    rows = _margin_rows(text[margin_head.start() : case_head.start()])
    margins = {
        fault: {goal: _least(row[column] for row in holds) for column, goal in enumerate(GOALS)}
        for fault, holds in rows.items()
    }
    cases = _cases(text[case_head.start() :])
    if None in cases.values() or any("not judged" in cell for holds in rows.values() for row in holds for cell in row):
        level = None
    lease = re.search(r"(?:, lease|The lease is) ([\d.]+ ?\w+)", " ".join(head.split()))
    return Answer(level, (nanos(lease[1]) or None) if lease else None, margins, cases)


def _level(head: str) -> Level | None:
    if line := re.search(rf"^level: ({LEVEL_WORD})\b", head, re.MULTILINE):
        return BY_WORD.get(line[1])
    if sentence := re.search(rf"^({'|'.join(SENTENCES)})", head, re.MULTILINE):
        return BY_WORD.get(SENTENCES[sentence[1]])
    raise Unreadable("the answer names no level")


def _least(cells: Iterable[str]) -> int | None:
    return min((nanos(cell) for cell in cells if cell[0].isdigit()), default=None)


def _margin_rows(table: str) -> dict[str, list[list[str]]]:
    """A fault has a row for each length of the work, if their margins differ."""
    lines = [cells for line in table.splitlines() if len(cells := re.split(r" {2,}", line)) > len(GOALS)]
    rows = {fault: [it[1:] for it in lines if it[0].split(",")[0] == fault] for fault in SIZED_FAULTS}
    if missing := [fault for fault, holds in rows.items() if not holds]:
        raise Unreadable(f"the answer lacks the margin `{missing[0]}`")
    return rows


def _cases(table: str) -> dict[str, Level | None]:
    """Takes any name, so that a question can rule out a case that has no attack here."""
    cases: dict[str, Level | None] = {}
    unwrapped = re.sub(r"\n +", " ", table)
    for word, rest in re.findall(rf"^({LEVEL_WORD}) {{2,}}(.*)", unwrapped, re.MULTILINE):
        for name in re.sub(r" \(.*?\)", "", rest).split(":")[0].split(", "):
            if re.fullmatch(r"[a-z-]+", name):
                # The worst row comes first.
                cases.setdefault(name, BY_WORD.get(word))
    if not cases:
        raise Unreadable("the table of cases has no row")
    return cases
