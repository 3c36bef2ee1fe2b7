"""Tests that the manual is true. Without the name of a part, all parts run.

links     Each link, anchor and path of a page exists, also those in the code and on the site.
sizes     The guide and the changelog stay short.
names     Each command in a sentence has only options that exist, and each scenario in a table exists.
quotes    Python code and the counts of the drivers are those of their files.
commands  Each `fencepost` command in a `sh` or `console` block ends with exit code 0, or as its comment says
          (`# exit code 1`). It prints the lines that follow it, in their order. `…` stands for any text.
table     The README's table has the answers of `fencepost check`.
"""

import argparse
import sys
from pathlib import Path

import commands
import links
import quotes
import table
from pages import CHECKOUT, sizes


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART")
    parser.add_argument("--fencepost", type=Path, default=CHECKOUT / "target/long/fencepost", metavar="FILE")
    parser.add_argument("--page", default="", metavar="PATH", help="runs only the commands of the pages whose paths begin so")
    parser.add_argument("--write", action="store_true", help="writes the table into the README")
    options = parser.parse_args()
    fencepost = options.fencepost.resolve()
    parts = {
        "links": links.problems,
        "sizes": sizes,
        "names": lambda: commands.unknown_names(fencepost),
        "quotes": quotes.problems,
        "commands": lambda: commands.problems(fencepost, options.page),
        "table": lambda: table.problems(fencepost, options.write),
    }
    if unknown := set(options.parts) - set(parts):
        parser.error(f"there is no part {', '.join(unknown)} (there are: {', '.join(parts)})")
    failed = False
    for name in options.parts or parts:
        problems = list(parts[name]())
        print(*problems, f"{name}: {len(problems)} problems", sep="\n", flush=True)
        failed |= bool(problems)
    return int(failed)


sys.exit(main())
