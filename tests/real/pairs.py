"""`fencepost try --assume everyday` on each mistake of gate/mistakes.py and on its cure.

    python3 tests/real/pairs.py --seeds 10

The exit code is 0 if the gate is red for each mistake, names it rightly, and is green for each cure, under every seed.
"""

import argparse
import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

from fixtures import REPOSITORY

LEVELS = {
    "release-before-commit": "loses-data",
    "background-write": "loses-data",
    "read-before-lock": "loses-data",
    "wrong-id": "loses-data",
    "no-expiry": "gets-stuck",
    "ignored-acquire": "loses-data",
    "fail-open": "loses-data",
    "one-identity": "loses-data",
    "forgotten-release": "gets-stuck",
}
# The reports of the other programs name no mistake.
MISTAKES = {
    "release-before-commit": "release-before-commit",
    "background-write": "release-before-commit",
    "read-before-lock": "read-before-lock",
    "wrong-id": "different-locks",
    "no-expiry": "no-expiry",
    "ignored-acquire": "failed-acquire",
    "fail-open": "failed-acquire",
    "forgotten-release": "skipped-release",
}
SMALL_CLIENT = ["env", "MINIMAL_REDIS=1", sys.executable, "-S"]


def passes(fencepost, python, seed, mistake, cured):
    gate = [fencepost, *f"try --assume everyday --seed {seed} --repeat 1 --format json --".split()]
    done = subprocess.run([*gate, *python, "-B", f"{REPOSITORY}/tests/real/gate/mistakes.py", mistake, *cured], capture_output=True, text=True)
    everyday = json.loads(done.stdout)["groups"][0] if done.stdout else {"level": None, "cause": done.stderr}
    named = (json.loads(done.stdout or "{}").get("collision") or {}).get("mistake")
    is_right = (done.returncode, everyday["level"]) == ((0, "holds") if cured else (1, LEVELS[mistake]))
    is_right &= named == (None if cured else MISTAKES.get(mistake))
    print("ok" if is_right else "WRONG", f"seed {seed}:", mistake, *cured, everyday["level"], everyday["cause"] or "", named or "", flush=True)
    return is_right


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--fencepost", default=f"{REPOSITORY}/target/release/fencepost", metavar="FILE")
    parser.add_argument("--seeds", type=int, default=1, metavar="N")
    parser.add_argument("--jobs", type=int, default=2, metavar="N")
    parser.add_argument("--redis-py", action="store_true", help="in place of the small client")
    options = parser.parse_args()
    python = [sys.executable] if options.redis_py else SMALL_CLIENT
    cases = [(seed, mistake, cured) for seed in range(options.seeds) for mistake in LEVELS for cured in ([], ["cured"])]
    with ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(lambda case: passes(options.fencepost, python, *case), cases))
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if results and all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
