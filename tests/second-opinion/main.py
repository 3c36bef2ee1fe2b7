"""Gives a second opinion on `fencepost check`: it attacks answers that pass, within their own limits."""

import argparse
import multiprocessing
import shutil
import signal
import sys
from collections import Counter, deque
from collections.abc import Iterator
from multiprocessing.pool import AsyncResult
from pathlib import Path

from opinion import FAILED, QUESTIONS, REFUSED, TALLY, WRONG_LEVEL, WRONG_MARGIN, Opinion, Settings, form
from program import locks_by_servers
from questions import WEIGHTS

# The run ends after this many drawn locks for each wanted question, even if `check` passes too few.
DRAWS_PER_QUESTION = 4


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="the program fencepost")
    parser.add_argument("seed", type=int)
    parser.add_argument("count", type=int, help="the number of questions")
    parser.add_argument("--first", type=int, default=0, metavar="N", help="the number of the first question")
    parser.add_argument("--effort", type=float, default=1, metavar="X", help="a factor for the length of each attack")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="a folder for the counterexamples")
    parser.add_argument("--on", choices=list(WEIGHTS), metavar="SERVERS", help="one of %(choices)s")
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="the number of questions at the same time")
    given = parser.parse_args()
    for name in ("count", "effort", "jobs"):
        if not 0 < getattr(given, name) < float("inf"):
            parser.error(f"{name} must be a number above 0")
    path = shutil.which(given.program)
    if not path:
        parser.error(f"there is no program `{given.program}`")
    # The program runs in a temporary folder.
    given.program = str(Path(path).absolute())
    return given


def end_in_order_on_signals() -> None:
    """An exception stops the running fencepost and removes its folder. The default action does neither."""
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))


def start_worker() -> None:
    end_in_order_on_signals()
    # The main process gets an interrupt too, and ends the workers.
    signal.signal(signal.SIGINT, lambda *_: None)


def opinions(settings: Settings, first: int, count: int, jobs: int) -> Iterator[Opinion]:
    """Yields in order. It starts only the questions that one process would also come to."""
    numbers = deque(range(first, first + DRAWS_PER_QUESTION * count))
    started: deque[AsyncResult[Opinion]] = deque()
    with multiprocessing.Pool(jobs, start_worker) as pool:
        while count and (numbers or started):
            while numbers and len(started) < count:
                started.append(pool.apply_async(form, (settings, numbers.popleft())))
            opinion = started.popleft().get()
            count -= opinion.tally[QUESTIONS]
            yield opinion
        pool.close()
        pool.join()


def exit_code(tally: Counter[str]) -> int:
    if tally[WRONG_LEVEL] or tally[WRONG_MARGIN]:
        return 1
    return 2 if tally[REFUSED] or tally[FAILED] or not tally[QUESTIONS] else 0


def main() -> int:
    given = arguments()
    end_in_order_on_signals()
    locks = locks_by_servers(given.program)
    if missing := [on for on in ([given.on] if given.on else WEIGHTS) if on not in locks]:
        print(f"`{given.program} check` lists no lock on {', '.join(missing)}", file=sys.stderr)
        return 2
    if given.keep:
        given.keep.mkdir(parents=True, exist_ok=True)
    settings = Settings(given.program, locks, given.seed, given.effort, given.on)
    tally: Counter[str] = Counter()
    for opinion in opinions(settings, given.first, given.count, given.jobs):
        if given.keep:
            for name, text in opinion.counterexamples.items():
                (given.keep / name).write_text(text)
        print("\n".join(opinion.lines), flush=True)
        tally += opinion.tally
    print("\n".join(f"{tally[what]:7} {what}" for what in TALLY))
    return exit_code(tally)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(128 + signal.SIGINT)
