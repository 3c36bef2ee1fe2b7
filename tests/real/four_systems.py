"""examples/try/shop.py on one Redis, Sentinel, RedLock and ZooKeeper. `.ci/with-programs` installs what it needs.

    python3 tests/real/four_systems.py FENCEPOST                                all rows
    python3 tests/real/four_systems.py FENCEPOST --only 'sentinel store' --show those with these words, and their reports
    python3 tests/real/four_systems.py FENCEPOST --core                         a broken and a correct shop on each system

A job may be 1 s slower than usual. The exit code is 0 if each row has its result.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile

from fixtures import REPOSITORY

# The exit code, and what the report has to show.
LOST, HOLDS, REFUSED = (1, r"level +loses-data"), (0, r"level +holds"), (0, r"→\s+0\s+rows")
# The command, the system, the token and the fault.
ROWS = {
    "serve redis none restart": LOST,
    "serve redis none server-killed": LOST,
    "serve redis late pause": LOST,
    "serve redis store restart": REFUSED,
    "serve sentinel none failover": LOST,
    "work sentinel none failover": LOST,
    "serve sentinel none planned-failover": LOST,
    "serve sentinel none master-cut-off": LOST,
    "serve sentinel late failover": LOST,
    "serve sentinel store failover": REFUSED,
    "serve independent none restart": LOST,
    "serve independent none pause": LOST,
    "serve independent store restart": REFUSED,
    "serve independent store pause": REFUSED,
    "serve zookeeper none partition": LOST,
    "serve zookeeper none master-dies": HOLDS,
    "serve zookeeper store partition": REFUSED,
    "serve zookeeper lock pause": REFUSED,
}
CORE = [
    f"serve {system} {token} {fault}"
    for system, fault in [("redis", "restart"), ("sentinel", "failover"), ("independent", "restart"), ("zookeeper", "partition")]
    for token in ["none", "store"]
]


def passes(fencepost: str, row: str, shows: bool) -> bool:
    command, system, token, fault = row.split()
    words = [f"--on={system}", f"--faults={fault}", "--copies=2", "--with=postgres", "--repeat=1"] + ["--accept=overlaps"] * (token != "none")
    words += [f"--{it}=python3 shop.py {it}" for it in ["setup", "verify"] + ["load"] * (command == "serve")]
    words += ["--", "python3", "shop.py", command, f"--fencing={token}"]
    environment = os.environ | {"PATH": os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]}
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(f"{REPOSITORY}/examples/try", folder, dirs_exist_ok=True)
        done = subprocess.run([fencepost, "try", *words], cwd=folder, env=environment, capture_output=True, text=True, timeout=1200)
    code, pattern = ROWS[row]
    is_right = done.returncode == code and bool(re.search(pattern, done.stdout))
    print(f"{row}:", "as expected" if is_right else f"exit code {done.returncode}; expected are {code} and `{pattern}`", flush=True)
    if shows or not is_right:
        print(done.stdout, done.stderr, flush=True)
    return is_right


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("fencepost", type=os.path.abspath)
    parser.add_argument("--only", default="", metavar="WORDS")
    parser.add_argument("--core", action="store_true")
    parser.add_argument("--show", action="store_true")
    options = parser.parse_args()
    rows = [it for it in (CORE if options.core else ROWS) if options.only in it]
    results = [passes(options.fencepost, it, options.show) for it in rows]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if results and all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
