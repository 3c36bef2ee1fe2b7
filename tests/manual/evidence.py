"""Compares what the manual says about real libraries with the lock report and with the rows of the comparison."""

import re
from collections.abc import Iterator

from pages import read, rows
from report import locks

FIGURES = "docs/reference/figures.md"
WORDS = "zero one two three four five six seven eight nine ten eleven twelve".split()


def in_digits(text: str) -> str:
    return re.sub(rf"\b({'|'.join(WORDS)})\b", lambda word: str(WORDS.index(word[0])), text)


def problems() -> Iterator[str]:
    run = [name for name, row in locks().items() if row["evidence"].startswith("run")]
    compared = (line.split("\t") for line in read("tests/real/record/comparison.tsv").splitlines())
    milder = {tuple(it[:3]) for it in compared if "differs: `try` calls a lock stuck sooner" in it}
    for page, words in [
        ("README.md", f"{len(run)} of the {len(locks())} rows"),
        (FIGURES, f"In {len(milder)} rows the model is milder"),
    ]:
        if in_digits(words) not in in_digits(read(page)):
            yield f"{page} should say: {words}"
    named = {
        (row["lock"].strip("`"), row["run"], case)
        for row in rows(FIGURES)
        for case in re.findall(r"`(.+?)`", row.get("cases in which the model is milder", ""))
    }
    yield from (f"{FIGURES} and comparison.tsv differ in whether the model is milder: {', '.join(it)}" for it in sorted(named ^ milder))
