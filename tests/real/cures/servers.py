"""The real servers of the experiments. Each starts at its first use."""

import contextlib
import glob
import os
import shutil
import signal
import subprocess
from functools import cached_property

import psycopg
import pymysql
from fixtures import Processes, RealRedis, RealZooKeeper, free_ports, until

HOST = "127.0.0.1"
ERRORS = (psycopg.OperationalError, pymysql.OperationalError, pymysql.InterfaceError)


class Database(Processes):
    def wait(self):
        def answers():
            with contextlib.suppress(*ERRORS):
                return self.connect()

        self.connections = []
        until("the database", answers)

    def connect(self, **options):
        self.connections.append(self.driver.connect(host=HOST, port=self.port, **self.login, **options))
        return self.connections[-1]

    def fresh(self, items=10):
        """Closes all connections, and fills the stock."""
        while self.connections:
            with contextlib.suppress(pymysql.Error):
                self.connections.pop().close()
        self.admin = self.connect(autocommit=True).cursor()
        tables = "CREATE TABLE stock (id int PRIMARY KEY, items int)", "CREATE TABLE orders (id serial, stock_id int)"
        for text in (self.drop_tokens, "DROP TABLE IF EXISTS stock, orders", *tables):
            self.admin.execute(text)
        self.admin.execute(f"INSERT INTO stock VALUES (1, {items})")
        return self

    def ask(self, text):
        self.admin.execute(text)
        return self.admin.fetchone()[0]

    def left(self):
        return self.ask("SELECT items FROM stock")

    def sold(self):
        return self.ask("SELECT count(*) FROM orders")


class PostgreSql(Database):
    driver, login = psycopg, {"user": "shop", "dbname": "postgres"}
    url = "postgresql+psycopg://shop@{}:{}/postgres"
    lock, try_lock = "SELECT pg_advisory_lock(42)", "SELECT pg_try_advisory_lock(42)"
    drop_tokens = "DROP SEQUENCE IF EXISTS tokens"
    counts = {"matched": {}}

    def __init__(self, primary=None):
        """With a `primary`, the server is its asynchronous replica."""
        super().__init__()
        self.primary = primary

    def begin(self):
        programs = os.path.dirname(max(glob.glob("/usr/lib/postgresql/*/bin/initdb")))
        user = "postgres" if os.geteuid() == 0 else None  # The server refuses to run as root.
        if user:
            shutil.chown(self.folder, user)
        how = {"cwd": self.folder, "user": user, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        create = [f"{programs}/initdb", "-A", "trust"]
        if self.primary:
            create = [f"{programs}/pg_basebackup", "-c", "fast", "-R", "-h", HOST, "-p", str(self.primary.port)]
        subprocess.run([*create, "-D", "data", "-N", "-U", "shop"], check=True, **how)
        (self.port,) = free_ports(1)
        command = [f"{programs}/postgres", "-D", "data", "-h", HOST, "-p", str(self.port), "-k", "", "-F"]
        self.process = self.enter_context(subprocess.Popen(command, **how))
        self.callback(self.crash)
        self.wait()
        self.admin = self.connect(autocommit=True).cursor()

    def crash(self):
        self.process.send_signal(signal.SIGQUIT)
        self.process.wait()

    def end_session(self, connection):
        self.ask(f"SELECT pg_terminate_backend({connection.info.backend_pid}, 10000)")

    def waiting(self):
        return self.ask("SELECT count(*) FROM pg_locks WHERE NOT granted")


class MariaDb(Database):
    driver, login = pymysql, {"user": "root", "database": "shop"}
    url = "mysql+pymysql://root@{}:{}/shop"
    lock, try_lock = "SELECT GET_LOCK('stock', 60)", "SELECT GET_LOCK('stock', 0)"
    drop_tokens = "DROP TABLE IF EXISTS tokens"
    # The rows that an `UPDATE` counts. Django and SQLAlchemy ask for the matched ones.
    counts = {"changed": {}, "matched": {"client_flag": pymysql.constants.CLIENT.FOUND_ROWS}}

    def begin(self):
        os.mkdir(f"{self.folder}/shop")
        (self.port,) = free_ports(1)
        places = [f"--datadir={self.folder}", f"--socket={self.folder}/socket", f"--bind-address={HOST}"]
        options = [f"--port={self.port}", "--user=root", "--skip-grant-tables", "--innodb-flush-log-at-trx-commit=0"]
        self.run("mariadb", ["/usr/sbin/mariadbd", "--no-defaults", *places, *options])
        self.wait()

    def end_session(self, connection):
        self.admin.execute(f"KILL {connection.thread_id()}")

    def waiting(self):
        """The tables of `information_schema` come from a cache, and can show a wait that is over."""
        self.admin.execute("SHOW ENGINE INNODB STATUS")
        return self.admin.fetchone()[2].partition("LIST OF TRANSACTIONS")[2].count("\nLOCK WAIT ")


class MySql(MariaDb):
    """`.ci/with-programs` puts MySQL's `mysqld` before Debian's, which is MariaDB."""

    def begin(self):
        server = ["mysqld", "--no-defaults", "--user=root", f"--datadir={self.folder}/data", "--innodb-flush-method=nosync"]
        subprocess.run([*server, "--initialize-insecure"], check=True, stderr=subprocess.DEVNULL)
        (self.port,) = free_ports(1)
        with open(f"{self.folder}/start.sql", "w") as start:
            start.write("CREATE DATABASE shop;")
        places = [f"--socket={self.folder}/socket", f"--bind-address={HOST}", f"--port={self.port}", "--mysqlx=OFF"]
        self.run("mysql", [*server, *places, f"--init-file={start.name}"])
        self.wait()


class Servers(contextlib.ExitStack):
    @cached_property
    def postgresql(self):
        return self.enter_context(PostgreSql())

    @cached_property
    def mariadb(self):
        return self.enter_context(MariaDb())

    @cached_property
    def mysql(self):
        return self.enter_context(MySql())

    @cached_property
    def redis(self):
        return self.enter_context(RealRedis(["redis"]))

    @cached_property
    def zookeeper(self):
        return self.enter_context(RealZooKeeper())
