"""Finds the failures that the drivers have ever had, in the git history of their recordings."""

import json
import subprocess
from pathlib import Path

import tomllib
from record import recordings

from . import entries

RETIRED = tomllib.loads(Path(__file__).with_name("retired.toml").read_text())["retired"]


def git(*words):
    return subprocess.check_output(["git", *words], cwd=recordings.REPOSITORY, text=True)


def retirements(key):
    return [it for it in RETIRED if key[0] == it["program"] and key[1].split(",")[0] in it.get("results", [key[1].split(",")[0]])]


def is_retired(key, commit):
    """Whether the result of a commit no longer counts."""
    return any(git("rev-list", "--max-count=1", f"{commit}..{it['until']}") or commit.startswith(it["until"]) for it in retirements(key))


def failures():
    """Yields each result of each committed recording that is not retired."""
    if git("rev-parse", "--is-shallow-repository").strip() == "true":
        raise SystemExit("The list needs the whole history: run `git fetch --unshallow`.")
    log = git("log", "--format=%H", "--name-only", "--no-renames", "--diff-filter=AM", "--", "sim/drivers/*/recorded.json")
    for line in filter(None, log.splitlines()):
        if "/" not in line:
            commit = line
            continue
        for run, recording in json.loads(git("show", f"{commit}:{line}")).items():
            found = entries.of_recording(Path(line).parent.name, run, recording)
            yield from (it for it in found.items() if not is_retired(it[0], commit))
