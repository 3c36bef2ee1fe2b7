"""Writes and checks the lock report."""

import difflib
import re
import shlex
import tempfile
from pathlib import Path

from choice import drawn
from pages import CHECKOUT, read, rows

PAGE = "docs/reference/lock-report.md"
ONE_OF_EACH_SYSTEM = ["redislock@redis", "redislock@sentinel", "pottery@independent", "curator@zookeeper"]
SAMPLE = 1


def locks():
    return {row["lock"].split("`")[1]: row for row in rows(PAGE)}


def renewed(fencepost, names):
    """Returns the page with new results in these rows, and in those that it lacks."""
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(folder) / "page.md"
        copy.write_text(read(PAGE), encoding="utf-8")
        done = fencepost.run(shlex.join(["fencepost", "check", "--all", f"--out={copy}", *(f"--only={it}" for it in names)]), timeout=6 * 3600)
        if done.returncode:
            raise RuntimeError(done.stderr)
        return copy.read_text(encoding="utf-8")


def problems(fencepost, choice):
    listed = re.findall(r"^  (\S+) .*; on (.*)", fencepost.run("fencepost check").stdout, re.MULTILINE)
    known = [f"{name}@{it.removeprefix('redis-')}" for name, servers in listed for it in servers.split(", ")]
    page = renewed(fencepost, choice.rows(known, drawn(choice.sample, ONE_OF_EACH_SYSTEM, SAMPLE), SAMPLE))
    if choice.writes:
        (CHECKOUT / PAGE).write_text(page, encoding="utf-8")
    if lines := list(difflib.unified_diff(read(PAGE).splitlines(), page.splitlines(), PAGE, PAGE, n=0, lineterm="")):
        yield "\n".join(["`.ci/manual report --write --row NAME` renews a row of the lock report, which differs:", *lines])
