"""The same seed gives the same run: twice in one process, and in two builds. A hunt has one digest over all its runs.

    python3 tests/digests.py OPTIMISED_FENCEPOST FENCEPOST_WITH_MADSIM [--hunts]

It takes the scenarios of seeds/hunts with `--hunts`, and the others without.
"""

import argparse
import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SEEDS = Path(__file__).resolve().parents[1] / "seeds"
parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("builds", nargs=2, metavar="FENCEPOST")
parser.add_argument("--hunts", action="store_true")
options = parser.parse_args()


def digest(*command):
    done = subprocess.run([*command, "--format", "json"], stdout=subprocess.PIPE, text=True, check=False)
    # Exit code 1 is a violation, and 4 an inconclusive result. Neither matters here.
    if done.returncode not in (0, 1, 4):
        sys.exit(f"{done.args}: exit code {done.returncode}")
    return json.loads(done.stdout)["digest"]


def is_the_same(scenario):
    if not options.hunts:
        digest(options.builds[0], "run", scenario, "--check-determinism")
    seeds = "0..100" if options.hunts else "0..3"
    one, other = (digest(build, "hunt", scenario, "--seeds", seeds) for build in options.builds)
    if one != other:
        print(f"{scenario}, seeds {seeds}: {one} without madsim, {other} with it")
    return bool(one) and one == other


scenarios = sorted(it for it in SEEDS.glob("*/**/*.toml") if not it.is_relative_to(SEEDS / "tasks"))
scenarios = [it for it in scenarios if it.is_relative_to(SEEDS / "hunts") == options.hunts]
with ThreadPoolExecutor(2) as pool:
    results = list(pool.map(is_the_same, scenarios))
print(f"digests: {results.count(True)} passed, {results.count(False)} failed")
sys.exit(not (results and all(results)))
