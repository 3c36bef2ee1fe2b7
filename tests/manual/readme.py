"""Replays each cell of the README's table with the options that the README names."""

import json
from collections.abc import Iterator

from pages import prose, rows
from program import Program

PAGE = "README.md"
OPTIONS = {
    "no token": "--set shop.fencing=off",
    "lock's token, Kleppmann's check": "--set shop.fencing=reads-and-writes",
    "lock's token, strict": "--set shop.fencing=strict",
    "token from the database": "--set shop.token_from=store",
}
BACKENDS = {"Redis": "redis", "Sentinel": "redis-sentinel", "RedLock": "redis-independent", "ZooKeeper": "zookeeper"}
HOLDS = "lock holds"
ONLY_IN_DATABASE = "a token or a version of the store does not protect it", "`strict` stands for SQL on a stock in the database"


def cell(fencepost: Program, command: str, backend: str) -> str:
    """Words a run. One that sold nothing, or whose fault hit nothing, is no evidence of safety."""
    done = fencepost.run(f"{command} --format json")
    if done.returncode == 2 and any(it in " ".join(done.stderr.split()) for it in ONLY_IN_DATABASE):
        return "no model"
    run = json.loads(done.stdout)
    if run["backend"] != backend:
        return f"a run on {run['backend']}"
    if any("gives no tokens" in it for it in run["warnings"]):
        return "not offered"
    if not (run["sold"] and run["faults"] and all(it["fired"] for it in run["faults"])):
        return "no evidence"
    if run["oversold"]:
        return "**oversells**"
    if run["level"] == "overlaps" and run["max_holders"] > 1 and run["fenced_off"]:
        return "data safe"
    return HOLDS if run["level"] == "holds" else f"the level {run['level']}"


def problems(fencepost: Program) -> Iterator[str]:
    table = [row for row in rows(PAGE) if "scenario" in row]
    if {row["lock"] for row in table} != set(BACKENDS):
        yield f"{PAGE} needs a table with rows for {', '.join(BACKENDS)}"
        return
    if not any('stock_in = "redis"' in fencepost.run(f"fencepost scenarios {row['scenario'].strip('`')}").stdout for row in table):
        yield f"{PAGE} needs a row for a stock in Redis"
    for column, option in OPTIONS.items():
        if option not in prose(PAGE):
            yield f"{PAGE} does not name `{option}`"
        for row in table:
            replay = f"fencepost run {row['scenario'].strip('`')} {option}"
            # A shop that has sold out before the fault cannot oversell.
            for command in [replay, f"{replay} --set shop.stock=100"] if row[column] == HOLDS else [replay]:
                if (result := cell(fencepost, command, BACKENDS[row["lock"]])) != row[column]:
                    yield f"{PAGE} says {row[column]}, and `{command}` gives: {result}"
