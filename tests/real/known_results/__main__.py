"""Runs the list of known results of `fencepost try`: each failure that it has found, and each correct program that passes.

    python3 tests/real/known_results                    the whole list, which takes hours
    python3 tests/real/known_results pairs/ drivers/rq  the programs whose names begin so
    python3 tests/real/known_results --part 2/8         the second of eight parts
    python3 tests/real/known_results --check            runs nothing, and compares the list with the tests and the recordings
    python3 tests/real/known_results --write            adds their new results to the list

A run leaves out the programs that have passed with the same fencepost and the same tests. `--again` repeats them.
An entry leaves the list only through retired.toml. `.ci/with-programs` installs the libraries and servers that the programs need.
"""

import argparse
import hashlib
import os
import shutil
import sys
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])
sys.path.append(str(Path(__file__).resolve().parents[2] / "manual"))

from choice import read_part  # noqa: E402
from known_results import entries, history, suites  # noqa: E402
from record.recordings import REPOSITORY  # noqa: E402


def whole_list(present):
    """Returns the entries: the worst failures of the drivers, and what the list or a test has of the other programs."""
    listed = entries.read() if entries.LIST.exists() else {}
    known = present | {key: value for key, value in listed.items() if not history.retirements(key)}
    for key, value in [*history.failures(), *present.items()]:
        if key[0].startswith("drivers/"):
            known[key] = max(known.get(key, value), value, key=entries.badness)
    return known


def compare(programs, write):
    present = {key: value for program in programs for key, value in program.results.items()}
    known = whole_list(present)
    if write:
        entries.LIST.write_text(entries.text(known))
    problems = entries.lost(known, present)
    if problems:
        problems.append(entries.ADVICE)
    if entries.LIST.read_text() != entries.text(known):
        problems.append("The list lacks new results: run `python3 tests/real/known_results --write`.")
    print(*problems, f"known: {len(known)} entries of {len({key[0] for key in known})} programs", sep="\n")
    return bool(problems)


def journal(fencepost):
    """Returns the file with the names of the programs that have passed."""
    files = history.git("ls-files", "--cached", "--others", "--exclude-standard", "tests/real", "examples", "sim/drivers")
    digest = hashlib.sha1(Path(fencepost).read_bytes())
    for file in filter(Path.is_file, (REPOSITORY / it for it in files.splitlines())):
        digest.update(file.read_bytes())
    suites.WORK.mkdir(parents=True, exist_ok=True)
    return suites.WORK / f"passed-{digest.hexdigest()}"


def run(programs, fencepost, again):
    path, failed = journal(fencepost), 0
    passed = path.read_text().splitlines() if path.exists() and not again else []
    for program in programs:
        if program.name in passed:
            print(f"ok {program.name}, in an earlier run")
            continue
        before = sum(os.times()[:4])
        try:
            problems = program.run(fencepost)
        except (Exception, SystemExit) as error:
            problems = [f"it did not run: {error}"]
        print(f"{'WRONG' if problems else 'ok'} {program.name}, {sum(os.times()[:4]) - before:.0f} s of CPU time", *problems, sep="\n", flush=True)
        failed += bool(problems)
        if not problems:
            with path.open("a") as file:
                print(program.name, file=file)
    print(f"{len(programs) - failed} passed, {failed} failed")
    return failed > 0


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME")
    parser.add_argument("--fencepost", default=f"{REPOSITORY}/target/release/fencepost", metavar="FILE")
    parser.add_argument("--again", action="store_true")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--part", type=read_part, default=slice(None), metavar="K/N")
    mode.add_argument("--check", action="store_true")
    mode.add_argument("--write", action="store_true")
    options = parser.parse_args()
    programs = suites.everything()
    if options.check or options.write:
        return parser.error("the list is compared as a whole") if options.names else compare(programs, options.write)
    if unknown := [name for name in options.names if not any(it.name.startswith(name) for it in programs)]:
        parser.error(f"no program in {entries.LIST} begins with {', '.join(unknown)}")
    programs = [it for it in programs if it.name.startswith(tuple(options.names or [""]))][options.part]
    if not programs:
        parser.error("no program is left to run")
    fencepost = os.path.abspath(shutil.which(options.fencepost) or options.fencepost)
    return run(programs, fencepost, options.again)


sys.exit(main())
