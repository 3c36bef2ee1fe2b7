"""Plants small bugs in the code of scope.toml with cargo-mutants. The unit tests of its crate have to notice each.

    python3 tests/mutants                        all mutants, which takes hours
    python3 tests/mutants sentinel/vote          those whose names have this text
    python3 tests/mutants --sample TEXT          a hundred, which the text chooses
    python3 tests/mutants --part 2/8             the second of eight parts

A survivor gets a test, or its code goes, or it goes into equivalent.toml. The logs are in target/mutants.out.
"""

import argparse
import json
import os
import re
import signal
import subprocess
import sys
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
# cargo-mutants exits with this code if a mutant hangs, even if another one has survived.
TIMEOUT = 3

Mutant = dict[str, Any]


def only(files: set[str]) -> list[str]:
    """Returns the options for these files. Without their packages, the tool would parse the whole workspace."""
    manifests = {next(it for folder in Path(file).parents for it in folder.glob("Cargo.toml")) for file in files}
    packages = [tomllib.loads(it.read_text())["package"]["name"] for it in manifests]
    return sorted([f"--package={it}" for it in packages] + [f"--file={it}" for it in files])


def in_scope() -> list[Mutant]:
    scope = tomllib.loads((HERE / "scope.toml").read_text())
    patterns = [(file, "*") for file in scope["files"]] + [(file, it) for file, names in scope["functions"].items() for it in names]
    listed = json.loads(subprocess.check_output([*TOOL, "--list", "--json", *only({file for file, _ in patterns})]))
    mutants = []
    for file, function in patterns:
        found = [it for it in listed if fnmatch(it["file"], file) and fnmatch(function_of(it), function)]
        if not found:
            sys.exit(f"{HERE}/scope.toml: {file} has no function `{function}` to change")
        mutants += found
    return mutants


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


def run(mutants: list[Mutant], in_place: bool) -> int:
    chosen = only({it["file"] for it in mutants}) + [f"--re=^{re.escape(it['name'])}$" for it in mutants]
    command = [*TOOL, "--output=target", "--cargo-arg=--lib", *chosen, "--in-place" if in_place else "--gitignore=true"]
    # A failing test must leave no snapshot and no saved case in the sources.
    variables = {"CARGO_INCREMENTAL": "1", "INSTA_UPDATE": "no", "PROPTEST_DISABLE_FAILURE_PERSISTENCE": "1"}
    # After Ctrl-C, Python would kill the tool before it has taken its mutant out of the sources.
    signal.signal(signal.SIGINT, lambda *_: None)
    code = subprocess.run(command, env=os.environ | variables).returncode
    return bool(Path("target/mutants.out/missed.txt").read_text()) if code == TIMEOUT else code


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("texts", nargs="*", default=[""], metavar="TEXT")
    parser.add_argument("--sample", metavar="TEXT")
    parser.add_argument("--part", type=read_part, default=slice(None), metavar="K/N")
    parser.add_argument("--in-place", action="store_true", help="change the checkout and not a copy, which saves the first build")
    parser.add_argument("--list", action="store_true", help="run nothing, and print each mutant with its changed line")
    options = parser.parse_args()
    os.chdir(HERE.parents[1])
    if not Path(TOOL[0]).exists():
        subprocess.run(["cargo", "install", "--quiet", "--debug", "--locked", "--root", str(FOLDER), f"cargo-mutants@{VERSION}"], check=True)
    mutants = [it for it in without_equivalent(in_scope()) if any(text in it["name"] for text in options.texts)]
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
