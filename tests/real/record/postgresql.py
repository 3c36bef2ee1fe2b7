"""Measures a lock on a real PostgreSQL, in real time. It needs Linux, Debian's PostgreSQL and a C compiler.

Each trial has a server, a shop and two copies of its own. The trials run at the same time, and mostly wait. A driver
sells the stock of the shop, or that of the tables `stock (id, pieces)` and `orders (id)`.

The server gets each `backend.` setting of the run. It gets none of a cure, whose code has to do that itself.
A power loss keeps all that the server wrote, since the page cache stays.
"""

import re
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from pg_stage import prepared
from pg_trials import AFTER_GRANT, LEAD, LEVELS, LONGEST, Trials

# All times are in seconds.
LONGEST_STEP = 600
LONG_OUTAGE = 90  # One and a half times the 60 s that `check` counts as the lease of such a lock.
NARROWS_FOR = 270  # After this time of a run, no margin is made more exact.


def search(trials, attempt, limit, pool, deadline):
    """Finds a size that breaks the lock, and then smaller ones. Returns all results."""
    is_step = limit == LONGEST_STEP
    results = [trials.run(partial(attempt, size=limit if is_step else None))]
    # No result is called absent before the longest fault has run.
    is_open = results[0].size < limit and not (results[0].two_holders and results[0].lost_data)
    longest = [pool.submit(trials.run, partial(attempt, size=limit))] if is_open else []
    for goal in ("two_holders", "lost_data"):
        while (broke := least(results, goal)) and time.time() + trials.work < deadline:
            survived = max((it.size for it in results if it.size < broke and not getattr(it, goal)), default=0)
            exact = max(0.2, broke / 20)
            if broke - survived <= exact * 1.01:
                break
            # A fault that has ended with the rival's grant mostly has the right size.
            likely = 2 * trials.work if is_step else broke - 2 * exact
            results.append(trials.run(partial(attempt, size=(survived + broke) / 2 if results[1:] else likely)))
    return results + [it.result() for it in longest]


def least(results, goal):
    return min((it.size for it in results if getattr(it, goal)), default=None)


def margin(fault, results, limit):
    def millis(size):
        return None if size is None else round(size * 1000)

    return {
        "fault": fault,
        "two_holders_ms": millis(least(results, "two_holders")),
        "lost_data_ms": millis(least(results, "lost_data")),
        "tried_up_to_ms": limit * 1000 if all(it.is_settled for it in results) else 0,
    }


def case(name, results):
    """A wait of 60 s does not show that a lock is stuck for 10 minutes. So such a case is not judged."""
    level = max((it.level() for it in results), key=LEVELS.index)
    return {"name": name, "level": level, "blocked_ms": round(max(it.blocked for it in results) * 1000)}


def plan(trials, run, code):
    """Returns the trials of each margin with its limit, and those of each case. The longest come first."""
    before_write = trials.work - LEAD
    keepalives = re.findall(r"tcp_keepalives_idle ?= ?(\d+)", " ".join([*run["set"], code]))
    cuts = [AFTER_GRANT, before_write, *(int(idle) - LEAD for idle in keepalives if int(idle) < trials.work)]
    sized = {
        "pause": ([trials.pause], LONGEST),
        "cut": ([partial(trials.cut, moment=moment) for moment in cuts], LONGEST),
        "late-write": ([trials.late_write], LONGEST),
        "clock": ([partial(trials.clock, whose=whose) for whose in ("server", "rival", "holder")], LONGEST_STEP),
    }

    def server_dies(is_silent, *variants):
        return [partial(trials.server_dies, is_silent=is_silent, moment=a, down=b, rival_waits=c) for a, b, c in variants]

    # In the last one, the rival comes when the server is back.
    restarts = [(AFTER_GRANT, 5, True), (AFTER_GRANT, 0.1, True), (before_write, 0.1, True), (AFTER_GRANT, 0.1, False)]
    cases = {
        "long-outage": server_dies(False, (AFTER_GRANT, LONG_OUTAGE, True)),
        "holder-host-lost": [partial(trials.holder_dies, is_silent=True)],
        "holder-killed": [partial(trials.holder_dies, is_silent=False)],
        "server-killed": server_dies(False, *restarts),
        "server-power-loss": server_dies(True, *restarts),
    }
    return sized, cases


def margins(command, run, code, folder, environment):
    """Returns the margins and cases of a driver, as `try --margins` does. Every trial goes to NAME.log in the folder."""
    deadline = time.time() + NARROWS_FOR
    with prepared() as root, ThreadPoolExecutor(32) as pool:
        trials = Trials(root, run, command, folder, environment)
        sized, cases = plan(trials, run, code)
        calm = trials.run(trials.no_fault)
        if calm.lost_data:  # Every margin is 0 then, and `check` tries no fault.
            return {"margins": [margin(fault, [calm], 0) for fault in sized], "cases": [case("no-fault", [calm])]}
        running = {"long-outage": [pool.submit(trials.run, it) for it in cases.pop("long-outage")]}
        searches = {
            fault: [pool.submit(search, trials, it, limit, pool, deadline) for it in attempts]
            for fault, (attempts, limit) in sized.items()
        }
        running |= {name: [pool.submit(trials.run, it) for it in variants] for name, variants in cases.items()}
        found = {fault: [result for it in each for result in it.result()] for fault, each in searches.items()}
        seen = {"no-fault": [calm]} | {name: [it.result() for it in each] for name, each in running.items()}
    lines = [f"{name}: {result}\n" for name, results in (found | seen).items() for result in results]
    (folder / f"{run['name']}.log").write_text("".join(lines))
    return {
        "margins": [margin(fault, results, sized[fault][1]) for fault, results in found.items()],
        "cases": [case(name, results) for name, results in seen.items()],
    }
