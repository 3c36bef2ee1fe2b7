"""Writes and checks the tables of the store's token and of the version column in the figures. A row takes minutes."""

import json
from collections.abc import Iterator

from choice import Choice
from pages import table_problems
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
VERSION = "--set shop.token_from=version --set shop.retries=2 --set shop.store_timeout=1s"
# The head of each table, the prefix of its rows for --row, its systems, and the settings of its hunts and of its searches.
TABLES = [
    (HEAD, "", list(KINDS), "", ""),
    (VERSION_HEAD, "version-", [it for it in KINDS if it != "cluster"], f"{VERSION} --set shop.stock=3", VERSION),
]


def problems(fencepost: Program, choice: Choice) -> Iterator[str]:
    def report(command: str) -> dict:
        return json.loads(fencepost.run(f"fencepost {command} --format json", timeout=6 * 3600).stdout)

    chosen = choice.rows([prefix + it for _, prefix, systems, *_ in TABLES for it in systems], [])
    for head, prefix, systems, of_hunt, of_search in TABLES:
        rows = []
        for system in (it for it in systems if prefix + it in chosen):
            hunt = report(f"hunt store-token-{system} --seeds 100000 {of_hunt}")
            search = report(f"exhaust store-token-{system} --max-faults 2 --at-changes --kinds {KINDS[system]} {of_search}")["counts"]
            for counts in hunt, search:
                if counts["failed_seeds"] or counts["interrupted"] or "oversell" in counts["violations_by_kind"]:
                    yield f"{PAGE} says that no run has oversold, and {prefix}{system} has: {json.dumps(counts)}"
                    return
            figures = hunt["violations_by_kind"]["two-holders"], search["seeds"], search["violations_by_kind"]["two-holders"]
            rows.append([f"`{system}`", *(f"{it:,}" for it in figures)])
        yield from table_problems(PAGE, head, [f"`{it}`" for it in systems], rows, choice.writes)
