"""Plants small bugs in the code of scope.toml with cargo-mutants. A test has to notice each.

    python3 tests/mutants                        all mutants, which takes hours
    python3 tests/mutants sentinel/vote          those whose names have this text
    python3 tests/mutants --since main           those in the lines that have changed since a commit
    python3 tests/mutants --sample TEXT          a hundred, which the text chooses
    python3 tests/mutants --part 2/8             the second of eight parts

A survivor gets a test, or its code goes, or it goes into equivalent.toml. The logs are in target/mutants.
"""

import argparse
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

import tomllib

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "manual"))

from choice import drawn, read_part  # noqa: E402

VERSION = "27.1.0"
FOLDER = HERE.parents[1] / f"target/toolchains/mutants-{VERSION}"
TOOL = [str(FOLDER / "bin/cargo-mutants"), "mutants"]
SAMPLE = 100
# The exit codes of cargo-mutants after it has tried each mutant: all caught, some missed, some hung.
FINISHED = (0, 2, 3)
SCOPE = tomllib.loads((HERE / "scope.toml").read_text())
UNIT_TESTS = ["--lib"]
WHOLE_RUNS = [f"--package={it}" for it in ("fencepost", "fencepost-claims", "fencepost-stories", "flash-sale")]
WHOLE_RUNS += ["--lib", *(f"--test={it}" for it in ("answers", "claims", "corpus", "four_systems", "mistakes", "simulator"))]

Mutant = dict[str, Any]


def only(files: set[str]) -> list[str]:
    """Returns the options for these files. Without their packages, the tool would parse the whole workspace."""
    manifests = {next(it for folder in Path(file).parents for it in folder.glob("Cargo.toml")) for file in files}
    packages = [tomllib.loads(it.read_text())["package"]["name"] for it in manifests]
    return sorted([f"--package={it}" for it in packages] + [f"--file={it}" for it in files])


def listed(files: set[str], *options: str) -> list[Mutant]:
    return json.loads(subprocess.check_output([*TOOL, "--list", "--json", *only(files), *options]) or "[]")


def in_scope() -> list[Mutant]:
    patterns = [(file, "*") for file in SCOPE["files"] + SCOPE["verdicts"]]
    patterns += [(file, it) for file, names in SCOPE["functions"].items() for it in names]
    sources = subprocess.check_output(["git", "ls-files", "--cached", "--others", "--exclude-standard", "*.rs"], text=True).splitlines()
    known = listed({it for it in sources if any(fnmatch(it, file) for file, _ in patterns)})
    mutants = []
    for file, function in patterns:
        found = [it for it in known if fnmatch(it["file"], file) and fnmatch(function_of(it), function)]
        if not found:
            sys.exit(f"{HERE}/scope.toml: {file} has no function `{function}` to change")
        mutants += found
    return mutants


def changed_since(commit: str, mutants: list[Mutant]) -> list[Mutant]:
    """Keeps the mutants in the lines that the checkout has changed since it left that commit. `git add` shows it a new file."""
    files = {it["file"] for it in mutants}
    diff = subprocess.run(["git", "diff", "--no-ext-diff", "--no-color", "--merge-base", commit, "--", *files], stdout=subprocess.PIPE)
    if diff.returncode:
        sys.exit(f"--since needs a commit or a branch, and git cannot compare with `{commit}`")
    if not diff.stdout:
        return []
    with tempfile.NamedTemporaryFile(suffix=".diff") as file:
        file.write(diff.stdout)
        file.flush()
        names = {it["name"] for it in listed(files, f"--in-diff={file.name}")}
    return [it for it in mutants if it["name"] in names]


def function_of(mutant: Mutant) -> str:
    return mutant["function"]["function_name"].split("::")[-1] if mutant["function"] else ""


def changed_line(mutant: Mutant) -> str:
    """Names a mutant without a line number, so that an edit elsewhere in its file keeps the name."""
    if mutant["genre"] == "FnValue":
        return f"fn {function_of(mutant)} {{ {mutant['replacement']} }}"
    lines, start, end = Path(mutant["file"]).read_text().splitlines(), mutant["span"]["start"], mutant["span"]["end"]
    return (lines[start["line"] - 1][: start["column"] - 1] + mutant["replacement"] + lines[end["line"] - 1][end["column"] - 1 :]).strip()


def without_equivalent(mutants: list[Mutant]) -> list[Mutant]:
    for entry in tomllib.loads((HERE / "equivalent.toml").read_text()).get("mutant", []):
        same = [it for it in mutants if it["file"] == entry["file"] and changed_line(it) == entry["line"]]
        if len(same) != 1:
            sys.exit(f"{HERE}/equivalent.toml: {entry['file']} has {len(same)} mutants `{entry['line']}`, and an entry needs one")
        mutants = [it for it in mutants if it not in same]
    return mutants


def survivors(mutants: list[Mutant], tests: list[str], output: Path, in_place: bool) -> list[Mutant]:
    """Returns the mutants that pass these tests."""
    if not mutants:
        return []
    output.mkdir(parents=True, exist_ok=True)
    chosen = only({it["file"] for it in mutants}) + [f"--re=^{re.escape(it['name'])}$" for it in mutants]
    command = [*TOOL, f"--output={output}", *(f"--cargo-arg={it}" for it in tests), *chosen, "--in-place" if in_place else "--gitignore=true"]
    # A failing test must leave no snapshot and no saved case in the sources.
    variables = {"CARGO_INCREMENTAL": "1", "INSTA_UPDATE": "no", "PROPTEST_DISABLE_FAILURE_PERSISTENCE": "1"}
    # After Ctrl-C, Python would kill the tool before it has taken its mutant out of the sources.
    signal.signal(signal.SIGINT, lambda *_: None)
    code = subprocess.run(command, env=os.environ | variables).returncode
    if code not in FINISHED:
        sys.exit(code)
    missed = (output / "mutants.out/missed.txt").read_text().splitlines()
    return [it for it in mutants if it["name"] in missed]


def run(mutants: list[Mutant], in_place: bool) -> int:
    """The tests of whole runs take much longer to build, so they get only what the unit tests have missed."""
    left = survivors(mutants, UNIT_TESTS, Path("target/mutants/unit-tests"), in_place)
    of_verdicts = [it for it in left if any(fnmatch(it["file"], file) for file in SCOPE["verdicts"])]
    left = [it for it in left if it not in of_verdicts] + survivors(of_verdicts, WHOLE_RUNS, Path("target/mutants/whole-runs"), in_place)
    print(*(f"survived: {it['name']}" for it in left), f"mutants: {len(mutants) - len(left)} passed, {len(left)} failed", sep="\n")
    return bool(left)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("texts", nargs="*", default=[""], metavar="TEXT")
    parser.add_argument("--since", metavar="COMMIT")
    parser.add_argument("--sample", metavar="TEXT")
    parser.add_argument("--part", type=read_part, default=slice(None), metavar="K/N")
    parser.add_argument("--in-place", action="store_true", help="change the checkout and not a copy, which saves the first build")
    parser.add_argument("--list", action="store_true", help="run nothing, and print each mutant with its changed line")
    options = parser.parse_args()
    os.chdir(HERE.parents[1])
    if not Path(TOOL[0]).exists():
        subprocess.run(["cargo", "install", "--quiet", "--debug", "--locked", "--root", str(FOLDER), f"cargo-mutants@{VERSION}"], check=True)
    mutants = [it for it in without_equivalent(in_scope()) if any(text in it["name"] for text in options.texts)]
    if options.since is not None and mutants:
        mutants = changed_since(options.since, mutants)
        if not mutants:
            print(f"no mutant is in the lines that have changed since {options.since}")
            return 0
    if options.sample is not None:
        names = drawn(options.sample, [it["name"] for it in mutants], SAMPLE)
        mutants = [it for it in mutants if it["name"] in names]
    mutants = mutants[options.part]
    if not mutants:
        parser.error("no mutant is left to run: `--list` prints their names")
    if options.list:
        print(*(f"{it['name']}\t{changed_line(it)}" for it in mutants), sep="\n")
        return 0
    return run(mutants, options.in_place)


if __name__ == "__main__":
    sys.exit(main())
