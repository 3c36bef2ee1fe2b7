"""Runs the commands of the manual, and compares the outputs that it quotes."""

import re
import shutil
import tempfile
from pathlib import Path

from pages import CHECKOUT, blocks, files, manual, read, rows


def commands(page):
    """Yields each command with its exit code and its quoted lines."""
    for block in blocks(page, "sh", "console"):
        is_session = block.startswith("$ ")
        for step in re.split(r"^\$ " if is_session else r"\n", block, flags=re.MULTILINE):
            if step.startswith("fencepost "):
                line, *quoted = step.splitlines()
                command, _, comment = line.partition(" #")
                code = re.search(r"exit code (\d+)", comment)
                yield command.strip(), int(code[1]) if code else 0, quoted


def first_missing(quoted, output):
    printed = iter(output.splitlines())
    for line in quoted:
        pattern = ".*".join(map(re.escape, line.split("…")))
        if line != "…" and not any(re.fullmatch(pattern, it) for it in printed):
            return line
    return None


def problems(fencepost, prefix):
    ran = set()
    for page in (page for page in manual() if page.startswith(prefix)):
        # The commands of a page share a folder: later ones read what earlier ones have written.
        with tempfile.TemporaryDirectory() as folder:
            shutil.copytree(CHECKOUT / "examples/try", folder, dirs_exist_ok=True)
            for command, code, quoted in commands(page):
                done = fencepost.run(command, folder)
                ran.add(command)
                if done.returncode != code:
                    yield f"{page}: {command}: exit code {done.returncode}, not {code}\n{done.stdout}{done.stderr}"
                elif (line := first_missing(quoted, done.stdout)) is not None:
                    yield f"{page}: {command} does not print: {line}\n{done.stdout}"
    print(f"{len(ran)} commands ran")
    if not ran:
        yield f"no page under `{prefix}` has a command"


def unknown_names(fencepost):
    """Covers the commands that cannot run as they stand: they have placeholders, or serve until Ctrl-C."""

    def options(command):
        done = fencepost.run(f"fencepost {command} --help")
        return {command, *re.findall(r"--[a-z-]+", done.stdout)} if done.returncode == 0 else set()

    scenarios = {Path(name).stem for name in files("seeds/*/*.toml")}
    for page in [*manual(), "CONTRIBUTING.md", "CHANGELOG.md"]:
        lines = re.findall(r"`(fencepost [^`]+)`", read(page)) + "".join(blocks(page, "text")).splitlines()
        for found in filter(None, (re.match(r"fencepost ([a-z]+)(.*?)( -- | #|$)", line) for line in lines)):
            for word in {found[1], *re.findall(r"--[a-z-]+", found[2])} - options(found[1]):
                yield f"{page}: {found[0]}: there is no `{word}`"
        for row in rows(page):
            for name in set(re.findall(r"`(\w+-[\w-]+)`", row.get("scenario", ""))) - scenarios:
                yield f"{page}: there is no scenario `{name}`"
