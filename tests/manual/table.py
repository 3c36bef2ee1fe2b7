"""Writes the README's table. The levels without a token are those of the lock report, and the others come from new checks."""

import re

from pages import CHECKOUT, read
from report import GROUPS, levels, locks

HEAD = """\
| lock | lease | everyday faults | outages | long delays | outages, with a token | long delays, with a token |
|---|---|---|---|---|---|---|
"""
LOCKS = {
    "redislock@redis": "`SET NX` on one Redis",
    "redislock@sentinel": "`SET NX` on Sentinel",
    "redislock@cluster": "`SET NX` on Cluster",
    "redlock-5@independent": "RedLock",
    "redisson@redis": "Redisson; `RFencedLock` has the token",
    "curator@zookeeper": "ZooKeeper with Curator",
    "conditional-update": "conditional `UPDATE`, no lock",
}
WITH_TOKEN = {"redisson@redis": "redisson-fenced@redis"}
OUTAGES = {
    "planned-failover": "failover",
    "master-cut-off": "master cut off",
    "server-killed": "restart",
    "server-power-loss": "restart",
    "long-outage": "long outage",
}


def with_token(fencepost, lock):
    text = fencepost.answer(f"{WITH_TOKEN.get(lock, lock)} --set shop.fencing=reads-and-writes", until=GROUPS[-1])
    if "gives no tokens" in text:
        return ["needs none" if "needs none" in text else "has none"] * 2
    return levels(text)[1:]


def without_token(fencepost, lock):
    """Returns the lease, and the level of each group with its cause."""
    row = locks().get(lock)
    if row is None:
        # The report has only libraries.
        return ["", *levels(fencepost.answer(lock, until=GROUPS[-1]))]
    worst = re.search(rf"{row['outages']}:\*\* ([^;]+)", row["cases that fail"])[1].split(", ")
    outages = ", ".join(dict.fromkeys(OUTAGES.get(case, case) for case in worst))
    lease = re.sub(r" \(.*\)|, not renewed", "", row["lease"])
    return [lease, row["everyday"], f"{row['outages']}: {outages}", f"{row['long-delays']}: pause of {row['pause']}"]


def problems(fencepost, write):
    table = HEAD
    for lock, title in LOCKS.items():
        cells = " | ".join(without_token(fencepost, lock) + with_token(fencepost, lock))
        table += f"| {title} (`{lock}`) | {cells.replace('loses-data', '**loses-data**')} |\n"
    if write:
        readme = re.sub(r"(?<=-->\n)(\|.*\n)+", table, read("README.md"), count=1)
        (CHECKOUT / "README.md").write_text(readme, encoding="utf-8")
    if table not in read("README.md"):
        yield f"README.md needs this table, which `.ci/manual table --write` writes:\n{table}"
