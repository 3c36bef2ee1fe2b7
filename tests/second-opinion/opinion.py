"""Asks one question, attacks the answer, and words the result."""

import tempfile
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

from attack import Attack
from program import Failed, Program, Refused
from questions import NoQuestion, Question, ask, command
from scenario import Table, to_toml
from times import show

QUESTIONS = "questions"
SKIPPED = "drawn locks that did not pass"
CHECKS = "calls of check"
RUNS = "runs"
WRONG_LEVEL = "questions with a wrong level"
WRONG_MARGIN = "questions with a wrong margin"
REFUSED = "attacks that fencepost refused"
FAILED = "checks without a readable answer"
TALLY = [QUESTIONS, SKIPPED, CHECKS, RUNS, WRONG_LEVEL, WRONG_MARGIN, REFUSED, FAILED]


@dataclass(frozen=True)
class Settings:
    program: str
    locks: dict[str, list[str]]
    seed: int
    effort: float
    on: str | None


@dataclass
class Opinion:
    name: str
    lines: list[str] = field(default_factory=list)
    tally: Counter[str] = field(default_factory=Counter)
    counterexamples: dict[str, str] = field(default_factory=dict)  # the text for each file name


def form(settings: Settings, number: int) -> Opinion:
    """The result depends on no other question, so any process can work on it."""
    opinion = Opinion(f"{settings.seed}-{number}")
    rng = Random(f"{settings.seed}/{number}")
    with tempfile.TemporaryDirectory() as folder:
        program = Program(settings.program, Path(folder))
        try:
            question = ask(program, settings.locks, rng, settings.on)
        except NoQuestion as why:
            opinion.tally[SKIPPED] = 1
            opinion.lines.append(f"{opinion.name} skipped, {why}")
        except Failed as why:
            opinion.tally[FAILED] = 1
            opinion.lines.append(f"{opinion.name} FAILED, {why}")
        else:
            opinion.tally[QUESTIONS] = 1
            _attack(opinion, program, question, rng, settings.effort)
            head = f"{opinion.name} {question.level.word} ({program.runs} runs): {command(question.words)}"
            opinion.lines.insert(0, head)
    opinion.tally.update({CHECKS: program.checks, RUNS: program.runs})
    return opinion


def _attack(opinion: Opinion, program: Program, question: Question, rng: Random, effort: float) -> None:
    def refused(way: str, why: Refused) -> None:
        opinion.tally[REFUSED] += 1
        opinion.lines.append(f"  REFUSED: {way}: {why}")

    def wrong(what: str, text: str, suffix: str, scenario: Table) -> None:
        opinion.tally[what] = 1
        opinion.lines.append(f"  {text}")
        comments = f"# {command(question.words)}\n# {text}\n"
        opinion.counterexamples[f"{opinion.name}{suffix}.toml"] = comments + to_toml(scenario)

    try:
        attack = Attack(program, question, rng)
    except Refused as why:
        refused("the run without faults", why)
        return
    for way, budget in attack.ways():
        try:
            way(effort * budget)
        except Refused as why:
            refused(way.__name__, why)

    if found := attack.wrong_level:
        levels = f"{question.level.word}, but a run within the limits {found.level.word}"
        faults = "; ".join(found.faults) or "no fault"
        wrong(WRONG_LEVEL, f"WRONG LEVEL: check says {levels} ({found.way}): {faults}", "", found.scenario)
    for (fault, goal), it in attack.wrong_margins.items():
        printed = show(it.printed) if it.printed else "none"
        text = f"WRONG MARGIN: {fault}, {goal}: check says {printed}, but {show(it.size)} is enough at {it.event}"
        wrong(WRONG_MARGIN, text, f"-{fault}-{goal.replace(' ', '-')}", it.scenario)
