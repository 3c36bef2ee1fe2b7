"""The servers of one case: MySQL or MariaDB, alone, with a replica or as a Galera cluster. They listen on 127.0.0.1."""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import time
from pathlib import Path

import pymysql  # type: ignore[import-untyped]

HOST = "127.0.0.1"
GALERA = "/usr/lib/galera/libgalera_smm.so"
USER = "nobody"
STARTS_WITHIN_S = 90
SCHEMA = [
    "CREATE DATABASE shop",
    "CREATE TABLE shop.stock (id INT PRIMARY KEY, pieces INT)",
    "CREATE TABLE shop.tokens (id INT PRIMARY KEY, last INT)",
    "INSERT INTO shop.stock VALUES (1, 5)",
    "INSERT INTO shop.tokens VALUES (1, 0)",
    # Root could write on a replica.
    f"CREATE USER buyer@'{HOST}'",
    f"GRANT SELECT, UPDATE ON shop.* TO buyer@'{HOST}'",
    f"GRANT REPLICATION SLAVE ON *.* TO buyer@'{HOST}'",
]


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind((HOST, 0))
        return int(probe.getsockname()[1])


class Program:
    """A server's program, and a data folder that each server copies."""

    def __init__(self, path: str, folder: Path) -> None:
        self.folder = folder
        self.version = subprocess.check_output([path, "--version"], text=True).split(" Ver ")[1].split()[0]
        self.is_mariadb = "MariaDB" in self.version
        own = ["--no-defaults", "--innodb-buffer-pool-size=32M"]
        if os.geteuid() == 0:
            # A new node of Galera gets its data from rsync, which writes no files as root.
            own.append(f"--user={USER}")
            shutil.chown(folder, USER)
        self.command = [path, *own, *(["--innodb-log-file-size=8M"] if self.is_mariadb else ["--mysqlx=OFF"])]
        first = Server(self, "template")
        if self.is_mariadb:
            install = ["mariadb-install-db", *self.command[1:], "--auth-root-authentication-method=normal", "--skip-test-db"]
        else:
            install = [*self.command, "--initialize-insecure"]
        subprocess.run([*install, f"--datadir={first.data}"], check=True, capture_output=True)
        try:
            first.start()
            first.run(*([] if self.is_mariadb else ["SET sql_log_bin = 0"]), *SCHEMA, "SHUTDOWN")
            first.process.wait(STARTS_WITHIN_S)
        finally:
            first.kill()
        # MySQL refuses a replica with the id of its source.
        (first.data / "auto.cnf").unlink(missing_ok=True)


class Server:
    process: subprocess.Popen[bytes]

    def __init__(self, program: Program, name: str) -> None:
        self.data = program.folder / name
        self.socket = f"{self.data}.sock"
        self.port = free_port()
        self.command = [*program.command, f"--datadir={self.data}", f"--socket={self.socket}", f"--port={self.port}"]
        self.command += [f"--bind-address={HOST}", f"--log-error={self.data}.err", f"--pid-file={self.data}.pid"]

    def start(self, *options: str) -> None:
        self.process = subprocess.Popen([*self.command, *options], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        end = time.monotonic() + STARTS_WITHIN_S
        while self.process.poll() is None and time.monotonic() < end:
            try:
                self.run("SELECT 1 FROM mysql.user")
                return
            except pymysql.MySQLError:
                time.sleep(0.1)
        raise SystemExit(f"the server has not started:\n{Path(f'{self.data}.err').read_text()[-3000:]}")

    def run(self, *statements: str) -> list[tuple[object, ...]]:
        """Returns the rows of the last statement."""
        with pymysql.connect(unix_socket=self.socket, user="root", autocommit=True, read_timeout=30, ssl_disabled=True) as root:
            cursor = root.cursor()
            for statement in statements:
                cursor.execute(statement)
            return list(cursor.fetchall())

    def kill(self) -> None:
        if hasattr(self, "process"):
            self.process.kill()
            self.process.wait()


class Servers:
    """`keys` are keys of `[backend]`."""

    def __init__(self, program: Program, keys: dict[str, str]) -> None:
        self.program = program
        self.keys = keys
        count = int(keys.get("galera_nodes", 1)) + int(keys.get("replicas", 0))
        self.all = {f"mysql-{number}": Server(program, f"mysql-{number}") for number in range(1, count + 1)}

    def start(self) -> None:
        group_ports = [free_port() for _ in self.all]
        for place, server in enumerate(self.all.values()):
            subprocess.run(["cp", "-a", self.program.folder / "template", server.data], check=True)
            server.command.append(f"--server-id={place + 1}")
            if "wait_timeout" in self.keys:
                server.command.append(f"--wait-timeout={self.keys['wait_timeout'].removesuffix('s')}")
            if "replicas" in self.keys:
                server.command.append("--log-bin=binlog")
            if "galera_nodes" in self.keys:
                server.command += galera(group_ports, place)
            server.start(*(["--wsrep-new-cluster"] if "galera_nodes" in self.keys and place == 0 else []))
            if "replicas" in self.keys and place > 0:
                self.follow(server)
        time.sleep(2)

    def follow(self, replica: Server) -> None:
        port = self.all["mysql-1"].port
        if self.program.is_mariadb:
            change = f"CHANGE MASTER TO MASTER_HOST='{HOST}', MASTER_PORT={port}, MASTER_USER='buyer'"
        else:
            change = f"CHANGE REPLICATION SOURCE TO SOURCE_HOST='{HOST}', SOURCE_PORT={port}, SOURCE_USER='buyer'"
            change += ", GET_SOURCE_PUBLIC_KEY=1"
        replica.run("SET GLOBAL read_only = ON", change, "START REPLICA")

    def promote(self, replica: Server) -> None:
        """The steps of an operator: the old source takes no writes and ends its sessions, if it runs."""
        old = self.all["mysql-1"]
        if old.process.poll() is None:
            find = "SELECT id FROM information_schema.processlist WHERE user = 'buyer' AND db = 'shop'"
            old.run(*(f"KILL {session}" for (session,) in old.run("SET GLOBAL read_only = ON", find)))
        replica.run("STOP REPLICA", "SET GLOBAL read_only = OFF")

    def stop(self) -> None:
        for server in self.all.values():
            server.kill()
            shutil.rmtree(server.data, ignore_errors=True)


def galera(ports: list[int], place: int) -> list[str]:
    nodes = [f"{HOST}:{port}" for port in ports]
    own = f"gmcast.listen_addr=tcp://{nodes[place]};ist.recv_addr={HOST}:{free_port()};ist.recv_bind={HOST};gcache.size=8M"
    return [
        "--wsrep-on=ON",
        f"--wsrep-provider={GALERA}",
        f"--wsrep-provider-options={own}",
        f"--wsrep-cluster-address=gcomm://{','.join(nodes)}",
        f"--wsrep-node-address={nodes[place]}",
        f"--wsrep-sst-receive-address={HOST}:{free_port()}",
        "--binlog-format=ROW",
        "--innodb-autoinc-lock-mode=2",
    ]
