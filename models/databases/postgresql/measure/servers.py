"""PostgreSQL, a standby and PgBouncer, in a network namespace that only this process and its children have."""

from __future__ import annotations

import ctypes
import os
import shutil
import subprocess
import time
from pathlib import Path

PROGRAMS = Path("/usr/lib/postgresql/15/bin")
USER = "postgres"
PRIMARY, STANDBY, POOLER = 5432, 5433, 6432
# The standby knows the primary by an address of its own, so that the two can be cut apart.
REPLICATION = "127.0.0.2"
CLONE_NEWNET = 0x40000000
POOLER_KEYS = {
    "pooler": "pool_mode",
    "pool_size": "default_pool_size",
    "server_idle_timeout": "server_idle_timeout",
    "server_lifetime": "server_lifetime",
    "query_wait_timeout": "query_wait_timeout",
}
SCHEMA = "CREATE TABLE stock AS SELECT 5 AS pieces; CREATE SEQUENCE tokens;"


def ip(words: str) -> None:
    subprocess.run(["ip", *words.split()], check=True)


def enter_new_network() -> None:
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise SystemExit(f"no network namespace: {os.strerror(ctypes.get_errno())}; run this as root")
    ip("link set lo up")
    # The rules that drop packets have to come before the local routes.
    ip("rule add pref 100 lookup local")
    ip("rule del pref 0")


def drop_packets_from(address: str) -> None:
    ip(f"rule add pref 10 from {address} blackhole")


def pass_packets_from(address: str) -> None:
    ip(f"rule del pref 10 from {address} blackhole")


def run(*command: str | Path, text: str = "") -> None:
    subprocess.run(command, check=True, user=USER, cwd="/", input=text, text=True, stdout=subprocess.DEVNULL)


def make_template(folder: Path) -> None:
    shutil.chown(folder, USER)
    run(PROGRAMS / "initdb", "-D", folder / "template", "-A", "trust", "--no-sync")
    # Each client has a loopback address of its own.
    (folder / "template" / "pg_hba.conf").write_text("host all,replication all 127.0.0.0/8 trust\n")
    run(PROGRAMS / "postgres", "--single", "-D", folder / "template", "postgres", text=SCHEMA)


class Servers:
    """The servers of one case. `keys` are keys of `[backend]`."""

    def __init__(self, folder: Path, keys: dict[str, str]) -> None:
        self.folder = folder
        self.keys = keys
        self.databases = [PRIMARY, STANDBY] if "replicas" in keys else [PRIMARY]
        self.ports = [POOLER] if "pooler" in keys else self.databases
        self.pooler: subprocess.Popen[bytes] | None = None

    def control(self, port: int, *words: str) -> None:
        run(PROGRAMS / "pg_ctl", "-D", self.folder / str(port), "-l", self.folder / "log", "-w", *words)

    def start(self) -> None:
        for port in self.databases:
            self.start_database(port)
        if "pooler" in self.keys:
            self.start_pooler()
        time.sleep(1)

    def start_database(self, port: int) -> None:
        data = self.folder / str(port)
        run("cp", "-a", self.folder / "template", data)
        settings = {key: value for key, value in self.keys.items() if key not in [*POOLER_KEYS, "replicas"]}
        if count := settings.pop("synchronous_standbys", None):
            settings["synchronous_standby_names"] = f"ANY {count} (*)"
        settings |= {"port": str(port), "listen_addresses": f"127.0.0.1,{REPLICATION}", "unix_socket_directories": ""}
        if port == STANDBY:
            settings["primary_conninfo"] = f"host={REPLICATION} port={PRIMARY}"
            run("touch", data / "standby.signal")
        (data / "postgresql.auto.conf").write_text("".join(f"{key} = '{value}'\n" for key, value in settings.items()))
        self.control(port, "start")

    def start_pooler(self) -> None:
        lines = ["[databases]", f"postgres = host=127.0.0.1 port={PRIMARY} user={USER}", "[pgbouncer]"]
        lines += ["listen_addr = 127.0.0.1", f"listen_port = {POOLER}", "auth_type = any", "unix_socket_dir ="]
        lines += [f"{name} = {self.keys[key].removesuffix('s')}" for key, name in POOLER_KEYS.items() if key in self.keys]
        file = self.folder / "pgbouncer.ini"
        file.write_text("\n".join(lines) + "\n")
        self.pooler = subprocess.Popen(["/usr/sbin/pgbouncer", "-q", file], user=USER)

    def stop_pooler(self) -> None:
        if self.pooler:
            self.pooler.kill()
            self.pooler.wait()

    def stop(self) -> None:
        self.stop_pooler()
        for port in self.databases:
            if (self.folder / str(port) / "postmaster.pid").exists():
                self.control(port, "-m", "immediate", "stop")
            shutil.rmtree(self.folder / str(port), ignore_errors=True)
