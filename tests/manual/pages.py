"""Finds and reads the pages. All paths are relative to the checkout."""

import re
import subprocess
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
BLOCK = re.compile(r"^```(\S*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
COMMENT = re.compile(r"<!--(.*?)-->", re.DOTALL)


def files(*patterns):
    listing = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "--", *patterns]
    names = subprocess.check_output(listing, cwd=CHECKOUT, text=True).splitlines()
    assert names, patterns
    return [name for name in names if (CHECKOUT / name).is_file()]


def manual():
    return files("README.md", "docs/*.md", "models/*FIDELITY.md")


def read(name):
    return (CHECKOUT / name).read_text(encoding="utf-8", errors="replace")


def blocks(name, *languages):
    return [text for language, text in BLOCK.findall(read(name)) if language in languages]


def prose(name):
    return COMMENT.sub("", BLOCK.sub("", read(name)))


def rows(name):
    """Yields the rows of all tables of a page, each with its cells by their headings."""
    for table in re.findall(r"(?:^\|.*\n)+", prose(name), re.MULTILINE):
        head, _, *body = ([cell.strip() for cell in line.split("|")[1:-1]] for line in table.splitlines())
        yield from (dict(zip(head, cells)) for cells in body)


def table_problems(name, head, keys, new, write):
    """Compares some rows of the table below `head` with new ones, or writes them. `keys` are the first cells of all rows."""
    before, old, after = re.match(rf"(.*?{re.escape(head)})((?:\|[^\n]*\n)*)(.*)", read(name), re.DOTALL).groups()
    lines = {line.split(" | ")[0][2:]: line for line in old.splitlines(keepends=True)}
    lines |= {cells[0]: f"| {' | '.join(cells)} |\n" for cells in new}
    table = "".join(lines.get(key, f"| {key} | |\n") for key in keys)
    if write:
        (CHECKOUT / name).write_text(before + table + after, encoding="utf-8")
    elif table != old:
        yield f"{name} needs this table, which --write writes:\n{head}{table}"
