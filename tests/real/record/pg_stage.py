"""The processes of one trial: a PostgreSQL server and two copies of a driver. Each has a wall clock of its own."""

import contextlib
import glob
import os
import shutil
import signal
import socket
import struct
import subprocess
import tempfile
import threading
import time
from dataclasses import dataclass
from functools import partial
from itertools import pairwise
from pathlib import Path

from pg_network import HOST, STOCK, Proxy, Shop, background

USER = "postgres" if os.geteuid() == 0 else None  # The server refuses to run as root.
SO_TIMESTAMP = 29
TABLES = (
    "CREATE TABLE stock (id serial PRIMARY KEY, pieces int); CREATE TABLE orders (id serial PRIMARY KEY);"
    f"INSERT INTO stock (pieces) VALUES ({STOCK})\n"
)
# The files outlive each kill in the page cache. A killed server leaves nothing in /dev/shm.
LIGHT = ["fsync=off", "shared_buffers=2MB", "dynamic_shared_memory_type=mmap", "unix_socket_directories="]
STARTS = threading.Semaphore(2)


def until(condition, limit):
    """Waits for a condition, and returns its last value."""
    end = time.time() + limit
    while not (result := condition()) and time.time() < end:
        time.sleep(min(0.02, max(0, end - time.time())))
    return result


def program(name):
    return f"{os.path.dirname(max(glob.glob('/usr/lib/postgresql/*/bin/initdb')))}/{name}"


@contextlib.contextmanager
def prepared():
    """Yields a folder with the shop's database, and with the library that steps clocks."""
    with tempfile.TemporaryDirectory() as root:
        if USER:
            shutil.chown(root, USER)
        run = partial(subprocess.run, cwd=root, check=True, stdout=subprocess.DEVNULL, text=True)
        run([program("initdb"), "-D", "data", "-N", "-A", "trust", "-U", "shop", "--wal-segsize=1"], user=USER)
        single = [program("postgres"), "--single", "-F", "-D", "data", "--log_checkpoints=off", "postgres"]
        run(single, input=TABLES, user=USER)
        run(["cc", "-shared", "-fPIC", "-o", "clock.so", Path(__file__).resolve().with_name("pg_clock.c")])
        yield Path(root)


class Clock:
    def __init__(self, root, file):
        self.file, self.environment = file, {"LD_PRELOAD": str(root / "clock.so"), "CLOCK_STEP": str(file)}
        file.write_bytes(bytes(8))

    def step(self, seconds):
        with open(self.file, "r+b") as file:
            file.write(struct.pack("q", round(seconds * 1e6)))


class Server:
    def __init__(self, root, folder, settings):
        self.folder, self.settings, self.clock = folder, settings, Clock(root, folder / "server.clock")
        subprocess.run(["cp", "-a", root / "data", folder], check=True)
        # A bound socket keeps other programs from the port while the server is down.
        self.reserved = socket.socket()
        self.reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.reserved.bind((HOST, 0))
        self.port = self.reserved.getsockname()[1]

    def start(self):
        command = [program("postgres"), "-D", "data", "-h", HOST, "-p", str(self.port)]
        command += [f"--{setting}" for setting in LIGHT + self.settings]
        with open(self.folder / "log", "a") as log:
            self.process = subprocess.Popen(command, cwd=self.folder, user=USER, env=self.clock.environment, stderr=log)
        status = self.folder / "data/postmaster.pid"

        def is_ready():
            with contextlib.suppress(FileNotFoundError):
                words = status.read_text().split()
                return words[:1] == [str(self.process.pid)] and words[-1] == "ready"

        if not until(is_ready, 60):
            raise RuntimeError(f"PostgreSQL did not start:\n{(self.folder / 'log').read_text()}")

    def kill(self):
        """Kills the server and its sessions, which cannot say a last word."""
        pid = self.process.pid
        self.process.send_signal(signal.SIGSTOP)
        os.waitpid(pid, os.WUNTRACED)
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        for how in (signal.SIGSTOP, signal.SIGKILL):
            for child in children:
                os.kill(int(child), how)
        # The next server refuses to start while one of them has the shared memory.
        for child in children:
            until(lambda stat=Path(f"/proc/{child}/stat"): stat.read_text().rpartition(") ")[2][0] == "Z", 10)
        self.process.kill()
        self.process.wait()

    def ask(self, query):
        """Returns the number that a query selects."""
        command = [program("psql"), "-XAt", f"postgresql://shop@{HOST}:{self.port}/postgres", "-c", query]
        return float(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)

    def close(self):
        self.process.send_signal(signal.SIGQUIT)
        self.process.wait()
        self.reserved.close()


@dataclass
class Hold:
    """The time in which a copy believes that it has the lock."""

    copy: "Copy"
    began: float
    ended: float = float("inf")

    def is_over(self):
        return self.ended < float("inf")


class Copy:
    """A running driver. The kernel stamps each of its writes with the time, so a late reader changes no result."""

    def __init__(self, command, folder, environment, clock, proxy):
        self.clock, self.proxy, self.holds, self.said, self.is_killed = clock, proxy, [], [], False
        self.output, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
        self.output.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMP, 1)
        url = f"postgresql://shop@{HOST}:{proxy.port}/postgres"
        environment = environment | clock.environment | {"DATABASE_URL": url, "PYTHONUNBUFFERED": "1"}
        with theirs:
            self.process = subprocess.Popen(command, cwd=folder, env=environment, stdout=theirs, stderr=theirs)
        self.reader = background(self.read)

    def read(self):
        while (message := self.output.recvmsg(65536, 64))[0]:
            text, (seconds, micros) = message[0].decode(), struct.unpack("ll", message[1][0][2])
            self.said.append(text)
            if "fencepost: acquired" in text:
                self.holds.append(Hold(self, seconds + micros / 1e6))
            elif "fencepost: released" in text:
                self.holds[-1].ended = seconds + micros / 1e6

    def has_died(self):
        return not self.is_killed and self.process.poll() is not None

    def kill(self):
        self.is_killed, killed = True, time.time()
        self.process.kill()
        self.process.wait()
        self.reader.join()
        self.output.close()
        for hold in self.holds:
            hold.ended = min(hold.ended, max(killed, hold.began))


class Stage(contextlib.ExitStack):
    """A server, a shop and two copies. The holder has just got the lock. The rival waits at its proxy."""

    def start(self, root, settings, command, folder, environment):
        own = Path(self.enter_context(tempfile.TemporaryDirectory(dir=root)))
        own.chmod(0o755)
        with STARTS:
            self.server = Server(root, own, settings)
            self.server.start()
            self.callback(self.server.close)
            self.shop = self.enter_context(contextlib.closing(Shop()))
            environment = environment | {"SHOP_URL": f"http://{HOST}:{self.shop.server_port}"}
            self.copies = []
            for name in ("holder", "rival"):
                proxy = self.enter_context(contextlib.closing(Proxy(self.server.port)))
                self.copies.append(Copy(command, folder, environment, Clock(root, own / f"{name}.clock"), proxy))
                self.callback(self.copies[-1].kill)
            self.holder, self.rival = self.copies
            self.expect(lambda: all(copy.proxy.is_asked.is_set() for copy in self.copies), "a copy did not connect")
        self.holder.proxy.admits.set()
        self.first = self.expect(self.holds, "no copy got the lock")[0]

    def expect(self, condition, problem, limit=60):
        if not (result := until(condition, limit)):
            raise RuntimeError("\n".join([problem, *("".join(copy.said[-40:]) for copy in self.copies)]))
        return result

    def holds(self):
        return sorted(self.holder.holds + self.rival.holds, key=lambda hold: hold.began)

    def has_two_holders(self):
        return any(later.began < hold.ended for hold, later in pairwise(self.holds()))

    def has_lost_data(self):
        in_database = self.server.ask("SELECT pieces + (SELECT count(*) FROM orders) FROM stock")
        with self.shop.books:
            return in_database != STOCK or self.shop.left + self.shop.orders != STOCK
