"""Draws known results for `.ci/run known-results`, and runs them within a budget."""

import multiprocessing
import os
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import suppress
from multiprocessing.connection import Connection
from pathlib import Path

from choice import drawn

from .suites import Program

# Seconds of CPU time, with the installations. Once a program is judged, no other begins after the first limit. Each stops at the second.
LAST_START, BUDGET = 15, 60
# A download that hangs takes no CPU time.
MOST_ELAPSED = 240
TURNS = ["drivers", "programs", "more programs"]


def is_small(program: Program) -> bool:
    return program.name.startswith("programs/")


def order(text: str, programs: list[Program]) -> list[Program]:
    """Returns all small programs in a drawn order. If the drivers have their turn, the rows of one come first."""

    def shuffled(some: list[Program]) -> list[Program]:
        named = {it.name: it for it in some}
        return [named[name] for name in drawn(text, named, len(named))]

    small = shuffled([it for it in programs if is_small(it)])
    drivers = shuffled([it for it in programs if it.rows])
    has_turn = not small or drawn(text, TURNS, 1) == ["drivers"]
    return (shuffled(drivers[0].rows) if drivers and has_turn else []) + small


def cpu_seconds(pid: int) -> float:
    """Returns the time of a process and of its descendants. Source: proc(5)."""
    try:
        ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]
        children = [int(it) for file in Path(f"/proc/{pid}/task").glob("*/children") for it in file.read_text().split()]
    except OSError:
        return 0
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK") + sum(map(cpu_seconds, children))


def work(program: Program, fencepost: str, answer: Connection) -> None:
    os.setpgid(0, 0)
    # This process outlives the signal, so that fencepost can remove its servers and files.
    signal.signal(signal.SIGTERM, lambda *_: None)
    try:
        answer.send(program.run(fencepost))
    except subprocess.CalledProcessError as error:
        # Only installations and builds raise this error.
        answer.send(f"it could not be installed: {error}")
    except (Exception, SystemExit) as error:
        answer.send([f"it did not run: {error}"])


def run_one(program: Program, fencepost: str, cpu_limit: float, deadline: float) -> list[str] | str:
    """Returns what is wrong, or the reason why the program is not judged."""
    answer, other_end = multiprocessing.Pipe(duplex=False)
    worker = multiprocessing.get_context("fork").Process(target=work, args=(program, fencepost, other_end))
    worker.start()
    other_end.close()
    try:
        while not answer.poll(0.5):
            if cpu_seconds(os.getpid()) > cpu_limit or time.monotonic() > deadline:
                return "it takes too long for a sample"
        return answer.recv()
    finally:
        for ending in signal.SIGTERM, signal.SIGKILL:
            with suppress(ProcessLookupError):
                os.killpg(worker.pid, ending)
            worker.join(5)


def results(programs: list[Program], fencepost: str) -> Iterator[tuple[Program, list[str] | str, float]]:
    start, is_any_judged, has_run_out = cpu_seconds(os.getpid()), False, False
    for program in programs:
        before = cpu_seconds(os.getpid())
        if is_any_judged and before > start + LAST_START:
            return
        # The other rows of a driver would take as long.
        if has_run_out and not is_small(program):
            continue
        result = run_one(program, fencepost, before + BUDGET, time.monotonic() + MOST_ELAPSED)
        has_run_out |= isinstance(result, str)
        is_any_judged |= not isinstance(result, str)
        yield program, result, cpu_seconds(os.getpid()) - before


def run(programs: list[Program], fencepost: str) -> bool:
    """Returns whether a result was wrong, or none was judged."""
    # `.ci/run` stops a lane by its process group, which the workers have left.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    words = []
    for program, result, seconds in results(programs, fencepost):
        word, lines = ("not judged", [result]) if isinstance(result, str) else ("WRONG" if result else "ok", result)
        print(f"{word} {program.name}, {seconds:.0f} s of CPU time", *lines, sep="\n", flush=True)
        words.append(word)
    print(f"{words.count('ok')} passed, {words.count('WRONG')} failed, {words.count('not judged')} not judged")
    return "WRONG" in words or "ok" not in words
