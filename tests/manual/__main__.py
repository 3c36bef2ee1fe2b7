"""Tests that the manual is true. Without the name of a part, all parts run.

links     Each link, anchor and path of a page exists, also those in the code and on the site.
names     Each command in a sentence has only options that exist, and each scenario in a table exists.
quotes    Python code, and the tests of unchanged Rust code, are those of their examples.
commands  Each `fencepost` command in a `sh` or `console` block ends with exit code 0, or as its comment says
          (`# exit code 1`). It prints the lines that follow it, in their order. `…` stands for any text.
libraries The levels and the counts of libraries agree with the lock report.
readme    Each cell of the README's table is the result of its run.
fixes     The printed fix loses no data, completes orders and needs each of its parts, for twelve libraries and settings that
          --sample draws. Only --all runs them.
report    The lock report equals that of `fencepost check --all`, in two rows that --sample chooses. One of them is in the next table.
table     The levels of one library with tokens, in docs/reference/figures.md, equal those of new checks.
defences  The table of the defences equals new runs. Only its page has the SQL that `check` prints.
shops     The table of the flash sales equals new runs, and the results of real servers.
tokens    The tables of the store's token and of the version column equal new hunts and searches. Only --all and --row run them.

The last five parts write their tables with --write. --row names single rows, and --all takes all. Other tests compare:

.ci/rust-guide                the Rust code of the README and docs/rust.md, and its traces
cargo test --workspace        scenario-keys.md, the models' results in models/redis/FIDELITY.md, and the answers to the lab's tasks
tests/real/databases          the Django shop's command, report and fix in docs/try.md
examples/bring-your-own-lock  the doctest and the failing claim in its README

No test compares CPU times, measurements of real products, the READMEs of hunt-at-scale and spring-shop, or numbers in sentences.
"""

import argparse
import sys
from pathlib import Path

import commands
import defences
import evidence
import fixes
import links
import quotes
import readme
import report
import shops
import table
import tokens
from choice import Choice, read_part
from pages import CHECKOUT
from program import Program, cpu_seconds


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART")
    parser.add_argument("--fencepost", type=Path, default=CHECKOUT / "target/debug/fencepost", metavar="FILE")
    parser.add_argument("--page", default="", metavar="PATH", help="runs only the commands of the pages whose paths begin so")
    parser.add_argument("--all", action="store_true", help="also computes the results that are too slow for CI")
    parser.add_argument("--row", action="append", default=[], metavar="NAME", help="such as redisson@sentinel; it can be repeated")
    parser.add_argument("--part", type=read_part, default=slice(None), metavar="K/N", help="computes only a part of the rows")
    parser.add_argument("--sample", default="", metavar="TEXT", help="chooses the rows of the tables")
    parser.add_argument("--write", action="store_true", help="writes the rows of a table: all, or those of --row")
    options = parser.parse_args()
    if (options.write or options.row) and options.parts not in (["report"], ["table"], ["defences"], ["shops"], ["tokens"]):
        parser.error("--write and --row need one of the parts report, table, defences, shops and tokens")
    choice = Choice(options.row, options.all, options.part, options.sample, options.write)
    fencepost = Program(options.fencepost.resolve())
    parts = {
        "links": links.problems,
        "names": lambda: commands.unknown_names(fencepost),
        "quotes": quotes.problems,
        "commands": lambda: commands.problems(fencepost, options.page),
        "libraries": lambda: [*table.differences_from_report(), *evidence.problems()],
        "readme": lambda: readme.problems(fencepost),
        "fixes": lambda: fixes.problems(fencepost, choice),
        "report": lambda: report.problems(fencepost, choice),
        "table": lambda: table.problems(fencepost, choice),
        "defences": lambda: defences.problems(fencepost, choice),
        "shops": lambda: shops.problems(fencepost, choice),
        "tokens": lambda: tokens.problems(fencepost, choice),
    }
    if unknown := set(options.parts) - set(parts):
        parser.error(f"there is no part {', '.join(unknown)} (there are: {', '.join(parts)})")
    failed = False
    for name in options.parts or parts:
        before = cpu_seconds()
        problems = list(parts[name]())
        print(*problems, f"{name}: {len(problems)} problems, {cpu_seconds() - before:.0f} s of CPU time", sep="\n", flush=True)
        failed |= bool(problems)
    return int(failed)


sys.exit(main())
