"""The programs of the list: what each has to get, and how it runs."""

import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pairs
import tomllib
import try_examples
from record import recordings, running

from . import entries

HERE = Path(__file__).resolve().parent
WORK = recordings.REPOSITORY / "target/known"


@dataclass
class Program:
    name: str
    # The results that its recording or its test has.
    results: dict[tuple[str, str], str]
    # It takes the path of fencepost, and returns what is wrong.
    run: Callable[[str], list[str]]


def single(name, result, run):
    return Program(name, {(name, "result"): result}, run)


def of_drivers():
    def run(lock, driver, one, fencepost):
        return entries.lost_by(lock, one["name"], running.measure(fencepost, lock, driver, one, []))

    for lock in recordings.locks():
        driver, recorded = recordings.driver_of(lock), recordings.read(lock)
        for one in (it for it in driver["run"] if it["name"] in recorded):
            results = entries.of_recording(lock, one["name"], recorded[one["name"]])
            yield Program(f"drivers/{lock}/{one['name']}", results, partial(run, lock, driver, one))


def of_examples():
    def run(case, fencepost):
        return [problem] if (problem := try_examples.carry_out(fencepost, "auto", *case)) else []

    for case in try_examples.CASES:
        code, level, *_ = case[2] or (0, None)
        if code in (0, 1):
            yield single(f"tries/{case[0]}", level if code else "passes", partial(run, case))


def of_pairs():
    def run(mistake, cured, fencepost):
        return [] if pairs.passes(fencepost, pairs.SMALL_CLIENT, 0, mistake, cured) else ["the gate has another result"]

    for mistake, level in pairs.LEVELS.items():
        yield single(f"pairs/{mistake}", level, partial(run, mistake, []))
        yield single(f"pairs/{mistake}, cured", "passes", partial(run, mistake, ["cured"]))


def of_databases():
    script = [sys.executable, HERE.parent / "databases"]

    def run(name, fencepost):
        done = subprocess.run([*script, "--fencepost", fencepost, name], capture_output=True, text=True)
        return [done.stdout + done.stderr] if done.returncode else []

    for name, level in json.loads(subprocess.check_output([*script, "--levels"])).items():
        if level != "not-judged":
            yield single(f"databases/{name}", "passes" if level == "holds" else level, partial(run, name))


def packages(wanted):
    """Returns a folder with these Python packages."""
    folder = WORK / "python" / "+".join(wanted)
    if not (folder / "installed").exists():
        subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--upgrade", "--target", folder, *wanted], check=True)
        (folder / "installed").touch()
    return str(folder)


def carry_out(command: list[str], folder: str, environment: dict[str, str], stop_at: str | None) -> tuple[int, str, str]:
    """Returns the exit code and both outputs. The command gets SIGTERM when its standard error has the text `stop_at`."""
    with tempfile.TemporaryFile("w+") as output:
        with subprocess.Popen(command, cwd=folder, env=environment, stdout=output, stderr=subprocess.PIPE, text=True) as process:
            errors = ""
            for line in process.stderr or []:
                if stop_at and stop_at in line and stop_at not in errors:
                    process.terminate()
                errors += line
        output.seek(0)
        return process.returncode, output.read(), errors


def of_programs():
    def run(program, fencepost):
        environment = os.environ | {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
        if "python" in program:
            environment["PYTHONPATH"] = packages(program["python"])
        with tempfile.TemporaryDirectory() as folder:
            shutil.copytree(HERE / "programs", folder, dirs_exist_ok=True)
            subprocess.run(["sh", "-ec", program.get("prepare", "")], cwd=folder, check=True)
            arguments = shlex.split(program["try"])
            once = [] if "--seeds" in arguments else ["--repeat=1"]
            command = [fencepost, "try", *once, "--format=json", *arguments]
            code, output, errors = carry_out(command, folder, environment, program.get("stop_at"))
        report = json.loads(output or "{}")
        level = report.get("level")
        result = {0: "passes", 1: level, 2: "refused", 4: level, 130: f"stopped, {level}"}.get(code, f"exit code {code}")
        collision = report.get("collision") or {}
        found = result, collision.get("mistake")
        said = " ".join([*errors.split(), *report.get("warnings", []), *report.get("notes", []), *(it["cause"] for it in report.get("doubts", []))])
        is_right = found == (program["result"], program.get("mistake")) and program.get("says", "") in said
        is_right &= program.get("fix", "") in (collision.get("fix") or "")
        is_right &= all(any(part in row["text"] for row in collision.get("rows", [])) for part in program.get("shows", []))
        is_right &= not (code == 0 and report["warnings"])
        return [] if is_right else [f"{found}: {errors}{report.get('doubts', '')}"]

    for name, program in tomllib.loads((HERE / "programs.toml").read_text()).items():
        yield single(f"programs/{name}", program["result"], partial(run, program))


def everything():
    """The cheap suites come first."""
    return [*of_programs(), *of_pairs(), *of_examples(), *of_databases(), *of_drivers()]
