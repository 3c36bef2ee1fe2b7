"""Runs the real libraries of sim/drivers, and records their margins and cases. sim/drivers/README.md has the formats.

    python3 tests/real/record                            all drivers
    python3 tests/real/record redis-py kazoo             these alone
    python3 tests/real/record redis-py --run 'short hold'
    python3 tests/real/record redis-py --run 'short hold' --row cut
    python3 tests/real/record --check                    runs no library, and checks the files

The recorder refuses a recording that loses an entry of tests/real/known_results. Everything is on 127.0.0.1.
"""

import argparse
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])

from known_results import entries, history  # noqa: E402
from record import recordings, running  # noqa: E402
from record.recordings import PARTS, REPOSITORY, name_of  # noqa: E402

# The files from which the search of `try` is built.
SOURCE = [":(glob)sim/**/src/**", ":(glob)models/**/src/**", "faults/src", "Cargo.lock", ":(exclude,glob)**/tests/**"]


def git(*words):
    return subprocess.check_output(["git", *words], cwd=REPOSITORY, text=True).splitlines()


def commit_of(fencepost):
    """Returns the commit that the program is built from."""
    if changed := git("status", "--porcelain", "--", *SOURCE):
        sys.exit(f"A recording names the commit that made it, so commit this first: {changed[0][3:]}")
    newest = max((REPOSITORY / it for it in git("ls-files", "--", *SOURCE)), key=os.path.getmtime)
    if os.path.getmtime(newest) > os.path.getmtime(fencepost):
        sys.exit(f"{newest} is newer than {fencepost}: build it again")
    return git("rev-parse", "--short=8", "HEAD")[0]


def renewed(fencepost, lock, driver, run, rows):
    """Returns the recording of a run, with all rows new or only these."""
    commit, old = commit_of(fencepost), recordings.read(lock).get(run["name"])
    if rows and not old:
        sys.exit(f"{lock}, {run['name']}: there is no recording yet, so record the whole run")
    new = running.measure(fencepost, lock, driver, run, rows)
    # Two holders without lost data are not judged if another margin loses data. So `try` has to search that one too.
    losing = [row["fault"] for row in old["margins"] if row["lost_data_ms"] is not None] if rows else []
    has_overlap = any(row["two_holders_ms"] is not None and row["lost_data_ms"] is None for row in new["margins"])
    if has_overlap and losing:
        new = running.measure(fencepost, lock, driver, run, [*rows, losing[0]])
    new |= {part: [row | {"commit": commit} for row in new[part]] for part in PARTS}
    if not rows:
        return new
    if new["sha1"] != old["sha1"]:
        sys.exit(f"{lock}, {run['name']}: the program has changed, so record the whole run")
    if missing := set(rows) - {name_of(row) for part in PARTS for row in new[part]}:
        known = ", ".join(name_of(row) for part in PARTS for row in old[part])
        sys.exit(f"{lock}, {run['name']}: `try` has no result {', '.join(missing)} (the recording has: {known})")
    return recordings.with_rows(old, new)


def record(fencepost, lock, driver, run, rows):
    """Returns the known failures that the new recording loses. It is written only if there are none."""
    began = time.monotonic()
    new = renewed(fencepost, lock, driver, run, rows)
    # The list keeps a retired result for as long as the old recording has it.
    old = "".join(git("log", "--max-count=1", "--format=%H", "--", recordings.path_of(lock)))
    lost = entries.lost_by(lock, run["name"], new, rows, lambda key: history.is_retired(key, old))
    if not lost:
        recordings.path_of(lock).write_text(recordings.text(driver, recordings.read(lock) | {run["name"]: new}))
    print(f"{lock}, {run['name']}: {'refused' if lost else 'recorded'} in {time.monotonic() - began:.0f} s", file=sys.stderr)
    return lost


def problems(lock, driver):
    recorded = recordings.read(lock)
    if recorded and recordings.text(driver, recorded) != recordings.path_of(lock).read_text():
        yield f"{lock}: recorded.json has another form or other runs than the recorder writes"
    for name, run in recorded.items():
        yield from entries.lost_by(lock, name, run)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("locks", nargs="*", metavar="LOCK")
    parser.add_argument("--run", help="only the run of this name")
    parser.add_argument("--row", action="append", default=[], help="only this margin or case; it can be repeated")
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--fencepost", default=f"{REPOSITORY}/target/release/fencepost", metavar="FILE")
    arguments = parser.parse_args()
    if unknown := set(arguments.locks) - set(recordings.locks()):
        parser.error(f"there is no driver {', '.join(unknown)} (there are: {', '.join(recordings.locks())})")
    drivers = {lock: recordings.driver_of(lock) for lock in arguments.locks or recordings.locks()}
    if arguments.check:
        found = [it for lock, driver in drivers.items() for it in problems(lock, driver)]
        print(*found, f"recordings: {len(drivers)} drivers, {len(found)} problems", sep="\n")
        return bool(found)
    runs = [(lock, driver, run) for lock, driver in drivers.items() for run in driver["run"]]
    if not (chosen := [it for it in runs if arguments.run in (None, it[2]["name"])]):
        parser.error(f"there is no run `{arguments.run}` (there are: {', '.join(sorted({it[2]['name'] for it in runs}))})")
    fencepost = os.path.abspath(shutil.which(arguments.fencepost) or arguments.fencepost)
    lost = [it for run in chosen for it in record(fencepost, *run, arguments.row)]
    return "\n".join([*lost, entries.ADVICE]) if lost else 0


sys.exit(main())
