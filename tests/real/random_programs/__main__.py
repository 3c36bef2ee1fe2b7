"""Draws small programs whose right answer follows from their design, and tallies the answers of `fencepost try`.

    python3 tests/real/random_programs FENCEPOST SEED 200            the first 200 programs of this seed
    python3 tests/real/random_programs FENCEPOST SEED 200 --fixes    also follows each printed fix, and runs the gate again
    python3 tests/real/random_programs FENCEPOST SEED 60 --hunts     a pass of `--faults` also has to pass `--seeds 0..8`
    python3 tests/real/random_programs FENCEPOST SEED --only 7 12    these programs
    python3 tests/real/random_programs FENCEPOST SEED --show 7       the report of one program
    python3 tests/real/random_programs FENCEPOST hard                a fixed list of programs that are easy to get wrong; so are `correct` and `wide`
    python3 tests/real/random_programs FENCEPOST --reports           compares one report for each flaw with reports.txt; --write renews it

`--kinds` chooses what is drawn. With `--kinds jobs services`, half of the programs are of each kind.

    jobs       each copy does one job at a time, and gets faults (the default)
    outages    the servers of one Redis, Sentinel, RedLock or ZooKeeper fail
    services   threads, async tasks, rare paths, time-outs and idempotency keys
    stocks     a stock in Redis, in both Redis and SQL, relative updates and version columns, under outages
    sales      caches, idempotency keys and rate limits with `SET NX`, compensations, cancellations and reloads

It needs PostgreSQL and MariaDB, and no library. It fails on a false pass, a false alarm, a wrong level or mistake, a report without the harmful request, and a fix that does not cure.
In a fixed list, it also fails on a program that is not judged, and on a failure without a mistake.
"right level" is a failure without a mistake, for a flaw that needs no name.
"rightly not judged" is the answer for a `--verify` that reads only what has rolled back.
"""

import argparse
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import designs
import outages
import reports
import sales
import services
import stocks

LISTS = {"hard": designs.HARD, "correct": designs.CORRECT, "wide": outages.WIDE + services.WIDE + sales.WIDE}
KINDS = {"jobs": designs.draw, "outages": outages.draw, "services": services.draw, "stocks": stocks.draw, "sales": sales.draw}
RIGHT = {"right pass", "right mistake", "right level", "cured", "rightly not judged", "hunt agrees"}
HARMLESS = RIGHT | {"no mistake", "not judged", "hunt not judged"}
# The gates whose faults `--seeds` can make.
HUNTED = {"fencing", "restart", "server-killed", "failover", "planned-failover", "partition", "master-dies"}
# Among drawn programs, one of so many may be not judged, and one of so many failures may have no mistake.
NOT_JUDGED, UNNAMED = 50, 10


def draw(number: int) -> designs.Design:
    if options.seed in LISTS:
        return LISTS[options.seed][number]
    turn, kind = divmod(number, len(options.kinds))
    return KINDS[options.kinds[kind]](random.Random(f"{options.seed} {number}"), turn)


def gate(design, runs=("--repeat=1",)):
    """Returns the exit code, the report and the CPU time."""
    command = ["timeout", options.timeout, options.fencepost, "try", *runs, "--format=json", *design.arguments()]
    process = subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    report = json.loads(process.stdout.read() or "{}")
    _, status, used = os.wait4(process.pid, 0)
    return os.waitstatus_to_exitcode(status), report, used.ru_utime + used.ru_stime


def text_of(design):
    command = [options.fencepost, "try", "--repeat=1", *design.arguments()]
    return subprocess.run(command, cwd=folder, env=os.environ | {"COLUMNS": "140"}, capture_output=True, text=True).stdout


def grade(flaw, code, level, cause):
    mistake = cause.get("mistake")
    if flaw and flaw.level == level == "not-judged":
        return "rightly not judged"
    if code not in (0, 1):
        return "not judged" if code == 4 else "no answer"
    if not flaw:
        return "false alarm" if code else "right pass"
    if code == 0:
        return "false pass"
    if level != flaw.level:
        return "wrong level"
    if not re.search(flaw.shows, "\n".join(it["text"] for it in cause.get("rows", []))):
        return "wrong requests"
    if not mistake and flaw.shows and cause.get("fix"):
        return "fix without a cause"
    if not mistake:
        return "no mistake" if flaw.mistake else "right level"
    return "right mistake" if mistake in (flaw.mistake, *flaw.also_true) else "wrong mistake"


def judge(number):
    design = draw(number)
    flaw = design.expected()
    code, report, seconds = gate(design)
    cause = report.get("collision") or {}
    results = [grade(flaw, code, report.get("level"), cause)]
    if code == 0 and report["warnings"]:
        results.append("pass with a warning")
    if options.hunts and code == 0 and design.gate in HUNTED:
        # No lock here is fair, and only a hunt judges how long one copy waits.
        hunted = gate(design, ["--seeds=0..8", "--max-wait=1h"])[0]
        results.append({0: "hunt agrees", 1: "hunt finds more", 4: "hunt not judged"}.get(hunted, "no answer"))
    if options.fixes and flaw and flaw.cure and cause.get("fix"):
        results.append("not cured" if gate(design.fixed(cause["fix"]))[0] else "cured")
    said = [report["level"]] * (results[0] in ("false alarm", "wrong level")) if report else []
    said += [cause.get("mistake") or "", *(it["cause"] for it in report.get("doubts", [])[:1])]
    print(f"{number:3} {', '.join(results):22} {seconds:5.1f} s  {design}  {' '.join(said)}", flush=True)
    return results, seconds if design.flaw == "none" else 0


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
parser.add_argument("fencepost", type=os.path.abspath)
parser.add_argument("seed", nargs="?", default="0")
parser.add_argument("count", type=int, nargs="?", default=12)
parser.add_argument("--kinds", nargs="+", choices=KINDS, default=["jobs"], help="these kinds of programs take turns")
parser.add_argument("--only", type=int, nargs="+")
parser.add_argument("--show", type=int)
parser.add_argument("--reports", action="store_true")
parser.add_argument("--write", action="store_true")
parser.add_argument("--fixes", action="store_true")
parser.add_argument("--hunts", action="store_true")
parser.add_argument("--jobs", type=int, default=1)
parser.add_argument("--timeout", default="600", help="the seconds after which a gate counts as no answer")
options = parser.parse_args()
# A version manager's `python3` is a shell script, which would take most of the time.
os.environ["PATH"] = f"{Path(sys.executable).parent}:{os.environ['PATH']}"

with tempfile.TemporaryDirectory() as folder:
    shutil.copytree(Path(__file__).parent / "program", folder, dirs_exist_ok=True)
    subprocess.run([sys.executable, "-m", "compileall", "-q", folder], check=True)
    if options.show is not None:
        sys.exit(subprocess.run([options.fencepost, "try", *draw(options.show).arguments()], cwd=folder).returncode)
    with ThreadPoolExecutor(options.jobs) as pool:
        if options.reports:
            sys.exit(reports.compare(text_of, pool, options.write))
        numbers = options.only or range(len(LISTS[options.seed]) if options.seed in LISTS else options.count)
        judged = list(pool.map(judge, numbers))

tally = Counter(result for results, _ in judged for result in results)
print(", ".join(f"{count} {result}" for result, count in tally.most_common()))
print(f"The gates of the correct programs took {sum(seconds for _, seconds in judged):.0f} s of CPU time.")
failures = tally["right mistake"] + tally["no mistake"]
is_vague = tally["not judged"] > max(1, len(judged) // NOT_JUDGED) or tally["no mistake"] > max(1, failures // UNNAMED)
sys.exit(is_vague or not (RIGHT if options.seed in LISTS else HARMLESS).issuperset(tally))
