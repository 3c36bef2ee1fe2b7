"""Calls the program `fencepost`, and counts what the calls cost."""

import json
import re
import subprocess
import tomllib
from collections import defaultdict
from pathlib import Path

from answer import Answer, Unreadable, parse, until_cures
from scenario import Table, to_toml

# The start of a process takes as long as this many events.
CALL_COST = 6000
TIMEOUT_S = 900


class Refused(Exception):
    """fencepost did not accept its input."""


class Failed(Exception):
    """`fencepost check` crashed, or its answer cannot be read."""


def locks_by_servers(path: str) -> dict[str, list[str]]:
    text = subprocess.run([path, "check"], capture_output=True, text=True, check=True).stdout
    locks = defaultdict(list)
    for name, servers in re.findall(r"^  (\S+) .*; on (.*)$", text, re.MULTILINE):
        for on in servers.split(", "):
            locks[on].append(name)
    return dict(locks)


def violations(verdict: Table) -> set[str]:
    return {it["kind"] for it in verdict["violations"]}


class Program:
    """The cost counts events and not time, so that a seed gives the same attacks on every machine."""

    def __init__(self, path: str, folder: Path) -> None:
        self.path, self.folder = path, folder
        self.cost = self.runs = self.checks = 0

    def run(self, scenario: Table) -> Table:
        verdict = json.loads(self._call("run", scenario, "--format", "json"))
        self.count(verdict["events"], 1)
        return verdict

    def trace(self, scenario: Table) -> tuple[Table, list[str]]:
        """Returns the head and the records. The records stay text, because callers need few of them."""
        lines = self._call("run", scenario, "--format", "jsonl").splitlines()
        self.cost += 3 * len(lines)
        return json.loads(lines[0]), lines[1:-1]

    def search(self, command: str, scenario: Table, *options: str) -> Table:
        """Calls `hunt` or `exhaust`. The caller counts the events, since the two reports differ."""
        return json.loads(self._call(command, scenario, *options, "--jobs", "1", "--format", "json"))

    def count(self, events: int, runs: int) -> None:
        self.cost += events
        self.runs += runs

    def check(self, words: list[str]) -> tuple[Answer, Table]:
        """Returns the answer and the scenario of `--out`. It stops the program before the cures."""
        self.checks += 1
        out, errors = self.folder / "asked.toml", self.folder / "errors.txt"
        out.unlink(missing_ok=True)
        command = [self.path, "check", *words, "--full", "--jobs", "1", "--out", out.name]
        with (
            errors.open("w") as stderr,
            subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, stderr=stderr, text=True) as child,
        ):
            try:
                text = until_cures(child.stdout or [])
            finally:
                child.kill()
        if not text:
            why = _one_line(errors.read_text())
            # The exit code is no evidence, because the signal can come before the program has ended.
            raise Refused(why) if why.startswith("error:") else Failed(f"no answer: {why}")
        try:
            return parse(text), tomllib.loads(out.read_text())
        except (Unreadable, FileNotFoundError) as why:
            raise Failed(str(why)) from why

    def _call(self, command: str, scenario: Table, *options: str) -> str:
        # A relative name keeps the temporary folder out of the error messages.
        name = "run.toml"
        (self.folder / name).write_text(to_toml(scenario))
        self.cost += CALL_COST
        words = [self.path, command, name, *options]
        try:
            done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=TIMEOUT_S)
        except subprocess.TimeoutExpired as late:
            raise Refused(f"`{command}` did not end within {TIMEOUT_S} s") from late
        if done.returncode not in (0, 1, 4):
            raise Refused(f"`{command}` ended with {done.returncode}: {_one_line(done.stderr)}")
        return done.stdout


def _one_line(text: str) -> str:
    return " ".join(text.split())[:600]
