"""Compares what the manual quotes from files with these files."""

import json

import tomllib
from pages import blocks, files, manual, read


def drivers():
    """Returns the row of the figures about real libraries."""
    locks = [it.replace("recorded.json", "driver.toml") for it in files("sim/drivers/*/recorded.json")]
    runs = [run for name in locks for run in tomllib.loads(read(name))["run"]]
    recorded = [run for name in files("sim/drivers/*/recorded.json") for run in json.loads(read(name)).values()]
    results = sum(len(run["margins"]) + len(run["cases"]) for run in recorded)
    better, unlike = (sum(len(run.get(key, ())) for run in runs) for key in ("differs", "unlike"))
    counts = len(locks), len(runs), sum("cure" in run for run in runs), results, results - better - unlike, better, unlike
    return f"| {' | '.join(map(str, counts))} |"


def problems():
    examples = [read(name) for name in files("examples/*.py")]
    for page in manual():
        for code in blocks(page, "python"):
            if not any(code in example for example in examples):
                yield f"{page}: no example has this code:\n{code}"
    if (row := drivers()) not in read("docs/reference/figures.md"):
        yield f"docs/reference/figures.md needs: {row}"
