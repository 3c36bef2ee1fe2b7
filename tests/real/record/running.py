"""Installs the library of a driver, and runs `fencepost try --margins` on it."""

import hashlib
import json
import os
import shlex
import shutil
import subprocess
import sys

from places import without_place

from . import etcd, java
from .recordings import DRIVERS, REPOSITORY, name_of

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
        as_root = ["sudo"] if driver["install"].startswith("apt-get ") and os.getuid() != 0 else []
        subprocess.run([*as_root, "sh", "-ec", driver["install"]], cwd=folder, env=environment, check=True, stdout=sys.stderr)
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


def tried(fencepost, driver, run, only, text, folder, environment):
    """Returns the JSON of `try --margins`."""
    start = [fencepost, "try", *servers(driver, run, text), *shlex.split(run.get("options", ""))]
    program = shlex.split(driver["command"])
    if "maven" in driver:
        environment = java.with_class_archive(start, program, folder, environment)
    command = [*start, "--margins", *(f"--only={it}" for it in only), "--format", "json", "--", *program]
    ended = subprocess.run(command, cwd=folder, env=environment, stdout=subprocess.PIPE, text=True)
    if not ended.stdout:
        sys.exit(f"in {folder}: {shlex.join(command)} gave no answer")
    (folder / f"{run['name']}.json").write_text(ended.stdout)
    return json.loads(ended.stdout)


def measure(fencepost, lock, driver, run, only=()):
    """Returns the checksum of the program, and its margins and cases: all, or those that `only` names."""
    folder, environment = install(lock, driver)
    code = without_place(cure_of(fencepost, lock, run)["code"])
    text = edited((DRIVERS / lock / driver["program"]).read_text(), run, code)
    (folder / driver["program"]).write_text(text)
    if "build" in driver:
        subprocess.run(["sh", "-ec", driver["build"]], cwd=folder, env=environment, check=True, stdout=sys.stderr)
    answer = tried(fencepost, driver, run, only, text, folder, environment)
    kept = {
        part: [{key: row[key] for key in keys} for row in answer[part] if not only or name_of(row) in only]
        for part, keys in KEPT.items()
    }
    return {"sha1": hashlib.sha1((text + code).encode()).hexdigest(), **kept}
