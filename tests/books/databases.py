"""Runs a PostgreSQL server, and reads the SQLite and PostgreSQL databases of `quorate index` in one common form."""

import contextlib
import json
import os
import re
import shutil
import signal
import sqlite3
import subprocess
import tempfile
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from devnet import ENVIRONMENT, run, until

Row = dict[str, Any]

PASSWORD = "only-for-tests"
AMOUNTS = {"amount", "balance", "sender_balance", "recipient_balance", "supply", "supply_max", "size", "held", "remaining"}
BYTES = {"memo", "key", "value", "metadata"}
JSON = {"instructions", "data", "keys", "members"}


def plain(row: Row) -> Row:
    """Converts amounts to integers, bytes to hexadecimal and times to Unix milliseconds, and parses JSON."""

    def converted(column: str, value: Any) -> Any:
        if not isinstance(value, (str, bytes)):
            return value
        if isinstance(value, bytes):
            return int(value) if column in AMOUNTS else value.hex()
        if column == "time":
            seconds, _, fraction = value.removesuffix("+00:00").partition(".")
            whole = datetime.fromisoformat(seconds).replace(tzinfo=UTC).timestamp()
            return int(whole) * 1000 + int(fraction.ljust(3, "0"))
        if column in AMOUNTS:
            return int(value)
        if column in BYTES:
            return value.removeprefix("\\x")
        return json.loads(value) if column in JSON else value

    return {column: converted(column, value) for column, value in row.items()}


class Sqlite:
    """An SQLite database. Each query uses a new connection, so that the indexer itself has to recover after a kill."""

    name = "SQLite"

    def __init__(self, path: Path) -> None:
        self.location = str(path)

    def rows(self, sql: str, **parameters: str) -> list[Row]:
        """Returns the rows of a query."""
        with contextlib.closing(sqlite3.connect(f"file:{self.location}?mode=ro", uri=True, timeout=60)) as connection:
            connection.row_factory = sqlite3.Row
            return [plain(dict(row)) for row in connection.execute(sql, parameters)]

    def execute(self, sql: str) -> None:
        """Runs statements that return no rows."""
        with contextlib.closing(sqlite3.connect(self.location, timeout=60)) as connection:
            connection.executescript(sql)

    def is_being_written(self) -> bool:
        """Checks whether another connection has a write transaction open."""
        with contextlib.closing(sqlite3.connect(self.location, timeout=0)) as connection:
            try:
                connection.execute("BEGIN IMMEDIATE")
            except sqlite3.OperationalError:
                return True
            return False


class Postgres:
    """A PostgreSQL database, which is read through one `psql` process."""

    name = "PostgreSQL"

    def __init__(self, server: Server, database: str) -> None:
        self.server, self.database = server, database
        self.location = f"postgres://indexer:{PASSWORD}@127.0.0.1:{server.port}/{database}"
        self.psql: subprocess.Popen[str] | None = None

    def _send(self, sql: str) -> str:
        if self.psql is None:
            command = [str(self.server.programs / "psql"), "-XqAt", "-v", "ON_ERROR_STOP=1", self.location]
            environment = {**ENVIRONMENT, "PGTZ": "UTC", "PGCLIENTENCODING": "UTF8"}
            pipe = subprocess.PIPE
            self.psql = subprocess.Popen(command, stdin=pipe, stdout=pipe, encoding="utf-8", env=environment)
        assert self.psql.stdin and self.psql.stdout
        print(f"{sql};\n\\echo END", file=self.psql.stdin, flush=True)
        lines = []
        while (line := self.psql.stdout.readline()) != "END\n":
            assert line, f"psql has failed at {sql}"
            lines.append(line)
        return "".join(lines)

    def rows(self, sql: str, **parameters: str) -> list[Row]:
        """Returns the rows of a query."""
        settings = "".join(f"\\set {name} '''{value}'''\n" for name, value in parameters.items())
        text = self._send(f"{settings}SELECT coalesce(json_agg(q), '[]') FROM ({sql.rstrip().rstrip(';')}) AS q")
        return [plain(row) for row in json.loads(text, parse_float=str)]

    def execute(self, sql: str) -> None:
        """Runs statements that return no rows."""
        self._send(sql)

    def is_being_written(self) -> bool:
        """Checks whether an indexer has written rows that it has not committed."""
        return bool(self.rows("SELECT pid FROM pg_stat_activity WHERE application_name = 'quorate index' AND backend_xid IS NOT NULL"))

    def close(self) -> None:
        """Ends the connection. The next query opens a new one."""
        if self.psql:
            self.psql.communicate()
            self.psql = None


Database = Sqlite | Postgres


def postgres_programs() -> Path:
    """Returns the directory of PostgreSQL's server programs."""
    found = shutil.which("initdb") or max(map(str, Path("/usr/lib/postgresql").glob("*/bin/initdb")), default=None)
    if not found:
        raise SystemExit("PostgreSQL is not installed (Debian: apt-get install postgresql)")
    return Path(found).resolve().parent


class Server:
    """A PostgreSQL server on the loopback interface. If the caller is root, it runs as the user `nobody`."""

    def __init__(self, directory: Path, port: int, settings: list[str]) -> None:
        self.programs, self.directory, self.port, self.settings = postgres_programs(), directory, port, settings
        self.options: dict[str, Any] = {"cwd": directory, "env": ENVIRONMENT}
        if os.geteuid() == 0:
            shutil.chown(directory, "nobody")
            self.options["user"] = "nobody"
        (directory / "password").write_text(PASSWORD)
        access = ["--username", "indexer", "--pwfile", "password", "--auth", "scram-sha-256"]
        run(self.programs / "initdb", "data", "--no-sync", "--encoding", "UTF8", "--locale", "C", *access, **self.options)
        self.databases: list[Postgres] = []
        self.start()

    def start(self) -> None:
        """Starts the server, and waits until it has recovered."""
        settings = [f"port={self.port}", "listen_addresses=127.0.0.1", "unix_socket_directories=", *self.settings]
        command = [str(self.programs / "postgres"), "-D", "data", *(f"--{setting}" for setting in settings)]
        log = self.directory / "log"
        with log.open("w") as output:
            self.process = subprocess.Popen(command, stdout=output, stderr=output, **self.options)
        until("PostgreSQL is ready", lambda: "ready to accept connections" in log.read_text() or self.process.poll() is not None)
        assert self.process.poll() is None, log.read_text()

    def kill(self) -> None:
        """Kills the server and all its child processes with SIGKILL."""
        for database in self.databases:
            database.close()
        # A stopped server starts no more children and reaps none, so their ids cannot be reused.
        self.process.send_signal(signal.SIGSTOP)
        os.waitpid(self.process.pid, os.WUNTRACED)
        for child in run("pgrep", "-P", self.process.pid).stdout.split():
            os.kill(int(child), signal.SIGKILL)

        def states() -> str:
            return run("ps", "-o", "state=", "--ppid", self.process.pid, check=False).stdout

        until("PostgreSQL's processes have ended", lambda: not re.search(r"[^Z\s]", states()))
        self.process.kill()
        self.process.wait()

    def connect(self, name: str) -> Postgres:
        """Returns an existing database."""
        self.databases.append(Postgres(self, name))
        return self.databases[-1]

    def execute(self, sql: str) -> None:
        """Runs a statement in the maintenance database."""
        with contextlib.closing(Postgres(self, "postgres")) as maintenance:
            maintenance.execute(sql)

    def create(self, name: str, options: str = "") -> Postgres:
        """Creates an empty database, and returns once that is on disk."""
        self.execute(f"SET synchronous_commit = on; CREATE DATABASE {name} {options}")
        return self.connect(name)


@contextlib.contextmanager
def postgres_server(port: int, *settings: str) -> Iterator[Server]:
    """Runs a server for the duration of a `with` block."""
    with tempfile.TemporaryDirectory() as directory:
        server = Server(Path(directory), port, list(settings))
        try:
            yield server
        finally:
            for database in server.databases:
                database.close()
            server.process.send_signal(signal.SIGQUIT)
            server.process.wait(60)
