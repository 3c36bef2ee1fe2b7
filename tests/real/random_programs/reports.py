"""One report for each flaw. reports.txt has them as a snapshot."""

import difflib
import itertools
import re
from dataclasses import replace
from pathlib import Path

from designs import CHOICES, FLAWS, Design

FILE = Path(__file__).with_name("reports.txt")


def simplest(name):
    """Returns the first design in which a flaw does harm. Services on Redis come first, since they start fastest."""
    flaw, keys = FLAWS[name], ["form", "store", "lock", "items", "loser", "stock"]
    choices = CHOICES | {"loser": ["refused", "waits"], "stock": [1000, 15]}
    designs = (Design(**dict(zip(keys, it)), gate=flaw.gate) for it in itertools.product(*map(choices.get, keys)))
    return replace(next(it for it in designs if it.is_possible() and flaw.fits(it)), flaw=name)


def story(report):
    """Leaves out the commands, and what depends on the installation: the numbers, and so the width of the columns."""
    text = report.split("flaw=", 1)[1].split("\n", 1)[1].split("replay ")[0]
    return re.sub(r" {2,}", "    ", re.sub(r"\b[0-9a-f]{12}\b|\d[\d.]*\d|\d", "#", text))


def compare(report_of, pool, write):
    """Returns whether a report differs from its snapshot."""
    reports = list(pool.map(report_of, map(simplest, FLAWS)))
    wrong = [report for flaw, report in zip(FLAWS.values(), reports) if flaw.cure not in " ".join(report.split())]
    assert not wrong, "These reports lack the fix of their flaw:\n" + "\n".join(wrong)
    text = "\n".join(f"===== {name}\n{story(it)}" for name, it in zip(FLAWS, reports))
    if write:
        FILE.write_text(text)
    print(*difflib.unified_diff(FILE.read_text().splitlines(), text.splitlines(), lineterm=""), f"{len(FLAWS)} reports", sep="\n")
    return FILE.read_text() != text
