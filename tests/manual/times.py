"""Measures the CPU times of `check` with an installed program, and writes them into docs/reference/figures.md.

    cargo install --locked --path sim --root /tmp/installed
    python3 tests/manual/times.py /tmp/installed/bin/fencepost

Run it on an idle machine. It takes a few minutes.
"""

import argparse
from pathlib import Path

from pages import table_problems
from program import Program, cpu_seconds

PAGE = "docs/reference/figures.md"
HEAD = "| `LOCK` | with `--set work=2s` | without it |\n|---|--:|--:|\n"
LOCKS = "redis-py@redis", "redisson@redis", "redisson@sentinel", "redsync@independent", "curator@zookeeper"


def is_installed(program: Path) -> bool:
    """The builds of the tests have other profiles, and so other times. `cargo install` leaves a record beside `bin/`."""
    record = program.parent.parent / ".crates.toml"
    return program.is_file() and record.is_file() and '"fencepost ' in record.read_text(encoding="utf-8")


def measure(fencepost: Program, command: str) -> str:
    before = cpu_seconds()
    done = fencepost.run(command)
    if done.returncode not in (0, 1):
        raise SystemExit(f"{command}: exit code {done.returncode}\n{done.stderr}")
    seconds = cpu_seconds() - before
    return f"{seconds:.{int(seconds < 10)}f} s"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    program = parser.parse_args().program.resolve()
    if not is_installed(program):
        parser.error(f"`cargo install` has not installed {program}")
    fencepost = Program(program)
    rows = [[f"`{lock}`", *(measure(fencepost, f"fencepost check {lock}{work}") for work in (" --set work=2s", ""))] for lock in LOCKS]
    list(table_problems(PAGE, HEAD, [row[0] for row in rows], rows, write=True))


if __name__ == "__main__":
    main()
