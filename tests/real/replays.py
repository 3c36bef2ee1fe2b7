"""Runs one seed of a program in each runtime many times in virtual time. `.ci/with-programs` installs what the programs need.

    python3 tests/real/replays.py --times 20 --at-once 6 --user nobody

More runs at once than cores keep the machine busy. Everything is on 127.0.0.1. The exit code is 0 if all runs of each program
lost data and had one digest.
"""

import argparse
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

from clients.drivers import CURATOR, jars
from fixtures import REPOSITORY

PROGRAMS = {
    "curator": "--on zookeeper -- java -Xmx128m -XX:TieredStopAtLevel=1 CuratorWorker",
    "redlock": "-- node redlock.js",
    "redis-py": "-- python3 redis_py.py",
    "redis-py, threads": "-- python3 renewer.py threads",
    "redis-py, asyncio": "-- python3 renewer.py asyncio",
    "go": "-- ./set_nx",
    "shell": "-- sh redis_cli.sh",
    "real redis": "--with redis-server -- ./set_nx",
}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--fencepost", default=f"{REPOSITORY}/target/debug/fencepost", metavar="FILE")
    parser.add_argument("--only", default="", metavar="NAME")
    parser.add_argument("--times", type=int, default=20, metavar="N")
    parser.add_argument("--at-once", type=int, default=4, metavar="N")
    parser.add_argument("--user", metavar="NAME", help="runs fencepost as this user, who has to be able to run the programs")
    options = parser.parse_args()
    path = os.pathsep.join([os.path.dirname(sys.executable), os.environ["PATH"]])
    environment = {**os.environ, "PATH": path, "CLASSPATH": f".:{jars(*CURATOR)}", "CGO_ENABLED": "0"}

    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(f"{REPOSITORY}/examples/try", folder, dirs_exist_ok=True)
        shutil.copy(f"{REPOSITORY}/tests/real/gate/renewer.py", folder)
        fencepost = shutil.copy(options.fencepost, folder)
        for build in (["javac", "CuratorWorker.java"], ["go", "build", "set_nx.go"]):
            subprocess.run(build, cwd=folder, env=environment, check=True)
        os.chmod(folder, 0o755)

        def result(arguments):
            usual = "try --time virtual --seed 1 --copies 2 --faults pause --repeat 1 --format json"
            words = [fencepost, *usual.split(), *shlex.split(arguments)]
            done = subprocess.run(words, cwd=folder, env=environment, user=options.user, capture_output=True, text=True, timeout=600)
            report = json.loads(done.stdout or "{}")
            return report.get("level", done.stderr), report.get("digest")

        passed = []
        with ThreadPoolExecutor(options.at_once) as pool:
            for name in [name for name in PROGRAMS if options.only in name]:
                results = set(pool.map(result, [PROGRAMS[name]] * options.times))
                print(f"{name}: {options.times} runs, {results}", flush=True)
                passed.append([level for level, _ in results] == ["loses-data"])
    print(f"{passed.count(True)} passed, {passed.count(False)} failed")
    return 0 if passed and all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
