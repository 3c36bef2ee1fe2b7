"""Applies the fix that `check` prints for drawn libraries and settings, and then takes each of its parts out."""

import json
import re
import shlex
import tomllib
from collections.abc import Iterator

from choice import Choice, drawn
from pages import files, read
from program import Program

COUNT = 12
LIBRARIES = ["redis-py", "python-redis-lock", "redislock", "laravel", "redisson", "redsync", "kazoo", "dynamodb-lock-client"]
TIMES = [("10s", "2s"), ("10s", "12s"), ("6s", "20s"), ("20s", "19s")]
MORE = ["", " --set clients=2", " --set shop.retries=1", " --assume pause=20s,cut=1s,clock=1s,late-write=1s,outages=never"]
QUESTIONS = [f"{it} --set lease={lease} --set work={work}{more}" for it in LIBRARIES for lease, work in TIMES for more in MORE]
SAFE = "holds", "overlaps"


def command(question: str, settings: list[str]) -> str:
    return f"fencepost check {question}" + "".join(f" --set {shlex.quote(it)}" for it in settings)


def parts_of(settings: list[str]) -> list[tuple[str, ...]]:
    """Keeps the settings of one cure together."""
    cures = [it for name in files("models/*catalogue.toml") for it in tomllib.loads(read(name))["cure"]]
    keys_of_cures = [[it.split("=")[0] for it in cure["settings"]] for cure in cures]
    parts = []
    while keys := [it.split("=")[0] for it in settings]:
        count = max((len(it) for it in keys_of_cures if it == keys[: len(it)]), default=1)
        parts, settings = [*parts, tuple(settings[:count])], settings[count:]
    return parts


def failure(fencepost: Program, check: str) -> str | None:
    calm = json.loads(fencepost.run(f"{check} --run no-fault --format json").stdout)
    if calm["violations"] or not calm["sold"]:
        return "fails without a fault"
    level = fencepost.run(f"{check} --accept overlaps", until="level:").stdout.split()[-1]
    return None if level in SAFE else level


def problems_of(fencepost: Program, question: str) -> Iterator[str]:
    answer = fencepost.run(command(question, [])).stdout
    printed = re.search(r"^(?:Confirm the fix|This check has the fix).*\n(.*)", answer.replace("\\\n", ""), re.MULTILINE)
    if not printed:
        yield f"{question}: the answer has no command with a fix:\n{answer}"
        return
    words = shlex.split(printed[1])
    settings = [value for option, value in zip(words, words[1:]) if option == "--set"][question.count("--set") :]
    if why := failure(fencepost, command(question, settings)):
        yield f"{question}: with {settings}: {why}"
    parts = parts_of(settings)
    assert len(parts) == answer.count("\nFix"), f"{parts} are not the parts of this answer:\n{answer}"
    without = {part: failure(fencepost, command(question, [it for it in settings if it not in part])) for part in parts}
    print(f"{question}: without {without}", flush=True)
    yield from (f"{question}: the fix does not need {part}" for part, why in without.items() if why in (None, "not-judged"))
    if "A version column is enough" in answer:
        rest = [it for it in settings if not it.startswith(("shop.token_from", "shop.fencing"))]
        if why := failure(fencepost, command(question, [*rest, "shop.token_from=version"])):
            yield f"{question}: with a version column: {why}"


def problems(fencepost: Program, choice: Choice) -> Iterator[str]:
    for question in choice.rows(drawn(choice.sample, QUESTIONS, COUNT), []):
        yield from problems_of(fencepost, question)
