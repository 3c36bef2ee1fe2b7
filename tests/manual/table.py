"""Writes the README's table. The levels without a token are those of the lock report, and the others come from new checks."""

import re

from figures import value
from pages import rows, table_problems
from report import GROUPS, SAMPLE, locks

HEAD = """\
| lock | lease | what makes two holders | no token | the lock's token | the store's token |
|---|---|---|---|---|---|
"""
LOCKS = {
    "redislock@redis": "`SET NX` on one Redis",
    "redislock@sentinel": "`SET NX` on Sentinel",
    "redislock@cluster": "`SET NX` on Cluster",
    "redlock-5@independent": "RedLock",
    "redisson@redis": "Redisson on one Redis",
    "redisson@sentinel": "Redisson on Sentinel",
    "curator@zookeeper": "ZooKeeper with Curator",
}
WITH_TOKEN = {"redisson@redis": "redisson-fenced@redis", "redisson@sentinel": "redisson-fenced@sentinel"}
OUTAGES = {
    "planned-failover": "planned failover",
    "master-dies": "failover",
    "master-dies-replica-behind": "failover",
    "master-cut-off": "master cut off",
    "server-killed": "restart",
    "server-power-loss": "restart",
    "long-outage": "long outage",
}
# The worst level comes first.
DATA = {"loses-data": "**oversold**", "gets-stuck": "safe, but can get stuck", "not-judged": "not judged", "overlaps": "safe", "holds": "safe"}


def with_token(fencepost, lock, setting):
    text = fencepost.run(f"fencepost check {lock} --set {setting}", until=("level: loses-data", "The lease is")).stdout
    if "gives no tokens" in text:
        return "has none"
    return DATA["not-judged" if "not judged" in text else re.search(r"^level: (\S+)", text, re.MULTILINE)[1]]


def causes(row):
    """Names the pause, a cut that is far shorter, and the outages. The work stands there if all cases of that name need it."""
    delays = [f"pause of {row['pause']}"]
    if row["cut"] != "none" and 2 * value(row["cut"]) < value(row["pause"]):
        delays.append(f"network cut of {row['cut']}")
    outages = {}
    for case in re.search(r"loses-data:\*\* ([^;]+)", row["cases that fail"])[1].split(", "):
        name, _, work = case.partition(" ")
        outages.setdefault(OUTAGES.get(name, name), []).append(work)
    return ", ".join(delays + [f"{name} {min(work)}".strip() for name, work in outages.items()])


def cells_of_report(lock):
    """Returns the first cells of a row, which follow from the lock report."""
    row = locks()[lock]
    return [
        f"{LOCKS[lock]} (`{lock}`)",
        re.sub(r" \(.*\)|, not renewed", "", row["lease"]),
        causes(row),
        next(DATA[level] for level in DATA if level in (row[group] for group in GROUPS)),
    ]


def differences_from_report():
    """Needs no check, so each run compares all rows."""
    shown = [list(row.values()) for row in rows("README.md")]
    for lock in LOCKS:
        if locks()[lock]["everyday"] != "holds":
            yield f"README.md says that all its locks hold under everyday faults, and {lock} does not"
        cells = cells_of_report(lock)
        if not any(row[: len(cells)] == cells for row in shown):
            yield f"`.ci/manual table --write --row {lock}` renews a row of README.md. The lock report has: {' | '.join(cells)}"


def problems(fencepost, choice):
    lines = []
    for lock in choice.rows(LOCKS, [], SAMPLE):
        cells = [
            *cells_of_report(lock),
            with_token(fencepost, WITH_TOKEN.get(lock, lock), "shop.fencing=reads-and-writes"),
            with_token(fencepost, lock, "shop.token_from=store"),
        ]
        lines.append(cells)
    yield from table_problems("README.md", HEAD, [f"{title} (`{lock}`)" for lock, title in LOCKS.items()], lines, choice.writes)
