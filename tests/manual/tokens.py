"""Writes and checks the tables of the store's token and of the version column in the figures. A row takes minutes."""

import json
import tempfile
from collections.abc import Iterator
from pathlib import Path

from choice import Choice
from pages import read, table_problems
from program import Program

PAGE = "docs/reference/figures.md"
HEAD = """\
| `SYSTEM` | seeds with two holders | placements of faults | of these with two holders |
|---|--:|--:|--:|
"""
KINDS = {
    "redis": "pause,partition,crash,hold-message",
    "sentinel": "pause,partition",
    "cluster": "pause,partition",
    "redlock": "pause,partition",
    "zookeeper": "pause,partition",
}
VERSION_HEAD = HEAD.replace("`SYSTEM`", "`SYSTEM`, with a version")
STORE = 'token_from = "store"'
VERSION = 'token_from = "version"\nretries = 2\nstore_timeout = "1s"'
# The head of each table, the prefix of its rows for --row, its systems, its keys of `[shop]`, and the further options of its hunts.
TABLES = [
    (HEAD, "", list(KINDS), STORE, ""),
    (VERSION_HEAD, "version-", [it for it in KINDS if it != "cluster"], VERSION, "--set shop.stock=3"),
]


def problems(fencepost: Program, choice: Choice) -> Iterator[str]:
    def report(command: str, scenario: str) -> dict:
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "shop.toml").write_text(scenario, encoding="utf-8")
            return json.loads(fencepost.run(f"fencepost {command} --format json", folder, timeout=6 * 3600).stdout)

    chosen = choice.rows([prefix + it for _, prefix, systems, *_ in TABLES for it in systems], [])
    for head, prefix, systems, keys, of_hunt in TABLES:
        rows = []
        for system in (it for it in systems if prefix + it in chosen):
            before, after = read(f"seeds/hunts/store-token-{system}.toml").split(STORE)
            scenario = before + keys + after
            hunt = report(f"hunt shop.toml --seeds 100000 {of_hunt}", scenario)
            search = report(f"exhaust shop.toml --max-faults 2 --at-changes --kinds {KINDS[system]}", scenario)["counts"]
            for counts in hunt, search:
                if counts["failed_seeds"] or counts["interrupted"] or "oversell" in counts["violations_by_kind"]:
                    yield f"{PAGE} says that no run has oversold, and {prefix}{system} has: {json.dumps(counts)}"
                    return
            figures = hunt["violations_by_kind"]["two-holders"], search["seeds"], search["violations_by_kind"]["two-holders"]
            rows.append([f"`{system}`", *(f"{it:,}" for it in figures)])
        yield from table_problems(PAGE, head, [f"`{it}`" for it in systems], rows, choice.writes)
