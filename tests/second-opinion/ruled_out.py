"""Says whether the faults of a run could amount to something that the user has ruled out.

In doubt they do, because a false alarm would hide the true ones.
"""

import re

from faults import KILLED_LATE_WRITE
from stage import Run, Stage
from times import US, S, nanos

LINK_FAULTS = ("partition", "one-way-partition", "hold-message", "delay")


def placed(run: Run, never: set[str]) -> bool:
    """Each placed fault is allowed alone. Only a killed holder and a late write can add up to more."""
    names = {it.name for it in run.faults}
    if {KILLED_LATE_WRITE, "late-write"} <= names:
        # The sum of both delays is above the limit and above that of the case.
        return True
    kills = [it for it in run.faults if it.name == "holder-killed"]
    writes = [it for it in run.faults if it.name == "late-write"]
    return KILLED_LATE_WRITE in never and any(
        kill.client == write.client and write.at <= kill.at <= write.at + write.size + US
        for kill in kills
        for write in writes
    )


def drawn(stage: Stage, faults: list[str], never: set[str]) -> bool:
    """Judges the faults of `hunt` and `exhaust` by their texts, such as `crash redis at 3s for 1s`."""
    cases = {case for fault in faults for case in _cases(stage, fault)}
    killed = [it.split()[1] for it in faults if it.startswith("crash buyer")]
    if any(_delays_write(fault, client) for fault in faults for client in killed):
        cases.add(KILLED_LATE_WRITE)
    return bool(cases & never)


def _cases(stage: Stage, fault: str) -> set[str]:
    kind = fault.split()[0]
    servers = {*stage.servers, *stage.watchers}
    sides = _sides(fault)
    hits_server = any(side & servers for side in sides)
    length = re.search(r" for (\S+)$", fault)
    is_long = not length or nanos(length[1]) >= min(stage.lease, 5 * S)

    if kind == "failover":
        return {"planned-failover"}
    if kind == "drop-connection":
        return {"connection-reset"}
    if kind == "slow-disk":
        return {"master-disk-hangs"}
    if kind in ("crash", "power-loss"):
        if not hits_server:
            return {"holder-killed" if kind == "crash" else "holder-host-lost"}
        lasting = {"long-outage", "master-dies", "master-dies-replica-behind"} if is_long else set()
        if not length:
            lasting.add("server-down")
        return {"server-killed" if kind == "crash" else "server-power-loss"} | lasting
    if kind in ("clock-jump", "clock-drift"):
        return set()

    cases = set()
    if hits_server and len(stage.servers) > 1:
        cases |= {"master-cut-off", "follower-behind", "master-dies-replica-behind"}
        if kind in LINK_FAULTS and all(side & {*servers, "everybody"} for side in sides):
            cases.add("follower-cut-off")
    if is_long and kind in ("pause", *LINK_FAULTS):
        cases |= {"waiter-paused", "long-outage"} if hits_server else {"waiter-paused"}
    return cases


def _delays_write(fault: str, client: str) -> bool:
    if fault.split()[0] not in LINK_FAULTS:
        return False
    sides = _sides(fault)
    return any(
        one & {client, "everybody"} and other & {"store", "orders", "everybody"}
        for one, other in (sides, sides[::-1])
    )


def _sides(fault: str) -> list[set[str]]:
    """Returns the words of each side. The event of a fault names nodes too, as in `after buyer-1's acquired`."""
    nodes = re.split(r" at | after ", fault)[0]
    return [set(side.split()) for side in re.split(r" \| | -> ", nodes, maxsplit=1)]
