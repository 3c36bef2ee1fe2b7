"""Reads and writes the files `recorded.json`."""

import json
from pathlib import Path

import tomllib

REPOSITORY = Path(__file__).resolve().parents[3]
DRIVERS = REPOSITORY / "sim/drivers"
PARTS = ("margins", "cases")


def locks():
    return sorted(it.parent.name for it in DRIVERS.glob("*/driver.toml"))


def driver_of(lock):
    return tomllib.loads((DRIVERS / lock / "driver.toml").read_text())


def path_of(lock):
    return DRIVERS / lock / "recorded.json"


def read(lock):
    """Returns the recordings of a driver by the names of their runs."""
    return json.loads(path_of(lock).read_text()) if path_of(lock).exists() else {}


def name_of(row):
    return row.get("fault") or row["name"]


def text(driver, recorded):
    """Has one margin or case a line, so that a diff shows what has changed."""

    def rows(part):
        return "[\n" + ",\n".join(f"      {json.dumps(row)}" for row in part) + "\n    ]"

    runs = [
        f'  {json.dumps(run["name"])}: {{\n    "sha1": "{it["sha1"]}",\n'
        f'    "margins": {rows(it["margins"])},\n    "cases": {rows(it["cases"])}\n  }}'
        for run in driver["run"]
        if (it := recorded.get(run["name"]))
    ]
    return "{\n" + ",\n".join(runs) + "\n}\n"


def with_rows(old, new):
    """Returns an old recording with the rows of a new one that has only some. A row that it lacks comes last."""
    return old | {part: list({name_of(row): row for row in old[part] + new[part]}.values()) for part in PARTS}
