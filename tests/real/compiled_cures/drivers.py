"""Reads the drivers of sim/drivers, and runs them under `fencepost try`."""

import json
import shlex
import subprocess
import sys
from pathlib import Path

import tomllib

REPOSITORY = Path(__file__).resolve().parents[3]
DRIVERS = {it.parent.name: tomllib.loads(it.read_text()) for it in sorted(REPOSITORY.glob("sim/drivers/*/driver.toml"))}


def program(lock):
    return (REPOSITORY / "sim/drivers" / lock / DRIVERS[lock]["program"]).read_text()


def programs(suffix):
    return {lock: program(lock) for lock, it in DRIVERS.items() if it["program"].endswith(suffix)}


def tried(folder, options, command):
    """Returns the JSON of one run."""
    start = [sys.argv[1], "try", "--time", "virtual", "--repeat", "1", "--format", "json", *shlex.split(options)]
    copies = [] if "--copies" in options else ["--copies", "2"]
    ended = subprocess.run([*start, *copies, "--", *command], cwd=folder, stdout=subprocess.PIPE, text=True)
    assert ended.stdout, f"try {options} gave no answer"
    return json.loads(ended.stdout)
