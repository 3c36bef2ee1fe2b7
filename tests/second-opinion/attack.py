"""Looks for runs that contradict the answer to a question."""

import re
import tomllib
from collections.abc import Callable
from dataclasses import dataclass
from random import Random

import faults
import ruled_out
from answer import SIZED_FAULTS
from levels import GOALS, Level, level_of
from moments import Moments
from program import Program, violations
from questions import Question
from scenario import Table
from stage import Fault, Run, Stage
from times import US, S, nanos, show

# A margin is wrong if a fault below this part of it shows its result.
TOLERANCE = 0.9
# `check` tries faults of this size at least, and calls a lock stuck after this time.
TEN_MINUTES = 600 * S
PATIENT_JUDGE: Table = {"judge": {"stuck_after": show(TEN_MINUTES)}}
SEEDS_PER_HUNT = 40


@dataclass(frozen=True)
class WrongLevel:
    level: Level
    way: str
    scenario: Table
    faults: list[str]


@dataclass(frozen=True)
class WrongMargin:
    size: int
    printed: int | None
    scenario: Table
    event: str


class Attack:
    def __init__(self, program: Program, question: Question, rng: Random) -> None:
        self.program, self.question, self.rng = program, question, rng
        self.stage = Stage(program, question)
        self.wrong_level: WrongLevel | None = None
        self.wrong_margins: dict[tuple[str, str], WrongMargin] = {}  # by fault and goal
        # A run that confirms a stuck lock is long, so a question gets few of them.
        self.long_runs_left = 3

    def ways(self) -> list[tuple[Callable[[float], None], float]]:
        """Returns each way of attack with its budget of events at effort 1."""
        return [(self.undercut, 1.5e6), (self.hunt, 1.2e6), (self.exhaust, 0.3e6), (self.place, 2.4e6)]

    def undercut(self, budget: float) -> None:
        """Places one fault that is smaller than its margin."""
        rng, stage, end = self.rng, self.stage, self.program.cost + budget
        while self.program.cost < end:
            calm = stage.draw_run(rng)
            moments = Moments(self.program, stage, calm, 0, calm.window)
            for _ in range(16):
                name = rng.choice(["pause", "pause", "cut", "cut", "cut", "cut", "clock", "late-write"])
                margin = self.question.answer.margins[name][rng.choice(list(GOALS))]
                if margin and margin <= 5 * stage.lease:
                    size = margin * rng.choice([0.89, 0.89, 0.89, rng.uniform(0.3, 0.89)])
                else:
                    size = stage.lease * rng.uniform(0.3, 2.5)
                moment = moments.draw(rng, before_write=name == "late-write")
                if moment and self.program.cost < end:
                    self._judge_margin(stage.with_faults(calm, faults.sized(stage, rng, name, size, moment)))

    def hunt(self, budget: float) -> None:
        """Runs the random faults of `check --out` with other seeds, holds and times between orders."""
        end, seed = self.program.cost + budget, 1000
        while self.program.cost < end:
            scenario = self.stage.draw_run(self.rng).scenario | PATIENT_JUDGE
            scenario |= {"random_faults": self._draw_random_faults(), "duration": self.stage.duration(leases=4)}
            report = self.program.search("hunt", scenario, "--seeds", f"{seed}..{seed + SEEDS_PER_HUNT}")
            self.program.count(report["events"], SEEDS_PER_HUNT)
            seed += SEEDS_PER_HUNT
            for violation, first in report["first"].items():
                level = level_of([violation])
                if level > (self.wrong_level.level if self.wrong_level else self.question.level):
                    one = scenario | {"seed": first}
                    planned = zip(self.program.trace(one)[0]["faults"], self.program.run(one)["faults"])
                    begun = [text for text, it in planned if it["fired"] or it["at_ms"] is not None]
                    if not ruled_out.drawn(self.stage, begun, self.question.never):
                        self._found(WrongLevel(level, "hunt", one, begun))

    def exhaust(self, budget: float) -> None:
        """Tries one fault at each change of a short sale. The command has no limits, so it gets no fault with a size."""
        cases = {
            "drop-connection": {"connection-reset"},
            "failover": {"planned-failover"},
            "crash": {"holder-killed", "server-killed"},
            "power-loss": {"holder-host-lost", "server-power-loss"},
        }
        never = self.question.never
        kinds = [it for it in self.question.scenario["random_faults"]["kinds"] if it in cases and not cases[it] & never]
        if not kinds:
            return
        scenario = self.stage.draw_run(self.rng).scenario | PATIENT_JUDGE
        scenario["duration"] = self.stage.duration(leases=3)
        scenario["shop"]["stock"] = 2

        def first_shard(shards: int) -> Table:
            options = ["--kinds", ",".join(kinds), "--at-changes", "--shard", f"1/{shards}"]
            return self.program.search("exhaust", scenario, *options)

        events = 2 * first_shard(1000)["placements"] * self.program.run(scenario)["events"]
        report = first_shard(1 + int(events / budget))
        self.program.count(report["counts"]["events"], report["counts"]["seeds"])
        for violation, first in report["first"].items():
            level, texts = level_of([violation]), first["faults"]
            # No case of `check` lets the store fail.
            hits_store = any(re.match(r"(crash|power-loss|drop-connection) (store|orders)", it) for it in texts)
            if level > self.question.level and not hits_store and not ruled_out.drawn(self.stage, texts, never):
                self._found(WrongLevel(level, "exhaust", tomllib.loads(first["toml"]), texts))

    def place(self, budget: float) -> None:
        """Places up to four faults, each at an event of the run with the faults before it."""
        rng, stage, end = self.rng, self.stage, self.program.cost + budget
        while self.program.cost < end:
            run = stage.draw_run(rng)
            begin, until, client = 0, run.window, None
            for depth in range(1, 5):
                moments = Moments(self.program, stage, run, begin, until)
                children = []
                for _ in range(5):
                    more = self._draw_next(run, moments, client)
                    if not more or self.program.cost >= end:
                        continue
                    child = stage.with_faults(run, more)
                    if not ruled_out.placed(child, self.question.never):
                        children.append((self._promise(self._judge(child)), child, more[0]))
                wrong = self.wrong_level
                if not children or (wrong and wrong.level == Level.LOSES_DATA and len(wrong.faults) <= depth):
                    break
                _, run, last = max(children, key=lambda it: it[0])
                client, begin = last.client, last.at
                until = begin + 2 * last.size + run.hold + stage.lease * rng.choice([0.05, 0.5, 1.2])

    def _draw_next(self, run: Run, moments: Moments, client: str | None) -> list[Fault]:
        """A run has each sized fault once, since a limit is for the sum. It has one case at most."""
        rng = self.rng
        used = {it.name if it.name in SIZED_FAULTS else "case" for it in run.faults}
        names = ["pause", "pause", "cut", "cut", "late-write", "clock", "case", "case", "case"]
        name = rng.choice([it for it in names if it not in used])
        moment = moments.draw(rng, client if rng.random() < 0.8 else None, before_write=name == "late-write")
        if not moment:
            return []
        if name == "case":
            return faults.case(self.stage, self.question, rng, moments, moment)
        size: float | None = self.question.limits.get(name)
        if size is None:
            size = self.stage.lease * rng.choice([0.3, 0.7, 1.1, 1.6, 3])
        if name in ("pause", "cut"):
            size = min(size, self._longest_stop())
        return faults.sized(self.stage, rng, name, size if rng.random() < 0.8 else size * rng.uniform(0.3, 1), moment)

    def _longest_stop(self) -> float:
        """A longer pause or cut can end the lease of a waiting client, which is the case `waiter-paused`."""
        return 0.6 * self.stage.lease if "waiter-paused" in self.question.never else float("inf")

    def _promise(self, verdict: Table) -> float:
        """Rates a run for further faults. An overlap comes closest to a failure, and a long wait next."""
        wait = ((verdict["waits"] or {}).get("idle_us") or 0) * US
        return level_of(violations(verdict)) + self.rng.random() + min(wait / self.stage.lease, 0.3)

    def _draw_random_faults(self) -> Table:
        """Leaves out what the user has ruled out, so that fewer runs are in vain."""
        rng, never = self.rng, self.question.never
        table = self.question.scenario["random_faults"] | {"pairs": rng.random() < 0.5, "max": rng.choice([2, 3, 4])}
        kinds = {"planned-failover": "failover", "connection-reset": "drop-connection"}
        useless = set()
        if never & {"server-killed", "server-power-loss", "master-cut-off"} and rng.random() < 0.6:
            table["on"] = "clients"
            kinds |= {"holder-killed": "crash", "holder-host-lost": "power-loss"}
            useless = {"failover", "slow-disk"}
        else:
            kinds |= {"server-killed": "crash", "server-power-loss": "power-loss"}
        useless |= {kind for case, kind in kinds.items() if case in never}
        return table | {"kinds": [it for it in table["kinds"] if it not in useless]}

    def _judge_margin(self, run: Run) -> None:
        fault, shown = run.faults[0], violations(self.program.run(run.scenario))
        for goal, kinds in GOALS.items():
            printed = self.question.answer.margins[fault.name][goal]
            known = self.wrong_margins.get((fault.name, goal))
            if shown & kinds and fault.size < (known.size if known else TOLERANCE * (printed or TEN_MINUTES)):
                self.wrong_margins[fault.name, goal] = WrongMargin(fault.size, printed, run.scenario, fault.event)
        is_allowed = fault.size <= min(self.question.limits.get(fault.name, fault.size), self._longest_stop())
        if is_allowed and level_of(shown, counts_stuck=True) > self.question.level:
            self._judge(run)

    def _judge(self, run: Run) -> Table:
        """Judges a run within the limits, and returns its verdict."""
        verdict = self.program.run(run.scenario)
        level = level_of(violations(verdict))
        known = self.wrong_level.level if self.wrong_level else Level.HOLDS
        seems_stuck = level_of(violations(verdict), counts_stuck=True) == Level.GETS_STUCK
        if seems_stuck and known < Level.GETS_STUCK and self.long_runs_left:
            self.long_runs_left -= 1
            duration = show(nanos(run.keys["duration"]) + 1.5 * TEN_MINUTES)
            longer = Run(run.keys | PATIENT_JUDGE | {"duration": duration}, run.hold, run.window, run.faults)
            if level_of(violations(self.program.run(longer.scenario)), counts_stuck=True) == Level.GETS_STUCK:
                run, level = longer, Level.GETS_STUCK
        if level > self.question.level and level >= known:
            run = self._shrink(run, level)
            texts = list(dict.fromkeys(f"{it.name} at {it.event}" for it in run.faults))
            self._found(WrongLevel(level, "place", run.scenario, texts))
        return verdict

    def _shrink(self, run: Run, level: Level) -> Run:
        for name in dict.fromkeys(it.name for it in run.faults):
            shown = violations(self.program.run(run.without(name).scenario))
            if level_of(shown, counts_stuck=level == Level.GETS_STUCK) >= level:
                run = run.without(name)
        return run

    def _found(self, new: WrongLevel) -> None:
        """Keeps the worst run. Of two with the same level, it keeps the one with fewer faults."""
        old = self.wrong_level
        if not old or (new.level, -len(new.faults)) > (old.level, -len(old.faults)):
            self.wrong_level = new
