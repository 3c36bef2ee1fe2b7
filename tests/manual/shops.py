"""Writes and checks the table of the flash sales on the page on fencing. Each cell has to equal that of real servers."""

import json
import shlex
import tempfile
from collections.abc import Iterator
from pathlib import Path

import tomllib
from choice import Choice
from pages import read, table_problems
from program import Program

PAGE = "docs/reference/fencing.md"
SALES = tomllib.loads(read("tests/real/flash_sales.toml"))
SHOPS = SALES["shops"]
ROWS = {it["name"]: it for it in SALES["rows"]}
HEAD = f"| fault | {' | '.join(SHOPS)} |\n|---|{'--:|' * len(SHOPS)}\n"


def surplus(fencepost: Program, row: dict, shop: list[str]) -> int:
    has_lock = "lock.recipe=conditional-update" not in shop
    settings = shop + row.get("settings" if has_lock else "without_lock", row["settings"])
    command = "fencepost run sale.toml --format json" + "".join(f" --set {shlex.quote(it)}" for it in settings)
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "sale.toml").write_text(SALES["base"], encoding="utf-8")
        done = fencepost.run(command, folder)
    assert done.stdout, f"{command}\n{done.stderr}"
    run = json.loads(done.stdout)
    assert all(fault["fired"] for fault in run["faults"]), f"a fault has hit nothing: {command}"
    assert run["stock_remaining"] == 0, f"the shop has not sold out: {command}"
    assert run["oversold"] - run["missing"] == run["sold"] - run["stock_initial"], f"the books do not add up: {command}"
    return run["sold"] - run["stock_initial"]


def shown(cell: int | str) -> str:
    return str(cell) if cell == 0 or isinstance(cell, str) else f"**+{cell}**" if cell > 0 else f"−{-cell}"


def problems(fencepost: Program, choice: Choice) -> Iterator[str]:
    rows = []
    for name in choice.rows(ROWS, ROWS):
        real = ROWS[name]["real"]
        cells = [it if isinstance(it, str) else surplus(fencepost, ROWS[name], shop) for it, shop in zip(real, SHOPS.values())]
        if cells != real:
            yield f"{name}: the model has {cells}, and real servers have {real}"
        rows.append([name, *map(shown, cells)])
    yield from table_problems(PAGE, HEAD, ROWS, rows, choice.writes)
