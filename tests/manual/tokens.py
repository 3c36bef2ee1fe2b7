"""Writes and checks the table of the store's token in the figures. A row takes minutes."""

import json

from pages import table_problems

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


def problems(fencepost, choice):
    def report(command):
        return json.loads(fencepost.run(f"fencepost {command} --format json", timeout=6 * 3600).stdout)

    rows = []
    for system in choice.rows(KINDS, []):
        hunt = report(f"hunt store-token-{system} --seeds 100000")
        search = report(f"exhaust store-token-{system} --max-faults 2 --at-changes --kinds {KINDS[system]}")["counts"]
        for counts in hunt, search:
            if counts["failed_seeds"] or counts["interrupted"] or "oversell" in counts["violations_by_kind"]:
                yield f"{PAGE} says that no run has oversold, and {system} has: {json.dumps(counts)}"
                return
        figures = hunt["violations_by_kind"]["two-holders"], search["seeds"], search["violations_by_kind"]["two-holders"]
        rows.append([f"`{system}`", *(f"{it:,}" for it in figures)])
    yield from table_problems(PAGE, HEAD, [f"`{it}`" for it in KINDS], rows, choice.writes)
