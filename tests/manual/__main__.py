"""Tests that the manual is true. Without the name of a part, all parts run.

links     Each link, anchor and path of a page exists, also those in the code and on the site.
sizes     The guide and the changelog stay short.
names     Each command in a sentence has only options that exist, and each scenario in a table exists.
quotes    Python code and the counts of the drivers are those of their files.
commands  Each `fencepost` command in a `sh` or `console` block ends with exit code 0, or as its comment says
          (`# exit code 1`). It prints the lines that follow it, in their order. `…` stands for any text.
          `.ci/tries` runs those that the workflow in docs/ci.md has too.
figures   A number in a sentence or a table is that of an output or a source file, if a comment of its page names it.
          figures.py has the form.
report    The lock report has a row for each library on each of its servers. Those of the README and of `report.SAMPLE` have
          the levels, the lease, the margins and the cases of new answers. With --all, the page equals that of `fencepost check --all`.
table     The README's table agrees with the lock report, and its other cells with new answers.

CI runs without --all. Other tests compare:

.ci/own-lock                  the Rust code of the README and docs/rust.md, and its traces
cargo test                    scenario-keys.md, the models' results in releases.md, and the answers in docs/class.md
tests/real/databases          the report in examples/django-shop/README.md
examples/bring-your-own-lock  the doctest and the failing claim in its README

No test compares CPU times, measurements of real products, the READMEs of hunt-at-scale and spring-shop, or other numbers that no
comment names, such as advice and ratios in words ("half", "twice"). A comment that names a constant checks its value, not its use.
"""

import argparse
import sys
from pathlib import Path

import commands
import figures
import links
import quotes
import report
import table
from pages import CHECKOUT, sizes
from program import Program, cpu_seconds


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART")
    parser.add_argument("--fencepost", type=Path, default=CHECKOUT / "target/long/fencepost", metavar="FILE")
    parser.add_argument("--page", default="", metavar="PATH", help="runs only the commands of the pages whose paths begin so")
    parser.add_argument("--all", action="store_true", help="also computes the results that are too slow for CI")
    parser.add_argument("--write", action="store_true", help="writes the table into the README")
    options = parser.parse_args()
    fencepost = Program(options.fencepost.resolve())
    parts = {
        "links": links.problems,
        "sizes": sizes,
        "names": lambda: commands.unknown_names(fencepost),
        "quotes": quotes.problems,
        "commands": lambda: commands.problems(fencepost, options.page),
        "figures": lambda: figures.problems(fencepost),
        "report": lambda: report.problems(fencepost, options.all),
        "table": lambda: table.problems(fencepost, options.write),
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
