"""Compares the lock report with new answers of `fencepost check`."""

import difflib
import re

from figures import FIGURE, value
from pages import read, rows

PAGE = "docs/reference/lock-report.md"
GROUPS = ["everyday", "outages", "long-delays"]
# Cheap rows on the kinds of servers that the README's table lacks.
SAMPLE = ["django-pglock@postgresql", "client-go@rows"]


def locks():
    return {row["lock"].split("`")[1]: row for row in rows(PAGE)}


def levels(answer):
    return [re.search(rf"^{group} +(\S+)", answer, re.MULTILINE)[1] for group in GROUPS]


def cells(answer):
    """Yields the levels, the lease and the margins of an answer of `--full`, as the report writes them."""
    yield from zip(GROUPS, levels(answer))
    yield "lease", re.search(r"(?<=, lease )[^;]+|no expiry", " ".join(answer.split()))[0]
    for fault in "pause", "cut", "clock", "late-write":
        lines = "".join(re.findall(rf"^{fault}(?:, .*? work)?(  .*)", answer, re.MULTILINE))
        size = min(re.findall(f"  {FIGURE}", lines), key=value, default="none")
        yield fault, f"({size})" if f"{fault}: {size} is only" in answer else size
    lost = re.search(rf"^lost-lock: .* for {FIGURE}", answer, re.MULTILINE)
    yield "lost-lock", lost[1] + (", restart" if "restart" in lost[0] else "") if lost else "–"


def failures(pattern, text):
    """Returns the cases that do not hold. The pattern finds a level and its cases."""
    return {f"{case}: {level}" for level, cases in re.findall(pattern, text) for case in cases.split(", ") if level != "holds"}


def sample(fencepost):
    report = locks()
    listed = re.findall(r"^  (\S+) .*? (\d\S*), .*; on (.*)", fencepost.run("fencepost check").stdout, re.MULTILINE)
    known = {f"`{name}@{it.removeprefix('redis-')}` {version}" for name, version, servers in listed for it in servers.split(", ")}
    for lock in sorted(known ^ {row["lock"] for row in report.values()}):
        yield f"{lock} has no row" if lock in known else f"fencepost does not know {lock}"
    for lock in SAMPLE + [it for it in report if f"(`{it}`)" in read("README.md")]:
        row, answer = report[lock], fencepost.answer(f"{lock} --full", until="Tried")
        yield from (f"{lock}: {column} is {cell}, not {row[column]}" for column, cell in cells(answer) if cell != row[column])
        cases = re.sub(r" \(.*?\)|, with [^:\n]* work", "", re.sub(r"\n +", " ", answer.partition("blocked): cause")[2]))
        new, old = failures(r"\n(\S+)  +([^:\n]+)", cases), failures(r"\*\*(\S+):\*\* ([^;]+)", re.sub(r" \(.*?\)", "", row["cases that fail"]))
        yield from (f"{lock}: only the {'answer' if it in new else 'report'} has {it}" for it in sorted(new ^ old))


def whole(fencepost):
    done = fencepost.run("fencepost check --all", timeout=6 * 3600)
    if lines := list(difflib.unified_diff(read(PAGE).splitlines(), done.stdout.splitlines(), PAGE, PAGE, n=0, lineterm="")):
        yield "\n".join(["the new report differs:", *lines, done.stderr])


def problems(fencepost, everything):
    return (f"{PAGE}: {it}" for it in (whole if everything else sample)(fencepost))
