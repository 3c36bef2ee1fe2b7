"""Runs the real libraries of sim/drivers, and records their margins and cases. sim/drivers/README.md has the formats.

    python3 tests/real/record                            all drivers
    python3 tests/real/record redis-py kazoo             these alone
    python3 tests/real/record redis-py --run 'short hold'
    python3 tests/real/record --table                    runs no library, and prints the recordings beside `check`

Everything is on 127.0.0.1. `cargo test` decides whether the recordings agree with `check`.
"""

import argparse
import hashlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import time
import tomllib
from pathlib import Path

import etcd
import java
import table

sys.path.append(str(Path(__file__).resolve().parents[1]))

from places import without_place  # noqa: E402

REPOSITORY = Path(__file__).resolve().parents[3]
DRIVERS = REPOSITORY / "sim/drivers"
TABLES = """CREATE TABLE stock (id serial PRIMARY KEY, pieces int); CREATE TABLE orders (id serial PRIMARY KEY);
INSERT INTO stock (pieces) VALUES (100000)"""
BOOKS = "SELECT pieces + (SELECT count(*) FROM orders) = 100000 FROM stock"
REAL_SERVERS = {"rows": "postgres", "mysql": "mariadb", "consul": "consul"}
KEPT = {
    "margins": ["fault", "two_holders_ms", "lost_data_ms", "tried_up_to_ms"],
    "cases": ["name", "level", "blocked_ms", "stays_blocked"],
}


def check(fencepost, lock, run, settings=()):
    """Returns the JSON of `check` for the lock of a run."""
    sets = [word for setting in [*run["set"], *settings] for word in ("--set", setting)]
    command = [fencepost, "check", lock, "--on", run["on"], *sets, "--seeds", "1", "--format", "json"]
    ended = subprocess.run(command, capture_output=True, text=True)
    if not ended.stdout:
        sys.exit(f"{shlex.join(command)}\n{ended.stderr}")
    return json.loads(ended.stdout)


def cure_of(fencepost, lock, run):
    """Returns the cure that a run names, as `check` offers it."""
    if "cure" not in run:
        return {"settings": [], "code": ""}
    cures = {cure["change"]: cure for cure in check(fencepost, lock, run)["cures"]}
    if run["cure"] not in cures:
        sys.exit(f"{lock}: no cure `{run['cure']}`; there are: {', '.join(cures)}")
    return cures[run["cure"]]


def edited(text, run, code):
    for old, new in run.get("edits", []):
        if text.count(old) != 1:
            sys.exit(f"{run['name']}: the program has {text.count(old)} times `{old}`, and an edit needs it once")
        text = text.replace(old, new.replace("{code}", code))
    return text


def install(lock, driver):
    """Installs a library in a folder of its own. Returns the folder and the environment."""
    folder = REPOSITORY / "target/drivers" / lock
    environment = os.environ | {"PATH": f"{folder}/venv/bin:{os.environ['PATH']}"}
    done = folder / "installed"
    wanted = "\n".join([driver["install"], *driver.get("maven", [])])
    if not done.exists() or done.read_text() != wanted:
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        shutil.copy(DRIVERS / lock / driver["program"], folder)
        if "maven" in driver:
            (folder / "pom.xml").write_text(java.project((DRIVERS / "pom.xml").read_text(), driver["maven"]))
        if "pip " in driver["install"]:
            subprocess.run([sys.executable, "-m", "venv", folder / "venv"], check=True)
        subprocess.run(["sh", "-ec", driver["install"]], cwd=folder, env=environment, check=True, stdout=sys.stderr)
        done.write_text(wanted)
    return folder, environment


def servers(driver, run, text):
    """Returns the options for the servers. PostgreSQL gets the `backend.` settings of the run, and none of a cure."""
    if run["on"] == "etcd":
        return ["--with", etcd.server(REPOSITORY / "target/drivers", driver["version"])]
    if run["on"] in REAL_SERVERS:
        return ["--with", REAL_SERVERS[run["on"]]]
    if run["on"] != "postgresql":
        return ["--on", run["on"]]
    settings = [it.removeprefix("backend.").split("=") for it in run["set"] if it.startswith("backend.")]
    statements = [TABLES, *(f"ALTER SYSTEM SET {name} = '{value}'" for name, value in settings)]
    setup = shlex.join(["psql", "-v", "ON_ERROR_STOP=1", *(f"--command={it}" for it in statements)])
    verify = [] if "/order?" in text else ["--verify", f"psql -Atc '{BOOKS}' | grep t"]
    return ["--with", "postgres", "--copies", "2", "--setup", setup, *verify]


def tried(fencepost, driver, run, text, folder, environment):
    """Returns the JSON of `try --margins`."""
    start = [fencepost, "try", *servers(driver, run, text), *shlex.split(run.get("options", ""))]
    program = shlex.split(driver["command"])
    if "maven" in driver:
        environment = java.with_class_archive(start, program, folder, environment)
    command = [*start, "--margins", "--format", "json", "--", *program]
    ended = subprocess.run(command, cwd=folder, env=environment, stdout=subprocess.PIPE, text=True)
    if not ended.stdout:
        sys.exit(f"in {folder}: {shlex.join(command)} gave no answer")
    (folder / f"{run['name']}.json").write_text(ended.stdout)
    return json.loads(ended.stdout)


def record(fencepost, lock, driver, run):
    folder, environment = install(lock, driver)
    code = without_place(cure_of(fencepost, lock, run)["code"])
    text = edited((DRIVERS / lock / driver["program"]).read_text(), run, code)
    (folder / driver["program"]).write_text(text)
    if "build" in driver:
        subprocess.run(["sh", "-ec", driver["build"]], cwd=folder, env=environment, check=True, stdout=sys.stderr)
    answer = tried(fencepost, driver, run, text, folder, environment)
    kept = {part: [{key: row[key] for key in keys} for row in answer[part]] for part, keys in KEPT.items()}
    return {"sha1": hashlib.sha1((text + code).encode()).hexdigest(), **kept}


def write(path, recorded):
    """Writes one margin or case a line, so that a diff shows what has changed."""

    def rows(part):
        return "[\n" + ",\n".join(f"      {json.dumps(row)}" for row in part) + "\n    ]"

    runs = [
        f'  {json.dumps(name)}: {{\n    "sha1": "{it["sha1"]}",\n'
        f'    "margins": {rows(it["margins"])},\n    "cases": {rows(it["cases"])}\n  }}'
        for name, it in recorded.items()
    ]
    path.write_text("{\n" + ",\n".join(runs) + "\n}\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("locks", nargs="*")
    parser.add_argument("--run", help="only the run of this name")
    parser.add_argument("--table", action="store_true")
    parser.add_argument("--fencepost", default="fencepost", type=lambda it: os.path.abspath(shutil.which(it) or it))
    arguments = parser.parse_args()
    if arguments.table:
        print(table.HEAD)
    for lock in arguments.locks or sorted(it.parent.name for it in DRIVERS.glob("*/driver.toml")):
        driver = tomllib.loads((DRIVERS / lock / "driver.toml").read_text())
        path = DRIVERS / lock / "recorded.json"
        recorded = json.loads(path.read_text()) if path.exists() else {}
        for run in driver["run"]:
            if arguments.run not in (None, run["name"]):
                continue
            if not arguments.table:
                began = time.monotonic()
                recorded[run["name"]] = record(arguments.fencepost, lock, driver, run)
                write(path, {it["name"]: recorded[it["name"]] for it in driver["run"] if it["name"] in recorded})
                print(f"{lock}, {run['name']}: {time.monotonic() - began:.0f} s", file=sys.stderr)
                continue
            model = check(arguments.fencepost, lock, run)
            model = next((it for it in model["cures"] if it["change"] == run.get("cure")), model)
            print(table.row(f"{lock} {driver['version']}, {run['name']}", model, recorded[run["name"]]), flush=True)


main()
