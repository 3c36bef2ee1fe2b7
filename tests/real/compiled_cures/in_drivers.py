"""Runs each trial twice under `fencepost try`. The programs and the answers stay in target/cures."""

import functools
import json
import os
import re
import shlex
import subprocess
from pathlib import Path

import in_java
from drivers import DRIVERS, REPOSITORY, program, tried
from record import etcd
from trials import TRIALS, Trial

FOLDER = REPOSITORY / "target/cures"


def edited(text, edits, code=""):
    for old, new in edits.items():
        assert text.count(old) == 1, f"the program has {text.count(old)} times `{old}`, and an edit needs it once"
        text = text.replace(old, new.replace("{code}", code).replace("{last line}", code.split("\n")[-1]))
    return text


@functools.cache
def jars(*artifacts):
    return in_java.class_path(FOLDER, artifacts) if artifacts else in_java.DEBIAN


def faults(trial: Trial, folder: Path) -> str:
    """Returns the option for the fault. `--faults` searches over an outage or a reset, and a plan makes it once."""
    if not trial.once:
        return f"--faults {trial.fault}"
    backend = re.search(r"--on (\S+)", trial.options)
    options = {"copies": 2, "on": backend[1] if backend else "redis", "stock": trial.stock, "time": "virtual", "max_wait": "30s"}
    plan = {"version": 2, "seed": 0, "found_by": "named-faults", "options": options, "faults": [{"fault": trial.fault}]}
    (folder / "plan.json").write_text(json.dumps(plan))
    return "--plan plan.json"


def run(trial, text, name, more=""):
    driver, folder = DRIVERS[trial.lock], FOLDER / re.sub(r"\W+", "-", f"{trial.lock} {trial.cure} {trial.fault} {name}")
    folder.mkdir(parents=True, exist_ok=True)
    environment, path = os.environ | {"CGO_ENABLED": "0", "GOFLAGS": "-ldflags=-s -buildvcs=false"}, ""
    if driver["program"].endswith(".go"):
        (folder / driver["program"]).write_text(text)
        subprocess.run(["sh", "-ec", f"{driver['install']}\n{driver['build']}"], cwd=folder, env=environment, check=True)
        command = shlex.split(driver["command"])
    else:
        path = jars(*driver.get("maven", []), *(it.format_map(driver) for it in trial.maven))
        imports = "".join(f"import {it}.*; " for it in ["java.time", "java.util", "java.util.concurrent", *trial.imports.split()])
        assert in_java.compile_files(folder, {driver["program"]: imports + text}, path)
        command = in_java.command(path, "Seller")
    options = trial.options.replace("{jars}", path.replace(":", " "))
    if "{etcd}" in options:
        options = options.replace("{etcd}", shlex.quote(etcd.server(FOLDER, driver["version"])))
    answer = tried(folder, f"{faults(trial, folder)} --stock {trial.stock} {options} {more}", command)
    (folder / "answer.json").write_text(json.dumps(answer))
    return answer


def mistakes(trial, code):
    text = edited(program(trial.lock), trial.both)
    with_code = edited(text, trial.edits, code)
    assert code in with_code, "no edit has the code"
    plain, cured = run(trial, text, "plain"), run(trial, with_code, "cured", trial.moves)
    if trial.fails(plain) == bool(trial.unseen):
        yield "it fails without the cure after all" if trial.unseen else "it does not fail without the cure"
    if trial.fails(cured):
        yield "it fails with the cure"
    if cured["never_began"]:
        yield "the fault never began"
    if cured["stock_remaining"] or any(it["failed"] for it in cured["copies"]):
        yield "the cure does not sell the stock"


def failures(pieces, words):
    """`pieces` has the lock, the cure and the code of all that is printed. `words` select trials."""
    names = {(it.lock, it.cure) for it in TRIALS}
    covered = {code for lock, cure, code in pieces if (lock, cure) in names}
    yield from (f"no trial: {lock}: {cure}" for lock, cure, code in sorted(pieces) if code not in covered)
    yield from (f"never printed: {lock}: {cure}" for lock, cure in sorted(names - {it[:2] for it in pieces}))
    chosen = [it for it in TRIALS if any(word in f"{it.lock}: {it.cure}" for word in words or [""])]
    if not chosen:
        yield f"no trial has one of {words}"
    for trial in chosen:
        for code in sorted(it[2] for it in pieces if it[:2] == (trial.lock, trial.cure)):
            name, began = f"{trial.lock}: {trial.cure}, fault {trial.fault}", sum(os.times()[:4])
            try:
                wrong = "; ".join(mistakes(trial, code))
            except (AssertionError, subprocess.CalledProcessError) as error:
                wrong = repr(error)
            result = wrong or (f"only runs: {trial.unseen}" if trial.unseen else "cures")
            print(f"{name}: {result} ({sum(os.times()[:4]) - began:.0f} CPU s)", flush=True)
            if wrong:
                yield f"{name}: {wrong}"
